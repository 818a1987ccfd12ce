//! The methods that add safety and liveness properties to a system.

use super::System;
use super::claim::PropertyBuilder;
use super::model::NO_PANIC;
use super::probability::Probability;
use super::property::{Kind, Predicate, Property, Reads};
use crate::event::{Data, Module};

impl<A: Module, H: Data> System<A, H> {
    /// Adds an invariant: the condition must hold in every reachable state. Supply the condition through the returned
    /// [`PropertyBuilder`], and optionally a premise with [`PropertyBuilder::given`].
    #[doc(alias = "invariant", alias = "safety")]
    pub fn always(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::Always))
    }

    /// Adds the invariant "the durable state is saved": `is_saved` holds for the state and the storage of every running
    /// process. The storage is `None` before the first save.
    ///
    /// The invariant detects a missing save in the step that omits it, so the system needs no crash.
    ///
    /// ```
    /// # use synod::check::check;
    /// # use synod::consensus::{Propose, paxos::Paxos};
    /// # use synod::quorum::Majority;
    /// # use synod::system::{Script, System};
    /// let system = System::new(vec![Paxos::<u8, _>::new(Majority::new(2)); 2])
    ///     .script(0, Script::at_any_time([Propose(7)]))
    ///     .firings(0)
    ///     .durable(|state, saved| state.acceptor == saved.cloned().unwrap_or_default());
    /// check(&system).verified();
    /// ```
    pub fn durable(self, is_saved: impl Fn(&A::State, Option<&A::Storage>) -> bool + Send + Sync + 'static) -> Self {
        self.always("the durable state is saved").each_process(move |_, process| match process.state() {
            Some(state) => is_saved(state, process.storage.as_ref()),
            None => true,
        })
    }

    /// Adds a reachability property: some reachable state must satisfy the condition. Use it to show that other
    /// properties are not vacuous.
    pub fn sometimes(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::Sometimes))
    }

    /// Adds a property that must hold in every quiescent state. At least one such state must exist, or the property
    /// is [vacuous](crate::check::Vacuity) and fails. A livelock violates it too: a state from which no quiescent state
    /// is reachable without a further fault. A cycle that a run can leave without one does not; use
    /// [`System::eventually`] to require that it is left.
    ///
    /// A state is quiescent if no step changes it, apart from faults, recoveries that are not fair, and deliveries that
    /// are not guaranteed. On [fair-loss](super::Network::fair_loss) links, delivery is guaranteed for messages that
    /// are retransmitted forever.
    ///
    /// A message that its receiver ignores does not keep a state from being quiescent. Its delivery consumes it, unless
    /// duplication is unlimited, so a message that arrives too early is lost. Sending such a message is a change only
    /// if the condition of some `finally` is given the messages in flight.
    pub fn finally(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::Finally))
    }

    /// Adds a liveness property: in every fair run, the condition must eventually hold. See [`System::fairness`].
    ///
    /// In a system with any liveness property, everything that happens to a message is an explicit step. That includes
    /// unlimited loss, and the delivery of a [dead message](System::dead_messages). All properties are checked in this
    /// state space.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::check::check;
    /// # use synod::system::{Fair, Fairness, Network, Observation, Script, System};
    /// let system = |network| {
    ///     System::new(vec![BestEffort::<u8>::new(2); 2])
    ///         .network(network)
    ///         .script(0, Script::at_any_time([Broadcast(7)]))
    ///         .observing(0, |delivered, seen| *delivered += u8::from(matches!(seen, Observation::Indication { .. })))
    ///         .eventually("delivered everywhere").history(|delivered| *delivered == 2)
    /// };
    /// check(&system(Network::unordered())).verified();
    /// // The broadcast is lost and never retransmitted.
    /// check(&system(Network::unordered().fair_loss())).violates("delivered everywhere", 2);
    /// // Without fair requests, the broadcast may never be made.
    /// let silent = system(Network::unordered()).fairness(Fair::Requests, Fairness::None);
    /// check(&silent).violates("delivered everywhere", 0);
    /// ```
    #[doc(alias = "liveness")]
    pub fn eventually(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::Eventually))
    }

    /// Adds a liveness property: in every fair run, the condition must hold from some point on.
    pub fn eventually_always(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::EventuallyAlways))
    }

    /// Adds a property that, from every reachable state, some state that satisfies the condition is reachable without a
    /// further fault. Fairness plays no role: optional steps count too, such as delivering a message from a crashed
    /// process.
    pub fn always_possibly(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::AlwaysPossibly))
    }

    /// Adds a property that the condition eventually holds with probability at least `least`, under every scheduler.
    /// `(8, 9)` means 8/9. The report gives the [exact probability](crate::check::PropertyReport::probability).
    ///
    /// Only an actor's `choose_random` calls are probabilistic. Values are drawn uniformly, so one that is listed twice
    /// is twice as likely. The scheduler controls everything else: when a choice is made, which message arrives next,
    /// and which process crashes. It knows past choices but not future ones, and must be [fair](System::fairness). With
    /// [`System::eventually`], the scheduler controls the choices too.
    ///
    /// The property is undecided if a run can cycle before the condition holds, or if a state constraint truncates
    /// runs. The system must not have interchangeable processes or a normal form.
    ///
    /// ```
    /// # use std::borrow::Cow;
    /// # use synod::check::check;
    /// # use synod::event::Event;
    /// # use synod::stateright::actor::{Actor, Id, Out};
    /// # use synod::system::System;
    /// #[derive(Clone)]
    /// struct Coin;
    ///
    /// impl Actor for Coin {
    ///     type Random = bool;
    ///     // …
    /// #   type Msg = Event<(), (), ()>;
    /// #   type State = bool;
    /// #   type Storage = ();
    /// #   type Timer = ();
    /// #   fn on_msg(&self, _: Id, _: &mut Cow<bool>, _: Id, _: Self::Msg, _: &mut Out<Self>) {}
    ///
    ///     fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> bool {
    ///         out.choose_random("coin", vec![true, false]);
    ///         false
    ///     }
    ///
    ///     fn on_random(&self, _: Id, heads: &mut Cow<bool>, fell: &bool, _: &mut Out<Self>) {
    ///         *heads.to_mut() = *fell;
    ///     }
    /// }
    ///
    /// let coins = System::new([Coin, Coin]);
    /// let claimed = |probability| {
    ///     let claim = coins.clone().with_probability("one shows heads", probability);
    ///     claim.processes(|coins| coins.states().any(|(_, heads)| *heads))
    /// };
    /// let report = check(&claimed((3, 4))).verified();
    /// assert_eq!(report.property("one shows heads").probability, Some((3, 4).into()));
    /// // A shortest failing run: both show tails.
    /// check(&claimed((4, 5))).violates("one shows heads", 2);
    /// ```
    pub fn with_probability(self, name: &'static str, least: impl Into<Probability>) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, Some(Kind::WithProbability(least.into())))
    }

    /// Adds a liveness property: in every fair run, whenever `premise` holds, `conclusion` must hold then or later.
    /// Some state must satisfy the premise, or the property is [vacuous](crate::check::Vacuity) and fails.
    ///
    /// # Panics
    ///
    /// Panics if the system already has a property with this name.
    pub fn leads_to(self, name: &'static str, premise: Predicate<A, H>, conclusion: Predicate<A, H>) -> Self {
        self.property(Property::leads_to(name, premise, conclusion))
    }

    /// Adds a property.
    ///
    /// # Panics
    ///
    /// Panics if the name is already taken or is [`NO_PANIC`], if a [`Kind::LeadsTo`] property has no premise, if a
    /// kind other than that or [`Kind::Always`] has one, or if the minimum probability is 0.
    pub fn property(mut self, property: Property<A, H>) -> Self {
        assert!(
            self.properties.iter().all(|other| other.name != property.name),
            "the system has two properties named \"{}\": names must be unique",
            property.name
        );
        assert!(property.name != NO_PANIC, "the property name \"{NO_PANIC}\" is reserved: choose another name");
        let may_have_a_premise = matches!(property.kind, Kind::LeadsTo | Kind::Always);
        assert!(
            if property.premise.is_some() { may_have_a_premise } else { property.kind != Kind::LeadsTo },
            "\"{}\": `leads_to` requires a premise, `always` may have one, and no other property accepts one",
            property.name
        );
        assert!(
            property.kind != Kind::WithProbability(Probability::ZERO),
            "\"{}\": the minimum probability must be greater than 0",
            property.name
        );
        self.properties.push(property.of_every_state());
        self.adapt_rules();
        self
    }

    /// Updates the rules that depend on the properties.
    fn adapt_rules(&mut self) {
        let awaits_messages = |property: &Property<A, H>| {
            property.kind == Kind::Finally && matches!(property.predicate.reads(), Reads::Messages | Reads::Everything)
        };
        self.rules.live = self.rules.soak || self.properties.iter().any(|property| property.kind.is_liveness());
        self.rules.awaits_messages = self.properties.iter().any(awaits_messages);
    }

    /// Removes a property. Use it to derive one system from another.
    ///
    /// ```
    /// # use synod::broadcast::best_effort::BestEffort;
    /// # use synod::system::System;
    /// let system = System::new([BestEffort::<u8>::new(1)]).always("false").everything(|_| false);
    /// assert!(system.without_property("false").properties().is_empty());
    /// ```
    ///
    /// # Panics
    ///
    /// Panics if the system has no property with this name.
    pub fn without_property(mut self, name: &str) -> Self {
        let exists = self.properties.iter().any(|property| property.name == name);
        assert!(exists, "the system has no property named \"{name}\"");
        self.properties.retain(|property| property.name != name);
        self.adapt_rules();
        self
    }

    /// Adds a state constraint: only states that satisfy the condition are explored. `name` describes the constraint in
    /// the report.
    ///
    /// Unlike in TLC, a state that fails the constraint cannot violate a property. The report of a complete search
    /// counts the steps to such states, and names the invariants that are false there.
    #[doc(alias = "constraint")]
    pub fn explore_while(self, name: &'static str) -> PropertyBuilder<A, H> {
        PropertyBuilder::new(self, name, None)
    }

    pub(super) fn cut(mut self, name: &'static str, predicate: Predicate<A, H>) -> Self {
        self.cuts.push((name, predicate));
        self
    }

    /// Returns the properties, in declaration order.
    pub fn properties(&self) -> &[Property<A, H>] {
        &self.properties
    }
}
