//! The builder for properties and state constraints.
//!
//! The closure is passed in a second call, where the actor's types are known, so it needs no annotations.

use super::System;
use super::process::{EnvelopeOf, Process};
use super::property::{Each, Kind, Predicate, Property, everything, history, messages, processes};
use super::view::{Messages, Processes, View};
use crate::event::{Data, Module};
use stateright::actor::Id;

/// A property builder, returned by [`System::always`] and similar methods. Supply the condition with the method for the
/// part of the state that it reads. The less a property reads, the less often it is evaluated.
#[must_use = "a property needs a condition: call `that`, `history`, `processes`, `messages` or `everything`"]
pub struct PropertyBuilder<A: Module, H: Data> {
    system: System<A, H>,
    name: &'static str,
    /// `None` for a state constraint.
    kind: Option<Kind>,
    premise: Option<Predicate<A, H>>,
}

impl<A: Module, H: Data> PropertyBuilder<A, H> {
    pub(super) fn new(system: System<A, H>, name: &'static str, kind: Option<Kind>) -> Self {
        PropertyBuilder { system, name, kind, premise: None }
    }

    /// Restricts an `always` property to the states that satisfy `premise`, and requires that such a state exists. If
    /// none does, the property is vacuous and counts as violated.
    ///
    /// The premise and the condition are evaluated in the same state. If the condition reads a fact that the history
    /// keeps forever (such as a duplicate delivery), the premise must stay true too.
    ///
    /// A premise adds no cost if it reads the same part of the state as the condition.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::check::check;
    /// # use synod::system::{Observation, Script, System, history};
    /// let system = |script| {
    ///     System::new(vec![BestEffort::<u8>::new(2); 2])
    ///         .script(0, script)
    ///         .observing(Vec::new(), |delivered, seen| {
    ///             if let Observation::Indication { indication, .. } = seen {
    ///                 delivered.push(indication.payload);
    ///             }
    ///         })
    ///         .always("what is delivered is a 7")
    ///         .given(history(|delivered: &Vec<u8>| !delivered.is_empty()))
    ///         .history(|delivered| delivered.iter().all(|payload| *payload == 7))
    /// };
    /// check(&system(Script::at_any_time([Broadcast(7)]))).verified();
    /// // Nothing is delivered, and so the claim says nothing.
    /// let report = check(&system(Script::silent())).run();
    /// assert!(report.to_string().contains("what is delivered is a 7: vacuous, because its premise never holds"));
    /// ```
    pub fn given(self, premise: Predicate<A, H>) -> Self {
        PropertyBuilder { premise: Some(premise), ..self }
    }

    /// Sets a condition that reads only the history. This is the cheapest kind.
    pub fn history(self, test: impl Fn(&H) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(history(test))
    }

    /// Sets a condition that reads only the processes.
    pub fn processes(self, test: impl Fn(Processes<'_, A>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(processes(test))
    }

    /// Sets a condition that reads only the messages in flight.
    pub fn messages(self, test: impl Fn(Messages<'_, A>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(messages(test))
    }

    /// Sets a condition that reads the whole state. It is evaluated in every state.
    pub fn everything(self, test: impl Fn(View<'_, A, H>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(everything(test))
    }

    /// Sets the condition that `test` holds for each process, up or down.
    ///
    /// This is faster than a loop in [`processes`](Self::processes): a search skips the states in which every process
    /// has passed the test before. A state constraint gains nothing.
    pub fn each_process(self, test: impl Fn(Id, &Process<A>) -> bool + Send + Sync + 'static) -> System<A, H> {
        let mut predicate = processes(move |all: Processes<'_, A>| all.iter().all(|(id, process)| test(id, process)));
        predicate.each = Some(Each::Process);
        self.that(predicate)
    }

    /// Like [`each_process`](Self::each_process), for a test that also reads the history.
    pub fn each_process_with_history(
        self,
        test: impl Fn(Id, &Process<A>, &H) -> bool + Send + Sync + 'static,
    ) -> System<A, H> {
        let mut predicate = everything(move |view: View<'_, A, H>| {
            view.processes.iter().all(|(id, process)| test(id, process, view.history))
        });
        predicate.each = Some(Each::ProcessWithHistory);
        self.that(predicate)
    }

    /// Like [`each_process`](Self::each_process), for each ordered pair of processes. That includes each process with
    /// itself.
    pub fn each_pair(
        self,
        test: impl Fn((Id, &Process<A>), (Id, &Process<A>)) -> bool + Send + Sync + 'static,
    ) -> System<A, H> {
        let mut predicate =
            processes(move |all: Processes<'_, A>| all.iter().all(|one| all.iter().all(|other| test(one, other))));
        predicate.each = Some(Each::ProcessPair);
        self.that(predicate)
    }

    /// Sets the condition that `test` holds for each message in flight and its sender, in the sender's current state.
    ///
    /// This is faster than a loop in [`everything`](Self::everything): a search skips the states in which every such
    /// pair has passed the test before. A state constraint gains nothing.
    pub fn each_message(
        self,
        test: impl Fn(&EnvelopeOf<A>, &Process<A>) -> bool + Send + Sync + 'static,
    ) -> System<A, H> {
        let mut predicate = everything(move |view: View<'_, A, H>| {
            view.messages.iter().all(|sent| test(sent, view.processes.get(sent.from)))
        });
        predicate.each = Some(Each::Message);
        self.that(predicate)
    }

    /// Sets the condition that no key has two different values, such as two leaders of a term. `of_process` and
    /// `of_message` return the key and the value, if any, that a process or a message in flight is evidence of.
    ///
    /// This is faster than a loop in [`everything`](Self::everything): a search skips the states in which every two
    /// parts have been compared before. A state constraint gains nothing.
    pub fn one_value_per_key<K: Eq, V: Eq>(
        self,
        of_process: impl Fn(Id, &Process<A>) -> Option<(K, V)> + Send + Sync + 'static,
        of_message: impl Fn(&EnvelopeOf<A>) -> Option<(K, V)> + Send + Sync + 'static,
    ) -> System<A, H> {
        let mut predicate = everything(move |view: View<'_, A, H>| {
            let (mut entries, mut messages) = (Vec::new(), view.messages.iter());
            view.processes.iter().all(|(id, process)| insert_agreeing(&mut entries, of_process(id, process)))
                && messages.all(|sent| insert_agreeing(&mut entries, of_message(sent)))
        });
        predicate.each = Some(Each::Pair);
        self.that(predicate)
    }

    /// Sets an existing predicate as the condition.
    ///
    /// # Panics
    ///
    /// Panics if the system already has a property with this name, or if a premise was given for a kind other than
    /// `always`.
    pub fn that(self, predicate: Predicate<A, H>) -> System<A, H> {
        let PropertyBuilder { system, name, kind, premise } = self;
        match kind {
            Some(kind) => system.property(Property { premise, ..Property::new(name, kind, predicate) }),
            None => {
                assert!(premise.is_none(), "\"{name}\": `explore_while` does not accept a premise: remove `given`");
                system.cut(name, predicate)
            }
        }
    }
}

/// Adds an entry if its key is new. Returns `false` if the key has another value.
fn insert_agreeing<K: Eq, V: Eq>(entries: &mut Vec<(K, V)>, entry: Option<(K, V)>) -> bool {
    let Some((key, value)) = entry else { return true };
    if let Some((_, known)) = entries.iter().find(|(known, _)| *known == key) {
        return *known == value;
    }
    entries.push((key, value));
    true
}
