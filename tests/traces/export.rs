//! Reads exported runs with the `itf` crate, and drives a second implementation of the register with them.

use super::register::{Register, TEXT, system};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use synod::check::check;
use synod::system::{Fair, Fairness, Network, System, Trace};

/// Quint's `Option`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "tag", content = "value")]
enum Maybe<T> {
    None,
    Some(T),
}

impl<T: Clone> Maybe<T> {
    fn get(&self) -> Option<T> {
        if let Maybe::Some(value) = self { Some(value.clone()) } else { None }
    }
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "tag", content = "value")]
enum Wire {
    Store { key: u64, value: String },
    Stored(u64),
    Done,
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "tag", content = "value")]
enum State {
    State { values: BTreeMap<u64, String>, acks: BTreeSet<usize> },
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "tag", content = "value")]
enum When {
    BeforeSave,
    AfterSave(usize),
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
struct Crash {
    when: When,
}

#[derive(Debug, PartialEq, Deserialize)]
struct Envelope {
    to: usize,
    message: Wire,
}

#[derive(Debug, PartialEq, Deserialize)]
struct Process {
    state: Maybe<State>,
    storage: Maybe<BTreeMap<u64, String>>,
}

#[derive(Debug, Deserialize)]
struct Picks {
    process: Maybe<usize>,
    from: Maybe<usize>,
    message: Maybe<Wire>,
    request: Maybe<(u64, String)>,
    crash: Maybe<Crash>,
}

#[derive(Debug, Deserialize)]
struct Step {
    processes: BTreeMap<usize, Process>,
    network: Vec<Envelope>,
    sent: Vec<Envelope>,
    indications: Vec<u64>,
    #[serde(rename = "mbt::actionTaken")]
    action: String,
    #[serde(rename = "mbt::nondetPicks")]
    picks: Picks,
}

/// A node of the second implementation, which knows nothing of Synod.
#[derive(Default)]
struct Node {
    disk: BTreeMap<u64, String>,
    acks: BTreeSet<usize>,
    is_down: bool,
    /// A bug: the node reports each write twice.
    repeats: bool,
}

impl Node {
    /// Performs a step, and returns the messages and the indications.
    fn step(&mut self, action: &str, picks: &Picks) -> (Vec<Envelope>, Vec<u64>) {
        let crash = picks.crash.get().map(|crash| crash.when);
        let (sent, mut indications) = match crash {
            Some(When::BeforeSave) => Default::default(),
            _ => self.handle(action, picks),
        };
        if let Some(When::AfterSave(count)) = crash {
            indications.truncate(count);
        }
        self.is_down = crash.is_some() || action == "crash";
        if self.is_down {
            self.acks.clear();
        }
        (sent, indications)
    }

    fn handle(&mut self, action: &str, picks: &Picks) -> (Vec<Envelope>, Vec<u64>) {
        self.disk.extend(picks.request.get());
        if ["request", "timeout"].contains(&action) {
            let store = |(key, value)| Envelope { to: 1, message: Wire::Store { key, value } };
            return (self.disk.clone().into_iter().map(store).collect(), vec![]);
        }
        let (Some(to), Some(message)) = (picks.from.get(), picks.message.get()) else { return Default::default() };
        match message {
            Wire::Store { key, value } => {
                self.disk.insert(key, value);
                (vec![Envelope { to, message: Wire::Stored(key) }], vec![])
            }
            Wire::Stored(key) if self.acks.insert(to) => {
                (vec![Envelope { to, message: Wire::Done }], vec![key; 1 + usize::from(self.repeats)])
            }
            _ => {
                self.acks.insert(to);
                Default::default()
            }
        }
    }
}

/// Returns whether the second implementation agrees with every step of a run.
fn agrees(run: &itf::Trace<Step>, repeats: bool) -> bool {
    let mut nodes = [(); 2].map(|()| Node { repeats, ..Node::default() });
    run.states.iter().map(|state| &state.value).all(|step| {
        let (sent, indications) = match step.picks.process.get().filter(|_| step.action != "lose") {
            Some(id) => nodes[id].step(&step.action, &step.picks),
            None => Default::default(),
        };
        let as_specified = |(id, node): (usize, &Node)| {
            let state = State::State { values: node.disk.clone(), acks: node.acks.clone() };
            let process = &step.processes[&id];
            process.state.get() == (!node.is_down).then_some(state)
                && process.storage.get().unwrap_or_default() == node.disk
        };
        sent == step.sent && indications == step.indications && nodes.iter().enumerate().all(as_specified)
    })
}

fn read(system: &System<Register>, trace: &Trace) -> itf::Trace<Step> {
    let json = system.itf(trace).expect("a run of the system");
    itf::trace_from_str(&json).unwrap_or_else(|error| panic!("{error}: {json}"))
}

#[test]
fn covering_runs_drive_a_second_implementation() {
    let cover = check(&system()).cover().expect("a valid system");
    assert!(cover.complete);
    let kinds: BTreeSet<&str> = cover.runs.iter().flat_map(|(_, kinds)| kinds).map(String::as_str).collect();
    let expected = [
        "crash",
        "cut 0",
        "deliver Done",
        "deliver Store",
        "deliver Stored",
        "deliver Stored + crash after saving",
        "heal",
        "recover",
        "request",
        "request + crash before saving",
        "timeout Retry",
    ];
    assert_eq!(kinds, expected.into());
    assert!(cover.runs.len() < kinds.len(), "a run covers several kinds");
    let runs: Vec<_> = cover.runs.iter().map(|(trace, _)| read(&system(), trace)).collect();
    assert!(runs.iter().all(|run| run.loop_index.is_none() && agrees(run, false)));
    assert!(!runs.iter().all(|run| agrees(run, true)), "the runs expose a wrong implementation");
    assert_eq!(check(&system()).threads(3).cover().expect("a valid system").runs, cover.runs);
}

#[test]
fn a_cover_is_incomplete_after_a_limit() {
    let cover = check(&system()).max_steps(1).cover().expect("a valid system");
    let lengths: Vec<usize> = cover.runs.iter().map(|(trace, _)| trace.steps.len()).collect();
    // The request, the request with a crash, a crash and the partition.
    assert_eq!((cover.complete, lengths), (false, vec![1; 4]));
    for states in [0, 1, 50] {
        assert!(!check(&system()).threads(2).max_states(states).cover().expect("a valid system").complete);
    }
}

#[test]
fn a_counterexample_keeps_numbers_and_text_exactly() {
    let system = system().always("nothing is stored").processes(|p| p.stored().count() == 0);
    let report = check(&system).violates("nothing is stored", 1);
    let run = read(&system, report.property("nothing is stored").trace.as_ref().expect("a run"));
    let [first, last] = &run.states[..] else { panic!("{run:?}") };
    assert_eq!((first.value.action.as_str(), last.value.action.as_str()), ("init", "request"));
    assert_eq!(last.value.picks.request, Maybe::Some((u64::MAX, TEXT.to_string())));
    assert_eq!(last.value.network, last.value.sent);
}

#[test]
fn a_lasso_ends_in_the_state_where_its_loop_starts() {
    let system = system().eventually("acknowledged").processes(|p| p.states().any(|(_, it)| !it.acks.is_empty()));
    let without_crashes = system.clone().crash_recovery(0).network(Network::unordered().fair_loss().copies(1));
    let cycling = without_crashes.fairness(Fair::Deliveries, Fairness::Weak);
    for (system, rests) in [(system.fairness(Fair::Timers, Fairness::None), true), (cycling, false)] {
        let report = check(&system).violated("acknowledged");
        let run = read(&system, report.property("acknowledged").trace.as_ref().expect("a run"));
        let (start, end) = (run.loop_index.expect("a loop") as usize, run.states.len() - 1);
        let [first, last] = [start, end].map(|index| &run.states[index].value);
        assert_eq!((&first.processes, &first.network), (&last.processes, &last.network));
        assert_eq!(start == end, rests, "{report}");
        assert!(agrees(&run, false));
    }
}

#[test]
fn a_trace_of_another_system_is_not_exported() {
    let (trace, _) = check(&system()).cover().expect("a valid system").runs.remove(0);
    assert_eq!(System::new([Register, Register]).itf(&trace), None);
}

#[test]
fn a_crash_after_sending_early_is_exported() {
    let system = system().sending_early(|_, _| true);
    let cover = check(&system).cover().expect("a valid system");
    let steps = || cover.runs.iter().flat_map(|(trace, _)| &trace.steps);
    assert!(steps().any(|step| step.text.ends_with("1 message already sent")));
    assert!(cover.runs.iter().all(|(trace, _)| read(&system, trace).states.len() == trace.steps.len() + 1));
}
