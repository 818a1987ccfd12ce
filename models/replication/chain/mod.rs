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

/// Returns the registry entry for chain replication.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "chain",
        family: "replication",
        summary: "chain replication: commands flow from head to tail, which responds; views are external",
        spec: "Chain.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: spec::suite,
    }
}

systems! {
    /// two members, either of which may crash; two writes and two reads
    two: verified(5_483, stopping(process, copy, TWO));
    /// three members, any two of which may crash; one write and two reads
    three: verified(28_101, stopping(process, copy, THREE));
    /// two live members swap roles, and the client joins as a third
    regrouped: verified(18_682, changing(process, &[&[1, 0, 2]], TWO));
    /// a live member that serves no reads is removed from the view, and rejoins
    returns: verified(6_904, changing(process, &[&[1], &[1, 0]], READERS));
    /// the tail restarts, is removed, and joins an older view through a retransmission
    restarts: verified(17_580, restarting(over_links(), &[&[0, 1]]));
    /// a live tail is removed from the view: expects that it serves a stale read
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
