//! The soak systems of Dynamo.

use super::client::Operation::{self, Delete, Get, Join, Leave, Put, Status};
use super::client::{Cart, Node};
use super::properties::{Cluster, Properties};
use super::{PERIOD, mixed, on_a_ring};
use std::num::NonZeroUsize;
use synod::replication::dynamo::{Dynamo, Error, Indication, Versions};
use synod::system::{LocalStep, Processes, Script};
use synod_testkit::soak;

pub(super) fn sloppy() -> Cluster {
    system(on_a_ring(), &[Join(0), Leave(0), Join(3), Leave(3), Join(4)])
        .eventually_always("the replicas converge")
        .processes(have_converged)
        .sometimes("a node stores a hint")
        .processes(|all| all.states().any(|(_, state)| !state.node.storage().hints.is_empty()))
}

pub(super) fn strict() -> Cluster {
    system(on_a_ring().strict(), &[])
        .crash_stop(1)
        .fresh()
        .without_obsolete_values()
        .placed()
        .eventually_always("the replicas converge, unless a node has crashed")
        .everything(|view| view.spent.stops > 0 || have_converged(view.processes))
}

pub(super) fn strict_membership() -> Cluster {
    system(on_a_ring().strict(), &[Join(0), Leave(0), Join(3), Leave(3)])
        .eventually_always("the replicas converge")
        .processes(have_converged)
}

fn system(node: Dynamo<u8, Cart>, changes: &[Operation]) -> Cluster {
    let limit = |limit| NonZeroUsize::new(limit).expect("it is positive");
    let node = node.gossip(PERIOD).anti_entropy(PERIOD).max_siblings(limit(3)).max_requests(limit(3));
    let node = |id: usize| node.clone().max_inflight(limit(1 + id), 4).max_message_bytes(id as u64 % 2 * 1_000);
    let system = soak::patching_part(mixed(&[&[], &[], &[], &[]], node), |(storage, _)| Some(storage));
    soak::scripted(soak::restarting(system), |id| script(id, changes)).assert_steps(check_step).with_siblings()
}

/// A client reads a key and replaces or deletes what it has read. Then it writes blindly, or makes another request.
fn script(id: usize, changes: &[Operation]) -> Script<Operation, Indication<Cart>> {
    let mut writes = [('A'..'e').skip(8 * id), ('α'..'ϒ').skip(8 * id)];
    let mut put = |key: u8| Put(writes[usize::from(key)].next().expect("a client writes a key at most eight times"));
    let mut places = Vec::new();
    for key in [0, 1, 0, 0, 1] {
        places.push(vec![Get(key)]);
        places.push([put(key)].into_iter().chain((key == 0).then_some(Delete)).collect());
        places.push([&[put(1 - key), Status], changes].concat());
    }
    Script::choosing(places).waiting_for(|_, _| true)
}

fn have_converged(all: Processes<'_, Node>) -> bool {
    let disks = Vec::from_iter(all.states().map(|(_, state)| state.node.storage()));
    let is_replicated = |key: u8| match Vec::from_iter(disks.iter().filter_map(|disk| disk.data.get(&key)))[..] {
        [] => true,
        [first, second, third] => first == second && second == third,
        _ => false,
    };
    disks.iter().all(|disk| disk.hints.is_empty() && disk.membership == disks[0].membership)
        && (0..2).all(is_replicated)
}

fn check_step(step: &LocalStep<'_, Node>) {
    let (Some(before), after) = (step.before().map(|it| it.node.storage()), step.after().node.storage()) else {
        return;
    };
    assert!(before.membership.at_most(&after.membership), "a node must not forget a membership change");
    for (key, versions) in before.data.iter() {
        let is_kept = after.data.get(key).is_none_or(|later| Versions::covers(later, versions));
        assert!(is_kept, "the versions of a key must only grow");
    }
    for response in step.indications() {
        let is_true = match (step.request(), response) {
            (_, Indication::Status(_, status)) => {
                (status.keys, status.hints) == (after.data.len() as u64, after.hints.len() as u64)
                    && status.members.len() >= 3
                    && status.transferring <= status.keys
            }
            (Some(Join(node)), Indication::Done(_)) => {
                *node < 4 && after.membership.get((*node).into()).is_multiple_of(2)
            }
            (Some(Leave(node)), Indication::Done(_)) => !after.membership.get((*node).into()).is_multiple_of(2),
            (request, Indication::Failed(_, error)) => match error {
                Error::Unavailable { responses, quorum } => responses < quorum,
                Error::UnknownNode { .. } => request == Some(&Join(4)),
                Error::TooFewMembers(_) => matches!(request, Some(Leave(_))),
                _ => matches!(error, Error::TooManySiblings(_) | Error::Overloaded(_)),
            },
            _ => true,
        };
        assert!(is_true, "the response {response:?} must be true");
    }
}
