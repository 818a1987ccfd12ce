//! The steps that are enabled in a state, and which of them must eventually happen.
//!
//! A crash inside a step is generated only where it differs from a crash before or after it: when a request or
//! indications are lost, or when messages that need no save have already left. No property may rely on the other
//! messages of a crashed process.
//!
//! A Byzantine message is delivered in the step that sends it, because its sender chooses the time anyway. The
//! signatures that it may quote depend on the history, because the network may have dropped their messages.

use super::fault::{CrashKind, Death};
use super::global::{Cells, Duty, Enabled, Standing, StateIn, Step, StepIn};
use super::limit::Limit;
use super::local::{Cause, Sort};
use super::rules::Rules;
use super::timing::Due;
use stateright::actor::Id;

/// Goes through a state and collects its steps.
struct Survey<'a, M: Cells> {
    rules: &'a Rules,
    cells: &'a mut M,
    state: &'a StateIn<M>,
    steps: &'a mut Vec<Enabled<M>>,
    /// The number of processes that are stopped, and of those that are down.
    dead: [usize; 2],
    /// The number of Byzantine processes.
    liars: usize,
    /// Whether a message is in flight that a synchronous system must deliver before time passes.
    arriving: bool,
    /// Whether a timer waits for a tick.
    waiting: bool,
    /// Whether a message or a timer comes before the next tick.
    pressing: bool,
    /// Whether steps are listed without running their handlers.
    lazy: bool,
}

impl Rules {
    /// Collects the steps that are enabled in a state.
    pub(crate) fn enabled<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, steps: &mut Vec<Enabled<M>>) {
        self.survey(cells, state, steps, false);
    }

    /// Like [`Rules::enabled`], but runs no handler. So it omits crashes during a step, and includes the duplicates and
    /// Byzantine messages that their receivers ignore, which are not enabled. Ignored deliveries must be steps.
    #[cfg(feature = "runtime")]
    pub(crate) fn candidates<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, steps: &mut Vec<Enabled<M>>) {
        assert!(self.live);
        self.survey(cells, state, steps, true);
    }

    fn survey<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, steps: &mut Vec<Enabled<M>>, lazy: bool) {
        let (dead, liars) = ([0, 0], 0);
        let (arriving, waiting, pressing) = (false, false, false);
        let mut survey = Survey { rules: self, cells, state, steps, dead, liars, arriving, waiting, pressing, lazy };
        if self.anyone_may_fail() {
            survey.count_dead();
        }
        survey.deliveries();
        survey.processes();
        survey.network_faults();
        survey.tick();
    }

    /// Returns the latest time at which the first armed timer of any process has to fire.
    pub(super) fn next_deadline<M: Cells>(&self, cells: &mut M, state: &StateIn<M>) -> u16 {
        let mut deadline = u16::MAX;
        for (id, process) in state.processes.iter().enumerate() {
            let offers = cells.offers(id, process);
            let mut place = 0;
            while let Some((_, sort)) = cells.offer(&offers, place) {
                if let Sort::Timeout(due) = sort {
                    deadline = deadline.min(due.latest);
                }
                place += 1;
            }
        }
        deadline
    }
}

impl<M: Cells> Survey<'_, M> {
    /// Adds a step in which no process reacts, or (a crash) in only one way.
    fn push(&mut self, step: StepIn<M>, duty: Duty) {
        self.steps.push(Enabled { step, duty, reaction: None });
    }

    /// Adds a step for each outcome of a reaction of process `id`. A step in which the process crashes is never due.
    fn push_outcomes(
        &mut self,
        id: usize,
        reaction: &M::Reaction,
        duty: Duty,
        step: impl Fn(Option<Death>) -> StepIn<M>,
    ) {
        let mut which = 0;
        while let Some(outcome) = self.cells.outcome(reaction, which) {
            if self.may_die(outcome.death, id) {
                let duty = if outcome.death.is_some() { Duty::Free } else { duty };
                let reaction = Some((reaction.clone(), which));
                self.steps.push(Enabled { step: step(outcome.death), duty, reaction });
            }
            which += 1;
        }
    }

    /// Returns the status of a process. One that does not exist counts as stopped.
    fn standing(&mut self, id: usize) -> Standing {
        self.state.processes.get(id).map_or(Standing::Stopped, |process| self.cells.standing(process))
    }

    fn severed(&self, from: usize, to: usize) -> bool {
        self.rules.network.severed(self.state.spent.cut, Id::from(from), Id::from(to))
    }

    fn in_step(&self) -> bool {
        self.rules.timing.in_step(self.state.spent.stable)
    }

    fn count_dead(&mut self) {
        for id in 0..self.state.processes.len() {
            match self.standing(id) {
                Standing::Stopped => self.dead[0] += 1,
                Standing::Down => self.dead[1] += 1,
                Standing::Byzantine => self.liars += 1,
                Standing::Up | Standing::Panicked => {}
            }
        }
    }

    /// Adds deliveries, and all else that may happen to messages in flight.
    fn deliveries(&mut self) {
        let network = &self.state.network;
        let spent = &self.state.spent;
        let (may_be_lost, may_be_omitted) = (self.rules.may_be_lost(spent), self.rules.may_be_omitted(spent));
        // Fairness also applies to deliveries that change nothing.
        let ignoring_is_nothing =
            !self.rules.live && !self.rules.ignoring_is_a_step(self.state.spent.stable) && !self.consumes();
        let mut last_channel = None;
        for (place, envelope) in network.iter().enumerate() {
            let channel = self.cells.ends(envelope);
            let behind_its_head = self.rules.network.fifo && last_channel == Some(channel);
            let repeated = place > 0 && network[place - 1] == *envelope;
            last_channel = Some(channel);
            if behind_its_head || (repeated && !self.rules.network.fifo) {
                continue;
            }
            let receiver = self.state.processes.get(channel.1);
            let ignores = |receiver| ignoring_is_nothing && self.cells.surely_ignores(receiver, envelope);
            if !receiver.is_some_and(ignores) {
                self.delivery(envelope, channel, self.state.aged.has(place));
            }
            if may_be_lost {
                self.push(Step::Lose(envelope.clone()), Duty::Free);
            }
            let faulty = |process| self.rules.omissions.may_strike(process);
            if may_be_omitted && (faulty(channel.0) || faulty(channel.1)) {
                self.push(Step::Omit(envelope.clone()), Duty::Free);
            }
        }
    }

    fn delivery(&mut self, envelope: &M::Envelope, (from, to): (usize, usize), is_aged: bool) {
        if self.severed(from, to) || self.standing(to) != Standing::Up {
            return;
        }
        let step = |kept| move |death| Step::Deliver { envelope: envelope.clone(), kept, death };
        if self.lazy {
            let duty = self.duty_to_deliver(from, to);
            self.note_arrival(from, duty, is_aged);
            self.push(step(false)(None), duty);
            if self.may_duplicate() {
                self.push(step(true)(None), Duty::Free);
            }
            return;
        }
        let receiver = &self.state.processes[to];
        let noticed = self.cells.notice(to, receiver, envelope);
        let ignored = noticed.is_none();
        let unnoticed = ignored && !self.rules.ignoring_is_a_step(self.state.spent.stable);
        if unnoticed && !self.rules.live && (!self.consumes() || self.cells.is_dead(to, receiver, envelope)) {
            return;
        }
        let reaction = noticed.unwrap_or_else(|| self.cells.react(to, receiver, Cause::Message(envelope)));
        let duty = if unnoticed { Duty::Free } else { self.duty_to_deliver(from, to) };
        self.note_arrival(from, duty, is_aged);
        self.push_outcomes(to, &reaction, duty, step(false));
        if self.may_duplicate() && !ignored {
            self.push_outcomes(to, &reaction, Duty::Free, step(true));
        }
    }

    fn consumes(&self) -> bool {
        self.rules.consumes_ignored() && self.cells.consumes()
    }

    fn note_arrival(&mut self, from: usize, duty: Duty, is_aged: bool) {
        self.arriving |= self.standing(from) == Standing::Up;
        self.pressing |= is_aged && duty == Duty::Due;
    }

    fn may_duplicate(&self) -> bool {
        let duplication = self.rules.network.duplication;
        matches!(duplication, Limit::Budget(_)) && duplication.allows(self.state.spent.duplications)
    }

    /// Returns whether a message has to be delivered: one from a correct process to a correct one has, unless the
    /// network may lose any number of messages.
    fn duty_to_deliver(&mut self, from: usize, to: usize) -> Duty {
        let rules = self.rules;
        let doubtful = rules.network.may_lose_all() || rules.may_omit_for_ever(from, to);
        if doubtful || self.standing(from) != Standing::Up { Duty::Free } else { Duty::Due }
    }

    fn processes(&mut self) {
        for id in 0..self.state.processes.len() {
            match self.standing(id) {
                Standing::Up => {
                    self.acts(id);
                    if self.rules.anyone_may_fail() {
                        self.crashes(id);
                    }
                }
                Standing::Down => self.acts(id),
                Standing::Byzantine => self.lies(id),
                Standing::Stopped | Standing::Panicked => {}
            }
        }
    }

    /// Adds the steps that a process takes by itself.
    fn acts(&mut self, id: usize) {
        let process = &self.state.processes[id];
        let offers = self.cells.offers(id, process);
        let mut place = 0;
        while let Some((local, sort)) = self.cells.offer(&offers, place) {
            place += 1;
            let duty = match sort {
                Sort::Timeout(due) if !self.may_fire(due) => continue,
                Sort::Recover if !self.rules.fair_recovery => Duty::Free,
                _ => Duty::Due,
            };
            let step = |death| Step::Act { process: Id::from(id), local: local.clone(), death };
            if self.lazy {
                self.push(step(None), duty);
                continue;
            }
            let reaction = self.cells.react(id, process, Cause::Local(&local));
            self.push_outcomes(id, &reaction, duty, step);
        }
    }

    fn may_fire(&mut self, due: Due) -> bool {
        if self.rules.timing.is_in_ticks() {
            self.waiting |= due.latest > 0;
            self.pressing |= due.latest == 0;
            return due.earliest == 0;
        }
        if !self.in_step() {
            return true;
        }
        !self.arriving && due.earliest <= self.rules.next_deadline(self.cells, self.state)
    }

    fn may_die(&mut self, death: Option<Death>, id: usize) -> bool {
        death.is_none_or(|death| self.may_crash(death.kind(), id))
    }

    fn may_crash(&mut self, kind: CrashKind, id: usize) -> bool {
        let spent = &self.state.spent;
        let (used, dead) = match kind {
            CrashKind::Stop => (spent.stops, self.dead[0]),
            // A process that crashes during recovery was already down.
            CrashKind::Recovery => (spent.crashes, self.dead[1] - usize::from(self.standing(id) == Standing::Down)),
        };
        let faults = self.rules.crashes(kind);
        faults.total.allows(used) && faults.at_once.is_none_or(|limit| dead < usize::from(limit))
    }

    fn crashes(&mut self, id: usize) {
        for kind in [CrashKind::Stop, CrashKind::Recovery] {
            if self.rules.crashes(kind).may_strike(id) && self.may_crash(kind, id) {
                self.push(Step::Crash(Id::from(id), kind), Duty::Free);
            }
        }
        let byzantine = &self.rules.byzantine;
        if byzantine.may_strike(id)
            && byzantine.total.allows(self.state.spent.corruptions)
            && byzantine.at_once.is_none_or(|limit| self.liars < usize::from(limit))
        {
            self.push(Step::Corrupt(Id::from(id)), Duty::Free);
        }
    }

    fn lies(&mut self, id: usize) {
        let lies = self.cells.lies(id, &self.state.history);
        for envelope in lies.iter() {
            let (from, to) = self.cells.ends(envelope);
            if self.severed(from, to) || self.standing(to) != Standing::Up {
                continue;
            }
            let process = &self.state.processes[to];
            let step = |death| Step::Lie { envelope: envelope.clone(), death };
            if self.lazy {
                self.push(step(None), Duty::Free);
            } else if let Some(reaction) = self.cells.notice(to, process, envelope) {
                self.push_outcomes(to, &reaction, Duty::Free, step);
            }
        }
    }

    /// Adds a tick, unless a message or a timer must come first. With no armed timer a tick is unnecessary: a message
    /// with a later deadline allows every behavior that one with an earlier deadline does.
    fn tick(&mut self) {
        if self.rules.timing.is_in_ticks() && self.waiting && !self.pressing {
            self.push(Step::Tick, Duty::Due);
        }
    }

    fn network_faults(&mut self) {
        let (rules, spent) = (self.rules, self.state.spent);
        match spent.cut {
            None if spent.cuts < rules.network.cuts => {
                for partition in 0..rules.network.partitions.len() {
                    self.push(Step::Cut(partition as u8), Duty::Free);
                }
            }
            None => {}
            Some(_) => {
                let duty = if rules.network.lasting { Duty::Free } else { Duty::Due };
                self.push(Step::Heal, duty);
            }
        }
        if rules.timing.is_partial() && !spent.stable {
            self.push(Step::Stabilise, Duty::Due);
        }
    }
}
