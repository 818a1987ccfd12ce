//! The state and storage of a stack's two parts.
//!
//! The state shares the saved storage of both, because an actor saves all of its storage at once.

use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A timer or random choice, tagged with the part of the stack that owns it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Part<L, B> {
    /// Belongs to the layer.
    Layer(L),
    /// Belongs to the module below.
    Below(B),
}

/// The last saved value of each part of a stack.
///
/// An actor saves its whole storage at once, but a part knows only its own, so the stack keeps both. The stack's state
/// and its storage share these values without copying them.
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
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct State<L, B, S> {
    /// The state of the layer.
    pub layer: L,
    /// The state of the module below.
    pub below: B,
    /// The last saved value of each part.
    pub saved: S,
}
