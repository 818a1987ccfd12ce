//! What is claimed of a system: of its states, and of its whole runs.

use super::System;
use super::claim::Claim;
use super::model::NO_PANIC;
use super::probability::Probability;
use super::property::{Kind, Predicate, Property};
use crate::event::{Data, Module};

impl<A: Module, H: Data> System<A, H> {
    /// Claims that a condition holds in every reachable state. The methods of [`Claim`] give the condition. With a
    /// premise ([`Claim::given`]), it is claimed only of the states that satisfy the premise, and there must be one.
    pub fn always(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::Always))
    }

    /// Claims that some reachable state satisfies a condition: that the events which the other properties are about do
    /// happen.
    pub fn sometimes(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::Sometimes))
    }

    /// Claims that a condition holds in every quiescent state, and that there is one.
    ///
    /// A state is quiescent when no step changes anything, except faults, recoveries that are not fair, and deliveries
    /// on which no property may count. (On [fair-loss](super::Network::fair_loss) links, properties may count on messages that
    /// are sent again and again.)
    pub fn finally(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::Finally))
    }

    /// Claims that in every fair run a condition holds eventually. [`System::fairness`] defines fair runs.
    ///
    /// In a system with a liveness property (this one or one of the four below) every fate of a message is a step:
    /// unlimited loss too, and a delivery that the receiver ignores, which consumes the message (on a network that is a
    /// set, it stays). All properties are judged in that state space.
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
    /// // The broadcast is made once, and lost; then nothing has to happen any more.
    /// check(&system(Network::unordered().fair_loss())).violates("delivered everywhere", 2);
    /// // Nobody has to broadcast at all.
    /// let silent = system(Network::unordered()).fairness(Fair::Requests, Fairness::None);
    /// check(&silent).violates("delivered everywhere", 0);
    /// ```
    pub fn eventually(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::Eventually))
    }

    /// Claims that in every fair run a condition holds from some moment on.
    pub fn eventually_always(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::EventuallyAlways))
    }

    /// Claims that from every reachable state a state is reachable that satisfies a condition. That needs no fairness:
    /// a run may always take the steps that it may leave out. (So messages of a process that stopped can arrive as long
    /// as they are in flight.)
    pub fn always_possibly(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::AlwaysPossibly))
    }

    /// Claims that a condition holds eventually with this probability at least, whatever the scheduler does. `(8, 9)` is
    /// 8/9. The report tells the [exact probability](crate::check::PropertyReport::probability) that was found.
    ///
    /// Only random choices (`choose_random` of an actor) have probabilities: each value of a choice is as likely as any
    /// other, and one that is given twice is twice as likely. All else is up to the scheduler: when a choice is made, which
    /// message arrives next, who crashes. It has seen all choices that were made, and knows nothing of others. It has to be
    /// [fair](System::fairness). ([`System::eventually`] lets the scheduler make the choices too.)
    ///
    /// Runs have to end, or to satisfy the condition: where one may go round in a circle before, the claim is left open. So
    /// it is where a cut leaves runs unfinished. Each state stands for itself: a system with this claim has no
    /// interchangeable processes and no normal form.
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
    /// // A shortest run in which it does not come to pass: both show tails.
    /// check(&claimed((4, 5))).violates("one shows heads", 2);
    /// ```
    pub fn with_probability(self, name: &'static str, least: impl Into<Probability>) -> Claim<A, H> {
        Claim::new(self, name, Some(Kind::WithProbability(least.into())))
    }

    /// Claims that in every fair run, whenever `premise` holds, `conclusion` holds then or later.
    ///
    /// # Panics
    ///
    /// When the system has a property of that name already.
    pub fn leads_to(self, name: &'static str, premise: Predicate<A, H>, conclusion: Predicate<A, H>) -> Self {
        self.property(Property::leads_to(name, premise, conclusion))
    }

    /// States a property.
    ///
    /// # Panics
    ///
    /// When there is one of that name already, or the name is [`NO_PANIC`], a property that every system has. When it
    /// is of kind [`Kind::LeadsTo`] and has no premise; when it has one and is neither of that kind nor an `always`. When it
    /// claims a probability of 0, which says nothing.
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
        self.rules.live |= property.kind.is_liveness();
        self.properties.push(property.of_every_state());
        self
    }

    /// Removes a property, for a system that is built on one with more claims than are wanted.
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
    /// When the system has no property of that name.
    pub fn without_property(mut self, name: &str) -> Self {
        let stated = self.properties.len();
        self.properties.retain(|property| property.name != name);
        assert!(self.properties.len() < stated, "the system has no property named \"{name}\"");
        self.rules.live = self.properties.iter().any(|property| property.kind.is_liveness());
        self
    }

    /// Cuts the state space: explores only states that satisfy a condition. `name` says what is left out, and stands in
    /// the verdict.
    pub fn explore_while(self, name: &'static str) -> Claim<A, H> {
        Claim::new(self, name, None)
    }

    pub(super) fn cut(mut self, name: &'static str, predicate: Predicate<A, H>) -> Self {
        self.cuts.push((name, predicate));
        self
    }

    /// Returns the properties, in the order in which they were stated.
    pub fn properties(&self) -> &[Property<A, H>] {
        &self.properties
    }

    pub(crate) fn cuts(&self) -> &[(&'static str, Predicate<A, H>)] {
        &self.cuts
    }
}
