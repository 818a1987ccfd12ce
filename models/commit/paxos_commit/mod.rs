//! The systems of [`synod::commit::paxos_commit`].

mod answering;
mod invariants;
pub mod spec;

use super::runs::{ANY, YES, faultless, independent, repeating, terminating, two_of, two_transactions, voting};
use super::{Committing, Outcomes};
use answering::Answering;
use invariants::{Lens, checked, is_open};
use stateright::actor::{Actor, Id};
use std::time::Duration;
use synod::commit::paxos_commit::scalable::Scalable;
use synod::commit::paxos_commit::{Log, Message, PaxosCommit, Record, Seat};
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::consensus::arbiter::Arbiter;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::link::fair_loss::FairLossLinks;
use synod::quorum::Majority;
use synod::stack::{Both, Forgetting, Instance, Many, Part, Stack};
use synod::system::{Faults, Limit, Network, Processes, Script, System, Timing};
use synod_models_common::pictures::table;
use synod_testkit::Algorithm;
use synod_testkit::live::{any_network, over_fair_links};
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for Paxos Commit.
pub fn algorithm() -> Algorithm {
    Algorithm::new("paxos_commit")
        .family("commit")
        .summary("Paxos Commit: consensus decides each vote, so a coordinator crash does not block")
        .cases(Systems::all())
        .conformance("PaxosCommit.tla", spec::suite)
        .known_as("Paxos Commit", &[])
        .view(|p| {
            table(Picture::new("participant"), p.get("records"), &["transaction", "participants", "voter"])
                .rows(p, &["votes"])
        })
}

systems! {
    /// three participants over `arbiter` vote freely and never time out
    no_faults: verified(2_225, closed(faultless(voting(on_an_arbiter(3), 1, &[0, 1, 2], ANY))).firings(0));
    /// repeated requests, and a transaction without participants
    repeated_requests: verified(35, closed(repeating(on_an_arbiter(2))).firings(0));
    /// two participants may time out at any time, and one may crash
    vote_timeouts: verified(2_508, closed(stopping(on_an_arbiter(3))));
    /// three processes over Paxos: the coordinator or the only participant crashes, and the other decides
    crash: verified(
        9_454, timely(terminating(voting(on_paxos(3), 0, &[1], YES))).crash_stop(Faults::at_most(1).among([0, 1])),
    );
    /// two processes over Paxos, with one restart, loss and duplication
    recovers: verified(31_301, recovers());
    /// both processes apply the decision and may time out at any time; messages are duplicated
    garbage_collection: verified(189, forgetting());
    /// in the reference version, a participant votes freely, both processes may time out, and one restarts
    restart_reference: verified(528, restarting_reference());
    /// two coordinators use the same number, and only one of the two transactions gets a no
    two_coordinators: verified(279, two_coordinators());
    /// a coordinator that is no participant votes before it requests the commit, and that vote may time out
    early_coordinator_vote: verified(76, early_coordinator_vote());
    /// two transactions of one coordinator may be applied in the opposite order, and are then discarded
    applied_out_of_order: verified(473, two_applied());
    /// liveness on fair-loss links: the coordinator may crash, and the other participant still decides
    coordinator_crash_liveness: verified(5_090, retrying());
    /// liveness on fair-loss links: two transactions and a restart, and both transactions are decided
    restarts_liveness: verified(44_768, restarts());
    /// liveness on fair-loss links: the coordinator learns that the decision is applied, and discards the transaction
    garbage_collection_liveness: verified(952, collecting());
    /// half of the acceptors crash: expects that the remaining process does not decide
    blocks_without_majority: violated(
        54, "termination", 3, closed(terminating(voting(on_paxos(2), 0, &[1], YES))).firings(1).crash_stop(1),
    );
    /// three processes run nine overlapping transactions over Paxos, with all faults
    soak: soak(soak::patching(soaked()));
}

type Below<C> = Both<FairLossLinks<Message>, Forgetting<Seat, C>>;
type On<C = Arbiter<Vote>> = Stack<Scalable, Below<C>>;
type Reference = Stack<PaxosCommit, Below<Answering>>;

trait Consensus: Instance<Request = Propose<Vote>, Indication = Decide<Vote>> + Clone {}

impl<C: Instance<Request = Propose<Vote>, Indication = Decide<Vote>> + Clone> Consensus for C {}

/// The only transaction of most systems.
fn transaction(coordinator: usize) -> Transaction {
    Transaction { coordinator: Id::from(coordinator), number: 1 }
}

const DELAY: Duration = Duration::from_millis(10);

fn group<C: Consensus>(n: usize, consensus: C) -> Vec<On<C>> {
    vec![
        Stack::new(
            PaxosCommit::new(n, 5 * DELAY..5 * DELAY).scalable(),
            Both::new(FairLossLinks::new(), Many::new(consensus).forgetting())
        );
        n
    ]
}

fn on_an_arbiter(n: usize) -> Vec<On<Arbiter<Vote>>> {
    group(n, Arbiter::new(n))
}

fn on_paxos(n: usize) -> Vec<On<Paxos<Vote, Majority>>> {
    group(n, Paxos::new(Majority::new(n)))
}

fn reference(n: usize) -> Vec<Reference> {
    let below = Both::new(FairLossLinks::new(), Many::new(Answering).forgetting());
    vec![Stack::new(PaxosCommit::new(n, 5 * DELAY..5 * DELAY), below); n]
}

fn closed<C: Consensus>(system: System<On<C>, Outcomes>) -> System<On<C>, Outcomes> {
    let lens = Lens::<On<C>> {
        state: |state| state.layer.process(),
        saved: |saved| saved.layer.as_deref().map(Log::from).unwrap_or_default(),
        has_timer: |process, transaction| process.timers.contains_key(&Part::Layer(transaction)),
    };
    checked(system, lens)
}

fn restarting_reference() -> System<Reference, Outcomes> {
    let lens = Lens::<Reference> {
        state: |state| &state.layer,
        saved: |saved| saved.layer.as_deref().cloned().unwrap_or_default(),
        has_timer: |process, transaction| process.timers.contains_key(&Part::Layer(transaction)),
    };
    checked(voting(reference(2), 0, &[1], ANY), lens).network(any_network()).firings(1).crash_recovery(1)
}

fn stopping<A: Committing>(actors: Vec<A>) -> System<A, Outcomes> {
    terminating(voting(actors, 1, &[1, 2], YES)).firings(1).crash_stop(Faults::at_most(1).among([1, 2]))
}

fn early_coordinator_vote() -> System<On<Arbiter<Vote>>, Outcomes> {
    let vote = Request::Vote { transaction: transaction(0), vote: Vote::Yes };
    let commit = Request::Commit { number: 1, participants: [Id::from(1)].into_iter().collect() };
    closed(voting(on_an_arbiter(2), 0, &[1], YES).replace_script(0, Script::at_any_time([vote, commit])))
        .firings(1)
        .sometimes("all participants abort")
        .history(|outcomes| outcomes.is_everywhere(Decision::Abort))
}

fn two_coordinators() -> System<On<Arbiter<Vote>>, Outcomes> {
    closed(independent(two_transactions(on_an_arbiter(2), [0, 1], &[0, 1]), [0, 1])).firings(0)
}

fn two_applied() -> System<On, Outcomes> {
    let ([first, second], participants) = (two_of([0, 0]), [Id::from(1)].into_iter().collect());
    let applying = |requests: [Request; 2]| {
        Script::at_any_time(
            requests.into_iter().chain([second, first].map(|transaction| Request::Applied { transaction })),
        )
    };
    let votes = [(first, Vote::Yes), (second, Vote::No)].map(|(transaction, vote)| Request::Vote { transaction, vote });
    closed(terminating(two_transactions(on_an_arbiter(2), [0, 0], &[1])))
        .replace_script(0, applying([1, 2].map(|number| Request::Commit { number, participants })))
        .replace_script(1, applying(votes))
        .firings(0)
        .finally("fully applied transactions are discarded")
        .processes(|p| {
            let oldest =
                |(_, state): (Id, &<On as Actor>::State)| state.layer.process().log.records.values().next().copied();
            let records = Vec::from_iter(p.states().map(oldest));
            records.iter().all(Option::is_none) || records.iter().flatten().any(|record| !record.is_applied)
        })
        .sometimes("all transactions are discarded")
        .processes(move |p| p.states().all(|(_, state)| state.layer.process().log.over.values().eq([&second.number])))
}

/// Timers fire without limit on fair-loss links, so a process that only ever retries would be a livelock.
fn deciding(system: System<On<Answering>, Outcomes>) -> System<On<Answering>, Outcomes> {
    over_fair_links(closed(system)).eventually_always("every known transaction is decided").processes(|p| {
        p.states().all(|(_, state)| state.layer.process().log.records.values().all(|record| !is_open(record)))
    })
}

fn retrying() -> System<On<Answering>, Outcomes> {
    deciding(voting(group(2, Answering), 1, &[0, 1], YES)).crash_stop(Faults::at_most(1).among([1]))
}

fn restarts() -> System<On<Answering>, Outcomes> {
    deciding(two_transactions(group(2, Answering), [0, 0], &[1])).crash_recovery(1).fair_recovery()
}

fn collecting() -> System<On<Answering>, Outcomes> {
    let is_kept_though_applied = |p: Processes<'_, On<Answering>>| {
        let is_applied = |record: &Record| record.is_applied;
        p.states().all(|(_, state)| state.layer.process().log.records.get(&transaction(0)).is_some_and(is_applied))
    };
    applying(deciding(voting(group(2, Answering), 0, &[1], YES)))
        .eventually_always("the coordinator discards fully applied transactions")
        .processes(move |p| !is_kept_though_applied(p))
        .sometimes("all participants have applied the decision")
        .processes(is_kept_though_applied)
}

/// The coordinator 0 and the participant 1 apply the decision.
fn applying<C: Consensus>(system: System<On<C>, Outcomes>) -> System<On<C>, Outcomes> {
    let transaction = transaction(0);
    let script = |first| {
        Script::in_turn([first, Request::Applied { transaction }], |_, told| matches!(told, Indication::Decided { .. }))
    };
    system
        .replace_script(0, script(Request::Commit { number: 1, participants: [Id::from(1)].into_iter().collect() }))
        .replace_script(1, script(Request::Vote { transaction, vote: Vote::Yes }))
}

/// No timer fires while a message is in flight, so that Paxos terminates.
fn timely(system: System<On<Paxos<Vote, Majority>>, Outcomes>) -> System<On<Paxos<Vote, Majority>>, Outcomes> {
    closed(system).network(Network::fifo()).timing(Timing::Synchronous { unit: DELAY })
}

fn recovers() -> System<On<Paxos<Vote, Majority>>, Outcomes> {
    let transaction = transaction(0);
    closed(voting(on_paxos(2), 0, &[1], YES))
        .replace_script(
            1,
            Script::at_any_time([Request::Vote { transaction, vote: Vote::Yes }, Request::Applied { transaction }]),
        )
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(1)
        .firings(1)
        .always("a decision is reported again until it is applied")
        .everything(move |view| {
            view.processes.states().all(|(id, state)| {
                let is_applied =
                    state.layer.process().log.records.get(&transaction).is_some_and(|record| record.is_applied);
                let Outcomes { decided, told, .. } = view.history;
                is_applied || told.contains(&(transaction, id)) == decided.contains_key(&(transaction, id))
            })
        })
}

fn forgetting() -> System<On<Arbiter<Vote>>, Outcomes> {
    applying(closed(terminating(voting(on_an_arbiter(2), 0, &[1], YES))))
        .network(Network::unordered().duplication(Limit::Unlimited))
        .sometimes("all transactions are discarded")
        .processes(|p| {
            p.states().all(|(_, state)| {
                state.layer.process().log.records.is_empty() && !state.layer.process().log.over.is_empty()
            })
        })
}

fn soaked() -> System<On<Paxos<Vote, Majority>>, Outcomes> {
    closed(soak::restarting(super::runs::soak_with_gaps(on_paxos(3), true)).crash_stop(1))
        .assert_steps(|step| {
            let Some(before) = step.before() else { return };
            let [before, after] = [before, step.after()].map(|state| &state.layer.process().log.records);
            let is_kept = |(transaction, record): (_, &Record)| record.is_applied || after.contains_key(transaction);
            assert!(step.request().is_some() || before.iter().all(is_kept), "a record must stay until it is applied");
        })
        .assert_steps(|step| {
            let Some(Request::Commit { number, .. }) = step.request() else { return };
            let (log, coordinator) = (&step.before().expect("it is up").layer.process().log, step.process());
            let transaction = Transaction { coordinator, number: *number };
            let mut later = log.records.range(transaction..).filter(|(it, _)| it.coordinator == coordinator);
            let is_over = log.over.get(&coordinator).is_some_and(|last| last >= number);
            let is_repeated = is_over || later.any(|(_, record)| record.participants.is_some());
            assert_eq!(step.sent().next().is_none(), is_repeated, "exactly a new transaction must be prepared");
        })
        .always("a coordinator retries until all participants apply its oldest transaction")
        .processes(|p| {
            p.states().all(|(id, state)| {
                let mut records = state.layer.process().log.records.iter();
                let oldest = records.find(|(it, record)| it.coordinator == id && record.participants.is_some());
                let waits = |record: &Record| record.participants.is_some_and(|all| !all.is_subset(record.applied_by));
                let waiting = oldest.filter(|(_, record)| record.is_applied && waits(record));
                waiting.is_none_or(|(transaction, _)| p.get(id).timers.contains_key(&Part::Layer(*transaction)))
            })
        })
        .eventually_always("every known transaction is decided")
        .processes(|p| p.states().all(|(_, state)| !state.layer.process().log.records.values().any(is_open)))
}
