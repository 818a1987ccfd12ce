//! Checks that the Explorer shows the states, steps and diagrams of every system in a readable form.

use synod::random::Random;
use synod_models::{Explorable, algorithms};

/// The maximum line length of a state or a step.
const WIDTH: usize = 100;
/// The number of walks per system, and of steps per walk.
const WALKS: u64 = 6;
const STEPS: usize = 25;

#[test]
fn states_and_steps_of_every_system_are_readable() {
    for algorithm in algorithms() {
        for case in &algorithm.systems {
            for seed in 0..WALKS {
                let mut choices = Random::new(seed);
                for text in case.system.walk(STEPS, &mut |bound| choices.below(bound)) {
                    readable(&format!("{}/{} with seed {seed}", algorithm.name, case.name), &text);
                }
            }
        }
    }
}

fn readable(place: &str, text: &str) {
    assert!(!text.trim().is_empty(), "{place} shows nothing");
    for line in text.lines() {
        assert!(line.chars().count() <= WIDTH, "{place} shows a line of over {WIDTH} characters:\n{line}");
        for inside in ["Cow", "Arc", "Id("] {
            assert!(!line.contains(inside), "{place} shows \"{inside}\":\n{line}");
        }
    }
}

/// A walk shows in-flight messages, timers, faults and verdicts where they occur.
#[test]
fn walks_show_messages_timers_faults_and_verdicts() {
    let algorithms = algorithms();
    let paxos = algorithms.iter().find(|algorithm| algorithm.name == "paxos").expect("paxos is in the table");
    let case = paxos.systems.iter().find(|case| case.name == "message_loss").expect("it is a system of Paxos");
    let mut shown = String::new();
    for seed in 0..WALKS {
        let mut choices = Random::new(seed);
        shown += &case.system.walk(STEPS, &mut |bound| choices.below(bound)).join("\n");
    }
    for part in ["p0 up", "in flight", "stored", "history", "faults", "1 loss", "always agreement: holds here"] {
        assert!(shown.contains(part), "no walk shows \"{part}\"");
    }
}
