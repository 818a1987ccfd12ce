//! The systems of [`synod::replication::chain`].

pub mod spec;

use super::restarts::restarting;
use super::views::{READERS, THREE, TWO, changing, stopping};
use crate::Algorithm;
use crate::register::journal::Journal;
use stateright::actor::Actor;
use synod::link::{ordered::OrderedLinks, perfect::PerfectLinks, plain::PlainLinks};
use synod::replication::chain::Chain;
use synod::replication::primary_backup::MessageOf;
use synod::replication::view::View;
use synod::stack::Stack;

/// Chain replication in all its places.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "chain",
        family: "replication",
        summary: "a command goes through a chain of copies, whose tail answers; numbered views come from outside",
        spec: "Chain.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

systems! {
    /// two members, either of which stops; two writes and two reads
    two: verified(5_483, stopping(process, copy, TWO));
    /// three members, any two of which stop; a write and two reads
    three: verified(28_101, stopping(process, copy, THREE));
    /// the two members change places while both are up, and the client becomes a third
    regrouped: verified(18_682, changing(process, &[&[1, 0, 2]], TWO));
    /// a member that answers no reads is left out while it is up, and comes back
    returns: verified(6_904, changing(process, &[&[1], &[1, 0]], READERS));
    /// the tail restarts and is left out, and joins an older view from a retransmission
    restarts: verified(17_580, restarting(over_links(), &[&[0, 1]]));
    /// the tail is left out while it is up: expects that it answers with an old value
    live_tail: violated(423, "atomicity", 6, changing(process, &[&[0]], READERS));
}

type Process = Stack<Chain<Journal>, PlainLinks<MessageOf<Journal>>>;

fn copy(state: &<Process as Actor>::State) -> Option<&Journal> {
    state.layer.replica.as_ref().map(|replica| &replica.machine)
}

fn process(processes: usize, view: View) -> Process {
    Stack::new(Chain::new(processes, view, Journal::default()).expect("the members are processes"), PlainLinks::new())
}

fn over_links() -> Stack<Chain<Journal>, OrderedLinks<MessageOf<Journal>>> {
    let layer = Chain::new(2, View::new(0, [0, 1]), Journal::default()).expect("the members are processes");
    Stack::new(layer, PerfectLinks::new().window(1).in_order())
}
