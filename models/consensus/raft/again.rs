//! Requests before and after a crash. A restarted server numbers its requests from the start, and may still receive the
//! result of a request from before the crash.
//!
//! The server is a learner beside a sole voter, which commits without waiting for anyone. This keeps the state space
//! small enough to cover every fault that its requests and their responses can meet.

use super::asked::answered_eventually;
use super::catching_up::{beside_a_learner, with_a_learner};
use super::linearizable::{Judged, judged};
use super::live::{first_leads, in_step};
use super::reads::{one_after_the_other, propose, read};
use super::{Answers, FIRST, Known, Server, answered, contested, properties, proposing, without_retransmission};
use synod::consensus::raft::Body;
use synod::event::Data;
use synod::stateright::actor::Id;
use synod::system::{Faults, Script, System, View};
use synod_testkit::live::over_fair_links;

systems! {
    /// a learner receives two commands and may crash between them, then learn the result of the first (candidates: 0)
    commands_across_restart: verified(26_346, commands_after_a_crash(beside_a_learner()));
    /// `commands_across_restart`, where the learner may receive only a snapshot (candidates: 0)
    commands_with_restart_and_snapshot: verified(16_842, commands_after_a_snapshot(with_a_learner()));
    /// synchronous; a learner responds to every request that it has received since its crash (candidates: 0)
    responses_after_restart: verified(44_351, answered_after_a_crash(first_leads(beside_a_learner())));
    /// a learner receives a read before a crash and another after it, while a command is proposed (candidates: 0)
    reads_across_restart: verified(43_156, reads_after_a_crash(beside_a_learner()));
}

/// The learner receives two commands, and may crash before, between or after them.
fn commands_after_a_crash(servers: Vec<Server>) -> System<Server, Answers> {
    let system = contested(proposing(answered(servers), 1, [1, 2]), FIRST);
    properties::answers(again(system)).sometimes("a restart, one command applied, the second pending").processes(|p| {
        learner(p.get(Id::from(1)).state(), |state| state.machine.0 == [1] && !state.proposals.is_empty())
    })
}

/// Like [`commands_after_a_crash`], but the leader compacts its log, so the learner may learn of the first command only
/// from a snapshot.
fn commands_after_a_snapshot(servers: Vec<Server>) -> System<Server, Answers> {
    commands_after_a_crash(servers)
        .sometimes("a snapshot covers a pending command")
        .history(|answers: &Answers| !answers.covered.is_empty())
}

/// In a synchronous system, every request that the learner has received since its crash gets a response.
fn answered_after_a_crash(servers: Vec<Server>) -> System<Server, Answers> {
    let system = proposing(answered(servers), 1, [1, 2]).crash_recovery(Faults::at_most(1).among([1]));
    answered_eventually(in_step(over_fair_links(system).fair_recovery()))
        .sometimes("the learner has both commands after the crash")
        .processes(|p| learner(p.get(Id::from(1)).state(), |state| state.machine.0.len() == 2))
}

/// The learner receives two reads, in sequence or across a crash, while a command is proposed to the leader.
fn reads_after_a_crash(servers: Vec<Server>) -> System<Server, Judged> {
    let system = contested(judged(servers), FIRST)
        .script(0, Script::at_any_time([propose()]))
        .script(1, one_after_the_other([read(2), read(3)]));
    let again = without_retransmission(again(system));
    again.sometimes("a read after the crash returns a newer value").everything(|view: View<'_, Server, Judged>| {
        let answers = [2, 3].map(|number| view.history.read.get(&number).copied());
        // The network keeps every message, so the requests show in which incarnation each read began.
        let has_read_in = |incarnation| {
            let mut bodies = view.messages.iter().map(|sent| &sent.message.body);
            bodies.any(|body| matches!(body, Body::Read { turn } if turn.incarnation == incarnation))
        };
        answers == [Some(1), Some(2)] && has_read_in(1) && has_read_in(2)
    })
}

fn again<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.crash_recovery(Faults::at_most(1).among([1])).firings(1)
}

/// Returns `true` if the learner has restarted and its state satisfies `is_so`.
fn learner(state: Option<&Known>, is_so: impl Fn(&Known) -> bool) -> bool {
    state.is_some_and(|state| state.durable.incarnation == 2 && is_so(state))
}
