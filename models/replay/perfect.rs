//! Checks recordings of perfect links, with no layer above them, against `tla/link/Perfect.tla`.

use crate::{Actor, Held, Json, Unheld};
use stateright::actor::Id;
use synod::link::Send;
use synod::link::perfect::{PerfectLinks, WINDOW};
use synod::runtime::replay::Merged;
use synod_models::conformance::Conformance;
use synod_models::link::perfect::spec::sending;
use synod_models::link::{Linking, Payload};
use synod_testkit::replay::{Ordinal, crashes, follow};

/// Returns the checker for perfect links with the default window.
pub fn judge() -> Actor<PerfectLinks<Json>> {
    let links = |_| PerfectLinks::new();
    let judge = Actor::new("perfect", links).with_any_durations();
    judge.with_numbered_spec(|_| PerfectLinks::new(), number, |run| hold(sending, |_| PerfectLinks::new(), run))
}

/// Builds a conformance instance from the actors, the window size, the number of crashes, and each process's send
/// requests.
pub type Sending<A> = fn(Vec<A>, u64, u8, &[Vec<Send<Payload>>]) -> Conformance;

/// Replaces a payload with its sequence number at the sender, because the specification identifies messages by payload.
///
/// # Errors
///
/// Fails if the sequence number exceeds the largest payload.
pub fn number(ordinal: Ordinal, Send { to, .. }: &Send<Json>) -> Result<Send<Payload>, Unheld> {
    Ok(Send { to: *to, message: ordinal.own()? })
}

/// Checks `run` against the specification, with the default window. `make` creates an actor for a given number of
/// processes, and `sending` maps the actors to the specification.
///
/// # Errors
///
/// Fails if a process sent a message to itself, or if these actors cannot produce the run.
pub fn hold<A: Linking>(sending: Sending<A>, make: impl Fn(usize) -> A, run: &Merged<A>) -> Result<Held, Unheld> {
    let to_itself =
        |(process, sent): (usize, &Vec<Send<Payload>>)| sent.iter().any(|send| send.to == Id::from(process));
    if run.requests.iter().enumerate().any(to_itself) {
        return Err(Unheld::unknown("a node sent a message to itself, which the specification does not model"));
    }
    let processes = run.requests.len();
    let actors = (0..processes).map(|_| make(processes)).collect();
    follow(&sending(actors, WINDOW, crashes(run), &run.requests), run)
}
