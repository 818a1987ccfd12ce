//! Snapshots: the leader takes them and discards every entry that they cover. Followers take none, so any snapshot on a
//! follower came from the leader.

use super::{Answers, FIRST, Known, Server, answered, contested, properties, proposing, servers};
use synod::consensus::raft::snapshot::Arrival;
use synod::stateright::actor::Id;
use synod::system::System;

systems! {
    /// the leader compacts log entries that a follower still needs (candidates: 0)
    snapshots: verified(35_742, snapshots(compacting(2), [1]));
    /// `snapshots`, and one server crashes and recovers (candidates: 0)
    snapshots_with_restart: verified(319_018, snapshots_with_a_crash());
    /// a snapshot of two commands is sent in two parts; each timer fires once (candidates: 0)
    chunked_snapshot: verified(49_290, snapshots_in_parts());
    /// the leader takes a snapshot after every entry, and they may arrive out of order (candidates: 0)
    reordered_snapshots: verified(35_094, snapshots_one_after_another(compacting(1)));
    /// two commands; a background snapshot takes effect one applied entry later; each timer fires once (candidates: 0)
    background_snapshot: verified(44_358, snapshots_ahead());
}

/// Returns three servers, the first of which takes a snapshot after the given number of applied entries.
fn compacting(after: u64) -> Vec<Server> {
    let mut servers = servers(3);
    servers[0] = servers[0].clone().snapshots(after, 0);
    servers
}

/// These commands are proposed to the leader.
fn snapshots<const N: usize>(servers: Vec<Server>, commands: [u8; N]) -> System<Server, Answers> {
    let system = properties::answers(contested(proposing(answered(servers), 0, commands), FIRST)).firings(2);
    system
        .sometimes("a follower installs a snapshot")
        .processes(|p| p.states().any(|(id, state)| is_follower(id) && has_snapshot(state)))
}

fn is_follower(id: Id) -> bool {
    id != Id::from(0)
}

fn has_snapshot(state: &Known) -> bool {
    state.durable.snapshot.is_some()
}

fn snapshots_with_a_crash() -> System<Server, Answers> {
    let system = snapshots(compacting(2), [1]).crash_recovery(1);
    let recovered = |state: &Known| state.durable.incarnation == 2 && state.leader.is_none() && has_snapshot(state);
    system
        .sometimes("the leader recovers with its snapshot")
        .processes(move |p| p.states().any(|(id, state)| !is_follower(id) && recovered(state)))
        .sometimes("a follower recovers with a snapshot that it was sent")
        .processes(move |p| p.states().any(|(id, state)| is_follower(id) && recovered(state)))
}

/// The snapshot has two commands, one per part.
fn snapshots_in_parts() -> System<Server, Answers> {
    snapshots(compacting(3), [1, 2])
        .firings(1)
        .sometimes("one of two snapshot parts has arrived")
        .processes(|p| p.states().any(|(_, state)| state.arrival != Arrival::default()))
}

/// A snapshot is taken of each entry, so that an earlier one may arrive after a later one.
fn snapshots_one_after_another(servers: Vec<Server>) -> System<Server, Answers> {
    snapshots(servers, [1])
        .sometimes("a follower installs the second snapshot")
        .processes(|p| p.states().any(|(id, state)| is_follower(id) && state.durable.log.base().index == 2))
}

/// The second snapshot covers two entries, and takes effect when the third is applied.
fn snapshots_ahead() -> System<Server, Answers> {
    let mut servers = compacting(1);
    servers[0] = servers[0].clone().snapshots_ahead(1);
    let counts_late = |state: &Known| has_snapshot(state) && state.durable.log.base().index == 2 && state.commit == 3;
    snapshots(servers, [1, 2])
        .firings(1)
        .sometimes("a snapshot takes effect after later commands")
        .processes(move |p| p.states().any(|(id, state)| !is_follower(id) && counts_late(state)))
}
