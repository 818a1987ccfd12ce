//! The two parts of a stack, and what it keeps of them.

use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A timer or a random choice, of the layer or of the module below: equal names of the two parts are kept apart.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Part<L, B> {
    /// The layer's own.
    Layer(L),
    /// The module's below.
    Below(B),
}

/// The values that the two parts have saved last.
///
/// An actor saves all that it has at once, and a part saves only for itself; so the stack keeps both. The values are
/// shared, not copied: a stack's state and its storage hold the same ones.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Saved<L, B> {
    /// The value that the layer has saved, if any.
    pub layer: Option<Arc<L>>,
    /// The value that the module below has saved, if any.
    pub below: Option<Arc<B>>,
}

impl<L, B> Default for Saved<L, B> {
    fn default() -> Self {
        Saved { layer: None, below: None }
    }
}

/// The state of a stack: the states of its parts, and the values that they have saved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<L, B, S> {
    /// The state of the layer.
    pub layer: L,
    /// The state of the module below.
    pub below: B,
    /// The durable values of the two parts.
    pub saved: S,
}
