//! Dead messages: messages in flight that their receiver will always ignore.

use super::System;
use super::any::{Content, known};
use super::process::{EnvelopeOf, Process};
use crate::event::{Data, Module};
use std::cell::Cell;
use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

/// The declaration of dead messages, without the types of its system.
#[derive(Clone)]
pub(crate) struct DeadMessages {
    /// Returns whether a message is dead at a process, which must be up.
    pub is_dead: Arc<dyn Fn(&dyn Content, &dyn Content) -> bool + Send + Sync>,
    /// Whether conditions may read the messages in flight, although the dead ones are missing.
    pub is_hidden: bool,
}

impl<A: Module, H: Data> System<A, H> {
    /// Declares messages dead: their receiver ignores them, and will always ignore them.
    ///
    /// The checker drops dead messages, so that states that differ only in such messages count as one. That often
    /// shrinks a search by a factor of ten or more, and needs no declaration. The search assumes that every ignored
    /// message is dead, and validates that. If a later state of the receiver would react to a message, the search
    /// starts again, and keeps that message in the earlier states.
    ///
    /// ```
    /// use synod::broadcast::{Broadcast, uniform::Uniform};
    /// use synod::check::check;
    /// use synod::quorum::Majority;
    /// use synod::system::{Script, System};
    ///
    /// let system = System::new(vec![Uniform::<u8>::new(Majority::new(3)); 3])
    ///     .script(0, Script::at_any_time([Broadcast(7)]));
    /// check(&system).unique_states(8).verified();
    /// // An invariant that reads the messages in flight needs the dead ones too, unless they are hidden from it.
    /// let system = system.always("few messages").messages(|all| all.count() <= 4);
    /// check(&system).unique_states(38).verified();
    /// // There is only one broadcast, so a process that has delivered it ignores everything.
    /// let system = system.dead_messages(|state, _| state.delivered.values().any(|from| from.contains(0)));
    /// check(&system.hide_dead_messages()).unique_states(8).verified();
    /// ```
    ///
    /// A declaration helps where the checker infers nothing: if a property other than a `sometimes`, or a state
    /// constraint, reads the messages in flight; with more than eight [interchangeable](System::interchangeable)
    /// processes; and in random walks and swarms.
    ///
    /// `is_dead` receives the state of the receiver and the message, and its results are cached. A receiver that is
    /// down is represented by the state in which it would recover. All messages to a stopped or Byzantine process are
    /// dead.
    ///
    /// The checker validates the declaration during the search. A dropped message must be ignored (no change and no
    /// output) in the state in which it is dropped, and must be dead and ignored in every later state of its receiver,
    /// also after a restart. Otherwise the check fails with an error that shows a run.
    ///
    /// The verdicts are those of the full search, and a counterexample is a run of the original system. To keep that
    /// true:
    ///
    /// - Nothing is dropped while a budget of losses or omissions remains, because a dead message could use it up.
    /// - A declaration is an error if a property or a state constraint reads the messages in flight, unless you call
    ///   [`System::hide_dead_messages`].
    /// - The network must be unordered and asynchronous, and the system must have no liveness property and no
    ///   [normal form](System::normalize). Otherwise nothing is inferred, and a declaration is an error.
    ///
    /// For [`System::finally`], a step that only sends messages that are declared dead changes nothing. The Explorer,
    /// stateright's checkers and the simulation keep all messages.
    ///
    /// # Panics
    ///
    /// Panics if dead messages have already been declared.
    #[doc(alias = "stale", alias = "obsolete")]
    pub fn dead_messages(
        mut self,
        is_dead: impl Fn(&A::State, &EnvelopeOf<A>) -> bool + Send + Sync + 'static,
    ) -> Self {
        assert!(self.rules.dead.is_none(), "dead messages are declared twice: combine the conditions with `||`");
        let is_dead = move |process: &dyn Content, envelope: &dyn Content| {
            is_dead(known::<Process<A>>(process).state().expect("the receiver is up"), known(envelope))
        };
        self.rules.dead = Some(DeadMessages { is_dead: Arc::new(is_dead), is_hidden: false });
        self
    }

    /// Lets properties and state constraints read the messages in flight, although the checker has dropped the
    /// [dead](System::dead_messages) ones.
    ///
    /// This changes what such a property says: it is about the remaining messages only. The report lists that as an
    /// assumption. The check fails with an error if a run that it would show does not decide its property when all
    /// messages are kept.
    ///
    /// # Panics
    ///
    /// Panics if no dead messages have been declared.
    pub fn hide_dead_messages(mut self) -> Self {
        self.rules.dead.as_mut().expect("`dead_messages` must be called before `hide_dead_messages`").is_hidden = true;
        self
    }
}

impl DeadMessages {
    /// Returns the line for the report's assumptions.
    pub(super) fn describe(&self) -> String {
        let hidden = if self.is_hidden { ", and hidden from properties" } else { "" };
        format!("dead messages are dropped{hidden}")
    }
}

impl Debug for DeadMessages {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe())
    }
}

thread_local! {
    static MESSAGES_WERE_READ: Cell<bool> = const { Cell::new(false) };
}

/// Records that a condition reads the messages in flight. Its type does not show that: most conditions on the whole
/// state never read them.
#[inline]
pub(super) fn note_messages_read() {
    MESSAGES_WERE_READ.set(true);
}

/// Evaluates a condition, and also returns whether it read the messages in flight.
pub(crate) fn reads_messages<T>(evaluate: impl FnOnce() -> T) -> (T, bool) {
    MESSAGES_WERE_READ.set(false);
    let result = evaluate();
    (result, MESSAGES_WERE_READ.get())
}
