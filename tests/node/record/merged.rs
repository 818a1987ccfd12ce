//! Merging the recordings of all nodes into one run.

use super::*;
use synod::runtime::replay::{Act, LastBatch, Merged, Past, Place, Unmerged, merge};
use synod::stateright::Model;
use synod::stateright::actor::Id;
use synod::step::Input;
use synod::system::{Faults, Limit, Network, Script, Step, System};

/// Checks that each step conforms to the system. Returns the number of state-changing steps, and the decisions.
fn hold_against_system(merged: &Merged<Acceptors>) -> (usize, Vec<Option<Value>>) {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let system = System::new(vec![acceptors(3); 3]).network(network).crash_recovery(Faults::unlimited());
    let system = merged
        .requests
        .iter()
        .enumerate()
        .fold(system, |system, (id, requests)| system.script(id, Script::at_any_time(requests.iter().cloned())));
    let mut state = system.init_states().remove(0);
    let mut changes = 0;
    for (step, place) in merged.steps.iter().zip(&merged.places) {
        let next = system.next_state(&state, step.clone()).expect("a step leads somewhere");
        if next == state {
            continue;
        }
        let mut enabled = Vec::new();
        system.actions(&state, &mut enabled);
        assert!(enabled.contains(step), "{place}: the system does not allow {step:?}");
        (state, changes) = (next, changes + 1);
    }
    let decided = system.view(&state, |view| {
        view.processes.iter().map(|(_, process)| process.state().and_then(|state| state.decided.clone())).collect()
    });
    (changes, decided)
}

#[tokio::test]
async fn merged_recordings_are_a_run_of_the_system() {
    for (fate, last) in [(Fate::Lost, LastBatch::Lost), (Fate::KeptAllTheSame, LastBatch::Durable)] {
        let directory = tempfile::tempdir().unwrap();
        three_with_a_crash(fate, directory.path()).await;
        let (_, histories) = all_replayed(directory.path());
        assert_eq!(histories[1].lives[0].last, last);
        let merged = merge(&histories).unwrap();
        assert_eq!(merged.crashes, 1);
        let recoveries = merged.steps.iter().filter(|step| matches!(step, Step::Crash(..))).count();
        assert_eq!(recoveries, 1);
        for (place, (step, origin)) in merged.steps.iter().zip(&merged.origins).enumerate() {
            assert_eq!(matches!(step, Step::Deliver { .. }), origin.is_some());
            assert!(origin.and_then(|origin| origin.step).is_none_or(|sent| sent < place), "{place}: {origin:?}");
        }
        let (changes, decided) = hold_against_system(&merged);
        assert!(changes >= 15, "{changes} of {} steps change something", merged.steps.len());
        assert_eq!(decided[0].as_deref(), Some("tea"));
        assert_eq!(decided[2].as_deref(), Some("tea"));
    }
}

#[tokio::test]
async fn every_prefix_is_a_run_too() {
    let directory = tempfile::tempdir().unwrap();
    three_with_a_crash(Fate::Lost, directory.path()).await;
    let (_, histories) = all_replayed(directory.path());
    let first = |steps| merge(&histories).unwrap().first(steps);
    let size = |merged: &Merged<Acceptors>| (merged.requests.iter().map(Vec::len).sum::<usize>(), merged.crashes);
    let whole = merge(&histories).unwrap();
    assert_eq!((size(&first(0)), size(&first(whole.steps.len()))), ((0, 0), size(&whole)));
    for steps in 0..whole.steps.len() {
        let first = first(steps);
        assert_eq!((first.steps.len(), first.places.len()), (steps, steps));
        hold_against_system(&first);
    }
}

#[tokio::test]
async fn a_message_that_was_never_sent_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    three_with_a_crash(Fate::Lost, directory.path()).await;
    let histories = || all_replayed(directory.path()).1;
    let refusal = |histories: &[History<Acceptors>]| match merge(histories) {
        Err(Unmerged::Impossible { reason, .. }) => reason,
        other => panic!("it is merged, or else: {other:?}"),
    };
    let mut unsent = histories();
    let act = unsent[0].lives[0].acts.iter_mut().find(|act| !act.sent.is_empty()).unwrap();
    act.sent.clear();
    assert!(refusal(&unsent).contains("was never recorded as sent"));

    let mut other = histories();
    let act = other[0].lives[0].acts.iter_mut().find(|act| !act.sent.is_empty()).unwrap();
    act.sent.swap(0, 1);
    assert!(refusal(&other).contains("but the sender recorded"));

    // The node sent a message before its step was durable.
    let mut early = histories();
    early[0].lives[0].released = 1;
    assert!(refusal(&early).contains("before its step was durable"));
}

#[tokio::test]
async fn missing_recordings_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    three_with_a_crash(Fate::Lost, directory.path()).await;
    let histories = || all_replayed(directory.path()).1;
    let missing = |histories: &[History<Acceptors>]| match merge(histories) {
        Err(Unmerged::Incomplete(missing)) => missing,
        other => panic!("it is merged, or else: {other:?}"),
    };
    assert_eq!(missing(&histories()[..2]), "the recording of node 2 is missing (3 nodes in total)");
    let mut late = histories();
    late[1].lives.remove(0);
    assert_eq!(missing(&late), "the beginning of the recording of node 1 is missing");
    let mut cut = histories();
    cut[1].lives[1].incarnation = 3;
    assert_eq!(missing(&cut), "the recording of node 1 has a gap before incarnation 3");
    let mut never_saved = histories();
    never_saved[0].lives[0].incarnation = 2;
    assert_eq!(missing(&never_saved), "incarnation 1 of node 0 is missing");
    let mut more = histories();
    more[2].lives[0].admitted = true;
    assert_eq!(missing(&more), "processes were added");
    assert_eq!(missing(&[]), "the recordings are empty");
}

/// Each of two nodes recorded receiving the other's message before sending its own.
#[test]
fn a_causal_cycle_is_refused() {
    let place = |line| Place { file: PathBuf::from("x"), line };
    let history = |node: usize| {
        let act = |line: usize| Act {
            place: place(line),
            batch: 0,
            input: None,
            origin: None,
            key: None,
            number: 0,
            sent: Vec::new(),
        };
        let other = 1 - node;
        let input = Some(Input::Wire { from: Id::from(other), message: 7 });
        let received = Act { input, origin: Some((1, 0)), sent: vec![(Id::from(other), 7)], ..act(3) };
        let past = Past {
            incarnation: 1,
            place: place(2),
            processes: 2,
            fresh: true,
            admitted: false,
            acts: vec![act(2), received],
            released: 1,
            last: LastBatch::Lost,
        };
        History::<Puppet> { node, whole: true, lives: vec![past] }
    };
    match merge(&[history(0), history(1)]) {
        Err(Unmerged::Impossible { place: found, reason }) => {
            assert_eq!(found, place(3));
            assert!(reason.contains("before it is sent"), "{reason}");
        }
        other => panic!("it is merged, or else: {other:?}"),
    }
}

/// A node's recording does not show whether its last batch became durable, but peers or the application may know.
#[tokio::test]
async fn an_open_last_batch_counts_as_executed() {
    let directory = tempfile::tempdir().unwrap();
    let (hub, stores) = (Hub::default(), [Kept::new(), Kept::new(), Kept::new()]);
    let members = three_decide(&hub, &stores, directory.path()).await;
    for member in &members {
        soon(member.shutdown()).await.unwrap();
    }
    // Simulates a kill after the batch that announced the decision.
    let (file, mut all) = lines(directory.path(), 0, 1);
    let last = all.iter().rposition(|line| line.starts_with(r#"{"commit""#)).unwrap();
    let told = all.iter().rposition(|line| line.contains(r#""told":["tea"]"#)).unwrap();
    let end = all.iter().skip(told).position(|line| line.starts_with(r#"{"commit""#)).unwrap() + told;
    assert!(end <= last);
    all.truncate(end + 1);
    rewrite(&file, &all);
    let (_, histories) = all_replayed(directory.path());
    assert_eq!(histories[0].lives[0].last, LastBatch::Open);
    let merged = merge(&histories).unwrap();
    let (_, decided) = hold_against_system(&merged);
    assert_eq!(decided, vec![Some("tea".to_string()); 3]);
}
