//! A perfect failure detector that is part of the model: the system tells it of each stop. So what stands on a detector is checked
//! without time, and in far fewer states. Nodes have [`ping`](super::ping), which guarantees the same under its model.
//!
//! **Guarantees** completeness and accuracy, by construction. One that [errs](Oracle::erring) suspects others wrongly, once each, at any
//! time, and takes it back.
//!
//! **Model**: processes that crash for good, in a system with [obituaries](crate::system::System::obituaries); links that lose nothing.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §3.4, which states the guarantees. There is no algorithm: the
//! oracle says what the system tells it.
//!
//! **Checked by** systems of two and three processes; what their applications see against `tla/detector/Detector.tla`; errors put into
//! its source, each of which must be noticed. `docs/runs/oracle.md` shows what it does not guarantee.

use crate::crash_stop;
use crate::detector::{Indication, Request};
use crate::event::{Emit, Event};
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::ops::Range;
use std::time::Duration;

/// When an oracle errs, and how long, where time is simulated.
const SOON: Range<Duration> = Duration::from_millis(1)..Duration::from_millis(50);

/// The news that a process has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Obituary(pub Id);

/// The failure detector of one process, which the system tells who has stopped.
///
/// ```
/// use synod::check::check;
/// use synod::detector::oracle::{Obituary, Oracle};
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System};
///
/// let system = System::new(vec![Oracle::new(); 2])
///     .crash_stop(Faults::at_most(1).among([1]))
///     .obituaries(Obituary)
///     .sometimes("a stop is noticed")
///     .processes(|p| p.states().any(|(_, suspected)| suspected.contains(Id::from(1))));
/// // Nobody has stopped, process 1 has, process 0 knows.
/// check(&system).unique_states(3).verified();
/// ```
#[derive(Clone, Debug, Default)]
pub struct Oracle {
    mistakes: ProcessSet,
}

impl Oracle {
    /// Creates an oracle that suspects only who has stopped.
    pub fn new() -> Self {
        Oracle::default()
    }

    /// Creates one that also suspects these processes wrongly, once each, and takes it back.
    pub fn erring(about: impl IntoIterator<Item = Id>) -> Self {
        Oracle { mistakes: about.into_iter().collect() }
    }
}

/// What an oracle does that errs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Mistake {
    /// It suspects a process.
    Make(Id),
    /// It takes that back.
    TakeBack(Id),
}

impl Actor for Oracle {
    type Msg = Event<Request, Indication, Obituary>;
    /// Who is suspected.
    type State = ProcessSet;
    type Storage = ();
    type Timer = Mistake;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> ProcessSet {
        crash_stop::assume("oracle", out);
        for process in self.mistakes.iter() {
            out.set_timer(Mistake::Make(process), SOON);
        }
        ProcessSet::new()
    }

    fn on_msg(&self, id: Id, suspected: &mut Cow<ProcessSet>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Wire(Obituary(process)) => {
                out.cancel_timer(Mistake::Make(process));
                // Without this: mutant the_dead_are_restored.
                out.cancel_timer(Mistake::TakeBack(process));
                // Without this: mutant tells_twice.
                if suspected.to_mut().insert(process) {
                    out.indicate(id, Indication::Suspect(process));
                }
            }
            Event::Request(request) => match request {},
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, suspected: &mut Cow<ProcessSet>, mistake: &Mistake, out: &mut Out<Self>) {
        match *mistake {
            Mistake::Make(process) => {
                suspected.to_mut().insert(process);
                out.indicate(id, Indication::Suspect(process));
                out.set_timer(Mistake::TakeBack(process), SOON);
            }
            Mistake::TakeBack(process) => {
                suspected.to_mut().remove(process);
                out.indicate(id, Indication::Restore(process));
            }
        }
    }

    fn name(&self) -> String {
        "Oracle".to_string()
    }
}
