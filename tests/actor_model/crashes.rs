//! Crashes and recoveries: the limit on concurrent crashes, and which state survives.

use super::puppet::{NETWORKS, Puppet, counted, model, same};
use stateright::actor::LossyNetwork;

#[test]
fn max_crashes_limits_concurrent_crashes_not_the_total() {
    // At most one of three idle actors is down: 1 + 3 states, and a recovery for each crash.
    counted(|| model([Puppet::new(), Puppet::new(), Puppet::new()], NETWORKS[0](vec![])).max_crashes(1), 4, 7);
    // Subsets of at most two: 1 + 3 + 3; steps up 3 + 3 x 2, and as many down.
    counted(|| model([Puppet::new(), Puppet::new(), Puppet::new()], NETWORKS[0](vec![])).max_crashes(2), 7, 19);
    // The limit exceeds the number of actors.
    counted(|| model([Puppet::new(), Puppet::new()], NETWORKS[0](vec![])).max_crashes(1000), 4, 9);
}

/// Appends messages to its state and, if `saves` is set, to its storage, which it restores on restart.
fn counter(saves: bool) -> Puppet {
    Puppet::new().on_start(|it, stored| it.state.to_mut().extend(stored)).on_message(move |it, _, message| {
        it.keep(message);
        if saves {
            let state = it.state.to_vec();
            it.out.save(state);
        }
    })
}

#[test]
fn storage_survives_a_crash_and_a_crashed_actor_keeps_its_last_state() {
    for network in NETWORKS {
        for saves in [false, true] {
            for lossy in [LossyNetwork::No, LossyNetwork::Yes] {
                let two = || {
                    model([Puppet::sending(&[(1, 1), (1, 2)]), counter(saves)], network(vec![]))
                        .max_crashes(1)
                        .lossy_network(lossy)
                        .within_boundary(|(), state| state.actor_states[1].len() <= 2 && state.network.len() <= 4)
                };
                same(two);
            }
        }
    }
    // The message is in flight or delivered, and the actor is up or down. Recovery after delivery clears the volatile
    // state, which gives the initial state without the message, again up or down. There is no sender, because it would
    // resend after a crash.
    let volatile = || {
        model([counter(false)], NETWORKS[0](vec![stateright::actor::Envelope { src: 0.into(), dst: 0.into(), msg: 1 }]))
            .max_crashes(1)
    };
    // (in flight, up), (in flight, down), (arrived, up), (arrived, down with its state), (gone, up), (gone, down);
    // steps: 6 crashes and recoveries, two of which lead to a state that was there before, and the delivery.
    counted(volatile, 6, 8);
}

#[test]
fn a_crashed_actor_gets_no_messages_timeouts_or_choices() {
    let busy = || {
        let busy = Puppet::new()
            .on_start(|it, _| {
                it.arm(1);
                it.out.choose_random("x", vec![3, 4]);
            })
            .on_message(|it, _, message| it.keep(message))
            .on_timeout(|it, timer| it.keep(timer))
            .on_choice(|it, value| it.keep(value));
        model([Puppet::sending(&[(1, 7)]), busy], NETWORKS[0](vec![]))
            .max_crashes(1)
            .within_boundary(|(), state| state.actor_states[1].len() <= 2 && state.network.len() <= 2)
    };
    same(busy);
}
