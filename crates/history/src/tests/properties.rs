//! Seeded tests on generated histories. `SYNOD_SEEDS` sets the number of small histories for each workload.

use super::super::explanation::Explanation;
use super::super::model::{Consistency, NAMES};
use super::super::operation::{Action, History};
use super::definitions::is_satisfied;
use super::simulator::{Server, Workload, simulate};
use super::{history, model, violation};

const UNIQUE: [Workload; 5] =
    [Workload::Registers, Workload::Swaps, Workload::RegisterTransactions, Workload::ListTransactions, Workload::Set];
const OTHERS: [Workload; 4] = [Workload::FewValues, Workload::Strings, Workload::Counter, Workload::Queue];

/// Pairs of a model and a weaker one.
const IMPLICATIONS: [(&str, &str); 13] = [
    ("linearizable", "sequential"),
    ("linearizable", "regular"),
    ("linearizable", "strong-snapshot-isolation"),
    ("regular", "safe"),
    ("sequential", "causal"),
    ("sequential", "serializable"),
    ("causal", "fifo"),
    ("fifo", "read-your-writes"),
    ("strong-snapshot-isolation", "strong-session-snapshot-isolation"),
    ("strong-session-snapshot-isolation", "snapshot-isolation"),
    ("serializable", "snapshot-isolation"),
    ("snapshot-isolation", "read-committed"),
    ("read-committed", "read-uncommitted"),
];

fn models() -> impl Iterator<Item = Consistency> {
    let usual = NAMES.into_iter().filter(|(name, model)| model.name() == *name && *name != "strictly-serializable");
    usual.map(|(_, model)| model)
}

fn seeds() -> u64 {
    std::env::var("SYNOD_SEEDS").map_or(60, |seeds| seeds.parse().expect("SYNOD_SEEDS is a number"))
}

/// Compares all verdicts on small histories with the definitions and with one another.
fn compare(workload: Workload) {
    let mut verdicts = [0; 2];
    for seed in 0..seeds() {
        let server = [Server::Broken, Server::Broken, Server::Snapshot, Server::Lagging][seed as usize % 4];
        let text = simulate(workload, server, 2 + seed as usize % 3, 7, 7, seed);
        let (history, mut found) = (history(&text), Vec::new());
        for model in models() {
            let context = || format!("{workload:?}, seed {seed}, {}:\n{text}", model.name());
            let Ok(witness) = violation(&history, model) else {
                assert!(!UNIQUE.contains(&workload) || model == Consistency::Eventual, "{}", context());
                continue;
            };
            let expected = is_satisfied(&history, model);
            assert!(expected.is_none_or(|expected| expected == witness.is_none()), "{witness:?}, {}", context());
            verdicts[usize::from(witness.is_none())] += 1;
            found.push((model.name(), witness.is_none()));
            let Some(witness) = witness else { continue };
            let explanation = Explanation::new(&history, &witness, model);
            assert!(explanation.text().contains("line ") && explanation.svg().contains("client "), "{}", context());
            if workload == Workload::Registers && model != Consistency::Eventual {
                let blamed = |index: &usize| history.operations[*index].clone();
                let mut alone =
                    History { operations: witness.concerned.iter().map(blamed).collect(), ..history.clone() };
                assert_ne!(is_satisfied(&alone, model), Some(true), "{witness:?}, {}", context());
                // With all writes, the blamed reads are still wrong, so none of them is blamed for a missing write.
                let is_kept = |index: &usize| witness.concerned.contains(index) || !blamed(index).is_read_only();
                alone.operations = (0..history.operations.len()).filter(is_kept).map(|index| blamed(&index)).collect();
                assert_ne!(is_satisfied(&alone, model), Some(true), "{witness:?}, {}", context());
            }
        }
        for (strong, weak) in IMPLICATIONS {
            assert!(!found.contains(&(strong, true)) || !found.contains(&(weak, false)), "{strong}, {weak}:\n{text}");
        }
    }
    assert!(verdicts.iter().all(|count| *count > seeds() / 4), "{workload:?}: {verdicts:?}");
}

#[test]
fn unique_values_are_checked_as_the_definitions_say() {
    UNIQUE.into_iter().for_each(compare);
}

#[test]
fn other_objects_are_checked_as_the_definitions_say() {
    OTHERS.into_iter().for_each(compare);
}

/// These are too long for the definitions, but make the solver guess and backjump.
#[test]
fn the_solver_agrees_with_the_general_search() {
    let mut verdicts = [0; 2];
    for seed in 0..seeds() {
        let text = simulate(Workload::RegisterTransactions, Server::Snapshot, 4, 16, 20, seed);
        let history = history(&text);
        for model in ["linearizable", "sequential"].map(model) {
            let is_valid = violation(&history, model).map(|witness| witness.is_none());
            assert_eq!(is_valid.clone().ok(), is_satisfied(&history, model), "{}:\n{text}", model.name());
            verdicts[usize::from(is_valid == Ok(true))] += 1;
        }
    }
    assert!(verdicts.iter().all(|count| *count > 0), "{verdicts:?}");
}

#[test]
fn a_store_satisfies_its_model_and_all_weaker_ones() {
    let servers = [
        (Server::Atomic, "linearizable"),
        (Server::Lagging, "sequential"),
        (Server::Snapshot, "strong-snapshot-isolation"),
    ];
    for (workload, (server, strongest)) in UNIQUE.into_iter().flat_map(|one| servers.map(|server| (one, server))) {
        let history = history(&simulate(workload, server, 10, 300, 50, 1));
        let mut names = vec![strongest];
        while let Some(name) = names.pop() {
            assert_eq!(violation(&history, model(name)), Ok(None), "{workload:?}, {server:?}, {name}");
            names.extend(IMPLICATIONS.iter().filter(|(strong, _)| *strong == name).map(|(_, weak)| *weak));
        }
    }
    for workload in OTHERS {
        let history = history(&simulate(workload, Server::Atomic, 5, 200, 50, 1));
        assert_eq!(violation(&history, model("linearizable")), Ok(None), "{workload:?}");
    }
}

#[test]
fn a_planted_stale_read_is_found_and_blamed() {
    for (seed, workload) in (0..).zip(UNIQUE) {
        let mut history = history(&simulate(workload, Server::Atomic, 5, 400, usize::MAX, seed));
        let is_read =
            |index: &usize| history.operations[*index].accesses.iter().map(|one| &one.action).eq([&Action::Read]);
        let late = (350..).find(is_read).expect("a late read");
        let is_alike = |index: &usize| history.operations[*index].accesses == history.operations[late].accesses;
        let early = (20..).find(is_alike).expect("an early read");
        history.operations[late].results = history.operations[early].results.clone();
        for name in ["linearizable", "sequential", "causal", "fifo", "regular", "strong-session-snapshot-isolation"] {
            let witness =
                violation(&history, model(name)).expect(name).unwrap_or_else(|| panic!("{workload:?}, {name}"));
            assert!(witness.concerned.contains(&late), "{workload:?}, {name}: {witness:?}");
        }
    }
}
