//! The effects of each step, and each kind of invalid message. The systems check the guarantees.

mod catching_up;
mod client_replies;
mod limits;
mod normal;
mod restarts;
mod view_change;

use super::message::{self, Content, Message, Operation, Phase, Signed, ViewChange, Vote};
use super::*;
use crate::by_hand::transcript::Transcript;
use crate::event::Module;
use crate::signature::Ideal;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct List(Vec<u8>);

impl StateMachine for List {
    type Command = u8;
    type Output = usize;
    type Part = u8;

    fn apply(&mut self, command: &u8) -> usize {
        self.0.push(*command);
        self.0.len()
    }

    fn snapshot(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
        self.0 = parts.copied().collect();
    }
}

type Node = Pbft<List, Ideal>;
type Signature = (Id, Digest);
type Wire = MessageOf<List, Signature>;
type Batch = message::Batch<u8, Signature>;

fn node(id: usize) -> Node {
    Pbft::new(Byzantine::new(4, 1).unwrap(), List::default(), Ideal(id.into()))
}

/// Returns four replicas and three clients, which know that their IDs are unused.
fn configured(configure: fn(Node) -> Node) -> Transcript<Node> {
    let mut cluster = transcript(|id| configure(node(id)));
    cluster.processes[4..].iter_mut().for_each(|process| process.state.client = client::Client::new(1));
    cluster
}

/// Request 0 is a read, and those from 100 on have that many commands twice.
fn transcript<A: Module<Request = Request<u8>>>(node: impl Fn(usize) -> A) -> Transcript<A> {
    let request = |command| match command {
        0 => Request::Read { number: 0, query: 0 },
        100.. => Request::ProposeAll { number: 100, commands: vec![0; 2 * usize::from(command)] },
        _ => Request::Propose { number: command.into(), command },
    };
    Transcript::new((0..7).map(node).collect(), request, |message| format!("{message:?}"))
}

/// The watermarks are 4 apart.
fn cluster() -> Transcript<Node> {
    configured(|node| node.checkpoint_interval(2))
}

fn batch(client: usize, timestamp: u64) -> Batch {
    let request = message::Request::new(timestamp, vec![Operation::Apply(timestamp as u8)]);
    vec![Signed::new(&Ideal(client.into()), client.into(), request)]
}

fn request(client: usize, timestamp: u64) -> Wire {
    Message::Request(batch(client, timestamp).remove(0))
}

fn vote(by: usize, phase: Phase, sequence: u64, batch: &Batch) -> Signed<Vote, Signature> {
    let keys = Ideal(by.into());
    Signed::new(
        &keys,
        by.into(),
        Vote::new(phase, sequence, keys.digest(&Content::<_, usize, u8, _>::Batch(batch.clone()))),
    )
}

fn certificate(phase: Phase, sequence: u64, batch: &Batch) -> Vec<Signed<Vote, Signature>> {
    (0..3).map(|by| vote(by, phase, sequence, batch)).collect()
}

fn attributed<T>(mut signed: Signed<T, Signature>, to: usize) -> Signed<T, Signature> {
    signed.signer = to.into();
    signed
}

#[track_caller]
fn assert_ignored(cluster: &mut Transcript<Node>, from: usize, to: usize, message: Wire) {
    let before = cluster.processes[to].state.clone();
    assert_eq!(cluster.receive(from, to, message.clone()), "", "{message:?}");
    assert_eq!(cluster.processes[to].state, before, "{message:?}");
}

fn milliseconds(cluster: &Transcript<Node>, id: usize, timer: Timer) -> Option<u128> {
    cluster.timers.iter().find(|it| (it.0, it.1) == (id, timer)).map(|it| it.2.as_millis())
}
