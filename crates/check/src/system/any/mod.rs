//! Type-erased systems, so that code that works on them is compiled once.
//!
//! Code that is generic over a [`System`] is monomorphized for each actor and history type, and little code needs that.
//! A search computes each local step once and then works on interned IDs. The Explorer, stateright's checkers and
//! conformance checks spend their time elsewhere. They all take a system as [`AnySystem`], whose processes, messages
//! and histories are values behind pointers. Only the user's own code is compiled for each type: handlers, the observer
//! and properties.

mod actor;
mod behaviour;
mod cells;
mod checkers;
#[doc(hidden)]
pub mod cursor;
mod digested;
mod erase;
mod erased;
mod itf;
mod model;
mod parameters;
mod recent;
mod retrace;
mod scoped;
mod twin;
mod value;
mod web_ui;

#[cfg(feature = "runtime")]
pub use actor::AnyActor;
pub use checkers::StaterightChecker;
pub use model::{AnyState, AnyStep, AnySystem};
pub use parameters::{Parameter, ResizeError};

/// A type-erased value. Clones share the value.
#[cfg(feature = "runtime")]
pub type AnyData = value::Value;

pub(crate) use behaviour::{Behaviour, Chosen, Item, Reduced, Seen, Untyped};
pub(crate) use cells::in_words;
pub(crate) use digested::Digested;
pub(crate) use erase::{normal_form, rename, rename_value};
pub(crate) use value::{Content, Value, known};
#[cfg(feature = "runtime")]
pub(crate) use {behaviour::Claimed, scoped::Scope, scoped::in_scope, twin::typed_local, value::shared};
#[cfg(feature = "runtime")]
pub(crate) use {erase::typed_observations, twin::erased_local, twin::is_waiting};

#[cfg(doc)]
use super::System;
