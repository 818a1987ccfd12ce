//! The closed system: actors, and around them the network, the faults, the clock and the applications.
//!
//! A [`System`] has everything that a checker needs: [`check`](crate::check) explores it exhaustively, and it implements
//! [`stateright::Model`], so that every stateright checker and the Explorer work on it.
//!
//! # The fault model
//!
//! | part | choices |
//! | --- | --- |
//! | network | [`Network`]: unordered or FIFO; loss, duplication, a cap on equal copies, partitions |
//! | processes | [`System::crash_stop`], [`System::crash_recovery`], [`System::omission`], [`System::byzantine`], each with a budget and the processes that it may strike |
//! | a crash inside a step | before the step is durable (its input is gone, and nothing of it is seen but what [may be sent early](System::sending_early)), or after it (its last indications may be lost) |
//! | messages of a crashed process | can still be delivered, but no property may count on it: a broadcast is cut off without extra steps |
//! | timing | [`Timing`]: asynchronous, synchronous, partially synchronous; a budget of firings for each timer |
//! | applications | [`Script`]: for each process, requests in order, or choices between requests |
//! | steps that must eventually happen | [`System::fairness`], for liveness properties |
//!
//! A *budget* belongs to the environment: a run that has used it up goes on without further faults, and is a run like
//! any other. A *cut* ([`System::explore_while`]) leaves runs unfinished. Both are repeated in the verdict.
//!
//! # States taken for one another
//!
//! Processes that differ by their names alone are declared [interchangeable](System::interchangeable). Data that matter
//! only in relation to one another are renumbered by a [normal form](System::normalise). Then the check explores one
//! state of each class. Both are claims about the system, which the check tests as it goes.
//!
//! # Structure
//!
//! `local` is the reaction of one process, `enabled` and `perform` are the steps of the system. Both exist once, for
//! stateright (cells kept as plain values) and for the engine (cells interned).

mod aged;
mod any;
mod caught;
mod claim;
mod claims;
mod clock;
mod describe;
mod diagram;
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
mod rules;
mod script;
mod small_map;
mod snapshot;
mod timing;
mod trace;
pub(crate) mod words;

#[cfg(feature = "runtime")]
pub use any::{AnyActor, AnyData};
pub use any::{AnyState, AnyStep, AnySystem, StaterightChecker};
pub use claim::Claim;
pub use diagram::svg;
pub use fairness::{Fair, Fairness};
pub use fault::{CrashKind, Death, Faults, Lies, Spent};
pub use format::readable;
pub use global::{Global, Step};
pub use limit::Limit;
pub use local::{Local, LocalOf};
pub use model::NO_PANIC;
pub use network::{Network, Partition};
pub use observe::{Observation, ObservationOf};
pub use plain::{Action, State};
pub use probability::Probability;
pub use process::{Cell, Envelope, EnvelopeOf, Life, Process};
pub use property::{
    Kind, Messages, Predicate, Processes, Property, Reads, View, everything, history, messages, processes,
};
pub use reduction::Parts;
pub use script::Script;
pub use small_map::SmallMap;
pub use timing::{Due, Timing};
pub use trace::{InFlight, Mark, Trace, TraceStep};

/// The former name of [`SmallMap`].
#[deprecated(note = "renamed to `SmallMap`")]
pub type Few<K, V> = SmallMap<K, V>;

pub(crate) use aged::Aged;
pub(crate) use any::{Behaviour, Chosen, Content, Item, Reduced, Seen, Untyped, in_words};
pub(crate) use caught::{caught, last_panic};
pub(crate) use describe::counted;
pub(crate) use fairness::FairAction;
pub(crate) use fault::Obituaries;
pub(crate) use global::{Cells, Duty, Enabled, Outlook, Standing, StateIn};
pub(crate) use local::{Cause, Outcome, Sort};
#[cfg(feature = "runtime")]
pub(crate) use plain::Plain;
pub(crate) use reduction::Reduction;
pub(crate) use rules::Rules;
pub(crate) use timing::Tick;
pub(crate) use trace::trace;
pub(crate) use words::{EnvelopeInWords, LocalInWords, Words};

use crate::event::{Data, Module};
use crate::step::MayPrecedeSave;
use stateright::actor::Id;
use std::sync::Arc;

/// A closed system: actors, all that may happen to them, and the claims about it.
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
    /// Whether a lie can be told after a history; `None` where all always can.
    quotable: Option<Arc<dyn Fn(&H, &EnvelopeOf<A>) -> bool + Send + Sync>>,
    pub(crate) obituaries: Option<Obituaries<A::Wire>>,
    /// The declaration of messages that may leave before their step is durable.
    pub(crate) early: Option<Arc<MayPrecedeSave<A>>>,
    pub(crate) scripts: Vec<Script<A::Request, A::Indication>>,
    first_history: Arc<H>,
    pub(crate) observer: Arc<dyn Fn(&mut H, &ObservationOf<A>) + Send + Sync>,
    properties: Vec<Property<A, H>>,
    cuts: Vec<(&'static str, Predicate<A, H>)>,
    pub(crate) reduction: Reduction<A, H>,
}

impl<A: Module> System<A> {
    /// Creates a system of these actors, whose ids are their places. At first it has no faults, no requests and no
    /// claims: the other methods add them.
    ///
    /// # Panics
    ///
    /// Without actors, or with more than 255.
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

    /// Keeps a history: `observer` sees requests, indications and crashes in their order, and keeps no more of them
    /// than the properties read. An order that is kept needlessly can triple the number of states.
    ///
    /// Call this method before the first property is stated.
    ///
    /// # Panics
    ///
    /// When a property, a normal form or interchangeable processes have been stated already.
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
            "`observing` must be called before `interchangeable` or `normalise`"
        );
        assert!(self.quotable.is_none(), "`observing` must be called before `restrict_byzantine` (`quoting`)");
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
    /// Sets the network between the processes. By default it is unordered, and neither loses nor duplicates messages.
    ///
    /// # Panics
    ///
    /// When the network contradicts itself (FIFO with duplication, a cap of no copies), or names a process that does not
    /// exist.
    pub fn network(mut self, network: Network) -> Self {
        network.refuse_nonsense(self.actors.len());
        self.rules.network = network;
        self
    }

    /// Lets processes crash for good.
    pub fn crash_stop(mut self, faults: impl Into<Faults>) -> Self {
        let stops = faults.into();
        stops.refuse_nonsense("crash-stop", self.actors.len());
        self.rules.stops = stops;
        self
    }

    /// Tells of each process that crashes for good: every other process gets a message, as if from itself. It takes any time, and is lost
    /// only where the network loses messages. [`Oracle`](crate::detector::oracle::Oracle) is the failure detector that hears these.
    ///
    /// `obituary` returns the message, for the id of the process that has stopped: `Obituary`, or with links beside the detector
    /// `|stopped| Either::First(Obituary(stopped))`.
    pub fn obituaries(self, obituary: impl Fn(Id) -> A::Wire + Send + Sync + 'static) -> Self {
        System { obituaries: Some(Arc::new(obituary)), ..self }
    }

    /// Lets processes crash, and recover with what they had stored. Messages to a process that crashes may be lost, so
    /// the network needs unlimited loss; this is verified when the system is checked.
    ///
    /// No property may count on a recovery, unless [`System::fair_recovery`] is called.
    pub fn crash_recovery(mut self, faults: impl Into<Faults>) -> Self {
        let recoveries = faults.into();
        recoveries.refuse_nonsense("crash-recovery", self.actors.len());
        self.rules.recoveries = recoveries;
        self
    }

    /// Promises that every crashed process eventually recovers.
    pub fn fair_recovery(mut self) -> Self {
        self.rules.fair_recovery = true;
        self
    }

    /// Lets messages leave before what their step saves is durable, where `may_precede_save` says that they
    /// [may](MayPrecedeSave): the algorithm's declaration, which a [node](crate::runtime::node::Builder::sending_early) is given
    /// too. A process may then crash when the first messages of a step have left, up to the first one that has to wait, and
    /// recover with what was durable before the step.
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
    /// // To ask for a promise commits nobody to anything; to give one does.
    /// check(&system(|message| matches!(message, Message::Promise { .. }))).violates("a promise is kept", 2);
    /// ```
    pub fn sending_early(
        self,
        may_precede_save: impl Fn(Option<&A::Storage>, &A::Wire) -> bool + Send + Sync + 'static,
    ) -> Self {
        System { early: Some(Arc::new(may_precede_save)), ..self }
    }

    /// Lets processes fail to send or to receive single messages.
    ///
    /// # Panics
    ///
    /// When `faults` limits the number of processes at the same time: an omission is over at once.
    pub fn omission(mut self, faults: impl Into<Faults>) -> Self {
        let omissions = faults.into();
        omissions.refuse_nonsense("omission", self.actors.len());
        assert!(
            omissions.at_once.is_none(),
            "omission: `at_once` does not apply, because omissions affect single messages"
        );
        self.rules.omissions = omissions;
        self
    }

    /// Lets processes turn Byzantine: from then on they send any of the `lies` at any time, and react to nothing.
    ///
    /// `lies` returns, for the id of a liar, every message that it might send, with its receiver. There must be
    /// finitely many; forged senders and unknown receivers are refused when the system is checked.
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

    /// Lets a [liar](System::byzantine) quote only what was said: a lie is told only where `was_said` holds of the history and the lie. So
    /// a lie can carry the [signature](crate::signature) of a correct process once that process has signed, and not before.
    pub fn quoting(self, was_said: impl Fn(&H, &EnvelopeOf<A>) -> bool + Send + Sync + 'static) -> Self {
        System { quotable: Some(Arc::new(was_said)), ..self }
    }

    /// Sets the meaning of timers. By default a timer may fire at any time.
    ///
    /// # Panics
    ///
    /// When the unit of time is zero.
    pub fn timing(mut self, timing: Timing) -> Self {
        timing.refuse_nonsense();
        self.rules.timing = timing;
        self
    }

    /// Limits how often each timer of each process fires in a run: for runs that would never end otherwise, and, with a
    /// budget of 0, for runs in which no process gives up waiting.
    pub fn firings(mut self, budget: u8) -> Self {
        self.rules.firings = budget.into();
        self
    }

    /// Sets the requests of the application above process `id`.
    ///
    /// # Panics
    ///
    /// When there is no such process, or when it has a script already; when a place of the script is empty or offers the same request
    /// twice.
    #[track_caller]
    pub fn script(self, id: usize, script: Script<A::Request, A::Indication>) -> Self {
        let is_free = self.scripts.get(id).is_none_or(|script| script.places.is_empty());
        assert!(is_free, "process {id} has two scripts: merge them, or use `replace_script` for the second");
        self.replace_script(id, script)
    }

    /// Replaces the script of process `id`, in a system that is derived from another. Otherwise like [`System::script`].
    ///
    /// # Panics
    ///
    /// When there is no such process, or when a place of the script is empty or offers the same request twice.
    #[track_caller]
    pub fn replace_script(mut self, id: usize, script: Script<A::Request, A::Indication>) -> Self {
        assert!(id < self.actors.len(), "a script is for process {id}, which does not exist");
        script.refuse_nonsense();
        self.scripts[id] = script;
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
        lies.retain(|lie| self.quotable.as_ref().is_none_or(|was_said| was_said(history, lie)));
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
