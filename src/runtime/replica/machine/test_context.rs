//! The calls with which a test stands in for the replica, on a context from [`Context::new`].

use super::context::Context;
use super::events::Batch;
use super::locks::context::Holders;
use super::memory::MemoryStateMachine;
use super::timers::Timer;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::time::Duration;

impl Context<'_> {
    /// Makes `token` the holder of the lock `name`, in a test. It replaces the former holder.
    #[must_use]
    pub fn with_lock(mut self, name: &str, token: u64) -> Self {
        if let Holders::Given(given) = &mut self.holders {
            given.tokens.insert(name.into(), token);
        }
        self
    }

    /// Lets time pass in a test, and applies the timers that become due. Returns their outputs.
    ///
    /// ```
    /// use std::time::{Duration, UNIX_EPOCH};
    /// use synod::runtime::replica::{Context, MemoryStateMachine};
    ///
    /// #[derive(serde::Serialize, serde::Deserialize)]
    /// struct Light(bool);
    ///
    /// impl MemoryStateMachine for Light {
    ///     type Command = bool;
    ///     type Output = ();
    /// #   type Query = ();
    /// #   type Answer = ();
    /// #   fn query(&self, (): ()) {}
    ///
    ///     fn apply_with(&mut self, context: &Context, is_on: bool) {
    ///         self.0 = is_on;
    ///         context.emit(is_on);
    ///         if is_on {
    ///             context.schedule::<Self>("off", Duration::from_secs(60), false).expect("a bool can be encoded");
    ///         }
    ///     }
    /// }
    ///
    /// let mut light = Light(false);
    /// let mut context = Context::new(1, 0, UNIX_EPOCH);
    /// light.apply_with(&context, true);
    /// context.advance(&mut light, Duration::from_secs(59));
    /// assert!(light.0);
    /// context.advance(&mut light, Duration::from_secs(1));
    /// assert_eq!(context.take_events::<bool>(), [true, false]);
    /// ```
    ///
    /// # Panics
    ///
    /// Panics if a timer has the command of another machine.
    pub fn advance<M: MemoryStateMachine>(&mut self, machine: &mut M, time: Duration) -> Vec<M::Output> {
        let end = self.elapsed_millis + time.as_millis() as u64;
        let mut outputs = Vec::new();
        while let Some(timer) = self.take_timer(end) {
            self.index += 1;
            self.move_to(timer.due);
            outputs.push(machine.apply_with(self, timer.command.decode().unwrap_or_else(|error| panic!("{error}"))));
        }
        self.move_to(end);
        outputs
    }

    /// Returns the events that the machine has emitted in a test, since the last call.
    ///
    /// # Panics
    ///
    /// Panics if an event could not be encoded, or has another type.
    pub fn take_events<E: Serialize + DeserializeOwned>(&mut self) -> Vec<E> {
        let mut effects = self.effects();
        if let Some(reason) = effects.lost_event.take() {
            panic!("cannot encode an event: {reason}");
        }
        let batch = Batch { version: self.version(), events: std::mem::take(&mut effects.events)[..].into() };
        batch.decode().unwrap_or_else(|error| panic!("{error}"))
    }

    /// Removes the first timer, unless it is due after `end`.
    fn take_timer(&self, end: u64) -> Option<Timer> {
        let timers = &mut self.effects().timers;
        let pending = timers.iter().filter_map(|(name, timer)| Some((timer.as_ref()?.due, name.clone())));
        let (_, name) = pending.min().filter(|(due, _)| *due <= end)?;
        timers.remove(&name)?
    }

    fn move_to(&mut self, elapsed_millis: u64) {
        self.time += Duration::from_millis(elapsed_millis - self.elapsed_millis);
        self.elapsed_millis = elapsed_millis;
    }

    /// Sets the elapsed time, and leaves the date.
    #[cfg(feature = "simulation")]
    pub(crate) fn with_elapsed(mut self, millis: u64) -> Self {
        self.elapsed_millis = millis;
        self
    }

    /// Returns the names and the tokens for which [`holds_lock`](Self::holds_lock) has returned `false`.
    #[cfg(feature = "simulation")]
    pub(crate) fn refused_locks(&self) -> Vec<(String, u64)> {
        match &self.holders {
            Holders::Given(given) => crate::runtime::env::lock(&given.refused).clone(),
            Holders::None | Holders::Table(_) => Vec::new(),
        }
    }
}
