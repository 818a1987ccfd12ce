//! The payload, key and value of all workloads.

use serde::{Deserialize, Serialize};
use std::cell::Cell;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

thread_local!(static TOUCHES: Cell<u64> = const { Cell::new(0) });

/// A number that counts how often it is cloned or compared.
#[derive(Debug, Eq, Serialize, Deserialize)]
pub struct Value(pub u64);

/// Returns the number of clones and comparisons that this thread has made.
pub(crate) fn touches() -> u64 {
    TOUCHES.get()
}

fn touch() {
    TOUCHES.set(TOUCHES.get() + 1);
}

impl Clone for Value {
    fn clone(&self) -> Self {
        touch();
        Value(self.0)
    }
}

impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        touch();
        self.0.cmp(&other.0)
    }
}

impl PartialOrd for Value {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash(hasher);
    }
}
