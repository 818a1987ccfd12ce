//! Gray and Lamport's two-phase commit (*Consensus on Transaction Commit*, 2006, §3), translated action by action into
//! actors.
//!
//! Timers model the specification's spontaneous actions: a working resource manager prepares or aborts, and the
//! coordinator aborts, or commits once all have prepared. State and timers determine each other, and messages form a
//! set as in the specification, so the states are the specification's. stateright's example implements the same
//! specification. The library's symmetry tests use the same actors.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::rename::Rename;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Limit, Network, Observation, ObservationOf, System};

/// A resource manager, or the coordinator, which has the highest ID.
#[derive(Clone, Debug)]
pub struct Party {
    managers: usize,
}

/// A message between a manager and the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Message {
    /// A manager has prepared.
    Prepared,
    /// The coordinator has committed.
    Commit,
    /// The coordinator has aborted.
    Abort,
}

/// A spontaneous action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Timer {
    /// A manager prepares.
    Prepare,
    /// The coordinator commits.
    Commit,
    /// A manager or the coordinator aborts.
    Abort,
}

/// The decision that a manager reports to its application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Outcome {
    /// The manager has committed.
    Committed,
    /// The manager has aborted.
    Aborted,
}

/// The protocol state of a party.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum State {
    /// A manager has neither prepared nor decided.
    Working,
    /// A manager has prepared.
    Prepared,
    /// A manager has committed or aborted.
    Decided(Outcome),
    /// The coordinator's decision, if any, and the managers that it knows have prepared.
    Coordinator(Option<Message>, BTreeSet<Id>),
}

impl Actor for Party {
    type Msg = Event<(), Outcome, Message>;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        arm(out, Timer::Abort);
        if usize::from(id) == self.managers {
            return State::Coordinator(None, BTreeSet::new());
        }
        arm(out, Timer::Prepare);
        State::Working
    }

    fn on_msg(&self, me: Id, state: &mut Cow<'_, State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Event::Wire(message) = event else { return };
        match (&**state, message) {
            (State::Coordinator(None, _), Message::Prepared) => {
                let State::Coordinator(_, prepared) = state.to_mut() else { unreachable!("just seen") };
                prepared.insert(from);
                if prepared.len() == self.managers {
                    arm(out, Timer::Commit);
                }
            }
            (State::Working | State::Prepared, Message::Commit) => decide(me, state, Outcome::Committed, out),
            (State::Working | State::Prepared, Message::Abort) => decide(me, state, Outcome::Aborted, out),
            _ => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<'_, State>, timer: &Timer, out: &mut Out<Self>) {
        if let State::Coordinator(_, prepared) = &**state {
            let decision = if *timer == Timer::Commit { Message::Commit } else { Message::Abort };
            for manager in (0..self.managers).map(Id::from) {
                out.wire(manager, decision);
            }
            finish(state, State::Coordinator(Some(decision), prepared.clone()), out);
        } else if *timer == Timer::Prepare {
            out.wire(Id::from(self.managers), Message::Prepared);
            finish(state, State::Prepared, out);
        } else {
            decide(me, state, Outcome::Aborted, out);
        }
    }
}

fn arm(out: &mut Out<Party>, timer: Timer) {
    out.set_timer(timer, Duration::ZERO..Duration::ZERO);
}

/// Enters the state `next` and cancels all timers, which disables the party's spontaneous actions.
fn finish(state: &mut Cow<'_, State>, next: State, out: &mut Out<Party>) {
    *state.to_mut() = next;
    for timer in [Timer::Prepare, Timer::Commit, Timer::Abort] {
        out.cancel_timer(timer);
    }
}

fn decide(me: Id, state: &mut Cow<'_, State>, outcome: Outcome, out: &mut Out<Party>) {
    finish(state, State::Decided(outcome), out);
    out.indicate(me, outcome);
}

/// The numbers of managers that have committed and aborted. They follow from the managers' states, so they do not
/// enlarge the state space, and the properties need to read only this small summary.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Decided {
    committed: usize,
    aborted: usize,
}

fn observe(decided: &mut Decided, seen: &ObservationOf<Party>) {
    match seen {
        Observation::Indication { indication: Outcome::Committed, .. } => decided.committed += 1,
        Observation::Indication { indication: Outcome::Aborted, .. } => decided.aborted += 1,
        _ => {}
    }
}

/// Returns a system of `managers` resource managers and a coordinator, with the properties of stateright's example.
pub fn system(managers: usize) -> System<Party, Decided> {
    System::new(vec![Party { managers }; managers + 1])
        .network(Network::unordered().duplication(Limit::Unlimited))
        .observing(Decided::default(), observe)
        .sometimes("abort agreement")
        .history(move |decided| decided.aborted == managers)
        .sometimes("commit agreement")
        .history(move |decided| decided.committed == managers)
        .always("consistent")
        .history(|decided| decided.aborted == 0 || decided.committed == 0)
}
