//! Lets an algorithm declare the links that it assumes, so that a node refuses to run it on weaker ones.
//!
//! TCP between nodes is fair-loss: it drops messages when a connection breaks or a queue is full. An algorithm that
//! does not retransmit calls [`assume`], and a node starts it only inside `linked`, on links that [`provide`] as much.
//!
//! ```
//! use synod::link::{perfect::PerfectLinks, stubborn::StubbornLinks};
//! use synod::link_model::{Links, missing_in};
//! use synod::{mutex::central::Central, stack::linked};
//!
//! let network = Links::FAIR_LOSS;
//! let missing = Some(("central".to_string(), Links::PERFECT));
//! assert_eq!(missing_in(&Central::new(), 0.into(), network), missing);
//! assert_eq!(missing_in(&linked(Central::new(), StubbornLinks::new()), 0.into(), network), missing);
//! assert_eq!(missing_in(&linked(Central::new(), PerfectLinks::new()), 0.into(), network), None);
//! ```
//!
//! The checker ignores the declarations, because a system chooses its own network.

use crate::declaration::{Declaration, Declarations};
use stateright::actor::{Actor, Id, Out};
use std::fmt;

/// The properties of the links between processes that stay up.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Links(pub(crate) u8);

impl Links {
    /// Links that may lose, duplicate and reorder messages.
    pub const FAIR_LOSS: Links = Links(0);
    /// Links that deliver every message at least once.
    pub const LOSSLESS: Links = Links(1);
    /// Links that deliver every message at most once.
    pub const NO_DUPLICATES: Links = Links(2);
    /// Links that deliver every message exactly once.
    pub const PERFECT: Links = Links::LOSSLESS.and(Links::NO_DUPLICATES);
    /// Perfect links that deliver the messages of each sender in order.
    pub const FIFO: Links = Links::PERFECT.and(Links(4));

    /// Returns `true` if these links have all properties of `other`.
    pub const fn includes(self, other: Links) -> bool {
        self.0 & other.0 == other.0
    }

    pub(crate) const fn and(self, other: Links) -> Links {
        Links(self.0 | other.0)
    }
}

impl fmt::Display for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match *self {
            Links::FAIR_LOSS => "fair-loss links",
            Links::LOSSLESS => "links that lose no messages",
            Links::NO_DUPLICATES => "links that duplicate no messages",
            Links::PERFECT => "perfect links",
            _ => "FIFO perfect links",
        })
    }
}

impl fmt::Debug for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Declares that the algorithm with this name is incorrect on weaker links than `links`. Call it in `on_start`.
///
/// A layer calls [`Outputs::assume_links`](crate::stack::Outputs::assume_links) instead.
pub fn assume<A: Actor>(algorithm: &str, links: Links, out: &mut Out<A>) {
    Declaration::AssumesLinks(algorithm, links).send(out);
}

/// Declares that this module implements `links` on a fair-loss network. Call it in `on_start`.
///
/// A layer calls [`Outputs::provide_links`](crate::stack::Outputs::provide_links) instead.
pub fn provide<A: Actor>(links: Links, out: &mut Out<A>) {
    Declaration::ProvidesLinks(links).send(out);
}

/// Returns an algorithm in `actor` that would lack its links on `network`, and the links that it assumes.
///
/// A node checks this at its start. A [`Core`](crate::runtime::Core) cannot, because only its driver knows the network.
pub fn missing_in<A: Actor>(actor: &A, id: Id, network: Links) -> Option<(String, Links)> {
    Declarations::of(actor, id).missing_links(network).map(|(algorithm, links)| (algorithm.to_string(), links))
}
