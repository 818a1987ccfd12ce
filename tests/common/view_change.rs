//! Primary-backup replication with view changes, in the style of Viewstamped Replication, without recovery.
//!
//! The primary of view `v` is replica `v % n`. A new primary must adopt the log of the replica that was in normal
//! operation most recently. With [`Adopt::Longest`] it adopts the longest log, which can lack a committed operation.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::system::{Limit, Network, Script, System};

/// The property that [`Adopt::Longest`] violates.
pub const DURABLE: &str = "a new view has every committed operation";

const TIMEOUT: Range<Duration> = Duration::from_millis(500)..Duration::from_millis(600);

/// The rule by which a new primary chooses among the logs of a majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Adopt {
    /// The longest log. This is the bug.
    Longest,
    /// The longest log of the latest view.
    Latest,
}

/// A replica.
#[derive(Clone, Debug)]
pub struct Replica {
    replicas: usize,
    last_view: u8,
    adopt: Adopt,
}

/// The state of a replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The current view.
    pub view: u8,
    /// The last view in which the replica was in normal operation. It is below `view` during a view change.
    pub normal_view: u8,
    /// The operations.
    pub log: Vec<char>,
    committed: usize,
    acknowledged: BTreeMap<Id, usize>,
    changing: BTreeSet<Id>,
    logs: BTreeMap<Id, (u8, Vec<char>)>,
}

/// A message. It is sent together with the sender's view, and replicas ignore messages of earlier views.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    /// The primary has appended this operation at this index.
    Prepare(usize, char),
    /// A backup's log has this length.
    PrepareOk(usize),
    /// The sender has left the earlier views.
    StartViewChange,
    /// The sender's last normal view and its log, for the new primary.
    DoViewChange(u8, Vec<char>),
    /// The log of the new view.
    StartView(Vec<char>),
}

/// A primary has committed an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Committed {
    view: u8,
    index: usize,
    operation: char,
}

impl Replica {
    fn primary(&self, state: &State) -> Id {
        Id::from(usize::from(state.view) % self.replicas)
    }

    fn broadcast(&self, id: Id, state: &State, message: &Message, out: &mut Out<Self>) {
        others(self.replicas, id).for_each(|to| out.wire(to, (state.view, message.clone())));
    }

    fn enter_view(&self, id: Id, state: &mut State, view: u8, out: &mut Out<Self>) {
        *state = State { view, normal_view: state.normal_view, log: state.log.clone(), ..State::default() };
        self.broadcast(id, state, &Message::StartViewChange, out);
        if view < self.last_view { out.set_timer((), TIMEOUT) } else { out.cancel_timer(()) }
    }

    fn collect_log(&self, id: Id, state: &mut State, from: Id, log: (u8, Vec<char>), out: &mut Out<Self>) {
        state.logs.insert(from, log);
        if state.logs.len() <= self.replicas / 2 || !state.logs.contains_key(&id) {
            return;
        }
        let best = std::mem::take(&mut state.logs).into_iter().max_by_key(|(from, (view, log))| match self.adopt {
            Adopt::Longest => (0, log.len(), Reverse(*from)),
            Adopt::Latest => (*view, log.len(), Reverse(*from)),
        });
        let (_, (_, log)) = best.expect("a majority is not empty");
        (state.log, state.normal_view) = (log.clone(), state.view);
        state.changing.clear();
        self.broadcast(id, state, &Message::StartView(log), out);
    }

    fn receive(&self, id: Id, state: &mut State, from: Id, message: Message, out: &mut Out<Self>) {
        let (view, is_normal) = (state.view, state.normal_view == state.view);
        match message {
            Message::Prepare(index, operation) if is_normal && index == state.log.len() => {
                state.log.push(operation);
                out.wire(from, (view, Message::PrepareOk(state.log.len())));
            }
            Message::PrepareOk(length) if is_normal => {
                let known = state.acknowledged.entry(from).or_default();
                *known = length.max(*known);
                while state.acknowledged.values().filter(|has| **has > state.committed).count() >= self.replicas / 2 {
                    out.indicate(id, Committed { view, index: state.committed, operation: state.log[state.committed] });
                    state.committed += 1;
                }
            }
            Message::StartViewChange if !is_normal && state.changing.len() < self.replicas / 2 => {
                state.changing.insert(from);
                let log = (state.normal_view, state.log.clone());
                match self.primary(state) {
                    _ if state.changing.len() < self.replicas / 2 => {}
                    primary if primary == id => self.collect_log(id, state, id, log, out),
                    primary => out.wire(primary, (view, Message::DoViewChange(log.0, log.1))),
                }
            }
            Message::DoViewChange(normal_view, log) if !is_normal => {
                self.collect_log(id, state, from, (normal_view, log), out);
            }
            Message::StartView(log) if !is_normal => {
                *state = State { view, normal_view: view, log, ..State::default() };
                if !state.log.is_empty() {
                    out.wire(from, (view, Message::PrepareOk(state.log.len())));
                }
            }
            _ => {}
        }
    }
}

impl Actor for Replica {
    type Msg = Event<char, Committed, (u8, Message)>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), TIMEOUT);
        State::default()
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, _: &(), out: &mut Out<Self>) {
        let view = state.view + 1;
        self.enter_view(id, state.to_mut(), view, out);
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(operation) if id == self.primary(state) && state.normal_view == state.view => {
                self.broadcast(id, state, &Message::Prepare(state.log.len(), operation), out);
                state.to_mut().log.push(operation);
            }
            Event::Wire((view, message)) if view >= state.view => {
                if view > state.view {
                    self.enter_view(id, state.to_mut(), view, out);
                }
                self.receive(id, state.to_mut(), from, message, out);
            }
            _ => {}
        }
    }
}

/// Returns `replicas` replicas with views 0 to 2 on a lossy network. The first two primaries get one request each.
pub fn system(replicas: usize, adopt: Adopt) -> System<Replica, BTreeSet<Committed>> {
    System::new(vec![Replica { replicas, last_view: 2, adopt }; replicas])
        .network(Network::unordered().loss(Limit::Unlimited))
        .script(0, Script::at_any_time(['a']))
        .script(1, Script::at_any_time(['b']))
        .observing(BTreeSet::new(), crate::collect_indications)
        .always(DURABLE)
        .everything(|view| {
            let has = |state: &State, committed: &Committed| {
                state.normal_view <= committed.view || state.log.get(committed.index) == Some(&committed.operation)
            };
            view.processes.states().all(|(_, state)| view.history.iter().all(|committed| has(state, committed)))
        })
        .sometimes("an operation is committed after a view change")
        .history(|committed| committed.iter().any(|committed| committed.view > 0))
}
