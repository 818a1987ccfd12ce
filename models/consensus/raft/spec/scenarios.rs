//! Conformance instances that aim at one feature each. Most are restricted like the runs of `RaftScenarios.tla`.

use super::*;

/// A leader that steps down or crashes is elected again. It sends entries before it saves them.
pub fn early_sends() -> Conformance {
    let system = System::new(checking_quorum(2)).sending_early(Server::may_precede_save);
    let system = patient(system.script(0, propose(1)).crash_recovery(1), &[2, 0]);
    in_the_words_of("MCRaftEarly", voters(0..2), restricted(system, &[0, 0], &[&[], &[0]]))
}

/// A follower's second read may arrive during the round for its first, or after a restart.
pub fn follower_reads() -> Conformance {
    let system = System::new(servers(2)).script(1, Script::at_any_time([read(1), read(2)])).crash_recovery(1);
    with_readers("MCRaftFollowerReads", voters(0..2), only(1), patient(system, &[1, 0]))
}

/// The first leader does not hear from its successor.
pub fn deposed_reads() -> Conformance {
    let system = System::new(servers(3)).script(0, Script::at_any_time([read(1)]));
    let system = restricted(patient(system, &[1, 1, 0]), &[0, 1], &[&[], &[0], &[1]]);
    with_readers("MCRaftDeposedReads", voters(0..3), only(0), system)
}

/// A follower receives a read, and may become the leader before it serves it. The servers track a quorum
/// for CheckQuorum, which must not replace a round.
pub fn successor_reads() -> Conformance {
    let system = System::new(checking_quorum(2)).script(1, Script::at_any_time([read(1)])).crash_recovery(1);
    let system = restricted(patient(system, &[1, 1]), &[0, 1], &[&[1], &[0]]);
    with_readers("MCRaftSuccessorReads", voters(0..2), only(1), system)
}

/// A follower can acknowledge an entry of an earlier term without the leader's own entry after it.
pub fn figure_8() -> Conformance {
    let system = patient(System::new(one_at_a_time()), &[2, 2, 0]);
    in_the_words_of("MCRaftFigure8", voters(0..3), restricted(system, &[0, 1, 0, 1], &[&[], &[], &[0, 1]]))
}

fn only(server: usize) -> ProcessSet {
    [Id::from(server)].into_iter().collect()
}

fn read(number: u64) -> Request<u8> {
    Request::Read { number, query: 1 }
}

/// One candidate per term, and the other servers that each may follow and grant a pre-vote to. Only election timers
/// fire. Unlike in `RaftScenarios.tla`, votes are not restricted, because a server learns a term from the request.
fn restricted(
    system: System<Server>,
    candidates: &'static [usize],
    supported: &'static [&'static [usize]],
) -> System<Server> {
    let supports = move |id: Id, other: Id| id == other || supported[usize::from(id)].contains(&other.into());
    let is_allowed = move |id: Id, state: &Known| {
        let may_stand = candidates.get(state.term() as usize) == Some(&id.into());
        (may_stand || !matches!(state.role, Role::PreCandidate { .. }))
            && state.leader.is_none_or(|leader| supports(id, leader))
    };
    system
        .explore_while("fixed candidates and leaders")
        .processes(move |p| p.states().all(|(id, state)| is_allowed(id, state)))
        .explore_while("fixed pre-votes")
        .messages(move |messages| {
            messages.iter().all(|sent| sent.message.body != Body::PreVoteGranted || supports(sent.from, sent.to))
        })
        .explore_while("only election timers fire")
        .processes(|p| p.iter().all(|(_, p)| p.fired.iter().all(|(timer, _)| *timer == Timer::Election)))
}
