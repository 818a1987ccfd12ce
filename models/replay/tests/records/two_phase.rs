//! Recordings of nodes that run two-phase commit, or a mutant of it.

use super::*;
use stateright::actor::Id;
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::event::Module;
use synod::runtime::Runnable;
use synod_mutants::wrong::two_phase::missing_vote_counts_as_yes;
use synod_replay::Actor;
use synod_replay::two_phase::{hold, judge};

trait Committing: Runnable + Module<Request = Request, Indication = Indication> {}
impl<A: Runnable + Module<Request = Request, Indication = Indication>> Committing for A {}

fn transaction(coordinator: usize, number: u64) -> Transaction {
    Transaction { coordinator: Id::from(coordinator), number }
}

/// Requests the commit of a transaction in which all other nodes participate.
fn commit<A: Committing>(cluster: &Cluster<'_, A>, Transaction { coordinator, number }: Transaction) {
    let others = (0..3).map(Id::from).filter(|id| *id != coordinator);
    cluster.request(coordinator.into(), Request::Commit { number, participants: others.collect() });
}

fn vote<A: Committing>(cluster: &Cluster<'_, A>, id: usize, transaction: Transaction, vote: Vote) {
    cluster.request(id, Request::Vote { transaction, vote });
}

/// Waits until the node indicates this decision.
fn decides<A: Committing>(cluster: &Cluster<'_, A>, id: usize, transaction: Transaction, decision: Decision) {
    while cluster.told(id) != (Indication::Decided { transaction, decision }) {}
}

fn make(_: usize) -> TwoPhase {
    TwoPhase::new(Duration::from_secs(20), Duration::from_millis(50))
}

/// One transaction commits, and the same coordinator's next one aborts. Another coordinator is killed before it
/// decides.
fn three_transactions(directory: &Path) {
    let [first, second, other] = [transaction(0, 1), transaction(0, 2), transaction(1, 7)];
    let mut cluster = Cluster::start("two_phase", make, directory);
    vote(&cluster, 1, first, Vote::Yes);
    commit(&cluster, first);
    vote(&cluster, 2, first, Vote::Yes);
    (0..3).for_each(|id| decides(&cluster, id, first, Decision::Commit));
    (0..3).for_each(|id| cluster.request(id, Request::Applied { transaction: first }));
    commit(&cluster, second);
    vote(&cluster, 2, second, Vote::No);
    (0..3).for_each(|id| decides(&cluster, id, second, Decision::Abort));
    commit(&cluster, other);
    vote(&cluster, 0, other, Vote::Yes);
    cluster.kill(1);
    cluster.restart(1);
    (0..3).for_each(|id| decides(&cluster, id, other, Decision::Abort));
    vote(&cluster, 2, transaction(0, 3), Vote::Yes);
    cluster.shut_down();
}

#[test]
fn a_three_node_run_conforms_to_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    three_transactions(directory.path());
    let judgement = judged(&judge(), directory.path());
    let actions = ["NextBegin", "NextCount", "NextAcknowledged", "NextSay", "NextQuestion", "NextLearn", "NextCrash"];
    is_allowed(&judgement, &actions);
    is_allowed(&judgement, &["NextRecover"]);
}

/// A coordinator that counts a missing vote as yes commits where the specification does not.
#[test]
fn a_mutant_that_does_not_wait_for_votes_is_rejected() {
    fn make(_: usize) -> missing_vote_counts_as_yes::TwoPhase {
        missing_vote_counts_as_yes::TwoPhase::new(Duration::from_secs(20), Duration::from_millis(50))
    }
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("two_phase", make, directory.path());
    let transaction = transaction(0, 1);
    commit(&cluster, transaction);
    vote(&cluster, 1, transaction, Vote::Yes);
    decides(&cluster, 0, transaction, Decision::Commit);
    cluster.shut_down();
    let mutant =
        Actor::new("two_phase", make).with_spec(|run| hold(missing_vote_counts_as_yes::spec::committing, make, run));
    is_refused(&judged(&mutant, directory.path()), "deliver", "Count");
}

#[test]
fn a_participating_coordinator_is_not_checked_against_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("two_phase", make, directory.path());
    cluster.request(0, Request::Commit { number: 1, participants: [0, 1].map(Id::from).into_iter().collect() });
    cluster.shut_down();
    let reason = "transaction 1 of node 0 has its coordinator as a participant, which the specification does not model";
    is_not_judged(&judged(&judge(), directory.path()), reason);
}
