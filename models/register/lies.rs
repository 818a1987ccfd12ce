//! The messages that a Byzantine replica may send in a register based on ABD.

use super::Value;
use stateright::actor::Id;
use synod::event::others;
use synod::register::abd::{Message, Query, Timestamp, Version};

/// A value that nobody writes.
pub const INVENTED: Value = 3;

/// The version that process 0 makes of a value: its first write is of 1, its second of 2.
pub fn version(value: Value) -> Version<Value> {
    Version { timestamp: Timestamp { number: value.into(), writer: Id::from(0) }, value }
}

/// The lies of one of so many processes. To each other process it may send any of the versions to be stored,
/// acknowledge any of them, and answer the first two queries with any, or with nothing. (To ask would change nobody's
/// state.)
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
