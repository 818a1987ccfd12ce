//! Flow control for the proposals that a follower forwards to its leader, shared by Raft and Multi-Paxos.
//!
//! A proposal is in flight until the follower applies it. Proposals beyond the limits are held back until then. The
//! leader does not acknowledge proposals, so after a timeout without progress the follower retransmits the first
//! message, with exponential backoff, and holds back the others until that one is applied.

use super::StateMachine;
use super::client_sessions::Operation;
use super::limits::{Limits, bytes_of};
use super::proposals::{Forwarding, Proposals};
use std::time::Duration;

/// By default, no further message is sent while this many proposals are in flight.
pub const PROPOSALS: u64 = 4096;

/// The number of times that the retransmission timeout doubles.
const DOUBLINGS: u8 = 3;

/// An event after which proposals may have to be forwarded.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Trigger {
    /// The proposals from this number on are new.
    Added(u64),
    /// The follower has learned of a leader.
    NewLeader,
    /// Some proposals were applied.
    Applied,
    /// A heartbeat interval has passed. The first retransmission timeout is `timeout`.
    Tick { interval: Duration, timeout: Duration },
}

/// The number of the first operation of a message, and the operations.
type Forwarded<M> = (u64, Vec<Operation<<M as StateMachine>::Command>>);

/// Like [`forward_within`], with the default number of proposals in flight.
pub fn forward<M: StateMachine>(
    proposals: &mut Proposals<Operation<M::Command>>,
    trigger: Trigger,
    limits: &Limits,
) -> Vec<Forwarded<M>> {
    forward_within::<M>(proposals, trigger, limits, PROPOSALS)
}

/// Returns the messages to send to the leader now, which count as in flight. None begins while `window` proposals are.
pub fn forward_within<M: StateMachine>(
    proposals: &mut Proposals<Operation<M::Command>>,
    trigger: Trigger,
    limits: &Limits,
    window: u64,
) -> Vec<Forwarded<M>> {
    let (first, end) = (proposals.first(), proposals.first() + proposals.len() as u64);
    if proposals.is_empty() {
        proposals.forwarding = Forwarding::default();
        return Vec::new();
    }
    match trigger {
        Trigger::Added(serial) if serial == end || proposals.forwarding.held.is_some() => return Vec::new(),
        Trigger::Added(serial) => proposals.forwarding.held = Some(serial),
        Trigger::NewLeader => proposals.forwarding = Forwarding { held: Some(first), ..Forwarding::default() },
        Trigger::Applied => {
            proposals.forwarding.waited = 0;
            proposals.forwarding.load.release(first - 1);
        }
        Trigger::Tick { interval, timeout } => {
            return Vec::from_iter(retransmit::<M>(proposals, interval, timeout, limits));
        }
    }
    std::iter::from_fn(|| next::<M>(proposals, limits, window)).collect()
}

fn retransmit<M: StateMachine>(
    proposals: &mut Proposals<Operation<M::Command>>,
    interval: Duration,
    timeout: Duration,
    limits: &Limits,
) -> Option<Forwarded<M>> {
    let first = proposals.first();
    if limits.are_small(proposals.from(first).map(|(_, operation)| operation.command())) {
        return Some((first, batch::<M>(proposals, first, limits).0));
    }
    let Forwarding { held, waited, doublings, .. } = proposals.forwarding;
    let has_waited = |timeouts: u64| {
        interval.is_zero()
            || interval.as_nanos() * u128::from(waited + 1) >= timeout.as_nanos().saturating_mul(timeouts.into())
    };
    // The follower's acknowledgements queue behind its proposals, and a link may need a timeout for each full message.
    let queued = || {
        let sent = proposals.from(first).take_while(|(serial, _)| held.is_none_or(|held| *serial < held));
        sent.map(|(_, operation)| bytes_of(operation.command())).sum::<u64>() / limits.batch_bytes.max(1)
    };
    if !(has_waited(1 << doublings) && has_waited((1 << doublings) + queued())) {
        proposals.forwarding.waited += 1;
        return None;
    }
    let doublings = DOUBLINGS.min(doublings + 1);
    proposals.forwarding = Forwarding { held: Some(first), doublings, ..Forwarding::default() };
    next::<M>(proposals, limits, 1)
}

/// Returns a message with proposals that were held back, if the limits allow one.
fn next<M: StateMachine>(
    proposals: &mut Proposals<Operation<M::Command>>,
    limits: &Limits,
    window: u64,
) -> Option<Forwarded<M>> {
    let (first, end) = (proposals.first(), proposals.first() + proposals.len() as u64);
    let serial = proposals.forwarding.held?.max(first);
    if proposals.forwarding.load.is_full(limits) || serial - first >= window {
        return None;
    }
    let (operations, bytes) = batch::<M>(proposals, serial, limits);
    let after = serial + operations.len() as u64;
    proposals.forwarding.held = (after < end).then_some(after);
    proposals.forwarding.load.add(after - 1, bytes, limits);
    Some((serial, operations))
}

fn batch<M: StateMachine>(
    proposals: &Proposals<Operation<M::Command>>,
    serial: u64,
    limits: &Limits,
) -> (Vec<Operation<M::Command>>, u64) {
    let waiting = || proposals.from(serial).map(|(_, operation)| operation);
    let batch = limits.batch::<M>(waiting().map(Operation::command));
    (waiting().take(batch.count as usize).cloned().collect(), batch.bytes)
}
