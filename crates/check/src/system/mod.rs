//! System models for model checking: actors together with their network, faults, timing and client requests.
//!
//! A [`System`] is a closed model: it contains everything that a model checker needs. [`check`](crate::check) explores
//! it exhaustively. It also implements [`stateright::Model`], so stateright's checkers and Explorer accept it.
//!
//! Paxos keeps agreement between two proposers, even if the network loses messages and a process restarts:
//!
//! ```
//! use std::collections::BTreeSet;
//! use synod::consensus::{Decide, Propose, paxos::Paxos};
//! use synod::system::{Limit, Network, Observation, Script, System};
//! use synod::{check::check, quorum::Majority};
//!
//! let system = System::new(vec![Paxos::new(Majority::new(2)); 2])
//!     .network(Network::unordered().loss(Limit::Unlimited))
//!     .crash_recovery(1)
//!     .script(0, Script::at_any_time([Propose("tea")]))
//!     .script(1, Script::at_any_time([Propose("coffee")]))
//!     .observing(BTreeSet::new(), |decided, event| {
//!         if let Observation::Indication { indication: Decide(value), .. } = event {
//!             decided.insert(*value);
//!         }
//!     })
//!     .always("agreement")
//!     .history(|decided| decided.len() <= 1)
//!     .sometimes("tea is decided")
//!     .history(|decided| decided.contains("tea"));
//! check(&system).verified();
//! ```
//!
//! # The fault model
//!
//! - **Network** ([`Network`]): unordered or FIFO, with loss, duplication, partitions and a cap on identical messages.
//! - **Process faults**: [`System::crash_stop`], [`System::crash_recovery`], [`System::omission`] and
//!   [`System::byzantine`], each with a budget and a set of affected processes.
//! - **Crashes during a step**: before the step is durable, the input is lost and only messages that [may be sent
//!   early](System::sending_early) are visible. After it, the step's last indications may be lost.
//! - **Messages from a crashed process** may still be delivered, but need not be. This models a partial broadcast
//!   without extra steps.
//! - **Timing** ([`Timing`]): asynchronous, synchronous or partially synchronous, with a budget of firings per timer.
//! - **Workload** ([`Script`]): for each process, a sequence of requests or of choices between requests.
//! - **Fairness** ([`System::fairness`]): the steps that must eventually happen, for liveness properties.
//!
//! A *budget* limits the environment: a run that has used it up continues without further faults. A *state constraint*
//! ([`System::explore_while`], called a *cut* in the API) truncates runs instead. A *filter*
//! ([`System::filter_messages`], [`System::filter_timers`], [`System::filter_requests`]) excludes some events from all
//! runs. The report lists each.
//!
//! # State reduction
//!
//! Declare processes that differ only in their IDs [interchangeable](System::interchangeable) (symmetry reduction). Use
//! a [normal form](System::normalize) to renumber values of which only the relative order matters. The checker then
//! explores one state per equivalence class, and validates the declarations during the search. It finds and drops
//! [dead messages](System::dead_messages) by itself.
//!
//! # Structure
//!
//! `local` defines the reaction of one process; `enabled` and `perform` define the steps of the system. stateright and
//! Synod's checker share this code: the former stores plain values, the latter interns them.
#![doc(alias = "model")]

mod aged;
mod any;
mod assertions;
mod caught;
mod changes;
mod claim;
mod claims;
mod clock;
mod dead;
mod defaults;
mod describe;
mod diagram;
mod effects;
mod enabled;
mod fairness;
mod fault;
mod format;
mod global;
mod happens;
mod limit;
mod local;
mod model;
mod network;
mod observe;
mod perform;
mod plain;
mod probability;
mod process;
mod property;
mod quiescence;
mod reduction;
mod restrictions;
mod rules;
mod script;
mod small_map;
mod snapshot;
#[doc(hidden)]
pub mod structure;
mod timing;
mod trace;
mod view;
pub(crate) mod words;

#[cfg(feature = "runtime")]
pub use any::{AnyActor, AnyData};
pub use any::{AnyState, AnyStep, AnySystem, Parameter, ResizeError, StaterightChecker};
pub use assertions::LocalStep;
pub use claim::PropertyBuilder;
pub use diagram::svg;
pub use fairness::{Fair, Fairness};
pub use fault::{CrashKind, Death, Faults, Lies, Spent};
pub use global::{Global, Step};
pub use limit::Limit;
pub use local::{Local, LocalOf};
pub use model::NO_PANIC;
pub use network::{Network, Partition};
pub use observe::{Observation, ObservationOf};
pub use plain::{Action, State};
pub use probability::Probability;
pub use process::{Cell, Envelope, EnvelopeOf, Life, Process};
pub use property::{Kind, Predicate, Property, Reads, everything, history, messages, processes};
pub use reduction::Parts;
pub use script::Script;
pub use small_map::SmallMap;
pub use timing::{Due, Timing};
pub use trace::{InFlight, Trace, TraceStep};
pub use view::{Messages, Processes, View};
pub use words::{Mark, readable};
#[doc(hidden)]
pub use {any::cursor, caught::catch_with_location, diagram::svg_with_roles};

pub(crate) use aged::Aged;
pub(crate) use any::{Behaviour, Chosen, Content, Digested, Item, Reduced, Seen, Untyped, in_words};
pub(crate) use caught::{caught, last_panic};
pub(crate) use dead::{DeadMessages, reads_messages};
pub(crate) use describe::counted;
pub(crate) use effects::Effects;
pub(crate) use fairness::FairAction;
pub(crate) use fault::Obituaries;
pub(crate) use format::kind as step_kind;
pub(crate) use global::{Cells, Duty, Enabled, Outlook, Standing, StateIn};
pub(crate) use local::{Cause, Outcome, Sort};
#[cfg(feature = "runtime")]
pub(crate) use plain::Plain;
pub(crate) use property::Each;
pub(crate) use reduction::Reduction;
pub(crate) use rules::Rules;
pub(crate) use timing::Tick;
pub(crate) use trace::trace;
pub(crate) use words::{EnvelopeInWords, LocalInWords, ProcessInWords, Words};
#[cfg(feature = "runtime")]
pub(crate) use {aged::MESSAGES_MAX, any::Claimed, any::Scope, any::in_scope, any::shared, any::typed_local};
#[cfg(feature = "runtime")]
pub(crate) use {any::erased_local, any::is_waiting, any::known, any::typed_observations};

use crate::event::{Data, Module};
use crate::step::MayPrecedeSave;
use stateright::actor::Id;
use std::sync::Arc;

/// A closed system model: actors, their environment, and the properties to check.
///
/// ```
/// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
/// use synod::check::check;
/// use synod::system::{Network, Observation, Script, System};
///
/// let system = System::new(vec![BestEffort::<u8>::new(2); 2])
///     .network(Network::unordered())
///     .script(0, Script::at_any_time([Broadcast(7)]))
///     .observing(0, |delivered, seen| {
///         if let Observation::Indication { .. } = seen {
///             *delivered += 1;
///         }
///     })
///     .always("delivered at most once each").history(|delivered| *delivered <= 2)
///     .finally("delivered everywhere").history(|delivered| *delivered == 2);
/// // Before the broadcast, after it (delivered to itself at once), after the other process has delivered it.
/// check(&system).unique_states(3).verified();
/// ```
pub struct System<A: Module, H: Data = ()> {
    pub(crate) rules: Rules,
    pub(crate) actors: Arc<[Arc<A>]>,
    lies: Option<Lies<A::Wire>>,
    /// Whether a Byzantine message may be sent after a history; `None` if all are always allowed.
    quotable: Option<Arc<dyn Fn(&H, &EnvelopeOf<A>) -> bool + Send + Sync>>,
    pub(crate) obituaries: Option<Obituaries<A::Wire>>,
    /// The declaration of messages that may leave before their step is durable.
    pub(crate) early: Option<Arc<MayPrecedeSave<A>>>,
    pub(crate) scripts: Vec<Script<A::Request, A::Indication>>,
    first_history: Arc<H>,
    pub(crate) observer: Arc<dyn Fn(&mut H, &ObservationOf<A>) + Send + Sync>,
    properties: Vec<Property<A, H>>,
    cuts: Vec<(&'static str, Predicate<A, H>)>,
    pub(crate) reduction: Reduction,
}

impl<A: Module> System<A> {
    /// Creates a system of `actors`, whose IDs are their indices. It has no faults, requests or properties yet.
    ///
    /// # Panics
    ///
    /// Panics if there are no actors, or more than 255.
    pub fn new(actors: impl IntoIterator<Item = A>) -> Self {
        let actors: Arc<[Arc<A>]> = actors.into_iter().map(Arc::new).collect();
        assert!(!actors.is_empty(), "a system must have at least one actor");
        assert!(actors.len() <= 255, "a system must have at most 255 actors");
        System {
            rules: Rules::new(actors.len()),
            scripts: actors.iter().map(|_| Script::silent()).collect(),
            actors,
            lies: None,
            quotable: None,
            obituaries: None,
            early: None,
            first_history: Arc::new(()),
            observer: Arc::new(|(), _| {}),
            properties: Vec::new(),
            cuts: Vec::new(),
            reduction: Reduction::None,
        }
    }

    /// Records a history, starting from `first`. `observer` receives requests, indications and crashes in order.
    ///
    /// The history is part of the state, so keep only what the properties read: recording an order that no property
    /// needs can triple the number of states.
    ///
    /// # Panics
    ///
    /// Panics if a property, a normal form or interchangeable processes have already been declared.
    pub fn observing<H: Data>(
        self,
        first: H,
        observer: impl Fn(&mut H, &ObservationOf<A>) + Send + Sync + 'static,
    ) -> System<A, H> {
        assert!(
            self.properties.is_empty() && self.cuts.is_empty(),
            "`observing` must be called before any property or `explore_while`"
        );
        assert!(
            matches!(self.reduction, Reduction::None),
            "`observing` must be called before `interchangeable` or `normalize`"
        );
        assert!(self.quotable.is_none(), "`observing` must be called before `restrict_byzantine`");
        System {
            rules: self.rules,
            actors: self.actors,
            lies: self.lies,
            quotable: None,
            obituaries: self.obituaries,
            early: self.early,
            scripts: self.scripts,
            first_history: Arc::new(first),
            observer: Arc::new(observer),
            properties: Vec::new(),
            cuts: Vec::new(),
            reduction: Reduction::None,
        }
    }
}

impl<A: Module, H: Data> System<A, H> {
    /// Sets the network. The default is unordered, without loss or duplication.
    ///
    /// # Panics
    ///
    /// Panics if the network's settings conflict (FIFO with duplication, `copies(0)`) or name a process that does not
    /// exist.
    pub fn network(mut self, network: Network) -> Self {
        network.refuse_nonsense(self.actors.len());
        self.rules.network = network;
        self.rules.explicit.network = true;
        self
    }

    /// Allows crash-stop faults: a crashed process never recovers.
    pub fn crash_stop(mut self, faults: impl Into<Faults>) -> Self {
        let stops = faults.into();
        stops.refuse_nonsense("crash-stop", self.actors.len());
        self.rules.stops = stops;
        self.rules.explicit.stops = true;
        self
    }

    /// Notifies every other process of each crash-stop fault, with a message that appears to come from the receiver
    /// itself. The message may be delayed arbitrarily, and is lost only if the network loses messages. The failure
    /// detector `Oracle` consumes these messages.
    ///
    /// `notification` builds the message from the ID of the crashed process: pass `CrashNotification`, or `|stopped|
    /// Either::First(CrashNotification(stopped))` if links run beside the detector.
    pub fn crash_notifications(self, notification: impl Fn(Id) -> A::Wire + Send + Sync + 'static) -> Self {
        System { obituaries: Some(Arc::new(notification)), ..self }
    }

    /// Allows crash-recovery faults: a process restarts from its stored state. Messages to a crashed process may be
    /// lost, so the network must have unlimited loss; the checker enforces this.
    ///
    /// Recovery is not guaranteed unless you call [`System::fair_recovery`].
    pub fn crash_recovery(mut self, faults: impl Into<Faults>) -> Self {
        let recoveries = faults.into();
        recoveries.refuse_nonsense("crash-recovery", self.actors.len());
        self.rules.recoveries = recoveries;
        self.rules.explicit.recoveries = true;
        self
    }

    /// Assumes that every crashed process eventually recovers.
    pub fn fair_recovery(mut self) -> Self {
        self.rules.fair_recovery = true;
        self
    }

    /// Allows messages to be sent before their step is durable, if `may_precede_save` [permits it](MayPrecedeSave).
    /// Pass the same predicate to the node.
    ///
    /// A process may then crash after sending the messages of a step up to the first one that must wait, and recover
    /// with the state that was durable before the step.
    ///
    /// ```
    /// # use synod::check::check;
    /// # use synod::consensus::{Propose, paxos::{Message, Paxos}};
    /// # use synod::quorum::Majority;
    /// # use synod::system::{Limit, Network, Script, System};
    /// let system = |early: fn(&Message<u8>) -> bool| {
    ///     System::new(vec![Paxos::new(Majority::new(2)); 2])
    ///         .network(Network::unordered().loss(Limit::Unlimited))
    ///         .crash_recovery(1)
    ///         .script(0, Script::at_any_time([Propose(1)]))
    ///         .sending_early(move |_, message| early(message))
    ///         .always("a promise is kept").everything(|view| {
    ///             view.messages.iter().all(|sent| match &sent.message {
    ///                 Message::Promise { ballot, .. } => view.processes.stored().any(|(id, acceptor)| {
    ///                     id == sent.from && acceptor.promised >= Some(*ballot)
    ///                 }),
    ///                 _ => true,
    ///             })
    ///         })
    /// };
    /// check(&system(|_| false)).verified();
    /// // A promise must be durable before it is sent.
    /// check(&system(|message| matches!(message, Message::Promise { .. }))).violates("a promise is kept", 2);
    /// ```
    pub fn sending_early(
        self,
        may_precede_save: impl Fn(Option<&A::Storage>, &A::Wire) -> bool + Send + Sync + 'static,
    ) -> Self {
        System { early: Some(Arc::new(may_precede_save)), ..self }
    }

    /// Allows omission faults: a process fails to send or receive individual messages.
    ///
    /// # Panics
    ///
    /// Panics if `faults` sets [`Faults::at_once`], which does not apply to omissions.
    pub fn omission(mut self, faults: impl Into<Faults>) -> Self {
        let omissions = faults.into();
        omissions.refuse_nonsense("omission", self.actors.len());
        assert!(
            omissions.at_once.is_none(),
            "omission: `at_once` does not apply, because omissions affect single messages"
        );
        self.rules.omissions = omissions;
        self.rules.explicit.omissions = true;
        self
    }

    /// Allows Byzantine faults: a Byzantine process ignores its inputs, and may send any of the given messages at any
    /// time.
    ///
    /// `lies` maps the ID of a Byzantine process to the finite list of messages that it may send, each with its
    /// receiver. It cannot forge the sender, and the checker rejects unknown receivers.
    #[doc(alias = "liars")]
    pub fn byzantine(
        mut self,
        faults: impl Into<Faults>,
        lies: impl Fn(Id) -> Vec<(Id, A::Wire)> + Send + Sync + 'static,
    ) -> Self {
        let byzantine = faults.into();
        byzantine.refuse_nonsense("Byzantine behaviour", self.actors.len());
        let n = self.actors.len();
        let lies: Lies<A::Wire> = Arc::new(move |liar| {
            let envelope = |(to, message)| {
                assert!(usize::from(to) < n, "a Byzantine message is addressed to a process that does not exist");
                Envelope { from: liar, to, message }
            };
            lies(liar).into_iter().map(envelope).collect()
        });
        self.rules.byzantine = byzantine;
        System { lies: Some(lies), ..self }
    }

    /// Restricts [Byzantine](System::byzantine) messages to those for which `allowed(history, message)` is true. Use
    /// it to model unforgeable [signatures](crate::signature): a Byzantine process can relay a correct process's
    /// signature only after that process has signed.
    pub fn restrict_byzantine(self, allowed: impl Fn(&H, &EnvelopeOf<A>) -> bool + Send + Sync + 'static) -> Self {
        System { quotable: Some(Arc::new(allowed)), ..self }
    }

    /// Sets the timing model. By default a timer may fire at any time.
    ///
    /// # Panics
    ///
    /// Panics if the unit of time is zero.
    pub fn timing(mut self, timing: Timing) -> Self {
        timing.refuse_nonsense();
        self.rules.timing = timing;
        self.rules.explicit.timing = true;
        self
    }

    /// Limits how many times each timer of each process fires in a run. Use it to bound runs that would otherwise be
    /// infinite. With a budget of 0, no process ever times out.
    pub fn firings(mut self, budget: u8) -> Self {
        self.rules.firings = budget.into();
        self.rules.explicit.firings = true;
        self
    }

    /// Sets the requests that the application makes at process `id`.
    ///
    /// # Panics
    ///
    /// Panics if the process does not exist or already has a script, or if a position of the script is empty or offers
    /// the same request twice.
    #[track_caller]
    pub fn script(self, id: usize, script: Script<A::Request, A::Indication>) -> Self {
        let is_free = self.scripts.get(id).is_none_or(|script| script.places.is_empty());
        assert!(is_free, "process {id} has two scripts: merge them, or use `replace_script` for the second");
        self.replace_script(id, script)
    }

    /// Like [`System::script`], but replaces any existing script. Use it to derive one system from another.
    ///
    /// # Panics
    ///
    /// Panics if the process does not exist, or if a position of the script is empty or offers the same request twice.
    #[track_caller]
    pub fn replace_script(mut self, id: usize, script: Script<A::Request, A::Indication>) -> Self {
        assert!(id < self.actors.len(), "a script is for process {id}, which does not exist");
        script.refuse_nonsense();
        self.scripts[id] = script;
        self
    }

    /// Declares a soak system: one with long scripts and many faults, which is simulated instead of explored.
    ///
    /// Each run injects faults for a while, and then continues without faults until the scripts are finished. By then,
    /// its `finally` and liveness properties must be satisfied. Only a fault may leave a script waiting forever. As in
    /// a system with a [liveness property](System::eventually), every loss and every delivery is a step.
    pub fn soak(mut self) -> Self {
        (self.rules.soak, self.rules.live) = (true, true);
        self
    }

    /// Returns the number of processes.
    pub fn process_count(&self) -> usize {
        self.actors.len()
    }

    #[cfg(feature = "runtime")]
    pub(crate) fn first_history(&self) -> &H {
        &self.first_history
    }

    pub(crate) fn lies(&self, liar: usize, history: &H) -> Vec<EnvelopeOf<A>> {
        let mut lies = self.lies.as_ref().map(|lies| lies(Id::from(liar))).unwrap_or_default();
        lies.retain(|lie| self.quotable.as_ref().is_none_or(|allowed| allowed(history, lie)));
        lies
    }
}

impl<A: Module, H: Data> Clone for System<A, H> {
    fn clone(&self) -> Self {
        System {
            rules: self.rules.clone(),
            actors: self.actors.clone(),
            lies: self.lies.clone(),
            quotable: self.quotable.clone(),
            obituaries: self.obituaries.clone(),
            early: self.early.clone(),
            scripts: self.scripts.clone(),
            first_history: self.first_history.clone(),
            observer: self.observer.clone(),
            properties: self.properties.clone(),
            cuts: self.cuts.clone(),
            reduction: self.reduction.clone(),
        }
    }
}
