//! The process that a node runs, with its clock and random number generator. It takes steps and collects their effects
//! in a batch.

use super::ledger::Ledger;
use super::recovery::Recovery;
use super::throttle::{Throttle, transport_cost};
use super::timers::{Durations, Timers};
use crate::event::Module;
use crate::random::Random;
use crate::runtime::env::invariant;
use crate::runtime::record::Tape;
use crate::runtime::transport::Inbound;
use crate::step::{Change, Effects, Input, InputOf, MayPrecedeSave, Misuse};
use stateright::actor::Actor;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;
use synod_core::runtime::{Batch, Core};
use tokio::time::Instant;

/// A callback that observes the state of the process.
pub(super) type Watcher<A> = Box<dyn FnMut(&<A as Actor>::State) + Send>;

/// The declaration of messages that need not wait for the disk.
pub(super) struct Early<A: Module> {
    pub may_precede_save: Arc<MayPrecedeSave<A>>,
    /// The value that was durable before the batch.
    pub durable: Option<A::Storage>,
}

/// The sequence numbers of the messages that timers have sent.
#[derive(Default)]
pub(super) struct Timed(VecDeque<Range<u64>>);

impl Timed {
    /// Returns whether a timeout has caused this message, and forgets the messages before it.
    pub fn contains(&mut self, number: u64) -> bool {
        while self.0.front().is_some_and(|numbers| numbers.end <= number) {
            self.0.pop_front();
        }
        self.0.front().is_some_and(|numbers| numbers.start <= number)
    }
}

pub(super) struct Process<A: Module> {
    pub core: Core<A>,
    /// The effects that are not released yet.
    pub batch: Batch<A>,
    /// The messages in the batch that timeouts have caused.
    pub timed: Timed,
    /// The recording of the process, if enabled.
    pub tape: Option<Tape<A>>,
    pub recovery: Recovery,
    pub throttle: Option<Throttle<A::Wire>>,
    /// Present only in a simulation.
    pub ledger: Option<Ledger<A>>,
    early: Option<Early<A>>,
    /// Whether the steps are those of a round, which count as one.
    is_in_round: bool,
    /// The effects of the round's steps so far.
    round: Option<Effects<A>>,
    watcher: Option<Watcher<A>>,
    /// Whether some indications may be released before the batch is durable, and the watcher has not seen their state.
    unshown: bool,
    timers: Timers<A::Timer>,
    durations: Durations<A::Timer>,
    random: Random,
    /// The number of indications in this incarnation.
    indications: u64,
    /// The number of messages in this incarnation.
    messages: u64,
}

impl<A: Module> Process<A> {
    /// Creates a process that was just started, with the effects of the start.
    pub fn new(
        (core, started): (Core<A>, Effects<A>),
        tape: Option<Tape<A>>,
        early: Option<Early<A>>,
        ledger: Option<Ledger<A>>,
        durations: Durations<A::Timer>,
        random: Random,
    ) -> Self {
        let mut process = Process {
            core,
            batch: Batch::new(),
            tape,
            early,
            ledger,
            is_in_round: false,
            round: None,
            recovery: Recovery::default(),
            throttle: None,
            watcher: None,
            unshown: false,
            timers: Timers::new(),
            durations,
            random,
            indications: 0,
            messages: 0,
            timed: Timed::default(),
        };
        process.arm(&started.changes, Instant::now());
        process.gather(started);
        process
    }

    /// Shows the state of the process to `watcher` from now on.
    pub fn observe_state(self, watcher: Option<Watcher<A>>) -> Self {
        Process { watcher, ..self }
    }

    /// Handles a request or a timer.
    pub fn react(&mut self, input: InputOf<A>) -> Result<(), Misuse> {
        if let Some(tape) = &mut self.tape {
            tape.input(&input);
        }
        self.handle(input)
    }

    /// Handles a message.
    pub fn receive(&mut self, letter: Inbound<A::Wire>) -> Result<(), Misuse> {
        if let Some(tape) = &mut self.tape {
            tape.letter(&letter);
        }
        let Inbound { from, message, .. } = letter;
        self.handle(Input::Wire { from, message })
    }

    /// Lets an armed timer expire now.
    pub fn expire(&mut self, timer: A::Timer) {
        self.timers.arm(timer, Instant::now(), Duration::ZERO);
    }

    /// Moves the deadlines of all timers back by `delay`.
    pub fn postpone_timers(&mut self, delay: Duration) {
        self.timers.postpone(delay);
    }

    /// Sets the number of processes to `n`.
    pub fn admit(&mut self, n: usize) {
        if let Some(tape) = &mut self.tape {
            tape.admit(n);
        }
        self.core.admit(n);
    }

    fn handle(&mut self, input: InputOf<A>) -> Result<(), Misuse> {
        if self.unshown {
            self.show();
        }
        let mut effects = Effects::none();
        if let (Some(throttle), Input::Wire { from, message }) = (&mut self.throttle, &input) {
            let (started, from, received) = (Instant::now(), *from, transport_cost(message));
            self.core.step_into(input, &mut effects)?;
            throttle.charge(from, received + started.elapsed(), &effects);
        } else {
            self.core.step_into(input, &mut effects)?;
        }
        if !effects.changes.is_empty() {
            // All timers of a step start at the same instant, read before arming because arming thousands takes a
            // while. It is read after the handler: measured from the handler's start, they would fire too early.
            let now = Instant::now();
            self.core.remember(&effects.changes);
            self.arm(&effects.changes, now);
        }
        if self.is_in_round {
            self.add_to_round(effects);
        } else {
            self.gather(effects);
        }
        Ok(())
    }

    /// Treats the steps until [`end_round`](Self::end_round) as one, so that the messages of all may leave early.
    pub fn begin_round(&mut self) {
        invariant!(self.tape.is_none(), "a recording has the effects of each step");
        self.is_in_round = true;
    }

    fn add_to_round(&mut self, effects: Effects<A>) {
        let Some(round) = &mut self.round else {
            self.round = Some(effects);
            return;
        };
        round.saved = effects.saved.or(round.saved.take());
        round.sent.extend(effects.sent);
        round.indications.extend(effects.indications);
        // The batch still counts the step.
        self.batch.add(Effects::none());
    }

    pub fn end_round(&mut self) {
        self.is_in_round = false;
        if let Some(effects) = self.round.take() {
            self.gather(effects);
        }
    }

    /// Resolves the pending random choices, and any that they cause, until the batch has `limit` steps.
    pub fn choose(&mut self, limit: usize) -> Result<(), Misuse> {
        while self.batch.steps() < limit
            && let Some(choice) = self.pick()
        {
            self.handle(choice)?;
        }
        Ok(())
    }

    /// Resolves the first pending choice.
    fn pick(&mut self) -> Option<InputOf<A>> {
        let Process { core, tape, random, .. } = self;
        if core.choices().is_empty() {
            return None;
        }
        core.pick(|key, values| {
            let place = random.below(values.len());
            if let Some(tape) = tape {
                tape.choice(key, place, &values[place]);
            }
            place
        })
    }

    /// Fires the next timer, if one is due.
    pub fn fire(&mut self, now: Instant) -> Result<bool, Misuse> {
        let Some(timer) = self.timers.due(now) else { return Ok(false) };
        let first = self.messages;
        self.react(Input::Timeout(timer))?;
        if first < self.messages {
            self.timed.0.push_back(first..self.messages);
        }
        Ok(true)
    }

    /// Returns the earliest deadline of a timer or a deferred message.
    pub fn deadline(&self) -> Option<Instant> {
        self.timers.next().into_iter().chain(self.throttle.as_ref().and_then(Throttle::deadline)).min()
    }

    /// Returns the number of armed timers.
    pub fn timers(&self) -> usize {
        self.timers.len()
    }

    /// Returns the number of the next indication that the process will make.
    pub fn indications(&self) -> u64 {
        self.indications + self.round.as_ref().map_or(0, |round| round.indications.len() as u64)
    }

    /// Applies the timer changes. Durations count from `now`.
    fn arm(&mut self, changes: &[Change<A::Timer, A::Random>], now: Instant) {
        for change in changes {
            match change {
                Change::SetTimer(timer, nominal) => {
                    let lasts = self.durations.draw(timer, nominal.clone(), &mut self.random);
                    self.timers.arm(timer.clone(), now, lasts);
                }
                Change::CancelTimer(timer) => self.timers.disarm(timer),
                // The core keeps the choices.
                Change::Choose(key, _) => self.recovery.note(key),
            }
        }
    }

    fn gather(&mut self, effects: Effects<A>) {
        if let Some(tape) = &mut self.tape {
            tape.effects(&effects);
        }
        if let Some(ledger) = &mut self.ledger {
            ledger.record_step(&effects);
        }
        self.indications += effects.indications.len() as u64;
        self.messages += effects.sent.len() as u64;
        let tells = !effects.indications.is_empty();
        match &self.early {
            Some(early) => self.batch.add_declared(effects, early.durable.as_ref(), &*early.may_precede_save),
            None => self.batch.add(effects),
        }
        self.unshown |= tells && self.batch.saved().is_none();
    }

    /// Passes the state of the process to the watcher. All of the state must be durable.
    pub fn show(&mut self) {
        invariant!(self.ledger.as_ref().is_none_or(Ledger::is_durable), "the watcher sees a state before its save");
        self.unshown = false;
        if let Some(watcher) = &mut self.watcher {
            watcher(self.core.state());
        }
    }

    /// Checks the process between two batches, when this many messages and indications have left.
    pub fn check_invariants(&self, sent: u64, indicated: u64) {
        invariant!(
            self.timers.are_exactly(self.core.armed()),
            "the node's timers are not those that the actor has set"
        );
        invariant!(
            self.ledger.as_ref().is_none_or(|ledger| ledger.is_durable() && ledger.is_released()),
            "a save or an output of the last batch was forgotten"
        );
        invariant!(sent == self.messages, "{sent} of {} messages are numbered", self.messages);
        invariant!(indicated == self.indications, "{indicated} of {} indications are numbered", self.indications);
    }

    /// Notes that the batch is durable.
    pub fn is_durable(&mut self) {
        if let (Some(early), Some(saved)) = (&mut self.early, self.batch.saved()) {
            early.durable = Some(saved.clone());
        }
    }
}
