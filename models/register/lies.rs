//! The messages that a Byzantine replica may send in a register based on ABD.

use super::Value;
use stateright::actor::Id;
use synod::event::others;
use synod::register::abd::{Message, Query, Timestamp, Version};

/// A value that no process writes.
pub const INVENTED: Value = 3;

/// Returns the version in which process 0 writes `value`. Its first write has the value 1, and its second the value 2.
pub fn version(value: Value) -> Version<Value> {
    Version { timestamp: Timestamp { number: value.into(), writer: Id::from(0) }, value }
}

/// Returns the messages that the Byzantine process `liar` may send in a system of `processes` processes.
///
/// To each other process it may send a store request or an acknowledgment for any of `versions`, and may answer the
/// first two queries with any of them or with none. Queries are omitted, because they change no process's state.
pub fn about<V: Clone>(versions: &[Version<V>], processes: usize, liar: Id) -> Vec<(Id, Message<V>)> {
    let mut lies = Vec::new();
    for version in versions {
        lies.extend([Message::Store { version: version.clone() }, Message::Stored { timestamp: version.timestamp }]);
    }
    for query in [1, 2].map(|number| Query { incarnation: 1, number }) {
        lies.extend(versions.iter().cloned().map(Some).chain([None]).map(|version| Message::Answer { query, version }));
    }
    others(processes, liar).flat_map(|to| lies.iter().map(move |lie| (to, lie.clone()))).collect()
}
