//! Type-erased processes and messages, each with the typed copy that properties read.
//!
//! The copy is made on first use. A search interns its processes and messages, so it copies each of them once.

use super::actor::AnyActor;
use super::value::{Content, Typed, Value, all, any, collect, copy, known};
use crate::event::{Data, Module};
use crate::hasher::AnyHasher;
use crate::system::local::Local;
use crate::system::process::{Cell, Envelope, Life, Process};
use crate::system::small_map::SmallMap;
use std::any::Any;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::{Arc, OnceLock};

pub(super) type AnyProcess = Process<AnyActor>;
pub(super) type AnyEnvelope = Envelope<Value>;
pub(super) type AnyLocal = Local<Value, Value, Value>;

struct Twin<T> {
    erased: T,
    to_typed: fn(&T) -> Typed,
    typed: OnceLock<Typed>,
}

impl<T: Data> Twin<T> {
    fn erased(value: &dyn Content) -> &T {
        &(value as &dyn Any).downcast_ref::<Self>().expect("the value must be a process or a message").erased
    }

    fn copy(&self) -> &Typed {
        self.typed.get_or_init(|| (self.to_typed)(&self.erased))
    }
}

impl<T: Data> Content for Twin<T> {
    fn is(&self, other: &dyn Content) -> bool {
        (other as &dyn Any).downcast_ref::<Self>().is_some_and(|other| other.erased == self.erased)
    }

    fn order(&self, other: &dyn Content) -> Ordering {
        self.erased.cmp(Self::erased(other))
    }

    fn feed(&self, hasher: &mut AnyHasher<'_>) {
        self.erased.hash(hasher);
    }

    fn typed(&self) -> &dyn Any {
        &**self.copy()
    }

    fn shown(&self) -> &dyn Debug {
        &self.erased
    }

    fn any(self: Arc<Self>) -> Typed {
        self.copy().clone()
    }
}

/// Creates the twins of one type of actor.
#[derive(Clone, Copy)]
pub(super) struct Twins {
    process: fn(&AnyProcess) -> Typed,
    envelope: fn(&AnyEnvelope) -> Typed,
}

impl Twins {
    pub fn of<A: Module>() -> Self {
        Twins {
            process: typed_process::<A::State, A::Storage, A::Timer, A::Random>,
            envelope: |envelope| Arc::new(typed_envelope::<A::Wire>(envelope)),
        }
    }

    // Never inlined, so that the table of methods is compiled in this crate.
    #[inline(never)]
    pub fn process(self, erased: AnyProcess) -> Value {
        Arc::new(Twin { erased, to_typed: self.process, typed: OnceLock::new() })
    }

    #[inline(never)]
    pub fn envelope(self, erased: AnyEnvelope) -> Value {
        Arc::new(Twin { erased, to_typed: self.envelope, typed: OnceLock::new() })
    }
}

/// Returns the process that [`Twins::process`] has wrapped.
pub(super) fn process(value: &Value) -> &AnyProcess {
    Twin::erased(&**value)
}

/// Returns whether the script of a process waits for a response.
#[cfg(feature = "runtime")]
pub(crate) fn is_waiting(value: &Value) -> bool {
    process(value).waiting.is_some()
}

/// Returns the message that [`Twins::envelope`] has wrapped.
pub(super) fn envelope(value: &Value) -> &AnyEnvelope {
    Twin::erased(&**value)
}

fn typed_process<S: Data, D: Data, T: Data, X: Data>(process: &AnyProcess) -> Typed {
    // Separate functions, so that a map is compiled for each type of key or value, and not again for each actor.
    fn keys<T: Data, V: Copy>(map: &SmallMap<Value, V>) -> SmallMap<T, V> {
        let mut typed = SmallMap::new();
        for (key, value) in map.iter() {
            typed.insert(copy(key), *value);
        }
        typed
    }
    fn choices<T: Data>(choices: &BTreeMap<String, Vec<Value>>) -> BTreeMap<String, Vec<T>> {
        let mut typed = BTreeMap::new();
        for (key, values) in choices {
            typed.insert(key.clone(), collect(values.len(), &|index| copy(&values[index])));
        }
        typed
    }
    Arc::new(Cell::<S, D, T, X> {
        life: match &process.life {
            Life::Up(state) => Life::Up(copy(state)),
            Life::Down => Life::Down,
            Life::Stopped => Life::Stopped,
            Life::Byzantine => Life::Byzantine,
            Life::Panicked(message) => Life::Panicked(message.clone()),
        },
        storage: process.storage.as_ref().map(copy),
        timers: keys(&process.timers),
        fired: keys(&process.fired),
        choices: choices(&process.choices),
        asked: process.asked,
        waiting: process.waiting,
    })
}

pub(super) fn erased_process<A: Module>(process: Process<A>) -> Value {
    fn keys<T: Data, V: Copy>(map: &SmallMap<T, V>) -> SmallMap<Value, V> {
        map.iter().map(|(key, value)| (any(key.clone()), *value)).collect()
    }
    fn choices<T: Data>(choices: BTreeMap<String, Vec<T>>) -> BTreeMap<String, Vec<Value>> {
        let mut erased = BTreeMap::new();
        for (key, values) in &choices {
            erased.insert(key.clone(), all(values));
        }
        erased
    }
    Twins::of::<A>().process(Cell {
        life: match process.life {
            Life::Up(state) => Life::Up(any(state)),
            Life::Down => Life::Down,
            Life::Stopped => Life::Stopped,
            Life::Byzantine => Life::Byzantine,
            Life::Panicked(message) => Life::Panicked(message),
        },
        storage: process.storage.map(any),
        timers: keys(&process.timers),
        fired: keys(&process.fired),
        choices: choices(process.choices),
        asked: process.asked,
        waiting: process.waiting,
    })
}

pub(super) fn typed_envelope<W: Data>(envelope: &AnyEnvelope) -> Envelope<W> {
    Envelope { from: envelope.from, to: envelope.to, message: copy(&envelope.message) }
}

pub(super) fn erased_envelope<A: Module>(Envelope { from, to, message }: Envelope<A::Wire>) -> Value {
    Twins::of::<A>().envelope(Envelope { from, to, message: any(message) })
}

pub(crate) fn typed_local<R: Data, T: Data, X: Data>(local: &Value) -> Arc<Local<R, T, X>> {
    Arc::new(match known::<AnyLocal>(&**local) {
        Local::Request(request) => Local::Request(copy(request)),
        Local::Timeout(timer) => Local::Timeout(copy(timer)),
        Local::Random(key, value) => Local::Random(key.clone(), copy(value)),
        Local::Recover => Local::Recover,
    })
}

pub(crate) fn erased_local<R: Data, T: Data, X: Data>(local: Local<R, T, X>) -> Value {
    any(match local {
        Local::Request(request) => Local::Request(any(request)),
        Local::Timeout(timer) => Local::Timeout(any(timer)),
        Local::Random(key, value) => Local::Random(key, any(value)),
        Local::Recover => Local::Recover,
    })
}
