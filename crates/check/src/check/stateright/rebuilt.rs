//! Rebuilds stateright's states from interned IDs, because a model's properties take those states.
//!
//! Building a state from scratch costs more than a whole stateright step, but a thread's successive states share most
//! of their parts. The last state is therefore kept, and only the parts that differ are replaced.

use super::bounds::{History, Shareable};
use super::cell::{CellOf, Life};
use super::models::{Kept, Models};
use super::network::Patcher;
use crate::check::source::Numbers;
use stateright::actor::{ActorModelState, Network, RandomChoices, Timers};
use std::mem::{replace, swap};
use std::sync::Arc;

/// The number of histories, and of values of each actor, that a thread keeps.
const CACHED: usize = 1 << 12;

/// The last state that was rebuilt.
pub(super) struct Rebuilt<A: Shareable, H> {
    pub state: ActorModelState<A, H>,
    actors: Vec<Cache<Parts<A>>>,
    network: Patcher<A::Msg>,
    histories: Cache<H>,
    last: Option<u32>,
    /// A copy of [`Models::kept`].
    kept: Vec<Kept>,
}

/// The values that one place of the state has recently held. Moving one back is cheaper than cloning it.
struct Cache<T> {
    /// The number of the value in the state.
    current: u32,
    slots: Vec<Option<(u32, Box<T>)>>,
}

impl<T> Cache<T> {
    fn new(current: u32) -> Self {
        Cache { current, slots: (0..CACHED).map(|_| None).collect() }
    }

    fn take(&mut self, number: u32) -> Option<Box<T>> {
        Some(self.slots[number as usize % CACHED].take_if(|(known, _)| *known == number)?.1)
    }

    /// Keeps the current value, which the one with the number `next` has replaced.
    fn retire(&mut self, value: Box<T>, next: u32) {
        let number = replace(&mut self.current, next);
        self.slots[number as usize % CACHED] = Some((number, value));
    }
}

/// One actor's elements of a state.
struct Parts<A: Shareable> {
    state: Arc<A::State>,
    is_crashed: bool,
    timers: Timers<A::Timer>,
    choices: RandomChoices<A::Random>,
    storage: Option<A::Storage>,
}

impl<A: Shareable> Parts<A> {
    fn of(cell: &CellOf<A>) -> Result<Box<Self>, String> {
        let CellOf::<A> { life, timers, choices, storage } = cell.clone();
        let is_crashed = matches!(life, Life::Crashed(_));
        match life {
            Life::Up(state) | Life::Crashed(state) => {
                Ok(Box::new(Parts { state, is_crashed, timers, choices, storage }))
            }
            Life::Panicked(message) => Err(message),
            Life::Unborn => unreachable!("all actors have started in the initial state"),
        }
    }

    fn push(self, all: &mut ActorModelState<A, impl Sized>) {
        all.actor_states.push(self.state);
        all.crashed.push(self.is_crashed);
        all.timers_set.push(self.timers);
        all.random_choices.push(self.choices);
        all.actor_storages.push(self.storage);
    }

    fn swap(&mut self, all: &mut ActorModelState<A, impl Sized>, id: usize) {
        swap(&mut self.state, &mut all.actor_states[id]);
        swap(&mut self.is_crashed, &mut all.crashed[id]);
        swap(&mut self.timers, &mut all.timers_set[id]);
        swap(&mut self.choices, &mut all.random_choices[id]);
        swap(&mut self.storage, &mut all.actor_storages[id]);
    }
}

impl<A: Shareable, H: History> Rebuilt<A, H> {
    /// Creates a state without actors and messages.
    pub fn new(models: &Models<'_, A, impl Clone + Sync, H>) -> Self {
        let network = match models.model.init_network {
            Network::UnorderedDuplicating(..) => Network::new_unordered_duplicating([]),
            Network::UnorderedNonDuplicating(_) => Network::new_unordered_nonduplicating([]),
            Network::Ordered(_) => Network::new_ordered([]),
        };
        let (actor_states, timers_set, random_choices, crashed, actor_storages) = Default::default();
        let history = H::clone(&models.histories.get(0));
        Rebuilt {
            state: ActorModelState {
                actor_states,
                network,
                timers_set,
                random_choices,
                crashed,
                history,
                actor_storages,
            },
            actors: Vec::new(),
            network: Patcher::new(),
            histories: Cache::new(0),
            last: None,
            kept: Vec::new(),
        }
    }

    /// Changes `state` into the one with these numbers.
    ///
    /// # Errors
    ///
    /// The message of a handler's panic: stateright has no state for that.
    pub fn show(&mut self, models: &Models<'_, A, impl Clone + Sync, H>, numbers: &Numbers) -> Result<(), String> {
        for (id, &number) in numbers.processes.iter().enumerate() {
            let fetch = || Parts::of(&models.cells.get(number));
            match self.actors.get_mut(id) {
                Some(cache) if cache.current == number => {}
                Some(cache) => {
                    let mut parts = cache.take(number).map_or_else(fetch, Ok)?;
                    parts.swap(&mut self.state, id);
                    cache.retire(parts, number);
                }
                None => {
                    fetch()?.push(&mut self.state);
                    self.actors.push(Cache::new(number));
                }
            }
        }
        if self.network.numbers != numbers.network {
            self.learn_messages(models, &numbers.network);
            self.network.patch(&mut self.state.network, &numbers.network);
        }
        models.kept.copy_up_to(&[numbers.history], &mut self.kept, |kept| *kept);
        let Kept { history: number, last } = self.kept[numbers.history as usize];
        if self.histories.current != number {
            let fetch = || Box::new(H::clone(&models.histories.get(number)));
            let mut history = self.histories.take(number).unwrap_or_else(fetch);
            swap(&mut *history, &mut self.state.history);
            self.histories.retire(history, number);
        }
        if replace(&mut self.last, last) != last {
            self.learn_messages(models, last.as_slice());
            if let Network::UnorderedDuplicating(_, delivered) = &mut self.state.network {
                *delivered = last.map(|number| self.network.values[number as usize].clone());
            }
        }
        Ok(())
    }

    fn learn_messages(&mut self, models: &Models<'_, A, impl Clone + Sync, H>, numbers: &[u32]) {
        let Patcher { values, ranks, .. } = &mut self.network;
        models.envelopes.copy_up_to(numbers, values, Arc::unwrap_or_clone);
        for envelope in &values[ranks.len()..] {
            ranks.push(u16::from_be_bytes([models.end(envelope.src), models.end(envelope.dst)]));
        }
    }
}
