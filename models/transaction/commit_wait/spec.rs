//! The refinement mapping to `tla/transaction/CommitWait.tla`. Its times are nanoseconds.

use super::readings::{SHARDS, Workload};
use super::{Process, TICK, group};
use crate::Transaction;
use crate::runs::{lost_update, read, write};
use crate::spec::{Submitted, held, history, pairs, recording, transaction};
use stateright::actor::Id;
use std::iter::successors;
use std::time::Duration;
use synod::system::{self, System, Timing};
use synod::transaction::commit_wait::Message;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

type View<'v> = system::View<'v, Process, Vec<Submitted>>;

/// Returns the checks of conformance to the protocol. One more sample checks the responses against `Transactions.tla`,
/// with clocks that tick, and coordinators that are shards too.
pub fn suite() -> Suite {
    const UNSEEN: &str = "the readings of the coordinators";
    let snapshot = workload(1, &[2, 3], vec![(2, write(0, 1)), (1, read())]);
    let one_key = vec![write(0, 1), write(0, 2).expect(0, None), Transaction::default().read(0)];
    let retention = workload(0, &[3], one_key.into_iter().map(|does| (1, does)).collect());
    let (two_keys, removal) = (write(0, 1).write(2, Some(1)), Transaction::default().read(2).write(0, None));
    let large = vec![(2, two_keys), (1, removal), (3, write(1, 2)), (2, read()), (6, read().read(2))];
    let program =
        set(large.iter().map(|(latest, does)| record([("does", transaction(does)), ("latest", number(*latest))])));
    let large = conformance("MCCommitWait", workload(1, &[2, 4, 7], large))
        .constant("Program", program)
        .constant("Readings", set([2, 4, 7].map(number)));
    Suite { walks: 30, ..Suite::new() }
        .exhaustive(conformance("MCCommitWait", snapshot).taking(2_049).besides(UNSEEN))
        .exhaustive(conformance("MCCommitWaitRetention", retention).taking(5_315).besides(UNSEEN))
        .sample(large)
        .sample(held(group(0), lost_update(), |system| system.timing(Timing::Ticks { unit: TICK })))
}

/// Each transaction has its own coordinator.
fn workload(retention: u64, readings: &'static [u64], program: Vec<(u64, Transaction)>) -> Workload {
    let coordinators = program.into_iter().map(|(latest, does)| vec![(Some(latest), does)]).collect();
    Workload { retention, shards: [readings; SHARDS], coordinators }
}

fn conformance(config: &'static str, workload: Workload) -> Conformance {
    let system = recording(System::new(workload.processes()));
    Conformance::new("CommitWait", config, workload.drive(system), |view| state(&view))
}

fn time(time: Duration) -> Value {
    number(time.as_nanos())
}

fn about(view: &View<'_>, request: (Id, u64)) -> (&'static str, Value) {
    let place = view.history.iter().position(|submitted| submitted.request == request);
    ("about", number(place.expect("a transaction has a request") + 1))
}

fn message(view: &View<'_>, from: Id, to: Id, message: &Message<usize, u8>) -> Value {
    let (kind, request, shard, stamp, content) = match message {
        Message::Part(number, stamp, does) => ("part", (from, *number), to, stamp, ("does", transaction(does))),
        Message::Found(number, stamp, Ok(found)) => ("found", (to, *number), from, stamp, ("values", pairs(found))),
        Message::Found(number, stamp, Err(_)) => ("refusal", (to, *number), from, stamp, ("values", set([]))),
    };
    record([("type", string(kind)), about(view, request), ("shard", process(shard)), ("stamp", time(*stamp)), content])
}

fn state(view: &View<'_>) -> State {
    let states = || view.processes.states().map(|(id, state)| (id, &state.below.below));
    let (mut open, mut versions, mut delayed) = (Vec::new(), Vec::new(), Vec::new());
    for (id, state) in states() {
        for (request, (missing, found)) in &state.open {
            open.push(record([about(view, (id, *request)), ("missing", number(*missing)), ("found", pairs(found))]));
        }
        for (key, all) in &state.keys {
            let previous = |(since, _): &(Duration, _)| all.at(since.checked_sub(Duration::from_nanos(1))?);
            versions.extend(successors(all.at(Duration::MAX), previous).map(|(since, value)| {
                record([("key", number(*key)), ("since", time(since)), ("value", number(value.unwrap_or(0)))])
            }));
        }
        for (until, to, reply) in &state.held {
            delayed
                .push(record([("until", time(until.unwrap_or_default())), ("reply", message(view, id, *to, reply))]));
        }
    }
    variables([
        ("history", history(view.history)),
        ("open", set(open)),
        ("earliest", by_process(states().take(SHARDS).map(|(_, state)| time(state.earliest)))),
        ("closed", by_process(states().take(SHARDS).map(|(_, state)| time(state.closed)))),
        ("versions", set(versions)),
        ("held", set(delayed)),
        ("msgs", set(view.messages.iter().map(|sent| message(view, sent.from, sent.to, &sent.message)))),
    ])
}
