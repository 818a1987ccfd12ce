//! Exchanging the names of processes in data.
//!
//! A system may declare processes [interchangeable](crate::system::System::interchangeable); then the engine explores
//! one state of each class of states that differ by their names alone. For that it has to rename every process id in
//! states, messages, timers, stored values and histories. [`Rename`](trait@Rename) says how. No implementation fits
//! every type, so each type has its own, best [derived](derive@Rename).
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
//! # let before = Election { term: 7, voted_for: Some(zero), supporters: [zero].into(), terms_of_others: vec![7, 8, 9] };
//! # let after = Election { term: 7, voted_for: Some(two), supporters: [two].into(), terms_of_others: vec![9, 8, 7] };
//! # assert_eq!(before.rename(&swap), after);
//! # assert_eq!(Message::Support(zero).rename(&swap), Message::Support(two));
//! # assert_eq!(Message::Ask { term: 7 }.rename(&swap), Message::Ask { term: 7 });
//! ```
//!
//! For a type that cannot have a derive, such as one that another macro declares, [`rename!`](crate::rename!) does the
//! same from a list of its fields.
//!
//! Numbers, text and the like are left as they are. So an id that is kept as a number is not renamed, and the check of
//! a system whose actors keep ids so ends with an error.

mod implementations;
mod macros;
mod renaming;
#[cfg(test)]
mod tests;

pub use renaming::Renaming;
/// Implements [`Rename`](trait@Rename) for a struct or an enum, every field in its order.
///
/// A field is renamed as its type says, unless an attribute names a function for it: `#[rename(indexed)]` for a vector with
/// an entry for each process ([`indexed`]), `#[rename(sorted)]` for a vector kept in order ([`sorted`]),
/// `#[rename(each_sorted)]` for a map to such vectors ([`each_sorted`]), `#[rename(unchanged)]` for what has no ids in it
/// ([`unchanged`]). Type parameters have to be `Rename + Ord`.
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
/// An attribute that does not say how to rename the field is refused, and so is a union:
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

/// Data in which processes can be renamed.
///
/// An implementation renames every part, and depends on no name: for a renaming `p` and a renaming `q`,
/// `x.rename(p).rename(q)` is `x` renamed by both one after the other. Parts that are kept in an order that depends on
/// names, as in a map by process, are renamed by [`Renaming::unordered`].
pub trait Rename {
    /// Returns the same data with other names.
    fn rename(&self, to: &Renaming) -> Self;
}

/// Renames a field of which nothing else is said, as its type says.
pub fn part<T: Rename>(part: &T, to: &Renaming) -> T {
    part.rename(to)
}

/// Renames a vector that has an entry for each process at the index of its id: the entries change places.
///
/// # Panics
///
/// When it has an entry for only one of two processes that exchange their names.
pub fn indexed<T: Rename>(entries: &[T], to: &Renaming) -> Vec<T> {
    let renamed = |(place, entry): (usize, &T)| (to.id(Id::from(place)), entry.rename(to));
    let mut entries = to.unordered(entries.iter().enumerate(), renamed);
    entries.sort_by_key(|(id, _)| *id);
    let is_whole = (0..).zip(&entries).all(|(place, (id, _))| *id == Id::from(place));
    assert!(is_whole, "a vector of {} entries is not one entry for each process", entries.len());
    entries.into_iter().map(|(_, entry)| entry).collect()
}

/// Renames a vector whose members are in ascending order, like those of a set.
pub fn sorted<T: Rename + Ord>(members: &[T], to: &Renaming) -> Vec<T> {
    let mut renamed = to.unordered(members, |member| member.rename(to));
    renamed.sort_unstable();
    renamed
}

/// Renames a map to vectors whose members are in ascending order.
pub fn each_sorted<K: Rename + Ord, T: Rename + Ord>(map: &BTreeMap<K, Vec<T>>, to: &Renaming) -> BTreeMap<K, Vec<T>> {
    to.unordered(map, |(key, members)| (key.rename(to), sorted(members, to))).into_iter().collect()
}

/// Returns a part that has no ids in it as it is.
pub fn unchanged<T: Clone + Hash>(part: &T, to: &Renaming) -> T {
    to.note(part);
    part.clone()
}
