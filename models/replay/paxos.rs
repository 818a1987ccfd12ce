//! Checks recordings of Paxos against `tla/consensus/Paxos.tla`.

use crate::{Actor, Held, Json, Unheld};
use synod::consensus::Propose;
use synod::consensus::paxos::Paxos;
use synod::event::Module;
use synod::quorum::Majority;
use synod::runtime::replay::Merged;
use synod::system::System;
use synod_models::conformance::Conformance;
use synod_models::conformance::value::*;
use synod_models::consensus::Word;
use synod_models::consensus::paxos::spec::{in_the_words_of, value};
use synod_testkit::replay::{follow, system_of, within_requests};

/// Returns the checker for Paxos with majority quorums and values of any type.
pub fn judge() -> Actor<Paxos<Json, Majority>> {
    let make = |processes| Paxos::new(Majority::new(processes));
    Actor::new("paxos", make)
        .with_spec(move |run| hold(in_the_words_of, make, run))
        // Every request may start a ballot, whose messages the specification keeps.
        .with_spec_limit(|run| within_requests(run, 255))
}

impl Word for Json {
    /// Returns the JSON text. It cannot collide with `None`, which is not valid JSON.
    fn word(&self) -> String {
        self.text().to_string()
    }
}

/// Maps a system to the specification, with the constants of the named TLC configuration.
pub type Words<A> = fn(&'static str, System<A>) -> Conformance;

/// Checks `run` against the specification. `make` creates an actor for a given number of processes.
///
/// # Errors
///
/// Fails if these actors cannot produce the run.
pub fn hold<V: Word, A: Module<Request = Propose<V>>>(
    in_the_words_of: Words<A>,
    make: impl Fn(usize) -> A,
    run: &Merged<A>,
) -> Result<Held, Unheld> {
    let processes = run.requests.len();
    let system = System::new((0..processes).map(|_| make(processes)));
    let asked = |requests: &Vec<A::Request>| tuple(requests.iter().map(|Propose(own)| value(Some(own.clone()))));
    let conformance = in_the_words_of("MCPaxosOneCrash", system_of(system, run))
        .constant("N", number(processes))
        .constant("ReadQuorums", majorities(processes))
        .constant("WriteQuorums", majorities(processes))
        .constant("Script", by_process(run.requests.iter().map(asked)))
        .constant("MaxCrashes", number(run.crashes));
    follow(&conformance, run)
}
