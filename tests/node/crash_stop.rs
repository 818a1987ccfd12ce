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
use synod::runtime::{Core, Node, transport::memory::Hub};
use synod::stack::{Both, Many, Stack, linked};
use synod::step::Misuse;

/// Starts and stops a node twice with one store, and returns the outcome of the second start.
async fn restart<A: Module + Clone>(actor: A, is_allowed: bool) -> Result<(), Error> {
    let store = Memory::<<A as Actor>::Storage>::new();
    let node = || Node::builder(actor.clone()).processes(1).transport(Hub::new().transport()).store(store.clone());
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
    let node = Node::builder(Central::new()).processes(1).transport(Hub::new().transport());
    node.start().await.unwrap().shutdown().await.unwrap();
}

#[tokio::test]
async fn a_hub_refuses_a_new_run_while_a_peer_of_the_earlier_one_is_up() {
    let hub = Hub::new();
    let start = |id| Node::builder(Central::new()).id(id).processes(2).transport(hub.transport()).start();
    let nodes = [start(0).await.unwrap(), start(1).await.unwrap()];
    for (id, node) in nodes.iter().enumerate() {
        assert!(matches!(start(id).await, Err(Error::CrashStop(_))), "the earlier run is still up");
        assert!(node.status().stopped.is_none());
    }
    nodes[0].shutdown().await.unwrap();
    assert!(matches!(start(0).await, Err(Error::CrashStop(algorithm)) if algorithm == "central"));
    nodes[1].shutdown().await.unwrap();
    let _new_cluster = [start(0).await.unwrap(), start(1).await.unwrap()];
}

#[test]
fn a_core_refuses_to_start_a_crash_stop_algorithm_from_a_saved_value() {
    let actor = || linked(Central::new(), PerfectLinks::new());
    let process = 0.into();
    let (_, effects) = Core::start(actor(), process, 2, None).unwrap();
    let refusal = Core::start(actor(), process, 2, effects.saved.clone()).err();
    assert_eq!(refusal, Some(Misuse::Restarted { process, algorithm: "central".into() }));
    assert!(Core::allowing_restart(actor().into(), process, 2, effects.saved).is_ok());
}
