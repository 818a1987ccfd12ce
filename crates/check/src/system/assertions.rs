//! Assertions about single steps of a process.

use super::System;
use super::any::Value;
use super::local::{Cause, Local, LocalOf};
use super::process::{EnvelopeOf, Process};
use crate::event::{Data, Module};
use crate::step::{Change, Effects};
use stateright::actor::Id;
use std::any::Any;
use std::fmt;
use std::marker::PhantomData;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

/// One step of a process: its input, its outputs, and its state before and after. See [`System::assert_steps`].
pub struct LocalStep<'a, A> {
    parts: &'a Parts<'a>,
    actor: PhantomData<fn() -> A>,
}

/// The values of a step, which have either the actor's types or their erased form.
struct Parts<'a> {
    process: Id,
    before: Option<&'a dyn Any>,
    after: &'a dyn Any,
    stored: Option<&'a dyn Any>,
    saved: Option<&'a dyn Any>,
    request: Option<&'a dyn Any>,
    message: Option<(Id, &'a dyn Any)>,
    indications: Vec<&'a dyn Any>,
    sent: Vec<(Id, &'a dyn Any)>,
    timeout: Option<&'a dyn Any>,
    /// The timers that were pending, and then what happens to timers in the step, in order.
    timers: Vec<(&'a dyn Any, TimerStatus<'a>)>,
}

#[derive(Clone, Copy)]
enum TimerStatus<'a> {
    Pending,
    Set(&'a Range<Duration>),
    Stopped,
}

impl<'a> Parts<'a> {
    fn status(&self, is_wanted: &dyn Fn(&dyn Any) -> bool) -> TimerStatus<'a> {
        self.timers.iter().rfind(|(timer, _)| is_wanted(*timer)).map_or(TimerStatus::Stopped, |(_, status)| *status)
    }
}

pub(super) fn typed<T: Any>(mut value: &dyn Any) -> &T {
    // The replay of a failure erases a system that may already be erased.
    loop {
        if let Some(typed) = value.downcast_ref() {
            return typed;
        }
        value = (**value.downcast_ref::<Value>().expect("a value is either typed or erased")).typed();
    }
}

impl<'a, A: Module> LocalStep<'a, A> {
    /// Returns the process that takes the step.
    pub fn process(&self) -> Id {
        self.parts.process
    }

    /// Returns the state before the step, or `None` if the process starts or recovers in it.
    pub fn before(&self) -> Option<&'a A::State> {
        self.parts.before.map(typed)
    }

    /// Returns the state after the step.
    pub fn after(&self) -> &'a A::State {
        typed(self.parts.after)
    }

    /// Returns the storage before the step.
    pub fn stored(&self) -> Option<&'a A::Storage> {
        self.parts.stored.map(typed)
    }

    /// Returns what the step saves, if anything.
    pub fn saved(&self) -> Option<&'a A::Storage> {
        self.parts.saved.map(typed)
    }

    /// Returns the request that the step handles, if any.
    pub fn request(&self) -> Option<&'a A::Request> {
        self.parts.request.map(typed)
    }

    /// Returns the message that the step handles, if any, with its sender.
    pub fn message(&self) -> Option<(Id, &'a A::Wire)> {
        self.parts.message.map(|(from, message)| (from, typed(message)))
    }

    /// Returns the step's indications, in order.
    pub fn indications(&self) -> impl Iterator<Item = &'a A::Indication> + use<'a, A> {
        self.parts.indications.iter().map(|indication| typed(*indication))
    }

    /// Returns the messages that the step sends to other processes, each with its receiver.
    pub fn sent(&self) -> impl Iterator<Item = (Id, &'a A::Wire)> + use<'a, A> {
        self.parts.sent.iter().map(|(to, message)| (*to, typed(*message)))
    }

    /// Returns the timer whose expiry the step handles, if any.
    pub fn timeout(&self) -> Option<&'a A::Timer> {
        self.parts.timeout.map(typed)
    }

    /// Returns the duration with which the step starts or restarts `timer`, unless it then cancels it.
    pub fn timer_set(&self, timer: &A::Timer) -> Option<&'a Range<Duration>> {
        if let TimerStatus::Set(range) = self.status(timer) { Some(range) } else { None }
    }

    /// Returns `true` if `timer` is pending after the step.
    pub fn is_timer_pending(&self, timer: &A::Timer) -> bool {
        !matches!(self.status(timer), TimerStatus::Stopped)
    }

    fn status(&self, timer: &A::Timer) -> TimerStatus<'a> {
        self.parts.status(&|other| typed::<A::Timer>(other) == timer)
    }
}

#[derive(Clone, Default)]
pub(crate) struct Assertions(Vec<Arc<dyn Fn(&Parts<'_>) + Send + Sync>>);

impl fmt::Debug for Assertions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} assertions", self.0.len())
    }
}

impl Assertions {
    /// Runs all assertions on a step of `process`. `after` is `None` if the state has not changed.
    pub(super) fn run<A: Module>(
        &self,
        id: Id,
        process: &Process<A>,
        cause: Cause<&EnvelopeOf<A>, &LocalOf<A>>,
        after: Option<&A::State>,
        effects: &Effects<A>,
    ) {
        let (before, stored) = (process.state(), process.storage.as_ref());
        let Some(after) = after.or(before).filter(|_| !self.0.is_empty()) else { return };
        let timeout = if let Cause::Local(Local::Timeout(timer)) = cause { Some(timer as &dyn Any) } else { None };
        let mut timers = Vec::from_iter(process.timers.iter().map(|(timer, _)| (timer as _, TimerStatus::Pending)));
        timers.extend(timeout.map(|timer| (timer, TimerStatus::Stopped)));
        for change in &effects.changes {
            match change {
                Change::SetTimer(timer, range) => timers.push((timer, TimerStatus::Set(range))),
                Change::CancelTimer(timer) => timers.push((timer, TimerStatus::Stopped)),
                Change::Choose(..) => {}
            }
        }
        let parts = Parts {
            process: id,
            timeout,
            timers,
            before: before.map(|state| state as _),
            after,
            stored: stored.map(|storage| storage as _),
            saved: effects.saved.as_ref().map(|storage| storage as _),
            request: if let Cause::Local(Local::Request(request)) = cause { Some(request) } else { None },
            message: if let Cause::Message(sent) = cause { Some((sent.from, &sent.message)) } else { None },
            indications: effects.indications.iter().map(|indication| indication as _).collect(),
            sent: effects.sent.iter().map(|(to, message)| (*to, message as _)).collect(),
        };
        self.0.iter().for_each(|assertion| assertion(&parts));
    }
}

impl<A: Module, H: Data> System<A, H> {
    /// Calls `assertion` after each step of a process. Its panic is reported like a handler's, with a counterexample.
    ///
    /// Use it for what no single state shows: that a value never decreases, that a response is true when it is given,
    /// or that a heartbeat restarts a timer. It adds no states. The timed runs of a simulation do not call it.
    ///
    /// ```
    /// # use synod::check::check;
    /// # use synod::consensus::{Propose, paxos::Paxos};
    /// # use synod::quorum::Majority;
    /// # use synod::system::{Script, System};
    /// let system = System::new(vec![Paxos::<u8, _>::new(Majority::new(2)); 2])
    ///     .script(0, Script::at_any_time([Propose(7)]))
    ///     .sometimes("a decision").processes(|all| all.states().any(|(_, state)| state.decided.is_some()))
    ///     .assert_steps(|step| {
    ///         let Some(before) = step.before() else { return };
    ///         assert!(before.acceptor.promised <= step.after().acceptor.promised, "a promise must never decrease");
    ///     });
    /// check(&system).verified();
    /// ```
    #[doc(alias = "action property", alias = "transition invariant")]
    pub fn assert_steps(mut self, assertion: impl Fn(&LocalStep<'_, A>) + Send + Sync + 'static) -> Self {
        self.rules.assertions.0.push(Arc::new(move |parts| assertion(&LocalStep { parts, actor: PhantomData })));
        self
    }
}
