//! Tests of the interface that all commit protocols share.

use super::first_vote::FirstVote;
use super::paxos_commit::{self, PaxosCommit};
use super::three_phase::ThreePhase;
use super::two_phase::{self, TwoPhase};
use super::{Decision, Indication, Request, Transaction, Vote};
use crate::broadcast::sequencer::Sequencer;
use crate::by_hand::Cluster;
use crate::consensus::paxos::Paxos;
use crate::detector::oracle::Oracle;
use crate::event::Module;
use crate::link::fair_loss::FairLossLinks;
use crate::quorum::{Majority, ProcessSet};
use crate::stack::{Both, Many, Stack};
use std::time::Duration;

/// Makes requests at a process, and returns the indications that they cause at both processes.
fn answers<A, const N: usize>(cluster: &mut Cluster<A>, requests: [(usize, Request); N]) -> [Vec<Indication>; 2]
where
    A: Module<Request = Request, Indication = Indication>,
{
    let before = [0, 1].map(|id| cluster.indications(id).len());
    for (id, request) in requests {
        cluster.request(id, request);
    }
    cluster.settle();
    [0, 1].map(|id| cluster.indications(id)[before[id]..].to_vec())
}

fn refuses_small_numbers<A: Module<Request = Request, Indication = Indication> + Clone>(actor: A) {
    let mut cluster = Cluster::new(vec![actor; 2]);
    let commit = |number| [(0, Request::Commit { number, participants: ProcessSet::all(2) })];
    let at_both = |indication| [vec![indication], vec![indication]];
    for last in [5, 6] {
        let transaction = Transaction { coordinator: 0.into(), number: last };
        let assert_refused = |cluster: &mut Cluster<A>| {
            for number in [0, last - 1, last] {
                assert_eq!(answers(cluster, commit(number)), [vec![Indication::Refused { number, last }], vec![]]);
            }
        };
        assert_eq!(answers(&mut cluster, commit(last)), at_both(Indication::Prepare { transaction }));
        assert_refused(&mut cluster);
        let votes = [0, 1].map(|id| (id, Request::Vote { transaction, vote: Vote::Yes }));
        let committed = Indication::Decided { transaction, decision: Decision::Commit };
        assert_eq!(answers(&mut cluster, votes), at_both(committed));
        assert_refused(&mut cluster);
        answers(&mut cluster, [0, 1].map(|id| (id, Request::Applied { transaction })));
        assert_refused(&mut cluster);
    }
}

#[test]
fn a_number_is_refused_while_its_transaction_is_open_decided_or_discarded() {
    let timeout = Duration::from_secs(5);
    refuses_small_numbers(TwoPhase::new(timeout, timeout));
    refuses_small_numbers(two_phase::process());
    let consensus = Many::new(Paxos::new(Majority::new(2))).forgetting();
    refuses_small_numbers(Stack::new(
        PaxosCommit::new(2, timeout..timeout),
        Both::new(FairLossLinks::new(), consensus),
    ));
    refuses_small_numbers(paxos_commit::process(2));
    refuses_small_numbers(Stack::new(ThreePhase, Both::new(Oracle::new(), FairLossLinks::new())));
    refuses_small_numbers(Stack::new(FirstVote, Both::new(Oracle::new(), Sequencer::new(2))));
}
