//! The interface between a system and the code that explores it.

#[cfg(feature = "runtime")]
use super::actor::AnyActor;
use super::value::{Content, Typed, Value, known, mistyped, shared};
use crate::event::{Data, Module};
use crate::rename::Renaming;
use crate::system::Mark;
#[cfg(any(doc, feature = "runtime"))]
use crate::system::System;
use crate::system::fault::Spent;
use crate::system::global::{Global, Standing};
use crate::system::local::{Cause, Local, Outcome, Sort};
use crate::system::plain::State;
use crate::system::process::Process;
use crate::system::property::{Each, Kind, Reads};
use crate::system::rules::Rules;
use crate::system::timing::Tick;
use crate::system::view::{Messages, Processes, View};
use crate::system::words::{EnvelopeInWords, LocalInWords, ProcessInWords};
use stateright::actor::Id;
use std::any::Any;
use std::ops::Range;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

/// A view of up to this many processes needs no allocation.
const FEW_PROCESSES: usize = 8;

/// A state, of which the parts are [`Value`]s.
pub(crate) type Untyped = Global<Value, Value, Value>;

/// A [`System`], whatever its types. Each [`Value`] that it is given has one of its own types.
pub(crate) trait Behaviour: Send + Sync {
    fn rules(&self) -> &Rules;
    fn assumptions(&self) -> Vec<String>;
    fn without_reduction(&self) -> Arc<dyn Behaviour>;
    fn with_delayed_self_messages(&self) -> Arc<dyn Behaviour>;
    #[cfg(feature = "runtime")]
    fn of_any_actors(&self) -> System<AnyActor, Value>;

    fn unborn(&self) -> Value;
    fn first_history(&self) -> Value;
    fn standing(&self, process: &Value) -> Standing;
    fn ends(&self, envelope: &Value) -> (Id, Id);
    fn offers(&self, id: usize, process: &Value) -> Vec<(Value, Sort)>;
    /// Returns the reaction of process `id`. The observations are a value too.
    fn react(&self, id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<Outcome<Value, Value, Value>>;
    fn timers_set(&self, id: usize, process: &Value, cause: Cause<&Value, &Value>) -> Vec<(String, Range<Duration>)>;
    fn tick(&self, process: &Value, tick: Tick) -> Value;
    /// Returns the observations of a step in which there is nothing to observe.
    fn nothing_seen(&self) -> Value;
    /// Returns the history after the observer has seen these observations; `None` if the observer panics.
    fn observe(&self, history: &Value, seen: &Value) -> Option<Value>;
    fn lies(&self, liar: usize, history: &Value) -> Vec<Value>;

    fn claims(&self) -> Vec<Claimed>;
    /// Returns the parts of a state that the state constraints read.
    fn cuts(&self) -> Vec<Reads>;
    /// Returns whether a condition holds. Conditions are numbered: properties first, then state constraints, then
    /// premises.
    fn holds(&self, condition: usize, state: Seen<'_>) -> bool;

    fn reduction(&self) -> Reduced<'_>;
    /// Returns a process, a message or a history with other names.
    fn rename(&self, item: Item<Value>, to: &Renaming) -> Value;
    /// Returns two members of these groups of interchangeable processes that differ by their scripts.
    fn different_scripts(&self) -> Option<(usize, usize)>;
    fn normalize(&self, state: Untyped) -> Untyped;

    fn process_in_words(&self, process: &Value) -> ProcessInWords;
    fn envelope_in_words(&self, envelope: &Value) -> EnvelopeInWords;
    fn local_in_words(&self, local: &Value) -> LocalInWords;
    fn seen_in_words(&self, seen: &Value) -> Vec<Mark>;
    /// Returns the kind of an event by which a process acts by itself, without the data.
    fn local_kind(&self, local: &Value) -> Local<(), (), ()>;

    /// Returns the scope in which the code of [`Behaviour::of_any_actors`] must run.
    #[cfg(feature = "runtime")]
    fn scope(&self) -> Option<super::Scope> {
        None
    }
}

/// A property without its condition: the claim, and the parts of a state that it reads.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Claimed {
    pub name: &'static str,
    pub kind: Kind,
    pub reads: Reads,
    pub each: Option<Each>,
    /// The parts of a state that its premise reads, if it has one.
    pub premise: Option<Reads>,
}

/// A part of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Item<T> {
    Process(T),
    Message(T),
    History(T),
}

impl<T> Item<T> {
    /// Returns the same part in another form.
    pub fn map<U>(self, to: impl FnOnce(T) -> U) -> Item<U> {
        match self {
            Item::Process(process) => Item::Process(to(process)),
            Item::Message(message) => Item::Message(to(message)),
            Item::History(history) => Item::History(to(history)),
        }
    }
}

/// The reduction of a system: which states it treats as equivalent.
pub(crate) enum Reduced<'a> {
    /// Each state stands for itself.
    None,
    /// States that differ by the names of the processes of these groups count as one.
    Symmetry(&'a [Vec<usize>]),
    /// States with the same normal form, which has this name, count as one.
    NormalForm(&'static str),
}

/// A state, as conditions see it.
#[derive(Clone, Copy)]
pub(crate) struct Seen<'a> {
    pub processes: Chosen<'a>,
    pub messages: Chosen<'a>,
    pub history: &'a dyn Content,
    pub spent: &'a Spent,
}

/// Some of many values, by their indexes.
#[derive(Clone, Copy)]
pub(crate) enum Chosen<'a> {
    Erased(&'a [Value], &'a [u32]),
    /// The values in the types that properties see, which saves an indirection each.
    Typed(&'a [Typed], &'a [u32]),
}

impl<'a> Chosen<'a> {
    pub fn len(&self) -> usize {
        let (Chosen::Erased(_, indexes) | Chosen::Typed(_, indexes)) = self;
        indexes.len()
    }

    /// Returns the value at `position` with its type, which the caller knows.
    #[inline]
    pub fn get<T: 'static>(&self, position: usize) -> Option<&'a T> {
        let value: &dyn Any = match *self {
            Chosen::Erased(values, indexes) if position < indexes.len() => {
                (*values[indexes[position] as usize]).typed()
            }
            Chosen::Typed(values, indexes) if position < indexes.len() => &*values[indexes[position] as usize],
            _ => return None,
        };
        let Some(value) = value.downcast_ref() else { mistyped() };
        Some(value)
    }
}

/// Returns the state of which these are the values, with the types of its system.
pub(crate) fn typed<A: Module, H: Data>(state: &Untyped) -> State<A, H> {
    Global {
        processes: state.processes.iter().map(shared).collect(),
        network: state.network.iter().map(shared).collect(),
        aged: state.aged,
        history: shared(&state.history),
        spent: state.spent,
    }
}

/// Calls `look` with all parts of a state.
pub(crate) fn seen<T>(state: &Untyped, look: impl FnOnce(Seen<'_>) -> T) -> T {
    let all = |values: &[Value]| (0..).take(values.len()).collect::<Vec<u32>>();
    let Untyped { processes, network, history, spent, .. } = state;
    look(Seen {
        processes: Chosen::Erased(processes, &all(processes)),
        messages: Chosen::Erased(network, &all(network)),
        history: &**history,
        spent,
    })
}

impl Seen<'_> {
    /// Calls `look` with the parts of the state, with the types of its system.
    pub fn view<A: Module, H: Data, T>(self, look: impl FnOnce(View<'_, A, H>) -> T) -> T {
        // No iterators, and mostly no allocation: this runs for each evaluation, often without optimization.
        let (count, mut few, mut many) = (self.processes.len(), None, None);
        let all: &mut [&Process<A>] = match self.processes.get(0) {
            None => &mut [],
            Some(first) if count <= FEW_PROCESSES => few.insert([first; FEW_PROCESSES]).split_at_mut(count).0,
            Some(first) => many.insert(vec![first; count]),
        };
        let mut position = 1;
        while position < count {
            let Some(process) = self.processes.get(position) else { break };
            all[position] = process;
            position += 1;
        }
        look(View {
            processes: Processes(all),
            messages: Messages::erased(&AssertUnwindSafe(self.messages)),
            history: known(self.history),
            spent: self.spent,
        })
    }
}
