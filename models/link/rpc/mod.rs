//! The systems of [`synod::link::rpc`].

mod protocol;

use std::collections::{BTreeMap, BTreeSet};
use synod::link::rpc::{Answer, Call, Rpc, Saved};
use synod::patch::Patch;
use synod::stateright::actor::Id;
use synod::system::{
    Faults, Limit, LocalStep, Network, Observation, ObservationOf, Script, System, View, everything, history,
};
use synod_models_common::pictures::each;
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Instance, Suite};
use synod_testkit::soak;
use synod_testkit::view::Field;
use synod_testkit::view::Picture;

/// Returns the registry entry for remote procedure calls (RPC).
pub fn algorithm() -> Algorithm {
    Algorithm::new("rpc")
        .family("link")
        .summary("remote procedure calls (RPC) with at-most-once, at-least-once or exactly-once semantics")
        .cases(Systems::all())
        .conformance("Rpc.tla", suite)
        .known_as("remote procedure call (RPC)", &["remote-procedure-call", "call"])
        .view(|p| {
            let role = match (p.get("calls").number() > Some(0), !p.get("callers").is_empty()) {
                (true, false) => "caller",
                (false, true) => "callee",
                _ => "peer",
            };
            let runs = each(p.get("machine"), &|it| vec![it.key().to_string(), it.to_string()]);
            Picture::new(role).row("unanswered calls", p.get("open").items().len()).table(&["command", "runs"], runs)
        })
}

/// The state count of two calls, each of which is not made, made, applied or answered. If the server crashes once,
/// there are three times as many: before the crash, while it is down, and afterwards.
const EXACTLY_ONCE: u64 = 4 * 4;

/// The state count if each call may also be applied again, before or after its response; or if it may be abandoned, and
/// applied before that, afterwards or never.
const AGAIN_OR_LATE: u64 = 6 * 6;

systems! {
    /// exactly-once: two clients call a server, which restarts
    server_recovers: verified(3 * EXACTLY_ONCE, answered(two_callers(once(system(exactly_once(3))), 1)));
    /// exactly-once: the client restarts, and its old and new calls are distinguished
    client_recovers: verified(
        127, two_calls(once(system(exactly_once(2)))).crash_recovery(Faults::at_most(1).among([1])),
    );
    /// liveness of exactly-once calls: every call gets a response
    liveness: verified(121, answered_eventually(two_callers(once(system(exactly_once(3))), 0)));
    /// at-most-once: a call may be abandoned and still be applied
    at_most_once: verified(3 * AGAIN_OR_LATE, given_up(two_callers(once(system(at_most_once(3))), 1)));
    /// at-least-once: every call that got a response was applied
    at_least_once: verified(3 * AGAIN_OR_LATE, answered(two_callers(system(at_least_once(3)), 1)));
    /// liveness of exactly-once calls: one client has two calls pending, and either process may restart
    restarts_liveness: verified(
        1_066, falls_silent(two_calls(once(system(exactly_once(2)))).crash_recovery(1).fair_recovery()),
    );
    /// exactly-once: a client makes three calls with a window of two, and either process may restart
    three_calls: verified(948, answered(three_calls(windowed(exactly_once(2), 2), [0, 0, 0])).crash_recovery(1));
    /// exactly-once: three calls are in flight, and a late duplicate of the third carries an outdated base
    three_calls_in_flight: verified(290, answered(three_calls(windowed(exactly_once(2), 3), [0, 0, 0])));
    /// exactly-once with a window of one call: a client calls two servers, one twice, and any process may restart
    two_servers: verified(
        345, one_reply(answered(three_calls(windowed(exactly_once(3), 1), [0, 2, 0])).crash_recovery(1)),
    );
    /// at-most-once with a window of one call: a client calls a server twice and itself once, and abandons calls
    abandoned_calls: verified(28, given_up(ended(three_calls(windowed(at_most_once(2), 1), [0, 1, 0]))));
    /// at-least-once: expects that a command is applied twice
    at_least_once_applies_twice: violated(
        19, "at-most-once execution", 3, two_callers(once(system(at_least_once(3))), 0),
    );
    /// at-most-once: expects that a command is never applied
    at_most_once_loses_call: violated(
        6, "every call gets a response", 2, answered(calling(system(at_most_once(2)), 1, &[0])),
    );
    /// three processes make twelve calls each, two at a time for each server, with all faults
    soak: soak(soak::patching(soaked()).assert_steps(check_change));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Call.tla`.
pub fn suite() -> Suite {
    let held = |run, actors, crashes| conformance(run, two_callers(system(actors), crashes));
    let besides = "answers, what is repeated, and a recovery";
    // Each of the two calls may take 3 steps in any of the 4 situations of the other; or 5 in 5, or 6 in 6.
    let instance =
        |conformance: Conformance, steps: u64| -> Instance { conformance.taking(2 * steps).besides(besides) };
    let problem = Suite {
        instances: vec![
            instance(held("MCCallExactlyOnce", exactly_once(3), 1), 3 * 4),
            instance(held("MCCallAtMostOnce", at_most_once(3), 1), 5 * 5),
            instance(held("MCCallAtLeastOnce", at_least_once(3), 1), 6 * 6),
        ],
        walks: 100,
        sampled: vec![held("MCCallExactlyOnce", exactly_once(3), 2)],
        mutants: Vec::new(),
    };
    protocol::suite().and(problem)
}

type Number = u64;

/// The state machine: how often each command was applied. Counting up to two is enough.
type Applied = BTreeMap<Number, u8>;

type Process = Rpc<Applied, Number, Number>;

/// The output is the command, so that a reply to another call shows.
fn count(applied: &mut Applied, command: &Number) -> Number {
    let times = applied.entry(*command).or_default();
    *times = 2.min(*times + 1);
    *command
}

fn exactly_once(processes: usize) -> Vec<Process> {
    vec![Rpc::exactly_once(Applied::new(), count); processes]
}

fn at_most_once(processes: usize) -> Vec<Process> {
    vec![Rpc::at_most_once(Applied::new(), count); processes]
}

fn at_least_once(processes: usize) -> Vec<Process> {
    vec![Rpc::at_least_once(Applied::new(), count); processes]
}

/// The history that callers observe: the calls that were made, that returned, and that were abandoned.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Seen {
    /// The caller and the callee of each call.
    made: BTreeMap<Number, (Id, Id)>,
    returned: BTreeSet<Number>,
    given_up: BTreeSet<Number>,
    /// The calls that have no answer yet, and whose caller has not crashed since.
    pending: BTreeSet<Number>,
    /// Whether an answer had the output of another call, or was for a call that was not pending.
    is_misanswered: bool,
}

impl Seen {
    fn observe(&mut self, seen: &ObservationOf<Process>) {
        match *seen {
            Observation::Request { process, request: Call { to, number, .. } } => {
                self.made.insert(number, (process, to));
                self.pending.insert(number);
            }
            Observation::Indication { indication: Answer::Returned { number, output }, .. } => {
                self.returned.insert(number);
                self.is_misanswered |= !self.pending.remove(&number) || output != number;
            }
            Observation::Indication { indication: Answer::Unknown { number }, .. } => {
                self.given_up.insert(number);
                self.is_misanswered |= !self.pending.remove(&number);
            }
            Observation::Crash { process } => self.pending.retain(|number| self.made[number].0 != process),
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    fn is_answered(&self) -> bool {
        self.pending.is_empty() && self.given_up.is_empty()
    }
}

/// What the callees have applied and saved.
fn applied(view: &View<'_, Process, Seen>) -> Applied {
    let at_callee = |(number, (_, callee)): (&Number, &(Id, Id))| {
        Some((*number, *view.processes.get(*callee).storage.as_ref()?.machine.get(number)?))
    };
    view.history.made.iter().filter_map(at_callee).collect()
}

/// Builds a system with unlimited loss and duplication, and the safety properties of RPC.
fn system(actors: Vec<Process>) -> System<Process, Seen> {
    with_window(actors, usize::MAX)
}

/// Builds a system whose processes have this window, and apply no command twice.
fn windowed(actors: Vec<Process>, window: usize) -> System<Process, Seen> {
    once(with_window(actors.into_iter().map(|process| process.max_inflight_calls(window)).collect(), window))
}

fn with_window(actors: Vec<Process>, window: usize) -> System<Process, Seen> {
    System::new(actors)
        .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
        .observing(Seen::default(), |all: &mut Seen, seen| all.observe(seen))
        .always("a call that returned was executed")
        .given(history(|seen: &Seen| !seen.returned.is_empty()))
        .everything(|view| {
            let applied = applied(&view);
            view.history.returned.iter().all(|number| applied.contains_key(number))
        })
        .always("a call gets one response, with its own output")
        .history(|seen| !seen.is_misanswered)
        .durable(|state, saved| saved.is_some_and(|saved| is_saved(&state.saved, saved)))
        .always("a timer runs for each call in the window")
        .processes(move |p| {
            p.states().all(|(id, state)| {
                let calls_to = |callee| state.open.values().filter(|call| call.to == callee).count();
                // A parked call relies on the timer of the oldest one.
                let parked = state.open.range(protocol::PARKED..).count();
                p.get(id).timers.len() + parked
                    == p.iter().map(|(callee, _)| calls_to(callee).min(window)).sum::<usize>()
            })
        })
}

/// A callee may postpone saving that it has discarded replies.
fn is_saved(now: &Saved<Applied, Number>, saved: &Saved<Applied, Number>) -> bool {
    (now.incarnation, &now.machine) == (saved.incarnation, &saved.machine)
        && now.callers.iter().all(|(id, caller)| {
            saved.callers.get(id).is_some_and(|saved| {
                saved.incarnation == caller.incarnation && saved.answers.range(caller.base..).eq(&caller.answers)
            })
        })
}

/// Asserts that no command is applied twice.
fn once(system: System<Process, Seen>) -> System<Process, Seen> {
    let some = everything(|view: View<'_, Process, Seen>| !applied(&view).is_empty());
    system
        .always("at-most-once execution")
        .given(some)
        .everything(|view| applied(&view).values().all(|times| *times == 1))
}

/// Asserts that every call has returned in each final state.
fn answered(system: System<Process, Seen>) -> System<Process, Seen> {
    system.fair_recovery().finally("every call gets a response").history(Seen::is_answered)
}

/// Asserts, as a liveness property, that every call returns.
fn answered_eventually(system: System<Process, Seen>) -> System<Process, Seen> {
    system.eventually_always("every call gets a response (liveness)").history(Seen::is_answered)
}

fn falls_silent(system: System<Process, Seen>) -> System<Process, Seen> {
    super::silence_eventually(answered_eventually(system.network(Network::unordered().fair_loss().copies(1))))
}

fn ended(system: System<Process, Seen>) -> System<Process, Seen> {
    system.finally("every call returns or is abandoned").history(|seen| seen.pending.is_empty())
}

/// With a window of one call, each call lets the callee discard the previous reply.
fn one_reply(system: System<Process, Seen>) -> System<Process, Seen> {
    system.always("a callee caches one reply for each caller").processes(|p| {
        p.states().flat_map(|(_, state)| state.saved.callers.values()).all(|caller| caller.answers.len() <= 1)
    })
}

/// Process 1 calls these processes.
fn three_calls(system: System<Process, Seen>, callees: [usize; 3]) -> System<Process, Seen> {
    let call = |(number, to): (Number, usize)| Call { to: Id::from(to), number, command: number };
    system
        .script(1, Script::at_any_time((0..).zip(callees).map(call)))
        .sometimes("all calls return")
        .history(|seen| seen.returned.len() == 3)
}

/// Requires a run in which an abandoned call is applied.
fn given_up(system: System<Process, Seen>) -> System<Process, Seen> {
    system.sometimes("an abandoned call is executed").everything(|view| {
        let applied = applied(&view);
        view.history.given_up.iter().any(|number| applied.contains_key(number))
    })
}

fn calling(system: System<Process, Seen>, process: usize, numbers: &[Number]) -> System<Process, Seen> {
    let call = |number: &Number| Call { to: Id::from(0), number: *number, command: *number };
    system.script(process, Script::at_any_time(numbers.iter().map(call)))
}

/// Two processes call a third, which may restart `crashes` times.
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

/// Checks conformance to the specification, with the guarantees of the TLC configuration `run`.
fn conformance(run: &'static str, system: System<Process, Seen>) -> Conformance {
    Conformance::new("Call", run, system, |view| {
        let (applied, Seen { made, returned, given_up, .. }) = (applied(&view), view.history);
        let times = [0, 1].map(|call| number(applied.get(&call).copied().unwrap_or(0)));
        variables([
            ("made", set(made.keys().copied().map(number))),
            // A function from calls 0 and 1, encoded as if they were process IDs.
            ("applied", by_process(times)),
            ("over", set(returned.union(given_up).copied().map(number))),
        ])
    })
}

/// Asserts that a save writes only the replies that are new.
fn check_change(step: &LocalStep<'_, Process>) {
    let Some((before, now)) = step.stored().zip(step.saved()) else { return };
    let change = now.change_since(before).expect("a step must not need a whole save");
    let replies = |caller: Field<'_>| caller.get("answers").items().len();
    let written: usize = Field::read(&change, |change| change.get("callers").items().into_iter().map(replies).sum());
    assert!(written <= 1, "a save must not repeat earlier replies");
}

fn soaked() -> System<Process, Seen> {
    let calls = |number| [0, 1, 2].map(|to| Call { to: Id::from(to), number, command: number });
    let system = soak::restarting(windowed(exactly_once(3), 2).network(soak::lossy())).crash_stop(1);
    soak::scripted(system, |id| Script::choosing((100 * id as Number..).take(12).map(calls)))
        .always("no call is abandoned")
        .history(|seen| seen.given_up.is_empty())
        .finally("every call to a live server gets a response")
        .everything(|view| {
            view.history.pending.iter().all(|call| !view.processes.get(view.history.made[call].1).is_up())
        })
}
