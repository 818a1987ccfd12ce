//! Values with cached digests. A checker hashes every state that it reaches, and most parts of a state are unchanged
//! from its predecessor.

use super::behaviour::Untyped;
use super::value::Value;
use crate::system::global::Global;
use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A [`Value`] with its hash.
#[derive(Clone)]
pub(crate) struct Digested {
    pub value: Value,
    digest: u64,
}

/// A state, of which the parts are [`Digested`].
pub(crate) type Kept = Global<Digested, Digested, Digested>;

impl Kept {
    /// Returns the same state in plain values.
    pub fn untyped(&self) -> Untyped {
        Global {
            processes: values(&self.processes),
            network: values(&self.network),
            aged: self.aged,
            history: self.history.value.clone(),
            spent: self.spent,
        }
    }
}

pub(super) fn values(all: &[Digested]) -> Vec<Value> {
    all.iter().map(|digested| digested.value.clone()).collect()
}

impl From<Value> for Digested {
    fn from(value: Value) -> Self {
        Digested { digest: value.digest(), value }
    }
}

impl PartialEq for Digested {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.value, &other.value) || (self.digest == other.digest && *self.value == *other.value)
    }
}

impl Eq for Digested {}

impl PartialOrd for Digested {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Orders by the values, which is the order in which they are shown.
impl Ord for Digested {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.value, &other.value) { Ordering::Equal } else { self.value.cmp(&other.value) }
    }
}

impl Hash for Digested {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.digest);
    }
}

impl Debug for Digested {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digested_values_compare_as_the_values_do() {
        let [one, same, other] = [1_u8, 1, 2].map(|number| Digested::from(Arc::new(number) as Value));
        let wider = Digested::from(Arc::new(1_u16) as Value);
        assert!(one == same && one == one.clone() && one != other && one != wider);
        assert!(one < other && one.cmp(&same) == Ordering::Equal && one.cmp(&wider) == one.value.cmp(&wider.value));
        assert_eq!((one.digest, format!("{one:?}").as_str()), (one.value.digest(), "1"));
    }
}
