//! The differences between two versions of a value, field by field.

use super::structure::{Matching, Part, Value};
use std::fmt;

/// The length up to which a collection, a tuple or an option is shown whole, before and after.
const SHORT: usize = 32;
/// The width to which a value is elided.
pub(super) const WIDTH: usize = 120;
/// The number of unchanged characters that are shown before the first difference in a long text.
const CONTEXT: usize = 12;

/// One difference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Change {
    /// Where it is, such as `saved.log[2]`. Empty for the whole value.
    pub path: String,
    /// What happened, such as `1 → 2` or `removed 'a'`.
    pub what: String,
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.path.is_empty() { f.write_str(&self.what) } else { write!(f, "{}: {}", self.path, self.what) }
    }
}

/// Returns the differences between the `Debug` texts of two values.
pub(super) fn changes(before: &str, after: &str) -> Vec<Change> {
    let mut changes = Changes(Vec::new());
    changes.compare("", &Value::of(before), &Value::of(after));
    changes.0
}

struct Changes(Vec<Change>);

impl Changes {
    fn push(&mut self, path: &str, what: String) {
        self.0.push(Change { path: path.to_string(), what });
    }

    fn compare(&mut self, path: &str, before: &Value<'_>, after: &Value<'_>) {
        if before.text == after.text {
            return;
        }
        let is_comparable = after.bracket.is_some() && (before.head, before.bracket) == (after.head, after.bracket);
        let is_short = [before, after].iter().all(|value| value.text.chars().count() <= SHORT);
        if !is_comparable || (is_short && !is_record(after)) {
            return self.push(path, replacement(before, after));
        }
        let Matching { origins, removed } = after.matching(before);
        let mut added = Vec::new();
        for (index, origin) in origins.into_iter().enumerate() {
            let Some(origin) = origin else {
                added.push(index);
                continue;
            };
            let (old, new) = (&before.parts[origin].value, &after.parts[index].value);
            if old.text != new.text && !is_copy_of_storage(after, index) {
                self.compare(&path_of(path, after, index), old, new);
            }
        }
        self.list(path, "removed", before, &removed);
        self.list(path, "added", after, &added);
    }

    /// Reports the parts of `value` at `indices`, which only one version has.
    fn list(&mut self, path: &str, verb: &str, value: &Value<'_>, indices: &[usize]) {
        let parts: Vec<&Part<'_>> = indices.iter().map(|index| &value.parts[*index]).collect();
        let together = |open: char, close: char| {
            let texts: Vec<&str> = parts.iter().map(|part| part.value.text).collect();
            format!("{verb} {}", Value::of(&format!("{open}{}{close}", texts.join(", "))).elided(WIDTH))
        };
        match (value.bracket, indices) {
            (_, []) => {}
            (Some('['), [first, .., last]) => self.push(&format!("{path}[{first}..{}]", last + 1), together('[', ']')),
            (Some('{'), _) if parts[0].label.is_none() => self.push(path, together('{', '}')),
            _ => {
                for (index, part) in indices.iter().zip(&parts) {
                    self.push(&path_of(path, value, *index), format!("{verb} {}", part.value.elided(WIDTH)));
                }
            }
        }
    }
}

fn is_record(value: &Value<'_>) -> bool {
    value.bracket == Some('{') && !value.head.is_empty()
}

/// Returns `true` for the field in which a `Stack` or a `Both` keeps what its parts have saved. A step shows those
/// changes as saves.
fn is_copy_of_storage(value: &Value<'_>, index: usize) -> bool {
    let has = |fields: [&str; 3]| value.parts.iter().map(|part| part.label).eq(fields.map(Some));
    index == 2 && (has(["layer", "below", "saved"]) || has(["first", "second", "saved"]))
}

/// Returns the path of a part of `value`. The content of an option or a newtype has the path of its wrapper.
fn path_of(path: &str, value: &Value<'_>, index: usize) -> String {
    let name = value.parts[index].label.map_or(index.to_string(), |label| Value::of(label).elided(WIDTH));
    match value.bracket {
        Some('(') if value.parts.len() == 1 => path.to_string(),
        Some('[') => format!("{path}[{name}]"),
        _ if value.is_collection() => format!("{path}[{name}]"),
        _ if path.is_empty() => name,
        _ => format!("{path}.{name}"),
    }
}

fn replacement(before: &Value<'_>, after: &Value<'_>) -> String {
    let common = before.text.char_indices().zip(after.text.chars()).take_while(|((_, one), other)| one == other);
    let common: Vec<usize> = common.map(|((start, _), _)| start).collect();
    // Cut at their ends, two long texts could look the same.
    if common.len() > WIDTH / 2 {
        let start = common[common.len() - CONTEXT];
        let [before, after] = [before, after].map(|value| Value::of(&value.text[start..]).elided(WIDTH));
        return format!("…{before} → …{after}");
    }
    format!("{} → {}", before.elided(WIDTH), after.elided(WIDTH))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(before: &str, after: &str) -> Vec<String> {
        changes(before, after).iter().map(Change::to_string).collect()
    }

    #[test]
    fn only_changed_fields_are_shown() {
        let before = "State { saved: Saved { epoch: 0, log: [(0, 'a')] }, role: Follower, asking: false }";
        let after = "State { saved: Saved { epoch: 1, log: [] }, role: Leader { acks: {} }, asking: false }";
        let expected = ["saved.epoch: 0 → 1", "saved.log: [(0, 'a')] → []", "role: Follower → Leader { acks: {} }"];
        assert_eq!(shown(before, after), expected);
        assert_eq!(shown("1", "2"), ["1 → 2"]);
        assert!(shown(before, before).is_empty());
    }

    #[test]
    fn the_storage_of_a_composition_is_not_repeated() {
        use crate::stack::BothState;
        let [before, after] = [1, 2].map(|value| format!("{:?}", BothState { first: value, second: 0, saved: value }));
        assert_eq!(shown(&before, &after), ["first: 1 → 2"]);
    }

    #[test]
    fn long_collections_show_what_was_added_and_removed() {
        let list = |range: std::ops::Range<u32>| format!("Some(S {{ log: {:?} }})", Vec::from_iter(range));
        assert_eq!(shown(&list(0..50), &list(0..47)), ["log[47..50]: removed [47, 48, 49]"]);
        assert_eq!(shown(&list(0..50), &list(1..50)), ["log[0]: removed 0"]);
        assert_eq!(shown(&list(0..50), &list(0..51)), ["log[50]: added 50"]);
        let set = |range: std::ops::Range<u32>| format!("{:?}", std::collections::BTreeSet::from_iter(range));
        assert_eq!(shown(&set(0..50), &set(1..52)), ["removed {0}", "added {50, 51}"]);
        let (before, after) = ("{p0: Seen { at: 1 }, p1: Seen { at: 1 }}", "{p1: Seen { at: 2 }, p2: Seen { at: 0 }}");
        let expected = ["[p1].at: 1 → 2", "[p0]: removed Seen { at: 1 }", "[p2]: added Seen { at: 0 }"];
        assert_eq!(shown(before, after), expected);
    }

    #[test]
    fn long_texts_are_shown_where_they_differ() {
        let text = |end: char| format!("{:?}", format!("{}{end}", "é".repeat(65_536)));
        assert_eq!(shown(&text('a'), &text('b')), ["…ééééééééééééa\" → …ééééééééééééb\""]);
    }
}
