//! The refinement mapping to `tla/transaction/Locking.tla`.
//!
//! Processes 0 and 1 are the shards, and process `t + 1` coordinates transaction `t`. A process that is down is mapped
//! as if it had restarted.

use super::properties::{WithTable, with_list, with_table};
use crate::runs::{KEYS, lost_update, torn_read, write};
use crate::spec::{Submitted, held, pairs, recording, transaction};
use crate::{Transaction, submitting};
use stateright::actor::Id;
use synod::commit::{Decision, two_phase};
use synod::stack::Either;
use synod::system::{self, Envelope, Limit, Network, System};
use synod::transaction::Values;
use synod::transaction::two_phase_locking::Locking::InOrder;
use synod::transaction::two_phase_locking::{Control, Message, Name};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

const SHARDS: usize = 2;

/// The steps that the specification leaves out.
pub const UNSEEN: &str = "the messages of the atomic commit";

type View<'v, C> = system::View<'v, WithTable<C>, Vec<Submitted>>;

/// Returns the checks of conformance to the protocol. Two more samples check the responses against `Transactions.tla`,
/// with coordinators that are shards too.
pub fn suite() -> Suite {
    let read = |key| Transaction::default().read(key);
    let skew = vec![write(0, 1).read(1), write(1, 2).read(0)];
    let queue = vec![read(0), write(0, 1), read(0).expect(0, None)];
    let restart = vec![write(0, 1).expect(0, None), write(0, 2).expect(0, None)];
    let large = [skew.clone(), restart.clone(), vec![read(0).read(1)]].concat();
    let program = tuple(large.iter().map(transaction));
    Suite { walks: 30, ..Suite::new() }
        .exhaustive(conformance("MCLocking", InOrder, skew, |system| system.firings(0)).taking(1_188).besides(UNSEEN))
        .exhaustive(
            conformance("MCLockingQueue", InOrder, queue, |system| system.firings(0)).taking(1_274).besides(UNSEEN),
        )
        .exhaustive(
            conformance("MCLockingRestart", InOrder, restart, |system| system.firings(0).crash_recovery(1))
                .taking(552)
                .besides(UNSEEN),
        )
        .exhaustive(
            conformance("MCLockingTimeouts", InOrder, vec![write(0, 1)], |system| system).taking(24).besides(UNSEEN),
        )
        .sample(
            conformance("MCLockingRestart", InOrder, large, |system| system.firings(0).crash_recovery(1))
                .constant("Program", program),
        )
        .sample(held(vec![with_list(InOrder); 2], torn_read(), |system| system.firings(1)))
        .sample(held(vec![with_table(InOrder); 2], lost_update(), |system| system.firings(0)))
}

/// Checks the runs of `program` under the concurrency control `control`.
pub fn conformance<C: Control>(
    config: &'static str,
    control: C,
    program: Vec<Transaction>,
    under: fn(System<WithTable<C>>) -> System<WithTable<C>>,
) -> Conformance {
    let scripts = Vec::from_iter((0..SHARDS).map(|_| Vec::new()).chain(program.into_iter().map(|one| vec![one])));
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let system = under(submitting(vec![with_table(control); scripts.len()], scripts).network(network));
    Conformance::new("Locking", config, recording(system), |view| state(&view))
        .between(|step| Vec::from_iter(step.survived().filter(|state| state != step.before() && state != step.after())))
}

fn about(name: &Name) -> (&'static str, Value) {
    ("about", number(usize::from(name.coordinator) + 1 - SHARDS))
}

fn part(shard: Id, name: &Name, does: &Transaction) -> Value {
    record([("type", string("part")), about(name), ("shard", process(shard)), ("does", transaction(does))])
}

fn message(Envelope { from, to, message }: &Envelope<Either<Message<usize, u8>, two_phase::Message>>) -> Option<Value> {
    let Either::First(message) = message else { return None };
    let (kind, shard) = (|name| ("type", string(name)), ("shard", process(*from)));
    Some(match message {
        Message::Fetch(name) => record([kind("fetch"), about(name), shard]),
        Message::Part(name, does) => part(*to, name, does),
        Message::Found(name, Ok(values)) => record([kind("found"), about(name), shard, ("values", pairs(values))]),
        Message::Found(name, Err(_)) => record([kind("refusal"), about(name), shard]),
    })
}

/// Returns the outcome of a transaction, and the values that it has read.
fn outcome<C: Control>(view: &View<'_, C>, name: Name) -> (&'static str, Values<usize, u8>) {
    let coordinator = view.processes.get(name.coordinator);
    if let Some(open) = coordinator.state().and_then(|state| state.layer.without_table().coordinated.remove(&name)) {
        return ("open", open.found.unwrap_or_default());
    }
    let submitted = view.history.iter().find(|submitted| submitted.request.0 == name.coordinator);
    match submitted.and_then(|submitted| submitted.outcome.clone()) {
        Some(Ok(found)) => return ("committed", found),
        Some(Err(_)) => return ("aborted", Values::new()),
        None if coordinator.storage.is_none() => return ("none", Values::new()),
        None => {}
    }
    // A crash has prevented the response. The network keeps every message, so it still has any decision.
    let (mut is_committed, mut found) = (false, Values::new());
    for sent in view.messages.iter() {
        match &sent.message {
            Either::First(Message::Found(of, Ok(values))) if *of == name => found.extend(values),
            Either::Second(two_phase::Message::Decision { transaction, decision, .. }) if *transaction == name => {
                is_committed = *decision == Decision::Commit;
            }
            _ => {}
        }
    }
    if is_committed { ("committed", found) } else { ("aborted", Values::new()) }
}

fn stage<C: Control>(shard: &system::Process<WithTable<C>>, name: Name) -> &'static str {
    let log = shard.storage.as_ref().and_then(|saved| saved.below.as_ref()?.1.as_deref());
    let log = log.map(two_phase::Log::from).unwrap_or_default();
    if log.over.get(&name.coordinator).is_some_and(|over| over.contains(name.number)) {
        return "done";
    }
    match shard.state() {
        Some(state) if state.layer.without_table().fetching.contains(&name) => "fetching",
        Some(state) if two_phase::State::from(&state.below.second).unvoted.contains_key(&name) => "arrived",
        _ if log.joined.contains_key(&name) => "arrived",
        _ => "none",
    }
}

/// The held parts and the values are mapped from the storage, so a missing save is rejected.
fn state<C: Control>(view: &View<'_, C>) -> State {
    let names = || (SHARDS..view.processes.count()).map(|id| Name { coordinator: Id::from(id), number: 1 });
    let shards = || view.processes.iter().take(SHARDS);
    let saved = |shard: Id| view.processes.get(shard).storage.as_ref()?.layer.as_deref();
    let awaited = |name: Name, must_have_asked: bool| {
        let open = view
            .processes
            .get(name.coordinator)
            .state()
            .and_then(|state| state.layer.without_table().coordinated.remove(&name));
        let is_awaited = |id: &Id| {
            open.as_ref()
                .is_some_and(|open| open.parts.contains_key(id) && (!must_have_asked || open.ready.contains(*id)))
        };
        set((0..SHARDS).map(Id::from).filter(is_awaited).map(process))
    };
    let queue = |(id, shard): (Id, &system::Process<WithTable<C>>)| {
        let waiting = shard.state().into_iter().flat_map(|state| state.layer.without_table().waiting);
        tuple(waiting.map(|(name, does)| part(id, &name, &does)))
    };
    let holders = |id| saved(id).into_iter().flat_map(|saved| saved.prepared.iter());
    let value = |key| (key, saved(Id::from(key % SHARDS)).and_then(|saved| saved.values.get(&key).copied()));
    variables([
        ("outcome", tuple(names().map(|name| string(outcome(view, name).0)))),
        ("pending", tuple(names().map(|name| awaited(name, false)))),
        ("ready", tuple(names().map(|name| awaited(name, true)))),
        ("found", tuple(names().map(|name| pairs(&outcome(view, name).1)))),
        ("stage", by_process(shards().map(|(_, shard)| tuple(names().map(|name| string(stage(shard, name))))))),
        ("queue", by_process(shards().map(queue))),
        ("held", by_process(shards().map(|(id, _)| set(holders(id).map(|(name, does)| part(id, name, does)))))),
        ("store", pairs(&Values::from_iter((0..KEYS).map(value)))),
        ("msgs", set(view.messages.iter().filter_map(message))),
    ])
}
