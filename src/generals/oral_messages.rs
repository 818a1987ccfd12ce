//! The oral messages algorithm OM(f) for the Byzantine generals: for f rounds, each general relays what it has received
//! and from whom. It then takes the majority of the reports about each general, from the longest paths back to the
//! commander.
//!
//! It shows how a small synchronous group reaches Byzantine agreement without signatures.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::generals::{Obey, Order, oral_messages::OralMessages};
//!
//! let mut cluster = Cluster::new(vec![OralMessages::new(4, 1, Duration::from_millis(100))?; 4]);
//! cluster.crash(3); // One of four generals may be a traitor. This one is silent.
//! cluster.request(0, Order("attack"));
//! cluster.run_for(Duration::from_secs(1));
//! assert!((1..3).all(|id| cluster.indications(id) == [Obey("attack")]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**, with f traitors among more than 3f generals, in the [synchronous model](super) of the parent module:
//!
//! - `agreement`: all loyal generals obey the same order, and each obeys only once.
//! - `validity`: if the commander is loyal, all loyal generals obey the commander's order.
//! - `termination`: every loyal general obeys after f+1 rounds of messages.
//!
//! **Faults**: crash, Byzantine, reordering.
//!
//! **Source**: Lamport, Shostak and Pease, as cited in Kleppmann, *Distributed Systems* (Cambridge 2021/22), section
//! 2.2.
//!
//! **Cost** with n generals: (n-1) + (n-1)(n-2) + … messages, with f+1 terms: 9 for four generals, 156 for seven.
//!
//! **Deviations.** A report is relayed as soon as it arrives, not at the end of its round. A missing report counts as
//! the default order.
//!
//! **Bad input**: the constructor returns an error if there are too many traitors for the number of generals. A report
//! is ignored if it is late, is a duplicate, or has an invalid path.
//!
//! **Checked by** systems of three and four generals with one traitor; a test of seven with two traitors that
//! send random orders; conformance of its steps to `tla/generals/OralMessages.tla`, and of the indications to
//! `tla/generals/Generals.tla`; the harness `proofs/generals/oral_messages.rs`; and mutation testing.
//! [Counterexamples](crate::counterexamples::oral_messages) show what it does not guarantee.

#![doc(alias("OM", "exponential information gathering"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::generals::{EndOfRound, Obey, Order, beyond, commander};
use crate::quorum::{Byzantine, QuorumError};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::time::Duration;

/// A general that runs OM(f) with orders of type `V`.
#[derive(Clone, Debug)]
pub struct OralMessages<V> {
    generals: usize,
    traitors: usize,
    round: Duration,
    orders: PhantomData<fn() -> V>,
}

impl<V> OralMessages<V> {
    /// Creates one general in a group of `generals`, of which up to `traitors` may be Byzantine. `round` is the
    /// duration of a round, and must exceed the maximum message delay.
    ///
    /// # Errors
    ///
    /// Returns an error unless `generals > 3 * traitors`.
    pub fn new(generals: usize, traitors: usize, round: Duration) -> Result<Self, QuorumError> {
        Byzantine::new(generals, traitors).map(|_| OralMessages { generals, traitors, round, orders: PhantomData })
    }
}

/// A message that relays an order which the sender has received.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Report<V> {
    /// The generals that relayed the order to the sender, starting with the commander.
    pub path: Vec<Id>,
    /// The order.
    pub order: V,
}

/// The state of a general that has not obeyed yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State<V> {
    /// The current round.
    pub round: usize,
    /// The order received along each relay path.
    pub heard: BTreeMap<Vec<Id>, V>,
}

impl<V: Data + Default> Actor for OralMessages<V> {
    type Msg = Event<Order<V>, Obey<V>, Report<V>>;
    type State = Option<State<V>>;
    type Storage = ();
    type Timer = EndOfRound;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> Self::State {
        crash_stop::assume("oral_messages", out);
        out.set_timer(EndOfRound, self.round..self.round);
        Some(State::default())
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Some(State { round, heard }) = state.to_mut() else { return };
        let (path, order) = match event {
            Event::Request(Order(order)) => (Vec::new(), order),
            Event::Wire(Report { path, order }) => ([path, vec![from]].concat(), order),
            Event::Indication(_) => return,
        };
        let Some(others) = beyond(path.iter().copied().chain([id]), self.generals) else { return };
        // Without this: mutant late_order_accepted.
        if !(*round..=self.traitors + 1).contains(&path.len()) || heard.contains_key(&path) {
            return;
        }
        heard.insert(path.clone(), order.clone());
        // Without this: mutant relays_nothing.
        if path.len() <= self.traitors {
            out.wire_all(others.iter(), &Report { path, order: order.clone() });
        }
        if id == commander() {
            *state.to_mut() = None;
            out.indicate(id, Obey(order));
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, _timer: &EndOfRound, out: &mut Out<Self>) {
        let Some(State { round, heard }) = state.to_mut().take() else { return };
        if id == commander() || round > self.traitors {
            out.indicate(id, Obey(self.believed(id, &heard, &[commander()])));
        } else {
            *state.to_mut() = Some(State { round: round + 1, heard });
            out.set_timer(EndOfRound, self.round..self.round);
        }
    }

    fn name(&self) -> String {
        "Oral messages".to_string()
    }
}

impl<V: Data + Default> OralMessages<V> {
    /// Returns the order that general `id` attributes to the last general on `path`: the majority of the order that it
    /// received directly and, recursively, those that it attributes to each of the other generals.
    fn believed(&self, id: Id, heard: &BTreeMap<Vec<Id>, V>, path: &[Id]) -> V {
        let mut orders = vec![heard.get(path).cloned().unwrap_or_default()];
        if path.len() <= self.traitors {
            let others = beyond(path.iter().copied().chain([id]), self.generals).unwrap_or_default();
            orders.extend(others.iter().map(|other| self.believed(id, heard, &[path, &[other]].concat())));
        }
        majority(&orders).cloned().unwrap_or_default()
    }
}

/// Returns the order that more than half of `orders` equal. Public for the harness.
#[doc(hidden)]
pub fn majority<V: PartialEq>(orders: &[V]) -> Option<&V> {
    orders.iter().find(|order| 2 * orders.iter().filter(|other| other == order).count() > orders.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use crate::step::{Input, react};

    /// Runs seven generals, whose commander orders 1. `forge` may alter each order that a general sends. Returns the
    /// obeyed orders and the number of messages.
    fn seven(mut forge: impl FnMut(usize, u8) -> u8) -> (Vec<u8>, usize) {
        let general = OralMessages::new(7, 2, Duration::from_secs(1)).unwrap();
        let (mut states, mut obeyed, mut messages) = (vec![Some(State::default()); 7], vec![u8::MAX; 7], 0);
        let mut inputs: Vec<_> = (0..4 * 7).map(|turn| (turn % 7, Input::Timeout(EndOfRound))).collect();
        inputs.push((0, Input::Request(Order(1))));
        while let Some((at, input)) = inputs.pop() {
            let (state, effects) = react(&general, Id::from(at), 7, &states[at], input).unwrap();
            state.into_iter().for_each(|state| states[at] = state);
            effects.indications.into_iter().for_each(|Obey(order)| obeyed[at] = order);
            messages += effects.sent.len();
            for (to, Report { path, order }) in effects.sent {
                let message = Report { path, order: forge(at, order) };
                inputs.push((usize::from(to), Input::Wire { from: Id::from(at), message }));
            }
        }
        (obeyed, messages)
    }

    #[test]
    fn seven_generals_agree_despite_two_traitors_sending_random_orders() {
        assert_eq!(seven(|_, order| order), (vec![1; 7], 156));
        for seed in 0..300 {
            let mut random = Random::new(seed);
            let traitors = [random.below(2), random.below(7)];
            let (obeyed, _) =
                seven(|sender, order| if traitors.contains(&sender) { random.below(2) as u8 } else { order });
            let loyal: Vec<_> =
                (0..7).filter(|general| !traitors.contains(general)).map(|general| obeyed[general]).collect();
            assert!(loyal.iter().all(|order| *order == loyal[0]), "seed {seed}: {obeyed:?}, traitors {traitors:?}");
        }
    }

    #[test]
    fn only_the_first_report_of_a_path_counts_and_only_in_its_round() {
        use crate::{by_hand::Process, step::Input};

        let general = || Process::new(OralMessages::<u8>::new(4, 1, Duration::ZERO).unwrap(), 3, 4);
        let report = |path: &[usize], order| Report { path: path.iter().copied().map(Id::from).collect(), order };
        let mut timely = general();
        assert_eq!([1, 2].map(|order| timely.receive(0, report(&[], order)).sent.len()), [2, 0]);
        timely.receive(2, report(&[0, 1], 3));
        assert_eq!(timely.state.unwrap().heard, [(vec![commander()], 1)].into());
        let mut late = general();
        (0..2).for_each(|_| drop(late.step(Input::Timeout(EndOfRound))));
        assert_eq!(late.receive(0, report(&[], 1)).sent, []);
    }
}
