//! The Byzantine generals problem: process 0, the commander, gives an order, and all loyal generals obey the same
//! order, whatever the traitors send.
//!
//! | property | meaning |
//! | --- | --- |
//! | agreement | all loyal generals obey the same order, once |
//! | validity | if the commander is loyal, that is its order |
//! | termination | with f traitors, every loyal general obeys after f+1 rounds of messages |
//!
//! [`oral_messages`] needs more than 3f generals; with [`signed_messages`] any number will do.
//!
//! **Model**: synchronous rounds. All processes start at the same moment, a message takes less than a round, and links
//! tell the true sender. The commander takes one [`Order`], in round 0, before the rounds of messages; other requests
//! are ignored. Where no order is given, or a traitor gives several, the default value of the type stands in:
//! "retreat".
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.2, for the problem and its bound. The
//! algorithms are due to Lamport, Shostak and Pease.

#![doc(alias("Byzantine agreement", "Byzantine generals"))]

use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod oral_messages;
pub mod signed_messages;

/// Request to the commander: gives this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Order<V>(pub V);

/// Indication: the general obeys this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Obey<V>(pub V);

/// The timer that ends a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct EndOfRound;

/// Returns the id of the commander.
pub fn commander() -> Id {
    Id::from(0)
}

/// Returns the generals through whom an order has not passed yet; `None` unless its path begins with the commander, and
/// has only some of the `generals`, each once.
///
/// ```
/// use synod::generals::beyond;
/// use synod::stateright::actor::Id;
///
/// let left = |path: &[usize]| beyond(path.iter().copied().map(Id::from), 4).map(|rest| rest.len());
/// assert_eq!(left(&[0, 2]), Some(2));
/// assert_eq!([&[][..], &[1, 0], &[0, 2, 2], &[0, 4], &[0, 1_000]].map(left), [None; 5]);
/// ```
pub fn beyond(path: impl IntoIterator<Item = Id>, generals: usize) -> Option<ProcessSet> {
    let (mut path, mut rest) = (path.into_iter().peekable(), ProcessSet::all(generals));
    (path.peek() == Some(&commander()) && path.all(|general| rest.remove(general))).then_some(rest)
}
