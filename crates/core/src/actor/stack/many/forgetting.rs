//! Garbage collection of instances that are no longer needed.
//!
//! **Guarantees** those of [`Many`]. A forgotten instance behaves like a process that has crashed permanently: every
//! event for its key is ignored, even after a restart. Starting it afresh would let an acceptor break its promises.
//!
//! It is a wrapper, so that the stored format of [`Many`] is the same without it.

use super::{Instance, Keyed, Many, StateOf, Stored};
use crate::event::{Data, Event};
use crate::stack::inner;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

/// Runs one instance of actor `A` per key, until the layer above discards the key. Created by [`Many::forgetting`].
#[derive(Clone, Debug)]
pub struct Forgetting<K, A>(pub(super) Many<K, A>);

/// A request to the instances of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ToInstances<K, R> {
    /// A request to the instance of a key.
    One(K, R),
    /// Forgets the keys from the first (inclusive) to the second (exclusive), which is called the floor. Each first key
    /// has one floor, which never decreases.
    Forget(K, K),
}

/// A state or a storage, and the floor of each series of keys, by its first key.
type Floored<K, T> = (T, BTreeMap<K, K>);

impl<K: Data, A: Instance> Actor for Forgetting<K, A> {
    type Msg = Event<ToInstances<K, A::Request>, Keyed<K, A::Indication>, Keyed<K, A::Wire>>;
    type State = Floored<K, StateOf<K, A>>;
    type Storage = Floored<K, Stored<K, A::Storage>>;
    type Timer = Keyed<K, A::Timer>;
    type Random = Keyed<K, A::Random>;

    fn on_start(&self, me: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let (stored, floors) = storage.clone().unwrap_or_default();
        let mut commands = Out::new();
        let state = self.0.on_start(me, &Some(stored), &mut commands);
        Self::pass_on(commands, &floors, out);
        (state, floors)
    }

    fn on_msg(&self, me: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (key, event) = match event {
            Event::Request(ToInstances::Forget(first, floor)) => {
                return Self::forget(state.to_mut(), first..floor, out);
            }
            Event::Request(ToInstances::One(key, request)) => (key.clone(), Event::Request(Keyed::new(key, request))),
            Event::Wire(message) => (message.key.clone(), Event::Wire(message)),
            Event::Indication(_) => return,
        };
        Self::handle(state, &key, out, |state, out| self.0.on_msg(me, state, from, event, out));
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        Self::handle(state, &timer.key, out, |state, out| self.0.on_timeout(me, state, timer, out));
    }

    fn on_random(&self, me: Id, state: &mut Cow<Self::State>, value: &Self::Random, out: &mut Out<Self>) {
        Self::handle(state, &value.key, out, |state, out| self.0.on_random(me, state, value, out));
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl<K: Data, A: Instance> Forgetting<K, A> {
    fn forget((many, floors): &mut Floored<K, StateOf<K, A>>, keys: Range<K>, out: &mut Out<Self>) {
        if keys.end > *floors.get(&keys.start).unwrap_or(&keys.start) {
            let awake: Vec<_> = many.awake.range(keys.clone()).map(|(key, _)| key.clone()).collect();
            awake.iter().for_each(|key| _ = many.awake.remove(key));
            let saved: Vec<_> = many.stored.instances.range(keys.clone()).map(|(key, _)| key.clone()).collect();
            saved.iter().for_each(|key| many.stored.keep(key, None));
            floors.insert(keys.start, keys.end);
            out.save((many.stored.clone(), floors.clone()));
        }
    }

    fn handle(
        state: &mut Cow<Floored<K, StateOf<K, A>>>,
        key: &K,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<StateOf<K, A>>, &mut Out<Many<K, A>>),
    ) {
        if state.1.range(..=key).all(|(_, floor)| key >= floor) {
            let (many, floors) = state.to_mut();
            Self::pass_on(inner::handle(many, handler), floors, out);
        }
    }

    fn pass_on(commands: Out<Many<K, A>>, floors: &BTreeMap<K, K>, out: &mut Out<Self>) {
        inner::translate(
            commands,
            out,
            |stored| (stored, floors.clone()),
            |event| match event {
                Event::Request(Keyed { key, what }) => Event::Request(ToInstances::One(key, what)),
                Event::Indication(indication) => Event::Indication(indication),
                Event::Wire(message) => Event::Wire(message),
            },
        );
    }
}
