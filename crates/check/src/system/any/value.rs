//! Type-erased values.
//!
//! A search only compares, hashes and formats processes, messages and histories. Behind a pointer they all have one
//! type, so that code is compiled once instead of once per system.

use crate::event::Data;
use crate::hasher::AnyHasher;
use std::any::Any;
use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash, Hasher};
use std::sync::Arc;

/// Some [`Data`]; clones share it.
pub(crate) type Value = Arc<dyn Content>;

/// A [`Value`] in the type that properties see.
pub(crate) type Typed = Arc<dyn Any + Send + Sync>;

/// The content of a [`Value`], which can be any [`Data`].
pub trait Content: Any + Send + Sync {
    /// Returns whether the two are of one type, and equal.
    fn is(&self, other: &dyn Content) -> bool;
    /// Returns the order of two values that are of one type.
    fn order(&self, other: &dyn Content) -> Ordering;
    /// Feeds the value to a hasher.
    fn feed(&self, hasher: &mut AnyHasher<'_>);
    /// Returns the value in the type that properties see.
    fn typed(&self) -> &dyn Any;
    /// Returns the value in a form that can be printed.
    fn shown(&self) -> &dyn Debug;
    /// Returns the same value in a form whose type can be queried.
    fn any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync>;
}

impl<T: Data> Content for T {
    fn is(&self, other: &dyn Content) -> bool {
        let other: &dyn Any = other;
        matches!(other.downcast_ref(), Some(other) if T::eq(self, other))
    }

    fn order(&self, other: &dyn Content) -> Ordering {
        self.cmp(known(other))
    }

    fn feed(&self, hasher: &mut AnyHasher<'_>) {
        self.hash(hasher);
    }

    fn typed(&self) -> &dyn Any {
        self
    }

    fn shown(&self) -> &dyn Debug {
        self
    }

    fn any(self: Arc<Self>) -> Arc<dyn Any + Send + Sync> {
        self
    }
}

impl dyn Content {
    /// Returns a hash that is the same in every run.
    pub(crate) fn digest(&self) -> u64 {
        BuildHasherDefault::<DefaultHasher>::default().hash_one(self)
    }
}

/// Erases the type of `data`.
pub(super) fn any(data: impl Data) -> Value {
    Arc::new(data)
}

/// Returns a type-erased copy of each element.
pub(super) fn all<T: Data>(data: &[T]) -> Vec<Value> {
    collect(data.len(), &|index| any(data[index].clone()))
}

/// Collects `count` elements. Each use of an iterator adapter in generic code would be compiled for each system.
pub(super) fn collect<T>(count: usize, element: &dyn Fn(usize) -> T) -> Vec<T> {
    let mut values = Vec::with_capacity(count);
    while values.len() < count {
        values.push(element(values.len()));
    }
    values
}

/// Returns a copy of the data behind a value.
pub(super) fn copy<T: Data>(value: &Value) -> T {
    known::<T>(&**value).clone()
}

/// Returns the value with its type, which the caller knows.
///
/// # Panics
///
/// When it is of another type.
pub(crate) fn known<T: Any>(value: &dyn Content) -> &T {
    let Some(value) = value.typed().downcast_ref() else { mistyped() };
    value
}

/// Returns the data behind a value for modification. Copies it first if it is shared.
pub(super) fn unshared<T: Data>(value: &mut Value) -> &mut T {
    if Arc::get_mut(value).is_none() {
        *value = any(copy::<T>(value));
    }
    let Some(value) = Arc::get_mut(value) else { unreachable!("the value is no longer shared") };
    let Some(value) = (value as &mut dyn Any).downcast_mut() else { mistyped() };
    value
}

#[cold]
pub(super) fn mistyped() -> ! {
    panic!("the value must have the type that its system uses")
}

/// Returns the value, shared, with its type, which the caller knows.
///
/// # Panics
///
/// When it is of another type.
pub(crate) fn shared<T: Any + Send + Sync>(value: &Value) -> Arc<T> {
    let Ok(value) = value.clone().any().downcast() else { mistyped() };
    value
}

impl PartialEq for dyn Content {
    fn eq(&self, other: &Self) -> bool {
        // Values of no size can share an address.
        std::ptr::addr_eq(self, other) && self.type_id() == other.type_id() || self.is(other)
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

/// Hashes all of the data, so that [`size::of`](crate::size::of) measures an erased value like a typed one.
impl Hash for dyn Content {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.feed(&mut AnyHasher::new(hasher));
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
    fn values_of_different_types_are_unequal() {
        let [one, same, other]: [Value; 3] = [Arc::new(1_u8), Arc::new(1_u8), Arc::new(2_u8)];
        let wider: Value = Arc::new(1_u16);
        assert!(*one == *same && *one != *other && *one != *wider);
        assert!(*one < *other && one.cmp(&wider) == wider.cmp(&one).reverse() && one.cmp(&wider) != Ordering::Equal);
        assert_eq!((one.digest(), format!("{one:?}").as_str()), (same.digest(), "1"));
        assert_eq!((*known::<u8>(&*other), *shared::<u16>(&wider)), (2, 1));
    }

    #[test]
    fn erasure_keeps_the_size() {
        let backlog = (vec![7_u64; 1000], "text".to_string(), Some(1_u128));
        assert_eq!(crate::size::of(&any(backlog.clone())), crate::size::of(&backlog));
    }

    #[test]
    fn only_a_shared_value_is_copied_for_modification() {
        let mut value = any(vec![1_u8]);
        let before = value.clone();
        unshared::<Vec<u8>>(&mut value).push(2);
        let address = Arc::as_ptr(&value);
        unshared::<Vec<u8>>(&mut value).push(3);
        assert_eq!((copy::<Vec<u8>>(&before), copy::<Vec<u8>>(&value)), (vec![1], vec![1, 2, 3]));
        assert!(std::ptr::addr_eq(address, Arc::as_ptr(&value)));
    }
}
