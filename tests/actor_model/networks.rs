//! Delivery, duplication and loss on stateright's three networks.

use super::puppet::{NETWORKS, Puppet, counted, model, same};
use stateright::actor::{Envelope, Id, LossyNetwork, Network};

/// Two actors send 1, 2 and 3 to a third, one of them 3 twice. The receiver answers 1, ignores 2 and records 3.
fn talkers() -> [Puppet; 3] {
    let listener = Puppet::new().on_message(|it, from, message| match message {
        1 => it.send(from, 9),
        2 => {}
        _ => it.keep(message),
    });
    [Puppet::sending(&[(2, 1), (2, 2), (2, 3), (2, 3)]), Puppet::sending(&[(2, 3), (2, 2), (2, 1)]), listener]
}

#[test]
fn steps_match_stateright_on_every_network_with_and_without_loss() {
    for network in NETWORKS {
        for lossy in [LossyNetwork::No, LossyNetwork::Yes] {
            // On a duplicating network the receiver's state would grow without bound.
            let bounded = || {
                model(talkers(), network(vec![]))
                    .lossy_network(lossy)
                    .within_boundary(|(), state| state.actor_states[2].len() <= 3)
            };
            let report = same(bounded);
            assert!(report.unique > 10, "{report}");
        }
    }
}

#[test]
fn equal_messages_are_separate_copies_with_one_delivery_step() {
    // 2, 1 or 0 copies in flight.
    let twice = || model([Puppet::sending(&[(1, 7), (1, 7)]), Puppet::keeping()], NETWORKS[0](vec![]));
    counted(twice, 3, 3);
}

#[test]
fn a_loss_is_a_separate_step() {
    // The message is in flight, has arrived, or is lost.
    let lossy =
        || model([Puppet::sending(&[(1, 7)]), Puppet::keeping()], NETWORKS[0](vec![])).lossy_network(LossyNetwork::Yes);
    counted(lossy, 3, 3);
}

#[test]
fn a_duplicating_network_remembers_what_it_delivered_last() {
    // The receiver replies, so each delivery is a step. The last delivered message is none, 1 or 2. The network then
    // holds one copy of the reply, which the sender ignores.
    let echo = || {
        model(
            [Puppet::sending(&[(1, 1), (1, 2)]), Puppet::new().on_message(|it, from, _| it.send(from, 9))],
            NETWORKS[1](vec![]),
        )
    };
    // Each of the three states has two deliveries.
    counted(echo, 3, 7);
}

#[test]
fn ordered_channels_deliver_from_the_head_and_consume_ignored_messages() {
    // Two channels with two ignored messages each: 3 x 3 states, and 2 x 3 deliveries per channel.
    let idle = || {
        model(
            [Puppet::sending(&[(2, 1), (2, 2)]), Puppet::sending(&[(2, 1), (2, 1)]), Puppet::new()],
            NETWORKS[2](vec![]),
        )
    };
    counted(idle, 9, 13);
}

#[test]
fn an_ignored_message_stays_in_an_unordered_network() {
    for network in &NETWORKS[..2] {
        let idle = || model([Puppet::sending(&[(1, 1)]), Puppet::new()], network(vec![]));
        counted(idle, 1, 1);
    }
}

/// Borrows its state mutably without changing it, which stateright counts as a change.
fn toucher() -> Puppet {
    Puppet::new().on_message(|it, _, _| {
        it.state.to_mut();
    })
}

#[test]
fn a_handler_that_touches_its_state_takes_a_step() {
    // It changes nothing, but the message is gone.
    let touching = || model([Puppet::sending(&[(1, 1)]), toucher()], NETWORKS[0](vec![]));
    counted(touching, 2, 2);
}

#[test]
fn messages_to_self_go_through_the_network() {
    let alone = || {
        let starter = Puppet::sending(&[(0, 1)]).on_message(|it, me, message| {
            it.keep(message);
            if message < 3 {
                it.send(me, message + 1);
            }
        });
        model([starter], NETWORKS[0](vec![]))
    };
    counted(alone, 4, 4);
}

#[test]
fn a_message_to_an_unknown_actor_stays_in_flight_and_can_be_lost() {
    for network in NETWORKS {
        let lost = |lossy| {
            move || {
                let sender = Puppet::sending(&[(77, 1), (1_000_000, 1), (1, 5)]);
                model([sender, Puppet::keeping()], network(vec![]))
                    .lossy_network(lossy)
                    .within_boundary(|(), state| state.actor_states[1].len() < 2)
            }
        };
        same(lost(LossyNetwork::No));
        same(lost(LossyNetwork::Yes));
    }
    // Each of two messages is there or not.
    let two = || model([Puppet::sending(&[(5, 1), (6, 1)])], NETWORKS[0](vec![])).lossy_network(LossyNetwork::Yes);
    counted(two, 4, 5);
}

#[test]
fn messages_may_be_in_flight_from_the_start() {
    let envelope = |src: usize, dst: usize, msg| Envelope { src: Id::from(src), dst: Id::from(dst), msg };
    for network in NETWORKS {
        // One has an unknown sender, one has an unknown receiver, and one is duplicated.
        let first = move || network(vec![envelope(9, 0, 1), envelope(1, 0, 2), envelope(1, 0, 2), envelope(0, 9, 3)]);
        for lossy in [LossyNetwork::No, LossyNetwork::Yes] {
            same(move || {
                model([Puppet::keeping(), Puppet::sending(&[(0, 3)])], first())
                    .lossy_network(lossy)
                    .within_boundary(|(), state| state.actor_states[0].len() <= 4)
            });
        }
    }
    let last = Some(envelope(1, 0, 2));
    let delivered = move || {
        let network = Network::new_unordered_duplicating_with_last_msg([envelope(1, 0, 2)], last);
        model([toucher(), Puppet::new()], network)
    };
    // It is delivered again, which changes nothing at all.
    counted(delivered, 1, 2);
}
