//! Lists the keys of all nodes.
//!
//! Dynamo has no such request, so an actor around it adds one: it asks a node for a page of its own keys, in a message
//! that the algorithm only carries. The client asks all nodes, and unites their keys.

use super::Error;
use crate::bytes::Bytes;
use crate::event::{Data, Emit, Event};
use crate::replication::dynamo::{self, Dynamo, Indication, Message, Request, Storage, Versions};
use crate::runtime::codec;
use crate::runtime::codec::Encoding;
use crate::runtime::env::{self, Tunable};
use crate::runtime::node::Handle;
use crate::size;
use crate::stack::Either;
use crate::time::vector::VectorClock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Unbounded};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The size of the keys that one step looks at.
const PAGE_BYTES: Tunable<u64> = Tunable::new("bytes of listed keys", 64 << 10, 1..=256);

const TIMEOUT: Duration = Duration::from_secs(1);
const ATTEMPTS: usize = 4;

/// The number of times that a listing starts over, a second later, because nodes have different rings.
const RESTARTS: usize = 20;

pub(super) type Node<K, V> = Handle<Either<Request<K, V>, (Id, Query<K>)>, Either<Indication<V>, Page<K>>>;

/// The last entry that a page has covered. A node's hints follow its data.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Cursor<K> {
    Start,
    Data(K),
    Hint(Id, Option<K>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Query<K> {
    number: u64,
    after: Cursor<K>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Page<K> {
    number: u64,
    membership: VectorClock,
    keys: Vec<K>,
    /// `None` on the last page.
    next: Option<Cursor<K>>,
}

#[derive(Serialize, Deserialize)]
enum Listing<K> {
    Query(Query<K>),
    Page(Page<K>),
}

/// Returns the number of the request that an indication answers. Those of listings are random, and the others count up.
pub(super) fn number_of<K, V>(indication: &Either<Indication<V>, Page<K>>) -> Option<u64> {
    match indication {
        Either::First(indication) => Some(indication.number()),
        Either::Second(page) => Some(page.number),
    }
}

/// Dynamo, with its messages and its storage.
pub(super) struct WithListing<K, V>(pub Dynamo<K, V>);

impl<K: Data + Serialize + DeserializeOwned, V: Data> Actor for WithListing<K, V> {
    type Msg = Event<Either<Request<K, V>, (Id, Query<K>)>, Either<Indication<V>, Page<K>>, Message<K, V>>;
    type State = dynamo::State<K, V>;
    type Storage = Storage<K, V>;
    type Timer = dynamo::Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        Self::delegate(out, |commands| self.0.on_start(id, storage, commands))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Either::First(request)) => Event::Request(request),
            Event::Request(Either::Second((to, query))) => return Self::send(out, to, &Listing::Query(query)),
            Event::Wire(Message::Hosted(bytes)) => {
                return match codec::decode(&bytes) {
                    Ok(Listing::Query(query)) => Self::send(out, from, &Listing::Page(page(state.storage(), query))),
                    Ok(Listing::Page(page)) => out.indicate(id, Either::Second(page)),
                    Err(error) => {
                        tracing::error!("cannot read a list of keys from node {}: {error}", usize::from(from))
                    }
                };
            }
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        Self::delegate(out, |commands| self.0.on_msg(id, state, from, event, commands));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Self::Timer, out: &mut Out<Self>) {
        Self::delegate(out, |commands| self.0.on_timeout(id, state, timer, commands));
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl<K: Data + Serialize + DeserializeOwned, V: Data> WithListing<K, V> {
    fn send(out: &mut Out<Self>, to: Id, message: &Listing<K>) {
        match Encoding::Cbor.encode(message) {
            Ok(bytes) => out.wire(to, Message::Hosted(Bytes::from(bytes))),
            Err(error) => tracing::error!("cannot encode a list of keys: {error}"),
        }
    }

    fn delegate<R>(out: &mut Out<Self>, handler: impl FnOnce(&mut Out<Dynamo<K, V>>) -> R) -> R {
        let mut commands = Out::new();
        let result = handler(&mut commands);
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(to, Event::Indication(indication)) => out.indicate(to, Either::First(indication)),
                Command::SetTimer(timer, range) => out.set_timer(timer, range),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::Save(storage) => out.save(storage),
                Command::Send(_, Event::Request(_)) | Command::ChooseRandom(..) => {
                    unreachable!("Dynamo makes no requests and no random choices")
                }
            }
        }
        result
    }
}

fn page<K: Data, V>(storage: &Storage<K, V>, Query { number, after }: Query<K>) -> Page<K> {
    let (after_data, after_hint) = match after {
        Cursor::Start => (Some(Unbounded), Unbounded),
        Cursor::Data(key) => (Some(Excluded(key)), Unbounded),
        Cursor::Hint(replica, key) => (None, Excluded((replica, key))),
    };
    let data = after_data.into_iter().flat_map(|after| storage.data.range((after, Unbounded)));
    let data = data.map(|(key, versions)| (Cursor::Data(key.clone()), Some(key), versions));
    let hints = storage.hints.range((after_hint, Unbounded));
    let hints = hints.map(|((replica, key), versions)| (Cursor::Hint(*replica, key.clone()), key.as_ref(), versions));

    let mut page = Page { number, membership: storage.membership.clone(), keys: Vec::new(), next: None };
    let mut bytes = 0;
    let has_value = |versions: &Arc<Versions<V>>| !versions.siblings().is_empty();
    for (cursor, key, versions) in data.chain(hints) {
        page.keys.extend(key.filter(|_| has_value(versions)).cloned());
        // Deleted keys count too, so that a step stays short.
        bytes += size::of(&cursor);
        if bytes >= PAGE_BYTES.get() {
            page.next = Some(cursor);
            break;
        }
    }
    page
}

/// Returns the keys of all nodes, unless `write_quorum` or more of the `members` are silent.
pub(super) async fn list<K: Data, V: Data, F: Future<Output = Result<Vec<Id>, Error>>>(
    node: &Node<K, V>,
    members: impl Fn() -> F,
    write_quorum: usize,
) -> Result<Vec<K>, Error> {
    let host = node.host().expect("Client::open has started the node");
    for _ in 0..RESTARTS {
        let ring = members().await?;
        let mut keys = BTreeSet::new();
        let mut memberships = BTreeSet::new();
        // A node that has left may still have keys.
        let mut responsive = Vec::from_iter(host.known_peers().into_iter().chain([host.id()]));
        // A hint or a key may move to a node that was already asked. It stays there, so the second round finds it.
        for _ in 0..2 {
            for id in responsive.clone() {
                if !collect(node, id.into(), &mut keys, &mut memberships).await? {
                    responsive.retain(|other| *other != id);
                }
            }
        }
        // An acknowledged write is on W nodes.
        let responses = ring.iter().filter(|id| responsive.contains(&usize::from(**id))).count();
        let quorum = ring.len() + 1 - write_quorum;
        if responses < quorum {
            return Err(Error::Failed(dynamo::Error::Unavailable { responses, quorum }));
        }
        if memberships.len() == 1 && members().await? == ring {
            return Ok(Vec::from_iter(keys));
        }
        sleep(TIMEOUT).await;
    }
    Err(Error::Failed(dynamo::Error::RingChanging))
}

/// Adds the keys of one node. Returns `false` if it is silent.
async fn collect<K: Data, V: Data>(
    node: &Node<K, V>,
    id: Id,
    keys: &mut BTreeSet<K>,
    memberships: &mut BTreeSet<VectorClock>,
) -> Result<bool, Error> {
    let mut next = Some(Cursor::Start);
    while let Some(after) = next {
        let Some(page) = fetch(node, id, after).await? else { return Ok(false) };
        keys.extend(page.keys);
        memberships.insert(page.membership);
        next = page.next;
    }
    Ok(true)
}

async fn fetch<K: Data, V: Data>(node: &Node<K, V>, id: Id, after: Cursor<K>) -> Result<Option<Page<K>>, Error> {
    // A page for an earlier incarnation must not pass for this one. A late page for an earlier attempt may.
    let number = env::random() | 1 << 63;
    for _ in 0..ATTEMPTS {
        let query = Either::Second((id, Query { number, after: after.clone() }));
        if let Ok(response) = timeout(TIMEOUT, node.call_numbered(query, number, number_of)).await
            && let Either::Second(page) = response?
        {
            return Ok(Some(page));
        }
    }
    Ok(None)
}
