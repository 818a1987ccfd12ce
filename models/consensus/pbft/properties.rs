//! The history and the properties of all systems.

use super::node::{Node, Output, Statement};
use stateright::actor::Id;
use synod::consensus::pbft::message::Phase;
use synod::consensus::replicated_log::{Indication, Request};
use synod::quorum::Quorums;
use synod::system::{Observation, ObservationOf, Processes, System};

pub type Model = System<Node, History>;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// What correct replicas have signed, sorted.
    pub signed: Vec<(Id, Statement)>,
    open: Vec<Call>,
    /// The calls that have completed, in order, with their outputs.
    completed: Vec<(Call, Option<u8>)>,
    /// The index that each completed command has reported, with the command.
    indices: Vec<(u64, Option<u8>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Call {
    client: Id,
    number: u64,
    /// The written value, which is unique. A read has none.
    command: Option<u8>,
    /// The number of calls that had completed when this one began.
    after: usize,
}

impl History {
    fn observe(&mut self, seen: &ObservationOf<Node>) {
        match seen {
            Observation::Request { process, request } => {
                let commands = match request {
                    Request::Propose { command, .. } => std::slice::from_ref(command),
                    Request::ProposeAll { commands, .. } => commands,
                    _ => &[None],
                };
                for (number, &command) in (request.number()..).zip(commands) {
                    self.open.push(Call { client: *process, number, command, after: self.completed.len() });
                }
            }
            Observation::Indication { process, indication: Output::Response(response) } => {
                let place =
                    self.open.iter().position(|call| (call.client, call.number) == (*process, response.number()));
                let call = self.open.remove(place.expect("a response must belong to an open request"));
                if let Indication::Applied { output, .. } | Indication::Answered { output, .. } = response {
                    self.completed.push((call, *output));
                }
                if let Indication::Applied { index, .. } = *response {
                    self.indices.insert(self.indices.partition_point(|it| it.0 < index), (index, call.command));
                }
            }
            Observation::Indication { process, indication: Output::Signs(statement) } => {
                let signed = (*process, statement.clone());
                if let Err(place) = self.signed.binary_search(&signed) {
                    self.signed.insert(place, signed);
                }
            }
            Observation::Crash { process } | Observation::Corruption { process } => {
                self.open.retain(|call| call.client != *process)
            }
            Observation::Recovery { .. } => {}
        }
    }

    fn is_linearizable(&self, journal: &[u8]) -> bool {
        let place = |command: Option<u8>| journal.iter().position(|value| Some(*value) == command);
        if !self.indices.is_sorted_by(|one, next| one.0 < next.0 && place(one.1) < place(next.1)) {
            return false;
        }
        // The length of the journal that the first calls to complete have seen.
        let mut seen = vec![0];
        self.completed.iter().all(|(call, output)| {
            let length = place(*output).map_or(0, |place| place + 1);
            seen.push(length.max(seen[seen.len() - 1]));
            let is_true = output.is_some() == (length > 0) && (call.command.is_none() || call.command == *output);
            is_true && length >= seen[call.after] + usize::from(call.command.is_some())
        })
    }
}

fn longest_journal(all: Processes<'_, Node>) -> &[u8] {
    all.states()
        .fold(&[], |longest, (_, state)| if state.machine.0.len() > longest.len() { &state.machine.0 } else { longest })
}

/// A value that no client signs.
pub const FORGED: u8 = 255;

/// Builds a system whose replicas take a checkpoint every `interval` batches.
pub fn system(mut nodes: Vec<Node>, interval: u32) -> Model {
    nodes.iter_mut().for_each(|node| node.pbft = node.pbft.clone().checkpoint_interval(interval));
    let window = 2 * u64::from(interval);
    let quorums = nodes[0].pbft.quorums();
    System::new(nodes)
        .observing(History::default(), History::observe)
        .durable(|state, saved| saved == Some(&state.storage()))
        .always("agreement")
        .processes(|all| {
            let longest = longest_journal(all);
            let first = all.states().find_map(|(_, state)| state.committed(1));
            all.states().all(|(_, it)| longest.starts_with(&it.machine.0) && it.committed(1).or(first) == first)
        })
        .always("linearizability")
        .everything(move |view| {
            // While more replicas are down, only their disks may have a completed command.
            let down = view.processes.iter().take(quorums.processes()).filter(|(_, it)| !it.is_up());
            view.history.completed.is_empty()
                || down.count() > quorums.faulty()
                || view.history.is_linearizable(longest_journal(view.processes))
        })
        .sometimes("a command is applied")
        .processes(|all| !longest_journal(all).is_empty())
        .assert_steps(move |step| {
            let (state, votes) = (step.after(), step.after().votes());
            let journal = &state.machine.0;
            assert!(!journal.contains(&FORGED), "a command must be signed by its client");
            assert!((0..journal.len()).all(|at| !journal[..at].contains(&journal[at])), "a command must apply once");
            for (place, vote) in votes.iter().enumerate() {
                let (phase, sequence) = (vote.value.phase, vote.value.sequence);
                let is_current =
                    [Phase::Prepare(state.view), Phase::Commit(state.view), Phase::Checkpoint].contains(&phase);
                let is_repeated = votes[..place]
                    .iter()
                    .any(|it| (it.signer, it.value.phase, it.value.sequence) == (vote.signer, phase, sequence));
                assert!(is_current && !is_repeated, "the log must hold one vote per replica and phase of this view");
                assert!(
                    (1..=window).contains(&sequence.wrapping_sub(state.stable())),
                    "a vote must be between the watermarks"
                );
            }
            let Some(before) = step.before() else { return };
            let has_grown =
                before.view <= state.view && before.stable() <= state.stable() && before.executed <= state.executed;
            assert!(has_grown && journal.starts_with(&before.machine.0), "a replica must never go back");
        })
}

pub fn live(system: Model) -> Model {
    system.eventually_always("every request gets a response").history(|history| history.open.is_empty())
}

/// Delivers the votes for one threshold together. A vote below a threshold causes no output, so it could as well arrive
/// later.
pub fn one_quorum_at_a_time(system: Model) -> Model {
    system.explore_while("at most one vote or view change waits for a threshold, up to view 1").processes(|all| {
        let mut waiting = 0;
        for (id, state) in all.states() {
            let proposal = (Id::from(state.view as usize), Phase::Prepare(state.view));
            waiting += state
                .votes()
                .iter()
                .filter(|it| it.signer != id && (!state.is_active() || (it.signer, it.value.phase) != proposal))
                .count();
            waiting += usize::from(state.view_changes.iter().filter(|it| it.signer != id).count() == 1);
            if state.view > 1 {
                return false;
            }
        }
        waiting <= 1
    })
}
