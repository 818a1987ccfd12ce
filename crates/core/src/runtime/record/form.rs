//! The recording format: a header line, then one line per event.
//!
//! Writing and reading use the same types. They borrow the actor's values for writing, and hold raw JSON after reading.

use crate::event::Module;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;
use stateright::actor::Actor;

/// The format version. Recordings in any other version are rejected.
pub const FORMAT: u32 = 1;

/// The header: the first line of each part (file) of a recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Head {
    /// The format version.
    pub record: u32,
    /// The name of the algorithm.
    pub algorithm: String,
    /// The name of the cluster.
    pub cluster: String,
    /// The node's ID.
    pub node: usize,
    /// The incarnation number, from 1.
    pub incarnation: u64,
    /// The index of this part within the incarnation, from 0.
    pub part: u64,
    /// The index of the part's first line within the incarnation, from 0.
    pub line: u64,
}

/// A line after the header. `R`, `W`, `I` and `S` are the types of requests, messages, indications and saved values.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[serde(bound(deserialize = "R: Deserialize<'de>, W: Deserialize<'de>, I: Deserialize<'de>, S: Deserialize<'de>"))]
pub enum Line<R, W, I, S> {
    /// The process started.
    Start {
        /// The index of the line within the incarnation.
        line: u64,
        /// The number of processes.
        processes: usize,
        /// The durable value that the process started with, or `None` for a fresh start.
        #[serde(default = "none", deserialize_with = "present", skip_serializing_if = "Option::is_none")]
        storage: Option<S>,
        /// The outputs of the step; `None` if the process failed.
        #[serde(skip_serializing_if = "Option::is_none")]
        out: Option<Out<W, I, S>>,
        /// Whether values are written as [`Packed`].
        #[serde(default, skip_serializing_if = "is_false")]
        packed: bool,
    },
    /// The process handled an event.
    Step {
        /// The index of the line within the incarnation.
        line: u64,
        /// The event.
        #[serde(rename = "in")]
        input: In<R, W>,
        /// The outputs of the step; `None` if the process failed.
        #[serde(skip_serializing_if = "Option::is_none")]
        out: Option<Out<W, I, S>>,
        /// Whether values are written as [`Packed`].
        #[serde(default, skip_serializing_if = "is_false")]
        packed: bool,
    },
    /// The number of processes increased.
    Admit {
        /// The index of the line within the incarnation.
        line: u64,
        /// The new number of processes.
        processes: usize,
    },
    /// The end of a batch, which consists of the steps since the previous commit. This line is written before the batch
    /// is persisted and released; a following line proves that both happened.
    Commit {
        /// The index of the line within the incarnation.
        line: u64,
        /// The time on the node's clock, in microseconds since the Unix epoch.
        time: u64,
    },
    /// The node shut down cleanly, after releasing all batches.
    End {
        /// The index of the line within the incarnation.
        line: u64,
    },
}

/// The input of a step.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum In<R, W> {
    /// A request from the application.
    Request(R),
    /// A message from another process.
    Message {
        /// The sender.
        from: usize,
        /// The sender's incarnation number.
        incarnation: u64,
        /// The message's sequence number within the sender's incarnation, from 0.
        number: u64,
        /// The message.
        message: W,
    },
    /// A timer that fired, in its `Debug` form.
    Timer(String),
    /// A resolved random choice.
    Choice {
        /// The key of the choice.
        key: String,
        /// The index of the chosen value among the candidates.
        place: usize,
        /// The value, in its `Debug` form.
        value: String,
    },
}

/// The outputs of a step.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(bound(deserialize = "W: Deserialize<'de>, I: Deserialize<'de>, S: Deserialize<'de>"))]
pub struct Out<W, I, S> {
    /// The value that was saved.
    #[serde(default = "none", deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub saved: Option<S>,
    /// The change since the previous save, recorded instead of `saved`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changed: Option<Box<RawValue>>,
    /// The messages that were sent.
    #[serde(default = "Vec::new", skip_serializing_if = "Vec::is_empty")]
    pub sent: Vec<Sent<W>>,
    /// The indications to the application.
    #[serde(default = "Vec::new", skip_serializing_if = "Vec::is_empty")]
    pub told: Vec<I>,
    /// The changes to timers and random choices, in their `Debug` form.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
}

/// A message that was sent.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sent<W> {
    /// The recipient.
    pub to: usize,
    /// The message's sequence number within this incarnation, from 0.
    pub number: u64,
    /// The message.
    pub message: W,
}

/// A value's postcard encoding in hexadecimal. It is used for values that JSON cannot express, such as maps with
/// non-string keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Packed(pub String);

/// A line of actor `A`, borrowed for writing.
pub type LineOf<'a, A> =
    Line<&'a <A as Module>::Request, &'a <A as Module>::Wire, &'a <A as Module>::Indication, &'a <A as Actor>::Storage>;

impl<R, W, I, S> Line<R, W, I, S> {
    /// Returns the index of the line within its incarnation.
    pub fn number(&self) -> u64 {
        match self {
            Line::Start { line, .. }
            | Line::Step { line, .. }
            | Line::Admit { line, .. }
            | Line::Commit { line, .. }
            | Line::End { line } => *line,
        }
    }
}

fn none<T>() -> Option<T> {
    None
}

/// Deserializes a present field as `Some`, even if it is `null`.
fn present<'d, D: Deserializer<'d>, T: Deserialize<'d>>(deserializer: D) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

fn is_false(flag: &bool) -> bool {
    !flag
}
