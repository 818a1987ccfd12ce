//! The properties of shards. They hold with any concurrency control, with or without a lock table.

use crate::runs::{KEYS, below, commit, placement};
use crate::{Outcomes, Scripts, Transacting, Transaction, serializable, terminating};
use stateright::actor::{Actor, Id, Out};
use synod::commit::two_phase::{self, TwoPhase};
use synod::consistency::{Call, HistoryChecker};
use synod::event::{Data, Module};
use synod::link::fair_loss::FairLossLinks;
use synod::stack::{Both, Stack};
use synod::system::{Processes, System};
use synod::transaction::two_phase_locking::scalable::Scalable;
use synod::transaction::two_phase_locking::{Control, Locking, Message, Shard, Sharded, State};
use synod_testkit::soak;

/// The links of a process.
pub type Links = FairLossLinks<Message<usize, u8>>;
/// A process that keeps its waiting parts in a list.
pub type WithList<C> = Stack<Sharded<usize, u8, C>, Both<Links, TwoPhase>>;
/// A process with a lock table.
pub type WithTable<C = Locking> = Stack<Scalable<usize, u8, C>, Both<Links, two_phase::scalable::Scalable>>;

/// Returns a process that keeps its waiting parts in a list.
pub fn with_list<C: Control>(control: C) -> WithList<C> {
    Stack::new(Sharded::new(placement(), control), below())
}

/// Returns a process with a lock table.
pub fn with_table<C: Control>(control: C) -> WithTable<C> {
    Stack::new(Sharded::new(placement(), control).scalable(), Both::new(FairLossLinks::new(), commit().scalable()))
}

/// A process that has a shard layer.
pub trait Sharding: Module {
    /// The concurrency control.
    type Control: Control;

    /// Returns the state of the layer.
    fn layer(state: &Self::State) -> State<usize, u8, Self::Control>;
    /// Returns what the layer has saved.
    fn saved(storage: &Self::Storage) -> Option<&Shard<usize, u8>>;
    /// Returns `true` if nothing outside of [`layer`](Self::layer) refers to a transaction.
    fn has_no_other_state(id: Id, state: &Self::State) -> bool;

    /// Returns `true` if the durable state is saved.
    fn is_saved(state: &Self::State, storage: Option<&Self::Storage>) -> bool {
        let empty = Shard { begun: 0, values: Default::default(), prepared: Default::default() };
        Self::layer(state).shard == *storage.and_then(Self::saved).unwrap_or(&empty)
    }
}

impl<C: Control> Sharding for WithList<C> {
    type Control = C;

    fn layer(state: &Self::State) -> State<usize, u8, C> {
        state.layer.clone()
    }

    fn saved(storage: &Self::Storage) -> Option<&Shard<usize, u8>> {
        storage.layer.as_deref()
    }

    /// The commit below keeps a decision until the layer reports that it is applied.
    fn has_no_other_state(_id: Id, state: &Self::State) -> bool {
        state.below.second.log.joined.is_empty()
    }
}

impl<C: Control> Sharding for WithTable<C> {
    type Control = C;

    fn layer(state: &Self::State) -> State<usize, u8, C> {
        state.layer.without_table()
    }

    fn saved(storage: &Self::Storage) -> Option<&Shard<usize, u8>> {
        storage.layer.as_deref()
    }

    /// A restart builds the lock table anew.
    fn has_no_other_state(id: Id, state: &Self::State) -> bool {
        let restarted =
            with_table(Self::layer(state).control).on_start(id, &Some(state.saved.clone()), &mut Out::new());
        restarted.layer == state.layer && two_phase::Log::from(state.below.second.log()).joined.is_empty()
    }
}

/// Unlike [`Transaction::conflicts_with`], this is not part of the code under test.
fn conflict(first: &Transaction, second: &Transaction) -> bool {
    let blocks = |writer: &Transaction, other: &Transaction| {
        other.reads.keys().chain(other.writes.keys()).any(|key| writer.writes.contains_key(key))
    };
    blocks(first, second) || blocks(second, first)
}

fn is_idle<C>(State { shard, fetching, waiting, coordinated, .. }: &State<usize, u8, C>) -> bool {
    shard.prepared.is_empty() && fetching.is_empty() && waiting.is_empty() && coordinated.is_empty()
}

fn are_idle<A: Sharding>(processes: Processes<'_, A>) -> bool {
    processes.states().all(|(_, state)| is_idle(&A::layer(state)))
}

/// Adds the invariants of every system.
pub fn invariants<A: Sharding, H: Data>(system: System<A, H>) -> System<A, H> {
    system
        .durable(A::is_saved)
        .always("no two holders of a lock conflict")
        .processes(|processes| {
            processes.states().all(|(_, state)| {
                let holders = Vec::from_iter(A::layer(state).shard.prepared.values().cloned());
                (0..holders.len()).all(|at| !holders[..at].iter().any(|other| conflict(other, &holders[at])))
            })
        })
        .always("an expected value does not change while it is locked")
        .processes(|processes| {
            processes.states().all(|(_, state)| {
                let Shard { values, prepared, .. } = A::layer(state).shard;
                prepared.values().all(|part| part.find(|key| values.get(key).copied()).is_ok())
            })
        })
        .always("a transaction waits only for an earlier conflicting one")
        .processes(|processes| {
            processes.states().all(|(_, state)| {
                let State { shard, waiting, .. } = A::layer(state);
                let earlier = |at| shard.prepared.values().chain(waiting[..at].iter().map(|(_, part)| part));
                (0..waiting.len()).all(|at| earlier(at).any(|other| conflict(other, &waiting[at].1)))
            })
        })
        .always("an idle shard keeps no state of past transactions")
        .processes(|processes| {
            processes.states().all(|(id, state)| !is_idle(&A::layer(state)) || A::has_no_other_state(id, state))
        })
}

/// Creates a system with strict serializability and all invariants.
pub fn checked<A: Sharding + Transacting>(actors: Vec<A>, scripts: Scripts) -> System<A, Outcomes> {
    invariants(serializable(actors, scripts)).always("the stored values result from a serial order").everything(
        |view| {
            let shards = Vec::from_iter(view.processes.stored().filter_map(|(_, saved)| A::saved(saved)));
            // While a part is prepared, the decision may have reached only some shards.
            shards.iter().any(|shard| !shard.prepared.is_empty()) || {
                let (mut judge, call) = (view.history.judge.clone(), Call { process: Id::from(0), number: 0 });
                let stored = |key| (key, shards.iter().find_map(|shard| shard.values.get(&key).copied()));
                judge.call(call, (0..KEYS).fold(Transaction::default(), Transaction::read));
                judge.answer(call, Ok((0..KEYS).map(stored).collect()));
                judge.is_satisfied() || !view.history.judge.is_satisfied()
            }
        },
    )
}

/// Adds that in a quiescent state all transactions have ended, and no lock or queue entry remains.
pub fn ending<A: Sharding>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    terminating(system).finally("no lock or transaction state remains").processes(are_idle)
}

/// Adds that in every fair run all transactions end, and then no lock or queue entry remains.
pub fn live<A: Sharding>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .eventually_always("termination (liveness)")
        .history(|outcomes| outcomes.judge.is_idle())
        .eventually_always("every lock is released")
        .processes(are_idle)
}

/// Returns the soak system of three such processes, of which the first two have shards.
pub fn soaked<A: Sharding + Transacting + Clone>(process: A) -> System<A, Outcomes> {
    // Each crash may leave a transaction pending forever, which multiplies the possible serial orders.
    ending(soak::restarting(crate::runs::random(checked(vec![process; 3], Vec::new())))).crash_recovery(3)
}
