//! Checks recordings of the ABD register against `tla/register/Abd.tla`.

use crate::Either;
use crate::lossy::without_timers;
use crate::{Actor, Held, Json, Unheld};
use synod::consistency::Operation;
use synod::event::Module;
use synod::quorum::Majority;
use synod::register::Request;
use synod::register::abd::{Abd, Stubborn};
use synod::runtime::replay::Merged;
use synod_models::conformance::Conformance;
use synod_models::register::abd::spec::{Value, sharing};
use synod_testkit::replay::{Ordinal, crashes, follow, within_requests};

/// Returns the checker for a multi-writer atomic register with majority quorums, with or without retransmission.
pub fn judge() -> Either<Stubborn<Json, Majority>, Abd<Json, Majority>> {
    let stubborn = Actor::new("abd", |n| Stubborn::new(register(n))).with_any_durations();
    let stubborn = stubborn.with_numbered_spec(
        |n| Stubborn::new(register(n)),
        number,
        |run| hold(sharing, register, &without_timers(run, |envelope| Some(envelope.message.clone()))),
    );
    let alone = Actor::new("abd", register).with_numbered_spec(register, number, |run| hold(sharing, register, run));
    Either(stubborn.with_spec_limit(within_values), alone.with_spec_limit(within_values))
}

fn within_values<A: Module>(run: &Merged<A>) -> usize {
    within_requests(run, Value::MAX.into())
}

fn register<V>(processes: usize) -> Abd<V, Majority> {
    Abd::many_writers(Majority::new(processes))
}

/// Builds a conformance instance from the register's actors, one script per process, and the number of crashes.
pub type Sharing<A> = fn(Vec<A>, &[&[Operation<Value>]], u8) -> Conformance;

/// Replaces a request's number and value with ordinals, because the specification writes each value only once.
///
/// # Errors
///
/// Fails if the ordinal exceeds the largest value.
pub fn number(ordinal: Ordinal, request: &Request<Json>) -> Result<Request<Value>, Unheld> {
    let number = ordinal.own()?;
    Ok(match request {
        Request::Read { .. } => Request::Read { number },
        Request::Write { .. } => Request::Write { number, value: ordinal.all()? },
    })
}

/// Checks `run` against the specification. `make` creates an actor for a given number of processes, and `sharing` maps
/// the actors to the specification.
///
/// # Errors
///
/// Fails if an application did not wait for a response, or if these actors cannot produce the run.
pub fn hold<A: Module<Request = Request<Value>>>(
    sharing: Sharing<A>,
    make: impl Fn(usize) -> A,
    run: &Merged<A>,
) -> Result<Held, Unheld> {
    let operation = |request: &Request<Value>| match request {
        Request::Read { .. } => Operation::Read,
        Request::Write { value, .. } => Operation::Write(*value),
    };
    let scripts: Vec<Vec<_>> = run.requests.iter().map(|asked| asked.iter().map(operation).collect()).collect();
    let scripts: Vec<_> = scripts.iter().map(Vec::as_slice).collect();
    let actors = (0..scripts.len()).map(|_| make(scripts.len())).collect();
    follow(&sharing(actors, &scripts, crashes(run)), run)
}
