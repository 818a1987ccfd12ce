//! Stability under synchrony: the leader stays in place although one follower is cut off, and every request gets a
//! response although the leader crashes or transfers leadership.

use super::asked::answered_eventually;
use super::live::{in_step, in_turn};
use super::reads::read;
use super::{Answers, Known, Server, answered, proposing, servers};
use synod::consensus::raft::{Request, Role};
use synod::stateright::actor::Id;
use synod::system::{Faults, Script, System, history};

systems! {
    /// synchronous; one of three servers may lose any message, and the leader is never deposed (candidates: 0)
    follower_partitioned: verified(19_949, one_is_cut_off(in_turn(servers(3))));
    /// synchronous; two servers receive reads and a command, and respond although a message is lost (candidates: 0)
    message_loss: verified(70_162, one_message_is_lost(in_turn(servers(2))));
    /// synchronous; a server receives a command or a read, and responds although the leader crashes (candidates: 0, 1
    /// or 2)
    request_across_leader_crash: verified(16_651, asked_before_an_election(in_turn(servers(3))));
    /// synchronous; the transfer target may crash, and the leader then reports the failure and continues to lead
    /// (candidates: 0, 1 or 2)
    leader_transfer_target_crashes: verified(90_993, handed_over_or_not(in_turn(servers(3))));
}

/// Any number of messages to and from the third server may be lost.
fn one_is_cut_off(servers: Vec<Server>) -> System<Server, Answers> {
    let deaf = Faults::unlimited().among([2]);
    in_step(proposing(answered(servers), 1, [1]).omission(deaf))
        .always("a leader connected to a majority is not deposed")
        .processes(|p| p.states().all(|(_, state)| state.term() <= 1))
        .eventually_always("a majority follows one stable leader")
        .processes(|p| p.states().filter(|(_, state)| state.leader == Some(Id::from(0))).count() >= 2)
        .sometimes("a server cut off from the leader starts a pre-vote")
        .processes(|p| {
            let is_asking = |state: &Known| matches!(state.role, Role::PreCandidate { .. });
            p.get(Id::from(2)).state().is_some_and(is_asking) && p.states().any(|(_, state)| state.is_leader())
        })
}

/// Both servers receive two reads; the second may receive a command in place of one. One message to or from the second
/// server may be lost.
fn one_message_is_lost(servers: Vec<Server>) -> System<Server, Answers> {
    let command = Request::Propose { number: 1, command: 1 };
    let system = answered(servers)
        .script(0, Script::at_any_time([read(2), read(3)]))
        .script(1, Script::choosing([vec![command, read(4)], vec![read(5)]]))
        .omission(Faults::at_most(1).among([1]));
    answered_eventually(in_step(system))
        .sometimes("two reads are pending")
        .processes(|p| p.states().any(|(_, state)| state.reads.len() == 2))
}

/// A follower receives a command or a read, and the leader may crash.
fn asked_before_an_election(servers: Vec<Server>) -> System<Server, Answers> {
    let requests = [read(2), Request::Propose { number: 1, command: 1 }];
    let system = answered(servers).script(1, Script::choosing([requests]));
    let campaigns = |state: &Known| matches!(state.role, Role::Candidate { .. }) && state.term() > 1;
    answered_eventually(in_step(system.crash_stop(Faults::at_most(1).among([0]))))
        .sometimes("a command waits during the next election")
        .processes(move |p| p.states().any(|(_, state)| campaigns(state) && !state.proposals.is_empty()))
        .sometimes("a read waits during the next election")
        .processes(move |p| p.states().any(|(_, state)| campaigns(state) && !state.reads.is_empty()))
}

/// The leader receives a command, and a request to transfer leadership to a server that may crash.
fn handed_over_or_not(servers: Vec<Server>) -> System<Server, Answers> {
    let requests = [Request::Transfer { number: 9, to: Id::from(1) }, Request::Propose { number: 1, command: 1 }];
    let system = answered(servers).script(0, Script::at_any_time(requests));
    answered_eventually(in_step(system.crash_stop(Faults::at_most(1).among([1]))))
        .always("a reported transfer's target has been a candidate")
        .given(history(|answers: &Answers| answers.transferred))
        .processes(|p| p.stored().any(|(id, durable)| id == Id::from(1) && durable.ballot.vote == Some(id)))
        .sometimes("the transfer's target becomes leader")
        .processes(|p| p.get(Id::from(1)).state().is_some_and(|state| state.is_leader()))
        .sometimes("a command waits during a transfer to a crashed server")
        .processes(|p| {
            let waits = |state: &Known| state.handover.is_some() && !state.proposals.is_empty();
            !p.get(Id::from(1)).is_up() && p.get(Id::from(0)).state().is_some_and(waits)
        })
}
