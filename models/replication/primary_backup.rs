//! The systems of [`synod::replication::primary_backup`].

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

/// Primary and backups in all its places.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "primary_backup",
        family: "replication",
        summary: "a primary orders commands, and answers when all backups have them; numbered views come from outside",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two members, either of which stops; two writes and two reads
    two: verified(4_438, stopping(process, copy, TWO));
    /// three members, any two of which stop; a write and two reads
    three: verified(39_180, stopping(process, copy, THREE));
    /// the two members change places while both are up, and the client becomes a third
    regrouped: verified(93_531, changing(process, &[&[1, 0, 2]], TWO));
    /// a member that answers no reads is left out while it is up, and comes back
    returns: verified(10_111, changing(process, &[&[0], &[0, 1]], READERS));
    /// the next primary restarts and is left out, and joins an older view from a retransmission
    restarts: verified(191_654, restarting(over_links(), &[&[0, 1], &[1, 0]]));
    /// the primary is left out while it is up: expects that it answers with an old value
    live_primary: violated(446, "atomicity", 6, changing(process, &[&[1]], READERS));
}

/// How it is held against the specification.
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
