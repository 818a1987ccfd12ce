//! The requests, indications, messages and saved values of any actor, each behind one type.
//!
//! A [`Value`] serializes exactly as the value in it does, so connections, stores and records have the bytes of the
//! actor itself. To deserialize one, a thread must first [select](Types::select) the actor's types.

use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::any::{Any, type_name};
use std::cell::Cell;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use synod::patch::Patch;
use synod::runtime::Runnable;

/// A value of the actor's type for one role. Values are compared by their serialized form.
#[derive(Clone)]
pub struct Value<const ROLE: usize>(Arc<dyn Content>);

/// A request of any actor.
pub type Request = Value<0>;
/// An indication of any actor.
pub type Indication = Value<1>;
/// A message of any actor.
pub type Wire = Value<2>;
/// The saved value of any actor.
pub type Storage = Value<3>;
/// The change of a [`Storage`]. It is only ever serialized and applied.
pub struct Change(Box<dyn AnyChange>);

trait Content: Any + Send + Sync + erased_serde::Serialize {
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

impl<T: Any + Send + Sync + Serialize + Hash> Content for T {
    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

trait AnyChange: Any + erased_serde::Serialize {}

impl<T: Any + Serialize> AnyChange for T {}

impl<const ROLE: usize> Value<ROLE> {
    /// Erases the type of a value.
    pub fn new<T: Any + Send + Sync + Serialize + Hash>(value: T) -> Self {
        Value(Arc::new(value))
    }

    /// Returns the value.
    ///
    /// # Panics
    ///
    /// When it has another type.
    pub fn get<T: Any>(&self) -> &T {
        let value: &dyn Any = &*self.0;
        value.downcast_ref().unwrap_or_else(|| mismatch(type_name::<T>()))
    }

    fn bytes(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("what is sent and stored can be serialized")
    }
}

pub(crate) fn mismatch(expected: &str) -> ! {
    panic!("the value is no {expected}")
}

impl<const ROLE: usize> Serialize for Value<ROLE> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        erased_serde::serialize::<dyn erased_serde::Serialize, S>(&*self.0, serializer)
    }
}

impl<'d, const ROLE: usize> Deserialize<'d> for Value<ROLE> {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        let decode = Types::selected().decoders[ROLE];
        decode(&mut <dyn erased_serde::Deserializer>::erase(deserializer)).map(Value).map_err(D::Error::custom)
    }
}

impl Serialize for Change {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        erased_serde::serialize::<dyn erased_serde::Serialize, S>(&*self.0, serializer)
    }
}

impl<'d> Deserialize<'d> for Change {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        let patching = Types::selected().patching.ok_or_else(|| D::Error::custom("this storage has no changes"))?;
        (patching.decode)(&mut <dyn erased_serde::Deserializer>::erase(deserializer)).map_err(D::Error::custom)
    }
}

impl<const ROLE: usize> fmt::Debug for Value<ROLE> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match serde_json::to_string(self) {
            // A soak run takes the kind of a message from the names that are written separately.
            Ok(json) => json.split_inclusive('"').try_for_each(|piece| f.write_str(piece)),
            Err(_) => write!(f, "{:02x?}", self.bytes()),
        }
    }
}

impl<const ROLE: usize> Hash for Value<ROLE> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl<const ROLE: usize> Ord for Value<ROLE> {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.bytes().cmp(&other.bytes()) }
    }
}

impl<const ROLE: usize> PartialOrd for Value<ROLE> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<const ROLE: usize> PartialEq for Value<ROLE> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl<const ROLE: usize> Eq for Value<ROLE> {}

/// Saves changes where the actor's storage can. It has no pieces.
impl Patch for Storage {
    type Change = Change;

    fn change_since(&self, before: &Self) -> Option<Change> {
        (Types::selected().patching?.change)(self, before)
    }

    fn apply(&mut self, change: Change) {
        (Types::selected().patching.expect("a change was decoded").apply)(self, change);
    }

    fn follow(&mut self, now: &Self, _: Change) {
        *self = now.clone();
    }
}

type Decode<T> = fn(&mut dyn erased_serde::Deserializer<'_>) -> erased_serde::Result<T>;

/// The types of an actor's values.
#[derive(Clone, Copy)]
pub struct Types {
    decoders: [Decode<Arc<dyn Content>>; 4],
    patching: Option<Patching>,
}

/// The implementation of [`Patch`] for an actor's storage.
#[derive(Clone, Copy)]
pub(crate) struct Patching {
    decode: Decode<Change>,
    change: fn(&Storage, &Storage) -> Option<Change>,
    apply: fn(&mut Storage, Change),
}

thread_local! {
    static SELECTED: Cell<Option<Types>> = const { Cell::new(None) };
}

impl Types {
    pub(crate) fn of<A: Runnable>(patching: Option<Patching>) -> Self {
        let decoders = [decode::<A::Request>, decode::<A::Indication>, decode::<A::Wire>, decode::<A::Storage>];
        Types { decoders, patching }
    }

    /// Makes the current thread deserialize values as these types from now on.
    pub fn select(self) {
        SELECTED.set(Some(self));
    }

    fn selected() -> Self {
        SELECTED.get().expect("this thread has selected the types of an actor")
    }
}

fn decode<T: Content + DeserializeOwned>(
    deserializer: &mut dyn erased_serde::Deserializer<'_>,
) -> erased_serde::Result<Arc<dyn Content>> {
    Ok(Arc::new(erased_serde::deserialize::<T>(deserializer)?))
}

impl Patching {
    pub(crate) fn of<S: Patch<Change: Any> + Any + Send + Sync + Serialize + Hash>() -> Self {
        Patching {
            decode: |deserializer| Ok(Change(Box::new(erased_serde::deserialize::<S::Change>(deserializer)?))),
            change: |now, before| Some(Change(Box::new(now.get::<S>().change_since(before.get())?))),
            apply: |storage, Change(change)| {
                let change = (change as Box<dyn Any>).downcast().unwrap_or_else(|_| mismatch("change"));
                if Arc::get_mut(&mut storage.0).is_none() {
                    *storage = Value::new(storage.get::<S>().clone());
                }
                let value: &mut dyn Any = Arc::get_mut(&mut storage.0).expect("it is not shared");
                value.downcast_mut::<S>().unwrap_or_else(|| mismatch("storage")).apply(*change);
            },
        }
    }
}
