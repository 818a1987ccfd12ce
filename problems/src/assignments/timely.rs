//! The second part of a sampled run: the faults have ended, and the solution must finish its work.
//!
//! Crashed processes restart, messages arrive before the next timer fires, and timers fire in the order of their
//! deadlines. The application makes each remaining request once the earlier ones are served.

use super::adversary::among;
use super::run::{Run, Violation};
use super::scenario::{Choice, Kind};
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use synod::random::Random;
use synod::system::{Local, Step};

/// The number of timeouts after which an unmet goal is a violation.
pub(super) const TIMEOUTS_MAX: usize = 2_000;
/// The same limit for all steps, per timeout.
const STEPS_PER_TIMEOUT: usize = 10;
/// With more messages in flight, the run fails.
pub(super) const IN_FLIGHT_MAX: usize = 1_000;
/// A timer fires after this many message delays even if messages are in flight, because an exchange may never end.
const ROUNDS_MAX: usize = 20;
/// The number of timeouts after all work is done. They expose retransmissions that are delivered again.
const FINAL_TIMEOUTS: usize = 3;
/// A timer may fire out of turn once it has run for this many timeouts of others. One that keeps being restarted, like
/// the election timer of a follower, never does: a needless election would make up for many bugs.
const NEGLECTED_TIMEOUTS: usize = 50;

/// Ends the faults, and takes steps until all requests are served. `timeouts_max` limits the wait for each.
pub(super) fn finish(run: &mut Run<'_>, seed: u64, timeouts_max: usize) -> Result<(), Violation> {
    run.faulty_steps = run.steps.len();
    run.requested_steps = run.steps.len();
    let mut scheduler = Scheduler::new(run, seed);
    let mut timeouts = 0;
    let mut final_timeouts = 0;
    loop {
        let choices = scheduler.exchange_messages(run)?;
        let unmet_goal = run.unmet_goal();
        if let Some(goal) = unmet_goal {
            let steps = run.steps.len() - run.requested_steps;
            if timeouts >= timeouts_max || steps >= timeouts_max * STEPS_PER_TIMEOUT {
                return Err(Violation::Starved(goal));
            }
        } else if let Some(request) = scheduler.any(&choices, Kind::Request) {
            scheduler.take(run, request)?;
            run.requested_steps = run.steps.len();
            timeouts = 0;
            continue;
        } else if final_timeouts == FINAL_TIMEOUTS {
            return Ok(());
        } else {
            final_timeouts += 1;
        }
        timeouts += 1;
        // A timer with a short period must not use up the limit before a much longer one has fired.
        let is_out_of_turn = timeouts % 100 >= 95;
        let neglected = if is_out_of_turn { scheduler.neglected_timeout(run, &choices) } else { None };
        if let Some(timeout) = neglected.or_else(|| scheduler.next_timeout(run, &choices)) {
            scheduler.take(run, timeout)?;
        } else if !choices.iter().any(|choice| matches!(choice.kind, Kind::Deliver | Kind::Choose)) {
            return unmet_goal.map_or(Ok(()), |goal| Err(Violation::Stuck(goal)));
        }
    }
}

struct Scheduler {
    random: Random,
    now: Duration,
    /// The number of timers that have fired in turn.
    timeouts: usize,
    /// Each timer, by its process and name. A timer that was set during the faults is due at once.
    timers: BTreeMap<(usize, String), Timer>,
}

#[derive(Clone, Copy, Default)]
struct Timer {
    deadline: Duration,
    /// The scheduler's number of timeouts when the timer was set.
    set_after: usize,
}

impl Scheduler {
    fn new(run: &Run<'_>, seed: u64) -> Self {
        let mut scheduler =
            Scheduler { random: Random::new(seed), now: Duration::ZERO, timeouts: 0, timers: BTreeMap::new() };
        for process in 0..run.scenario.system.process_count() {
            scheduler.set_timers(process, run.cursor.timers_set(process, None));
        }
        scheduler
    }

    /// Restarts processes, resolves random choices and delivers messages. Returns the steps that are enabled then.
    fn exchange_messages(&mut self, run: &mut Run<'_>) -> Result<Vec<Choice>, Violation> {
        for _ in 0..ROUNDS_MAX {
            if run.in_flight() > IN_FLIGHT_MAX {
                return Err(Violation::Flood);
            }
            let choices = run.choices();
            // None of these steps disables another.
            let is_due = |choice: &&Choice| matches!(choice.kind, Kind::Recover | Kind::Deliver);
            let mut due = Vec::from_iter(choices.iter().filter(is_due));
            self.random.shuffle(&mut due);
            // A delivery may withdraw a choice, so that comes first.
            due.splice(..0, self.any(&choices, Kind::Choose));
            if due.is_empty() {
                return Ok(choices);
            }
            due.into_iter().try_for_each(|choice| self.take(run, choice))?;
        }
        Ok(run.choices())
    }

    fn any<'c>(&mut self, choices: &'c [Choice], kind: Kind) -> Option<&'c Choice> {
        let matching = Vec::from_iter(choices.iter().filter(|choice| choice.kind == kind));
        (!matching.is_empty()).then(|| among(&mut self.random, &matching))
    }

    /// Returns the enabled timeouts in a random order, each with its timer.
    fn shuffled_timeouts<'c>(&mut self, run: &Run<'_>, choices: &'c [Choice]) -> Vec<(Timer, &'c Choice)> {
        let mut timeouts = Vec::from_iter(choices.iter().filter(|choice| choice.kind == Kind::Timeout));
        self.random.shuffle(&mut timeouts);
        let timer = |choice: &Choice| match run.cursor.describe(&choice.step).step {
            Step::Act { local: Local::Timeout(name), .. } => self.timers.get(&(choice.process, name)).copied(),
            _ => None,
        };
        timeouts.into_iter().map(|choice| (timer(choice).unwrap_or_default(), choice)).collect()
    }

    /// Returns the timeout with the earliest deadline, and advances the time to it.
    fn next_timeout<'c>(&mut self, run: &Run<'_>, choices: &'c [Choice]) -> Option<&'c Choice> {
        let (timer, first) =
            self.shuffled_timeouts(run, choices).into_iter().min_by_key(|(timer, _)| timer.deadline)?;
        self.now = self.now.max(timer.deadline);
        self.timeouts += 1;
        Some(first)
    }

    fn neglected_timeout<'c>(&mut self, run: &Run<'_>, choices: &'c [Choice]) -> Option<&'c Choice> {
        let mut timeouts = self.shuffled_timeouts(run, choices).into_iter();
        timeouts.find(|(timer, _)| self.timeouts - timer.set_after >= NEGLECTED_TIMEOUTS).map(|(_, choice)| choice)
    }

    fn take(&mut self, run: &mut Run<'_>, choice: &Choice) -> Result<(), Violation> {
        self.set_timers(choice.process, run.cursor.timers_set(choice.process, Some(&choice.step)));
        run.take(&choice.step)
    }

    fn set_timers(&mut self, process: usize, timers: Vec<(String, Range<Duration>)>) {
        for (name, range) in timers {
            let jitter = range.end.saturating_sub(range.start) / 1024 * self.random.below(1024) as u32;
            // Without a least duration, a periodic timer could keep the time from advancing.
            let duration = (range.start + jitter).max(Duration::from_micros(1));
            let timer = Timer { deadline: self.now.saturating_add(duration), set_after: self.timeouts };
            self.timers.insert((process, name), timer);
        }
    }
}
