//! Failure detector oracle: a perfect detector for model checking, which the system notifies of each crash.
//!
//! An algorithm that needs a detector can be checked on it without modeling time, and in far fewer states. On nodes,
//! use [`ping`](super::ping), which has the same guarantees under its timing assumptions.
//!
//! ```
//! use synod::detector::oracle::{CrashNotification, Oracle};
//! use synod::{by_hand::Cluster, detector::Indication};
//!
//! let mut cluster = Cluster::new(vec![Oracle::new(); 2]);
//! cluster.crash(1);
//! cluster.act(0, |process| process.receive(1, CrashNotification(1.into()))); // In a model, the system sends this.
//! assert_eq!(cluster.indications(0), [Indication::Suspect(1.into())]);
//! ```
//!
//! **Guarantees**, by construction:
//!
//! - `accuracy`: no live process is suspected.
//! - `completeness`: every crashed process is eventually suspected.
//!
//! An [erring](Oracle::erring) oracle also suspects the given live processes once each, at any time, and later
//! withdraws the suspicion.
//!
//! **Model**: crash-stop processes, in a system with [crash notifications](crate::system::System::crash_notifications);
//! links that lose no messages.
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §3.4, which states the guarantees. The
//! oracle has no protocol of its own: it sends no messages, and forwards the system's notifications.
//!
//! **Checked by** systems of two and three processes; conformance of the indications to `tla/detector/Detector.tla`;
//! and mutation testing. [Counterexamples](crate::counterexamples::oracle) show what it does not guarantee.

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

/// The delay before a false suspicion, and its duration, when time is simulated.
const SOON: Range<Duration> = Duration::from_millis(1)..Duration::from_millis(50);

/// A crash notification: the given process has crashed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
#[serde(rename = "Obituary")]
pub struct CrashNotification(pub Id);

/// The failure detector of one process, which learns of crashes from the system.
///
/// ```
/// use synod::check::check;
/// use synod::detector::oracle::{CrashNotification, Oracle};
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System};
///
/// let system = System::new(vec![Oracle::new(); 2])
///     .crash_stop(Faults::at_most(1).among([1]))
///     .crash_notifications(CrashNotification)
///     .sometimes("a stop is noticed")
///     .processes(|p| p.states().any(|(_, suspected)| suspected.contains(Id::from(1))));
/// // The states: no crash, process 1 has crashed, process 0 has detected it.
/// check(&system).unique_states(3).verified();
/// ```
#[derive(Clone, Debug, Default)]
pub struct Oracle {
    mistakes: ProcessSet,
}

impl Oracle {
    /// Creates an oracle that suspects only crashed processes.
    pub fn new() -> Self {
        Oracle::default()
    }

    /// Creates an oracle that also falsely suspects each process in `about` once, and later withdraws the suspicion.
    #[doc(alias = "false suspicions")]
    pub fn erring(about: impl IntoIterator<Item = Id>) -> Self {
        Oracle { mistakes: about.into_iter().collect() }
    }
}

/// A timer of an oracle that makes false suspicions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Mistake {
    /// Falsely suspects the process.
    Make(Id),
    /// Withdraws the false suspicion.
    TakeBack(Id),
}

impl Actor for Oracle {
    type Msg = Event<Request, Indication, CrashNotification>;
    /// The suspected processes.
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
            Event::Wire(CrashNotification(process)) => {
                out.cancel_timer(Mistake::Make(process));
                // Without this: mutant crashed_process_restored.
                out.cancel_timer(Mistake::TakeBack(process));
                // Without this: mutant suspicion_reported_twice.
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
