//! The sans-I/O core of a process: it takes an event and returns the effects.
//!
//! Nodes, the simulation and replay all drive a [`Core`], and your own event loop can too. A `Core` performs no I/O and
//! reads no clock.
//!
//! A driver must follow four rules:
//!
//! 1. Start the process with the last durable value, or with `None` if there is none.
//! 2. Persist the saved value in a step's [`Effects`] before releasing the step's messages and indications. Messages
//!    declared to [precede the save](crate::step::MayPrecedeSave) are exempt. Several steps may be collected in a
//!    [`Batch`](super::Batch) and persisted together.
//! 3. Stop the process when a step returns an error or a handler panics, as if it had crashed before that step.
//! 4. Meet the model of the algorithm. [`link_model::missing_in`](crate::link_model::missing_in) finds one that needs
//!    better links than the driver's. A `Core` recognizes the restart of a [crash-stop](crate::crash_stop) algorithm
//!    only by a durable value.
//!
//! ```
//! use synod::consensus::{Propose, paxos::Paxos};
//! use synod::quorum::Majority;
//! use synod::runtime::Core;
//! use synod::stateright::actor::Id;
//! use synod::step::Input;
//!
//! // This variable plays the role of the acceptor's disk.
//! let mut durable = None;
//! let (mut core, effects) = Core::start(Paxos::new(Majority::new(3)), Id::from(0), 3, durable.clone())?;
//! durable = effects.saved.or(durable);
//!
//! let effects = core.react(Input::Request(Propose("milk")))?;
//! durable = effects.saved.or(durable); // Persist first, then send.
//! for (to, message) in effects.sent {
//!     println!("to {to:?}: {message:?}");
//! }
//! # let _ = durable;
//! # Ok::<(), synod::step::Misuse>(())
//! ```

use crate::crash_stop;
use crate::event::Module;
use crate::random::Random;
use crate::step::{self, Change, Effects, Input, InputOf, Misuse, Room};
use stateright::actor::Id;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// One process of actor `A`: its state, its armed timers and its pending random choices.
#[derive(Clone, Debug)]
#[doc(alias = "sans-io")]
pub struct Core<A: Module> {
    actor: Arc<A>,
    id: Id,
    n: usize,
    /// The state, which is always owned.
    state: Cow<'static, A::State>,
    /// Whether a step has begun and not succeeded: while a handler runs, and permanently if it failed.
    is_broken: bool,
    armed: BTreeSet<A::Timer>,
    choices: BTreeMap<String, Vec<A::Random>>,
    room: Room<A>,
}

impl<A: Module> Core<A> {
    /// Starts process `id` of `n`, or restarts it from its `durable` value.
    ///
    /// # Errors
    ///
    /// Returns [`Misuse`] if the actor violates its contract, and [`Misuse::Restarted`] if there is a `durable` value
    /// although the actor is or contains a [crash-stop](crate::crash_stop) algorithm.
    pub fn start(actor: A, id: Id, n: usize, durable: Option<A::Storage>) -> Result<(Self, Effects<A>), Misuse> {
        Core::sharing(Arc::new(actor), id, n, durable)
    }

    /// Starts a process like [`Core::start`], with a shared actor that the driver can reuse for a restart.
    ///
    /// # Errors
    ///
    /// See [`Core::start`].
    pub fn sharing(actor: Arc<A>, id: Id, n: usize, durable: Option<A::Storage>) -> Result<(Self, Effects<A>), Misuse> {
        if durable.is_some()
            && let Some(algorithm) = crash_stop::assumed_by(&*actor, id)
        {
            return Err(Misuse::Restarted { process: id, algorithm });
        }
        Core::allowing_restart(actor, id, n, durable)
    }

    /// Starts a process like [`Core::sharing`], and also restarts a crash-stop algorithm. This is safe only if all
    /// processes restart together, or if you have model-checked the composition with crash-recovery faults.
    ///
    /// # Errors
    ///
    /// Returns [`Misuse`] if the actor violates its contract.
    pub fn allowing_restart(
        actor: Arc<A>,
        id: Id,
        n: usize,
        durable: Option<A::Storage>,
    ) -> Result<(Self, Effects<A>), Misuse> {
        let (state, effects) = step::start(&*actor, id, n, &durable)?;
        let (armed, choices) = (BTreeSet::new(), BTreeMap::new());
        let (state, room) = (Cow::Owned(state), Room::default());
        let mut core = Core { actor, id, n, state, is_broken: false, armed, choices, room };
        core.remember(&effects.changes);
        Ok((core, effects))
    }

    /// Handles one event and returns its effects.
    ///
    /// A timeout is ignored if its timer was canceled or has already fired, so a driver may remove canceled timers
    /// lazily. A [`Random`](Input::Random) event supplies a value that the driver chose itself; most drivers call
    /// [`Core::choose`] instead.
    ///
    /// # Errors
    ///
    /// Returns [`Misuse`] if the actor violates its contract. The process must then stop.
    ///
    /// # Panics
    ///
    /// Panics if a handler panics, or if an earlier step failed or panicked.
    pub fn react(&mut self, input: InputOf<A>) -> Result<Effects<A>, Misuse> {
        let mut effects = Effects::none();
        self.react_into(input, &mut effects)?;
        Ok(effects)
    }

    /// Handles one event like [`Core::react`], and overwrites `effects`. Reusing one value saves an allocation per
    /// step.
    ///
    /// # Errors
    ///
    /// See [`Core::react`].
    ///
    /// # Panics
    ///
    /// See [`Core::react`].
    #[inline]
    pub fn react_into(&mut self, input: InputOf<A>, effects: &mut Effects<A>) -> Result<(), Misuse> {
        self.step_into(input, effects)?;
        self.remember(&effects.changes);
        Ok(())
    }

    /// The first half of [`Core::react_into`], after which the changes have to be [remembered](Core::remember). To
    /// remember thousands of timers takes a while, by which they would be late if nobody looked at the clock before.
    #[inline]
    #[doc(hidden)]
    pub fn step_into(&mut self, input: InputOf<A>, effects: &mut Effects<A>) -> Result<(), Misuse> {
        effects.clear();
        if let Input::Timeout(timer) = &input
            && !self.armed.remove(timer)
        {
            return Ok(());
        }
        assert!(!self.is_broken, "cannot continue a process after a failed step");
        self.is_broken = true;
        step::advance(&*self.actor, self.id, self.n, &mut self.state, input, effects, &mut self.room)?;
        self.is_broken = false;
        Ok(())
    }

    /// Resolves the first pending random choice uniformly, and handles it. Returns `None` if no choice is pending.
    ///
    /// Drivers call this after every step until it returns `None`, so choices resolve immediately. The model checker
    /// allows any other event to come first, so it covers this order too.
    ///
    /// # Errors
    ///
    /// See [`Core::react`].
    ///
    /// # Panics
    ///
    /// See [`Core::react`].
    pub fn choose(&mut self, random: &mut Random) -> Option<Result<Effects<A>, Misuse>> {
        self.choose_by(|_, values| random.below(values.len()))
    }

    /// Resolves a choice like [`Core::choose`], using `pick`, which receives the key and the candidate values and
    /// returns the index of one.
    ///
    /// # Errors
    ///
    /// See [`Core::react`].
    ///
    /// # Panics
    ///
    /// Panics if the index is out of bounds, and as [`Core::react`] does.
    pub fn choose_by(&mut self, pick: impl FnOnce(&str, &[A::Random]) -> usize) -> Option<Result<Effects<A>, Misuse>> {
        self.pick(pick).map(|choice| self.react(choice))
    }

    /// The first half of [`Core::choose_by`]: what is to be handled then.
    #[doc(hidden)]
    pub fn pick(&mut self, pick: impl FnOnce(&str, &[A::Random]) -> usize) -> Option<InputOf<A>> {
        let (key, mut values) = self.choices.pop_first()?;
        Some(Input::Random(values.swap_remove(pick(&key, &values))))
    }

    /// Returns the process's ID.
    pub fn id(&self) -> Id {
        self.id
    }

    /// Returns the number of processes, this one included.
    pub fn processes(&self) -> usize {
        self.n
    }

    /// Sets the number of processes to `n`.
    ///
    /// # Panics
    ///
    /// Panics if `n` is less than the current number. IDs are never reused, so the number never decreases.
    pub fn admit(&mut self, n: usize) {
        assert!(n >= self.n, "cannot reduce the number of processes from {} to {n}: IDs are never reused", self.n);
        self.n = n;
    }

    /// Returns the state of the process.
    ///
    /// # Panics
    ///
    /// Panics if an earlier step failed.
    pub fn state(&self) -> &A::State {
        assert!(!self.is_broken, "cannot read the state of a process after a failed step");
        &self.state
    }

    /// Returns the actor.
    pub fn actor(&self) -> &A {
        &self.actor
    }

    /// Returns the armed timers, in ascending order.
    pub fn armed(&self) -> impl Iterator<Item = &A::Timer> {
        self.armed.iter()
    }

    /// Returns `true` if `timer` is armed.
    pub fn is_armed(&self, timer: &A::Timer) -> bool {
        self.armed.contains(timer)
    }

    /// Returns the pending random choices: the candidate values for each key.
    pub fn choices(&self) -> &BTreeMap<String, Vec<A::Random>> {
        &self.choices
    }

    /// Applies what a step has changed of the timers and choices.
    #[inline]
    #[doc(hidden)]
    pub fn remember(&mut self, changes: &[Change<A::Timer, A::Random>]) {
        for change in changes {
            match change {
                Change::SetTimer(timer, _) => {
                    self.armed.insert(timer.clone());
                }
                Change::CancelTimer(timer) => {
                    self.armed.remove(timer);
                }
                Change::Choose(key, values) if values.is_empty() => {
                    self.choices.remove(key);
                }
                Change::Choose(key, values) => {
                    self.choices.insert(key.clone(), values.clone());
                }
            }
        }
    }
}
