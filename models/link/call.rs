//! The systems of [`synod::link::call`].

use crate::Algorithm;
use crate::conformance::value::*;
use crate::conformance::{Conformance, Instance, Suite};
use std::collections::{BTreeMap, BTreeSet};
use synod::link::call::{Answer, Call, Calls};
use synod::stateright::actor::Id;
use synod::system::{Faults, Limit, Network, Observation, ObservationOf, Script, System, View, everything, history};

/// Returns the registry entry for remote procedure calls (RPC).
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "call",
        family: "link",
        summary: "remote procedure calls (RPC) with at-most-once, at-least-once or exactly-once semantics",
        spec: "Call.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The states of two calls, each of which is not made, made, applied, or answered. Where the called process crashes
/// once, there are three times as many: before, while it is down, and afterwards.
const EXACTLY_ONCE: u64 = 4 * 4;

/// The same, where each call may also be applied again, before it is answered and afterwards. Or it may be given up,
/// and applied before or afterwards, or not at all.
const AGAIN_OR_LATE: u64 = 6 * 6;

systems! {
    /// exactly-once: two clients call a server, which restarts
    server_recovers: verified(3 * EXACTLY_ONCE, answered(two_callers(once(system(exactly_once(3))), 1)));
    /// exactly-once: the client restarts, and its old and new calls are distinguished
    caller_recovers: verified(
        111, two_calls(once(system(exactly_once(2)))).crash_recovery(Faults::at_most(1).among([1])),
    );
    /// liveness of exactly-once calls: every call gets a response
    eventually: verified(121, answered_eventually(two_callers(once(system(exactly_once(3))), 0)));
    /// at-most-once: a call may be abandoned and still be applied
    at_most_once: verified(3 * AGAIN_OR_LATE, given_up(two_callers(once(system(at_most_once(3))), 1)));
    /// at-least-once: every call that got a response was applied
    at_least_once: verified(3 * AGAIN_OR_LATE, answered(two_callers(system(at_least_once(3)), 1)));
    /// at-least-once: expects that a command is applied twice
    twice: violated(19, "applied once", 3, two_callers(once(system(at_least_once(3))), 0));
    /// at-most-once: expects that a command is never applied
    never: violated(6, "everything is answered", 2, answered(calling(system(at_most_once(2)), 1, &[0])));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |run, actors, crashes| conformance(run, two_callers(system(actors), crashes));
    let besides = "answers, what is repeated, and a recovery";
    // Each of the two calls may take 3 steps in any of the 4 situations of the other; or 5 in 5, or 6 in 6.
    let instance =
        |conformance: Conformance, steps: u64| -> Instance { conformance.taking(2 * steps).besides(besides) };
    Suite {
        instances: vec![
            instance(held("MCCallExactlyOnce", exactly_once(3), 1), 3 * 4),
            instance(held("MCCallAtMostOnce", at_most_once(3), 1), 5 * 5),
            instance(held("MCCallAtLeastOnce", at_least_once(3), 1), 6 * 6),
        ],
        walks: 100,
        sampled: vec![held("MCCallExactlyOnce", exactly_once(3), 2)],
        mutants: Vec::new(),
    }
}

type Number = u64;

/// How often each command was applied: the machine of the processes. Twice is enough to know.
type Applied = BTreeMap<Number, u8>;

type Process = Calls<Applied, Number, u8>;

fn count(applied: &mut Applied, command: &Number) -> u8 {
    let times = applied.entry(*command).or_default();
    *times = 2.min(*times + 1);
    *times
}

fn exactly_once(processes: usize) -> Vec<Process> {
    vec![Calls::exactly_once(Applied::new(), count); processes]
}

fn at_most_once(processes: usize) -> Vec<Process> {
    vec![Calls::at_most_once(Applied::new(), count); processes]
}

fn at_least_once(processes: usize) -> Vec<Process> {
    vec![Calls::at_least_once(Applied::new(), count); processes]
}

/// The history that callers observe: the calls that were made, that returned, and that were abandoned.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Seen {
    made: BTreeSet<Number>,
    returned: BTreeSet<Number>,
    given_up: BTreeSet<Number>,
}

impl Seen {
    fn observe(&mut self, seen: &ObservationOf<Process>) {
        match seen {
            Observation::Request { request: Call { number, .. }, .. } => self.made.insert(*number),
            Observation::Indication { indication: Answer::Returned { number, .. }, .. } => {
                self.returned.insert(*number)
            }
            Observation::Indication { indication: Answer::Unknown { number }, .. } => self.given_up.insert(*number),
            _ => false,
        };
    }
}

/// What the first process has applied, which is called by the others.
fn applied(view: &View<'_, Process, Seen>) -> Applied {
    let storage = view.processes.get(Id::from(0)).storage.as_ref();
    storage.map(|saved| saved.machine.clone()).unwrap_or_default()
}

/// Closes processes off, on links that lose and duplicate as they like, and states what calls promise always.
fn system(actors: Vec<Process>) -> System<Process, Seen> {
    System::new(actors)
        .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
        .observing(Seen::default(), |all: &mut Seen, seen| all.observe(seen))
        .always("what has returned was applied")
        .given(history(|seen: &Seen| !seen.returned.is_empty()))
        .everything(|view| view.history.returned.iter().all(|number| applied(&view).contains_key(number)))
}

/// Claims: no command is applied twice.
fn once(system: System<Process, Seen>) -> System<Process, Seen> {
    let some = everything(|view: View<'_, Process, Seen>| !applied(&view).is_empty());
    system.always("applied once").given(some).everything(|view| applied(&view).values().all(|times| *times == 1))
}

/// Claims: every call returns in the end.
fn answered(system: System<Process, Seen>) -> System<Process, Seen> {
    system.fair_recovery().finally("everything is answered").history(|seen| seen.returned == seen.made)
}

/// Claims the same of whole runs.
fn answered_eventually(system: System<Process, Seen>) -> System<Process, Seen> {
    system.eventually_always("everything is answered eventually").history(|seen| seen.returned == seen.made)
}

/// It happens that a command is applied whose caller has given up.
fn given_up(system: System<Process, Seen>) -> System<Process, Seen> {
    system.sometimes("a call that was given up is applied").everything(|view| {
        let applied = applied(&view);
        view.history.given_up.iter().any(|number| applied.contains_key(number))
    })
}

fn calling(system: System<Process, Seen>, process: usize, numbers: &[Number]) -> System<Process, Seen> {
    let call = |number: &Number| Call { to: Id::from(0), number: *number, command: *number };
    system.script(process, Script::at_any_time(numbers.iter().map(call)))
}

/// Two processes call a third, which crashes so often.
fn two_callers(system: System<Process, Seen>, crashes: u8) -> System<Process, Seen> {
    let system = calling(calling(system, 1, &[0]), 2, &[1]);
    let system = if crashes > 0 { system.crash_recovery(Faults::at_most(crashes).among([0])) } else { system };
    returns(system)
}

/// One process calls another twice.
fn two_calls(system: System<Process, Seen>) -> System<Process, Seen> {
    returns(calling(system, 1, &[0, 1]))
}

fn returns(system: System<Process, Seen>) -> System<Process, Seen> {
    system.sometimes("both calls return").history(|seen| seen.returned.len() == 2)
}

/// Holds a system against the specification, with the promises of this run.
fn conformance(run: &'static str, system: System<Process, Seen>) -> Conformance {
    Conformance::new("Call", run, system, |view| {
        let (applied, Seen { made, returned, given_up }) = (applied(&view), view.history);
        let times = [0, 1].map(|call| number(applied.get(&call).copied().unwrap_or(0)));
        variables([
            ("made", set(made.iter().copied().map(number))),
            // A function on the calls, which are 0 and 1 as if they were processes.
            ("applied", by_process(times)),
            ("over", set(returned.union(given_up).copied().map(number))),
        ])
    })
}
