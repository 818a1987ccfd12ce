//! Asks a type in which of its collections the order is part of the value.
//!
//! **The order of a collection counts if the type keeps any order that it is given.** Each collection of a value is
//! reversed, each sequence also gets an element twice, and the value is decoded. A queue keeps exactly that. A hash set
//! merges the repeated element, whatever its hasher, capacity or size, so it cannot pass by chance.
//!
//! A map, or a set that keeps the order of insertion, cannot have an element twice. It must keep [`TURNS`] different
//! orders of at least [`MIN_UNIQUE`] elements, which a random order does with a probability below 2⁻⁷⁶.
//!
//! The documents here are [marked](Writer::marking_collections), so that tuples and structs are left alone.

use super::Error;
use super::digest::mix;
use super::input::Token;
use super::item::{BEGIN_ARRAY, BEGIN_MAP, END, Item, Place, Recode, hash, recode_edited};
use super::ser::Writer;
use crate::runtime::env::stack::StackLimit;
use std::collections::{BTreeMap, HashMap, HashSet};

const MIN_UNIQUE: usize = 8;
const TURNS: usize = 5;

/// Each level of nested collections takes a decoding, so deeper ones are not examined.
const MAX_LEVELS: usize = 16;

/// The maximum number of fields of a level that are probed separately.
const MAX_FIELDS: usize = 16;

/// Returns a hash of the order in the collections where it counts.
pub(super) fn digest(document: &[u8], recode: Recode<'_>) -> Result<u64, Error> {
    let mut digest = 0_u64;
    for level in 0..MAX_LEVELS {
        let found = Level::of(document, level)?;
        let prober = Prober { document, level, recode };
        for collection in prober.ordered(found.collections)? {
            let place = mix(collection.place.path) ^ collection.element.fingerprint_with_tuples()?;
            digest = digest.wrapping_add(mix(mix(place) ^ sequence(collection.item)?));
        }
        if !found.has_deeper {
            break;
        }
    }
    Ok(digest)
}

#[derive(Clone, Copy)]
struct Collection<'d> {
    item: Item<'d>,
    length: usize,
    /// Its key is that of the innermost field of a struct.
    place: Place,
    /// The element of the enclosing collection that contains this one.
    element: Item<'d>,
}

/// The collections that are inside a certain number of others, and are large enough to be probed.
struct Level<'d> {
    collections: Vec<Collection<'d>>,
    has_deeper: bool,
    limit: StackLimit,
}

impl<'d> Level<'d> {
    fn of(document: &'d [u8], level: usize) -> Result<Self, Error> {
        let mut found = Level { collections: Vec::new(), has_deeper: false, limit: StackLimit::for_reading() };
        found.visit(Item::root(document), Some(level), Place::default(), None)?;
        Ok(found)
    }

    /// `left` is the number of collections to enter, or `None` below the level.
    fn visit(
        &mut self,
        item: Item<'d>,
        left: Option<usize>,
        place: Place,
        element: Option<Item<'d>>,
    ) -> Result<(), Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        let token = item.token()?;
        let is_collection = matches!(token, Token::Array(None) | Token::Map(None)) || item.packed().is_some();
        if left.is_none() && (is_collection || self.has_deeper) {
            self.has_deeper = true;
            return Ok(());
        }
        let children = item.children()?;
        let is_map = matches!(token, Token::Map(_));
        let length = item.packed().map_or(children.len() / width(is_map), <[u8]>::len);
        if is_collection && left == Some(0) && length >= if is_map { MIN_UNIQUE } else { 2 } {
            self.collections.push(Collection { item, length, place, element: element.unwrap_or(item) });
        }
        let left = if is_collection { left.and_then(|left| left.checked_sub(1)) } else { left };
        for (position, entry) in (0..).zip(children.chunks_exact(width(is_map))) {
            let value = entry[entry.len() - 1];
            let key = if is_map { entry[0].fingerprint_with_tuples()? } else { position };
            match (is_collection, is_map) {
                (false, _) => self.visit(value, left, place.under(key), element)?,
                (true, false) => self.visit(value, left, place, Some(value))?,
                (true, true) => self.visit(value, left, Place { key: place.key, ..place.under(key) }, Some(value))?,
            }
        }
        Ok(())
    }
}

struct Prober<'d> {
    document: &'d [u8],
    level: usize,
    recode: Recode<'d>,
}

impl Prober<'_> {
    /// Returns those of the collections whose order counts.
    fn ordered<'c>(&self, collections: Vec<Collection<'c>>) -> Result<Vec<Collection<'c>>, Error> {
        if let Some(ordered) = self.probe(&collections)? {
            return Ok(ordered);
        }
        // A field that validates its elements must not hide the others.
        let mut fields = BTreeMap::<u64, Vec<_>>::new();
        for collection in collections {
            fields.entry(collection.place.key).or_default().push(collection);
        }
        let mut ordered = Vec::new();
        for field in fields.values().take(MAX_FIELDS) {
            ordered.extend(self.probe(field)?.unwrap_or_default());
        }
        Ok(ordered)
    }

    /// Like [`ordered`](Self::ordered), but returns `None` if the type rejects another order.
    fn probe<'c>(&self, collections: &[Collection<'c>]) -> Result<Option<Vec<Collection<'c>>>, Error> {
        // Collections with the same place and content cannot be told apart in the result, so they share their verdict.
        let identity = |it: &Collection<'_>| Ok::<_, Error>((it.place.path, it.item.fingerprint_with_tuples()?));
        let mut unordered = HashSet::new();
        let mut undecided = collections.to_vec();
        for turn in 0..TURNS {
            if undecided.is_empty() {
                break;
            }
            let given = undecided.iter().map(|it| rearranged(it.item, turn, true)).collect::<Result<Vec<_>, _>>()?;
            let edits = undecided.iter().zip(&given).map(|(it, bytes)| (it.item, &bytes[..])).collect();
            let Some(written) = recode_edited(self.document, edits, self.recode) else { return Ok(None) };
            let mut kept = HashMap::<_, usize>::new();
            for collection in Level::of(&written, self.level)?.collections {
                *kept.entry((collection.place.path, sequence(collection.item)?)).or_default() += 1;
            }
            let mut take = |collection: &Collection<'_>, bytes: &[u8]| {
                let count = kept.get_mut(&(collection.place.path, sequence(Item::root(bytes))?));
                Ok::<_, Error>(count.filter(|count| **count > 0).map(|count| *count -= 1).is_some())
            };
            for (collection, given) in std::mem::take(&mut undecided).into_iter().zip(given) {
                let is_sequence = matches!(collection.item.token()?, Token::Array(_));
                if is_sequence && take(&collection, &given)? {
                    continue;
                }
                if collection.length >= MIN_UNIQUE && take(&collection, &rearranged(collection.item, turn, false)?)? {
                    undecided.push(collection);
                } else {
                    unordered.insert(identity(&collection)?);
                }
            }
        }
        let mut ordered = Vec::new();
        for collection in collections {
            if !unordered.contains(&identity(collection)?) {
                ordered.push(*collection);
            }
        }
        Ok(Some(ordered))
    }
}

/// Returns the number of children for each element.
fn width(is_map: bool) -> usize {
    if is_map { 2 } else { 1 }
}

/// Returns a hash of a collection's elements in their order. It ignores the order of collections inside them.
fn sequence(collection: Item<'_>) -> Result<u64, Error> {
    if let Some(bytes) = collection.packed() {
        return Ok(hash(bytes));
    }
    collection.children()?.into_iter().try_fold(0, |hash, child| Ok(mix(hash) ^ child.fingerprint_with_tuples()?))
}

/// Reverses a collection, and rotates it by `turn`. If it `repeats`, a sequence also ends with its first element.
fn rearranged(collection: Item<'_>, turn: usize, repeats: bool) -> Result<Vec<u8>, Error> {
    fn rearrange<T: Copy>(mut elements: Vec<T>, turn: usize, repeats: bool) -> Vec<T> {
        elements.reverse();
        elements.rotate_left(turn);
        elements.extend(elements.first().copied().filter(|_| repeats));
        elements
    }
    if let Some(bytes) = collection.packed() {
        return Ok(Writer::new(Vec::new(), None).write(&rearrange(bytes.to_vec(), turn, repeats))?.0);
    }
    let is_map = matches!(collection.token()?, Token::Map(_));
    let children = collection.children()?;
    let mut bytes = vec![if is_map { BEGIN_MAP } else { BEGIN_ARRAY }];
    for element in rearrange(children.chunks_exact(width(is_map)).collect(), turn, repeats && !is_map) {
        element.iter().for_each(|child| bytes.extend_from_slice(child.bytes));
    }
    bytes.push(END);
    Ok(bytes)
}
