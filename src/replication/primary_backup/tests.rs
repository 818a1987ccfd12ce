//! Restarts, bounds, costs and bad views.

use super::*;
use crate::by_hand::Cluster;
use crate::link::fair_loss::FairLossLinks;
use crate::replication::view::{BadView, Indication, Request};
use crate::stack::Stack;

/// Keeps all commands, and answers with their number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct List(Vec<u64>);

impl StateMachine for List {
    type Command = u64;
    type Output = usize;
    type Part = u64;

    fn apply(&mut self, command: &u64) -> usize {
        self.0.push(*command);
        self.0.len()
    }

    fn snapshot(&self) -> Vec<u64> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.copied().collect();
    }
}

type Three = Cluster<Stack<PrimaryBackup<List>, FairLossLinks<MessageOf<List>>>>;

fn three() -> Three {
    Cluster::new(vec![
        Stack::new(
            PrimaryBackup::new(3, View::new(0, [0, 1]), List::default()).unwrap(),
            FairLossLinks::new()
        );
        3
    ])
}

fn apply(number: u64) -> Request<u64> {
    Request::Apply { number, command: number }
}

fn ask(cluster: &mut Three, id: usize, request: Request<u64>) -> Vec<Indication<usize>> {
    cluster.told[id].clear();
    cluster.request(id, request);
    cluster.settle();
    cluster.told[id].clone()
}

#[test]
fn a_restarted_member_recovers_its_replica_and_new_calls_are_not_mistaken_for_old_ones() {
    let mut cluster = three();
    for number in 1..=3 {
        cluster.restart(2);
        cluster.request(2, apply(number));
        assert_eq!((cluster.settle(), cluster.told[2].pop()), (4, Some(Indication::Answered(number, number as usize))));
    }
    cluster.restart(0);
    assert_eq!(ask(&mut cluster, 0, apply(4)), [], "it does not answer from an empty machine");
    assert_eq!(
        ask(&mut cluster, 0, Request::View(View::new(1, [1, 0]))),
        [Indication::Joined(1), Indication::Answered(4, 4)]
    );
    cluster.restart(2);
    assert_eq!(ask(&mut cluster, 2, apply(5)), [Indication::Answered(5, 5)]);
    let copy = cluster.processes[0].state.layer.replica.clone().unwrap();
    assert_eq!((copy.machine, copy.outputs.len()), (List(vec![1, 2, 3, 4, 5]), 2));
}

#[test]
fn a_window_of_commands_is_applied_once_though_the_view_changes() {
    let (mut cluster, window) = (three(), WINDOW as u64);
    (0..=window).for_each(|number| cluster.request(2, apply(number)));
    cluster.settle_but(|_, to| to == 2);
    assert_eq!(cluster.told[2], [Indication::Busy(window)]);
    let answers = Vec::from_iter((0..window).map(|number| Indication::Answered(number, number as usize + 1)));
    assert_eq!(ask(&mut cluster, 2, Request::View(View::new(1, [1]))), answers);
}

#[test]
fn an_invalid_view_is_reported_with_its_reason() {
    let mut cluster = three();
    let mut give =
        |id, number, members: &[usize]| ask(&mut cluster, id, Request::View(View::new(number, members.to_vec())));
    for members in [&[][..], &[1, 1], &[3]] {
        assert_eq!(give(0, 1, members), [Indication::BadView(1, BadView::Members)]);
    }
    assert_eq!(give(0, 0, &[1]), [Indication::BadView(0, BadView::Number)]);
    assert_eq!([give(0, 0, &[0, 1]), give(2, 0, &[0, 1])], [vec![Indication::Joined(0)], vec![]]);
    assert_eq!(give(2, 1, &[2, 0]), [Indication::BadView(1, BadView::NoCopy)]);
    assert_eq!(give(1, 2, &[1, 0]), [Indication::BadView(2, BadView::NoCopy)]);
    assert_eq!([give(0, 3, &[0]), give(0, 4, &[0])], [[Indication::Joined(3)], [Indication::Joined(4)]]);
    assert!(PrimaryBackup::new(1, View::new(0, [1]), List::default()).is_err());
}

/// This case arises at the tail of a chain.
#[test]
fn a_read_that_arrives_before_the_state_transfer_waits_for_it() {
    let (joiner, view, turn) = (&mut three().processes[2], View::new(1, [0, 2]), Turn { incarnation: 0, serial: 0 });
    let call = Call { client: 1.into(), turn, oldest: turn, command: 0 };
    assert_eq!(joiner.receive(1, Message(view.clone(), Body::Read(call))).sent, []);
    let sent = joiner.receive(0, Message(view.clone(), Body::Install(Some(7), vec![]))).sent;
    assert!(sent.contains(&(1.into(), Message(view, Body::Answer(turn, 2)))));
}
