//! For each problem one workload, one oracle, and wrong histories that the oracle must reject.
//!
//! The runs on nodes and the soak runs share them, so a workload must take its time and its choices from [`Clients`].

/// Returns from an oracle unless a condition holds of an event.
macro_rules! require {
    ($condition:expr, $entry:expr, $property:literal) => {
        if !$condition {
            return Err(super::violated($property, $entry));
        }
    };
}

mod appends;
mod batch;
mod commit;
mod consensus;
mod crdt;
mod delivery;
mod detector;
mod election;
mod generals;
mod handshake;
mod jobs;
mod machine;
mod memory;
mod mutex;
mod release;
mod siblings;
mod snapshot;
mod spanner;
mod stream;
mod time;
mod transaction;

use crate::clients::Clients;
use std::fmt::Debug;
use synod::runtime::replay::Observed;
use synod_nodes::Payload;
use synod_nodes::problem::Problem;
use synod_nodes::value::Indication;
use synod_replay::problem::{Entry, Mapped, Unmapped};
use synod_testkit::replay::{Oracle, OracleError};

/// The applications of a problem. A run checks progress by waiting for their operations, and safety by the oracle.
pub trait Workload {
    /// Begins an operation at a node, unless it has none to begin now.
    fn offer(&mut self, _clients: &mut Clients, _node: usize) -> bool {
        false
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &Indication);

    fn on_tick(&mut self, _clients: &mut Clients) {}

    fn on_stop(&mut self, _clients: &mut Clients, _node: usize) {}

    fn on_restart(&mut self, _clients: &mut Clients, _node: usize) {}

    /// Describes what must still happen although no operation is open.
    fn lag(&self, _clients: &Clients) -> Option<String> {
        None
    }

    /// The oracle: returns the first violation of safety in a history.
    fn check(&self, history: &[Entry]) -> Result<(), String>;
}

pub fn workload(problem: Problem) -> Box<dyn Workload> {
    match problem {
        Problem::Link { once, order } => Box::new(delivery::Links { once, order }),
        Problem::Handshake => Box::<handshake::Handshakes>::default(),
        Problem::Stream => Box::<stream::Sessions>::default(),
        Problem::Jobs => Box::new(jobs::Jobs),
        Problem::Broadcast { order, reach, logged } => Box::new(delivery::Broadcasts::new(order, reach, logged)),
        Problem::Consensus { binary, retried } => Box::new(consensus::Proposals::new(binary, retried)),
        Problem::StateMachine(machine) => Box::new(machine::Commands::new(machine)),
        Problem::Generals => Box::<generals::Command>::default(),
        Problem::Memory(cells, consistency) => Box::new(memory::Accesses { cells, consistency }),
        Problem::ReleaseConsistency => Box::<release::CriticalSections>::default(),
        Problem::Commit => Box::<commit::Commits>::default(),
        Problem::Transaction { clocked } => Box::new(transaction::Transactions::new(clocked)),
        Problem::Spanner { servers } => Box::new(spanner::Sessions::new(servers)),
        Problem::Detector { perfect } => Box::new(detector::Suspicions { perfect, suspected: Default::default() }),
        Problem::Election { orderly } => Box::new(election::Leaders { orderly, named: Default::default() }),
        Problem::Mutex => Box::<mutex::Visits>::default(),
        Problem::Time => Box::new(time::Synchronizations),
        Problem::Lease => Box::<time::Tenures>::default(),
        Problem::Siblings { fresh } => Box::new(siblings::Updates::new(fresh)),
        Problem::Crdt(crdt) => Box::new(crdt::Edits::new(crdt)),
        Problem::Snapshot => Box::<snapshot::Snapshots>::default(),
        Problem::Appends => Box::<appends::Appends>::default(),
        Problem::Batch => Box::<batch::Jobs>::default(),
    }
}

pub const ORACLES: [(&str, fn()); 23] = [
    ("link", delivery::rejects_links),
    ("handshake", handshake::rejects),
    ("stream", stream::rejects),
    ("jobs", jobs::rejects),
    ("broadcast", delivery::rejects_broadcasts),
    ("consensus", consensus::rejects),
    ("state_machine", machine::rejects),
    ("generals", generals::rejects),
    ("register", memory::rejects_registers),
    ("shared_memory", memory::rejects_scans),
    ("release_consistency", release::rejects),
    ("commit", commit::rejects),
    ("transaction", transaction::rejects),
    ("detector", detector::rejects),
    ("election", election::rejects),
    ("mutex", mutex::rejects),
    ("time", time::rejects_readings),
    ("lease", time::rejects_leases),
    ("siblings", siblings::rejects),
    ("crdt", crdt::rejects),
    ("snapshot", snapshot::rejects),
    ("appends", appends::rejects),
    ("batch", batch::rejects),
];

fn violated(property: &str, entry: &Entry<impl Debug, impl Debug>) -> String {
    OracleError::violated(property, entry).to_string()
}

/// Checks a history with an oracle of `synod-problems`.
fn consult<R, I>(oracle: impl Oracle<R, I>, history: &[Entry<R, I>]) -> Result<(), String> {
    oracle.check(history).map_err(|error| error.to_string())
}

/// Converts the requests and indications of a history, and leaves out those for which there is no result.
fn converted<R, I, S, J>(
    history: &[Entry<R, I>],
    request: impl Fn(&R) -> Option<S>,
    indication: impl Fn(&I) -> Option<J>,
) -> Vec<Entry<S, J>> {
    let convert = |Entry { at, node, event }: &Entry<R, I>| {
        let event = match event {
            Observed::Request(asked) => Observed::Request(request(asked)?),
            Observed::Indication(told) => Observed::Indication(indication(told)?),
            Observed::Restart => Observed::Restart,
            _ => Observed::Stop,
        };
        Some(Entry { at: *at, node: *node, event })
    };
    history.iter().filter_map(convert).collect()
}

fn value(number: u64) -> Payload {
    Payload::numbered(number, 0)
}

/// An oracle, and the mapping to the specification of the same problem.
struct Checks<'c, R, I> {
    oracle: &'c dyn Fn(&[Entry<R, I>]) -> Result<(), String>,
    spec: Option<&'c dyn Fn(&[Entry<R, I>]) -> Result<Mapped, Unmapped>>,
}

impl<R: Clone, I: Clone> Checks<'_, R, I> {
    /// Asserts that the last event violates a property, and no earlier one does.
    #[track_caller]
    fn reject(&self, property: &str, events: &[(usize, Observed<R, I>)]) {
        let entries = events.iter().cloned().enumerate();
        let history: Vec<_> = entries.map(|(at, (node, event))| Entry { at, node, event }).collect();
        let before = &history[..history.len() - 1];
        assert_eq!((self.oracle)(before), Ok(()), "{property}");
        let violation = (self.oracle)(&history).expect_err(property);
        assert!(violation.starts_with(property), "{property}: {violation}");
        if let Some(spec) = self.spec {
            let refused = match spec(&history) {
                Ok(mapped) => mapped.report().and_then(|report| report.refusal).map(|refusal| refusal.place),
                Err(Unmapped::Impossible(at, _)) => Some(at),
                Err(Unmapped::Unknown(_)) => None,
            };
            assert_eq!(refused, Some(before.len()), "the event that the spec refuses for {property}");
        }
    }

    /// Returns the oracle alone, for properties that the specification does not have.
    fn oracle(&self) -> Self {
        Checks { oracle: self.oracle, spec: None }
    }
}
