//! Restrictions: named limits on the messages that arrive, the timers that fire and the requests that are made.

use super::System;
use super::assertions::typed;
use crate::event::{Data, Module};
use crate::step::{Change, Effects};
use stateright::actor::Id;
use std::any::Any;
use std::fmt;
use std::sync::Arc;

/// The restrictions of a system, without its types.
#[derive(Clone, Default)]
pub(crate) struct Restrictions {
    pub descriptions: Vec<String>,
    messages: Vec<Arc<dyn Fn(usize, usize, &dyn Any) -> bool + Send + Sync>>,
    timers: Vec<Arc<dyn Fn(usize, &dyn Any) -> bool + Send + Sync>>,
    requests: Vec<Arc<dyn Fn(usize, &dyn Any, &dyn Any) -> bool + Send + Sync>>,
}

impl Restrictions {
    pub fn has_filters(&self) -> bool {
        !self.messages.is_empty() || !self.timers.is_empty() || !self.requests.is_empty()
    }

    /// Returns whether the application may make a request while `process` is in `state`.
    pub(super) fn allows_request(&self, process: usize, state: &dyn Any, request: &dyn Any) -> bool {
        self.requests.iter().all(|is_made| is_made(process, state, request))
    }

    /// Removes the outputs of a step of `process` that a filter excludes.
    pub(super) fn filter<A: Module>(&self, process: Id, effects: &mut Effects<A>) {
        if !self.has_filters() {
            return;
        }
        effects.sent.retain(|(to, message)| {
            *to == process || self.messages.iter().all(|arrives| arrives(process.into(), (*to).into(), message))
        });
        effects.changes.retain(|change| match change {
            Change::SetTimer(timer, _) => self.timers.iter().all(|fires| fires(process.into(), timer)),
            Change::CancelTimer(_) | Change::Choose(..) => true,
        });
    }
}

impl fmt::Debug for Restrictions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.descriptions.fmt(f)
    }
}

impl<A: Module, H: Data> System<A, H> {
    /// Drops each message for which `arrives(sender, receiver, message)` is false, when it is sent. Use it to reach a
    /// deep scenario with few states. Reports list `description` as a restriction.
    ///
    /// Properties and [step assertions](System::assert_steps) never see a dropped message. The filter does not apply to
    /// a process's messages to itself, or to the [listed messages](System::byzantine) of a Byzantine process. A
    /// simulation of a filtered system has no timed runs.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::check::check;
    /// # use synod::system::{Script, System};
    /// let system = System::new(vec![BestEffort::<u8>::new(3); 3])
    ///     .script(0, Script::at_any_time([Broadcast(7)]))
    ///     .filter_messages("no message reaches process 2", |_, receiver, _| receiver != 2);
    /// let report = check(&system).unique_states(3).verified();
    /// assert!(report.to_string().contains("restriction: no message reaches process 2"));
    /// ```
    pub fn filter_messages(
        mut self,
        description: &str,
        arrives: impl Fn(usize, usize, &A::Wire) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.rules.restrictions.messages.push(Arc::new(move |from, to, message| arrives(from, to, typed(message))));
        self.restriction(description)
    }

    /// Never starts a timer for which `fires(process, timer)` is false. See [`System::filter_messages`].
    pub fn filter_timers(
        mut self,
        description: &str,
        fires: impl Fn(usize, &A::Timer) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.rules.restrictions.timers.push(Arc::new(move |process, timer| fires(process, typed(timer))));
        self.restriction(description)
    }

    /// Lets a script make a request only while `is_made(process, state, request)` is true. Use it for a guard such as
    /// "only at the primary", which saves the states in which a request has been refused. Reports list `description` as
    /// a restriction.
    ///
    /// The script waits until the guard allows its next request, so a state may be quiescent before the script ends. A
    /// simulation of a filtered system has no timed runs.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, uniform::Uniform};
    /// # use synod::{check::check, quorum::Majority};
    /// # use synod::system::{Script, System};
    /// let system = System::new(vec![Uniform::<u8>::new(Majority::new(2)); 2])
    ///     .script(0, Script::at_any_time([Broadcast(7)]))
    ///     .script(1, Script::at_any_time([Broadcast(8)]))
    ///     .always("process 0 broadcasts first")
    ///     .processes(|all| all.get(0.into()).asked >= all.get(1.into()).asked);
    /// check(&system).violates("process 0 broadcasts first", 1);
    /// let replying = system.filter_requests("process 1 only replies", |process, state, _| {
    ///     process == 0 || state.delivered.values().any(|from| from.contains(0))
    /// });
    /// check(&replying).verified();
    /// ```
    #[doc(alias = "guard")]
    pub fn filter_requests(
        mut self,
        description: &str,
        is_made: impl Fn(usize, &A::State, &A::Request) -> bool + Send + Sync + 'static,
    ) -> Self {
        let requests = &mut self.rules.restrictions.requests;
        requests.push(Arc::new(move |process, state, request| is_made(process, typed(state), typed(request))));
        self.restriction(description)
    }

    /// Makes reports list a restriction that is built into the system's actors, such as a simulated application that
    /// never suspects a live process. It changes no behavior.
    pub fn restriction(mut self, description: &str) -> Self {
        self.rules.restrictions.descriptions.push(description.to_string());
        self
    }
}
