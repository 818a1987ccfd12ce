//! The interface of a replicated log, without a consensus protocol.
//!
//! An extra node that never fails, the *sequencer*, orders the proposals and appoints the leaders. Over FIFO links, the
//! replicas learn both at their own pace. So several can regard themselves as the leader, and a former leader's
//! proposals can be committed late, as in Raft and Multi-Paxos. Replicas do not restart.

use super::probe::UNIT;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::consensus::replicated_log::{Indication, Request, StateMachine};
use synod::event::{Data, Emit, Event, processes};
use synod::quorum::ProcessSet;
use synod::replication::group::{CommandOf, Group, Layout, LogState, Machine, Message as NodeMessage, Replicable};
use synod::system::{Faults, System};

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry<C> {
    /// This replica leads from here on.
    Leader(Id),
    /// A command.
    Command(C),
}

/// A message of the log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message<C> {
    /// To the sequencer.
    Propose(C),
    /// From the sequencer.
    Apply(Entry<C>),
    /// A crash notification.
    Down(Id),
}

/// A replica or the sequencer.
#[derive(Clone, Debug)]
pub struct Ideal<A: Replicable> {
    machine: Machine<A>,
    /// The number of replicas, which is also the ID of the sequencer.
    replicas: usize,
    /// Whether the sequencer replaces a live leader once, after one unit of time.
    rotates: bool,
    is_recording: bool,
}

/// The state of a replica or of the sequencer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<C, M> {
    /// The entries that the node has ordered or applied, if it is [recording](Ideal::recording).
    pub log: Vec<Entry<C>>,
    machine: M,
    leader: Id,
    down: ProcessSet,
}

type StateOf<A> = State<CommandOf<A>, Machine<A>>;

impl<C, M> LogState for State<C, M> {
    type Machine = M;

    fn machine(&self) -> &M {
        &self.machine
    }

    fn machine_mut(&mut self) -> &mut M {
        &mut self.machine
    }

    fn leader(&self) -> Option<Id> {
        Some(self.leader)
    }
}

impl<A: Replicable> Actor for Ideal<A> {
    type Msg = Event<Request<CommandOf<A>>, Indication<()>, Message<CommandOf<A>>>;
    type State = StateOf<A>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> StateOf<A> {
        if self.rotates && id == self.sequencer() {
            out.set_timer((), UNIT..UNIT);
        }
        State { log: Vec::new(), machine: self.machine.clone(), leader: Id::from(0), down: ProcessSet::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<StateOf<A>>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(Request::Propose { command, .. }) => out.wire(self.sequencer(), Message::Propose(command)),
            Event::Wire(Message::Propose(command)) => self.append(state, Entry::Command(command), out),
            Event::Wire(Message::Apply(entry)) => {
                match &entry {
                    Entry::Leader(leader) => state.leader = *leader,
                    Entry::Command(command) => state.machine.apply(command),
                }
                state.log.extend(self.is_recording.then_some(entry));
            }
            Event::Wire(Message::Down(replica)) if id == self.sequencer() => {
                state.down.insert(replica);
                if state.leader == replica {
                    self.appoint_next(state, out);
                }
            }
            _ => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<StateOf<A>>, (): &(), out: &mut Out<Self>) {
        self.appoint_next(state.to_mut(), out);
    }

    fn name(&self) -> String {
        "an ideal log".to_string()
    }
}

/// Returns a group of `replicas` that runs the first actor, then its sequencer, then a node for each other actor.
pub fn nodes<A: Replicable + Clone>(actors: Vec<A>, replicas: usize, rotates: bool) -> Vec<Group<A, Ideal<A>>> {
    let layout = Layout::new().group_with_learners(replicas, 1).singles(actors.len() - 1);
    layout.replicate(actors, |actor, layout, node| {
        Group::with_log(actor, layout, node, |machine, _| Ideal { machine, replicas, rotates, is_recording: false })
    })
}

/// Lets one of the first `replicas` nodes crash. The sequencer then replaces it if it leads.
pub fn crashing<A: Replicable, H: Data>(
    system: System<Group<A, Ideal<A>>, H>,
    replicas: usize,
) -> System<Group<A, Ideal<A>>, H> {
    let notification = |node| NodeMessage::Log(Message::Down(node));
    system.crash_stop(Faults::at_most(1).among(0..replicas)).crash_notifications(notification)
}

impl<A: Replicable> Ideal<A> {
    /// Keeps the entries in the state.
    pub fn recording(self) -> Self {
        Ideal { is_recording: true, ..self }
    }

    fn sequencer(&self) -> Id {
        Id::from(self.replicas)
    }

    fn append(&self, state: &mut StateOf<A>, entry: Entry<CommandOf<A>>, out: &mut Out<Self>) {
        out.wire_all(processes(self.replicas), &Message::Apply(entry.clone()));
        state.log.extend(self.is_recording.then_some(entry));
    }

    fn appoint_next(&self, state: &mut StateOf<A>, out: &mut Out<Self>) {
        let mut later = processes(self.replicas).cycle().skip(usize::from(state.leader) + 1);
        state.leader = later.find(|replica| !state.down.contains(*replica)).expect("the replicas are cycled through");
        self.append(state, Entry::Leader(state.leader), out);
    }
}
