//! The actor of the systems: an unchanged process, whose outputs a system can observe or falsify.

use super::adversary::falsify;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use synod::consensus::pbft::message::{Message, MessageOf, ViewChange, Vote};
use synod::consensus::pbft::{DurablePbft, Pbft, State, Storage, Timer};
use synod::consensus::replicated_log::{Indication, Request};
use synod::event::{Emit, Event};
use synod::signature::{Digest, Ideal};
use synod_models_common::register::journal::Journal;

pub type Signature = (Id, Digest);
pub type Wire = MessageOf<Journal, Signature>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Output {
    Response(Indication<Option<u8>>),
    Signs(Statement),
}

/// What a Byzantine process may replay once a correct one has signed it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Statement {
    Vote(Vote),
    ViewChange(ViewChange<Signature>),
}

#[derive(Clone)]
pub struct Node {
    pub pbft: Pbft<Journal, Ideal>,
    /// Whether it [falsifies](falsify) its messages to other processes.
    pub falsifies: bool,
    pub reports_signatures: bool,
    pub disk: Disk,
    /// The process that runs a second copy of replica 0, with its key and its messages.
    pub twin: Option<Id>,
}

#[derive(Clone, Copy)]
pub enum Disk {
    /// At first, it says that the ID has never been used. That saves the client two requests.
    Unused,
    /// At first, it is empty.
    Empty,
    /// It is empty at every start.
    Wiped,
}

impl Node {
    fn identity(&self, process: Id) -> Id {
        if self.twin == Some(process) { Id::from(0) } else { process }
    }

    fn pass_on(&self, id: Id, commands: Out<DurablePbft<Journal, Ideal>>, out: &mut Out<Self>) {
        let mut signed = Vec::new();
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(mut message)) => {
                    match &message {
                        _ if !self.reports_signatures => {}
                        Message::PrePrepare(vote, _) | Message::Vote(vote) => signed.push(Statement::Vote(vote.value)),
                        Message::ViewChange(change) => signed.push(Statement::ViewChange(change.value.clone())),
                        _ => {}
                    }
                    if self.falsifies && to != id {
                        falsify(to.into(), &mut message);
                    }
                    match self.twin.filter(|_| to == Id::from(0)) {
                        _ if to == self.identity(id) => out.wire(id, message),
                        Some(twin) => out.wire_all([to, twin], &message),
                        None => out.wire(to, message),
                    }
                }
                Command::Send(to, Event::Indication(response)) => out.indicate(to, Output::Response(response)),
                Command::SetTimer(timer, range) => out.set_timer(timer, range),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::ChooseRandom(key, values) => out.choose_random(key, values),
                Command::Save(storage) => out.save(storage),
                Command::Send(_, Event::Request(_)) => panic!("PBFT has no such output"),
            }
        }
        signed.dedup();
        signed.into_iter().for_each(|statement| out.indicate(id, Output::Signs(statement)));
    }
}

impl Actor for Node {
    type Msg = Event<Request<Option<u8>>, Output, Wire>;
    type State = State<Journal, Signature>;
    type Storage = Storage<Option<u8>, Option<u8>, u8, Signature>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let storage = match (self.disk, storage) {
            (Disk::Unused, None) => {
                out.save(Storage::default());
                &Some(Storage::default())
            }
            (Disk::Wiped, _) => &None,
            _ => storage,
        };
        let state = self.pbft.clone().durable().on_start(self.identity(id), storage, &mut commands);
        self.pass_on(id, commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut commands = Out::new();
        let event = match event {
            Event::Request(request) => Event::Request(request),
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.pbft.clone().durable().on_msg(self.identity(id), state, self.identity(from), event, &mut commands);
        self.pass_on(id, commands, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.pbft.clone().durable().on_timeout(self.identity(id), state, timer, &mut commands);
        self.pass_on(id, commands, out);
    }
}
