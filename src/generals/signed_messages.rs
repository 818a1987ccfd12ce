//! The signed messages algorithm SM(f) for the Byzantine generals: a general that receives a new order signs and relays
//! it. In round r an order needs r signatures, so an order that arrives in the last round was relayed by a loyal
//! general. A general that knows exactly one order obeys it.
//!
//! It shows that with signatures, a synchronous group tolerates any number of traitors.
//!
//! ```
//! use std::time::Duration;
//! use synod::generals::{Obey, Order, signed_messages::SignedMessages};
//! use synod::{by_hand::Cluster, signature::Ideal};
//!
//! let general = |id: usize| SignedMessages::new(3, 1, Duration::from_millis(100), Ideal(id.into()));
//! let mut cluster = Cluster::new((0..3).map(general).collect());
//! cluster.crash(2); // A silent traitor among three generals, which is too many for oral messages.
//! cluster.request(0, Order("attack"));
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(1), [Obey("attack")]);
//! ```
//!
//! **Guarantees**, with f traitors among any number of generals, in the [synchronous model](super) of the parent
//! module:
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
//! **Cost** with n generals: (n-1)² messages if the commander is loyal. A loyal general never relays more than two
//! orders.
//!
//! **Deviations.** Two different orders prove that the commander is a traitor, so further orders are ignored. Each
//! general signs only the order, not the preceding signatures.
//!
//! **Bad input**: a message is ignored if it is late, is forged, or has an invalid path.
//!
//! **Checked by** systems of three generals with a traitor, and four with two; conformance of its steps to
//! `tla/generals/SignedMessages.tla`, and of the indications to `tla/generals/Generals.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::signed_messages) show what it does not guarantee.

#![doc(alias("SM", "authenticated Byzantine agreement"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::generals::{EndOfRound, Obey, Order, beyond, commander};
use crate::quorum::ProcessSet;
use crate::signature::Signatures;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::marker::PhantomData;
use std::time::Duration;

/// A general that runs SM(f) with orders of type `V` and signing keys `K`.
#[derive(Clone, Debug)]
pub struct SignedMessages<V, K> {
    generals: usize,
    traitors: usize,
    round: Duration,
    keys: K,
    orders: PhantomData<fn() -> V>,
}

impl<V, K> SignedMessages<V, K> {
    /// Creates one general in a group of `generals`, of which up to `traitors` may be Byzantine. `round` is the
    /// duration of a round, and must exceed the maximum message delay.
    ///
    /// # Panics
    ///
    /// Panics if `traitors` is not less than `generals`, or if `generals` exceeds [`ProcessSet::LIMIT`].
    pub fn new(generals: usize, traitors: usize, round: Duration, keys: K) -> Self {
        assert!(
            traitors < ProcessSet::all(generals).len(),
            "the number of traitors ({traitors}) must be less than the number of generals ({generals})"
        );
        SignedMessages { generals, traitors, round, keys, orders: PhantomData }
    }
}

/// A message that carries an order and its chain of signatures.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Chain<V, S> {
    /// The order.
    pub order: V,
    /// The generals that relayed the order, starting with the commander, each with its signature.
    pub signatures: Vec<(Id, S)>,
}

/// The state of a general that has not obeyed yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State<V> {
    /// The current round.
    pub round: usize,
    /// The distinct orders received with the commander's signature; at most two.
    pub orders: BTreeSet<V>,
}

impl<V: Data + Default, K: Signatures<V>> Actor for SignedMessages<V, K> {
    type Msg = Event<Order<V>, Obey<V>, Chain<V, K::Signature>>;
    type State = Option<State<V>>;
    type Storage = ();
    type Timer = EndOfRound;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> Self::State {
        crash_stop::assume("signed_messages", out);
        out.set_timer(EndOfRound, self.round..self.round);
        Some(State::default())
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Some(State { round, orders }) = state.to_mut() else { return };
        let Chain { order, mut signatures } = match event {
            Event::Request(Order(order)) => Chain { order, signatures: Vec::new() },
            Event::Wire(chain) if id != commander() => chain,
            Event::Wire(_) | Event::Indication(_) => return,
        };
        let Some(others) = beyond(signatures.iter().map(|(signer, _)| *signer).chain([id]), self.generals) else {
            return;
        };
        let is_authentic = signatures.iter().all(|(signer, signature)| self.keys.verify(*signer, &order, signature));
        // Without this: mutants late_order_accepted, signatures_not_verified.
        if !is_authentic || signatures.len() < *round || orders.len() == 2 || !orders.insert(order.clone()) {
            return;
        }
        // Without this: mutant relays_nothing.
        if signatures.len() <= self.traitors {
            signatures.push((id, self.keys.sign(&order)));
            out.wire_all(others.iter(), &Chain { order: order.clone(), signatures });
        }
        if id == commander() {
            *state.to_mut() = None;
            out.indicate(id, Obey(order));
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, _timer: &EndOfRound, out: &mut Out<Self>) {
        let Some(State { round, mut orders }) = state.to_mut().take() else { return };
        if id == commander() || round > self.traitors {
            out.indicate(id, Obey(orders.pop_first().filter(|_| orders.is_empty()).unwrap_or_default()));
        } else {
            *state.to_mut() = Some(State { round: round + 1, orders });
            out.set_timer(EndOfRound, self.round..self.round);
        }
    }

    fn name(&self) -> String {
        "Signed messages".to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::signature::Ideal;
    use crate::step::Input;

    /// The last of four generals, of which one may be a traitor.
    fn lieutenant() -> Process<SignedMessages<u8, Ideal>> {
        Process::new(SignedMessages::new(4, 1, Duration::ZERO, Ideal(Id::from(3))), 3, 4)
    }

    fn chain(order: u8, signers: &[usize]) -> Chain<u8, (Id, u8)> {
        let signatures = signers.iter().map(|id| Id::from(*id)).map(|id| (id, Ideal(id).sign(&order)));
        Chain { order, signatures: signatures.collect() }
    }

    #[test]
    fn at_most_two_orders_are_relayed() {
        let mut general = lieutenant();
        assert_eq!([1, 2, 3].map(|order| general.receive(0, chain(order, &[0])).sent.len()), [2, 2, 0]);
    }

    #[test]
    fn one_traitor_takes_two_rounds_and_two_signatures() {
        let mut general = lieutenant();
        assert_eq!(general.receive(1, chain(7, &[0, 1])).sent, []);
        assert_eq!(
            [(); 3].map(|()| general.step(Input::Timeout(EndOfRound)).indications),
            [vec![], vec![], vec![Obey(7)]]
        );
    }
}
