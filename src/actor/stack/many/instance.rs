//! Instances: the actors of which a process can run one for each key.

use crate::event::Module;
use serde::{Deserialize, Serialize};

/// An event or a name that belongs to the instance of one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Keyed<K, T> {
    /// The key.
    pub key: K,
    /// The event or the name.
    pub what: T,
}

impl<K, T> Keyed<K, T> {
    /// Creates the one that belongs to the instance of `key`.
    pub fn new(key: K, what: T) -> Self {
        Keyed { key, what }
    }
}

/// An actor of which [`Many`](super::Many) can keep one for each key. `impl Instance for MyActor {}` is always right;
/// the methods save memory and writes.
pub trait Instance: Module {
    /// Returns the part of `storage` that an instance must not forget: all but the number of its starts, if it counts
    /// them, because [`stored`](Instance::stored) supplies that. `None` if nothing is left: then the instance leaves no
    /// trace.
    fn lasting(storage: Self::Storage) -> Option<Self::Storage> {
        Some(storage)
    }

    /// Returns the storage with which an instance starts that has kept `lasting`. The numbers of the starts of an
    /// instance never decrease, also when its process crashes in between; and a number is given again only if the
    /// instance was at rest once it had handled the first event after its start.
    fn stored(lasting: Option<Self::Storage>, start: u64) -> Option<Self::Storage> {
        let _ = start;
        lasting
    }

    /// Returns whether nothing is lost when an instance in this state crashes: it has no timer and no choice pending,
    /// its caller waits for nothing, and it knows nothing that it has not saved. An instance that is at rest once it
    /// has handled the first event after its start must not have named anything by the number of that start, which is
    /// given again.
    fn is_at_rest(state: &Self::State) -> bool {
        let _ = state;
        false
    }
}
