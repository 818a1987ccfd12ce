//! Checks recordings of two-phase commit, with all their transactions, against `tla/commit/TwoPhase.tla`.

use crate::{Actor, Held, Unheld};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::commit::two_phase::TwoPhase;
use synod::commit::{Request, Transaction};
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::runtime::replay::Merged;
use synod::system::System;
use synod_models::commit;
use synod_models::commit::two_phase::spec::committing;
use synod_models::commit::{Committing, Outcomes};
use synod_models::conformance::Conformance;
use synod_testkit::replay::{follow, system_of, within_requests};

/// Returns the checker for two-phase commit with any timeouts.
pub fn judge() -> Actor<TwoPhase> {
    let make = |_| TwoPhase::new(Duration::from_secs(1), Duration::from_secs(1));
    Actor::new("two_phase", make)
        .with_any_durations()
        .with_spec(move |run| hold(committing, make, run))
        // Every state of the specification has all transactions and messages of the run.
        .with_spec_limit(|run| within_requests(run, 255))
}

/// Maps a system to the specification, given its number of crashes and its transactions.
pub type Words<A> = fn(System<A, Outcomes>, usize, &BTreeMap<Transaction, ProcessSet>) -> Conformance;

/// Checks `run` against the specification. `make` creates an actor for a given number of processes, and `committing`
/// maps the actors to the specification.
///
/// # Errors
///
/// Fails if an application made a request that the specification does not model, or if these actors cannot produce the
/// run.
pub fn hold<A: Committing>(committing: Words<A>, make: impl Fn(usize) -> A, run: &Merged<A>) -> Result<Held, Unheld> {
    let transactions = transactions(&run.requests).map_err(Unheld::Unknown)?;
    let processes = run.requests.len();
    let system = commit::system((0..processes).map(|_| make(processes)));
    let conformance = committing(system_of(system, run), run.crashes, &transactions);
    follow(&conformance, run)
}

/// Returns the transactions with their participants, if the specification models all requests.
fn transactions(requests: &[Vec<Request>]) -> Result<BTreeMap<Transaction, ProcessSet>, String> {
    let mut begun = BTreeMap::new();
    let all = || processes(requests.len()).zip(requests).flat_map(|(id, asked)| asked.iter().map(move |one| (id, one)));
    for (coordinator, request) in all() {
        if let Request::Commit { number, participants } = request {
            begin(&mut begun, Transaction { coordinator, number: *number }, *participants)?;
        }
    }
    let mut voted = BTreeMap::<Transaction, ProcessSet>::new();
    for (process, request) in all() {
        let Request::Vote { transaction, .. } = request else { continue };
        let (node, name) = (usize::from(process), named(*transaction));
        if !voted.entry(*transaction).or_default().insert(process) {
            return Err(format!("node {node} votes twice on {name}, but the specification allows one vote"));
        }
        if !may_vote(&begun, *transaction, process) {
            return Err(format!("node {node} votes on {name}, but no commit request lists it as a participant"));
        }
    }
    // Participants may have voted on a transaction whose commit was never requested.
    voted.into_iter().for_each(|(transaction, voters)| {
        begun.entry(transaction).or_insert(voters);
    });
    Ok(begun)
}

/// Whether a process has a vote on a transaction, or may still have one.
fn may_vote(begun: &BTreeMap<Transaction, ProcessSet>, transaction: Transaction, process: Id) -> bool {
    match begun.get(&transaction) {
        Some(participants) => participants.contains(process),
        None => transaction.coordinator != process && !is_late(begun, transaction),
    }
}

/// Returns `true` if the transaction's coordinator has begun one with a larger number.
fn is_late(begun: &BTreeMap<Transaction, ProcessSet>, transaction: Transaction) -> bool {
    begun.keys().any(|other| other.coordinator == transaction.coordinator && *other > transaction)
}

/// Adds a transaction. A repeated request has no effect.
fn begin(
    begun: &mut BTreeMap<Transaction, ProcessSet>,
    transaction: Transaction,
    participants: ProcessSet,
) -> Result<(), String> {
    if begun.contains_key(&transaction) {
        return Ok(());
    }
    let name = named(transaction);
    if is_late(begun, transaction) {
        return Err(format!("{name} is requested after one with a higher number, so it has no effect"));
    }
    if participants.contains(transaction.coordinator) {
        return Err(format!("{name} has its coordinator as a participant, which the specification does not model"));
    }
    if participants.is_empty() {
        return Err(format!("{name} has no participants, which the specification does not model"));
    }
    begun.insert(transaction, participants);
    Ok(())
}

fn named(transaction: Transaction) -> String {
    format!("transaction {} of node {}", transaction.number, usize::from(transaction.coordinator))
}
