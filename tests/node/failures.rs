//! A failure stops the node with an error that names the cause.

use super::kept::{Fate, Kept};
use super::puppet::{Do, Puppet, builder, start};
use super::wire::Wire;
use super::{soon, until};
use synod::runtime::Node;
use synod::runtime::node::Error;
use synod::step::Misuse;

/// Makes a node fail, and asserts that the failing request, later requests and the status report the same error.
async fn breaks(list: Vec<Do>, kept: Kept<u64>) -> Error {
    let wire = Wire::new();
    let node = start(&wire, &kept).await;
    let error = soon(node.request(list)).await.unwrap_err();
    let again = soon(node.call(vec![], |_, _| true)).await.unwrap_err();
    assert_eq!(error.to_string(), again.to_string());
    assert_eq!(soon(node.shutdown()).await.unwrap_err().to_string(), error.to_string());
    assert_eq!(node.status().stopped, Some(error.to_string()));
    assert_eq!(soon(node.indications().next()).await, None);
    until(|| !kept.is_open() && !wire.is_running()).await;
    error
}

#[tokio::test]
async fn a_handler_panic_stops_the_node() {
    let error = breaks(vec![Do::Panic], Kept::new()).await;
    assert!(matches!(&error, Error::Panicked(said) if said == "told to panic"), "{error:?}");
}

#[tokio::test]
async fn an_actor_that_breaks_its_contract_stops_the_node() {
    let error = breaks(vec![Do::SendRequest], Kept::new()).await;
    assert!(matches!(error, Error::Misuse(Misuse::SentRequest { .. })), "{error:?}");
}

#[tokio::test]
async fn a_store_error_stops_the_node() {
    let error = breaks(vec![Do::Save(1)], Kept::new().fates([Fate::Lost])).await;
    assert!(matches!(error, Error::Store(_)), "{error:?}");
    assert_eq!(error.to_string(), "storage failed: the disk is broken");
}

#[tokio::test]
async fn a_store_panic_stops_the_node() {
    let error = breaks(vec![Do::Save(1)], Kept::new().fates([Fate::Panics])).await;
    assert!(matches!(&error, Error::Panicked(said) if said == "the disk burns"), "{error:?}");
}

#[tokio::test]
async fn a_closed_transport_stops_the_node() {
    let (wire, kept) = (Wire::new(), Kept::new());
    let node = start(&wire, &kept).await;
    wire.ends();
    assert!(matches!(soon(node.stopped()).await, Error::TransportEnded));
}

#[tokio::test]
async fn a_transport_that_does_not_start_leaves_the_store_closed() {
    let kept = Kept::new();
    let error = soon(builder(&Wire::refusing(), &kept).start()).await.err().unwrap();
    assert_eq!(error.to_string(), "cannot start the transport: the address is taken");
    assert!(!kept.is_open());
}

#[tokio::test]
async fn a_panic_in_on_start_fails_the_start() {
    let (wire, kept) = (Wire::new(), Kept::<u64>::new());
    let stillborn = Puppet { stillborn: true, ..Puppet::default() };
    let node = Node::builder(stillborn).processes(1).transport(wire.clone()).store(kept.store());
    let error = soon(node.start()).await.err().unwrap();
    assert!(matches!(&error, Error::Panicked(said) if said == "stillborn"), "{error:?}");
    assert!(!kept.is_open() && !wire.is_running());
}

#[tokio::test]
async fn an_invalid_configuration_fails_the_start() {
    let start = async |id, n, scale| {
        let node = Node::builder(Puppet::default()).id(id).processes(n).time_scale(scale);
        node.transport(Wire::new()).store(Kept::new().store()).start().await.err().unwrap().to_string()
    };
    assert_eq!(
        start(3, 3, 1.0).await,
        "configuration, id: 3 must be less than the number of addresses (3); IDs start at 0"
    );
    assert_eq!(
        start(0, 3, -1.0).await,
        "configuration, timers.scale: -1 must be a finite number greater than 0; the default is 1.0"
    );
    assert_eq!(
        start(0, 3, f64::NAN).await,
        "configuration, timers.scale: NaN must be a finite number greater than 0; the default is 1.0"
    );
}

#[test]
fn starting_outside_a_runtime_fails() {
    let node = Node::builder(Puppet::default()).processes(1).transport(Wire::new()).store(Kept::new().store());
    let mut start = std::pin::pin!(node.start());
    let mut context = std::task::Context::from_waker(std::task::Waker::noop());
    let std::task::Poll::Ready(Err(error)) = start.as_mut().poll(&mut context) else { panic!("it starts") };
    assert!(matches!(error, Error::NoRuntime));
}
