//! Monarchical leader election, as a layer on any failure detector: the leader is the process with the highest ID that
//! is not suspected.
//!
//! Use it to get a leader from a failure detector, with no further messages.
//!
//! ```
//! use std::time::Duration;
//! use synod::election::{Leads, monarch::Monarch};
//! use synod::{by_hand::Cluster, detector::ping::Ping, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Monarch::new(3), Ping::new(3, Duration::from_millis(10))); 3]);
//! cluster.run_for(Duration::from_secs(1));
//! cluster.crash(2);
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Leads(2.into()), Leads(1.into())]);
//! ```
//!
//! **Guarantees**:
//!
//! - `at most one leader at a time`: with a [perfect](crate::detector::ping) detector, no two live processes consider
//!   themselves the leader.
//! - `a leader is replaced only after it crashes`: with a perfect detector, no process abandons a live leader.
//! - `eventual leadership`: eventually all live processes name the same live leader.
//!
//! The first follows from the second. Neither holds with an [eventually perfect](crate::detector::eventually_perfect)
//! detector.
//!
//! **Model**: crash-stop processes, and the model of the underlying failure detector.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: Cachin, Guerraoui, Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, algorithm
//! 2.6, "monarchical leader election".
//!
//! **Cost**: none beyond that of the failure detector. Nothing is persisted.
//!
//! **Checked by** systems of two to four processes, on all three detectors; conformance of every step on the oracle to
//! `tla/election/Monarch.tla`, and of the indications on all three to `tla/election/Election.tla`, which it refines;
//! and mutation testing. [Counterexamples](crate::counterexamples::monarch) show what it does not guarantee.

#![doc(alias("monarchical leader election", "Omega"))]

use crate::detector::{Indication, Request};
use crate::election::Leads;
use crate::event::processes;
use crate::quorum::ProcessSet;
use crate::rename::Rename;
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;

/// The monarchical leader election layer.
///
/// ```
/// use std::time::Duration;
/// use synod::check::check;
/// use synod::detector::ping::Ping;
/// use synod::election::monarch::Monarch;
/// use synod::stack::Stack;
/// use synod::stateright::actor::Id;
/// use synod::system::{Faults, System, Timing};
///
/// let delay = Duration::from_millis(100);
/// let system = System::new(vec![Stack::new(Monarch::new(2), Ping::new(2, delay)); 2])
///     .timing(Timing::Ticks { unit: delay })
///     .crash_stop(Faults::at_most(1).among([1]))
///     .sometimes("0 leads")
///     .processes(|p| p.states().any(|(_, state)| state.layer.leader == Some(Id::from(0))))
///     .always("1 leads, while it is up")
///     .processes(|p| {
///         let leads = |id| p.states().all(|(_, state)| state.layer.leader == Some(Id::from(id)));
///         p.get(Id::from(1)).state().is_none() || leads(1)
///     });
/// check(&system).verified();
/// ```
#[derive(Clone, Debug)]
pub struct Monarch {
    processes: usize,
}

impl Monarch {
    /// Creates the layer for one of `processes` processes. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Monarch { processes }
    }
}

/// The state of the layer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct State {
    /// The suspected processes.
    pub suspected: ProcessSet,
    /// The current leader. `None` only before the layer starts.
    pub leader: Option<Id>,
}

impl Layer for Monarch {
    type Request = Request;
    type Indication = Leads;
    type RequestBelow = Request;
    type IndicationBelow = Indication;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        let mut state = State::default();
        self.elect(&mut state, out);
        state
    }

    fn on_request(&self, _me: Id, _state: &mut State, request: Request, _out: &mut Outputs<Self>) {
        match request {}
    }

    fn on_indication(&self, _me: Id, state: &mut State, indication: Indication, out: &mut Outputs<Self>) {
        match indication {
            Indication::Suspect(process) => state.suspected.insert(process),
            Indication::Restore(process) => state.suspected.remove(process),
        };
        self.elect(state, out);
    }

    fn name(&self) -> String {
        "Monarchical leader election".to_string()
    }
}

impl Monarch {
    /// Elects the unsuspected process with the highest ID, unless it is already the leader.
    fn elect(&self, state: &mut State, out: &mut Outputs<Self>) {
        let highest = processes(self.processes).rfind(|process| !state.suspected.contains(*process));
        if let Some(highest) = highest
            && state.leader != Some(highest)
        {
            state.leader = Some(highest);
            out.indicate(Leads(highest));
        }
    }
}
