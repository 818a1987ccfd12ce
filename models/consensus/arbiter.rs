//! The systems of [`synod::consensus::arbiter`].

use super::runs::{deciding, terminating, three_proposals, two_proposals};
use super::{Decisions, Value, spec, system, terminating_fairly};
use synod::consensus::Propose;
use synod::consensus::arbiter::Arbiter;
use synod::system::{Faults, Network, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for centralized consensus.
pub fn algorithm() -> Algorithm {
    Algorithm::new("arbiter")
        .family("consensus")
        .summary("centralized consensus: one process decides the first proposal that it receives")
        .cases(Systems::all())
        .conformance("Consensus.tla", suite)
        .known_as("centralized consensus", &["centralized-consensus"])
        .view(|p| Picture::new(if p.id() == 0 { "arbiter" } else { "proposer" }).row("has decided", **p))
}

/// The state count of `two_processes`. Undecided, and process 1 has proposed or not: 2. Its proposal has won; the
/// arbiter has proposed or not, and process 1 knows the decision or not: 4. The arbiter's has won; process 1 knows or
/// not, and its proposal is not made, in flight, or consumed: 6.
const PAIR: u64 = 2 + 4 + 6;

systems! {
    /// two processes propose; the state count is derived by hand
    two_processes: verified(PAIR, two_proposals(centralized(terminating(group(2)))));
    /// three processes propose
    three_processes: verified(88, three_proposals(centralized(terminating(group(3)))));
    /// three processes propose, and any two may crash
    crash: verified(337, three_proposals(centralized(system(group(3))).crash_stop(2)));
    /// three proposals, with duplication and reordering
    reordering_and_duplication: verified(
        295,
        three_proposals(centralized(terminating(group(3)))).network(Network::unordered().duplication(1)),
    );
    /// process 1 proposes twice, process 2 proposes and may crash, and the arbiter never proposes: every correct
    /// process eventually decides
    liveness: verified(518, live());
    /// the arbiter crashes: expects that no process decides
    arbiter_crash_blocks: violated(
        22, "a decision", 2,
        two_proposals(deciding(centralized(system(group(2)))).crash_stop(Faults::at_most(1).among([0]))),
    );
    /// five processes propose twice each, with duplication; all but the arbiter may crash
    soak: soak(soaked());
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::fifo(), 78, "proposals that come late")
}

/// Adds the invariant behind the cost: processes other than the arbiter do not send to each other.
fn centralized(system: System<Arbiter<Value>, Decisions>) -> System<Arbiter<Value>, Decisions> {
    system
        .always("every message is to or from the arbiter")
        .messages(|messages| messages.iter().all(|sent| usize::from(sent.from.min(sent.to)) == 0))
}

fn live() -> System<Arbiter<Value>, Decisions> {
    terminating_fairly(centralized(system(group(3))))
        .network(Network::unordered().duplication(1))
        .crash_stop(Faults::at_most(1).among([2]))
        .script(1, Script::at_any_time([Propose(1), Propose(2)]))
        .script(2, Script::at_any_time([Propose(3)]))
}

fn group(n: usize) -> Vec<Arbiter<Value>> {
    vec![Arbiter::new(n); n]
}

fn soaked() -> System<Arbiter<Value>, Decisions> {
    terminating_fairly(centralized(super::runs::long(system(group(5)), 2)))
        .network(soak::duplicating())
        .crash_stop(Faults::at_most(4).among(1..5))
}
