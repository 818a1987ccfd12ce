//! Eventually perfect failure detector (◇P): it suspects a process that misses a heartbeat round, and increases its
//! timeout when a suspicion proves false.
//!
//! Use it to detect crashes when the message delay is not known in advance.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::detector::{Indication, eventually_perfect::EventuallyPerfect};
//!
//! let mut cluster =
//!     Cluster::new(vec![EventuallyPerfect::new(2, Duration::from_millis(100), Duration::from_secs(1)); 2]);
//! cluster.crash(1);
//! cluster.run_for(Duration::from_secs(1));
//! cluster.restart(1);
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Indication::Suspect(1.into()), Indication::Restore(1.into())]);
//! ```
//!
//! **Guarantees**:
//!
//! - `completeness`: every crashed process is eventually suspected (strong completeness).
//! - `eventual accuracy`: eventually no live process is suspected (eventual strong accuracy).
//!
//! **Model**: partial synchrony. Processes crash and may restart, and links may lose, duplicate and reorder messages.
//! After some unknown time, no message is lost, and a round trip takes less than the maximum round length. Until then,
//! there may be any number of false suspicions. If loss never ends, completeness still holds, and each false suspicion
//! is withdrawn after a round with a reply. Run the detector [directly on the network](super): inside `linked`, its
//! pings to a crashed process would queue up without bound.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Cachin, Guerraoui, Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, algorithm
//! 2.7, "increasing timeout".
//!
//! **Cost** of a round among n processes: 2n(n-1) messages. A crash is detected within two rounds. Nothing is saved.
//!
//! **Deviations.** The round length has an upper limit, because a crash is detected only at the end of a round.
//!
//! **Bad input**: the constructor panics if the first round has zero length or exceeds the maximum.
//!
//! **Checked by** systems of two and three processes, with time in ticks, lossy links and initially unbounded message
//! delays; conformance of every step to `tla/detector/EventuallyPerfect.tla`, which refines
//! `tla/detector/Detector.tla`; and mutation testing. [Counterexamples](crate::counterexamples::eventually_perfect)
//! show what it does not guarantee.

#![doc(alias("eventually perfect failure detector", "diamond P", "increasing timeout"))]

use crate::detector::{Indication, Message, Request};
use crate::event::{Emit, Event, others};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// The eventually perfect failure detector of one process.
///
/// ```
/// use std::time::Duration;
/// use synod::check::check;
/// use synod::detector::eventually_perfect::EventuallyPerfect;
/// use synod::system::{System, Timing};
///
/// // A message takes a second, which the detector does not know.
/// let second = Duration::from_secs(1);
/// let system = System::new(vec![EventuallyPerfect::new(2, second, 3 * second); 2])
///     .timing(Timing::Ticks { unit: second })
///     .sometimes("false suspicion").processes(|p| p.states().any(|(_, state)| !state.suspected.is_empty()))
///     .eventually_always("accuracy").processes(|p| p.states().all(|(_, state)| state.suspected.is_empty()));
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct EventuallyPerfect {
    processes: usize,
    first: Duration,
    longest: Duration,
}

impl EventuallyPerfect {
    /// Creates the detector for one of `processes` processes.
    ///
    /// The first round lasts `first`. After each false suspicion the round length grows by `first`, up to `longest`.
    /// For accuracy, `longest` must exceed the eventual bound on a round trip.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is 0, or if `first` is zero or exceeds `longest`.
    pub fn new(processes: usize, first: Duration, longest: Duration) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        assert!(!first.is_zero(), "the detector's first round must be longer than zero");
        assert!(first <= longest, "the detector's first round ({first:?}) must not exceed its longest ({longest:?})");
        EventuallyPerfect { processes, first, longest }
    }
}

/// The state of a detector.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The processes that have replied in this round.
    pub answered: ProcessSet,
    /// The processes that are currently suspected.
    pub suspected: ProcessSet,
    /// The current round length.
    #[rename(unchanged)]
    pub round: Duration,
}

impl Actor for EventuallyPerfect {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = ();
    /// The end of a round.
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        let state = State { round: self.first, ..State::default() };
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
        // Without this: mutants timeout_not_increased, backoff_needs_all_suspects_alive.
        if !state.answered.intersection(state.suspected).is_empty() {
            state.round = self.longest.min(state.round + self.first);
        }
        for process in others(self.processes, id) {
            if !state.answered.contains(process) {
                if state.suspected.insert(process) {
                    out.indicate(id, Indication::Suspect(process));
                }
            // Without this: mutant suspicion_never_withdrawn.
            } else if state.suspected.remove(process) {
                out.indicate(id, Indication::Restore(process));
            }
        }
        state.answered = ProcessSet::new();
        self.begin_round(id, state, out);
    }

    fn name(&self) -> String {
        "Eventually perfect failure detector".to_string()
    }
}

impl EventuallyPerfect {
    fn begin_round(&self, id: Id, state: &State, out: &mut Out<Self>) {
        for process in others(self.processes, id) {
            out.wire(process, Message::Ask);
        }
        out.set_timer((), state.round..state.round);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::step::Input;

    #[test]
    fn only_a_false_suspicion_lengthens_the_round_by_the_first_length_up_to_the_limit() {
        let actor = EventuallyPerfect::new(2, Duration::from_secs(2), Duration::from_secs(7));
        let mut detector = Process::new(actor, 0, 2);
        let rounds = [true, false, false, true, true, false, true, false, true].map(|is_answered| {
            if is_answered {
                detector.receive(1, Message::Answer);
            }
            detector.step(Input::Timeout(()));
            detector.state.round.as_secs()
        });
        assert_eq!(rounds, [2, 2, 2, 4, 4, 4, 6, 6, 7]);
    }
}
