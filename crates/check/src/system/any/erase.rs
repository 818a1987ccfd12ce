//! Converts a typed system to an [`Erased`] one.
//!
//! This code is compiled for each type of system, usually without optimization. So it only wraps the user's functions,
//! and leaves everything else to code that is not generic.

use super::actor::{AnyActor, Handlers};
use super::behaviour::{Behaviour, Item, Untyped};
use super::erased::{Condition, Erased};
use super::twin::{AnyEnvelope, Twins, erased_envelope, erased_process, typed_envelope};
use super::value::{Value, all, any, collect, copy, known, unshared};
use crate::event::{Data, Module};
use crate::rename::{Rename, Renaming};
use crate::step::MayPrecedeSave;
use crate::system::observe::Observation;
use crate::system::process::{Envelope, EnvelopeOf, Process};
use crate::system::property::Predicate;
use crate::system::{Lies, Obituaries, Parts, Script, System};
use stateright::actor::Id;
use std::sync::Arc;

/// The user's functions and values in a system, without their types.
pub(super) struct Pieces {
    pub actors: Vec<Arc<dyn Handlers>>,
    pub scripts: Vec<Script<Value, Value>>,
    pub first_history: Value,
    pub observer: Box<dyn Fn(&mut Value, &Observation<Value, Value>) + Send + Sync>,
    pub early: Option<Box<MayPrecedeSave<AnyActor>>>,
    pub obituaries: Option<Box<dyn Fn(Id) -> Value + Send + Sync>>,
    pub lies: Option<Box<dyn Fn(Id) -> Vec<AnyEnvelope> + Send + Sync>>,
    pub quotable: Option<Box<dyn Fn(&Value, &AnyEnvelope) -> bool + Send + Sync>>,
}

impl<A: Module, H: Data> System<A, H> {
    /// Returns the system in the form that every checker explores.
    pub(crate) fn erased(&self) -> Arc<dyn Behaviour> {
        let observer = self.observer.clone();
        let mut pieces = Pieces {
            actors: collect(self.actors.len(), &|id| self.actors[id].clone() as _),
            scripts: collect(self.scripts.len(), &|id| script(&self.scripts[id])),
            first_history: self.first_history.clone(),
            observer: Box::new(move |history, seen| observer(unshared(history), &observation(seen))),
            early: None,
            obituaries: None,
            lies: None,
            quotable: None,
        };
        if let Some(early) = &self.early {
            pieces.early = Some(may_precede_save(early.clone()));
        }
        if let Some(notification) = &self.obituaries {
            pieces.obituaries = Some(obituaries(notification.clone()));
        }
        if let Some(of_sender) = &self.lies {
            pieces.lies = Some(lies(of_sender.clone()));
        }
        if let Some(allowed) = &self.quotable {
            let allowed = allowed.clone();
            pieces.quotable = Some(Box::new(move |history, lie| allowed(known(&**history), &typed_envelope(lie))));
        }
        let mut erased = Erased::new(&self.rules, &self.reduction, Twins::of::<A>(), pieces);
        let (mut properties, mut cuts) = (&*self.properties, &*self.cuts);
        while let [property, rest @ ..] = properties {
            let premise = property.premise.as_ref().map(condition);
            erased.add_property(property.name, property.kind, condition(&property.predicate), premise);
            properties = rest;
        }
        while let [(name, cut), rest @ ..] = cuts {
            erased.add_cut(name, condition(cut));
            cuts = rest;
        }
        erased.shared()
    }
}

fn condition<A: Module, H: Data>(predicate: &Predicate<A, H>) -> Condition {
    let test = predicate.test.clone();
    Condition::new(predicate.reads(), predicate.each, Box::new(move |state| state.view(&*test)))
}

fn script<R: Data, I: Data>(script: &Script<R, I>) -> Script<Value, Value> {
    let places = collect(script.places.len(), &|place| all(&script.places[place]));
    let Some(answers) = &script.answers else { return Script { places, answers: None } };
    let answers = answers.clone();
    let answers: Box<dyn Fn(&Value, &Value) -> bool + Send + Sync> =
        Box::new(move |request, indication| answers(known(&**request), known(&**indication)));
    Script { places, answers: Some(answers.into()) }
}

fn observation<R: Data, I: Data>(seen: &Observation<Value, Value>) -> Observation<R, I> {
    match *seen {
        Observation::Request { process, ref request } => Observation::Request { process, request: copy(request) },
        Observation::Indication { process, ref indication } => {
            Observation::Indication { process, indication: copy(indication) }
        }
        Observation::Crash { process } => Observation::Crash { process },
        Observation::Recovery { process } => Observation::Recovery { process },
        Observation::Corruption { process } => Observation::Corruption { process },
    }
}

/// Returns the observations of a step with their types.
#[cfg(feature = "runtime")]
pub(crate) fn typed_observations<R: Data, I: Data>(seen: &Value) -> impl Iterator<Item = Observation<R, I>> {
    known::<Vec<Observation<Value, Value>>>(&**seen).iter().map(observation)
}

fn may_precede_save<D: Data, W: Data>(
    early: Arc<dyn Fn(Option<&D>, &W) -> bool + Send + Sync>,
) -> Box<MayPrecedeSave<AnyActor>> {
    Box::new(move |durable, message| match durable {
        Some(durable) => early(Some(known(&**durable)), known(&**message)),
        None => early(None, known(&**message)),
    })
}

fn obituaries<W: Data>(notification: Obituaries<W>) -> Box<dyn Fn(Id) -> Value + Send + Sync> {
    Box::new(move |stopped| any(notification(stopped)))
}

fn lies<W: Data>(of_sender: Lies<W>) -> Box<dyn Fn(Id) -> Vec<AnyEnvelope> + Send + Sync> {
    Box::new(move |sender| {
        let lies = of_sender(sender);
        collect(lies.len(), &|index| {
            let Envelope { from, to, message } = &lies[index];
            Envelope { from: *from, to: *to, message: any(message.clone()) }
        })
    })
}

/// Renames a part of a state of a system with these types.
pub(crate) fn rename<A, H>(item: Item<Value>, to: &Renaming) -> Value
where
    A: Module<State: Rename, Storage: Rename, Wire: Rename, Timer: Rename, Random: Rename>,
    H: Data + Rename,
{
    match item {
        Item::Process(process) => erased_process::<A>(known::<Process<A>>(&*process).rename(to)),
        Item::Message(envelope) => erased_envelope::<A>(known::<EnvelopeOf<A>>(&*envelope).rename(to)),
        Item::History(history) => rename_value::<H>(&history, to),
    }
}

/// Renames a value of type `T`.
pub(crate) fn rename_value<T: Data + Rename>(value: &Value, to: &Renaming) -> Value {
    any(known::<T>(&**value).rename(to))
}

/// Returns the normal form that `function` makes of a state.
pub(crate) fn normal_form<A: Module, H: Data>(function: impl Fn(&mut Parts<A, H>), state: Untyped) -> Untyped {
    let mut parts = Parts {
        processes: state.processes.iter().map(copy).collect(),
        messages: state.network.iter().map(copy).collect(),
        history: copy(&state.history),
    };
    function(&mut parts);
    Untyped {
        processes: parts.processes.into_iter().map(erased_process::<A>).collect(),
        network: parts.messages.into_iter().map(erased_envelope::<A>).collect(),
        history: any(parts.history),
        ..state
    }
}
