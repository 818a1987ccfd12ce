//! Leadership transfer.

use super::asked::answered_eventually;
use super::live::{in_step, in_turn};
use super::outcomes::{Outcomes, keeping};
use super::{Answers, FIRST, Journal, Known, Server, answered, contested, properties, servers, without_earlier_terms};
use synod::consensus::raft::{Body, Configuration, Indication, Raft, Refusal, Request, Role};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{Script, System, history};

systems! {
    /// leadership transfer (candidates: 0, and the transfer target)
    leader_transfer: verified(47_734, transfer(servers(3)));
    /// a command is proposed during a leadership transfer; each timer fires once (candidates: 0, and the transfer
    /// target)
    leader_transfer_with_command: verified(34_948, transfer_with_a_command());
    /// synchronous; the leader receives leadership transfers, some of which it must reject (candidates: 0, 1)
    rejected_leader_transfers: verified(16_008, transfers_refused(two_and_a_learner()));
    /// a transfer times out, and its target becomes a learner before `TimeoutNow` arrives (candidates: 0)
    leader_transfer_target_demoted: verified(186, target_demoted());
}

/// The only server that campaigns on its own transfers leadership to another.
fn transferring(servers: Vec<Server>, requests: &[Request<u8>]) -> System<Server, Answers> {
    let requests = [Request::Transfer { number: 9, to: Id::from(1) }].into_iter().chain(requests.iter().cloned());
    let system = answered(servers).script(0, Script::at_any_time(requests));
    contested(system, FIRST)
        .always("a reported transfer's target was elected")
        .given(history(|answers: &Answers| answers.transferred))
        .messages(|messages| {
            // A leader's messages stay in the network.
            let mut said = messages.iter().filter(|envelope| envelope.from == Id::from(1));
            said.any(|envelope| matches!(envelope.message.body, Body::AppendEntries { .. }))
        })
        .sometimes("leadership is transferred")
        .processes(|p| p.get(Id::from(1)).state().is_some_and(|state| state.is_leader()))
}

fn transfer(servers: Vec<Server>) -> System<Server, Answers> {
    transferring(servers, &[])
}

/// A command proposed during the transfer waits, and is applied by the server that leads afterwards.
fn transfer_with_a_command() -> System<Server, Answers> {
    let system = transferring(servers(3), &[Request::Propose { number: 1, command: 1 }]).firings(1);
    properties::answers(without_earlier_terms(system)).sometimes("a command waits for the next leader").processes(|p| {
        let first = p.get(Id::from(0)).state();
        let waits = first.is_some_and(|state| state.handover.is_some() && !state.proposals.is_empty());
        waits && p.get(Id::from(1)).state().is_some_and(|state| state.is_leader())
    })
}

fn target_demoted() -> System<Server, Outcomes> {
    let target = Id::from(1);
    let configuration = Configuration::with_learners(ProcessSet::all(1), [target].into_iter().collect());
    let configuration = configuration.expect("the learner does not vote");
    let requests = [Request::Transfer { number: 1, to: target }, Request::Reconfigure { number: 2, configuration }];
    let system = keeping(servers(2), |_| false).script(0, Script::in_turn(requests, Request::is_answered_by));
    let is_learner = move |state: &Known| !state.configurations.current().voters().contains(target);
    contested(system, FIRST)
        .explore_while("the first leader stays in its term")
        .processes(|p| p.get(Id::from(0)).state().is_none_or(|state| state.term() <= 1))
        .always("a learner does not campaign")
        .processes(move |p| {
            p.get(target)
                .state()
                .is_none_or(|state| !is_learner(state) || !matches!(state.role, Role::Candidate { .. }))
        })
        .sometimes("TimeoutNow is in flight to a learner")
        .everything(move |view| {
            view.processes.get(target).state().is_some_and(is_learner)
                && view.messages.iter().any(|sent| sent.message.body == Body::TimeoutNow)
        })
}

/// Two voters, of which the first leads, and a learner.
fn two_and_a_learner() -> Vec<Server> {
    let configuration = Configuration::with_learners(ProcessSet::all(2), [Id::from(2)].into_iter().collect());
    let configuration = configuration.expect("the learner does not vote");
    in_turn(vec![Raft::new(configuration, Journal::default()).max_message_entries(2).max_inflight_messages(1); 3])
}

/// Synchronous. The leader is asked to transfer leadership to the learner, to itself, and twice to the other voter,
/// which receives a transfer request too.
fn transfers_refused(servers: Vec<Server>) -> System<Server, Outcomes> {
    let transfer = |(number, to): (u64, usize)| Request::Transfer { number, to: Id::from(to) };
    let refused = |reason| {
        move |told: Option<&Indication<usize>>| match told {
            Some(Indication::Refused { reason: other, .. }) => *other == reason,
            _ => false,
        }
    };
    let is_said_to_lead = |outcomes: &Outcomes| {
        let mut told = outcomes.told.range(3..).map(|(_, outcome)| outcome);
        told.any(|outcome| matches!(outcome, Indication::Transferred { .. }))
    };
    let system = keeping(servers, |_| true)
        .script(0, Script::at_any_time([(1, 2), (2, 0), (3, 1), (4, 1)].map(transfer)))
        .script(1, Script::at_any_time([(5, 1)].map(transfer)));
    answered_eventually(in_step(system))
        .always("a reported transfer's target is the leader")
        .given(history(is_said_to_lead))
        .processes(|p| p.get(Id::from(1)).state().is_some_and(|state| state.is_leader()))
        .sometimes("each leadership transfer gets the expected response")
        .history(move |Outcomes { told, .. }| {
            refused(Refusal::NoVoter)(told.get(&1))
                && told.get(&2) == Some(&Indication::Transferred { number: 2 })
                && told.get(&3) == Some(&Indication::Transferred { number: 3 })
                && refused(Refusal::Changing)(told.get(&4))
                && refused(Refusal::NotLeader { leader: Id::from(0) })(told.get(&5))
        })
}
