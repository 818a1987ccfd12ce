//! Histories: what hooks record, and in which order.

use super::puppet::{NETWORKS, Puppet, Puppets, same};
use stateright::actor::{ActorModel, Envelope};
use synod::check::{check, check_model};

type Log = Vec<(bool, usize, usize, u8)>;

fn noted(log: &Log, arrives: bool, envelope: Envelope<&u8>) -> Option<Log> {
    // Messages of 5 and above are not recorded.
    (*envelope.msg < 5).then(|| {
        let mut log = log.clone();
        log.push((arrives, envelope.src.into(), envelope.dst.into(), *envelope.msg));
        log
    })
}

/// Two actors send to a third, which forwards each message twice. The history records sends and deliveries.
fn logged(network: usize) -> Puppets<Log> {
    let relay = Puppet::new().on_message(|it, from, message| {
        if message < 3 && it.state.len() < 2 {
            it.keep(message);
            it.send(1 - from.min(1), message + 3);
            it.send(2, message + 1);
        }
    });
    ActorModel::new((), Vec::new())
        .actors([Puppet::sending(&[(2, 1)]), Puppet::sending(&[(2, 2)]), relay])
        .init_network(NETWORKS[network](vec![]))
        .record_msg_in(|(), log, envelope| noted(log, true, envelope))
        .record_msg_out(|(), log, envelope| noted(log, false, envelope))
}

#[test]
fn hooks_see_the_delivery_before_the_sends() {
    for network in [0, 1, 2] {
        let report = same(|| logged(network));
        assert!(report.cells[2] > 5, "many histories: {report}");
    }
}

#[test]
fn each_hook_works_alone() {
    for network in [0, 1, 2] {
        same(|| ActorModel { record_msg_in: |_, _, _| None, ..logged(network) });
        same(|| ActorModel { record_msg_out: |_, _, _| None, ..logged(network) });
    }
}

#[test]
fn an_ignored_message_is_recorded_if_it_is_consumed() {
    // On an ordered network the delivery is a step, so the hook sees it.
    let report = same(|| {
        ActorModel::new((), 0)
            .actors([Puppet::sending(&[(1, 1), (1, 2)]), Puppet::new()])
            .init_network(NETWORKS[2](vec![]))
            .record_msg_in(|(), count, _| Some(count + 1))
    });
    assert_eq!(report.cells[2], 3);
}

#[test]
fn a_panic_in_a_hook_is_a_violation() {
    let model = ActorModel::new((), 0)
        .actors([Puppet::sending(&[(1, 1)]), Puppet::keeping()])
        .init_network(NETWORKS[0](vec![]))
        .record_msg_in(|(), _: &i32, _| panic!("unheard of"));
    let report = check(&model).threads(1).violates("no panic", 1);
    assert!(report.to_string().contains("unheard of"), "{report}");
}

#[test]
fn the_boundary_does_not_hide_a_panic_in_a_hook() {
    // Only a step whose hook has not finished could leave the history behind.
    let model = ActorModel::new((), 0)
        .actors([Puppet::sending(&[(1, 1)]), Puppet::keeping()])
        .init_network(NETWORKS[0](vec![]))
        .record_msg_in(|(), _: &usize, _| panic!("unheard of"))
        .within_boundary(|(), state| state.history == state.actor_states[1].len());
    check(&model).violated("no panic");
    check_model(&model).violated("no panic");
}
