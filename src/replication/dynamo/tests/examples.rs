//! The worked examples of the source.

use super::*;

const A: usize = 0;
const B: usize = 1;
const C: usize = 2;
const D: usize = 3;
const E: usize = 4;
const F: usize = 5;
const G: usize = 6;
const H: usize = 7;

/// Figure 2.60.
#[test]
fn a_put_succeeds_with_the_third_acknowledgement_besides_the_coordinator() {
    let mut test = Test::new(ordered(&[G, H, A, B, C, D, E, F], 8, (7, 4, 4)));
    test.cluster.request(G, put(1, 1));
    let mut acknowledgements = 0;
    while test.cluster.told[G].is_empty() {
        acknowledgements += usize::from(matches!(test.deliver().unwrap(), (G, Message::Stored(_))));
    }
    assert_eq!((acknowledgements, test.holders(1)), (3, vec![A, B, C, D, E, G, H]));
}

/// Figure 2.61.
#[test]
fn fallbacks_hold_hints_and_hand_them_off_as_the_replicas_return() {
    let mut test = Test::new(ordered(&[G, A, B, E, C, D, F, H], 8, (4, 1, 4)));
    test.down = vec![A, B];
    test.put(G, 1, 1, &Context::default());
    assert_eq!((test.holders(1), test.hints()), (vec![E, G], vec![(C, A), (D, B)]));
    assert_eq!(test.status(G).suspected, [A, B].map(Id::from));
    test.down = vec![B];
    test.rounds(Timer::Gossip);
    assert_eq!((test.holders(1), test.hints()), (vec![A, E, G], vec![(D, B)]));
    test.down.clear();
    test.rounds(Timer::Gossip);
    assert_eq!((test.holders(1), test.hints()), (vec![A, B, E, G], vec![]));
    assert_eq!(test.status(G).suspected, []);
}

/// Figures 2.62 and 2.63. Node E is the client.
#[test]
fn the_next_replica_coordinates_when_the_first_is_down() {
    let mut test = Test::new(ordered(&[B, C, A, D, E], 4, (3, 2, 2)));
    test.put(E, 1, 1, &Context::default());
    let (_, context) = test.get(E, 1);
    assert_eq!(context.clock().runs(), [(B.into(), 1, 1)]);
    test.down = vec![B];
    test.put(E, 1, 2, &context);
    assert_eq!(test.hints(), [(D, B)]);
    test.down.clear();
    test.rounds(Timer::Gossip);
    let at_b = &test.saved(B).data[&1];
    assert_eq!(at_b.clock().runs(), [(B.into(), 1, 1), (C.into(), 1, 1)]);
    assert_eq!(at_b.siblings(), [(Dot { author: C.into(), number: 1 }, 2)]);
}

/// Figure 2.64. A cart is a set of bits.
#[test]
fn a_client_merges_the_carts_of_both_sides_of_a_partition() {
    let mut test = Test::new(ordered(&[A, B, C], 3, (3, 2, 1)));
    for (node, cart, down) in [(B, 0b01, [A, C]), (C, 0b10, [A, B])] {
        test.down = down.into();
        test.put(node, 1, cart, &Context::default());
    }
    test.down = vec![A];
    let (carts, context) = test.get(B, 1);
    assert_eq!(carts, [0b01, 0b10]);
    test.put(B, 1, carts[0] | carts[1], &context);
    assert_eq!(test.get(C, 1).0, [0b11]);
}

#[test]
fn a_clock_is_bounded_by_the_replicas_and_not_by_the_clients() {
    let mut test = Test::new(Dynamo::new(5, 0..5, (3, 2, 2)).unwrap());
    for round in 0..20 {
        let (values, context) = test.get(0, 1);
        assert_eq!(values.len(), 5.min(5 * round as usize), "concurrent writes with one context are siblings");
        (0..5).for_each(|node| test.put(node, 1, 5 * round + node as u32, &context));
    }
    assert_eq!(test.get(0, 1).1.clock().runs().len(), 3);
}
