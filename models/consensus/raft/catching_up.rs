//! Catching up: a server that lags or was down eventually has the leader's state, and its requests get responses.
//!
//! The server is a learner beside a sole voter, so it can lag arbitrarily far. This also rules out endless elections,
//! even though the links are fair-loss: they may lose any message, but not every retransmission.

use super::asked::answered_eventually;
use super::live::{everyone_applies, first_leads, in_step};
use super::*;
use synod::consensus::raft::snapshot::Arrival;
use synod::system::Faults;
use synod_testkit::live::over_fair_links;

systems! {
    /// a learner that lags or was down eventually catches up with the leader, by snapshot if necessary (candidates: 0)
    learner_catches_up: verified(263_710, catching_up(with_a_learner()));
    /// a learner receives a command or a read, and responds despite message loss (candidates: 0)
    learner_request_with_message_loss: verified(29_246, asked_again(with_a_learner()));
    /// synchronous; the leader takes a new snapshot while sending the previous one in parts to a learner (candidates:
    /// 0)
    snapshot_superseded_in_transfer: verified(619, a_snapshot_is_overtaken(compacting_each_entry()));
}

/// Returns a voter that compacts its log after a snapshot, and a learner.
pub(super) fn with_a_learner() -> Vec<Server> {
    let mut servers = beside_a_learner();
    servers[0] = servers[0].clone().snapshots(2, 0);
    servers
}

/// Like [`with_a_learner`], but the voter takes a snapshot after each entry.
fn compacting_each_entry() -> Vec<Server> {
    let mut servers = first_leads(beside_a_learner());
    servers[0] = servers[0].clone().snapshots(1, 0);
    servers
}

/// A voter and a learner.
pub(super) fn beside_a_learner() -> Vec<Server> {
    let only = |id: usize| [Id::from(id)].into_iter().collect::<ProcessSet>();
    let configuration = Configuration::with_learners(only(0), only(1)).expect("the learner does not vote");
    vec![Raft::new(configuration, Journal::default()).max_message_entries(2).max_inflight_messages(1); 2]
}

/// A command is proposed to the leader; it crashes and recovers, or the learner does.
fn catching_up(servers: Vec<Server>) -> System<Server, Answers> {
    lagging(proposing(answered(servers), 0, [1]).crash_recovery(1))
        .sometimes("a learner that was down applies the command")
        .processes(|p| {
            let learner = p.get(Id::from(1)).state();
            // A snapshot could be from before the crash, whereas entries are applied anew.
            let has_applied = |state: &Known| state.durable.snapshot.is_none() && !state.machine.0.is_empty();
            learner.is_some_and(|state| state.durable.incarnation == 2 && has_applied(state))
        })
}

/// The learner receives a command or a read, and may crash.
fn asked_again(servers: Vec<Server>) -> System<Server, Answers> {
    let requests = [Request::Propose { number: 1, command: 1 }, Request::Read { number: 2, query: 2 }];
    let system = answered(servers).script(1, Script::choosing([requests]));
    answered_eventually(lagging(system.crash_recovery(Faults::at_most(1).among([1]))))
}

/// Synchronous. The leader's snapshot has two commands, one per part, and a third command arrives during the transfer.
fn a_snapshot_is_overtaken(servers: Vec<Server>) -> System<Server, Answers> {
    let both = Request::ProposeAll { number: 1, commands: vec![1, 2] };
    let system = answered(servers).script(0, Script::at_any_time([both, Request::Propose { number: 3, command: 3 }]));
    everyone_applies(in_step(system.omission(Faults::at_most(1).among([1]))))
        .sometimes("the leader takes a newer snapshot during a transfer")
        .processes(|p| {
            let of_three = |state: &Known| state.durable.snapshot.as_ref().is_some_and(|all| all.parts().len() == 3);
            p.states().any(|(_, state)| state.arrival != Arrival::default())
                && p.states().any(|(_, state)| of_three(state))
        })
        .sometimes("the learner has all three commands")
        .processes(|p| p.get(Id::from(1)).state().is_some_and(|state| state.machine.0.len() == 3))
}

fn lagging(system: System<Server, Answers>) -> System<Server, Answers> {
    everyone_applies(properties::safe(over_fair_links(system).fair_recovery()))
        .sometimes("the learner installs a snapshot")
        .processes(|p| p.get(Id::from(1)).state().is_some_and(|state| state.durable.snapshot.is_some()))
}
