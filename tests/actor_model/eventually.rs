//! `eventually` properties are checked on all runs, including infinite ones.

use super::puppet::{NETWORKS, Puppet, Puppets, model, same};
use stateright::actor::{Envelope, LossyNetwork};
use stateright::{Checker, Expectation, Model};
use synod::check::{Verdict, check, check_model};

/// Returns `true` if stateright finds a counterexample.
fn stateright_finds(model: Puppets) -> bool {
    model.checker().spawn_bfs().join().discovery("some day").is_some()
}

fn heard(model: Puppets) -> Puppets {
    model.property(Expectation::Eventually, "some day", |_, state| state.actor_states[1].contains(&1))
}

#[test]
fn a_message_arrives_unless_it_is_lost() {
    let sent = |lossy| {
        move || {
            heard(
                model([Puppet::sending(&[(1, 1), (1, 2)]), Puppet::keeping()], NETWORKS[0](vec![]))
                    .lossy_network(lossy),
            )
        }
    };
    assert!(!stateright_finds(sent(LossyNetwork::No)()));
    check(&sent(LossyNetwork::No)()).verified();
    assert!(stateright_finds(sent(LossyNetwork::Yes)()));
    for threads in [1, 2, 4] {
        // One is lost, and the other arrives or is lost as well.
        check(&sent(LossyNetwork::Yes)()).threads(threads).violates("some day", 2);
    }
    // The state counts still match stateright's.
    same(move || model([Puppet::sending(&[(1, 1), (1, 2)]), Puppet::keeping()], NETWORKS[0](vec![])));
}

/// Two actors bounce a message forever. A timer sends the message that satisfies the property.
fn playing() -> Puppets {
    let player = || {
        Puppet::new().on_message(|it, from, message| match message {
            1 => it.keep(1),
            _ => it.send(from, message),
        })
    };
    let first = player()
        .on_start(|it, _| {
            it.send(1, 7);
            it.arm(1);
        })
        .on_timeout(|it, _| it.send(1, 1));
    heard(model([first, player()], NETWORKS[0](vec![]))).within_boundary(|(), state| state.actor_states[1].len() <= 1)
}

#[test]
fn a_cycle_is_a_counterexample() {
    // The message bounces forever and the timer never fires. stateright misses this run.
    assert!(!stateright_finds(playing()));
    for threads in [1, 2, 4] {
        let report = check(&playing()).threads(threads).violates("some day", 2);
        let trace = report.property("some day").trace.as_ref().expect("a run");
        assert_eq!(trace.loop_start, Some(1));
        assert!(report.assumptions.contains(&"a run continues while any step is enabled".to_string()), "{report}");
    }
}

#[test]
fn a_run_that_joins_another_is_still_checked() {
    // Two timers fire in either order. The run that fires timer 2 first satisfies the property. The other run does not,
    // but both end in the same state, which does not record the order.
    let joined = || {
        let forgetful = Puppet::new()
            .on_start(|it, _| {
                it.arm(2);
                it.arm(3);
            })
            .on_timeout(|it, timer| {
                let state = it.state.to_mut();
                if state.is_empty() { state.push(timer) } else { *state = vec![9] }
            });
        model([forgetful], NETWORKS[0](vec![]))
            .property(Expectation::Eventually, "some day", |_, state| *state.actor_states[0] == [2])
    };
    // The run that fires timer 3 first is the counterexample.
    check(&joined()).violates("some day", 2);
}

#[test]
fn unknown_senders_and_receivers_do_not_block_progress() {
    let envelope = |src: usize, dst: usize| Envelope { src: src.into(), dst: dst.into(), msg: 1 };
    let strange = heard(model([Puppet::new(), Puppet::keeping()], NETWORKS[0](vec![envelope(7, 1), envelope(0, 8)])));
    check(&strange).verified();
}

#[test]
fn an_endless_crash_recovery_cycle_can_prevent_delivery() {
    // The relay sends on receipt rather than on start, to keep the state space small.
    let relay = || Puppet::new().on_message(|it, _, message| it.send(1, message));
    let first = vec![Envelope { src: 9.into(), dst: 0.into(), msg: 1 }];
    let relayed = |crashes| heard(model([relay(), Puppet::keeping()], NETWORKS[0](first.clone())).max_crashes(crashes));
    check(&relayed(0)).verified();
    let report = check(&relayed(1)).violates("some day", 2);
    let trace = report.property("some day").trace.as_ref().expect("a run");
    assert_eq!(trace.steps.iter().map(|step| step.kind).collect::<Vec<_>>(), ["crash", "recover"]);
}

#[test]
fn eventually_is_undecided_if_runs_leave_the_boundary() {
    let counter = Puppet::sending(&[(0, 0)]).on_message(|it, me, message| it.send(me, message + 1));
    let bounded = heard(model([counter, Puppet::new()], NETWORKS[0](vec![])))
        .within_boundary(|(), state| state.network.iter_deliverable().all(|it| *it.msg < 5));
    assert_eq!(check(&bounded).run().property("some day").verdict, Verdict::Incomplete);
}

#[test]
fn eventually_is_verified_if_runs_leave_the_boundary_only_after_the_goal() {
    let counter = Puppet::sending(&[(0, 0)]).on_message(|it, me, message| it.send(me, message + 1));
    let bounded = model([counter], NETWORKS[0](vec![]))
        .within_boundary(|(), state| state.network.iter_deliverable().all(|it| *it.msg < 5))
        .property(Expectation::Eventually, "two", |_, state| state.network.iter_deliverable().any(|it| *it.msg == 2));
    check(&bounded).verified();
    check_model(&bounded).verified();
}
