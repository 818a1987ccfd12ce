//! The fields of a [handshake](super::handshake), and what they mean. No other file encodes or interprets them.
//!
//! **A new feature is announced by name in the [introduction](super::introduction), and nowhere else.** See
//! [`Announcement`](crate::runtime::host::Announcement). No field may get a second meaning.
//!
//! Nine features are older than that rule. Each hides in a field that means something else. Synod 0.1.1 speaks
//! nothing else, and three are in stored logs, so their bytes must stay. Each is decoded in one place:
//!
//! | feature | is sent as | is decoded into |
//! | --- | --- | --- |
//! | storage IDs | the high bits of the incarnation, and of the callee's ID | [`Incarnation`], [`Greeting`] |
//! | origin | a suffix of the cluster name | [`Greeting`] |
//! | introductions | a redundant byte in the length of the caller's cluster name | [`Greeting`] |
//! | control frames | the same byte in the callee's reply | [`Answer::Welcome`] |
//! | queries and gossip | incarnation 0, with a storage ID | [`Opening::Query`] |
//! | joins | node `u64::MAX` as caller and callee | [`Opening::Join`] |
//! | comparison of states | the removal of member 65,535 | `replica/log/command.rs` |
//! | CBOR | the top bit of an application's version | `replica/values/tag.rs` |
//! | the server's feature level | a session's serial number | `kv/src/backend/readers.rs` |
//!
//! The frames that some of them enable begin with bytes that no message has: see [`control`](super::control),
//! [`rollback`](super::rollback) and [`fingerprints`](super::fingerprints).

use super::StoreNumber;
use crate::runtime::env::invariant;
use crate::runtime::transport::counters::Refusal;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::ops::Range;

/// The high bits of a time in microseconds between the years 2005 and 2112, which a node without durable storage sends
/// as its incarnation. New storage IDs are above this range.
pub(in crate::runtime) const START_TIMES: Range<u32> = 1 << 18..1 << 20;

/// The number of low bits that hold an incarnation or a node ID. A storage ID is above them.
const LOW_BITS: u32 = 32;

/// The caller and the callee of a join.
const NO_NODE: u64 = u64::MAX;

/// The character between the cluster name and the origin.
const BEFORE_ORIGIN: char = '\0';

/// The bit that is set in every byte of an encoded number but the last.
const CONTINUES: u8 = 0x80;

/// The message of the node that dials, field by field.
#[derive(Debug, Serialize, Deserialize)]
pub struct Hello {
    /// The cluster name, followed by the node's origin if it has one.
    pub cluster: String,
    /// The caller's ID.
    pub from: u64,
    /// The callee's ID, below the storage ID that the caller has recorded for it.
    pub to: u64,
    /// The caller's incarnation, below its storage ID.
    pub incarnation: u64,
}

/// What the node that dials wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Opening {
    /// A connection for messages.
    Peer { greeting: Greeting, incarnation: Incarnation },
    /// To learn whether the callee has recorded another storage ID for it, and perhaps to [gossip](super::gossip).
    Query { greeting: Greeting, store: StoreNumber },
    /// To make a [request](super::join), before it has an ID.
    Join,
}

/// What a caller with an ID says about itself and the callee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Greeting {
    pub from: u64,
    pub to: u64,
    /// The storage ID that the caller has recorded for the callee.
    pub expected_store: Option<StoreNumber>,
    /// The checksum of the caller's [initial state](super::fingerprints).
    pub origin: Option<u64>,
    pub offers_introduction: bool,
}

/// One run of a node: its number, and the node's storage ID if it has one.
///
/// A node without a storage ID reads the whole as one number, which is later than any that it has seen. Incarnations
/// are ordered in the same way, and the default is before all others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Incarnation(u64);

/// The reply of the accepting node.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Answer {
    Welcome {
        cluster: String,
        node: u64,
        incarnation: Incarnation,
        /// Whether the node supports [control frames](super::control). One that does not is refused.
        #[serde(skip)]
        knows_control: bool,
    },
    Refused(Refusal),
    /// The handshake is valid, but a common connection already exists. It also accepts a query or a join.
    Connected,
    /// The accepting node is not the expected one. Sent only to nodes that send a storage ID.
    Mistaken {
        node: u64,
    },
    /// Introductions follow, and then another reply. Sent only to nodes that have offered one.
    Introduction,
}

impl Incarnation {
    pub fn new(store: Option<StoreNumber>, number: u64) -> Self {
        invariant!(store.is_none() || number >> LOW_BITS == 0, "incarnation {number} overlaps the storage ID");
        Incarnation(pack(store, number))
    }

    pub fn store(self) -> Option<StoreNumber> {
        unpack(self.0).0
    }

    pub fn number(self) -> u64 {
        unpack(self.0).1
    }

    /// Returns whether this may be the start time of a node without storage, whose high bits are no storage ID.
    pub fn may_be_start_time(self) -> bool {
        self.store().is_some_and(|store| START_TIMES.contains(&store.get()))
    }

    /// Returns the whole field, as a number that tells the runs of a node apart.
    pub fn to_bits(self) -> u64 {
        self.0
    }
}

impl Opening {
    /// Encodes the opening of a node of this cluster.
    pub fn encode(self, cluster: &str) -> Vec<u8> {
        let (greeting, incarnation) = match self {
            Opening::Peer { greeting, incarnation } => (greeting, incarnation),
            Opening::Query { greeting, store } => (greeting, Incarnation::new(Some(store), 0)),
            Opening::Join => {
                return encode(&Hello { cluster: cluster.into(), from: NO_NODE, to: NO_NODE, incarnation: 0 });
            }
        };
        let hello = encode(&Hello {
            cluster: cluster.to_owned() + &origin_suffix(greeting.origin),
            from: greeting.from,
            to: pack(greeting.expected_store, greeting.to),
            incarnation: incarnation.0,
        });
        if greeting.offers_introduction { padded(hello, HELLO_NAME) } else { hello }
    }

    /// Decodes an opening, and refuses that of another cluster.
    pub fn decode(bytes: &[u8], cluster: &str) -> Result<Self, Refusal> {
        let hello: Hello = decode(bytes)?;
        let origin = parse_origin(hello.cluster.strip_prefix(cluster).ok_or(Refusal::Cluster)?)?;
        if hello.from == NO_NODE && hello.to == NO_NODE {
            return Ok(Opening::Join);
        }
        let (expected_store, to) = unpack(hello.to);
        let offers_introduction = is_padded(bytes, HELLO_NAME);
        let greeting = Greeting { from: hello.from, to, expected_store, origin, offers_introduction };
        Ok(match unpack(hello.incarnation) {
            (Some(store), 0) => Opening::Query { greeting, store },
            _ => Opening::Peer { greeting, incarnation: Incarnation(hello.incarnation) },
        })
    }
}

impl Answer {
    pub fn encode(&self) -> Vec<u8> {
        match self {
            Answer::Welcome { knows_control: true, .. } => padded(encode(self), WELCOME_NAME),
            _ => encode(self),
        }
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Refusal> {
        let mut answer = decode(bytes)?;
        if let Answer::Welcome { knows_control, .. } = &mut answer {
            *knows_control = is_padded(bytes, WELCOME_NAME);
        }
        Ok(answer)
    }
}

/// Encodes a message of the handshake.
pub(super) fn encode(message: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(message).expect("a handshake is plain data")
}

/// Decodes a message of the handshake, which must have no further bytes.
pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Refusal> {
    match postcard::take_from_bytes(bytes) {
        Ok((message, [])) => Ok(message),
        _ => Err(Refusal::Garbage),
    }
}

fn pack(store: Option<StoreNumber>, number: u64) -> u64 {
    u64::from(store.map_or(0, StoreNumber::get)) << LOW_BITS | number
}

fn unpack(field: u64) -> (Option<StoreNumber>, u64) {
    (StoreNumber::new((field >> LOW_BITS) as u32), field & u64::from(u32::MAX))
}

fn origin_suffix(origin: Option<u64>) -> String {
    origin.map_or_else(String::new, |origin| format!("{BEFORE_ORIGIN}{origin:016x}"))
}

/// Anything but a suffix that [`origin_suffix`] writes is the rest of a longer cluster name.
fn parse_origin(suffix: &str) -> Result<Option<u64>, Refusal> {
    let origin = suffix.strip_prefix(BEFORE_ORIGIN).and_then(|digits| u64::from_str_radix(digits, 16).ok());
    if origin_suffix(origin) == suffix { Ok(origin) } else { Err(Refusal::Cluster) }
}

/// The offset of the cluster name's length in a [`Hello`].
const HELLO_NAME: usize = 0;

/// The offset of the cluster name's length in a welcome, after the index of the variant.
const WELCOME_NAME: usize = 1;

/// Adds a redundant byte to the length at `start`. It decodes as the same length.
fn padded(mut message: Vec<u8>, start: usize) -> Vec<u8> {
    let end = end_of_length(&message, start);
    message[end] |= CONTINUES;
    message.insert(end + 1, 0);
    message
}

/// The last byte of the length is zero only if it is redundant, because a cluster name is never empty.
fn is_padded(message: &[u8], start: usize) -> bool {
    message.get(end_of_length(message, start)) == Some(&0)
}

fn end_of_length(message: &[u8], start: usize) -> usize {
    start + message.iter().skip(start).take_while(|&byte| byte & CONTINUES != 0).count()
}
