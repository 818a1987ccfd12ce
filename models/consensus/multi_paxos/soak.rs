//! The soak systems of Multi-Paxos.

use super::server::Server;
use super::{invariants, majorities};
use crate::raft::Journal;
use crate::raft::responses::{self, Responses};
use synod::consensus::multi_paxos::{Body, Message, MultiPaxos, Role, Timer};
use synod::consensus::replicated_log::compaction::Compaction;
use synod::quorum::{Quorums, ReadWrite};
use synod::system::{LocalStep, System};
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

/// Runs the workload of Raft, which has batches and sessions, on `count` servers with a read quorum of three.
pub(super) fn all_requests(count: usize) -> System<MultiPaxos<Journal, ReadWrite>, Responses> {
    let quorums = ReadWrite::new(count, 3, count - 2).expect("the quorums intersect");
    let server = |after, keep, ahead| {
        let paxos = MultiPaxos::new(quorums, Journal::default());
        paxos.max_pending_requests(4).snapshots(Compaction { after, keep, ahead })
    };
    let narrow = server(4, 1, 0).max_message_bytes(70).max_inflight_bytes(100);
    let light = server(5, 2, 0).max_message_weight(2).max_forwarded_proposals(1);
    let pipelining = server(2, 1, 2).max_message_bytes(70);
    let servers = [server(3, 0, 0), light, narrow.max_stalled_heartbeats(2), pipelining, server(12, 4, 0)];
    soak::storing(responses::system(servers[..count].to_vec(), count == 5, |state| {
        (&state.machine, state.proposals.len() + state.reads.len())
    }))
    .assert_steps(move |step| check_reads(step, quorums))
    .assert_steps(|step| {
        let (Some(before), after) = (step.before(), step.after()) else { return };
        let timers = [Timer::Heartbeat, Timer::Election].map(|timer| step.is_timer_pending(&timer));
        assert_eq!(timers, [true, !matches!(after.role, Role::Leader(_))], "all but a leader must await an election");
        let is_new_ballot = before.acceptor.durable.ballot.term < after.acceptor.durable.ballot.term;
        responses::check_arrival(&before.arrival, &after.arrival, is_new_ballot);
        if let Some((from, Message { ballot, body: Body::Prepare | Body::Accept { .. } })) = step.message() {
            let preempts = step.sent().any(|(to, sent)| to == from && sent.body == Body::Preempted);
            assert_eq!(preempts, *ballot < before.acceptor.durable.ballot.term, "a stale proposer must be told");
        }
    })
    .eventually_always("all servers catch up, and respond to their requests")
    .everything(|view| {
        let longest = view.processes.states().map(|(_, state)| &state.machine).max();
        view.processes.states().all(|(id, state)| Some(&state.machine) == longest && view.history.pending_at(id) == 0)
    })
    .eventually_always("every snapshot transfer to a live server ends")
    .processes(|all| all.states().all(|(_, state)| state.transfers.keys().all(|to| !all.get(*to).is_up())))
    .durable(|state, saved| saved.is_some_and(|saved| saved.durable == state.acceptor.durable))
}

/// Asserts that a round of confirmations ends exactly with a write quorum, which meets the read quorum of any rival.
fn check_reads(step: &LocalStep<'_, MultiPaxos<Journal, ReadWrite>>, quorums: ReadWrite) {
    let (Some(Role::Leader(before)), Role::Leader(after)) = (step.before().map(|it| &it.role), &step.after().role)
    else {
        return;
    };
    let (Some(current), mut confirmed) = (before.rounds.current(), before.rounds.confirmed()) else { return };
    if let Some((from, Message { ballot, body: Body::Confirmed(round) })) = step.message()
        && (*ballot, *round) == (step.after().acceptor.durable.ballot.term, current)
    {
        confirmed.insert(from);
    }
    let has_ended = after.rounds.current() != Some(current);
    assert_eq!(has_ended, quorums.is_write_quorum(confirmed), "a read must wait for exactly a write quorum");
}
