//! A node refuses an algorithm without the links that it assumes.

use super::soon;
use std::time::Duration;
use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort, eager::Eager, fifo::Fifo, sequencer::Sequencer};
use synod::commit::three_phase::ThreePhase;
use synod::consensus::arbiter::Arbiter;
use synod::crdt::{counter::GCounter, state_based::StateBased};
use synod::detector::ping::Ping;
use synod::event::Module;
use synod::link::authenticated::AuthenticatedLinks;
use synod::link::{deduplication::Deduplication, fair_loss::FairLossLinks, hmac::SharedKeys};
use synod::link::{perfect::PerfectLinks, stubborn::StubbornLinks};
use synod::mutex::central::Central;
use synod::quorum::Majority;
use synod::register::abd::{Abd, Stubborn};
use synod::replication::group::{Group, Layout};
use synod::runtime::node::Error;
use synod::runtime::store::Memory;
use synod::runtime::{Config, Node, transport::memory::Hub};
use synod::stack::{Both, Many, Stack, linked};

/// Returns the algorithm for which a node on a lossy transport refuses `actor`, or an empty text if it starts.
async fn refused<A: Module>(actor: A) -> String {
    let lossy = Hub::new().transport().with_queue(8);
    let node = Node::builder(actor).processes(3).transport(lossy).store(Memory::new());
    match node.start().await {
        Ok(_) => String::new(),
        Err(Error::Links { algorithm, .. }) => algorithm,
        Err(error) => panic!("{error}"),
    }
}

#[tokio::test]
async fn links_must_have_every_property_that_the_algorithm_assumes() {
    assert_eq!(refused(Central::new()).await, "central");
    assert_eq!(refused(linked(Central::new(), FairLossLinks::new())).await, "central");
    assert_eq!(refused(linked(Central::new(), StubbornLinks::new())).await, "central");
    assert_eq!(refused(linked(Central::new(), PerfectLinks::new())).await, "");
    assert_eq!(refused(linked(Eager::<u8>::new(3), StubbornLinks::new())).await, "");
    assert_eq!(refused(linked(Sequencer::<u8>::new(3), PerfectLinks::new())).await, "sequencer");
    assert_eq!(refused(linked(Sequencer::<u8>::new(3), PerfectLinks::new().in_order())).await, "");
}

#[tokio::test]
async fn a_layer_of_links_adds_to_the_links_below_it() {
    let on_stubborn = Stack::new(Deduplication::new(), StubbornLinks::new());
    assert_eq!(refused(linked(Central::new(), on_stubborn)).await, "");
    let on_fair_loss = Stack::new(Deduplication::new(), FairLossLinks::new());
    assert_eq!(refused(linked(Central::new(), on_fair_loss)).await, "central");
    let authenticated = AuthenticatedLinks::new(SharedKeys::deal(&[0; 32], 0.into(), 3));
    assert_eq!(refused(linked(Eager::<u8>::new(3), Stack::new(authenticated, PerfectLinks::new()))).await, "");
}

#[tokio::test]
async fn links_serve_only_the_modules_above_them() {
    let ping = || Ping::new(3, Duration::from_secs(1));
    assert_eq!(refused(Stack::new(Fifo::<u8>::new(), Eager::new(3))).await, "eager");
    assert_eq!(refused(Stack::new(Fifo::<u8>::new(), linked(Eager::new(3), PerfectLinks::new()))).await, "");
    assert_eq!(refused(linked(Stack::new(Fifo::<u8>::new(), Eager::new(3)), PerfectLinks::new())).await, "");
    assert_eq!(refused(Both::new(PerfectLinks::<u8>::new(), Central::new())).await, "central");
    assert_eq!(refused(Many::<u8, _>::new(Arbiter::<u8>::new(3))).await, "arbiter");
    assert_eq!(refused(Stack::new(ThreePhase, Both::new(ping(), PerfectLinks::new()))).await, "");
    let beside = Both::new(linked(ping(), PerfectLinks::new()), FairLossLinks::new());
    assert_eq!(refused(Stack::new(ThreePhase, beside)).await, "three_phase");
}

#[tokio::test]
async fn a_register_that_retransmits_needs_no_links() {
    let register = || Abd::<u8, _>::many_writers(Majority::new(3));
    assert_eq!(refused(register()).await, "abd");
    assert_eq!(refused(Stubborn::new(register())).await, "");
}

#[tokio::test]
async fn the_links_of_a_replicated_actor_must_be_inside_its_group() {
    for layout in [Layout::new().group(3), Layout::new().singles(3)] {
        let bare = Group::raft(Central::new(), &layout, 0.into());
        assert_eq!(refused(bare.clone()).await, "central");
        assert_eq!(refused(linked(bare, PerfectLinks::new())).await, "central");
        assert_eq!(refused(Group::raft(linked(Central::new(), PerfectLinks::new()), &layout, 0.into())).await, "");
    }
}

#[tokio::test]
async fn a_refusal_names_the_remedy_and_creates_no_directory() {
    let parent = tempfile::tempdir().unwrap();
    let directory = parent.path().join("node");
    let node = Node::builder(Sequencer::<u8>::new(1)).addresses(["127.0.0.1:0"]);
    let error = node.open(&directory, "sequencer").await.err().unwrap();
    assert!(error.to_string().contains("linked(actor, PerfectLinks::new().in_order())"), "{error}");
    assert!(!directory.exists());
}

#[tokio::test]
async fn a_hub_provides_reliable_links_despite_a_long_backlog_and_a_late_start() {
    let hub = Hub::new();
    let start = |id| Node::builder(BestEffort::new(2)).id(id).processes(2).transport(hub.transport()).start();
    let sender = start(0).await.unwrap();
    let payloads = 0..=synod::runtime::transport::memory::QUEUE;
    for payload in payloads.clone() {
        sender.call(Broadcast(payload), |_, _| true).await.unwrap();
    }
    let receiver = start(1).await.unwrap();
    let mut deliveries = receiver.indications();
    for payload in payloads {
        assert_eq!(soon(deliveries.next()).await, Some(Deliver { sender: 0.into(), payload }));
    }
}

#[tokio::test]
async fn a_transport_must_carry_the_largest_state_that_edits_can_build() {
    let mut config = Config::new(0, ["127.0.0.1:0"]);
    config.transport.frame_limit = 256 << 10;
    let limit = config.transport.message_limit() as u64;
    let actor = StateBased::new(1, GCounter::default(), Duration::from_secs(1));
    let start = |actor| Node::builder(actor).config(config.clone()).store(Memory::new()).start();
    let error = start(actor.clone()).await.err().unwrap();
    assert!(matches!(error, Error::Config(_)) && error.to_string().contains("StateBased::message_limit"), "{error}");
    start(actor.message_limit(limit)).await.unwrap().shutdown().await.unwrap();
}
