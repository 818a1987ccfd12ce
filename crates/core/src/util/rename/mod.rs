//! Renaming process IDs, for symmetry reduction.
//!
//! A system can declare processes interchangeable. The model checker then
//! explores one representative of each class of states that differ only by a permutation of those processes. To do so,
//! it must rename every process ID in states, messages, timers, storage and histories. Each of these types must
//! implement [`Rename`](trait@Rename), usually by [deriving](derive@Rename) it.
//!
//! ```
//! # use stateright::actor::Id;
//! # use std::collections::BTreeSet;
//! use synod::rename::Rename;
//!
//! #[derive(Rename)]
//! # #[derive(Debug, PartialEq)]
//! struct Election {
//!     term: u64,
//!     voted_for: Option<Id>,
//!     supporters: BTreeSet<Id>,
//!     #[rename(indexed)] // by process
//!     terms_of_others: Vec<u64>,
//! }
//!
//! #[derive(Rename)]
//! # #[derive(Debug, PartialEq)]
//! enum Message {
//!     Ask { term: u64 },
//!     Support(Id),
//! }
//! # use synod::rename::Renaming;
//! # let swap = Renaming::swapping(3, Id::from(0), Id::from(2));
//! # let (zero, two) = (Id::from(0), Id::from(2));
//! # let before =
//! #     Election { term: 7, voted_for: Some(zero), supporters: [zero].into(), terms_of_others: vec![7, 8, 9] };
//! # let after = Election { term: 7, voted_for: Some(two), supporters: [two].into(), terms_of_others: vec![9, 8, 7] };
//! # assert_eq!(before.rename(&swap), after);
//! # assert_eq!(Message::Support(zero).rename(&swap), Message::Support(two));
//! # assert_eq!(Message::Ask { term: 7 }.rename(&swap), Message::Ask { term: 7 });
//! ```
//!
//! For a type that cannot take a derive, such as one declared by another macro, [`rename!`](crate::rename!) generates
//! the same implementation from a list of its fields.
//!
//! Numbers, strings and similar types are left unchanged. An ID stored as a number is therefore not renamed, and
//! checking a system whose actors store IDs that way fails with an error.

#![doc(alias("symmetry reduction"))]

mod implementations;
mod macros;
mod renaming;
#[cfg(test)]
mod tests;

pub use renaming::Renaming;
/// Implements [`Rename`](trait@Rename) for a struct or an enum by renaming each field in order.
///
/// A field is renamed by its own implementation unless an attribute selects another function: `#[rename(indexed)]` for
/// a vector indexed by process ([`indexed`]), `#[rename(sorted)]` for a sorted vector ([`sorted`]),
/// `#[rename(each_sorted)]` for a map of sorted vectors ([`each_sorted`]), or `#[rename(unchanged)]` for data without
/// IDs ([`unchanged`]). Type parameters must be `Rename + Ord`.
///
/// ```
/// # use stateright::actor::Id;
/// use synod::rename::Rename;
///
/// #[derive(Rename)]
/// struct Progress<C> {
///     leader: Option<Id>,
///     #[rename(indexed)]
///     acknowledged: Vec<u64>,
///     #[rename(sorted)]
///     voters: Vec<Id>,
///     last: C,
/// }
/// ```
///
/// An unrecognized attribute is a compile error, and so is deriving the trait for a union:
///
/// ```compile_fail
/// # use synod::rename::Rename;
/// #[derive(Rename)]
/// struct Progress {
///     #[rename(index)]
///     acknowledged: Vec<u64>,
/// }
/// ```
///
/// ```compile_fail
/// # use synod::rename::Rename;
/// #[derive(Rename)]
/// union Word {
///     number: u64,
///     bytes: [u8; 8],
/// }
/// ```
#[doc(inline)]
pub use synod_derive::Rename;

use stateright::actor::Id;
use std::collections::BTreeMap;
use std::hash::Hash;

/// Data whose process IDs can be permuted.
///
/// An implementation must rename every part, and must not depend on particular IDs: `x.rename(p).rename(q)` must equal
/// `x` renamed by the composition of `p` and `q`. Use [`Renaming::unordered`] for parts whose order depends on IDs,
/// such as the entries of a map keyed by process.
pub trait Rename {
    /// Returns a copy with its process IDs permuted.
    fn rename(&self, to: &Renaming) -> Self;
}

/// Renames a field with its own [`Rename`](trait@Rename) implementation. This is the default.
pub fn part<T: Rename>(part: &T, to: &Renaming) -> T {
    part.rename(to)
}

/// Renames a vector that is indexed by process ID: each entry is renamed and moved to the index of its new ID.
///
/// # Panics
///
/// Panics if the permutation maps an index of the vector to an ID beyond its end.
pub fn indexed<T: Rename>(entries: &[T], to: &Renaming) -> Vec<T> {
    let renamed = |(place, entry): (usize, &T)| (to.id(Id::from(place)), entry.rename(to));
    let mut entries = to.unordered(entries.iter().enumerate(), renamed);
    entries.sort_by_key(|(id, _)| *id);
    let is_whole = (0..).zip(&entries).all(|(place, (id, _))| *id == Id::from(place));
    assert!(is_whole, "an indexed vector must have one entry per process, but has {}", entries.len());
    entries.into_iter().map(|(_, entry)| entry).collect()
}

/// Renames a sorted vector, and sorts the result.
pub fn sorted<T: Rename + Ord>(members: &[T], to: &Renaming) -> Vec<T> {
    let mut renamed = to.unordered(members, |member| member.rename(to));
    renamed.sort_unstable();
    renamed
}

/// Renames a map whose values are sorted vectors, and sorts each resulting vector.
pub fn each_sorted<K: Rename + Ord, T: Rename + Ord>(map: &BTreeMap<K, Vec<T>>, to: &Renaming) -> BTreeMap<K, Vec<T>> {
    to.unordered(map, |(key, members)| (key.rename(to), sorted(members, to))).into_iter().collect()
}

/// Returns an unchanged copy of a field that contains no process IDs.
pub fn unchanged<T: Clone + Hash>(part: &T, to: &Renaming) -> T {
    to.note(part);
    part.clone()
}
