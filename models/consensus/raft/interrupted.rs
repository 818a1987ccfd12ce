//! Handovers that are interrupted or overtaken: snapshot transfers, changes of leader and membership changes. The
//! synchronous systems also require progress.

use super::asked::answered_eventually;
use super::catching_up::beside_a_learner;
use super::live::{DELAY, everyone_applies, in_step, in_turn};
use super::membership::{members, voters};
use super::outcomes::{Outcomes, keeping};
use super::reads::read;
use super::{Answers, CLEAR, IN_TURN, Known, Server, answered, contested, following, servers};
use synod::consensus::raft::{Body, Indication, Request};
use synod::stateright::actor::Id;
use synod::system::{Faults, Network, Processes, Script, System};
use synod_testkit::live::over_fair_links;

systems! {
    /// synchronous; the leader's next snapshot has fewer parts than the one that it is sending (candidates: 0)
    next_snapshot_is_smaller: verified(1_409, a_snapshot_shrinks());
    /// synchronous; the sender or the receiver of a snapshot restarts between its parts (candidates: 0, 0)
    restart_during_snapshot_transfer: verified(7_723, restart_during_a_snapshot());
    /// synchronous; the leader crashes while it sends a snapshot, and its successor sends another (candidates: 0, 1 or
    /// 2)
    leader_crashes_sending_snapshot: verified(7_086, a_snapshot_changes_senders());
    /// a deposed leader learns the new commit index before its uncommitted entry is replaced (candidates: 0, 1)
    deposed_leader_rejoins: verified(13_481, a_deposed_leader_rejoins());
    /// a snapshot replaces the uncommitted entry of a deposed leader (candidates: 0, 1)
    deposed_leader_gets_snapshot: verified(4_391, a_deposed_leader_gets_a_snapshot());
    /// a snapshot replaces the joint configuration of a deposed leader, whose change is withdrawn (candidates: 0, 1)
    snapshot_overtakes_reconfiguration: verified(10_573, a_snapshot_overtakes_a_change());
    /// synchronous; a leader's messages are delayed for any time, and its command is still applied (candidates: any)
    leader_partitioned: verified(107_221, a_leader_is_partitioned());
    /// synchronous; the leader restarts while a learner's commands and reads are pending (candidates: 0, 0)
    requests_across_leader_restart: verified(25_466, requests_across_a_restart());
    /// synchronous; one of three voters is removed and added again, and misses a message (candidates: 0)
    voter_removed_and_readded: verified(3_751, a_voter_returns());
    /// synchronous; a leadership transfer overlaps with a membership change (candidates: 0, 1)
    leader_transfer_in_reconfiguration: verified(1_963, transfer_during_a_change());
}

fn compacting(servers: Vec<Server>, after: u64) -> Vec<Server> {
    in_turn(servers.into_iter().map(|server| server.snapshots(after, 0)).collect())
}

fn propose_all(commands: &[u8]) -> Request<u8> {
    Request::ProposeAll { number: commands[0].into(), commands: commands.to_vec() }
}

fn state(p: Processes<'_, Server>, id: usize) -> Option<&Known> {
    p.get(Id::from(id)).state()
}

fn has_parts(state: &Known) -> bool {
    state.arrival != Default::default()
}

/// The first snapshot has three parts, and the second has one.
fn a_snapshot_shrinks() -> System<Server, Outcomes> {
    let requests = [propose_all(&[1, 2, 3]), propose_all(&[CLEAR])];
    let system = keeping(compacting(beside_a_learner(), 1), |_| false).script(0, Script::at_any_time(requests));
    everyone_applies(in_step(system.omission(Faults::at_most(2).among([1]))))
        .sometimes("a follower needs a part beyond the latest snapshot")
        .processes(|p| {
            state(p, 0).is_some_and(|leader| {
                let parts = leader.durable.snapshot.as_ref().map_or(0, |snapshot| snapshot.parts().len() as u64);
                leader.transfers.values().any(|transfer| transfer.number > parts)
            })
        })
}

fn restart_during_a_snapshot() -> System<Server, Answers> {
    let system = answered(compacting(beside_a_learner(), 3)).script(0, Script::at_any_time([propose_all(&[1, 2])]));
    everyone_applies(in_step(over_fair_links(system.crash_recovery(1)).fair_recovery()))
        .sometimes("the receiver restarts during a snapshot transfer")
        .processes(|p| {
            state(p, 0).is_some_and(|leader| leader.transfers.values().any(|transfer| transfer.number > 0))
                && state(p, 1).is_some_and(|learner| learner.durable.incarnation == 2 && !has_parts(learner))
        })
        .sometimes("the sender is down during a snapshot transfer")
        .processes(|p| state(p, 0).is_none() && state(p, 1).is_some_and(has_parts))
}

/// All three voters take snapshots. The third misses the entries, or has them and its acknowledgment is lost: then it
/// is elected while it holds a part.
fn a_snapshot_changes_senders() -> System<Server, Answers> {
    let system = answered(compacting(servers(3), 3))
        .network(Network::fifo())
        .script(0, Script::at_any_time([propose_all(&[1, 2])]))
        .omission(Faults::at_most(1).among([2]))
        .crash_stop(Faults::at_most(1).among([0]));
    everyone_applies(in_step(system))
        .sometimes("the sender has crashed during a snapshot transfer")
        .processes(|p| state(p, 0).is_none() && state(p, 2).is_some_and(has_parts))
        .sometimes("the second leader sends a snapshot")
        .processes(|p| state(p, 1).is_some_and(|leader| !leader.transfers.is_empty()))
}

/// No server receives the first leader's entry.
fn rejoining(limit: fn(Server) -> Server) -> System<Server> {
    let system = contested(System::new(servers(3).into_iter().map(limit)).firings(1), IN_TURN);
    following(system, &[&[1], &[], &[1]])
}

/// Heartbeats have no entries, because no entry is small.
fn a_deposed_leader_rejoins() -> System<Server> {
    rejoining(|server| server.max_message_bytes(40))
        .sometimes("a follower's log conflicts with a committed entry")
        .processes(|p| {
            let has_its_entry = |state: &Known| state.leader == Some(Id::from(1)) && state.durable.log.last().term == 1;
            state(p, 0).is_some_and(has_its_entry) && state(p, 1).is_some_and(|leader| leader.commit > 0)
        })
}

fn a_deposed_leader_gets_a_snapshot() -> System<Server> {
    rejoining(|server| server.snapshots(1, 0)).sometimes("a snapshot is sent for a conflicting entry").processes(|p| {
        state(p, 0).is_some_and(|deposed| deposed.durable.log.last().term == 1)
            && state(p, 1).is_some_and(|leader| leader.transfers.contains_key(&Id::from(0)))
    })
}

/// No server receives the first leader's entries, so its change cannot complete.
fn a_snapshot_overtakes_a_change() -> System<Server, Outcomes> {
    let servers = servers(3).into_iter().map(|server| server.snapshots(1, 0)).collect();
    let system = keeping(servers, is_reconfigured).script(0, Script::at_any_time([reconfigure(1, &[0, 1])]));
    let is_pending = |state: &Known| state.reconfiguration.is_some();
    following(contested(system.firings(1), IN_TURN), &[&[1], &[], &[1]])
        .always("an overtaken change is not reported as complete")
        .history(|outcomes: &Outcomes| outcomes.told.is_empty())
        .always("an overtaken change is withdrawn")
        .processes(move |p| state(p, 0).is_none_or(|deposed| deposed.commit == 0 || !is_pending(deposed)))
        .sometimes("a snapshot is sent to a server with a pending change")
        .processes(move |p| {
            state(p, 0).is_some_and(is_pending)
                && state(p, 1).is_some_and(|leader| leader.transfers.contains_key(&Id::from(0)))
        })
}

fn a_leader_is_partitioned() -> System<Server, Answers> {
    let slow = |server: Server| server.heartbeat_interval(7 * DELAY);
    let system = answered(in_turn(servers(3)).into_iter().map(slow).collect())
        .network(Network::fifo().copies(1).one_way_partition([0], [1, 2]))
        .script(0, Script::at_any_time([propose_all(&[1])]));
    everyone_applies(answered_eventually(in_step(system)))
        .sometimes("the command is forwarded to the next leader")
        .processes(|p| {
            let is_deposed = |it: &Known| it.term() > 1 && it.leader.is_some() && !it.is_leader();
            state(p, 0).is_some_and(|it| is_deposed(it) && !it.proposals.is_empty())
        })
}

fn requests_across_a_restart() -> System<Server, Answers> {
    let requests = Script::choosing([vec![propose_all(&[1])], vec![propose_all(&[2]), read(3)]]);
    let system = answered(in_turn(beside_a_learner()))
        .script(1, requests.waiting_for(Request::is_answered_by))
        .crash_recovery(Faults::at_most(1).among([0]));
    answered_eventually(in_step(over_fair_links(system).fair_recovery()))
        .sometimes("commands from before and after the restart are applied")
        .processes(|p| {
            let terms = |state: &Known| state.durable.log.iter().map(|entry| entry.term).eq([1, 1, 2, 2]);
            state(p, 1).is_some_and(|learner| terms(learner) && learner.commit == 4)
        })
}

fn reconfigure(number: u64, to: &[usize]) -> Request<u8> {
    Request::Reconfigure { number, configuration: voters(to) }
}

fn is_reconfigured(indication: &Indication<usize>) -> bool {
    matches!(indication, Indication::Reconfigured { .. })
}

/// The leader takes a snapshot while the voter is away.
fn a_voter_returns() -> System<Server, Outcomes> {
    let requests = Script::in_turn([reconfigure(1, &[0, 1]), reconfigure(2, &[0, 1, 2])], Request::is_answered_by);
    let system = keeping(compacting(members(3, &[0, 1, 2]), 3), is_reconfigured)
        .network(Network::fifo())
        .script(0, requests)
        .omission(Faults::at_most(1).among([2]));
    answered_eventually(in_step(system))
        .sometimes("both membership changes get a response")
        .history(|outcomes: &Outcomes| outcomes.told.len() == 2)
        .sometimes("the returning voter is sent a snapshot")
        .messages(|messages| messages.iter().any(|sent| matches!(sent.message.body, Body::InstallSnapshot(_))))
}

/// The change makes a voter of the third server, and the transfer may come at any point of it.
fn transfer_during_a_change() -> System<Server, Outcomes> {
    let requests = [reconfigure(1, &[0, 1, 2]), Request::Transfer { number: 2, to: Id::from(1) }];
    let system = keeping(in_turn(members(3, &[0, 1])), is_reconfigured)
        .network(Network::fifo())
        .script(0, Script::at_any_time(requests));
    answered_eventually(in_step(system))
        .sometimes("a leadership transfer in a joint configuration")
        .processes(|p| state(p, 0).is_some_and(|it| it.handover.is_some() && it.configurations.current().is_joint()))
}
