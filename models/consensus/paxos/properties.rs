//! Properties specific to Paxos: the key invariant of its source, and reachability.

use crate::{Decisions, Value};
use stateright::actor::{Actor, Id};
use synod::consensus::paxos::{Acceptor, Ballot, Message, Paxos, Phase, State, Vote};
use synod::consensus::{Decide, Propose};
use synod::event::Module;
use synod::quorum::{ProcessSet, Quorums};
use synod::system::{Processes, System, View};

/// Single-decree Paxos (the Synod protocol), with any quorum system.
pub trait Synod:
    Module<Request = Propose<Value>, Indication = Decide<Value>, Wire = Message<Value>>
    + Actor<State = State<Value>, Storage = Acceptor<Value>>
{
}

impl<Q: Quorums> Synod for Paxos<Value, Q> {}

/// Adds the source's key invariant: if a ballot has a value, each smaller ballot has the same value or is dead.
///
/// A ballot is dead if every member of some read quorum has abstained from it, that is, promised a larger ballot
/// without voting for it. Votes are read from the messages, which unlimited duplication retains forever, and from each
/// acceptor's last vote. Only one vote leaves no trace: a proposer's vote for its own ballot, once it has voted for a
/// larger one. That ballot may wrongly count as dead, so this invariant is slightly weaker than the source's. It is
/// weaker still on a network that does not retain messages.
pub fn key_invariant<A: Synod, Q: Quorums>(system: System<A, Decisions>, quorums: Q) -> System<A, Decisions> {
    system
        .always("higher ballots keep a possibly chosen value")
        .everything(move |view| holds_key_invariant(view, &quorums))
}

/// The ballots that occur in a state.
struct Ballots {
    /// Ballots that exist, and the values that they have.
    values: Vec<(Ballot, Option<Value>)>,
    /// Each vote, as the acceptor and the ballot.
    votes: Vec<(usize, Ballot)>,
    /// What each process has promised.
    promised: Vec<Option<Ballot>>,
}

impl Ballots {
    /// Skips duplicates: a ballot is named by a message to each process, and the invariant compares all pairs.
    fn add(&mut self, ballot: Ballot, value: Option<Value>) {
        let mut known = &*self.values;
        while let [earlier @ .., last] = known {
            if last.0 == ballot && last.1 == value {
                return;
            }
            known = earlier;
        }
        self.values.push((ballot, value));
    }
}

fn holds_key_invariant<A: Synod>(view: View<'_, A, Decisions>, quorums: &impl Quorums) -> bool {
    let ballots = ballots(view);
    let with_value = ballots.values.iter().filter_map(|(ballot, value)| Some((*ballot, (*value)?)));
    with_value.into_iter().all(|(ballot, value)| {
        ballots.values.iter().all(|(smaller, other)| match other {
            Some(other) if *other == value => true,
            Some(_) if *smaller == ballot => false,
            // Another entry has its value.
            None if ballots.values.iter().any(|(b, v)| b == smaller && v.is_some()) => true,
            // It has a value, which was in messages that are gone.
            None if ballots.votes.iter().any(|(_, b)| b == smaller) => true,
            _ => *smaller >= ballot || is_dead(*smaller, &ballots, quorums),
        })
    })
}

fn is_dead(ballot: Ballot, ballots: &Ballots, quorums: &impl Quorums) -> bool {
    let abstained =
        |process: &usize| ballots.promised[*process] > Some(ballot) && !ballots.votes.contains(&(*process, ballot));
    let abstained: ProcessSet = (0..ballots.promised.len()).filter(abstained).map(Id::from).collect();
    quorums.is_read_quorum(abstained)
}

fn ballots<A: Synod>(view: View<'_, A, Decisions>) -> Ballots {
    let mut ballots = Ballots { values: Vec::new(), votes: Vec::new(), promised: Vec::new() };
    for (id, process) in view.processes.iter() {
        // Use the in-memory state of a live process, and the saved state of a crashed one.
        let acceptor = process.state().map(|state| &state.acceptor).or(process.storage.as_ref());
        ballots.promised.push(acceptor.and_then(|acceptor| acceptor.promised));
        if let Some(vote) = acceptor.and_then(|acceptor| acceptor.vote.as_ref()) {
            ballots.votes.push((id.into(), vote.ballot));
            ballots.add(vote.ballot, Some(vote.value));
        }
        if let Some(State { proposal: Some(proposal), .. }) = process.state() {
            match proposal.phase {
                Phase::Preparing { .. } => ballots.add(proposal.ballot, None),
                Phase::Voting { value, .. } => ballots.add(proposal.ballot, Some(value)),
            }
        }
    }
    for envelope in view.messages.iter() {
        match envelope.message {
            Message::Prepare { ballot } => ballots.add(ballot, None),
            Message::Accept { ballot, value } => ballots.add(ballot, Some(value)),
            Message::Accepted { ballot } => ballots.votes.push((envelope.from.into(), ballot)),
            Message::Promise { .. } | Message::Decided { .. } => {}
        }
    }
    ballots
}

/// Requires a run in which some process decides.
pub fn decides<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.sometimes("a value is decided").history(|d: &Decisions| !d.decided.is_empty())
}

/// Requires a run in which several values are proposed and a later ballot adopts the value of an earlier one.
pub fn takeover<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    decides(system)
        .sometimes("two values are proposed and one is decided")
        .history(|d: &Decisions| d.proposed.len() >= 2 && d.decided.len() == 1)
        .sometimes("all processes have decided")
        .processes(|p| p.iter().all(|(_, process)| process.state().is_some_and(|s| s.decided.is_some())))
        .sometimes("a proposer adopts another proposer's value")
        .processes(|p| some_two_votes(p, |a, b| a.ballot.owner != b.ballot.owner && a.value == b.value))
}

/// Like [`takeover`], and also requires a state with votes for different values.
pub fn contention<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    takeover(system)
        .sometimes("acceptors vote for different values")
        .processes(|p| some_two_votes(p, |a, b| a.value != b.value))
}

fn some_two_votes<A: Synod>(processes: Processes<'_, A>, are: impl Fn(&Vote<Value>, &Vote<Value>) -> bool) -> bool {
    let votes = || processes.stored().filter_map(|(_, storage)| storage.vote.as_ref());
    votes().any(|one| votes().any(|other| are(one, other)))
}

/// Requires a run with a crash, in which every process has decided since it last started.
pub fn recoveries<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.sometimes("a crash, and all processes decide").everything(|view: View<'_, A, Decisions>| {
        view.spent.crashes > 0 && view.history.by.len() == view.processes.count()
    })
}

/// Requires a run with two proposals in which a proposer crashes after its ballot has a value, but before a decision.
pub fn crash_between_phases<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.sometimes("a crash between the phases of one of two ballots").everything(|view: View<'_, A, Decisions>| {
        let down = |id| !view.processes.get(id).is_up();
        view.history.proposed.len() >= 2
            && view.history.decided.is_empty()
            && view
                .messages
                .iter()
                .any(|envelope| matches!(envelope.message, Message::Accept { ballot, .. } if down(ballot.owner)))
    })
}

/// Requires a run in which a process crashes permanently and the others decide.
pub fn stops<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.sometimes("a permanent crash and a decision").everything(|view: View<'_, A, Decisions>| {
        view.spent.stops > 0 && view.processes.states().all(|(_, s)| s.decided.is_some())
    })
}

/// Requires runs that decide despite a lost message, and despite a duplicated one.
pub fn network_faults<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system
        .sometimes("a loss and a decision")
        .everything(|view: View<'_, A, Decisions>| view.spent.losses > 0 && !view.history.decided.is_empty())
        .sometimes("a duplication and a decision")
        .everything(|view: View<'_, A, Decisions>| view.spent.duplications > 0 && !view.history.decided.is_empty())
}

/// Requires a run with a network partition that heals, and a decision.
pub fn cuts<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.sometimes("a heal and a decision").everything(|view: View<'_, A, Decisions>| {
        view.spent.cuts > 0 && view.spent.cut.is_none() && !view.history.decided.is_empty()
    })
}

/// Adds termination: in every final state, each live process has decided.
pub fn finally_everyone_decides<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.finally("termination").processes(|p| p.states().all(|(_, state)| state.decided.is_some()))
}

/// Adds termination, and requires that a decision is reachable.
pub fn everyone_decides<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    decides(finally_everyone_decides(system))
}

/// Adds termination as a liveness property: every live process eventually decides.
pub fn everyone_decides_eventually<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.eventually("termination (liveness)").processes(|p| p.states().all(|(_, state)| state.decided.is_some()))
}

/// Adds the weakest form of termination: some process eventually decides.
pub fn a_decision_eventually<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.eventually("some process decides (liveness)").history(|d: &Decisions| !d.decided.is_empty())
}

/// Adds the property that in every final state, if one process has decided, each live process has.
pub fn decision_reaches_everyone<A: Synod>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.finally("every live process learns the decision").everything(|view: View<'_, A, Decisions>| {
        view.history.decided.is_empty() || view.processes.states().all(|(_, s)| s.decided.is_some())
    })
}
