//! Ring-based leader election, as a layer on a perfect failure detector and links: a message travels around the ring
//! and collects the live processes, and the one with the highest ID becomes leader.
//!
//! It shows how to elect a leader by circulating messages instead of broadcasting them.
//!
//! ```
//! use std::time::Duration;
//! use synod::election::{Leads, ring::Ring};
//! use synod::stack::{Both, Stack};
//! use synod::{by_hand::Cluster, detector::ping::Ping, link::fair_loss::FairLossLinks};
//!
//! let below = Both::new(Ping::new(3, Duration::from_millis(10)), FairLossLinks::new());
//! let mut cluster = Cluster::new(vec![Stack::new(Ring::new(3), below); 3]);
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
//! **Model**: crash-stop processes, links that do not lose messages, and the model of the
//! [detector](crate::detector::ping). The ring is in ID order: a process's successor is the next higher ID that is not
//! suspected, wrapping around to the lowest.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cambridge lecture slides on elections, commit and replication. Deviations: in the source, a process
//! starts an election when it detects the leader's crash, and every message is acknowledged. Here a process starts one
//! when its successor crashes, leader or not, which replaces any message lost in that crash without acknowledgments.
//! The source does not say how the others learn the result; here it also travels around the ring.
//!
//! **Cost** of an election among n processes: 2n sequential messages. Nothing is persisted. [Monarchical
//! election](super::monarch) needs only the detector, and sends no messages.
//!
//! **Checked by** systems of two to four processes; conformance of every step to `tla/election/Ring.tla`, which refines
//! `tla/election/Election.tla`; and mutation testing. [Counterexamples](crate::counterexamples::ring) show what it does
//! not guarantee.

#![doc(alias("ring election"))]

use crate::detector::{Indication, Request};
use crate::election::Leads;
use crate::event::processes;
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::quorum::ProcessSet;
use crate::stack::{Either, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The ring election layer.
///
/// ```
/// use std::time::Duration;
/// use synod::check::check;
/// use synod::detector::ping::Ping;
/// use synod::election::ring::Ring;
/// use synod::link::fair_loss::FairLossLinks;
/// use synod::stack::{Both, Stack};
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System, Timing};
///
/// let delay = Duration::from_millis(100);
/// let process = Stack::new(Ring::new(2), Both::new(Ping::new(2, delay), FairLossLinks::new()));
/// let system = System::new(vec![process; 2])
///     .timing(Timing::Ticks { unit: delay })
///     .crash_stop(Faults::at_most(1).among([1]))
///     .sometimes("0 leads")
///     .processes(|p| p.states().any(|(_, state)| state.layer.leader == Some(Id::from(0))));
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Ring {
    processes: usize,
}

impl Ring {
    /// Creates the layer for one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Ring { processes }
    }
}

/// A message to the next process on the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// An election in progress, with the live processes that it has visited.
    Election(ProcessSet),
    /// Announces the result of an election.
    Elected {
        /// The elected leader.
        leader: Id,
        /// The processes that the announcement has visited.
        told: ProcessSet,
    },
}

/// The state of the layer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct State {
    /// The processes that the detector has reported as crashed.
    pub stopped: ProcessSet,
    /// The current leader, or `None` before the first election ends.
    pub leader: Option<Id>,
}

impl Layer for Ring {
    type Request = Request;
    type Indication = Leads;
    type RequestBelow = Either<Request, Send<Message>>;
    type IndicationBelow = Either<Indication, Deliver<Message>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("ring");
        out.assume_links("ring", Links::PERFECT);
        let state = State::default();
        if me == Id::from(0) {
            self.begin_election(me, &state, out);
        }
        state
    }

    fn on_request(&self, _me: Id, _state: &mut State, request: Request, _out: &mut Outputs<Self>) {
        match request {}
    }

    fn on_indication(
        &self,
        me: Id,
        state: &mut State,
        below: Either<Indication, Deliver<Message>>,
        out: &mut Outputs<Self>,
    ) {
        match below {
            Either::First(Indication::Suspect(process)) => {
                // Without this: mutant reelects_only_on_leader_crash.
                let was_next = process == self.next(me, state);
                state.stopped.insert(process);
                if was_next {
                    self.begin_election(me, state, out);
                }
            }
            // A perfect detector never withdraws a suspicion.
            Either::First(Indication::Restore(_)) => {}
            Either::Second(Deliver { message: Message::Election(up), .. }) if up.contains(me) => {
                if let Some(leader) = up.difference(state.stopped).iter().last() {
                    self.elect(me, state, leader, ProcessSet::new(), out);
                }
            }
            Either::Second(Deliver { message: Message::Election(up), .. }) => {
                self.pass_on(me, state, Message::Election(up.union(only(me))), out);
            }
            Either::Second(Deliver { message: Message::Elected { leader, told }, .. }) => {
                // Without this: mutant result_circulates_forever.
                if !told.contains(me) {
                    self.elect(me, state, leader, told, out);
                }
            }
        }
    }

    fn name(&self) -> String {
        "Leader election on a ring".to_string()
    }
}

impl Ring {
    /// Returns the next live process on the ring, or `me` if all others have crashed.
    fn next(&self, me: Id, state: &State) -> Id {
        let up = |process: &Id| !state.stopped.contains(*process);
        let after = processes(self.processes).filter(up).find(|process| *process > me);
        after.or_else(|| processes(self.processes).find(up)).unwrap_or(me)
    }

    fn pass_on(&self, me: Id, state: &State, message: Message, out: &mut Outputs<Self>) {
        out.request(Either::Second(Send { to: self.next(me, state), message }));
    }

    fn begin_election(&self, me: Id, state: &State, out: &mut Outputs<Self>) {
        self.pass_on(me, state, Message::Election(only(me)), out);
    }

    /// Adopts `leader`, and forwards the announcement. Crashed leaders never recover, so a leader with a higher ID than
    /// the current one is stale.
    fn elect(&self, me: Id, state: &mut State, leader: Id, told: ProcessSet, out: &mut Outputs<Self>) {
        // Without this: mutant stale_announcement_accepted.
        if state.leader.is_none_or(|before| leader < before) {
            state.leader = Some(leader);
            out.indicate(Leads(leader));
        }
        self.pass_on(me, state, Message::Elected { leader, told: told.union(only(me)) }, out);
    }
}

fn only(process: Id) -> ProcessSet {
    [process].into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::detector::oracle::{CrashNotification, Oracle};
    use crate::link::fair_loss::FairLossLinks;
    use crate::stack::{Both, Stack};

    #[test]
    fn the_start_and_a_crash_each_cost_one_election_of_two_messages_per_process() {
        let mut cluster =
            Cluster::new(vec![Stack::new(Ring::new(4), Both::new(Oracle::new(), FairLossLinks::new())); 4]);
        assert_eq!(cluster.settle(), 2 * 4);
        for id in 0..3 {
            cluster.act(id, |process| process.receive(3, Either::First(CrashNotification(Id::from(3)))));
        }
        assert_eq!(cluster.settle(), 2 * 3);
        assert_eq!(cluster.told[..3], [[3, 2].map(|leader| Leads(Id::from(leader))); 3]);
    }
}
