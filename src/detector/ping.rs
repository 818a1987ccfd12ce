//! Perfect failure detector (P): in each round a process pings all others, and suspects those that have not replied by
//! the end of the round.
//!
//! Use it to detect crashes when the message delay has a known bound.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::detector::{Indication, ping::Ping};
//!
//! let mut cluster = Cluster::new(vec![Ping::new(3, Duration::from_millis(10)); 3]);
//! cluster.crash(2);
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Indication::Suspect(2.into())]);
//! ```
//!
//! **Guarantees**:
//!
//! - `accuracy`: no live process is suspected (strong accuracy).
//! - `completeness`: every crashed process is eventually suspected (strong completeness).
//!
//! **Model**: synchronous. Crash-stop processes start at the same time, links lose no messages, a message takes at most
//! the given delay, and clocks run at the same rate. A process may be suspected if it is paused for longer than one
//! delay, or if one message is lost, and then stays suspected. If that can happen, use the
//! [eventually perfect](super::eventually_perfect) detector. Completeness holds on lossy links too.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Cachin, Guerraoui, Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, algorithm
//! 2.5, "exclude on timeout".
//!
//! **Cost** of a round among n processes: 2n(n-1) messages in three delays. A crash is detected within two rounds.
//! Nothing is saved.
//!
//! **Deviations.** A suspected process is not pinged again.
//!
//! **Bad input**: the constructor panics if the delay is zero. A round cannot be too short: it lasts three delays, and
//! a reply takes two.
//!
//! **Checked by** systems of two and three processes, with time in ticks; conformance of every step to
//! `tla/detector/Ping.tla`, which refines `tla/detector/Detector.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::ping) show what it does not guarantee.

#![doc(alias("perfect failure detector", "heartbeat", "exclude on timeout"))]

use crate::crash_stop;
use crate::detector::{Indication, Message, Request};
use crate::event::{Emit, Event, others};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// The length of a round, in delays: more than the two of a question and its answer.
const ROUND: u32 = 3;

/// The perfect failure detector of one process.
///
/// ```
/// use std::time::Duration;
/// use synod::check::check;
/// use synod::detector::ping::Ping;
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System, Timing};
///
/// let delay = Duration::from_millis(100);
/// let system = System::new(vec![Ping::new(2, delay); 2])
///     .timing(Timing::Ticks { unit: delay })
///     .crash_stop(Faults::at_most(1).among([1]))
///     .sometimes("a stop is noticed")
///     .processes(|p| p.states().any(|(_, state)| state.suspected.contains(Id::from(1))))
///     .always("only crashed processes are suspected")
///     .processes(|p| p.states().all(|(_, state)| state.suspected.iter().all(|other| p.get(other).state().is_none())));
/// check(&system).verified();
/// ```
#[doc(alias = "PerfectFailureDetector")]
#[derive(Clone, Debug)]
pub struct Ping {
    processes: usize,
    delay: Duration,
}

impl Ping {
    /// Creates the detector for one of `processes` processes. `delay` is the upper bound on the delay of a message.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0, or if `delay` is zero.
    pub fn new(processes: usize, delay: Duration) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        assert!(!delay.is_zero(), "the detector's message delay must be longer than zero");
        Ping { processes, delay }
    }
}

/// The state of a detector.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The processes that have replied in this round.
    pub answered: ProcessSet,
    /// The processes that are suspected to have crashed.
    pub suspected: ProcessSet,
}

impl Actor for Ping {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = ();
    /// The end of a round.
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        crash_stop::assume("ping", out);
        let state = State::default();
        self.begin_round(id, &state, out);
        state
    }

    fn on_msg(&self, _id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Wire(Message::Ask) => out.wire(from, Message::Answer),
            Event::Wire(Message::Answer) => {
                state.to_mut().answered.insert(from);
            }
            Event::Request(request) => match request {},
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, _timer: &(), out: &mut Out<Self>) {
        let state = state.to_mut();
        for process in others(self.processes, id) {
            // Without this: mutant suspects_everyone.
            if !state.answered.contains(process) && state.suspected.insert(process) {
                out.indicate(id, Indication::Suspect(process));
            }
        }
        state.answered = ProcessSet::new();
        self.begin_round(id, state, out);
    }

    fn name(&self) -> String {
        "Perfect failure detector".to_string()
    }
}

impl Ping {
    fn begin_round(&self, id: Id, state: &State, out: &mut Out<Self>) {
        for process in others(self.processes, id).filter(|process| !state.suspected.contains(*process)) {
            out.wire(process, Message::Ask);
        }
        let round = self.delay * ROUND;
        out.set_timer((), round..round);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::step::Input;

    #[test]
    fn a_suspected_process_is_not_pinged_again() {
        let mut detector = Process::new(Ping::new(3, Duration::from_secs(1)), 0, 3);
        detector.receive(1, Message::Answer);
        let round = detector.step(Input::Timeout(()));
        assert_eq!(round.indications, [Indication::Suspect(Id::from(2))]);
        assert_eq!(round.sent, [(Id::from(1), Message::Ask)]);
    }
}
