//! Soak runs: periods with random faults, and then a period without faults in which the workload must complete.
//!
//! Local states rarely repeat in a long run, so only the handler of the chosen step is run.

use super::event::{Class, Event};
use super::goals::{Goal, Goals, SCRIPTS_FINISH};
use super::scheduler::Scheduler;
use super::strategy::Strategy;
use super::targeting::Targeting;
use super::{Candidate, Progress, Runner};
use crate::random::Random;
use crate::runtime::simulation::obligation::Reach;
use crate::runtime::simulation::swarm::among;
use crate::runtime::simulation::{End, Fault, Period};
use crate::system::{Cells, Kind, NO_PANIC, Standing, Step};

/// The number of steps without a fault or a request after which an unmet goal is a violation.
const PROGRESS_STEPS: u64 = 10_000;
/// The same limit for a goal that a run may miss.
const OPTIONAL_STEPS: u64 = 1_000;
/// With more messages in flight, timers and requests wait.
const CONGESTED: usize = 40;
/// The number of times that an application is polled without an enabled step before the faults end early.
const IDLE_POLLS: u32 = 1_000;

/// The mean numbers of steps between two faults, from which a period draws one. With 0, the fault does not occur.
const INTERVALS: [(Class, &[usize]); 7] = [
    (Class::Stop, &[16, 128, 1024]),
    (Class::Crash, &[0, 0, 12, 48, 192]),
    (Class::Corruption, &[4, 64]),
    (Class::Partition, &[0, 32, 256]),
    (Class::Loss, &[0, 0, 4, 16, 64]),
    (Class::Duplication, &[0, 8, 32]),
    (Class::Lie, &[2, 4, 16]),
];

fn is_fault(class: Class) -> bool {
    INTERVALS.iter().any(|(fault, _)| *fault == class)
}

/// Decides which faults occur in a run, and when.
struct Injector {
    random: Random,
    /// The step at which the faults end.
    end: u64,
    /// The step at which the current period ends.
    period_end: u64,
    intervals: Vec<(Class, usize)>,
    has_permanent_crashes: bool,
    /// Whether the messages of a permanently crashed process are never delivered.
    drops_last_messages: bool,
    /// One period in this many has uniform faults.
    calmness: usize,
    targeting: Targeting,
    /// The most steps for which a process pauses after a request that sends nothing. Otherwise a script could be used
    /// up by refusals, for example while there is no leader.
    backoff: usize,
    /// The paused processes, each with the step at which it continues.
    paused: Vec<(usize, u64)>,
    /// The periods of a plan that have not begun, last first.
    planned: Vec<Period>,
    /// The number of requests that each process may still make in this period, if a plan limits them.
    requests: Option<Vec<usize>>,
}

impl Injector {
    fn new(mut random: Random) -> Self {
        Injector {
            end: among(&mut random, &[200, 800, 1_600, 3_200]),
            period_end: 0,
            intervals: Vec::new(),
            has_permanent_crashes: random.below(2) == 0,
            drops_last_messages: random.below(2) == 0,
            calmness: among(&mut random, &[1, 4]),
            targeting: Targeting::new(&mut random),
            backoff: among(&mut random, &[1, 32, 128]),
            paused: Vec::new(),
            planned: Vec::new(),
            requests: None,
            random,
        }
    }

    /// Replaces the drawn periods by those of a plan.
    fn follow(&mut self, periods: &[Period]) {
        self.planned = periods.iter().rev().cloned().collect();
        self.end_period(0);
    }

    /// Sets the end of the current period. The faults end there too, unless planned periods remain.
    fn end_period(&mut self, step: u64) {
        self.period_end = step;
        self.end = self.planned.iter().fold(step, |end, period| end.saturating_add(period.steps));
    }

    /// Begins a planned period at step `now`.
    fn begin(&mut self, now: u64, period: Period) {
        self.end_period(now.saturating_add(period.steps));
        // A period keeps its random numbers when shrinking removes or shortens an earlier one.
        self.random = Random::new(period.seed);
        self.requests = period.requests;
        self.targeting.interval = 0;
        for (fault, interval) in period.faults {
            let class = match fault {
                Fault::Crash => Class::Stop,
                Fault::Restart => Class::Crash,
                Fault::Corruption => Class::Corruption,
                Fault::Lie => Class::Lie,
                Fault::Partition => Class::Partition,
                Fault::Loss => Class::Loss,
                Fault::Duplication => Class::Duplication,
                Fault::Targeted => {
                    self.targeting.interval = interval;
                    continue;
                }
            };
            self.intervals.push((class, interval));
        }
    }

    /// Begins a period at step `now`, and returns its scheduler.
    fn next_period(&mut self, now: u64, processes: usize) -> Scheduler {
        self.intervals.clear();
        let strategy = if now < self.end
            && let Some(period) = self.planned.pop()
        {
            self.begin(now, period);
            Strategy::for_soak(&mut self.random)
        } else if now < self.end {
            let random = &mut self.random;
            self.period_end = self.end.min(now + among(random, &[25, 50, 100, 200]));
            let faults = INTERVALS.iter().filter(|(class, _)| *class != Class::Stop || self.has_permanent_crashes);
            if random.below(self.calmness) == 0 {
                self.intervals.extend(faults.map(|(class, intervals)| (*class, among(random, intervals))));
            }
            Strategy::for_soak(random)
        } else {
            (self.period_end, self.targeting, self.backoff) = (u64::MAX, Targeting::default(), 1);
            self.paused.clear();
            self.requests = None;
            Strategy::fair()
        };
        Scheduler::new(strategy, Random::new(self.random.next_number()), processes)
    }

    fn holds(&self, event: &Event) -> bool {
        let is_paused = || self.paused.iter().any(|(process, _)| Some(*process) == event.process);
        let is_spent = |limits: &[usize]| event.process.and_then(|id| limits.get(id)).is_none_or(|left| *left == 0);
        let must_wait = || is_paused() || self.requests.as_deref().is_some_and(is_spent);
        self.targeting.holds(event) || (event.class == Class::Request && must_wait())
    }

    /// Updates the pauses and the limits on requests after step `now`.
    fn pace(&mut self, now: u64, step: &Candidate<'_>, is_request: bool) {
        if let (Step::Act { process, .. }, Some(limits), true) = (&step.step, &mut self.requests, is_request)
            && let Some(left) = limits.get_mut(usize::from(*process))
        {
            // A targeted request does not wait for the limit.
            *left = left.saturating_sub(1);
        }
        if let (Step::Act { process, .. }, Some((outcomes, which)), true) = (&step.step, &step.reaction, is_request)
            && outcomes[*which].sent.is_empty()
        {
            self.paused.push(((*process).into(), now + self.random.below(self.backoff) as u64));
        }
        self.paused.retain(|(_, end)| now < *end);
    }

    /// Draws the fault of the next step, among those that are enabled.
    fn fault(&mut self, events: &[Event]) -> Option<Class> {
        let drawn = self.intervals.iter().filter(|(_, interval)| *interval > 0 && self.random.below(*interval) == 0);
        drawn.map(|(class, _)| *class).find(|class| events.iter().any(|event| event.class == *class))
    }
}

/// The steps among which a run chooses its next one.
#[derive(Default)]
struct Choices<'a> {
    steps: Vec<Candidate<'a>>,
    events: Vec<Event>,
}

impl<'a> Runner<'a> {
    /// Takes steps until the goals are met after the faults. Fails with the message of a property's panic.
    pub(super) fn soak(&mut self, progress: &mut Progress<'a>, random: Random, limit: u64) -> Result<End, String> {
        let mut injector = Injector::new(random);
        if let Some(periods) = &self.periods {
            injector.follow(periods);
        }
        // Such a property may rely on the last messages of a crashed process.
        injector.drops_last_messages &= self.claims.iter().all(|claim| claim.kind != Kind::AlwaysPossibly);
        let (end, missed) = self.pursue(progress, injector, limit)?;
        // A bound may have prevented the steps that meet a goal.
        let is_checked = self.bounds.is_empty() && self.interval > 0;
        if is_checked && end == End::Rest {
            progress.reach = Reach::Goals;
        }
        for goal in &missed {
            if is_checked && (progress.requires(goal) || !self.is_met_without_faults(goal)) {
                return Ok(End::Violated { property: goal.name });
            }
        }
        let is_unfinished = missed.iter().any(|goal| goal.name == SCRIPTS_FINISH || progress.requires(goal));
        Ok(if is_unfinished { End::Stalled } else { end })
    }

    /// Returns `false` if all reference runs of a goal miss it. They have fixed seeds, so that the end of a run does
    /// not depend on the runs before it.
    fn is_met_without_faults(&mut self, goal: &Goal) -> bool {
        if self.application.is_some() || self.attainable.contains(&goal.name) {
            return true;
        }
        let recorded = self.steps.take();
        let is_met = (0..goal.reference_runs).any(|seed| {
            let random = Random::new(seed);
            let mut progress = self.start(seed, random.clone(), None, Vec::new());
            let ended = self.pursue(&mut progress, Injector { end: 0, ..Injector::new(random) }, u64::MAX);
            !ended.is_ok_and(|(_, missed)| missed.iter().any(|missed| missed.name == goal.name))
        });
        self.steps = recorded;
        self.attainable.extend(is_met.then_some(goal.name));
        is_met
    }

    /// Makes a run. Returns how it has ended, and the goals that it has missed.
    fn pursue(
        &mut self,
        progress: &mut Progress<'a>,
        mut injector: Injector,
        limit: u64,
    ) -> Result<(End, Vec<Goal>), String> {
        let (mut goals, mut choices) = (Goals::new(&self.claims, self.bounds.len()), Choices::default());
        let (mut last_request, mut idle_polls) = (0, 0);
        let mut is_busy = self.application.is_some();
        if is_busy {
            self.report_start();
        }
        loop {
            if self.has_panicked(&progress.state) {
                return match self.application {
                    Some(_) => Err(self.panic_in(&progress.state)),
                    None => Ok((End::Violated { property: NO_PANIC }, Vec::new())),
                };
            }
            self.cache.trim();
            if let Some(property) = self.check(progress, &[])? {
                return Ok((End::Violated { property }, Vec::new()));
            }
            let (now, requests) = (progress.run.events, progress.run.counts.requests);
            if now >= limit {
                return Ok((End::Events, Vec::new()));
            }
            if now >= injector.period_end {
                progress.scheduler = injector.next_period(now, self.rules.processes);
                goals.restart();
            }
            is_busy = is_busy && self.application.as_mut().is_some_and(|it| it.poll(now >= injector.end));
            self.list(progress, &injector, &mut choices);
            if is_busy {
                self.list_requests(&progress.state, &mut choices.steps, &mut choices.events);
                last_request = now;
            }
            let is_pending = |event: &Event| {
                matches!(event.class, Class::Request | Class::Recovery | Class::Heal | Class::Stabilization)
            };
            let has_work = is_busy || choices.events.iter().any(is_pending);
            goals.update(&mut self.cache, &progress.state, now, has_work)?;
            let idle = now.saturating_sub(injector.end.max(last_request));
            let allowed = |goal| if has_work || progress.requires(goal) { PROGRESS_STEPS } else { OPTIONAL_STEPS };
            let is_over = goals.open().all(|goal| idle >= allowed(goal));
            if !is_over && let Some(step) = self.step(progress, &mut injector, &choices)? {
                let is_request = progress.run.counts.requests > requests;
                last_request = if is_request { now } else { last_request };
                progress.has_faults |= step.step.is_fault();
                injector.pace(now, &step, is_request);
                injector.targeting.update(&mut injector.random, now, &step, &progress.state.network, &mut self.cache);
                idle_polls = 0;
            } else if now < injector.end {
                idle_polls += 1;
                let waits = is_busy && idle_polls < IDLE_POLLS;
                if is_over {
                    (injector.end, injector.period_end) = (now, now);
                } else if !(injector.paused.pop().is_some() || injector.targeting.release() || waits) {
                    injector.end_period(now);
                }
            } else if !has_work {
                if !is_over {
                    goals.rest(&mut self.cache, &progress.state)?;
                }
                return Ok((End::Rest, goals.open().copied().collect()));
            } else if !is_busy {
                return Ok((End::Stalled, Vec::new()));
            }
        }
    }

    fn list(&mut self, progress: &Progress<'a>, injector: &Injector, choices: &mut Choices<'a>) {
        let (state, cache) = (&progress.state, &mut self.cache);
        choices.steps.clear();
        self.rules.candidates(cache, state, &mut choices.steps);
        if injector.drops_last_messages {
            choices.steps.retain(|candidate| {
                let Step::Deliver { envelope, .. } = &candidate.step else { return true };
                let sender = &state.processes[cache.ends(envelope).0];
                cache.standing(sender) != Standing::Stopped
            });
        }
        choices.events.clear();
        choices.events.extend(choices.steps.iter().map(|step| Event::of(step, state, cache)));
    }

    /// Injects a fault or takes an ordinary step. Returns the step, if there was one.
    fn step(
        &mut self,
        progress: &mut Progress<'a>,
        injector: &mut Injector,
        all: &Choices<'a>,
    ) -> Result<Option<Candidate<'a>>, String> {
        let fault = injector.fault(&all.events);
        let is_during_step = matches!(fault, Some(Class::Stop | Class::Crash)) && injector.random.below(2) == 0;
        let crash = fault.filter(|_| is_during_step).map(|class| (class, injector.random.below(1 << 16)));
        let may_lose = progress.run.events < injector.end;
        let count = |class| all.events.iter().filter(|event| event.class == class && !injector.holds(event)).count();
        let is_congested = count(Class::Delivery).max(count(Class::Loss)) > CONGESTED;
        let is_injected = |class| !is_during_step && Some(class) == fault;
        let drains = |class| is_congested && (class == Class::Delivery || (class == Class::Loss && may_lose));
        let mut taken = self.take_any(progress, all, &|event| injector.targeting.is_due(event), None)?;
        for wanted in [&is_injected as &dyn Fn(Class) -> bool, &drains, &|class| !is_fault(class)] {
            if taken.is_none() {
                taken = self.take_any(progress, all, &|event| wanted(event.class) && !injector.holds(event), crash)?;
            }
        }
        Ok(taken)
    }

    /// Takes one of the `wanted` steps. If `crash` has a class and a random number, and the step can be
    /// interrupted, its process crashes during it.
    fn take_any(
        &mut self,
        progress: &mut Progress<'a>,
        all: &Choices<'a>,
        wanted: &dyn Fn(&Event) -> bool,
        crash: Option<(Class, usize)>,
    ) -> Result<Option<Candidate<'a>>, String> {
        let offered = all.events.iter().copied().enumerate().filter(|(_, event)| wanted(event));
        let (indices, events): (Vec<usize>, Vec<Event>) = offered.unzip();
        let before = progress.state.clone();
        progress.scheduler.offer(&events);
        while let Some(chosen) = progress.scheduler.choose() {
            let (index, mut event) = (indices[chosen], events[chosen]);
            let Candidate { step, duty, .. } = &all.steps[index];
            let reaction = self.rules.reaction(&mut self.cache, &before, step);
            let is_ignored = reaction.as_ref().is_some_and(|(outcomes, which)| outcomes[*which].ignored);
            if is_ignored && matches!(event.class, Class::Duplication | Class::Lie) {
                continue;
            }
            let mut candidate = Candidate { step: step.clone(), duty: *duty, reaction };
            if let Some((class, number)) = crash
                && interrupt(&mut candidate, all, &event, class, number).is_some()
            {
                event.crash = Some(class);
            }
            if self.try_step(progress, &before, &candidate, &event, index)? {
                if let Some((id, (reaction, which))) = event.process.zip(candidate.reaction.as_ref()) {
                    self.report(id, reaction, *which);
                }
                return Ok(Some(candidate));
            }
        }
        Ok(None)
    }
}

impl Progress<'_> {
    /// Returns whether this run must meet a goal. A fault may block a script, and chance may go either way.
    fn requires(&self, goal: &Goal) -> bool {
        goal.reference_runs == 0 || (goal.name == SCRIPTS_FINISH && !self.has_faults)
    }
}

/// Makes the process of a step crash during it, if the process may crash and the step has such an outcome.
fn interrupt(step: &mut Candidate<'_>, all: &Choices<'_>, event: &Event, class: Class, number: usize) -> Option<()> {
    let crash = all.events.iter().position(|other| (other.class, other.process) == (class, event.process))?;
    let Step::Crash(_, kind) = all.steps[crash].step else { return None };
    let (Step::Deliver { death, .. } | Step::Act { death, .. }) = &mut step.step else { return None };
    let (outcomes, which) = step.reaction.as_mut()?;
    let is_fatal = |which: &usize| outcomes[*which].death.is_some_and(|death| death.kind() == kind);
    let fatal = Vec::from_iter((0..outcomes.len()).filter(is_fatal));
    *which = fatal[number.checked_rem(fatal.len())?];
    *death = outcomes[*which].death;
    Some(())
}
