//! Replication in views with three members, which is more than the systems with a restart have.

use synod::by_hand::Cluster;
use synod::consensus::raft::StateMachine;
use synod::link::fair_loss::FairLossLinks;
use synod::replication::chain::Link;
use synod::replication::primary_backup::{InViews, Primary, Scheme};
use synod::replication::view::{Indication, Request, View};
use synod::stack::Stack;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Sum(u64);

impl StateMachine for Sum {
    type Command = u64;
    type Output = u64;
    type Part = u64;

    fn apply(&mut self, more: &u64) -> u64 {
        self.0 += more;
        self.0
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.sum();
    }
}

/// Process 2 restarts, becomes the reader of a view of three, and is then removed without being notified.
fn a_restarted_reader_answers_only_while_its_view_is_current<S: Scheme<Sum>>(members: [usize; 3]) {
    let layer = InViews::<Sum, S>::new(3, View::new(0, [0, 1]), Sum(0)).unwrap();
    let mut cluster = Cluster::new(vec![Stack::new(layer, FairLossLinks::new()); 3]);
    cluster.restart(2);
    for view in [View::new(1, [0, 1, 2]), View::new(2, members)] {
        cluster.request(0, Request::View(view));
        cluster.settle();
    }
    for client in 0..3 {
        cluster.request(client, Request::Read { number: 1, query: 0 });
        assert!(cluster.settle() >= 3, "the query passes every member");
        assert_eq!(cluster.told[client].last(), Some(&Indication::Answered(1, 0)));
    }
    for request in [Request::View(View::new(3, [1])), Request::Apply { number: 7, command: 7 }] {
        cluster.request(1, request);
        cluster.settle_but(|_, _| true);
    }
    cluster.request(2, Request::Read { number: 2, query: 0 });
    cluster.settle();
    assert_eq!(cluster.told[2].last(), Some(&Indication::Answered(1, 0)));
    cluster.request(1, Request::View(View::new(3, [1])));
    cluster.settle();
    assert_eq!(cluster.told[2].last(), Some(&Indication::Answered(2, 7)));
}

#[test]
fn a_restarted_primary_or_tail_never_returns_a_stale_value() {
    a_restarted_reader_answers_only_while_its_view_is_current::<Primary<Sum>>([2, 0, 1]);
    a_restarted_reader_answers_only_while_its_view_is_current::<Link>([0, 1, 2]);
}
