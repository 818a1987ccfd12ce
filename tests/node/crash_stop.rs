//! A node refuses to restart an algorithm that assumes crash-stop processes.

use stateright::actor::Actor;
use synod::broadcast::{best_effort::BestEffort, fifo::Fifo};
use synod::consensus::{arbiter::Arbiter, paxos::Paxos};
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::mutex::central::Central;
use synod::quorum::Majority;
use synod::runtime::node::Error;
use synod::runtime::store::Memory;
use synod::runtime::{Node, transport::memory::Hub};
use synod::stack::{Both, Many, Stack, linked};

/// Starts and stops a node twice with one store, and returns the outcome of the second start.
async fn restart<A: Module + Clone>(actor: A, is_allowed: bool) -> Result<(), Error> {
    let store = Memory::<<A as Actor>::Storage>::new();
    let node = || Node::builder(actor.clone()).processes(1).transport(Hub::default().transport()).store(store.clone());
    node().start().await.unwrap().shutdown().await.unwrap();
    let again = if is_allowed { node().allow_restart() } else { node() };
    again.start().await?.shutdown().await
}

async fn refused<A: Module + Clone>(actor: A) -> String {
    match restart(actor, false).await {
        Err(Error::CrashStop(algorithm)) => algorithm,
        outcome => panic!("{outcome:?}"),
    }
}

#[tokio::test]
async fn a_crash_stop_algorithm_is_found_in_every_composition() {
    assert_eq!(refused(linked(Central::new(), PerfectLinks::new())).await, "central");
    assert_eq!(refused(Stack::new(Fifo::<u8>::new(), BestEffort::new(1))).await, "fifo");
    let instances = Many::<u8, _>::new(Arbiter::<u8>::new(1)).forgetting();
    assert_eq!(refused(Both::new(PerfectLinks::<u8>::new(), instances)).await, "arbiter");
}

#[tokio::test]
async fn a_restart_succeeds_if_the_algorithm_recovers_or_the_application_allows_it() {
    restart(Paxos::<u8, _>::new(Majority::new(1)), false).await.unwrap();
    restart(linked(Central::new(), PerfectLinks::new()), true).await.unwrap();
}

#[tokio::test]
async fn the_first_start_without_a_store_is_no_restart() {
    let node = Node::builder(Central::new()).processes(1).transport(Hub::default().transport());
    node.start().await.unwrap().shutdown().await.unwrap();
}
