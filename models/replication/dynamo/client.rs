//! A node with its client, which passes the context of each read to its next write.

use super::log::{Input, Log};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::hash::{Hash, Hasher};
use synod::event::{Emit, Event};
use synod::replication::dynamo::{self as store, Context, Dynamo, Indication, Message, Request, Timer};

/// A shopping cart that may have one item. It names the write that made it: `a` to `d` for the first key, and `e` to
/// `h` for the second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cart {
    /// The name of the write.
    pub write: char,
    /// Whether the cart has the item.
    pub has_item: bool,
}

/// The writes whose carts are large enough for reads to reserve bytes.
pub const LARGE: [char; 3] = ['A', 'Q', 'ι'];

/// The hashed bytes are the estimated size.
impl Hash for Cart {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.write, self.has_item).hash(hasher);
        if LARGE.contains(&self.write) {
            hasher.write(&[0; 16 << 10]);
        }
    }
}

/// Returns the key of a write.
pub fn key_of(write: char) -> u8 {
    u8::from(write >= 'e')
}

/// An operation of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    /// Reads a key.
    Get(u8),
    /// Writes the union of the carts that were read.
    Put(char),
    /// Writes a cart with the item.
    AddItem(char),
    /// Writes a cart without the item.
    RemoveItem(char),
    /// Deletes the first key.
    Delete,
    /// Adds a node.
    Join(usize),
    /// Removes a node.
    Leave(usize),
    /// Asks for the status of the node, and starts [`BURST`] reads in the background.
    Status,
}

impl Operation {
    /// Returns the key, or the first key if the operation has none. It serves as the request ID too, so a client can
    /// have one open operation for each key.
    pub fn key(self) -> u8 {
        match self {
            Operation::Get(key) => key,
            Operation::Put(write) | Operation::AddItem(write) | Operation::RemoveItem(write) => key_of(write),
            Operation::Delete | Operation::Join(_) | Operation::Leave(_) | Operation::Status => 0,
        }
    }
}

/// The number of reads that a client starts at once.
pub const BURST: u8 = 4;
/// The request ID of these reads.
const BACKGROUND: u64 = 2;

/// The storage of a node, and its log.
pub type Saved = (store::Storage<u8, Cart>, Log);

/// The state of a [`Node`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The state of the node.
    pub node: store::State<u8, Cart>,
    saved: Saved,
    /// The context of the last read, and whether any of its carts has the item.
    read: (Context, bool),
    /// The number of pending background reads.
    pub background: u8,
}

/// A node and its client.
#[derive(Clone)]
pub struct Node {
    /// The node.
    pub dynamo: Dynamo<u8, Cart>,
    /// Whether to keep a [`Log`].
    pub keeps_log: bool,
    /// The storage with which the node first starts.
    pub initial: Option<store::Storage<u8, Cart>>,
}

impl Actor for Node {
    type Msg = Event<Operation, Indication<Cart>, Message<u8, Cart>>;
    type State = State;
    type Storage = Saved;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, saved: &Option<Saved>, out: &mut Out<Self>) -> State {
        let mut commands = Out::new();
        let storage = saved.as_ref().map(|(storage, _)| storage).or(self.initial.as_ref());
        let node = self.dynamo.on_start(id, &storage.cloned(), &mut commands);
        let mut state =
            State { node, saved: saved.clone().unwrap_or_default(), read: Default::default(), background: 0 };
        self.run(id, &mut state, None, out, |_, out| *out = commands);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        for read in (0..BURST).filter(|_| matches!(event, Event::Request(Operation::Status))) {
            let get = Event::Request(Request::Get { number: BACKGROUND, key: read % 2 });
            state.background += 1;
            self.run(id, state, None, out, |node, out| self.dynamo.on_msg(id, node, id, get, out));
        }
        let event = match event {
            Event::Request(operation) => Event::Request(request(operation, std::mem::take(&mut state.read))),
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.run(id, state, Some(event.clone()), out, |node, out| self.dynamo.on_msg(id, node, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        self.run(id, state.to_mut(), None, out, |node, out| self.dynamo.on_timeout(id, node, timer, out));
    }

    fn name(&self) -> String {
        self.dynamo.name()
    }
}

fn request(operation: Operation, (context, has_item): (Context, bool)) -> Request<u8, Cart> {
    let (number, key) = (operation.key().into(), operation.key());
    let value = match operation {
        Operation::Get(_) => return Request::Get { number, key },
        Operation::Delete => return Request::Delete { number, key, context },
        Operation::Join(node) => return Request::Join { number, node: node.into() },
        Operation::Leave(node) => return Request::Leave { number, node: node.into() },
        Operation::Status => return Request::Status { number },
        Operation::Put(write) => Cart { write, has_item },
        Operation::AddItem(write) => Cart { write, has_item: true },
        Operation::RemoveItem(write) => Cart { write, has_item: false },
    };
    Request::Put { number, key, value, context }
}

impl Node {
    /// Runs a handler of the node, and passes on its commands.
    fn run(
        &self,
        id: Id,
        state: &mut State,
        input: Option<Input>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<store::State<u8, Cart>>, &mut Out<Dynamo<u8, Cart>>),
    ) {
        let (mut node, mut commands, before) = (Cow::Borrowed(&state.node), Out::new(), state.saved.clone());
        handler(&mut node, &mut commands);
        state.node = node.into_owned();
        let mut sent = Vec::new();
        for command in commands {
            match command {
                Command::Save(storage) => {
                    assert!(input.is_none() || storage != state.saved.0, "a node must save only what has changed");
                    state.saved.0 = storage;
                }
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::Send(to, Event::Wire(message)) => {
                    sent.push((to, message.clone()));
                    out.wire(to, message);
                }
                Command::Send(_, Event::Indication(it)) if it.number() == BACKGROUND => state.background -= 1,
                Command::Send(_, Event::Indication(indication)) => {
                    if let Indication::Values(_, carts, context) = &indication {
                        state.read = (context.clone(), carts.iter().any(|cart| cart.has_item));
                    }
                    out.indicate(id, indication);
                }
                Command::Send(_, Event::Request(_)) | Command::ChooseRandom(..) => {
                    unreachable!("Dynamo issues neither")
                }
            }
        }
        if self.keeps_log {
            state.saved.1.record(input, sent);
        }
        if state.saved != before {
            out.save(state.saved.clone());
        }
    }
}
