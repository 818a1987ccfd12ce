//! The systems of [`synod::consensus::first_delivered`].

use super::runs::{deciding, terminating, three_proposals, two_proposals};
use super::{Decisions, Value, spec, system, terminating_fairly};
use synod::broadcast::eager::Eager;
use synod::broadcast::lamport_broadcast::LamportBroadcast;
use synod::broadcast::sequencer::Sequencer;
use synod::consensus::Propose;
use synod::consensus::first_delivered::FirstDelivered;
use synod::stack::Stack;
use synod::system::{Faults, Network, Script, System};
use synod_models_common::broadcast::Broadcasting;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::view::Picture;

/// Returns the registry entry for consensus from total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("first_delivered")
        .family("consensus")
        .summary("consensus from total order broadcast: every process decides the first proposal delivered")
        .cases(Systems::all())
        .conformance("Consensus.tla", suite)
        .known_as("consensus from total order broadcast", &["total-order-consensus"])
        .view(|p| Picture::new("proposer").rows(p, &["has decided=layer"]))
}

systems! {
    /// three processes propose, over `sequencer`
    over_sequencer: verified(219, three_proposals(terminating(on_sequencer(3))));
    /// as `over_sequencer`, but any two processes other than the sequencer may crash
    crash: verified(386, three_proposals(system(on_sequencer(3)).crash_stop(Faults::at_most(2).among([1, 2]))));
    /// two processes whose messages are ordered by timestamps
    over_lamport_broadcast: verified(22, two_proposals(terminating(vec![over(LamportBroadcast::new(2)); 2])));
    /// process 1 proposes twice, process 2 proposes and may crash, and the sequencer never proposes: every correct
    /// process eventually decides
    liveness: verified(184, live());
    /// over a broadcast without total order: expects that each process decides its own proposal
    disagreement_without_total_order: violated(12, "agreement", 2, two_proposals(system(vec![over(Eager::new(2)); 2])));
    /// the sequencer crashes: expects that no process decides
    sequencer_crash_blocks: violated(
        21, "a decision", 2, two_proposals(deciding(system(on_sequencer(2))).crash_stop(Faults::at_most(1).among([0]))),
    );
    /// five processes propose twice each, and all but the sequencer may crash
    soak: soak(
        terminating_fairly(super::runs::long(system(on_sequencer(5)), 2)).crash_stop(Faults::at_most(4).among(1..5)),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(on_sequencer, Network::fifo(), 78, "the broadcast")
}

fn live() -> System<Stack<FirstDelivered<Value>, Sequencer<Value>>, Decisions> {
    terminating_fairly(system(on_sequencer(3)))
        .network(Network::fifo())
        .crash_stop(Faults::at_most(1).among([2]))
        .script(1, Script::at_any_time([Propose(1), Propose(2)]))
        .script(2, Script::at_any_time([Propose(3)]))
}

fn over<B: Broadcasting>(broadcast: B) -> Stack<FirstDelivered<Value>, B> {
    Stack::new(FirstDelivered::new(), broadcast)
}

fn on_sequencer(processes: usize) -> Vec<Stack<FirstDelivered<Value>, Sequencer<Value>>> {
    vec![over(Sequencer::new(processes)); processes]
}
