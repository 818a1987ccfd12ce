//! A set with tombstones. Every tick sends each known edit in a message of its own, so edits arrive in any order.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::stateright::actor::{Actor, Id, Out};
use synod_problems::assignments::or_set::{Edit, Elements};

const TICK: Duration = Duration::from_millis(100);

pub struct Solution {
    processes: usize,
}

impl Solution {
    pub fn new(processes: usize) -> Self {
        Solution { processes }
    }
}

/// An element, the replica that has added it, and the number of updates that this replica knew then.
type Tag = (u8, Id, usize);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Update {
    Added(Tag),
    Removed(Vec<Tag>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    ticks: u64,
    updates: BTreeSet<Update>,
}

impl State {
    fn live_tags(&self) -> impl Iterator<Item = Tag> {
        let is_removed = |tag| self.updates.iter().any(|it| matches!(it, Update::Removed(tags) if tags.contains(tag)));
        self.updates.iter().filter_map(move |update| match update {
            Update::Added(tag) if !is_removed(tag) => Some(*tag),
            _ => None,
        })
    }

    fn elements(&self) -> Elements {
        self.live_tags().map(|(element, ..)| element).collect()
    }
}

impl Actor for Solution {
    type Msg = Event<Edit, Elements, (u64, Update)>;
    type State = State;
    type Storage = BTreeSet<Update>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> State {
        out.set_timer((), TICK..TICK);
        let state = State { ticks: 0, updates: saved.clone().unwrap_or_default() };
        out.indicate(me, state.elements());
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        let update = match event {
            Event::Request(Edit::Add(element)) => Update::Added((element, me, state.updates.len())),
            Event::Request(Edit::Remove(element)) => {
                Update::Removed(state.live_tags().filter(|tag| tag.0 == element).collect())
            }
            Event::Wire((_, update)) => update,
            Event::Indication(_) => return,
        };
        if !state.updates.contains(&update) {
            state.to_mut().updates.insert(update);
            out.save(state.updates.clone());
            out.indicate(me, state.elements());
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), TICK..TICK);
        state.to_mut().ticks += 1;
        for update in &state.updates {
            out.wire_all(others(self.processes, me), &(state.ticks, update.clone()));
        }
    }
}
