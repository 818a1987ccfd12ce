//! The Byzantine generals problem: process 0, the commander, gives an order, and all loyal generals obey the same
//! order, whatever the traitors send.
//!
//! Loyal generals are correct processes, and traitors are Byzantine processes.
//!
//! | property | meaning |
//! | --- | --- |
//! | agreement | all loyal generals obey the same order, and each obeys only once |
//! | validity | if the commander is loyal, all loyal generals obey the commander's order |
//! | termination | with f traitors, every loyal general obeys after f+1 rounds of messages |
//!
//! [`oral_messages`] needs more than 3f generals; [`signed_messages`] works with any number of generals.
//!
//! **Model**: synchronous rounds and authenticated links. All processes start at the same time, and every message is
//! delivered in less than one round. The commander accepts one [`Order`] in round 0, before the message rounds; other
//! requests are ignored. If no order is given, or a traitor gives conflicting orders, the generals fall back to the
//! default value of the order type ("retreat").
//!
//! In the related [`two_generals`] problem, all generals are loyal but messages may be lost.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.2, for the problem and its resilience bound.
//! The algorithms are due to Lamport, Shostak and Pease.

#![doc(alias("Byzantine agreement", "Byzantine generals"))]

use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod oral_messages;
pub mod signed_messages;
pub mod two_generals;

/// Request to the commander: issue this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Order<V>(pub V);

/// Indication: the general obeys (decides on) this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Obey<V>(pub V);

/// The timer that ends a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct EndOfRound;

/// Returns the ID of the commander.
pub fn commander() -> Id {
    Id::from(0)
}

/// Returns the generals that are not on an order's relay `path`.
///
/// Returns `None` if the path is invalid. A valid path starts with the commander and consists of distinct IDs below
/// `generals`.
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
