//! Checks recordings of broadcast algorithms against their specifications.
//!
//! The specifications identify messages by payload, so each payload is replaced with the message's sequence number at
//! its sender.

use crate::lossy::{above_links, is_own_initiative};
use crate::{Actor, Either, Held, Json, Judge, Unheld};
use synod::broadcast::Broadcast;
use synod::event::Module;
use synod::link::perfect::Frame;
use synod::runtime::Runnable;
use synod::runtime::replay::Merged;
use synod_models::broadcast::{self as models, Broadcasting, Payload};
use synod_models::conformance::Conformance;
use synod_testkit::replay::{Ordinal, follow, within_requests};

/// Returns a checker for each broadcast that needs no application snapshots.
pub fn judges() -> Vec<Box<dyn Judge>> {
    macro_rules! judges {
        ($($name:ident)*) => {
            vec![$(Box::new({
                use models::$name::{conformance, over_links, process};
                let name = stringify!($name);
                let linked = self::over_links(name, over_links, over_links, process, conformance);
                Either(linked, alone(name, process, process, conformance))
            })),*]
        };
    }
    judges!(best_effort eager gossip uniform fifo causal sequencer lamport_broadcast raft_broadcast consensus_broadcast)
}

/// Builds a conformance instance from the actors, the number that may crash, and each process's payloads.
type Instance<B> = fn(Vec<B>, u8, &[&[Payload]]) -> Conformance;

/// Returns the checker for a broadcast that runs directly on the network, with no retransmission below it.
pub fn alone<A, B>(
    algorithm: &'static str,
    make: fn(usize) -> A,
    numbered: fn(usize) -> B,
    spec: Instance<B>,
) -> Actor<A>
where
    A: Runnable + Module<Request = Broadcast<Json>>,
    B: Broadcasting + Module<Timer = A::Timer, Random = A::Random>,
{
    Actor::new(algorithm, make)
        .with_any_durations()
        .with_numbered_spec(numbered, number, move |run| hold(run, numbered, spec))
        .with_spec_limit(within_broadcasts)
}

/// Returns the checker for a broadcast that runs over perfect links. `actor` creates the broadcast layer alone, with
/// numeric payloads.
pub fn over_links<L, M, B>(
    algorithm: &'static str,
    make: impl Fn(usize) -> L + Send + Sync + 'static,
    numbered: impl Fn(usize) -> M + Send + Sync + 'static,
    actor: fn(usize) -> B,
    spec: Instance<B>,
) -> Actor<L>
where
    L: Runnable + Module<Request = Broadcast<Json>>,
    M: Module<Request = Broadcast<Payload>, Wire = Frame<B::Wire>, Timer = L::Timer, Random = L::Random>,
    B: Broadcasting,
{
    let spec = move |run: &Merged<M>| match run.steps.iter().any(is_own_initiative::<M>) {
        true => Err(Unheld::unknown("the actor above the links has its own timers or random choices")),
        false => hold(&above_links(run), actor, spec),
    };
    Actor::new(algorithm, make)
        .with_any_durations()
        .with_numbered_spec(numbered, number, spec)
        .with_spec_limit(within_broadcasts)
}

/// A specification of an order keeps all pairs of messages, and searches them for each message in each step.
fn within_broadcasts<A: Module>(run: &Merged<A>) -> usize {
    within_requests(run, 64)
}

fn number(ordinal: Ordinal, _: &Broadcast<Json>) -> Result<Broadcast<Payload>, Unheld> {
    ordinal.own().map(Broadcast)
}

fn hold<B: Broadcasting>(run: &Merged<B>, make: fn(usize) -> B, spec: Instance<B>) -> Result<Held, Unheld> {
    let processes = run.requests.len();
    if processes == 1 {
        return Err(Unheld::unknown("the specification requires at least 2 processes"));
    }
    if run.crashes > 0 {
        return Err(Unheld::unknown("a node restarted, but the specification assumes crash-stop failures"));
    }
    let payloads = |requests: &Vec<_>| requests.iter().map(|Broadcast(payload)| *payload).collect();
    let scripts: Vec<Vec<Payload>> = run.requests.iter().map(payloads).collect();
    let scripts: Vec<_> = scripts.iter().map(Vec::as_slice).collect();
    follow(&spec((0..processes).map(|_| make(processes)).collect(), 0, &scripts), run)
}
