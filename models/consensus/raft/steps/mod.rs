//! The step assertions of Raft's soak systems.
//!
//! Retransmission and timeouts repair most mistakes before a client notices them. These assertions notice them at once.

mod elections;
mod followers;
mod leaders;
mod membership;
mod proposals;
mod reads;
mod refusals;
mod snapshots;

use super::membership::members;
use super::{Journal, Known, Server};
use synod::consensus::raft::{
    BATCH_BYTES, Body, DurableOf, Entry, FLIGHT_BYTES, Followers, Message, Operation, Payload, PieceOf, Progress, Role,
    Timer,
};
use synod::patch::Patch;
use synod::stateright::actor::Id;
use synod::system::LocalStep;

/// The most pending proposals, and reads, of a server.
const WINDOW: usize = 4;
/// The most client sessions.
const SESSIONS: u64 = 3;

type Content = Body<u8, PieceOf<Journal>>;

/// The settings in which the servers of a soak system differ.
#[derive(Clone, Copy)]
pub(super) struct Settings {
    pub after: u64,
    pub keep: u64,
    pub ahead: u64,
    pub check_quorum: bool,
    pub entries: u64,
    pub weight: u64,
    pub message_bytes: u64,
    pub inflight_bytes: u64,
    pub inflight_messages: usize,
    pub forwarded: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            after: 1,
            keep: 0,
            ahead: 0,
            check_quorum: false,
            entries: 2,
            weight: u64::MAX,
            message_bytes: BATCH_BYTES,
            inflight_bytes: FLIGHT_BYTES,
            inflight_messages: 1,
            forwarded: WINDOW as u64 + 1,
        }
    }
}

impl Settings {
    pub fn server(&self) -> Server {
        let server = members(1, &[0, 1, 2]).remove(0).max_pending_requests(WINDOW).sessions(SESSIONS);
        let server = server.snapshots(self.after, self.keep).snapshots_ahead(self.ahead);
        let server = server.max_message_entries(self.entries).max_message_weight(self.weight);
        let server = server.max_message_bytes(self.message_bytes).max_inflight_bytes(self.inflight_bytes);
        let server = server.max_inflight_messages(self.inflight_messages);
        let server = server.max_forwarded_proposals(self.forwarded).max_stalled_heartbeats(2);
        if self.check_quorum { server.check_quorum() } else { server }
    }

    /// Returns `true` if the limits are so low that no message is small enough to be retransmitted without a probe.
    fn is_narrow(&self) -> bool {
        self.message_bytes < BATCH_BYTES
    }

    /// Returns `true` if one message can hold these operations. An entry without an operation is `None`.
    fn fit<'a>(&self, operations: impl Iterator<Item = Option<&'a Operation<u8>>>) -> bool {
        let (count, total) = operations.fold((0, 0), |(count, total), it| (count + 1, total + bytes(it)));
        count == 1 || (count <= self.weight && total <= self.message_bytes)
    }
}

fn bytes(operation: Option<&Operation<u8>>) -> u64 {
    32 + u64::from(operation.and_then(Operation::command).is_some())
}

fn operation(entry: &Entry<Payload<u8>>) -> Option<&Operation<u8>> {
    if let Payload::Command(proposal) = &entry.payload { Some(&proposal.operation) } else { None }
}

fn followers(state: &Known) -> Option<&Followers> {
    if let Role::Leader { followers, .. } = &state.role { Some(followers) } else { None }
}

fn progress(state: &Known, follower: Id) -> Option<&Progress> {
    followers(state)?.get(&follower)
}

/// A step of a running server.
struct Step<'a> {
    local: &'a LocalStep<'a, Server>,
    settings: &'a Settings,
    id: Id,
    before: &'a Known,
    after: &'a Known,
    /// The message that the step handles, unless it is from an earlier term.
    received: Option<(Id, &'a Content)>,
    sent: Vec<(Id, &'a Content)>,
    /// Whether the server has led the term of the step's input.
    was_leader: bool,
}

impl<'a> Step<'a> {
    fn sent_to(&self, receiver: Id) -> Vec<&'a Content> {
        self.sent.iter().filter(|(to, _)| *to == receiver).map(|(_, body)| *body).collect()
    }

    fn receivers(&self, is_wanted: &dyn Fn(&Content) -> bool) -> Vec<Id> {
        self.sent.iter().filter(|(_, body)| is_wanted(body)).map(|(to, _)| *to).collect()
    }

    fn handles(&self, timer: Timer) -> bool {
        self.local.timeout() == Some(&timer)
    }

    /// Returns an entry that the step has applied, even if it has also compacted it.
    fn applied_entry(&self, index: u64) -> Option<&'a Entry<Payload<u8>>> {
        let received = match self.received {
            Some((_, Body::AppendEntries { previous, entries, .. })) => {
                index.checked_sub(previous.index + 1).and_then(|place| entries.get(place as usize))
            }
            _ => None,
        };
        received.or(self.before.durable.log.get(index))
    }
}

pub(super) fn check(local: &LocalStep<'_, Server>, settings: &Settings) {
    let after = local.after();
    let Some(before) = local.before() else { return membership::check_configurations(after) };
    let current = local.message().filter(|(_, message)| message.term >= before.term());
    let step = Step {
        local,
        settings,
        id: local.process(),
        before,
        after,
        received: current.map(|(from, message)| (from, &message.body)),
        sent: local.sent().map(|(to, message)| (to, &message.body)).collect(),
        was_leader: before.is_leader() && current.is_none_or(|(_, message)| message.term == before.term()),
    };
    assert!(before.commit <= after.commit && before.term() <= after.term(), "commit index and term must not decrease");
    assert!(local.sent().all(|(_, Message { term, .. })| *term == after.term()), "a message must carry the term");
    assert!(local.saved().is_none_or(|saved| *saved != before.durable), "a save must change something");
    let is_incremental = |(before, now): (_, &DurableOf<Journal>)| now.change_since(before).is_some();
    assert!(local.stored().zip(local.saved()).is_none_or(is_incremental), "a step must not need a whole save");
    elections::check(&step);
    followers::check(&step);
    leaders::check(&step);
    membership::check(&step);
    proposals::check(&step);
    reads::check(&step);
    refusals::check(&step);
    snapshots::check(&step);
}
