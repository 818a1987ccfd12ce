//! Type-erased values.
//!
//! A search only compares, hashes and formats processes, messages and histories. Behind a pointer they all have one
//! type, so that code is compiled once instead of once per system.

use crate::event::Data;
use std::any::Any;
use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash, Hasher};
use std::sync::Arc;

/// Some [`Data`]; clones share it.
pub(crate) type Value = Arc<dyn Content>;

/// The content of a [`Value`], which can be any [`Data`].
pub trait Content: Any + Send + Sync {
    /// Returns whether the two are of one type, and equal.
    fn is(&self, other: &dyn Content) -> bool;
    /// Returns the order of two values that are of one type.
    fn order(&self, other: &dyn Content) -> Ordering;
    /// Returns the hash, by the standard library's hasher as it begins.
    fn digest(&self) -> u64;
    /// Returns the value in a form that can be printed.
    fn shown(&self) -> &dyn Debug;
    /// Returns the same value in a form whose type can be queried.
    fn any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync>;
}

impl<T: Data> Content for T {
    fn is(&self, other: &dyn Content) -> bool {
        let other: &dyn Any = other;
        other.downcast_ref() == Some(self)
    }

    fn order(&self, other: &dyn Content) -> Ordering {
        self.cmp(known(other))
    }

    fn digest(&self) -> u64 {
        BuildHasherDefault::<DefaultHasher>::default().hash_one(self)
    }

    fn shown(&self) -> &dyn Debug {
        self
    }

    fn any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync> {
        self
    }
}

/// Returns the value with its type, which the caller knows.
///
/// # Panics
///
/// When it is of another type.
pub(crate) fn known<T: Any>(value: &dyn Content) -> &T {
    let value: &dyn Any = value;
    value.downcast_ref().expect("the value must have the type that its system uses")
}

/// Returns the value, shared, with its type, which the caller knows.
///
/// # Panics
///
/// When it is of another type.
pub(crate) fn shared<T: Any + Send + Sync>(value: &Value) -> Arc<T> {
    value.clone().any().downcast().expect("the value must have the type that its system uses")
}

impl PartialEq for dyn Content {
    fn eq(&self, other: &Self) -> bool {
        self.is(other)
    }
}

impl Eq for dyn Content {}

impl PartialOrd for dyn Content {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for dyn Content {
    fn cmp(&self, other: &Self) -> Ordering {
        let (one, two): (&dyn Any, &dyn Any) = (self, other);
        one.type_id().cmp(&two.type_id()).then_with(|| self.order(other))
    }
}

impl Hash for dyn Content {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.digest());
    }
}

impl Debug for dyn Content {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.shown().fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_equal_only_where_their_types_are() {
        let [one, same, other]: [Value; 3] = [Arc::new(1_u8), Arc::new(1_u8), Arc::new(2_u8)];
        let wider: Value = Arc::new(1_u16);
        assert!(*one == *same && *one != *other && *one != *wider);
        assert!(*one < *other && one.cmp(&wider) == wider.cmp(&one).reverse() && one.cmp(&wider) != Ordering::Equal);
        assert_eq!((one.digest(), format!("{one:?}").as_str()), (same.digest(), "1"));
        assert_eq!((*known::<u8>(&*other), *shared::<u16>(&wider)), (2, 1));
    }
}
