//! The soak systems of PBFT.

use super::adversary::{byzantine, votes};
use super::node::{Disk, Node};
use super::properties::{self, Model, live};
use super::{forgeries, steps};
use synod::consensus::replicated_log::Request;
use synod::quorum::Quorums;
use synod::system::Script;
use synod_testkit::soak;

pub const CHECKPOINT_INTERVAL: u32 = 2;
pub const MAX_PENDING_REQUESTS: usize = 4;
pub const MAX_REQUEST_OPERATIONS: usize = 3;

pub fn max_inflight_batches(id: usize) -> u32 {
    [3, 2, 1][id % 3]
}

pub fn crashing() -> Model {
    let nodes = nodes(4, 1_000);
    let system = system(nodes.clone()).crash_stop(1).assert_steps(|step| steps::check(step, true));
    system.assert_steps(move |step| forgeries::check(step, &nodes[usize::from(step.process())]))
}

pub fn falsifying() -> Model {
    let mut nodes = nodes(4, 1_000);
    nodes[0].falsifies = true;
    system(nodes).assert_steps(steps::check_replica)
}

pub fn silent() -> Model {
    byzantine(system(nodes(4, 1_000)), &[0], |id, _| votes(id, 0, 1, Vec::new()))
}

pub fn restarting() -> Model {
    soak::patching(soak::restarting(system(nodes(4, 0)))).assert_steps(|step| steps::check(step, false))
}

pub fn seven_replicas() -> Model {
    let mut nodes = nodes(7, 1_000);
    nodes[0].falsifies = true;
    system(nodes).crash_stop(1)
}

pub fn twins() -> Model {
    let mut nodes = nodes(4, 1_000);
    nodes.iter_mut().for_each(|node| node.twin = Some(6.into()));
    nodes.push(nodes[0].clone());
    system(nodes).sometimes("the twins vote for different batches").processes(|all| {
        let votes = |id: usize| {
            let votes = all.get(id.into()).state().map(|state| state.votes()).unwrap_or_default();
            votes.into_iter().filter(|vote| vote.signer == 0.into()).map(|vote| vote.value)
        };
        votes(0).any(|one| votes(6).any(|it| (it.phase, it.sequence) == (one.phase, one.sequence) && it != one))
    })
}

/// The last replica and two further processes are the clients.
fn nodes(replicas: usize, max_message_bytes: u64) -> Vec<Node> {
    let mut nodes = super::cluster(replicas, replicas + 2);
    nodes[replicas].disk = Disk::Empty;
    for (id, Node { pbft, .. }) in nodes.iter_mut().enumerate() {
        *pbft = (pbft.clone().checkpoint_interval(CHECKPOINT_INTERVAL).max_pending_requests(MAX_PENDING_REQUESTS))
            .max_inflight_batches(max_inflight_batches(id))
            .max_request_operations(MAX_REQUEST_OPERATIONS)
            .max_message_bytes(max_message_bytes);
    }
    // Each reply to the last client ends after one output.
    let last = &mut nodes[replicas + 1].pbft;
    *last = last.clone().max_reply_bytes(1);
    nodes
}

fn system(nodes: Vec<Node>) -> Model {
    let replicas = nodes[0].pbft.quorums().processes();
    let mut system = live(properties::system(nodes, CHECKPOINT_INTERVAL)).network(soak::lossy());
    for client in replicas as u8 - 1..replicas as u8 + 2 {
        let requests = |round: u8| {
            let (number, value) = (2 * u64::from(round), 20 * client + 2 * round);
            [
                Request::Propose { number, command: Some(value) },
                Request::ProposeAll { number, commands: vec![Some(value), Some(value + 1)] },
                Request::Read { number, query: None },
                Request::Open { number },
            ]
        };
        system = system.script(client.into(), Script::choosing((0..6).map(requests)));
    }
    system
        .sometimes("a replica needs a state transfer")
        .processes(|all| all.states().any(|(_, state)| state.stable() > state.executed))
        .sometimes("a third view starts")
        .processes(|all| all.states().any(|(_, state)| state.view > 1 && state.is_active()))
        .eventually_always("all replicas catch up")
        .processes(move |all| {
            all.states()
                .filter(|(id, _)| usize::from(*id) < replicas)
                .is_sorted_by(|one, next| one.1.machine == next.1.machine)
        })
}
