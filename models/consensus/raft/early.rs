//! Leaders that send entries before persisting them. A server may crash while such entries are in flight, and recover
//! without them.
//!
//! `Raft.tla` models this crash as `CrashBeforeSave`.

use super::catching_up::beside_a_learner;
use super::outcomes::{Outcomes, keeping};
use super::{
    Answers, Configuration, IN_TURN, Journal, ProcessSet, Raft, Request, Server, THE_SAME_TWO, answered, contested,
    following, properties, proposing, servers, votes_with_a_crash, without_earlier_terms,
};
use synod::consensus::raft::{DurableOf, Indication};
use synod::event::Data;
use synod::stateright::actor::Id;
use synod::system::{Faults, Life, Script, System};

systems! {
    /// either of two servers leads, and may send a command before persisting it and then crash (candidates: 0 and 1, 0
    /// and 1)
    send_before_save: verified(8_585, sent_early(servers(2)));
    /// two successive leaders of three servers send their no-op entries before persisting them, and the first crashes
    /// (candidates: 0, 1)
    send_before_save_two_leaders: verified(6_561, sent_early_by_two(servers(3)));
    /// a sole voter sends a command before persisting it, crashes, and leads again (candidates: 0, 0)
    send_before_save_to_learner: verified(19_614, sent_early_to_a_learner(beside_a_learner()));
    /// `election_with_restart`, where some messages may be sent before state is persisted, but votes may not
    /// (candidates: all)
    send_before_save_election: verified(23_198, votes_wait(servers(3)));
    /// a sole voter sends the joint and the final configuration together, and crashes (candidates: 0, 0)
    send_before_save_reconfiguration: verified(54_888, a_change_is_sent_early(one_of_three()));
    /// one of two voters is demoted to learner, and the other leads alone before the demoted server knows it
    /// (candidates: 0, 0 and 1)
    send_before_save_voter_demoted: verified(228_298, a_voter_learns_early(servers(2)));
}

/// Lets messages be sent before the save, and requires a run in which a crash loses entries that were already sent.
fn early<H: Data>(system: System<Server, H>) -> System<Server, H> {
    // A server that voted for itself, while another has later entries of that term, was the term's leader.
    let forgets = |id: Id, durable: &DurableOf<Journal>, other: &DurableOf<Journal>| {
        let (mine, others) = (durable.log.last().index, other.log.last());
        durable.ballot.vote == Some(id) && others.term == durable.ballot.term && others.index > mine
    };
    system
        .sending_early(Server::may_precede_save)
        .sometimes("a follower stores an entry that a crashed leader lost")
        .processes(move |p| {
            let down = p.iter().filter(|(_, process)| matches!(process.life, Life::Down));
            let mut down = down.filter_map(|(id, process)| Some((id, process.storage.as_ref()?)));
            down.any(|(id, durable)| p.stored().any(|(_, other)| forgets(id, durable, other)))
        })
}

/// Either of two servers campaigns in each of two terms. A command is proposed to the first, and one crashes.
fn sent_early(servers: Vec<Server>) -> System<Server, Answers> {
    let system = contested(proposing(answered(servers), 0, [1]).firings(1), THE_SAME_TWO);
    without_earlier_terms(early(properties::answers(system).crash_recovery(1)))
}

/// Two of three servers lead in turn. The first crashes, and never hears from the second.
fn sent_early_by_two(servers: Vec<Server>) -> System<Server> {
    let system = following(contested(System::new(servers).firings(1), IN_TURN), &[&[], &[0], &[0, 1]]);
    let system = properties::succession(properties::leader_of(system, 2));
    without_earlier_terms(early(system.crash_recovery(Faults::at_most(1).among([0]))))
}

/// A sole voter crashes, and becomes leader again.
fn sent_early_to_a_learner(servers: Vec<Server>) -> System<Server, Answers> {
    let system = contested(proposing(answered(servers), 0, [1]).firings(2), &[&[0], &[0]]);
    early(properties::answers(system).crash_recovery(Faults::at_most(1).among([0])))
}

/// Elections only: any of three servers campaigns, and one crashes.
fn votes_wait(servers: Vec<Server>) -> System<Server> {
    votes_with_a_crash(servers).sending_early(Server::may_precede_save)
}

fn of(voters: &[usize], learners: &[usize]) -> Configuration {
    let set = |ids: &[usize]| ids.iter().map(|id| Id::from(*id)).collect::<ProcessSet>();
    Configuration::with_learners(set(voters), set(learners)).expect("no voter learns")
}

/// A voter, a learner, and one that is neither.
fn one_of_three() -> Vec<Server> {
    vec![Raft::new(of(&[0], &[1]), Journal::default()).max_message_entries(2).max_inflight_messages(2); 3]
}

/// The first server receives a membership change.
fn changing(servers: Vec<Server>, configuration: Configuration) -> System<Server, Outcomes> {
    let is_done = |told: &Indication<usize>| matches!(told, Indication::Reconfigured { .. });
    keeping(servers, is_done).script(0, Script::at_any_time([Request::Reconfigure { number: 1, configuration }]))
}

/// A sole voter adds a second learner. It commits the joint configuration in the step that appends both configurations,
/// and crashes.
fn a_change_is_sent_early(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = contested(changing(servers, of(&[0], &[1, 2])).firings(1), &[&[0], &[0]]);
    early(system.crash_recovery(Faults::at_most(1).among([0])))
}

/// The second of two voters is demoted to learner, and may campaign before it knows that this is committed. The first
/// can then lead alone, and crashes twice.
fn a_voter_learns_early(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = contested(changing(servers, of(&[0], &[1])).firings(2), &[&[0], &[0, 1]]);
    let system = following(system, &[&[], &[0]]);
    early(system.crash_recovery(Faults::at_most(2).among([0])))
}
