//! The systems of [`synod::commit::paxos_commit`].

use super::runs::{ANY, YES, faultless, repeating, terminating, voting};
use super::{Committing, Outcomes, spec};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use std::time::Duration;
use synod::commit::paxos_commit::{Message, PaxosCommit, Seat};
use synod::commit::{Indication, Request, Transaction, Vote};
use synod::consensus::arbiter::Arbiter;
use synod::consensus::paxos::Paxos;
use synod::consensus::{Decide, Propose};
use synod::link::plain::PlainLinks;
use synod::quorum::Majority;
use synod::stack::{Both, Forgetting, Instance, Many, Stack};
use synod::system::{Faults, Limit, Network, Script, System, Timing};

/// Returns the registry entry for Paxos Commit.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "paxos_commit",
        family: "commit",
        summary: "Paxos Commit: consensus decides each vote, so a coordinator crash does not block",
        spec: "Commit.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three participants over `arbiter` vote freely and never time out
    faultless: verified(2_225, faultless(voting(on_an_arbiter(3), 1, &[0, 1, 2], ANY)).firings(0));
    /// repeated requests, and a transaction without participants
    repeating: verified(35, repeating(on_an_arbiter(2)).firings(0));
    /// two participants may time out at any time, and one may crash
    impatient: verified(6_031, impatient(&[1, 2]));
    /// three processes over Paxos: the coordinator or the only participant crashes, and the other decides
    one_stops: verified(
        9_454, timely(terminating(voting(on_paxos(3), 0, &[1], YES))).crash_stop(Faults::at_most(1).among([0, 1])),
    );
    /// two processes over Paxos, with one restart, loss and duplication
    recovers: verified(34_822, recovers());
    /// both processes apply the decision and may time out at any time; messages are duplicated
    forgetting: verified(189, forgetting());
    /// as `impatient`, with the scalable state: the state count is equal
    scalable: verified(6_031, stopping(scalable(), &[1, 2]));
    /// half of the acceptors crash: expects that the remaining process does not decide
    no_majority: violated(
        54, "termination", 3, terminating(voting(on_paxos(2), 0, &[1], YES)).firings(1).crash_stop(1),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(spec::held(&[1, 2], impatient(&[1, 2])).taking(41), spec::held(&[0, 1, 2], impatient(&[0, 1, 2])))
}

type On<C> = Stack<PaxosCommit, Both<PlainLinks<Message>, Forgetting<Seat, C>>>;

const DELAY: Duration = Duration::from_millis(10);

fn group<C: Instance<Request = Propose<Vote>, Indication = Decide<Vote>> + Clone>(
    n: usize,
    consensus: C,
) -> Vec<On<C>> {
    vec![
        Stack::new(
            PaxosCommit::new(n, 5 * DELAY..5 * DELAY),
            Both::new(PlainLinks::new(), Many::new(consensus).forgetting())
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

fn impatient(participants: &[usize]) -> System<On<Arbiter<Vote>>, Outcomes> {
    stopping(on_an_arbiter(3), participants)
}

fn scalable() -> Vec<impl Committing> {
    let below = Both::new(PlainLinks::new(), Many::new(Arbiter::new(3)).forgetting());
    vec![Stack::new(PaxosCommit::new(3, 5 * DELAY..5 * DELAY).scalable(), below); 3]
}

fn stopping<A: Committing>(actors: Vec<A>, participants: &[usize]) -> System<A, Outcomes> {
    terminating(voting(actors, 1, participants, YES)).firings(1).crash_stop(Faults::at_most(1).among([1, 2]))
}

/// Nobody loses patience while a message is under way, so that Paxos terminates.
fn timely(system: System<On<Paxos<Vote, Majority>>, Outcomes>) -> System<On<Paxos<Vote, Majority>>, Outcomes> {
    system.network(Network::fifo()).timing(Timing::Synchronous { unit: DELAY })
}

fn recovers() -> System<On<Paxos<Vote, Majority>>, Outcomes> {
    let transaction = Transaction { coordinator: Id::from(0), number: 1 };
    voting(on_paxos(2), 0, &[1], YES)
        .replace_script(
            1,
            Script::at_any_time([Request::Vote { transaction, vote: Vote::Yes }, Request::Applied { transaction }]),
        )
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(1)
        .firings(1)
        .always("a decision is told again until it is applied")
        .everything(move |view| {
            view.processes.states().all(|(id, state)| {
                let is_applied = state.layer.log.records.get(&transaction).is_some_and(|record| record.is_applied);
                let Outcomes { decided, told, .. } = view.history;
                is_applied || told.contains(&(transaction, id)) == decided.contains_key(&(transaction, id))
            })
        })
}

fn forgetting() -> System<On<Arbiter<Vote>>, Outcomes> {
    let transaction = Transaction { coordinator: Id::from(0), number: 1 };
    let applying = |first| {
        Script::in_turn([first, Request::Applied { transaction }], |_, told| matches!(told, Indication::Decided { .. }))
    };
    terminating(voting(on_an_arbiter(2), 0, &[1], YES))
        .replace_script(0, applying(Request::Commit { number: 1, participants: [Id::from(1)].into_iter().collect() }))
        .replace_script(1, applying(Request::Vote { transaction, vote: Vote::Yes }))
        .network(Network::unordered().duplication(Limit::Unlimited))
        .sometimes("all is forgotten")
        .processes(|p| {
            p.states().all(|(_, state)| state.layer.log.records.is_empty() && !state.layer.log.over.is_empty())
        })
}
