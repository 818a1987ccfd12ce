//! The bully algorithm for leader election: a process that stops hearing from the leader challenges all processes with
//! higher IDs, and becomes leader if none replies in time.
//!
//! Use it to elect a leader without a separate failure detector, when the message delay has a known bound.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::election::{Leads, bully::Bully};
//!
//! let mut cluster = Cluster::new(vec![Bully::new(3, Duration::from_millis(10)); 3]);
//! cluster.run_for(Duration::from_secs(1));
//! cluster.crash(2);
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Leads(2.into()), Leads(1.into())]);
//! ```
//!
//! **Guarantees**:
//!
//! - `at most one leader at a time`: no two live processes consider themselves the leader.
//! - `a leader is replaced only after it crashes`: no process abandons a live leader.
//! - `eventual leadership`: eventually all live processes name the same live leader.
//!
//! **Model**: synchronous crash-stop processes that start together, and links that do not lose messages. A message
//! takes at most the configured delay, and clocks run at the same rate. If a message takes longer, there may be two
//! leaders.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication. Deviations: the source does not cover a
//! process that gets an answer but no leader announcement because the responder has crashed; here it restarts the
//! election. The leader repeats its announcement as a heartbeat, so that the others can detect its crash. Processes do
//! not recover.
//!
//! **Cost** of an election among n processes: fewer than n² messages, and five message delays if no process crashes
//! during it: one for the challenge, three for its receiver's timeout, and one for the announcement. The leader sends
//! n-1 heartbeats every two delays, and followers time out after four. Nothing is persisted.
//!
//! **Bad input**: a delay of zero panics.
//!
//! **Checked by** systems of two to four processes, in discrete time; conformance of every step to
//! `tla/election/Bully.tla`, which refines `tla/election/Election.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::bully) show what it does not guarantee.

#![doc(alias("bully algorithm"))]

use crate::crash_stop;
use crate::detector::Request;
use crate::election::Leads;
use crate::event::{Emit, Event, others, processes};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// The timeouts, in units of the maximum message delay.
mod delays {
    /// The interval between the leader's heartbeats.
    pub const LEADING: u32 = 2;
    /// The timeout for a reply to a challenge: longer than a round trip.
    pub const ASKING: u32 = 3;
    /// A follower's timeout: longer than the heartbeat interval plus one message delay.
    pub const FOLLOWING: u32 = 4;
    /// The timeout for an announcement: longer than the challenge, the responder's election and its announcement.
    pub const WAITING: u32 = 6;
}

/// A process that runs the bully algorithm.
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
    /// Creates one of `processes` processes. `delay` is the upper bound on message delays.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0, or if `delay` is zero.
    pub fn new(processes: usize, delay: Duration) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        assert!(!delay.is_zero(), "the election's message delay must be longer than zero");
        Bully { processes, delay }
    }
}

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Challenges the processes with higher IDs. The sender becomes leader if none of them answers.
    Election,
    /// Answers a challenge from a lower ID: the sender is alive and takes over the election.
    Answer,
    /// Announces that the sender is the leader. Also serves as its heartbeat.
    Leader,
}

/// The role of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Has challenged the processes with higher IDs, and becomes leader if none answers.
    Asking,
    /// Has received an answer, and waits for a leader announcement.
    Waiting,
    /// Follows the leader, and waits for its next heartbeat.
    Following,
    /// Is the leader.
    Leading,
}

/// The state of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The role of the process.
    pub role: Role,
    /// The current or most recent leader, if any.
    pub leader: Option<Id>,
}

impl Actor for Bully {
    type Msg = Event<Request, Leads, Message>;
    type State = State;
    type Storage = ();
    /// The timeout of the current role.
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
            // Without this: mutant stale_announcement_accepted.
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
    /// Challenges all processes with higher IDs, or becomes leader if there are none.
    fn begin_election(&self, me: Id, state: &mut State, out: &mut Out<Self>) {
        let mut higher = processes(self.processes).filter(|process| *process > me).peekable();
        if higher.peek().is_none() {
            return self.lead(me, state, out);
        }
        out.wire_all(higher, &Message::Election);
        self.take(Role::Asking, delays::ASKING, state, out);
    }

    /// Becomes leader, and announces it to all other processes.
    fn lead(&self, me: Id, state: &mut State, out: &mut Out<Self>) {
        out.wire_all(others(self.processes, me), &Message::Leader);
        self.take(Role::Leading, delays::LEADING, state, out);
        self.follow(me, me, state, out);
    }

    /// Notifies the application if the leader has changed.
    fn follow(&self, me: Id, leader: Id, state: &mut State, out: &mut Out<Self>) {
        if state.leader != Some(leader) {
            state.leader = Some(leader);
            out.indicate(me, Leads(leader));
        }
    }

    /// Enters `role`, and sets its timeout to `delays` message delays.
    fn take(&self, role: Role, delays: u32, state: &mut State, out: &mut Out<Self>) {
        state.role = role;
        let time = self.delay * delays;
        out.set_timer((), time..time);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;

    fn start(id: usize) -> Process<Bully> {
        Process::new(Bully::new(3, Duration::from_secs(1)), id, 3)
    }

    #[test]
    fn the_highest_process_leads_at_once_and_answers_a_challenge_with_its_announcement() {
        let mut highest = start(2);
        assert_eq!(highest.state.leader, Some(Id::from(2)));
        assert_eq!(highest.receive(0, Message::Election).sent, [(Id::from(0), Message::Leader)]);
    }

    #[test]
    fn a_challenged_follower_challenges_the_higher_processes_once() {
        let mut follower = start(1);
        follower.receive(2, Message::Leader);
        let (answer, challenge) = ((Id::from(0), Message::Answer), (Id::from(2), Message::Election));
        assert_eq!(follower.receive(0, Message::Election).sent, [answer, challenge]);
        assert_eq!(follower.state.role, Role::Asking);
        assert_eq!(follower.receive(0, Message::Election).sent, [answer]);
    }

    #[test]
    fn a_late_answer_does_not_delay_the_detection_of_a_crashed_leader() {
        let mut follower = start(0);
        follower.receive(2, Message::Leader);
        assert!(follower.receive(1, Message::Answer).is_empty());
    }
}
