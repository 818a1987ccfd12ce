//! Atomic commit.
//!
//! An actor implements this problem if it has the [`Request`] and [`Indication`] of [`synod::commit`]. The examples use
//! the library's two-phase commit in place of your actor.
//!
//! ```
//! use synod::check::check;
//! use synod_problems::commit::{spec, workloads};
//! # let second = std::time::Duration::from_secs(1);
//! # let my_commit = move |_: usize| synod::commit::two_phase::TwoPhase::new(second, second);
//!
//! // Process 0 coordinates; processes 1 and 2 vote yes or no. Atomicity, stability and validity must hold.
//! let system = workloads::voting(vec![my_commit(3); 3], 0, &[1, 2], workloads::ANY);
//! // Unlimited loss and duplication keep the state space finite although the actor retransmits.
//! let system = system.network(synod_testkit::live::any_network());
//! check(&system).verified();
//! // Every step is allowed by Commit.tla.
//! spec::conformance(&[1, 2], system).explore().is_not_refused();
//! ```
//!
//! On [nodes](crate::nodes), run [`NodeWorkload`] and check the recordings with [`Oracle`]:
//!
//! ```no_run
//! # let second = std::time::Duration::from_secs(1);
//! # let my_commit = move |_: usize| synod::commit::two_phase::TwoPhase::new(second, second);
//! use synod_testkit::replay::Replayer;
//!
//! let replayer = Replayer::new("my_commit", my_commit).with_oracle(synod_problems::commit::Oracle);
//! replayer.replay(["recordings"]).unwrap().assert_passed();
//! ```

use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::event::Module;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, System, history};

mod nodes;
mod oracle;
pub mod spec;
pub mod workloads;

pub use nodes::NodeWorkload;
pub use oracle::Oracle;

/// An actor that implements atomic commit.
pub trait CommitActor: Module<Request = Request, Indication = Indication> {}

impl<A: Module<Request = Request, Indication = Indication>> CommitActor for A {}

/// The history of a run, as the atomic commit properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct Outcomes {
    /// The transactions for which a commit was requested, each with its participants.
    pub asked: BTreeMap<Transaction, ProcessSet>,
    /// The first vote of each application.
    pub votes: BTreeMap<(Transaction, Id), Vote>,
    /// Every decision that was ever reported to each application.
    pub decided: BTreeMap<(Transaction, Id), BTreeSet<Decision>>,
    /// The transactions whose decision each process has reported to its application since it last started.
    pub told: BTreeSet<(Transaction, Id)>,
    /// Whether a process has reported a decision twice without a crash in between.
    pub twice: bool,
}

impl Outcomes {
    /// Records an observation.
    pub fn observe<A: CommitActor>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { process, request: Request::Commit { number, participants } } => {
                let transaction = Transaction { coordinator: *process, number: *number };
                self.asked.entry(transaction).or_insert(*participants);
            }
            Observation::Request { process, request: Request::Vote { transaction, vote } } => {
                self.votes.entry((*transaction, *process)).or_insert(*vote);
            }
            Observation::Indication { process, indication: Indication::Decided { transaction, decision } } => {
                self.twice |= !self.told.insert((*transaction, *process));
                self.decided.entry((*transaction, *process)).or_default().insert(*decision);
            }
            Observation::Crash { process } => self.told.retain(|(_, told)| told != process),
            _ => {}
        }
    }

    /// Returns every decision on `transaction` that any process has reported.
    pub fn on(&self, transaction: Transaction) -> BTreeSet<Decision> {
        let decisions = self.decided.iter().filter(|((about, _), _)| *about == transaction);
        decisions.flat_map(|(_, decisions)| decisions.iter().copied()).collect()
    }

    /// Returns `true` if `process` has reported this decision to its application.
    pub fn has(&self, process: Id, transaction: Transaction, decision: Decision) -> bool {
        self.decided.get(&(transaction, process)).is_some_and(|decisions| decisions.contains(&decision))
    }

    /// Returns the coordinator and the participants of `transaction`, or the empty set if no commit was requested.
    pub fn concerned(&self, transaction: Transaction) -> ProcessSet {
        let coordinator = [transaction.coordinator].into_iter().collect();
        self.asked.get(&transaction).map_or(ProcessSet::new(), |participants| participants.union(coordinator))
    }

    /// Returns `true` if every requested transaction is decided at each of `processes` that is involved in it.
    pub fn is_decided_at(&self, processes: ProcessSet) -> bool {
        self.asked.keys().all(|transaction| {
            let concerned = self.concerned(*transaction).intersection(processes);
            concerned.iter().all(|process| self.decided.contains_key(&(*transaction, process)))
        })
    }

    /// Returns `true` if there is a requested transaction, and each has this decision at every process involved in it.
    pub fn is_everywhere(&self, decision: Decision) -> bool {
        !self.asked.is_empty()
            && self.asked.keys().all(|transaction| self.is_decided_everywhere(*transaction, decision))
    }

    /// Returns `true` if every process involved in `transaction` has reported this decision.
    pub fn is_decided_everywhere(&self, transaction: Transaction, decision: Decision) -> bool {
        self.concerned(transaction).iter().all(|process| self.has(process, transaction, decision))
    }

    /// Whether a decision was reported.
    fn has_decisions(&self) -> bool {
        !self.decided.is_empty()
    }

    /// Whether two decisions on one transaction were reported, equal or not, to several processes or to one.
    fn has_shared_decisions(&self) -> bool {
        let told = |transaction| {
            let decisions = self.decided.iter().filter(move |((about, _), _)| *about == transaction);
            decisions.map(|(_, decisions)| decisions.len()).sum::<usize>()
        };
        self.decided.keys().any(|(transaction, _)| told(*transaction) >= 2)
    }

    fn has_commits(&self) -> bool {
        self.decided.values().any(|decisions| decisions.contains(&Decision::Commit))
    }

    fn are_atomic(&self) -> bool {
        self.decided.keys().all(|(transaction, _)| self.on(*transaction).len() <= 1)
    }

    fn are_stable(&self) -> bool {
        self.decided.values().all(|decisions| decisions.len() <= 1)
    }

    fn are_valid(&self) -> bool {
        let voted_yes = |transaction, process| self.votes.get(&(transaction, process)) == Some(&Vote::Yes);
        let all_voted_yes = |transaction: Transaction| {
            let participants = self.asked.get(&transaction);
            participants.is_some_and(|all| all.iter().all(|process| voted_yes(transaction, process)))
        };
        let committed = self.decided.iter().filter(|(_, decisions)| decisions.contains(&Decision::Commit));
        committed.into_iter().all(|((transaction, _), _)| all_voted_yes(*transaction))
    }
}

/// Creates a system of `actors` with the safety properties of atomic commit: atomicity (all decisions on a
/// transaction are equal), stability (a process never changes its decision), validity (a commit needs a yes from every
/// participant), and that an incarnation reports a decision at most once. Atomicity is vacuous for a single process.
pub fn system<A: CommitActor>(actors: impl IntoIterator<Item = A>) -> System<A, Outcomes> {
    System::new(actors)
        .observing(Outcomes::default(), |outcomes: &mut Outcomes, seen| outcomes.observe::<A>(seen))
        .always("atomicity")
        .given(history(Outcomes::has_shared_decisions))
        .history(|o: &Outcomes| o.are_atomic())
        .always("stability")
        .given(history(Outcomes::has_decisions))
        .history(|o: &Outcomes| o.are_stable())
        .always("validity")
        .given(history(Outcomes::has_commits))
        .history(|o: &Outcomes| o.are_valid())
        .always("a decision is reported once")
        .given(history(Outcomes::has_decisions))
        .history(|o: &Outcomes| !o.twice)
}
