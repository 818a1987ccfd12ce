//! Single runs of groups, driven manually.

mod limits;
mod machine;
mod processes;
mod snapshots;

use super::{Command, Group, Indication, Layout, Machine, Message, Refusal, Storage, Timer};
use crate::by_hand::Cluster;
use crate::bytes::Bytes;
use crate::consensus::raft;
use crate::crash_stop;
use crate::event::{Emit, Event};
use crate::shared_map::SharedMap;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// Keeps the values that it is given, and indicates their number. At its start, it may greet a process.
#[derive(Clone, Debug, Default)]
struct Archive {
    greets: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Request {
    Keep(Bytes),
    Send(usize, Bytes),
    IndicateAt(usize),
    /// Sets a timer and asks for a choice, or cancels both.
    Wait(bool),
}

/// The values with their senders, by position.
type Values = SharedMap<usize, (Id, Bytes)>;

impl Actor for Archive {
    type Msg = Event<Request, usize, Bytes>;
    type State = Values;
    type Storage = Values;
    type Timer = ();
    type Random = u8;

    fn on_start(&self, id: Id, stored: &Option<Values>, out: &mut Out<Self>) -> Values {
        crash_stop::assume("archive", out);
        if let Some(process) = self.greets {
            out.wire(Id::from(process), "hello".into());
            out.indicate(id, 0);
        }
        stored.clone().unwrap_or_default()
    }

    fn on_msg(&self, id: Id, values: &mut Cow<Values>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Request::Keep(value)) | Event::Wire(value) => {
                let position = values.len();
                values.to_mut().insert(position, (from, value));
                out.save(Values::clone(values));
                out.indicate(id, values.len());
            }
            Event::Request(Request::Send(to, value)) => out.wire(Id::from(to), value),
            Event::Request(Request::IndicateAt(process)) => out.indicate(Id::from(process), 0),
            Event::Request(Request::Wait(true)) => {
                out.set_timer((), Duration::ZERO..Duration::MAX);
                out.choose_random("byte", vec![1, 2]);
            }
            Event::Request(Request::Wait(false)) => {
                out.cancel_timer(());
                out.choose_random("byte", Vec::new());
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, values: &mut Cow<Values>, (): &(), out: &mut Out<Self>) {
        self.on_msg(id, values, id, Event::Wire("timeout".into()), out);
    }

    fn on_random(&self, id: Id, values: &mut Cow<Values>, byte: &u8, out: &mut Out<Self>) {
        self.on_msg(id, values, id, Event::Wire([*byte].into()), out);
    }
}

type Nodes = Cluster<Group<Archive>>;

fn start(layout: Layout, tune: impl Fn(Group<Archive>) -> Group<Archive>) -> Nodes {
    let archives = vec![Archive::default(); layout.processes()];
    Cluster::new(layout.replicate(archives, |archive, layout, node| tune(Group::raft(archive, layout, node))))
}

fn elect(nodes: &mut Nodes, node: usize) {
    nodes.timeout(node, Timer::Log(raft::Timer::Election));
    nodes.settle();
    assert!(nodes.processes[node].state.is_leader());
}

/// Lets the followers of `leader` learn what is committed.
fn spread(nodes: &mut Nodes, leader: usize) {
    nodes.settle();
    nodes.timeout(leader, Timer::Log(raft::Timer::Heartbeat));
    nodes.settle();
}

fn keep(value: &str) -> Request {
    Request::Keep(value.into())
}

fn large() -> Request {
    Request::Keep(vec![7; 64 << 10].into())
}

/// Returns the values at a node as `SENDER:VALUE`.
fn values(nodes: &Nodes, node: usize) -> Vec<String> {
    let text = |(from, value): &(Id, Bytes)| format!("{}:{}", usize::from(*from), String::from_utf8_lossy(value));
    nodes.processes[node].state.actor().values().map(text).collect()
}

fn replicated(number: u64) -> Indication<Request, usize> {
    Indication::Replicated { number, indication: number as usize + 1 }
}

#[test]
fn leadership_is_transferred_only_within_the_group() {
    let nodes = Layout::new().single().group(3).replicate(vec![Archive::default(); 2], Group::raft);
    let mut cluster = Cluster::new(nodes.clone());
    cluster.timeout(2, Timer::Log(raft::Timer::Election));
    cluster.settle();
    for (to, messages) in [(0, 0), (3, 1)] {
        let (mut state, mut out) = (Cow::Borrowed(&cluster.processes[2].state), Out::new());
        nodes[2].transfer_leadership(&mut state, to.into(), &mut out);
        let sent =
            out.iter().filter(|it| matches!(it, stateright::actor::Command::Send(node, _) if *node == to.into()));
        assert_eq!(sent.count(), messages);
    }
}
