//! The systems of [`synod::consensus::arbiter`].

use super::runs::{deciding, terminating, three_proposals, two_proposals};
use super::{Decisions, Value, system, terminating_fairly};
use std::collections::BTreeSet;
use synod::consensus::arbiter::Arbiter;
use synod::consensus::{Decide, Propose};
use synod::system::{Envelope, Faults, Limit, Network, Observation, ObservationOf, Script, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for centralized consensus.
pub fn algorithm() -> Algorithm {
    Algorithm::new("arbiter")
        .family("consensus")
        .summary("centralized consensus: one process decides the first proposal that it receives")
        .cases(Systems::all())
        .conformance("CentralConsensus.tla", suite)
        .known_as("centralized consensus", &["centralized-consensus"])
        .view(|p| Picture::new(if p.id() == 0 { "arbiter" } else { "proposer" }).row("has decided", **p))
}

/// The state count of `two_processes`. Undecided, and process 1 has proposed or not: 2. Its proposal has won; the
/// arbiter has proposed or not, and process 1 knows the decision or not: 4. The arbiter's has won; process 1 knows or
/// not, and its proposal is not made, in flight, or consumed: 6.
const PAIR: u64 = 2 + 4 + 6;

systems! {
    /// two processes propose; the state count is derived by hand
    two_processes: verified(PAIR, two_proposals(centralized(terminating(group(2)))));
    /// three processes propose
    three_processes: verified(88, three_proposals(centralized(terminating(group(3)))));
    /// three processes propose, and any two may crash
    crash: verified(337, three_proposals(centralized(system(group(3))).crash_stop(2)));
    /// three proposals, with duplication and reordering
    reordering_and_duplication: verified(
        295,
        three_proposals(centralized(terminating(group(3)))).network(Network::unordered().duplication(1)),
    );
    /// process 1 proposes twice, process 2 proposes and may crash, and the arbiter never proposes: every correct
    /// process eventually decides
    liveness: verified(518, live());
    /// the arbiter crashes: expects that no process decides
    arbiter_crash_blocks: violated(
        22, "a decision", 2,
        two_proposals(deciding(centralized(system(group(2)))).crash_stop(Faults::at_most(1).among([0]))),
    );
    /// five processes propose twice each, with duplication; all but the arbiter may crash
    soak: soak(soaked());
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = conformance(3, 2).taking(7_268).besides("repeated proposals");
    Suite::in_full_view(explored, conformance(5, 3))
}

/// Each of `n` processes proposes twice, any of the values up to `values`. All but one may crash.
fn conformance(n: u8, values: Value) -> Conformance {
    let system = System::new(group(n.into())).network(Network::unordered().duplication(Limit::Unlimited));
    let outcomes = Outcomes { proposed: BTreeSet::new(), decided: vec![BTreeSet::new(); n.into()] };
    let system = system.crash_stop(n - 1).observing(outcomes, Outcomes::observe);
    let proposals = Vec::from_iter((1..=values).map(Propose));
    let system =
        (0..n.into()).fold(system, |system, id| system.script(id, Script::choosing(vec![proposals.clone(); 2])));
    Conformance::new("CentralConsensus", "MCCentralConsensus", system, state)
        .constant("N", number(n))
        .constant("Values", set((1..=values).map(number)))
        .with_delayed_self_messages()
        // If a process crashes before it reports a decision that it has learned, only the crash is visible.
        .between(|step| Vec::from_iter(step.survived().filter(|state| state["decided"] == step.after()["decided"])))
}

/// What the applications have proposed, and what each has been notified of. It outlasts a crash.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Outcomes {
    proposed: BTreeSet<Value>,
    decided: Vec<BTreeSet<Value>>,
}

impl Outcomes {
    fn observe(&mut self, seen: &ObservationOf<Arbiter<Value>>) {
        match seen {
            Observation::Request { request: Propose(value), .. } => drop(self.proposed.insert(*value)),
            Observation::Indication { process, indication: Decide(value) } => {
                self.decided[usize::from(*process)].insert(*value);
            }
            _ => {}
        }
    }
}

/// The refinement mapping.
fn state(view: View<'_, Arbiter<Value>, Outcomes>) -> SpecState {
    let in_flight = || view.messages.iter().filter(|sent| view.processes.get(sent.to).is_up());
    let is_proposal = |sent: &Envelope<Value>| usize::from(sent.to) == 0;
    let message = |sent: &Envelope<Value>| {
        addressed(if is_proposal(sent) { "proposal" } else { "decision" }, sent, [("value", number(sent.message))])
    };
    let mut decided = view.history.decided.clone();
    // The arbiter may crash after it sends its decision, and before it reports it. The message to a survivor shows it.
    if !view.processes.get(0.into()).is_up() {
        decided[0].extend(in_flight().map(|sent| sent.message));
    }
    let values = |values: &BTreeSet<Value>| set(values.iter().copied().map(number));
    variables([
        ("proposed", values(&view.history.proposed)),
        ("decided", by_process(decided.iter().map(values))),
        ("msgs", set(in_flight().map(message))),
        ("crashed", set(view.processes.iter().filter(|(_, it)| !it.is_up()).map(|(id, _)| process(id)))),
    ])
}

/// Adds the invariant behind the cost: processes other than the arbiter do not send to each other.
fn centralized(system: System<Arbiter<Value>, Decisions>) -> System<Arbiter<Value>, Decisions> {
    system
        .always("every message is to or from the arbiter")
        .messages(|messages| messages.iter().all(|sent| usize::from(sent.from.min(sent.to)) == 0))
}

fn live() -> System<Arbiter<Value>, Decisions> {
    terminating_fairly(centralized(system(group(3))))
        .network(Network::unordered().duplication(1))
        .crash_stop(Faults::at_most(1).among([2]))
        .script(1, Script::at_any_time([Propose(1), Propose(2)]))
        .script(2, Script::at_any_time([Propose(3)]))
}

fn group(n: usize) -> Vec<Arbiter<Value>> {
    vec![Arbiter::new(n); n]
}

fn soaked() -> System<Arbiter<Value>, Decisions> {
    terminating_fairly(centralized(super::runs::long(system(group(5)), 2)))
        .network(soak::duplicating())
        .crash_stop(Faults::at_most(4).among(1..5))
}
