//! The systems of [`synod::commit::first_vote`].

use super::runs::{
    ANY, YES, eventually_terminating, faultless, independent, repeating, terminating, two_transactions, voting,
};
use super::{Outcomes, spec};
use stateright::actor::Id;
use synod::broadcast::sequencer::{self, Sequencer};
use synod::commit::Vote;
use synod::commit::first_vote::{FirstVote, Message};
use synod::detector::oracle::{CrashNotification, Mistake, Oracle};
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::stack::{Both, Either, Part, Stack};
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::{self, by_process, number, record, set, string, tuple, variables};
use synod_testkit::conformance::{Conformance, SpecState, Suite, Transition, Value};
use synod_testkit::view::Picture;

/// Returns the registry entry for atomic commit by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("first_vote")
        .family("commit")
        .summary("atomic commit over total order broadcast: the first vote by or for each participant counts")
        .cases(Systems::all())
        .conformance("FirstVote.tla", suite)
        .known_as("atomic commit over total order broadcast", &["total-order-commit"])
        .view(|p| Picture::new("participant").rows(p, &["transactions=open", "suspects=suspected"]))
}

systems! {
    /// three participants vote freely, without faults
    no_faults: verified(1_360, forgetting(faultless(voting(group(3), 1, &[0, 1, 2], ANY))));
    /// one process is neither coordinator nor participant, and receives no indication
    non_participant: verified(30, forgetting(faultless(voting(group(3), 1, &[2], ANY))));
    /// repeated requests, and a transaction without participants
    repeated_requests: verified(195, forgetting(repeating(group(2))));
    /// the coordinator, another participant or both crash: the others decide
    crash: verified(4_581, stopping(voting(group(3), 1, &[0, 1, 2], YES), &[1, 2]));
    /// the coordinator and another participant may falsely suspect each other at any time
    false_suspicion: verified(11_964, suspected());
    /// two coordinators use the same number, and only one of the two transactions gets a no
    two_coordinators: verified(256, forgetting(independent(two_transactions(group(2), [0, 1], &[0, 1]), [0, 1])));
    /// a participant or the coordinator of two transactions crashes: the other decides both
    two_transactions_with_crash: verified(3_143, stopping(two_transactions(group(3), [1, 1], &[2]), &[1, 2]));
    /// liveness: the coordinator or the other participant may crash, and every live process eventually decides
    liveness: verified(3_839, crashing(eventually_terminating(voting(group(3), 1, &[1, 2], ANY)), &[1, 2]));
    /// the sequencer crashes: expects that no process decides
    sequencer_crash_blocks: violated(72, "termination", 5, stopping(voting(group(3), 1, &[1, 2], YES), &[0]));
    /// four processes run nine overlapping transactions, and two may crash
    soak: soak(stopping(super::runs::soak(group(4)), &[1, 2, 3]));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let crashing = conformance("MCFirstVote", 2, &[0, 1], &[0, 1], &[]);
    let erring = conformance("MCFirstVoteErring", 2, &[0, 1], &[], &[(1, 0)]);
    // The last process is neither coordinator nor participant.
    let sampled = conformance("MCFirstVote", 5, &[1, 2, 3], &[0, 1], &[(0, 2), (2, 3), (3, 2)]);
    Suite::in_full_view(crashing.taking(3_539).besides("crash notifications at the sequencer"), sampled)
        .exhaustive(erring.taking(6_166))
}

/// The first of `n` processes is the coordinator. For each pair in `mistakes`, the first falsely suspects the second,
/// which must not be `mortal`. A further process is the sequencer. It stands for the abstract broadcast, so it neither
/// delivers nor crashes.
fn conformance(
    run: &'static str,
    n: usize,
    participants: &[usize],
    mortal: &[usize],
    mistakes: &[(usize, usize)],
) -> Conformance {
    let process = |id| {
        let detector = Oracle::erring(mistakes.iter().filter(|(by, _)| *by == id).map(|(_, about)| Id::from(*about)));
        Stack::new(FirstVote, Both::new(detector, Sequencer::new(n).sequencer(n.into())))
    };
    let system = crashing(voting((0..=n).map(process).collect(), 0, participants, ANY), mortal);
    Conformance::new("FirstVote", run, system, state)
        .constant("N", number(n))
        .constant("Participants", set(participants.iter().copied().map(number)))
        .constant("MayCrash", set(mortal.iter().copied().map(number)))
        .constant("Mistakes", set(mistakes.iter().map(|(by, about)| tuple([number(*by), number(*about)]))))
        .between(intermediate_states)
}

/// A process withdraws in the step in which it votes or suspects, and may then crash. If it crashes before it reports a
/// decision, the specification does not take the step that decides.
fn intermediate_states(step: &Transition<'_>) -> Vec<SpecState> {
    let before = step.before();
    let handled = step.survived().unwrap_or_else(|| step.after().clone());
    let mut states = Vec::new();
    if handled["decided"] != before["decided"] && handled["inbox"] == before["inbox"] {
        let mut undecided = handled.clone();
        undecided.insert("decided".to_string(), before["decided"].clone());
        states.push(undecided);
    }
    if handled["decided"] == step.after()["decided"] && handled != *step.after() {
        states.push(handled);
    }
    states
}

/// The refinement mapping. It hides the crash notifications in flight. The links are FIFO, so the messages to and from
/// the sequencer are in order, and no process buffers one.
fn state(view: View<'_, Process, Outcomes>) -> SpecState {
    let n = view.processes.count() - 1;
    let mut pending = vec![Vec::new(); n];
    let mut inboxes = vec![Vec::new(); n];
    for sent in view.messages.iter() {
        match &sent.message {
            Either::First(_) => {}
            Either::Second(sequencer::Message::Submitted(it)) => pending[usize::from(sent.from)].push(payload(it)),
            Either::Second(sequencer::Message::Numbered { message, .. }) => {
                inboxes[usize::from(sent.to)].push(payload(&message.payload));
            }
        }
    }
    let layer = |id| view.processes.get(id).state().map(|state| &state.layer);
    let members = |all: Option<ProcessSet>| set(all.unwrap_or_default().iter().map(value::process));
    let missing = |id| members(layer(id).and_then(|layer| layer.open.values().next()).map(|open| open.missing));
    let is_prepared = |id: &Id| layer(*id).is_some_and(|layer| !layer.last.is_empty());
    let mistakes = processes(n).flat_map(|by| processes(n).map(move |about| (by, about))).filter(|(by, about)| {
        view.processes.get(*by).timers.contains_key(&Part::Below(Either::First(Mistake::Make(*about))))
    });
    let mut state = spec::state(view.history, n);
    state.extend(variables([
        ("prepared", set(processes(n).filter(is_prepared).map(value::process))),
        ("missing", by_process(processes(n).map(missing))),
        ("suspected", by_process(processes(n).map(|id| members(layer(id).map(|layer| layer.suspected))))),
        ("mistakes", set(mistakes.map(|(by, about)| tuple([by, about].map(value::process))))),
        ("pending", by_process(pending.into_iter().map(tuple))),
        ("inbox", by_process(inboxes.into_iter().map(tuple))),
        ("crashed", set(processes(n).filter(|id| layer(*id).is_none()).map(value::process))),
    ]));
    state
}

fn payload(message: &Message) -> Value {
    match *message {
        Message::Prepare(..) => record([("type", string("prepare"))]),
        Message::Vote(_, participant, vote) => record([
            ("type", string("vote")),
            ("participant", value::process(participant)),
            ("vote", string(if vote == Vote::Yes { "yes" } else { "no" })),
        ]),
    }
}

type Process = Stack<FirstVote, Both<Oracle, Sequencer<Message>>>;

fn process(n: usize, detector: Oracle) -> Process {
    Stack::new(FirstVote, Both::new(detector, Sequencer::new(n)))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(n, Oracle::new()); n]
}

/// Adds FIFO links, and the invariants about the state.
fn checked(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    system
        .network(Network::fifo())
        .always("suspicions match the failure detector")
        .processes(|p| p.states().all(|(_, state)| state.layer.suspected == state.below.first))
        .always("a yes vote is counted only if it was cast")
        .everything(|view| {
            let open = view.processes.states().flat_map(|(_, state)| &state.layer.open);
            open.filter(|(_, open)| !open.missing.is_empty()).all(|(transaction, open)| {
                let mut counted = view.history.asked[transaction].difference(open.missing).iter();
                counted.all(|id| view.history.votes.get(&(*transaction, id)) == Some(&Vote::Yes))
            })
        })
}

fn forgetting(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    let system = checked(system);
    system
        .finally("all transactions are discarded")
        .processes(|p| p.states().all(|(_, state)| state.layer.open.is_empty()))
}

fn stopping(system: System<Process, Outcomes>, mortal: &[usize]) -> System<Process, Outcomes> {
    crashing(terminating(system), mortal)
}

fn crashing(system: System<Process, Outcomes>, mortal: &[usize]) -> System<Process, Outcomes> {
    let system = checked(system).crash_stop(Faults::at_most(2).among(mortal.to_vec()));
    system.crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
}

fn suspected() -> System<Process, Outcomes> {
    let group = [None, Some(2), Some(1)].map(|suspect| process(3, Oracle::erring(suspect.map(Id::from))));
    forgetting(terminating(voting(group.to_vec(), 1, &[1, 2], YES)))
}
