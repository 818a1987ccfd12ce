//! Checks a system's invariants on a snapshot of running processes.

use super::System;
use super::fault::Spent;
use super::process::{Envelope, Life, Process};
use super::property::Kind;
use super::view::{Messages, Processes, View};
use crate::event::Module;
use stateright::actor::Id;

impl<A: Module> System<A> {
    /// Returns the names of the `always` properties that a snapshot violates. `recorded` gives each
    /// process's state and incoming in-flight messages, in ID order.
    ///
    /// Properties may read states and messages. A snapshot contains no storage or timers.
    ///
    /// ```
    /// use synod::broadcast::best_effort::{BestEffort, Message};
    /// use synod::stateright::actor::Id;
    /// use synod::system::System;
    ///
    /// let system = System::new(vec![BestEffort::<char>::new(2); 2])
    ///     .always("nothing is in flight").messages(|messages| messages.count() == 0);
    /// // Best-effort broadcast has no state. One message was in flight, from process 0 to process 1.
    /// let recorded = [((), vec![]), ((), vec![(Id::from(0), Message('a'))])];
    /// assert_eq!(system.violated_in_snapshot(recorded), ["nothing is in flight"]);
    /// ```
    pub fn violated_in_snapshot(
        &self,
        recorded: impl IntoIterator<Item = (A::State, Vec<(Id, A::Wire)>)>,
    ) -> Vec<&'static str> {
        let (mut processes, mut messages) = (Vec::new(), Vec::new());
        for (state, under_way) in recorded {
            let to = Id::from(processes.len());
            processes.push(Process::<A> { life: Life::Up(state), ..Process::<A>::unborn(None) });
            messages.extend(under_way.into_iter().map(|(from, message)| Envelope { from, to, message }));
        }
        let messages = Vec::from_iter(&messages);
        let view = View {
            processes: Processes(&processes.iter().collect::<Vec<_>>()),
            messages: Messages::typed(&messages),
            history: &(),
            spent: &Spent::default(),
        };
        let always = self.properties().iter().filter(|property| property.kind == Kind::Always);
        always.filter(|property| !property.predicate.holds(view)).map(|property| property.name).collect()
    }
}
