//! The engine distinguishes states that stateright's hash conflates.

use super::puppet::{NETWORKS, Puppet, Puppets, model, with_stateright};
use stateright::Expectation;
use synod::check::check;

/// Sends a message to one of two actors. The receiver arms a timer and records when it fires.
fn armed() -> Puppets {
    let timed = || Puppet::new().on_message(|it, _, _| it.arm(1)).on_timeout(|it, timer| it.keep(timer));
    let sender = Puppet::new()
        .on_start(|it, _| it.out.choose_random("whom", vec![1, 2]))
        .on_choice(|it, whom| it.send(whom.into(), 0));
    model([sender, timed(), timed()], NETWORKS[0](vec![]))
}

#[test]
fn the_same_timer_on_different_actors_gives_different_states() {
    // The choice is pending; then, for either actor: the message is in flight, the timer is armed, it has fired.
    check(&armed()).unique_states(7).generated_states(7).verified();
    // stateright merges the two states with an armed timer, and explores only one of them.
    assert_eq!(with_stateright(armed).0, 5);
    // So it accepts one of these two properties, although both are false.
    let first = armed().property(Expectation::Always, "the first is idle", |_, state| state.actor_states[1].is_empty());
    check(&first).violates("the first is idle", 3);
    let second =
        armed().property(Expectation::Always, "the second is idle", |_, state| state.actor_states[2].is_empty());
    check(&second).violates("the second is idle", 3);
}
