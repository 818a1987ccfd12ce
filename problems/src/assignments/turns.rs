//! A first part of a sampled run for protocols with leaders: two rivals are elected in turn, and each reaches only one
//! witness before the other takes over. Raft's figure 8 is such a run.
//!
//! The grader cannot see who leads. But an election takes a fixed number of message delays, so a run that has guessed
//! that number interrupts every leader at the same point.

use super::adversary::{FLOODED, among};
use super::run::{Run, Violation};
use super::scenario::{Choice, Kind};
use synod::random::Random;
use synod::system::AnyStep;

/// The message delays of an election with one round trip, and with two.
const ELECTION_ROUNDS: &[usize] = &[2, 4];
/// The message delays during which a new leader reaches the witness. After an odd number, a reply is still in flight.
const WITNESS_ROUNDS: &[usize] = &[0, 0, 1, 1, 2, 3, 4, 6];

/// Runs some turns. The messages that a turn leaves in flight wait until all turns have ended.
pub(super) fn disturb(run: &mut Run<'_>, random: &mut Random) -> Result<(), Violation> {
    let mut processes = Vec::from_iter(0..run.scenario.system.process_count());
    random.shuffle(&mut processes);
    let rivals = &processes[..2];
    let witness = processes[2];
    let election_rounds = among(random, ELECTION_ROUNDS);
    for rival in rivals.iter().copied().cycle().take(among(random, &[2, 3, 3, 4, 5])) {
        let waiting = Vec::from_iter(deliveries(run).into_iter().map(|choice| choice.step));
        if random.below(2) == 0 {
            act(run, rival, Kind::Request, random)?;
        }
        act(run, rival, Kind::Timeout, random)?;
        for _ in 0..election_rounds {
            exchange(run, &processes, &waiting, random)?;
        }
        if random.below(2) == 0 {
            act(run, rival, Kind::Request, random)?;
        }
        for _ in 0..among(random, WITNESS_ROUNDS) {
            exchange(run, &[rival, witness], &waiting, random)?;
        }
        if run.in_flight() > FLOODED {
            break;
        }
    }
    Ok(())
}

fn deliveries(run: &mut Run<'_>) -> Vec<Choice> {
    run.choices().into_iter().filter(|choice| choice.kind == Kind::Deliver).collect()
}

/// Lets a process take a step of this kind, if it can.
fn act(run: &mut Run<'_>, process: usize, kind: Kind, random: &mut Random) -> Result<(), Violation> {
    let choices = run.choices();
    let matching = Vec::from_iter(choices.iter().filter(|choice| choice.kind == kind && choice.process == process));
    if matching.is_empty() { Ok(()) } else { run.take(&among(random, &matching).step) }
}

/// Delivers the messages within a group, except those that are waiting.
fn exchange(run: &mut Run<'_>, group: &[usize], waiting: &[AnyStep], random: &mut Random) -> Result<(), Violation> {
    for process in group {
        act(run, *process, Kind::Choose, random)?;
    }
    let mut due = deliveries(run);
    due.retain(|choice| group.contains(&choice.from) && group.contains(&choice.process));
    due.retain(|choice| !waiting.contains(&choice.step));
    random.shuffle(&mut due);
    due.iter().take(FLOODED).try_for_each(|choice| run.take(&choice.step))
}
