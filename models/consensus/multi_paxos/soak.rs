//! The soak systems of Multi-Paxos.

use super::server::Server;
use super::{invariants, majorities};
use crate::raft::Journal;
use crate::raft::responses::{self, Responses};
use synod::consensus::multi_paxos::{MultiPaxos, Timer};
use synod::consensus::replicated_log::compaction::Compaction;
use synod::quorum::Majority;
use synod::system::System;
use synod_models_common::register::{Atomic, atomic, runs};
use synod_testkit::soak;

/// Checks the invariants of the small systems.
pub(super) fn register() -> System<Server, Atomic> {
    let server = || Server::new(majorities(3), &[Timer::Election, Timer::Heartbeat]);
    let servers =
        vec![server().compacting(2, 0), server().compacting(4, 2).one_by_one(), server().compacting(3, 1).oversized()];
    let system = soak::responsive(runs::soak_restarts(atomic(servers.clone()), 3)).crash_stop(1);
    invariants::invariants(system, &servers)
}

/// Runs the workload of Raft, which has batches and sessions.
pub(super) fn all_requests() -> System<MultiPaxos<Journal, Majority>, Responses> {
    let server = |after, keep, ahead| {
        let paxos = MultiPaxos::new(Majority::new(5), Journal::default());
        paxos.max_pending_requests(4).snapshots(Compaction { after, keep, ahead })
    };
    let narrow = server(4, 1, 0).max_message_bytes(70).max_inflight_bytes(100);
    let servers =
        vec![server(3, 0, 0), server(5, 2, 0).max_message_weight(2), narrow, server(2, 1, 2), server(12, 4, 0)];
    responses::system(servers, |state| (&state.machine, state.proposals.len() + state.reads.len()))
        .eventually_always("all servers catch up, and respond to their requests")
        .everything(|view| {
            let longest = view.processes.states().map(|(_, state)| &state.machine).max();
            view.processes
                .states()
                .all(|(id, state)| Some(&state.machine) == longest && view.history.pending_at(id) == 0)
        })
}
