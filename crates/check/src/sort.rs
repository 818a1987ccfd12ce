//! A sort that is compiled once. The standard library compiles its own for each element type and closure, which only
//! hot code repays.

use std::cmp::Ordering;

/// Sorts `items`, and preserves the order of equal ones.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let swaps = swaps(items.len(), &|one, other| compare(&items[one], &items[other]));
    for (position, source) in swaps.into_iter().enumerate() {
        items.swap(position, source);
    }
}

/// Returns, for each position in turn, the position to swap it with.
#[inline(never)]
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sources = Vec::from_iter(0..count);
    sources.sort_by(|one, other| compare(*one, *other));
    for position in 0..count {
        // An earlier swap has moved the item away.
        while sources[position] < position {
            sources[position] = sources[sources[position]];
        }
    }
    sources
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_short_list_is_sorted_like_by_the_standard_library() {
        for count in 0..=6_u32 {
            for digits in 0..count.pow(count) {
                let mut items = Vec::from_iter((0..count).map(|index| (digits / count.pow(index) % count, index)));
                let mut expected = items.clone();
                expected.sort_by_key(|item| item.0);
                super::sort_by(&mut items, |one, other| one.0.cmp(&other.0));
                assert_eq!(items, expected);
            }
        }
    }
}
