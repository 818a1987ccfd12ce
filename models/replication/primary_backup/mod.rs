//! The systems of [`synod::replication::primary_backup`].

mod failover;

use super::restarts::restarting;
use super::views::{READERS, THREE, TWO, changing, group, stopping};
use crate::Algorithm;
use crate::conformance::Suite;
use crate::register::journal::Journal;
use crate::register::spec::{ATOMIC, held, recording};
use stateright::actor::Actor;
use synod::link::{ordered::OrderedLinks, perfect::PerfectLinks, plain::PlainLinks};
use synod::replication::primary_backup::{MessageOf, PrimaryBackup};
use synod::replication::view::View;
use synod::stack::Stack;
use synod::system::Network;

/// Returns the registry entry for primary-backup replication.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "primary_backup",
        family: "replication",
        summary: "primary-backup replication: the primary responds once all backups have a command; views are \
                  external",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two members, either of which may crash; two writes and two reads
    two: verified(4_438, stopping(process, copy, TWO));
    /// three members, any two of which may crash; one write and two reads
    three: verified(39_180, stopping(process, copy, THREE));
    /// two live members swap roles, and the client joins as a third
    regrouped: verified(93_531, changing(process, &[&[1, 0, 2]], TWO));
    /// a live member that serves no reads is removed from the view, and rejoins
    returns: verified(10_111, changing(process, &[&[0], &[0, 1]], READERS));
    /// the next primary restarts, is removed, and joins an older view through a retransmission
    restarts: verified(191_654, restarting(over_links(), &[&[0, 1], &[1, 0]]));
    /// a live primary is removed from the view: expects that it serves a stale read
    live_primary: violated(446, "atomicity", 6, changing(process, &[&[1]], READERS));
    /// the primary of three members crashes, and both backups ask an arbitration server to take its place
    arbitrated: verified(3_159, failover::arbitrated());
    /// an arbitration server lets a readmitted backup become the primary only after it has the current state
    readmitted: verified(65_051, failover::readmitted());
    /// an arbitration server promotes a backup that falsely suspects the primary: expects a stale read (split brain)
    split_brain: violated(115, "atomicity", 5, failover::split_brain());
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |planned, scripts| held(ATOMIC, recording(group(process, 2, planned), scripts).network(Network::fifo()));
    Suite::of(held(&[&[1, 0]], READERS).taking(357), held(&[&[1, 0, 2], &[0, 1]], TWO))
}

type Process = Stack<PrimaryBackup<Journal>, PlainLinks<MessageOf<Journal>>>;

fn copy(state: &<Process as Actor>::State) -> Option<&Journal> {
    state.layer.replica.as_ref().map(|replica| &replica.machine)
}

fn process(processes: usize, view: View) -> Process {
    Stack::new(
        PrimaryBackup::new(processes, view, Journal::default()).expect("the members are processes"),
        PlainLinks::new(),
    )
}

fn over_links() -> Stack<PrimaryBackup<Journal>, OrderedLinks<MessageOf<Journal>>> {
    let layer = PrimaryBackup::new(2, View::new(0, [0, 1]), Journal::default()).expect("the members are processes");
    Stack::new(layer, PerfectLinks::new().window(1).in_order())
}
