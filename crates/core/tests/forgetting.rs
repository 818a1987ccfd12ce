//! Garbage collection of the instances of `Many`.

use synod::by_hand::Process;
use synod::consensus::{Decide, proposal_retry::ProposalRetry};
use synod::consensus::{Propose, paxos::Paxos};
use synod::event::{Data, Module};
use synod::quorum::Majority;
use synod::stack::{Instance, Many, Stack, ToInstances};

#[test]
fn a_forgotten_key_stays_silent_after_a_restart_and_leaves_no_trace() {
    let mut process = Process::new(Many::new(Paxos::new(Majority::new(1))).forgetting(), 0, 1);
    process.request(ToInstances::One(3, Propose("tea")));
    process.request(ToInstances::Forget(2, 4));
    assert!(process.state.0.awake.is_empty() && process.state.0.stored.instances.is_empty());
    assert!(process.request(ToInstances::Forget(2, 3)).is_empty(), "a floor only rises");
    process.restart();
    let is_silent = [1, 2, 3, 4].map(|key| process.request(ToInstances::One(key, Propose("coffee"))).is_empty());
    assert_eq!(is_silent, [false, true, true, false]);
}

/// The API check cannot see that a blanket impl covers this one.
#[allow(dead_code)]
fn a_retrying_consensus_is_an_instance<V: Data, C: Module<Request = Propose<V>, Indication = Decide<V>>>() {
    fn is_instance<I: Instance>() {}
    is_instance::<Stack<ProposalRetry<V>, C>>();
}
