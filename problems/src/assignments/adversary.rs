//! The first part of a sampled run: random steps with faults.
//!
//! Uniformly random steps rarely starve a process or keep a message for long, and most bugs need that. So a run
//! consists of periods, each with its own rates of events and its own blocked links.

use super::run::{Run, Violation};
use super::scenario::{CONGESTED, Choice, Kind, hash};
use synod::random::Random;

/// With more messages in flight, the adversary stops.
pub(super) const FLOODED: usize = 200;

/// The weights of each kind of step, from which a period draws one.
const WEIGHTS: [(Kind, &[usize]); 8] = [
    (Kind::Deliver, &[64]),
    (Kind::Duplicate, &[0, 0, 8]),
    (Kind::Lose, &[0, 0, 0, 4, 32]),
    (Kind::Request, &[0, 4, 16, 128]),
    (Kind::Timeout, &[0, 1, 4, 24]),
    (Kind::Choose, &[256]),
    (Kind::Recover, &[4, 256, 256]),
    (Kind::Crash, &[0, 0, 0, 4, 24]),
];

struct Period {
    weights: [(Kind, usize); 8],
    /// The links on which nothing is delivered, each as its sender and receiver.
    blocked: Vec<(usize, usize)>,
    /// Whether the messages on those links are lost, if the stage allows that. Otherwise they wait.
    drops_blocked: bool,
    /// One message in this many waits until the period ends. With 0, none does.
    delays: u64,
    /// Selects those messages.
    salt: u64,
}

/// Takes random steps, and marks the end of the faults.
pub(super) fn disturb(run: &mut Run<'_>, random: &mut Random) -> Result<(), Violation> {
    let processes = run.scenario.system.process_count();
    let mut salt = random.next_number();
    for _ in 0..among(random, &[1, 3, 6, 12, 24]) {
        // A salt that lasts keeps the same messages in flight for several periods.
        if random.below(4) == 0 {
            salt = random.next_number();
        }
        let period = Period::draw(random, processes, salt);
        for _ in 0..among(random, &[2, 4, 8, 16]) {
            let in_flight = run.in_flight();
            let choices = run.choices();
            match period.choose(&choices, in_flight, random) {
                Some(choice) if in_flight <= FLOODED => run.take(&choice.step)?,
                _ => break,
            }
        }
        if period.drops_blocked {
            lose(run, &|choice| period.blocks(choice))?;
        }
    }
    // Otherwise the messages in flight would often make up for a missing retransmission.
    if random.below(2) == 0 {
        lose(run, &|_| true)?;
    }
    Ok(())
}

/// Loses the selected messages, if the stage allows that.
pub(super) fn lose(run: &mut Run<'_>, is_lost: &dyn Fn(&Choice) -> bool) -> Result<(), Violation> {
    let choices = run.choices();
    let mut losses = choices.iter().filter(|choice| choice.kind == Kind::Lose && is_lost(choice));
    losses.try_for_each(|loss| run.take(&loss.step))
}

impl Period {
    fn draw(random: &mut Random, processes: usize, salt: u64) -> Self {
        let mut blocked = Vec::from_iter((0..processes).flat_map(|from| (0..processes).map(move |to| (from, to))));
        let isolated = random.below(processes);
        let sides = random.next_number();
        match random.below(6) {
            0 | 1 => blocked.clear(),
            2 | 3 => blocked.retain(|(from, to)| *from == isolated || *to == isolated),
            4 => blocked.retain(|(from, to)| (sides >> from) & 1 != (sides >> to) & 1),
            _ => blocked.retain(|_| random.below(2) == 0),
        }
        Period {
            weights: WEIGHTS.map(|(kind, weights)| (kind, among(random, weights))),
            blocked,
            drops_blocked: random.below(2) == 0,
            delays: [0, 0, 3, 6][(salt % 4) as usize],
            salt,
        }
    }

    fn blocks(&self, choice: &Choice) -> bool {
        self.blocked.contains(&(choice.from, choice.process))
    }

    fn delays(&self, choice: &Choice) -> bool {
        hash(&(self.salt, &choice.step)).checked_rem(self.delays) == Some(0)
    }

    /// Draws a kind of step by its weight, and then a step of that kind.
    fn choose<'c>(&self, choices: &'c [Choice], in_flight: usize, random: &mut Random) -> Option<&'c Choice> {
        let is_allowed = |choice: &&Choice| match choice.kind {
            Kind::Deliver => !self.blocks(choice) && !self.delays(choice),
            Kind::Duplicate => !self.blocks(choice),
            Kind::Timeout => in_flight <= CONGESTED,
            _ => true,
        };
        let allowed = Vec::from_iter(choices.iter().filter(is_allowed));
        let mut weights = self.weights.to_vec();
        weights.retain(|(kind, weight)| *weight > 0 && allowed.iter().any(|choice| choice.kind == *kind));
        let total: usize = weights.iter().map(|(_, weight)| weight).sum();
        let mut ticket = (random.next_number() >> 32) as usize % total.max(1);
        for (kind, weight) in weights {
            if ticket < weight {
                return Some(among(random, &Vec::from_iter(allowed.into_iter().filter(|choice| choice.kind == kind))));
            }
            ticket -= weight;
        }
        None
    }
}

pub(super) fn among<T: Copy>(random: &mut Random, values: &[T]) -> T {
    values[random.below(values.len())]
}
