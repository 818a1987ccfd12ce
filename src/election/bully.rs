//! The bully algorithm for leader election: a process that stops hearing from the leader challenges all processes with
//! higher IDs, and becomes leader if none replies in time.
//!
//! **Guarantees** eventual leadership, succession, and one leader at a time.
//!
//! **Model**: processes that start together and crash for good; links that lose nothing; a message takes at most the
//! stated delay, and clocks run at the same speed. Where a message takes longer, two may lead.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication. Deviations: the source does not say what
//! a process does that was answered and hears of no leader, because the one that answered has crashed; here it begins
//! anew. The leader says again and again that it leads, which is how the others notice that it has stopped. Processes
//! do not recover.
//!
//! **Cost** of an election among n processes: fewer than n² messages, and five delays if nobody stops meanwhile: a
//! question, the three for which its receiver waits, and the news. A leader sends n-1 messages in every two delays; it
//! is missed after four. Nothing is saved.
//!
//! **Bad input**: a delay of zero is refused.
//!
//! **Checked by** systems of two and three processes, where time passes in ticks; conformance of the indications to
//! `tla/election/Election.tla`; and mutation testing. `docs/runs/bully.md` has counterexamples for the properties that
//! it does not guarantee.

#![doc(alias("bully algorithm"))]

use crate::crash_stop;
use crate::detector::Request;
use crate::election::Leads;
use crate::event::{Emit, Event, others, processes};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// The times that a process waits, in delays.
mod delays {
    /// A leader says again that it leads.
    pub const LEADING: u32 = 2;
    /// More than a question and its answer.
    pub const ASKING: u32 = 3;
    /// More than a leader's silence and the way of its message.
    pub const FOLLOWING: u32 = 4;
    /// More than the question, the election of who answers, and the news of it.
    pub const WAITING: u32 = 6;
}

/// One of the processes that elect a leader.
///
/// ```
/// use std::time::Duration;
/// use synod::check::check;
/// use synod::election::bully::Bully;
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System, Timing};
///
/// let delay = Duration::from_millis(100);
/// let system = System::new(vec![Bully::new(2, delay); 2])
///     .timing(Timing::Ticks { unit: delay })
///     .crash_stop(Faults::at_most(1).among([1]))
///     .sometimes("0 leads")
///     .processes(|p| p.states().any(|(_, state)| state.leader == Some(Id::from(0))));
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Bully {
    processes: usize,
    delay: Duration,
}

impl Bully {
    /// Creates one among so many processes, between which a message takes at most `delay`.
    ///
    /// # Panics
    ///
    /// When the delay is zero.
    pub fn new(processes: usize, delay: Duration) -> Self {
        assert!(!delay.is_zero(), "a message takes time: the delay of an election is not zero");
        Bully { processes, delay }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// To higher processes: the sender would lead if they had stopped.
    Election,
    /// To a lower process: the sender is up, and sees to a leader.
    Answer,
    /// The sender leads.
    Leader,
}

/// The role of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Has asked the higher processes, and leads if none answers.
    Asking,
    /// Was answered, and waits for a leader.
    Waiting,
    /// Follows the leader, and waits for its next message.
    Following,
    /// Leads.
    Leading,
}

/// The state of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The role of the process.
    pub role: Role,
    /// Who leads, or led last.
    pub leader: Option<Id>,
}

impl Actor for Bully {
    type Msg = Event<Request, Leads, Message>;
    type State = State;
    type Storage = ();
    /// The end of a role.
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("bully", out);
        let mut state = State { role: Role::Asking, leader: None };
        self.begin_election(me, &mut state, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Wire(Message::Election) if state.role == Role::Leading => out.wire(from, Message::Leader),
            Event::Wire(Message::Election) => {
                out.wire(from, Message::Answer);
                if state.role == Role::Following {
                    self.begin_election(me, state.to_mut(), out);
                }
            }
            Event::Wire(Message::Answer) => {
                if state.role == Role::Asking {
                    self.take(Role::Waiting, delays::WAITING, state.to_mut(), out);
                }
            }
            // Leaders stop and never come back, so a higher one than before is old news.
            // Without this: mutant follows_old_news.
            Event::Wire(Message::Leader) if state.leader.is_some_and(|leader| leader < from) => {}
            Event::Wire(Message::Leader) => {
                self.take(Role::Following, delays::FOLLOWING, state.to_mut(), out);
                self.follow(me, from, state.to_mut(), out);
            }
            Event::Request(request) => match request {},
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, _timer: &(), out: &mut Out<Self>) {
        match state.role {
            Role::Asking | Role::Leading => self.lead(me, state.to_mut(), out),
            Role::Waiting | Role::Following => self.begin_election(me, state.to_mut(), out),
        }
    }

    fn name(&self) -> String {
        "Leader election by the bully algorithm".to_string()
    }
}

impl Bully {
    /// Asks all higher processes whether they are up. If there are none, the process leads.
    fn begin_election(&self, me: Id, state: &mut State, out: &mut Out<Self>) {
        let mut higher = processes(self.processes).filter(|process| *process > me).peekable();
        if higher.peek().is_none() {
            return self.lead(me, state, out);
        }
        out.wire_all(higher, &Message::Election);
        self.take(Role::Asking, delays::ASKING, state, out);
    }

    /// Tells all others that the process leads.
    fn lead(&self, me: Id, state: &mut State, out: &mut Out<Self>) {
        out.wire_all(others(self.processes, me), &Message::Leader);
        self.take(Role::Leading, delays::LEADING, state, out);
        self.follow(me, me, state, out);
    }

    /// Tells the application who leads, if that is news.
    fn follow(&self, me: Id, leader: Id, state: &mut State, out: &mut Out<Self>) {
        if state.leader != Some(leader) {
            state.leader = Some(leader);
            out.indicate(me, Leads(leader));
        }
    }

    /// Takes a role for so many delays.
    fn take(&self, role: Role, delays: u32, state: &mut State, out: &mut Out<Self>) {
        state.role = role;
        let time = self.delay * delays;
        out.set_timer((), time..time);
    }
}
