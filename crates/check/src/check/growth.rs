//! Detects values that grow without bound and make a system infinite, such as a round, term or log.
//!
//! Finite systems also produce new values for a long time. What marks an infinite system is that a number in those
//! values, or their length, keeps increasing in discovery order.

use std::collections::BTreeMap;
use std::ops::Range;

/// The number of parts into which the values are divided, in the order in which they were found.
const PARTS: usize = 6;
/// The number of values sampled from the end of each part.
const LOOKED_AT: usize = 32;

/// A size that grows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Growth {
    /// The number after this word. The word is empty if the value itself is a number.
    Number(String),
    /// The length of the value's text.
    Length,
}

/// Returns what grows among the first `values` values, if anything does. `shown` returns the text of a value by its
/// number.
pub(super) fn growth(values: usize, shown: impl Fn(u32) -> String) -> Option<Growth> {
    if values < PARTS {
        return None;
    }
    let part = |place: usize| {
        let (begin, end) = (place * values / PARTS, (place + 1) * values / PARTS);
        largest(end.saturating_sub(LOOKED_AT).max(begin)..end, &shown)
    };
    let parts: Vec<_> = (0..PARTS).map(part).collect();
    let grows = |what: &&Growth| {
        let sizes: Vec<u64> = parts.iter().map_while(|part| part.get(what).copied()).collect();
        sizes.len() == PARTS && keeps_growing(&sizes)
    };
    // Numbers come first: they make the text longer too.
    parts[PARTS - 1].keys().find(grows).cloned()
}

/// Returns whether each size is larger than the one before, and the second half grows by as much as the first.
fn keeps_growing(sizes: &[u64]) -> bool {
    let (first, middle, last) = (sizes[0], sizes[(sizes.len() - 1) / 2], sizes[sizes.len() - 1]);
    sizes.windows(2).all(|two| two[0] < two[1]) && last - middle >= middle - first
}

/// Returns the largest of each number in these values, and the length of the longest.
fn largest(values: Range<usize>, shown: impl Fn(u32) -> String) -> BTreeMap<Growth, u64> {
    let mut largest = BTreeMap::new();
    for value in values {
        let text = shown(value as u32);
        let length = (Growth::Length, text.len() as u64);
        for (what, size) in numbers(&text).chain([length]) {
            let known = largest.entry(what).or_insert(size);
            *known = size.max(*known);
        }
    }
    largest
}

/// Returns the numbers in a text, each with the word before it: `round: 7`, `Ask(7)`.
fn numbers(text: &str) -> impl Iterator<Item = (Growth, u64)> + '_ {
    let is_of_a_word = |c: char| c.is_alphanumeric() || c == '_';
    let mut last = "";
    text.split(move |c| !is_of_a_word(c)).filter(|word| !word.is_empty()).filter_map(move |word| {
        let number = word.parse().ok();
        if number.is_none() {
            last = word;
        }
        Some((Growth::Number(last.to_string()), number?))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(values: &[String]) -> Option<Growth> {
        growth(values.len(), |number| values[number as usize].clone())
    }

    #[test]
    fn a_number_that_grows_is_named() {
        let rounds: Vec<_> = (0..40).map(|n| format!("State {{ round: {}, answers: [p{}] }}", n / 5, n % 5)).collect();
        assert_eq!(found(&rounds), Some(Growth::Number("round".to_string())));
        let plain: Vec<_> = (0..40).map(|n| n.to_string()).collect();
        assert_eq!(found(&plain), Some(Growth::Number(String::new())));
    }

    #[test]
    fn a_growing_length_is_detected() {
        let logs: Vec<_> = (0..40).map(|n| format!("[{}]", "'a', ".repeat(n))).collect();
        assert_eq!(found(&logs), Some(Growth::Length));
    }

    #[test]
    fn many_bounded_values_are_not_reported_as_growth() {
        let ballots: Vec<_> = (0..4000).map(|n| format!("Some({}.p{})", (n / 900).min(3), n % 3)).collect();
        assert_eq!(found(&ballots), None);
        assert_eq!(found(&["1".to_string(), "2".to_string()]), None);
    }
}
