//! Runs that the model-checked systems are too small for.

use super::*;
use crate::by_hand::Cluster;
use crate::random::Random;
use crate::step::{Change, Input};

/// Returns two processes with an open connection, and the client's socket.
fn connected(tcp: Tcp<u32>) -> (Cluster<Tcp<u32>>, Socket) {
    let mut cluster = Cluster::new(vec![tcp; 2]);
    cluster.request(0, Request::Connect(1.into()));
    cluster.settle();
    let [Indication::Opened(socket)] = cluster.told[0][..] else { panic!("{:?}", cluster.told) };
    cluster.told.iter_mut().for_each(Vec::clear);
    (cluster, socket)
}

#[test]
fn ten_thousand_messages_arrive_in_order_despite_loss_and_reordering() {
    let ((mut cluster, socket), mut random) = (connected(Tcp::new()), Random::new(1));
    (0..10_000).for_each(|message| cluster.request(0, Request::Send(socket, message)));
    cluster.request(0, Request::Close(socket));
    assert_eq!(cluster.in_flight.len(), 64);
    while cluster.told[1].len() <= 10_000 {
        match cluster.in_flight.len() {
            0 => cluster.timeout(0, Timer::Segment(socket)),
            count if random.below(20) == 0 => drop(cluster.in_flight.remove(random.below(count))),
            count => cluster.deliver(random.below(count)),
        }
    }
    let accepted = socket.opposite(0.into());
    let expected = (0..10_000).map(|message| Indication::Received(accepted, message));
    assert!(cluster.told[1].iter().cloned().eq(expected.chain([Indication::PeerClosed(accepted)])));
}

#[test]
fn a_timeout_backs_off_and_an_acknowledgement_reopens_the_window() {
    let second = Duration::from_secs(1);
    let (mut cluster, socket) = connected(Tcp::new().max_inflight_segments(3).timeout(second, 5 * second));
    (0..20).for_each(|message| cluster.request(0, Request::Send(socket, message)));
    let client = &mut cluster.processes[0];
    let mut step = |input| {
        let effects = client.step(input);
        (effects.sent.len(), format!("{:?}", effects.changes))
    };
    for timeout in ["2s..2s", "4s..4s", "5s..5s"] {
        let (sent, timers) = step(Input::Timeout(Timer::Segment(socket)));
        assert!(sent == 1 && timers.contains(timeout), "{sent} {timers}");
    }
    let mut ack = |next| step(Input::Wire { from: 1.into(), message: Message::Ack { socket, next } });
    let (sent, timers) = ack(1);
    assert!(sent == 2 && timers.contains("1s..1s"), "{sent} {timers}");
    assert_eq!(ack(1), (0, "[]".to_string()), "a duplicate has no effect");
    assert_eq!([ack(3).0, ack(4).0], [3, 1], "the window stays at its limit");
}

#[test]
fn an_earlier_connection_is_confirmed_again() {
    let mut cluster = Cluster::new(vec![Tcp::<u32>::new(); 2]);
    cluster.request(0, Request::Connect(1.into()));
    cluster.deliver(0);
    let syn_ack = cluster.in_flight[0].clone();
    cluster.deliver(0);
    cluster.in_flight.clear();
    cluster.request(0, Request::Connect(1.into()));
    cluster.in_flight.push_back(syn_ack);
    cluster.settle();
    assert_eq!(cluster.processes[1].state.sockets().count(), 2);
}

#[test]
fn a_later_message_does_not_postpone_a_retransmission() {
    let (mut cluster, socket) = connected(Tcp::new());
    let timers = [1, 2].map(|message| cluster.processes[0].request(Request::Send(socket, message)).changes.len());
    assert_eq!(timers, [1, 0]);
}

#[test]
fn a_segment_from_a_server_does_not_confirm_a_connection_in_the_other_direction() {
    let (mut cluster, socket) = connected(Tcp::new());
    // Process 0 agrees to the connection (1, 1), which process 1 never opens.
    cluster.request(1, Request::Connect(0.into()));
    cluster.deliver(0);
    let connection = crate::link::handshake::Connection { asking: 1, agreeing: 1 };
    cluster.processes[0].receive(1, Message::Segment { connection, from: Role::Server, sequence: 0, data: None });
    assert_eq!(Vec::from_iter(cluster.processes[0].state.sockets()), [socket]);
}

#[test]
fn a_restarted_client_recognizes_a_connection_by_its_own_number() {
    let mut cluster = Cluster::new(vec![Tcp::new(); 2]);
    // The server uses up a number, so that the numbers of the two ends differ.
    cluster.request(1, Request::Connect(0.into()));
    cluster.in_flight.clear();
    cluster.request(0, Request::Connect(1.into()));
    cluster.settle();
    cluster.restart(0);
    let socket = Socket::new(0.into(), Role::Server, 0);
    cluster.request(1, Request::Send(socket, 7));
    cluster.settle();
    assert_eq!(cluster.told[1], [Indication::Opened(socket), Indication::Reset(socket)]);
}

#[test]
fn a_restarted_server_recognizes_a_connection_by_its_own_number() {
    let mut cluster = Cluster::new(vec![Tcp::new(); 3]);
    // The client uses up a number, so that the numbers of the two ends differ.
    cluster.request(0, Request::Connect(2.into()));
    cluster.in_flight.clear();
    cluster.request(0, Request::Connect(1.into()));
    cluster.settle();
    cluster.restart(1);
    let socket = Socket::new(1.into(), Role::Client, 1);
    (7..9).for_each(|message| cluster.request(0, Request::Send(socket, message)));
    cluster.settle();
    assert_eq!(cluster.told[0], [Indication::Opened(socket), Indication::Reset(socket)], "two resets count once");
}

#[test]
fn the_handshake_retransmits_after_the_first_timeout() {
    let second = Duration::from_secs(1);
    let mut cluster = Cluster::new(vec![Tcp::<u32>::new().timeout(second, 5 * second); 2]);
    let changes = cluster.processes[0].request(Request::Connect(1.into())).changes;
    assert!(matches!(&changes[..], [Change::SetTimer(_, after)] if *after == (second..second)), "{changes:?}");
}

#[test]
#[should_panic = "the window (0) must be at least 1 segment"]
fn an_empty_window_is_rejected() {
    Tcp::<u32>::new().max_inflight_segments(0);
}

#[test]
#[should_panic = "the first timeout (2s) must be positive and at most the maximum (1s)"]
fn a_timeout_above_its_maximum_is_rejected() {
    Tcp::<u32>::new().timeout(Duration::from_secs(2), Duration::from_secs(1));
}

#[test]
fn a_window_never_slides_past_its_queue() {
    let mut window = Window::new(4);
    assert_eq!(window.fill(2), 0..2);
    assert_eq!(window.acknowledge(3, 2, 4), 2);
    assert_eq!((window.base, window.in_flight), (2, 0));
}
