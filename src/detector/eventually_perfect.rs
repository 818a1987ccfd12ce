//! An eventually perfect failure detector: who has not answered by the end of a round is suspected, until it answers after all; then
//! rounds get longer.
//!
//! **Guarantees** completeness, and accuracy from some moment on.
//!
//! **Model**: processes that crash, and may restart; links that lose nothing; from some unknown moment on, a question and its answer take less than
//! the longest round that is allowed. Before that, suspicions may be wrong, again and again.
//!
//! **Faults**: crash, restart, reordering.
//!
//! **Source**: Cachin, Guerraoui, Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, algorithm 2.7, "increasing
//! timeout". Deviation: a round has a largest length, since a stop is noticed no sooner than its end.
//!
//! **Cost** of a round, among n processes: 2n(n-1) messages. A stop is noticed within two rounds. Nothing is saved.
//!
//! **Bad input**: a first round of no length is refused, and a largest one that is shorter.
//!
//! **Checked by** systems of two processes, where time passes in ticks, and messages take any time at first; what their applications see
//! against `tla/detector/Detector.tla`; errors put into its source, each of which must be noticed. `docs/runs/eventually_perfect.md` shows
//! what it does not guarantee.

use crate::detector::{Indication, Message, Request};
use crate::event::{Emit, Event, others};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// An eventually perfect failure detector of one process.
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
///     .sometimes("a mistake").processes(|p| p.states().any(|(_, state)| !state.suspected.is_empty()))
///     .eventually_always("no mistake").processes(|p| p.states().all(|(_, state)| state.suspected.is_empty()));
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct EventuallyPerfect {
    processes: usize,
    first: Duration,
    longest: Duration,
}

impl EventuallyPerfect {
    /// Creates the detector of one among so many processes. Its first round lasts `first`; after each mistake a round lasts longer by as
    /// much, but never longer than `longest`. Accuracy needs that to be more than a question and its answer take in the end.
    ///
    /// # Panics
    ///
    /// When `first` is zero, or longer than `longest`.
    pub fn new(processes: usize, first: Duration, longest: Duration) -> Self {
        assert!(!first.is_zero(), "a round of a detector takes time: its length is not zero");
        assert!(first <= longest, "the first round of a detector lasts {first:?}, but the longest {longest:?}");
        EventuallyPerfect { processes, first, longest }
    }
}

/// The state of a detector.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// Who has answered in this round.
    pub answered: ProcessSet,
    /// Who seems to have stopped.
    pub suspected: ProcessSet,
    /// How long a round lasts.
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
        // Without this: mutant never_waits_longer.
        if !state.answered.intersection(state.suspected).is_empty() {
            state.round = self.longest.min(state.round + self.first);
        }
        for process in others(self.processes, id) {
            if !state.answered.contains(process) {
                if state.suspected.insert(process) {
                    out.indicate(id, Indication::Suspect(process));
                }
            // Without this: mutant never_takes_back.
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
