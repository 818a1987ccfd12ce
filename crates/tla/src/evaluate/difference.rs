//! Finds the places at which two values differ.

use tla_eval::Value;

/// How one value differs from another at one place.
pub enum Difference<'v> {
    /// Only the second set has this member.
    Added(&'v Value),
    /// Only the first set has this member.
    Removed(&'v Value),
    /// The first value and the second.
    Replaced(&'v Value, &'v Value),
}

/// Passes each difference between two unequal values to `found`, with its path from `place`. It descends into functions
/// and records with the same domain.
pub fn difference(place: &str, before: &Value, after: &Value, found: &mut dyn FnMut(&str, Difference<'_>)) {
    if let (Value::Set(old), Value::Set(new)) = (before, after) {
        new.difference(old).for_each(|member| found(place, Difference::Added(member)));
        old.difference(new).for_each(|member| found(place, Difference::Removed(member)));
        return;
    }
    match (before.domain(), after.domain()) {
        (Some(old), Some(new)) if old == new => {
            for key in old {
                let (Some(old), Some(new)) = (before.apply(&key), after.apply(&key)) else { continue };
                let place = match (before, &key) {
                    (Value::Record(_), Value::Str(field)) => format!("{place}.{field}"),
                    _ => format!("{place}[{key}]"),
                };
                if old != new {
                    difference(&place, &old, &new, found);
                }
            }
        }
        _ => found(place, Difference::Replaced(before, after)),
    }
}
