//! Two protocols of the library, each with its single point of failure replaced by a group.

use super::invariants::{Durable, invariants};
use super::probe::UNIT;
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::commit::two_phase::TwoPhase;
use synod::commit::{self, Decision, Transaction, Vote};
use synod::link::perfect::PerfectLinks;
use synod::mutex::{self, central::Central};
use synod::replication::group::{Group, Indication, Layout, Log};
use synod::stack::{Linked, linked};
use synod::system::{Observation, Script, System};

/// The history of a commit.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Outcomes {
    /// The participants that have voted yes.
    willing: BTreeSet<Id>,
    /// The unreplicated processes that know the decision.
    decided: BTreeSet<Id>,
    decisions: BTreeSet<Decision>,
}

/// Returns one transaction. The first process of `layout` coordinates it, and the others vote yes.
pub fn commit(layout: Layout, tune: fn(Group<TwoPhase>, Id) -> Group<TwoPhase>) -> System<Group<TwoPhase>, Outcomes> {
    let participants = layout.processes() - 1;
    let replicas = layout.nodes() - participants;
    let actors = vec![TwoPhase::new(8 * UNIT, 4 * UNIT); layout.processes()];
    let nodes = layout.replicate(actors, |actor, layout, node| tune(Group::raft(actor, layout, node), node));
    let begin = commit::Request::Commit { number: 1, participants: (1..=participants).map(Id::from).collect() };
    let transaction = Transaction { coordinator: Id::from(0), number: 1 };
    let vote = || Script::at_any_time([commit::Request::Vote { transaction, vote: Vote::Yes }]);
    let system = System::new(nodes).script(0, Script::at_any_time([begin]));
    let system = (replicas..layout.nodes())
        .fold(system, |system, node| system.script(node, vote()))
        .observing(Outcomes::default(), |outcomes, seen| match seen {
            Observation::Request { process, request: commit::Request::Vote { .. } } => {
                outcomes.willing.insert(*process);
            }
            Observation::Indication { process, indication } => {
                if let Some(commit::Indication::Decided { decision, .. }) = indication.inner() {
                    outcomes.decisions.insert(*decision);
                    outcomes.decided.extend(matches!(indication, Indication::Local(_)).then_some(*process));
                }
            }
            _ => {}
        })
        .always("atomicity")
        .history(|outcomes| outcomes.decisions.len() <= 1)
        .always("validity")
        .history(move |outcomes| {
            !outcomes.decisions.contains(&Decision::Commit) || outcomes.willing.len() == participants
        })
        .sometimes("the transaction commits")
        .history(|outcomes| outcomes.decisions.contains(&Decision::Commit));
    invariants(system, &layout)
}

/// Returns whether no participant is in doubt.
pub fn everyone_decides(outcomes: &Outcomes) -> bool {
    outcomes.willing.is_subset(&outcomes.decided)
}

/// A process of the lock service.
pub type Lock = Linked<Central>;

/// Returns the lock server and its clients. Perfect links give them the reliable links that they assume.
pub fn locks(processes: usize) -> Vec<Lock> {
    vec![linked(Central::new(), PerfectLinks::new().interval(4 * UNIT..4 * UNIT)); processes]
}

/// The history of a lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Visits {
    waiting: BTreeSet<Id>,
    inside: BTreeSet<Id>,
    tokens: Vec<u64>,
}

/// Returns a system in which two nodes enter and leave in turn. Each is given with its number of requests. A replica
/// enters on behalf of the server.
pub fn lock<L: Log<Lock> + Durable>(
    nodes: Vec<Group<Lock, L>>,
    clients: [(usize, usize); 2],
) -> System<Group<Lock, L>, Visits> {
    let visits = [mutex::Request::Enter, mutex::Request::Leave].into_iter().cycle();
    let script = |requests| Script::in_turn(visits.clone().take(requests), |_, _| true);
    let is_client = move |node| clients.iter().any(|(client, _)| Id::from(*client) == node);
    let layout = nodes[0].layout().clone();
    let system = clients
        .iter()
        .fold(System::new(nodes), |system, &(node, requests)| system.script(node, script(requests)))
        .observing(Visits::default(), move |visits, seen| match seen {
            Observation::Request { process, request: mutex::Request::Enter } => _ = visits.waiting.insert(*process),
            Observation::Request { process, request: mutex::Request::Leave } => _ = visits.inside.remove(process),
            Observation::Indication { process, indication } if is_client(*process) => {
                if let Some(mutex::Indication::Entered { number }) = indication.inner() {
                    visits.waiting.remove(process);
                    visits.inside.insert(*process);
                    visits.tokens.push(*number);
                }
            }
            _ => {}
        })
        .always("mutual exclusion")
        .history(|visits| visits.inside.len() <= 1)
        .always("each grant has the next fencing token")
        .history(|visits| visits.tokens.iter().copied().eq(0..visits.tokens.len() as u64))
        .sometimes("the lock changes hands")
        .history(|visits| visits.tokens.len() == 2);
    invariants(system, &layout)
}

/// Returns whether no client waits for a free lock.
pub fn is_granted(visits: &Visits) -> bool {
    visits.waiting.is_empty() || !visits.inside.is_empty()
}
