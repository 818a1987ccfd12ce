//! Another first part of a sampled run: groups of processes make progress in turn, and are interrupted.
//!
//! Among random steps, a protocol with leaders or ballots rarely gets far. In an episode, one group runs almost without
//! faults while the other processes are cut off. The episode ends early, often just after an indication. The process
//! that gave it may then crash or be cut off, so that the others must keep its promise.

use super::adversary::{FLOODED, among, lose};
use super::run::{Run, Violation};
use super::scenario::{CONGESTED, Choice, Kind, hash};
use synod::random::Random;
use synod::system::AnyStep;

/// An event happens one time in this many. With 0, it never does.
#[derive(Clone, Copy)]
struct Odds(usize);

impl Odds {
    fn among(random: &mut Random, values: &[usize]) -> Self {
        Odds(among(random, values))
    }

    fn happens(self, random: &mut Random) -> bool {
        self.0 > 0 && random.below(self.0) == 0
    }
}

/// What all episodes of a run have in common.
struct Plan {
    /// The process that is in many groups. Two majorities meet in it, so it matters most what it forgets.
    hub: usize,
    is_hub_in_every_group: bool,
    steps_max: usize,
    /// The application makes a request before the messages have arrived.
    request: Odds,
    /// A timer fires before the messages have arrived.
    early_timeout: Odds,
    /// A delivery leaves a duplicate.
    duplicate: Odds,
    /// A message waits until the episode ends.
    delay: Odds,
    /// A message of an earlier episode arrives. With 0, such messages are treated like new ones.
    late_arrival: Odds,
    /// The hub crashes after a delivery.
    hub_crash: Odds,
    /// An indication ends the episode.
    interruption: Odds,
    /// A process crashes after an episode.
    crash: Odds,
    /// The messages that remain after an episode are lost.
    loss: Odds,
}

struct Episode<'p> {
    plan: &'p Plan,
    /// The processes that run. The timers of the first one fire most often.
    group: Vec<usize>,
    /// Whether they can only talk to the hub.
    is_star: bool,
    /// The deliveries of messages from earlier episodes.
    late: Vec<AnyStep>,
    /// Selects the delayed messages.
    salt: u64,
}

/// Runs some episodes.
pub(super) fn disturb(run: &mut Run<'_>, random: &mut Random) -> Result<(), Violation> {
    let processes = run.scenario.system.process_count();
    let plan = Plan::draw(random, processes);
    let mut last = random.below(processes);
    for _ in 0..among(random, &[3, 6, 12]) {
        let episode = Episode::draw(&plan, run, last, random);
        last = episode.play(run, random)?.unwrap_or(last);
        if plan.crash.happens(random) {
            let other = among(random, &episode.group);
            crash(run, among(random, &[last, other]))?;
        }
        if plan.loss.happens(random) || run.in_flight() > CONGESTED {
            lose(run, &|_| true)?;
        }
    }
    // Otherwise the messages in flight would often make up for a missing retransmission.
    if random.below(2) == 0 {
        lose(run, &|_| true)?;
    }
    Ok(())
}

/// Crashes a process between two steps, if the stage allows that.
fn crash(run: &mut Run<'_>, process: usize) -> Result<(), Violation> {
    let is_crash = |choice: &Choice| choice.kind == Kind::Crash && choice.step.death().is_none();
    match run.choices().into_iter().filter(is_crash).find(|choice| choice.process == process) {
        Some(choice) => run.take(&choice.step),
        None => Ok(()),
    }
}

impl Plan {
    fn draw(random: &mut Random, processes: usize) -> Self {
        Plan {
            hub: random.below(processes),
            is_hub_in_every_group: random.below(2) == 0,
            steps_max: among(random, &[6, 12, 24, 48]),
            request: Odds::among(random, &[2, 4, 16]),
            early_timeout: Odds::among(random, &[0, 0, 16, 4]),
            duplicate: Odds::among(random, &[0, 0, 4]),
            delay: Odds::among(random, &[0, 0, 8, 3]),
            late_arrival: Odds::among(random, &[0, 0, 4, 8]),
            hub_crash: Odds::among(random, &[0, 0, 1, 3]),
            interruption: Odds::among(random, &[1, 1, 3, 0]),
            crash: Odds::among(random, &[1, 2, 4]),
            loss: Odds::among(random, &[0, 0, 3, 1]),
        }
    }
}

impl<'p> Episode<'p> {
    /// `last` is the process that took the last step. It is often left out.
    fn draw(plan: &'p Plan, run: &mut Run<'_>, last: usize, random: &mut Random) -> Self {
        let processes = run.scenario.system.process_count();
        let mut group = Vec::from_iter(0..processes);
        random.shuffle(&mut group);
        if random.below(2) == 0 {
            group.sort_by_key(|process| *process == last);
        }
        if plan.is_hub_in_every_group {
            group.retain(|process| *process != plan.hub);
            group.insert(1, plan.hub);
        }
        let majority = processes / 2 + 1;
        group.truncate(among(random, &[majority - 1, majority, majority, majority, processes]));
        let deliveries = run.choices().into_iter().filter(|choice| choice.kind == Kind::Deliver);
        Episode {
            plan,
            is_star: plan.is_hub_in_every_group && group.len() == processes,
            group,
            late: if plan.late_arrival.0 > 0 { deliveries.map(|choice| choice.step).collect() } else { Vec::new() },
            salt: random.next_number(),
        }
    }

    /// Returns the process that took the last step.
    fn play(&self, run: &mut Run<'_>, random: &mut Random) -> Result<Option<usize>, Violation> {
        let mut last = None;
        for _ in 0..=random.below(self.plan.steps_max) {
            let in_flight = run.in_flight();
            let choices = run.choices();
            let Some(choice) = self.choose(&choices, in_flight, random).filter(|_| in_flight <= FLOODED) else { break };
            let history = run.history_hash();
            run.take(&choice.step)?;
            last = Some(choice.process);
            let has_indicated = !matches!(choice.kind, Kind::Request | Kind::Recover) && run.history_hash() != history;
            if choice.kind == Kind::Deliver && choice.process == self.plan.hub && self.plan.hub_crash.happens(random) {
                crash(run, self.plan.hub)?;
            }
            if has_indicated && self.plan.interruption.happens(random) {
                break;
            }
        }
        Ok(last)
    }

    fn connects(&self, Choice { from, process, .. }: &Choice) -> bool {
        let has_link = !self.is_star || from == process || *from == self.plan.hub || *process == self.plan.hub;
        has_link && self.group.contains(from) && self.group.contains(process)
    }

    fn delays(&self, choice: &Choice) -> bool {
        hash(&(self.salt, &choice.step)).checked_rem(self.plan.delay.0 as u64) == Some(0)
    }

    fn choose<'c>(&self, choices: &'c [Choice], in_flight: usize, random: &mut Random) -> Option<&'c Choice> {
        let of = |kind| Vec::from_iter(choices.iter().filter(|choice| choice.kind == kind && self.connects(choice)));
        let requests = of(Kind::Request);
        let deliveries = of(Kind::Deliver).into_iter().filter(|choice| !self.delays(choice));
        let (late, new): (Vec<_>, Vec<_>) = deliveries.partition(|choice| self.late.contains(&choice.step));
        let mut timeouts = if in_flight <= CONGESTED { of(Kind::Timeout) } else { Vec::new() };
        if random.below(4) > 0 && timeouts.iter().any(|choice| choice.process == self.group[0]) {
            timeouts.retain(|choice| choice.process == self.group[0]);
        }
        let by_priority = [
            (Odds(1), &of(Kind::Recover)),
            (Odds(1), &of(Kind::Choose)),
            (self.plan.request, &requests),
            (self.plan.early_timeout, &timeouts),
            (self.plan.duplicate, &of(Kind::Duplicate)),
            (self.plan.late_arrival, &late),
            (Odds(1), &new),
            (Odds(2), &requests),
            (Odds(1), &timeouts),
            (Odds(1), &requests),
        ];
        let (_, steps) = by_priority.into_iter().find(|(odds, steps)| !steps.is_empty() && odds.happens(random))?;
        Some(among(random, steps))
    }
}
