//! The actor on the node: the CRDT on its log, with the handle's own requests.
//!
//! It has the messages and the storage of the plain [`Stack`]. It only prepares the edits itself, so that it can
//! [refuse](readable) them, and notes each message of a peer for the status.

use super::basis::Basis;
use super::readable::{self, Rejection};
use super::spacing::Spaced;
use super::status::Contacts;
use crate::broadcast::durable_causal::{DurableCausal, Message};
use crate::crdt::{self, Crdt, Dot, Indication, Mergeable, Refusal, Versioned};
use crate::event::{Emit, Event};
use crate::runtime::codec::Shape;
use crate::runtime::host::Members;
use crate::stack::Stack;
use crate::time::vector::VectorClock;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

type OnLog<T> = Stack<crdt::Replica<Prepared<T>>, Spaced<<T as Crdt>::Update, <T as Mergeable>::Part>>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Request<T: Crdt> {
    /// An edit, and what its caller has read if the edit depends on that.
    Edit(u64, T::Edit, Option<Basis<T>>),
    Read(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Response<T> {
    Edited(u64),
    Value(u64, Versioned<T>),
    Rejected(u64, Rejection),
    /// The replica has a new version. It answers no request.
    Changed(VectorClock),
}

impl<T> Response<T> {
    pub fn number(&self) -> Option<u64> {
        match self {
            Response::Edited(number) | Response::Value(number, _) | Response::Rejected(number, _) => Some(*number),
            Response::Changed(_) => None,
        }
    }
}

pub(super) struct Process<T: Mergeable> {
    stack: OnLog<T>,
    update_shape: Shape,
    /// It is set before the node starts.
    host: Arc<OnceLock<Arc<Members>>>,
    contacts: Contacts,
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned>> Process<T> {
    pub fn new(
        initial: T,
        log: DurableCausal<T::Update, T::Part>,
        host: Arc<OnceLock<Arc<Members>>>,
        contacts: Contacts,
    ) -> Self {
        let stack = Stack::new(crdt::Replica::on_log(Prepared { value: initial }), Spaced(log));
        Process { stack, update_shape: Shape::of::<T::Update>(), host, contacts }
    }

    fn host(&self) -> &Members {
        self.host.get().expect("the node has started")
    }

    /// Runs a handler of the stack, and translates its indications.
    fn delegate<R>(out: &mut Out<Self>, handler: impl FnOnce(&mut Out<OnLog<T>>) -> R) -> R {
        let mut commands = Out::new();
        let result = handler(&mut commands);
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(to, Event::Indication(indication)) => match indication {
                    Indication::Changed { version, .. } => out.indicate(to, Response::Changed(version)),
                    Indication::Edited(number) => out.indicate(to, Response::Edited(number)),
                    Indication::Refused(number, refusal) => {
                        out.indicate(to, Response::Rejected(number, Rejection::OfType(refusal)));
                    }
                    Indication::Error(error) => tracing::error!("{error}"),
                    Indication::Value(..) | Indication::Lacking(_) => {}
                },
                Command::SetTimer(timer, range) => out.set_timer(timer, range),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::Save(storage) => out.save(storage),
                Command::Send(_, Event::Request(_)) | Command::ChooseRandom(..) => {
                    unreachable!("a CRDT on its log makes no requests and no random choices")
                }
            }
        }
        result
    }
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned>> Actor for Process<T> {
    type Msg = Event<Request<T>, Response<T>, Message<T::Update, T::Part>>;
    type State = <OnLog<T> as Actor>::State;
    type Storage = <OnLog<T> as Actor>::Storage;
    type Timer = <OnLog<T> as Actor>::Timer;
    type Random = <OnLog<T> as Actor>::Random;

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        Self::delegate(out, |commands| self.stack.on_start(id, storage, commands))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        // The log delivers an update to its author in the step that broadcasts it, so the value has all earlier edits.
        let Versioned { version, value: Prepared { value, .. } } = &state.layer.copy;
        let dot = state.layer.copy.next_of(id);
        let (number, edit, basis) = match event {
            Event::Request(Request::Edit(number, edit, basis)) => (number, edit, basis),
            Event::Request(Request::Read(number)) => {
                let copy = Versioned { version: version.clone(), value: value.clone() };
                return out.indicate(id, Response::Value(number, copy));
            }
            Event::Wire(message) => {
                self.contacts.note(from, &message.version);
                let event = Event::Wire(message);
                return Self::delegate(out, |commands| self.stack.on_msg(id, state, from, event, commands));
            }
            Event::Indication(_) => return,
        };
        let prepare = |edit| match &basis {
            Some(basis) => basis.prepare(value, dot, edit),
            None => value.prepare(dot, edit),
        };
        match readable::admit::<T>(edit, prepare, self.host(), &self.update_shape) {
            Ok(update) => {
                let event = Event::Request(crdt::Request::Edit { number, edit: update });
                Self::delegate(out, |commands| self.stack.on_msg(id, state, from, event, commands));
            }
            Err(rejection) => out.indicate(id, Response::Rejected(number, rejection)),
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        Self::delegate(out, |commands| self.stack.on_timeout(id, state, timer, commands));
    }

    fn name(&self) -> String {
        self.stack.name()
    }
}

/// A CRDT whose edits are updates already.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Prepared<T> {
    value: T,
}

impl<T: Mergeable> Crdt for Prepared<T> {
    type Edit = T::Update;
    type Update = T::Update;
    type Change = T::Change;

    fn prepare(&self, _: Dot, update: T::Update) -> Result<T::Update, Refusal> {
        Ok(update)
    }

    fn apply(&mut self, dot: Dot, update: T::Update) -> Vec<T::Change> {
        self.value.apply(dot, update)
    }

    fn anticipate(&mut self, update: &T::Update) -> Option<Vec<T::Change>> {
        self.value.anticipate(update)
    }
}

impl<T: Mergeable> Mergeable for Prepared<T> {
    type Part = T::Part;

    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<T::Change> {
        self.value.merge(version, &Versioned { version: other.version.clone(), value: other.value.value.clone() })
    }

    fn parts(&self) -> Vec<T::Part> {
        self.value.compact_parts()
    }

    fn from_parts(parts: &[T::Part]) -> Self {
        Prepared { value: T::from_parts(parts) }
    }
}
