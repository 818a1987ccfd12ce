//! Anti-entropy for maps: a process fetches only the entries in which it differs from a peer.

use super::snapshot::{Pull, Query, Reply, Snapshot};
use super::{StateBased, publish};
use crate::crdt::{Indication, MergeableMap, Request, Versioned};
use crate::event::{Emit, Event, others};
use crate::size;
use crate::stack::inner;
use crate::time::vector::VectorClock;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::convert::identity;

/// A [`StateBased`] process that compares Merkle trees with its peers, and receives only the entries that differ.
///
/// A process offers each peer a snapshot of its map, and keeps that snapshot until the peer has it. The peer
/// reconstructs the snapshot from its own map and the differences, and merges it in one step. A version vector
/// therefore describes its replica exactly, as it does with whole states.
#[derive(Clone, Debug)]
pub struct MerkleExchange<T> {
    merged: StateBased<T>,
    message_bytes: u64,
}

impl<T: MergeableMap> StateBased<T> {
    /// Returns a variant for maps that sends only the entries that a peer lacks, in messages of bounded size.
    ///
    /// Requests, indications and storage are unchanged, but the messages differ: all processes must switch together.
    ///
    /// The `Hash` of a key must cover all that its `Eq` compares, as the derived one does. Two keys with the same hash
    /// and equal entries look alike to the exchange, and replicas that differ in them would never converge.
    ///
    /// A process rebuilds its tree at each start. The snapshot that it offers each peer shares the unchanged entries
    /// with the map. The fetched entries are held in memory and written in one save, and a restart repeats an
    /// unfinished exchange. The 64-bit digests do not protect against entries that are chosen to collide.
    pub fn merkle(self) -> MerkleExchange<T> {
        MerkleExchange { merged: self, message_bytes: 0 }.max_message_bytes(1 << 20)
    }
}

impl<T> MerkleExchange<T> {
    /// Ends a message with the entry that exceeds `bytes`, as estimated by [`size::of`](crate::size::of). The default
    /// is 1 MiB. At most an eighth of the [message limit](StateBased::message_limit) counts, to leave room for that
    /// entry.
    pub fn max_message_bytes(self, bytes: u64) -> Self {
        MerkleExchange { message_bytes: bytes.min(self.merged.message_limit / 8), ..self }
    }
}

/// The state of a [`MerkleExchange`] process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ExchangeState<T: MergeableMap> {
    current: Snapshot<T>,
    /// The snapshot offered to each peer, and a bit that alternates with each reply. An offer with the current bit has
    /// travelled behind the last reply, so a slow reply is not sent twice.
    offers: BTreeMap<Id, (Snapshot<T>, bool)>,
    pulls: BTreeMap<Id, Pull<T>>,
}

impl<T: MergeableMap> ExchangeState<T> {
    /// Returns the local value and its version.
    pub fn copy(&self) -> &Versioned<T> {
        &self.current.copy
    }

    /// Returns `true` if the process keeps no snapshot for an exchange.
    pub fn is_idle(&self) -> bool {
        self.offers.is_empty() && self.pulls.is_empty()
    }
}

/// A message between [`MerkleExchange`] processes, with keys `K` and entries `E`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ExchangeMessage<K, E> {
    /// The sender's bit, and the version of the snapshot that it offers. It is sent in every interval.
    Offer(bool, VectorClock),
    /// The last bit received, and the next spans to compare.
    Query(bool, Query),
    /// The sender's new bit, and the result of a query.
    Reply(bool, Reply<K, E>),
    /// The sender's version, which includes that of an offer.
    Have(VectorClock),
}

impl<T: MergeableMap> Actor for MerkleExchange<T> {
    type Msg = Event<Request<T::Edit>, Indication<T, T::Change>, ExchangeMessage<T::Key, T::Entry>>;
    type State = ExchangeState<T>;
    type Storage = Versioned<T>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Versioned<T>>, out: &mut Out<Self>) -> ExchangeState<T> {
        let mut commands = Out::new();
        let copy = self.merged.on_start(id, storage, &mut commands);
        Self::forward(id, commands, out);
        ExchangeState { current: Snapshot::new(copy), offers: BTreeMap::new(), pulls: BTreeMap::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<ExchangeState<T>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let ExchangeState { current, offers, pulls } = state.to_mut();
        match event {
            Event::Request(request) => {
                let serve = |copy: &mut Cow<_>, out: &mut _| match request {
                    Request::Edit { number, edit } => self.merged.edit(id, copy, number, edit, largest_difference, out),
                    Request::Read { .. } => self.merged.on_msg(id, copy, from, Event::Request(request), out),
                };
                Self::forward(id, current.update(|copy| inner::handle(copy, serve)), out);
            }
            Event::Wire(ExchangeMessage::Offer(_, version)) if version.at_most(&current.copy.version) => {
                pulls.retain(|_, pull| !pull.version.at_most(&current.copy.version));
                out.wire(from, ExchangeMessage::Have(current.copy.version.clone()));
            }
            Event::Wire(ExchangeMessage::Offer(bit, version)) => {
                // A peer's versions only grow, so a smaller one is from a delayed offer.
                if pulls.get(&from).is_none_or(|pull| !version.at_most(&pull.version)) {
                    pulls.insert(from, Pull::new(version, current.clone()));
                }
                out.wire(from, ExchangeMessage::Query(bit, pulls[&from].query(self.message_bytes)));
            }
            Event::Wire(ExchangeMessage::Query(echo, query)) => {
                if let Some((snapshot, bit)) = offers.get_mut(&from).filter(|(_, bit)| *bit == echo)
                    && let Some(reply) = snapshot.reply(query, self.message_bytes)
                {
                    *bit = !echo;
                    out.wire(from, ExchangeMessage::Reply(*bit, reply));
                }
            }
            Event::Wire(ExchangeMessage::Reply(bit, reply)) => {
                let Some(pull) = pulls.get_mut(&from).filter(|pull| pull.awaits(&reply)) else { return };
                let Some(theirs) = pull.receive(reply) else {
                    return out.wire(from, ExchangeMessage::Query(bit, pull.query(self.message_bytes)));
                };
                pulls.remove(&from);
                let (changes, mut commands) = (current.update(|copy| copy.merge_differing(&theirs)), Out::new());
                publish(id, &current.copy, changes, &mut commands);
                Self::forward(id, commands, out);
                out.wire(from, ExchangeMessage::Have(current.copy.version.clone()));
            }
            Event::Wire(ExchangeMessage::Have(version)) => {
                offers.retain(|peer, (snapshot, _)| *peer != from || !snapshot.copy.version.at_most(&version));
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<ExchangeState<T>>, (): &(), out: &mut Out<Self>) {
        if state.copy().version.events() > 0 {
            let ExchangeState { current, offers, .. } = state.to_mut();
            for peer in others(self.merged.processes, id) {
                let (snapshot, bit) = offers.entry(peer).or_insert_with(|| (current.clone(), false));
                out.wire(peer, ExchangeMessage::Offer(*bit, snapshot.copy.version.clone()));
            }
        }
        out.set_timer((), self.merged.interval..self.merged.interval);
    }

    fn name(&self) -> String {
        self.merged.name()
    }
}

impl<T: MergeableMap> MerkleExchange<T> {
    fn forward(id: Id, commands: Out<StateBased<T>>, out: &mut Out<Self>) {
        inner::forward(id, commands, out, |_| unreachable!("only the timer sends whole states"), identity);
    }
}

/// Returns the size of the largest entry of `map` that differs in `other`.
fn largest_difference<T: MergeableMap>(map: &T, other: &T) -> u64 {
    let entries = map.differing_keys(other).filter_map(|key| Some((key, map.entries().get(key)?)));
    entries.map(|entry| size::of(&entry)).max().unwrap_or(0)
}
