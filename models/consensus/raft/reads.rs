//! ReadIndex: linearizable reads that append no log entry.

use super::asked::answered_eventually;
use super::catching_up::{beside_a_learner, with_a_learner};
use super::linearizable::{Judged, judged};
use super::live::{in_step, in_turn};
use super::membership::voters;
use super::outcomes::{Outcomes, keeping};
use super::{
    FIRST, IN_TURN, Journal, Known, Server, contested, decided_by_others, following, servers, without_retransmission,
};
use synod::consensus::raft::{Configuration, Indication, Raft, Request, Role};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{Faults, Process, Processes, Script, System, View};

systems! {
    /// the leader receives two reads (candidates: 0)
    leader_reads: verified(17_313, reads());
    /// a follower receives a read while a command is proposed to the leader (candidates: 0)
    follower_read: verified(1_029_758, reads_of_a_follower()).slow();
    /// a leader receives two reads, unaware of a successor that commits a command (candidates: 0, 1)
    reads_at_deposed_leader: verified(123_240, reads_of_a_deposed_leader(servers(3)));
    /// a new leader receives a read before it knows what its crashed predecessor committed (candidates: 0, 1)
    read_at_new_leader: verified(31_238, reads_of_the_next_leader(servers(2)));
    /// a learner has two reads pending while the leader commits a command (candidates: 0)
    overlapping_reads: verified(16_360, overlapping_reads());
    /// synchronous; a learner repeats a read request after the leader has compacted its log (candidates: 0)
    read_retry_after_compaction: verified(7_194, reads_after_a_snapshot());
    /// a deposed leader receives a read while the round for another is in flight (candidates: 0, 1)
    read_during_read_index_round: verified(683, reads_during_a_round());
    /// a learner that still follows a deposed leader receives a read (candidates: 0, 1)
    learner_read_via_deposed_leader: verified(8_732, reads_behind_a_deposed_leader());
    /// synchronous; the leader of two servers receives a read and removes the other, whose confirmation may be lost
    /// (candidates: 0)
    read_during_voter_removal: verified(718, read_during_voter_removal());
}

pub(super) fn propose() -> Request<u8> {
    Request::Propose { number: 1, command: 1 }
}

pub(super) fn read(number: u64) -> Request<u8> {
    Request::Read { number, query: 1 }
}

/// Each read waits for the response to the previous one.
pub(super) fn one_after_the_other<const N: usize>(reads: [Request<u8>; N]) -> Script<Request<u8>, Indication<usize>> {
    Script::in_turn(reads, |request, indication: &Indication<usize>| {
        let Request::Read { number, .. } = request else { return false };
        *number == indication.number()
    })
}

/// The leader receives two reads. The second may arrive during the round for the first.
fn reads() -> System<Server, Judged> {
    let system = contested(judged(servers(3)), FIRST).script(0, Script::at_any_time([read(2), read(3)])).firings(1);
    system
        .sometimes("both reads are answered")
        .history(|judged: &Judged| judged.read.len() == 2)
        .sometimes("one read is answered, and the other is pending")
        .everything(|view: View<'_, Server, Judged>| {
            view.history.read.len() == 1
                && view.processes.get(Id::from(0)).state().is_some_and(|state| !state.reads.is_empty())
        })
}

/// A follower reads what was committed, though it may not have applied it when it asks.
fn reads_of_a_follower() -> System<Server, Judged> {
    let system = contested(judged(servers(3)), FIRST)
        .script(0, Script::at_any_time([propose()]))
        .script(1, Script::at_any_time([read(2)]))
        .firings(1);
    both_answers(system)
}

fn both_answers(system: System<Server, Judged>) -> System<Server, Judged> {
    system
        .sometimes("a read is ordered before the command")
        .history(|judged: &Judged| judged.read.get(&2) == Some(&1))
        .sometimes("a read is ordered after the command")
        .history(|judged: &Judged| judged.read.get(&2) == Some(&2))
}

/// A leader receives two reads in sequence, unaware of a successor that may have committed a command.
fn reads_of_a_deposed_leader(servers: Vec<Server>) -> System<Server, Judged> {
    decided_by_others(following(contested(judged(servers), IN_TURN), &[&[], &[0], &[1]]))
        .explore_while("the first server hears nothing of the second term")
        .processes(|p| p.get(Id::from(0)).state().is_none_or(|state| state.term() <= 1))
        .script(0, one_after_the_other([read(2), read(3)]))
        .script(1, Script::at_any_time([propose()]))
        .firings(1)
        .sometimes("a read is answered, and the next is pending")
        .everything(|view: View<'_, Server, Judged>| {
            let deposed = view.processes.get(Id::from(0)).state();
            view.history.read.len() == 1 && deposed.is_some_and(|state| !state.reads.is_empty())
        })
        .sometimes("a read is pending at a deposed leader")
        .processes(|p| {
            let deposed = p.get(Id::from(0)).state();
            let next = p.get(Id::from(1)).state();
            let waits = deposed.is_some_and(|state| state.is_leader() && state.commit > 0 && !state.reads.is_empty());
            waits && next.is_some_and(|state| state.is_leader() && !state.machine.0.is_empty())
        })
}

/// A leader receives a read before it knows what its crashed predecessor committed.
fn reads_of_the_next_leader(servers: Vec<Server>) -> System<Server, Judged> {
    let system = contested(judged(servers), IN_TURN)
        .script(0, Script::at_any_time([propose()]))
        .script(1, Script::at_any_time([read(2)]))
        .crash_recovery(Faults::at_most(1).among([0]))
        .firings(1);
    both_answers(system)
        .sometimes("a read waits for an entry of the leader's term")
        .processes(|p| p.states().any(|(_, state)| state.is_leader() && state.commit == 0 && !state.reads.is_empty()))
}

/// The read index of the first read may arrive after the second read was made, and before the entry that it names.
fn overlapping_reads() -> System<Server, Judged> {
    without_retransmission(contested(judged(beside_a_learner()), FIRST))
        .script(0, Script::at_any_time([propose()]))
        .script(1, Script::at_any_time([read(2), read(3)]))
        .firings(1)
        .sometimes("only the second read sees the command")
        .history(|judged: &Judged| judged.read.values().eq(&[1, 2]))
}

/// The learner may miss both the command and the read index.
fn reads_after_a_snapshot() -> System<Server, Judged> {
    let system = judged(in_turn(with_a_learner()))
        .script(0, Script::at_any_time([propose()]))
        .script(1, Script::at_any_time([read(2)]))
        .omission(Faults::at_most(3).among([1]));
    both_answers(answered_eventually(in_step(system)))
}

/// Three voters, and learners up to `count`. The first leader and the learners never hear of the second term, in which
/// a command is committed.
fn deposed(count: usize) -> System<Server, Judged> {
    let configuration = Configuration::with_learners(ProcessSet::all(3), (3..count).map(Id::from).collect());
    let server = Raft::new(configuration.expect("the learner does not vote"), Journal::default())
        .max_message_entries(2)
        .max_inflight_messages(1);
    let system = following(contested(judged(vec![server; count]), IN_TURN), &[&[], &[0], &[1], &[0]]);
    without_retransmission(decided_by_others(system))
        .explore_while("only the second and third server enter the second term")
        .processes(|p| p.states().all(|(id, state)| state.term() <= 1 || [1, 2].contains(&usize::from(id))))
        .explore_while("reads come after the first commit, and the command in the second term")
        .processes(|p| {
            let has_committed = p.get(Id::from(0)).state().is_some_and(|state| state.commit > 0);
            let leads = |process: &Process<Server>| process.state().is_some_and(Known::is_leader);
            p.iter().all(|(id, it)| it.asked == 0 || if id == Id::from(1) { leads(it) } else { has_committed })
        })
        .script(1, Script::at_any_time([propose()]))
        .firings(1)
}

/// Returns `true` if the command is applied, and a read waits at `reader`.
fn waits_in_vain(p: Processes<'_, Server>, reader: usize) -> bool {
    p.get(Id::from(reader)).state().is_some_and(|state| !state.reads.is_empty())
        && p.states().any(|(_, state)| !state.machine.0.is_empty())
}

/// The second server confirms the first leader's round, and is then elected. A read that begins after the command
/// is applied must not be served by that confirmation.
fn reads_during_a_round() -> System<Server, Judged> {
    deposed(3)
        .script(0, Script::at_any_time([read(2), read(3)]))
        .sometimes("the second read waits although the command is applied")
        .everything(|view| view.history.read.len() == 1 && waits_in_vain(view.processes, 0))
}

fn reads_behind_a_deposed_leader() -> System<Server, Judged> {
    deposed(4)
        .script(3, Script::at_any_time([read(2)]))
        .sometimes("the read is answered")
        .history(|judged: &Judged| !judged.read.is_empty())
        .sometimes("the read waits although the command is applied")
        .processes(|p| waits_in_vain(p, 3))
}

/// Once the follower is removed, the leader's own confirmation is a quorum, and no other will arrive.
fn read_during_voter_removal() -> System<Server, Outcomes> {
    let alone = voters(&[0]);
    let system = keeping(in_turn(servers(2)), |_| false)
        .script(0, Script::at_any_time([read(1), Request::Reconfigure { number: 2, configuration: alone }]))
        .omission(Faults::at_most(1).among([1]));
    let has_round = |state: &Known| matches!(&state.role, Role::Leader { rounds, .. } if rounds.current().is_some());
    answered_eventually(in_step(system))
        .sometimes("a round is in flight after the removal")
        .processes(move |p| p.states().any(|(_, state)| has_round(state) && state.configurations.current() == alone))
}
