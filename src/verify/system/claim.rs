//! Claims about a system in the making, which have a name but no condition yet.

use super::System;
use super::property::{Kind, Messages, Predicate, Processes, Property, View, everything, history, messages, processes};
use crate::event::{Data, Module};

/// A claim without its condition, as [`System::always`] and its like begin it. Each method gives the condition, for the
/// part of a state that it reads, and returns the system. The less a claim reads, the less often it is evaluated.
#[must_use = "a property needs a condition: call `that`, `history`, `processes`, `messages` or `everything`"]
pub struct Claim<A: Module, H: Data> {
    system: System<A, H>,
    name: &'static str,
    /// `None` for a cut.
    kind: Option<Kind>,
    premise: Option<Predicate<A, H>>,
}

impl<A: Module, H: Data> Claim<A, H> {
    pub(super) fn new(system: System<A, H>, name: &'static str, kind: Option<Kind>) -> Self {
        Claim { system, name, kind, premise: None }
    }

    /// Restricts the claim to the states that satisfy a premise, and claims that there is such a state: for an `always`
    /// that would hold just as well if nothing happened. The claim is vacuous, and violated, where the whole system has
    /// no such state.
    ///
    /// Premise and claim are judged in the same state. So where the claim reads a fact that a history remembers for
    /// ever (that something was done twice), the premise must stay true as well.
    ///
    /// The less the two read the better. If both read the same, the claim costs no more than one without a premise.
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
        Claim { premise: Some(premise), ..self }
    }

    /// Claims a condition on the history alone, which is the cheapest.
    pub fn history(self, test: impl Fn(&H) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(history(test))
    }

    /// Claims a condition on the processes alone.
    pub fn processes(self, test: impl Fn(Processes<'_, A>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(processes(test))
    }

    /// Claims a condition on the messages in flight alone.
    pub fn messages(self, test: impl Fn(Messages<'_, A>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(messages(test))
    }

    /// Claims a condition on the whole state, which is evaluated in every state.
    pub fn everything(self, test: impl Fn(View<'_, A, H>) -> bool + Send + Sync + 'static) -> System<A, H> {
        self.that(everything(test))
    }

    /// Claims a predicate that was made before.
    ///
    /// # Panics
    ///
    /// When the system has a property of that name already, and when a premise was given for anything but an `always`.
    pub fn that(self, predicate: Predicate<A, H>) -> System<A, H> {
        let Claim { system, name, kind, premise } = self;
        match kind {
            Some(kind) => system.property(Property { premise, ..Property::new(name, kind, predicate) }),
            None => {
                assert!(premise.is_none(), "\"{name}\": `explore_while` does not accept a premise: remove `given`");
                system.cut(name, predicate)
            }
        }
    }
}
