//! The effect of each step on a state.
//!
//! An ignored delivery consumes its message. Otherwise the message would be delivered again when the receiver is ready,
//! which would hide that it arrived too early.
//!
//! Crash notifications are messages from each receiver to itself, so they need no step or fairness condition.

use super::aged::Aged;
use super::fault::{CrashKind, Death, Spent};
use super::global::{Cells, Enabled, Global, Standing, StateIn, Step, StepIn};
use super::local::{Cause, Sort};
use super::rules::Rules;
use super::timing::{Due, Tick};

impl Rules {
    /// Returns the state in which every run begins.
    pub(crate) fn initial<M: Cells>(&self, cells: &mut M) -> StateIn<M> {
        let unborn = cells.unborn();
        let mut state = Global {
            processes: vec![unborn; self.processes],
            network: Vec::new(),
            aged: Aged::default(),
            history: cells.first_history(),
            spent: Spent::default(),
        };
        for envelope in cells.first_messages() {
            self.send(cells, &mut state, envelope);
        }
        for id in 0..self.processes {
            let process = state.processes[id].clone();
            let born = cells.react(id, &process, Cause::Start);
            self.settle(cells, &mut state, id, &born, 0);
        }
        cells.drop_dead_messages(&mut state);
        state
    }

    /// Performs a step that is enabled in `state`, which becomes the next state.
    pub(crate) fn perform<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, step: &StepIn<M>) {
        let reaction = self.reaction(cells, state, step);
        let reaction = reaction.as_ref().map(|(reaction, which)| (reaction, *which));
        self.perform_with(cells, state, step, reaction);
        cells.drop_dead_messages(state);
    }

    /// Performs a step that was found enabled in `state`, which becomes the next state.
    pub(crate) fn perform_enabled<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, enabled: &Enabled<M>) {
        match &enabled.reaction {
            Some((reaction, which)) => {
                self.perform_with(cells, state, &enabled.step, Some((reaction, *which)));
                cells.drop_dead_messages(state);
            }
            None => self.perform(cells, state, &enabled.step),
        }
    }

    /// Returns the reaction of the process that takes a step, and the number of the outcome that the step is.
    pub(crate) fn reaction<M: Cells>(
        &self,
        cells: &mut M,
        state: &StateIn<M>,
        step: &StepIn<M>,
    ) -> Option<(M::Reaction, usize)> {
        let (id, cause, death) = match step {
            Step::Deliver { envelope, death, .. } | Step::Lie { envelope, death } => {
                (cells.ends(envelope).1, Cause::Message(envelope), *death)
            }
            Step::Act { process, local, death } => (usize::from(*process), Cause::Local(local), *death),
            Step::Crash(process, kind) => (usize::from(*process), Cause::Crash(*kind), None),
            Step::Corrupt(process) => (usize::from(*process), Cause::Corrupt, None),
            Step::Lose(_) | Step::Omit(_) | Step::Cut(_) | Step::Heal | Step::Stabilise | Step::Tick => return None,
        };
        let reaction = cells.react(id, &state.processes[id], cause);
        // A crash between two steps has only one outcome.
        let is_it = |which: &usize| cells.outcome(&reaction, *which).is_none_or(|outcome| outcome.death == death);
        let which = (0..).find(is_it).expect("the numbers do not end");
        Some((reaction, which))
    }

    /// Returns the process to which a step is confined, in a system with [local steps](Rules::has_local_steps).
    ///
    /// Successive steps that are confined to different processes can be swapped, unless one sends the message that the
    /// other receives or loses. The resulting states differ at most in their histories.
    pub(crate) fn confined_to<M: Cells>(
        &self,
        cells: &mut M,
        state: &StateIn<M>,
        step: &StepIn<M>,
        sent: &[M::Envelope],
    ) -> Option<usize> {
        let id = match step {
            Step::Deliver { envelope, .. } | Step::Lose(envelope) | Step::Omit(envelope) => cells.ends(envelope).1,
            Step::Act { process, .. } | Step::Crash(process, _) => usize::from(*process),
            Step::Lie { .. } | Step::Corrupt(_) | Step::Cut(_) | Step::Heal | Step::Stabilise | Step::Tick => {
                return None;
            }
        };
        // A recovery can allow another process to crash.
        let is_up = cells.standing(state.processes.get(id)?) == Standing::Up;
        // Crash notifications queue up in the channels of other processes.
        let shares_channel = self.network.fifo && sent.iter().any(|envelope| cells.ends(envelope).0 != id);
        (is_up && !shares_channel).then_some(id)
    }

    fn perform_with<M: Cells>(
        &self,
        cells: &mut M,
        state: &mut StateIn<M>,
        step: &StepIn<M>,
        reaction: Option<(&M::Reaction, usize)>,
    ) {
        match step {
            Step::Deliver { envelope, kept, death } => {
                let to = cells.ends(envelope).1;
                if *kept {
                    state.spent.duplications = self.network.duplication.spend(state.spent.duplications);
                } else if !self.network.is_set() {
                    self.take(cells, state, envelope);
                }
                self.settle_step(cells, state, to, reaction, *death);
            }
            Step::Lie { envelope, death } => {
                let to = cells.ends(envelope).1;
                self.forget_what_it_overtakes(cells, state, envelope);
                self.settle_step(cells, state, to, reaction, *death);
            }
            Step::Act { process, death, .. } => self.act(cells, state, step, usize::from(*process), reaction, *death),
            Step::Lose(envelope) => {
                self.take(cells, state, envelope);
                state.spent.losses = self.network.loss.spend(state.spent.losses);
            }
            Step::Omit(envelope) => {
                self.take(cells, state, envelope);
                state.spent.omissions = self.omissions.total.spend(state.spent.omissions);
            }
            Step::Crash(process, kind) => {
                let id = usize::from(*process);
                self.settle_step(cells, state, id, reaction, None);
                self.bury(cells, state, id, *kind);
            }
            Step::Corrupt(process) => {
                let id = usize::from(*process);
                self.settle_step(cells, state, id, reaction, None);
                state.spent.corruptions = self.byzantine.total.spend(state.spent.corruptions);
                self.forget_messages_to(cells, state, id);
            }
            Step::Cut(partition) => {
                state.spent.cuts += 1;
                state.spent.cut = Some(*partition);
            }
            Step::Heal => state.spent.cut = None,
            Step::Stabilise => {
                state.spent.stable = true;
                if !self.timing.is_in_ticks() {
                    self.pass_time(cells, state, Tick::Loosen);
                }
            }
            Step::Tick => self.tick(cells, state),
        }
    }

    fn act<M: Cells>(
        &self,
        cells: &mut M,
        state: &mut StateIn<M>,
        step: &StepIn<M>,
        id: usize,
        reaction: Option<(&M::Reaction, usize)>,
        death: Option<Death>,
    ) {
        let Some(tick) = self.time_until(cells, state, step) else {
            return self.settle_step(cells, state, id, reaction, death);
        };
        self.forget_messages_of_the_dead(cells, state);
        self.pass_time(cells, state, tick);
        // The process reacts in its present state, after time has passed for its other timers.
        let reaction = self.reaction(cells, state, step);
        self.settle_step(cells, state, id, reaction.as_ref().map(|(reaction, which)| (reaction, *which)), death);
    }

    /// Applies the outcome of a step of process `id` to the state, including its crash if it crashes.
    fn settle_step<M: Cells>(
        &self,
        cells: &mut M,
        state: &mut StateIn<M>,
        id: usize,
        reaction: Option<(&M::Reaction, usize)>,
        death: Option<Death>,
    ) {
        let (reaction, which) = reaction.expect("a process reacts in each of its steps");
        self.settle(cells, state, id, reaction, which);
        if let Some(death) = death {
            self.bury(cells, state, id, death.kind());
        }
    }

    /// Puts an outcome of a reaction of process `id` into the state.
    fn settle<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, id: usize, reaction: &M::Reaction, which: usize) {
        let outcome = cells.outcome(reaction, which).expect("a step that is performed was enabled");
        state.processes[id] = outcome.process;
        match cells.observe(&state.history, reaction, which) {
            Some(history) => state.history = history,
            None => state.spent.observer_panicked = true,
        }
        let mut place = 0;
        while let Some(envelope) = cells.sent(reaction, which, place) {
            self.send(cells, state, envelope);
            place += 1;
        }
    }

    pub(crate) fn send<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, envelope: M::Envelope) {
        let network = &mut state.network;
        if self.network.is_set() {
            if let Err(place) = network.binary_search(&envelope) {
                network.insert(place, envelope);
            }
            return;
        }
        let channel = cells.ends(&envelope);
        // A message to a process that does not exist stays in flight.
        let receiver = state.processes.get(channel.1).map(|process| cells.standing(process));
        if matches!(receiver, Some(Standing::Stopped | Standing::Byzantine)) {
            return;
        }
        if let Some(copies) = self.network.copies {
            let equal = network.iter().filter(|other| **other == envelope).count();
            if equal >= usize::from(copies) {
                return;
            }
        }
        let place = if self.network.fifo {
            network.partition_point(|other| cells.ends(other) <= channel)
        } else {
            place_behind(network, |other| *other <= envelope)
        };
        state.insert_message(place, envelope);
    }

    /// Takes one copy of a message out of flight.
    pub(crate) fn take<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, envelope: &M::Envelope) {
        let network = &state.network;
        let place = if self.network.fifo {
            let channel = cells.ends(envelope);
            network.partition_point(|other| cells.ends(other) < channel)
        } else {
            place_behind(network, |other| other < envelope)
        };
        assert!(network[place] == *envelope, "a message that is taken is in flight");
        state.remove_message(place);
    }

    pub(crate) fn bury<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, id: usize, kind: CrashKind) {
        let limit = self.crashes(kind).total;
        match kind {
            CrashKind::Stop => {
                state.spent.stops = limit.spend(state.spent.stops);
                self.forget_messages_to(cells, state, id);
            }
            CrashKind::Recovery => state.spent.crashes = limit.spend(state.spent.crashes),
        }
    }

    /// Removes the messages to a process that will never receive them. On a network that is a set they stay, without
    /// effect: a set only grows.
    fn forget_messages_to<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, id: usize) {
        if !self.network.is_set() {
            state.retain_messages(|envelope, _| cells.ends(envelope).1 != id);
        }
    }

    /// Removes a Byzantine sender's earlier messages from a FIFO channel, where they cannot arrive after `lie`.
    fn forget_what_it_overtakes<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, lie: &M::Envelope) {
        if self.network.fifo {
            let channel = cells.ends(lie);
            state.retain_messages(|envelope, _| cells.ends(envelope) != channel);
        }
    }

    /// In a synchronous system, removes the messages from and to crashed processes: one that has not arrived when time
    /// passes never will.
    fn forget_messages_of_the_dead<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>) {
        let processes = &state.processes;
        state.network.retain(|envelope| {
            let (from, to) = cells.ends(envelope);
            [from, to].iter().all(|id| cells.standing(&processes[*id]) == Standing::Up)
        });
    }

    /// Advances time by one unit. Messages sent before the last tick that need not arrive are dropped, unless a
    /// partition delays them.
    fn tick<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>) {
        if self.timing.bounds_messages(state.spent.stable) {
            let cut = state.spent.cut;
            state.retain_messages(|envelope, is_aged| {
                let (from, to) = cells.ends(envelope);
                !is_aged || self.network.severed(cut, from.into(), to.into())
            });
            state.age_messages();
        }
        self.pass_time(cells, state, Tick::Elapse { least: 1, most: 1 });
    }

    fn pass_time<M: Cells>(&self, cells: &mut M, state: &mut StateIn<M>, tick: Tick) {
        for process in &mut state.processes {
            *process = cells.tick(process, tick);
        }
    }

    /// Returns the time that passes until a step is taken: in a synchronous system, until a timer fires.
    pub(super) fn time_until<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, step: &StepIn<M>) -> Option<Tick> {
        let Step::Act { process, local, .. } = step else { return None };
        if !self.timing.in_step(state.spent.stable) {
            return None;
        }
        let due = self.timer_of(cells, state, usize::from(*process), local)?;
        Some(Tick::Elapse { least: due.earliest, most: self.next_deadline(cells, state) })
    }

    fn timer_of<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, id: usize, local: &M::Local) -> Option<Due> {
        let offers = cells.offers(id, &state.processes[id]);
        let mut all = (0..).map_while(|place| cells.offer(&offers, place));
        all.find_map(|(offered, sort)| match sort {
            Sort::Timeout(due) if offered == *local => Some(due),
            _ => None,
        })
    }
}

/// Returns the index after all smaller elements of a sorted list. For a few numbers a linear scan is faster than a
/// binary search, whose branches cannot be predicted.
fn place_behind<E>(network: &[E], is_smaller: impl Fn(&E) -> bool) -> usize {
    const FEW: usize = 64;
    if size_of::<E>() == size_of::<u32>() && network.len() <= FEW {
        network.iter().filter(|other| is_smaller(other)).count()
    } else {
        network.partition_point(is_smaller)
    }
}
