//! Stepwise runs: a randomized scheduler chooses among the steps that the system enables.
//!
//! The steps come from the rules that the model checker uses, so a run obeys every fault budget and timing assumption,
//! whatever the scheduler does. This code is compiled once, for all types of systems.
//!
//! The runs do not use the engine's cache, whose order of messages would make a run depend on the runs before it.

mod application;
mod branches;
mod cache;
mod event;
mod goals;
mod scheduler;
mod soak;
mod strategy;
mod targeting;

pub(super) use goals::SCRIPTS_FINISH;

use super::application::AnyApplication;
use super::obligation::Reach;
use super::swarm::is_branching;
use super::{Conditions, Counts, End, Judging, Period, RUN_EVENTS, Run};
use crate::random::Random;
use crate::system::{
    AnyData, Behaviour, Cells, Claimed, Duty, Enabled, Kind, MESSAGES_MAX, NO_PANIC, Reads, Rules, Standing, Step,
    caught,
};
use branches::{Branches, Checkpoint};
use cache::{Cache, Set, State, fold};
use event::{Class, Event};
use goals::Goals;
use scheduler::Scheduler;
use std::time::Duration;
use strategy::Strategy;

/// A run ends after this many consecutive steps without a new local state or history, plus one per message in flight.
const STALLED_AFTER: usize = 32;

/// A step whose message or local event is type-erased.
pub(super) type ErasedStep = Step<AnyData, AnyData>;

/// An enabled step.
type Candidate<'a> = Enabled<Cache<'a>>;

/// Makes stepwise runs of one system.
pub(super) struct Runner<'a> {
    rules: &'a Rules,
    cache: Cache<'a>,
    claims: Vec<Claimed>,
    bounds: Vec<Reads>,
    /// The number of steps between two checks of the properties, or 0 for no checks.
    interval: u64,
    rates: Option<&'a Conditions>,
    /// The goals that a soak run without faults has met.
    attainable: Vec<&'static str>,
    /// The steps of the last run, if they are recorded.
    pub steps: Option<Vec<ErasedStep>>,
    /// The source of requests in a soak run without scripts.
    pub application: Option<&'a mut dyn AnyApplication>,
    /// The periods of a soak run, unless its seed draws them.
    pub periods: Option<Vec<Period>>,
}

/// A run in progress.
struct Progress<'a> {
    run: Run<()>,
    state: State<'a>,
    scheduler: Scheduler,
    /// The indices of the properties that are still checked.
    open: Vec<usize>,
    /// The temporal properties on the current branch. A soak run has goals of its own.
    goals: Goals,
    reach: Reach,
    /// Hashes of the local states and histories that the run has seen.
    seen: Set<u64>,
    /// The number of steps that may still be taken without finding a new one.
    until_stalled: usize,
    /// What a branching run remembers of all its branches.
    branches: Option<Branches<'a>>,
    /// Whether a soak run has had a fault.
    has_faults: bool,
}

impl<'a> Runner<'a> {
    pub fn new(system: &'a dyn Behaviour, judging: Judging, rates: Option<&'a Conditions>) -> Self {
        let (claims, bounds, interval) = (system.claims(), system.cuts(), judging.interval().into());
        let (rules, cache) = (system.rules(), Cache::new(system));
        Runner {
            rules,
            cache,
            claims,
            bounds,
            interval,
            rates,
            attainable: Vec::new(),
            steps: None,
            application: None,
            periods: None,
        }
    }

    /// Makes the run of `seed`, of at most `events` steps. The `sometimes` properties in `reached` are not checked.
    pub fn run(&mut self, seed: u64, mut random: Random, events: u64, reached: &[&str]) -> Run<AnyData> {
        let is_soak = self.rules.soak;
        let branches = (is_branching(seed) && !is_soak).then(|| Branches::new(Random::new(random.next_number())));
        let is_open = |claim: &Claimed| match claim.kind {
            Kind::Always => true,
            Kind::Finally => !is_soak,
            Kind::Sometimes => !reached.contains(&claim.name),
            _ => false,
        };
        let open = (0..self.claims.len()).filter(|index| self.interval > 0 && is_open(&self.claims[*index]));
        let mut progress = self.start(seed, random.clone(), branches, open.collect());
        let drive = || match is_soak {
            true => self.soak(&mut progress, random, events),
            false => self.drive_branches(&mut progress, events),
        };
        match caught(drive).flatten() {
            Ok(end) => progress.run.end = end,
            Err(panic) => (progress.run.end, progress.run.panic) = (End::Violated { property: NO_PANIC }, Some(panic)),
        }
        progress.run.unchecked = progress.reach.unchecked(&mut self.claims.iter().map(|it| (it.name, it.kind)));
        progress.run.with_history(progress.state.history.value().clone())
    }

    fn start(&mut self, seed: u64, random: Random, branches: Option<Branches<'a>>, open: Vec<usize>) -> Progress<'a> {
        let is_checked = self.interval > 0;
        Progress {
            goals: Goals::new(if is_checked { &self.claims } else { &[] }, self.bounds.len()).of_every_run(),
            reach: if is_checked { Reach::States } else { Reach::Nothing },
            run: Run::new(seed, ()),
            state: self.rules.initial(&mut self.cache),
            scheduler: self.scheduler(random, branches.is_some()),
            open,
            seen: Set::default(),
            until_stalled: STALLED_AFTER,
            branches,
            has_faults: false,
        }
    }

    fn scheduler(&self, mut random: Random, is_branching: bool) -> Scheduler {
        let mut strategy = self.rates.into_iter().fold(Strategy::draw(&mut random), Strategy::with_rates);
        if is_branching {
            strategy.postpone_idle_steps();
        }
        Scheduler::new(strategy, random, self.rules.processes)
    }

    /// Drives the run's only branch, or each branch of a branching run. Returns the end of the last.
    fn drive_branches(&mut self, progress: &mut Progress<'a>, limit: u64) -> Result<End, String> {
        progress.note_visit(&self.steps);
        loop {
            let end = self.drive(progress, limit)?;
            let goes_on = matches!(end, End::Rest | End::Stalled) && progress.run.events < limit.min(RUN_EVENTS);
            let next = progress.branches.as_mut().filter(|_| goes_on).and_then(Branches::start);
            let Some((Checkpoint { state, time, goals, delivered, steps }, random)) = next else { return Ok(end) };
            progress.scheduler = self.scheduler(random, true);
            (progress.state, progress.run.time, progress.scheduler.delivered) = (state, time, delivered);
            progress.goals = goals;
            self.steps = steps;
            progress.seen.clear();
            progress.until_stalled = STALLED_AFTER;
        }
    }

    /// Takes steps until the branch ends. Fails with the message of a property's panic.
    fn drive(&mut self, progress: &mut Progress<'a>, limit: u64) -> Result<End, String> {
        if !self.is_within_bounds(&progress.state)? {
            return Ok(End::Stalled);
        }
        let (mut enabled, mut events, mut history) = (Vec::new(), Vec::new(), None);
        loop {
            let state = &progress.state;
            if self.has_panicked(state) {
                return Ok(End::Violated { property: NO_PANIC });
            }
            self.cache.trim();
            enabled.clear();
            self.rules.enabled(&mut self.cache, state, &mut enabled);
            let history_changed = history.replace(state.history.clone()).as_ref() != Some(&state.history);
            if (history_changed || progress.run.events.is_multiple_of(self.interval))
                && let Some(property) = self.check(progress, &enabled)?
            {
                return Ok(End::Violated { property });
            }
            progress.goals.follow(&mut self.cache, &progress.state)?;
            if progress.run.events >= limit {
                return Ok(End::Events);
            }
            events.clear();
            events.extend(enabled.iter().map(|step| Event::of(step, &progress.state, &mut self.cache)));
            if progress.until_stalled == 0 || !self.advance(progress, &enabled, &events)? {
                if let Some(property) = self.check(progress, &enabled)? {
                    return Ok(End::Violated { property });
                }
                return self.end(progress);
            }
        }
    }

    /// Returns the end of a branch that takes no further step. If it cannot take one, its temporal properties apply.
    fn end(&mut self, progress: &mut Progress<'a>) -> Result<End, String> {
        if !self.rules.quiescent(&mut self.cache, &progress.state) {
            return Ok(End::Stalled);
        }
        if self.rules.live && self.interval > 0 && self.rules.is_terminal(&mut self.cache, &progress.state) {
            progress.reach = Reach::End;
            progress.goals.rest(&mut self.cache, &progress.state)?;
            if let Some(goal) = progress.goals.open().next() {
                return Ok(End::Violated { property: goal.name });
            }
        }
        Ok(End::Rest)
    }

    fn has_panicked(&mut self, state: &State<'a>) -> bool {
        let panicked = |process| self.cache.standing(process) == Standing::Panicked;
        state.spent.observer_panicked || state.processes.iter().any(panicked)
    }

    /// Checks the open properties in the current state, and returns the first that is violated.
    fn check(
        &mut self,
        progress: &mut Progress<'a>,
        enabled: &[Candidate<'a>],
    ) -> Result<Option<&'static str>, String> {
        let Progress { state, open, run, reach, .. } = progress;
        let (mut place, mut quiescent) = (0, None);
        while let Some(&index) = open.get(place) {
            place += 1;
            let Claimed { name, kind, reads, .. } = self.claims[index];
            if kind == Kind::Finally {
                if !*quiescent.get_or_insert_with(|| self.is_quiescent(state, enabled)) {
                    continue;
                }
                *reach = Reach::Quiescence.max(*reach);
            }
            if !self.cache.deviates(index, reads, kind != Kind::Sometimes, state)? {
                continue;
            }
            if kind != Kind::Sometimes {
                return Ok(Some(name));
            }
            run.reached.push(name);
            place -= 1;
            open.remove(place);
        }
        Ok(None)
    }

    fn is_quiescent(&mut self, state: &State<'a>, enabled: &[Candidate<'a>]) -> bool {
        // Most states have a due step that leads to another local state, which is much cheaper to see.
        let moves = |step: &Candidate<'a>| {
            let Some((reaction, which)) = &step.reaction else { return true };
            !state.processes.contains(&reaction[*which].process)
        };
        !enabled.iter().any(|step| step.duty == Duty::Due && moves(step))
            && self.rules.quiescent(&mut self.cache, state)
    }

    fn is_within_bounds(&mut self, state: &State<'a>) -> Result<bool, String> {
        for (index, reads) in (self.claims.len()..).zip(&self.bounds) {
            if self.cache.deviates(index, *reads, true, state)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Takes a step that changes the state and stays within the system's bounds. Returns whether there was one.
    fn advance(
        &mut self,
        progress: &mut Progress<'a>,
        enabled: &[Candidate<'a>],
        events: &[Event],
    ) -> Result<bool, String> {
        let before = progress.state.clone();
        progress.scheduler.offer(events);
        while let Some(index) = progress.scheduler.choose() {
            if self.try_step(progress, &before, &enabled[index], &events[index], index)? {
                progress.note_novelty();
                progress.note_visit(&self.steps);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Takes `step` unless it changes nothing or leaves the system's bounds. Returns whether it was taken.
    fn try_step(
        &mut self,
        progress: &mut Progress<'a>,
        before: &State<'a>,
        step: &Candidate<'a>,
        event: &Event,
        index: usize,
    ) -> Result<bool, String> {
        let sent = step.reaction.as_ref().map_or(&[][..], |(reaction, which)| &reaction[*which].sent);
        if self.rules.timing.is_in_ticks() && progress.state.network.len() + sent.len() > MESSAGES_MAX {
            return Ok(false);
        }
        self.rules.perform_enabled(&mut self.cache, &mut progress.state, step);
        if progress.state == *before {
            return Ok(false);
        }
        let is_within_bounds = self.is_within_bounds(&progress.state);
        if is_within_bounds == Ok(false) {
            progress.state = before.clone();
            return Ok(false);
        }
        let is_duplicate = progress.scheduler.take(event, self.rules.network.is_set());
        sent.iter().for_each(|message| progress.scheduler.send(message.digest()));
        progress.run.counts.duplicated += u64::from(is_duplicate);
        self.record(progress, step, event, index);
        is_within_bounds
    }

    fn record(&mut self, progress: &mut Progress<'a>, step: &Candidate<'a>, event: &Event, index: usize) {
        if let Some(steps) = &mut self.steps {
            steps.push(step.step.map(&|envelope| envelope.value().clone(), &|local| local.value().clone()));
        }
        let run = &mut progress.run;
        run.events += 1;
        run.digest = fold(fold(run.digest, index as u64), event.class as u64);
        if event.class == Class::Tick {
            run.time = run.time.saturating_add(self.rules.timing.unit().unwrap_or(Duration::ZERO));
        }
        let indications = step.reaction.as_ref().map(|(reaction, which)| self.cache.indications(reaction, *which));
        run.counts.indications += indications.unwrap_or(0);
        count(&mut run.counts, event);
    }
}

impl Progress<'_> {
    /// In a branching run, notes the state that `steps` have led to, which may end the branch.
    fn note_visit(&mut self, steps: &Option<Vec<ErasedStep>>) {
        let Progress { branches: Some(branches), state, run, scheduler, goals, .. } = self else { return };
        let checkpoint = || Checkpoint {
            state: state.clone(),
            time: run.time,
            goals: goals.clone(),
            delivered: scheduler.delivered.clone(),
            steps: steps.clone(),
        };
        if !branches.visit(state, checkpoint) {
            self.until_stalled = 0;
        }
    }

    fn note_novelty(&mut self) {
        let parts = self.state.processes.iter().chain([&self.state.history]);
        let known = self.seen.len();
        self.seen.extend((0..).zip(parts).map(|(place, part)| fold(part.digest(), place)));
        let is_new = self.seen.len() > known;
        self.until_stalled = if is_new { STALLED_AFTER + self.state.network.len() } else { self.until_stalled - 1 };
    }
}

fn count(counts: &mut Counts, event: &Event) {
    counts.crashes += u64::from(event.crash.is_some());
    counts.duplicated += u64::from(event.class == Class::Duplication);
    match event.class {
        Class::Delivery | Class::Duplication | Class::Lie => counts.deliveries += 1,
        Class::Request => counts.requests += 1,
        Class::Timeout => counts.timers += 1,
        Class::Recovery => counts.restarts += 1,
        Class::Loss => counts.lost += 1,
        Class::Stop | Class::Crash => counts.crashes += 1,
        Class::Partition => counts.cuts += 1,
        Class::Choice | Class::Corruption | Class::Heal | Class::Stabilization | Class::Tick => {}
    }
}
