//! Finds the stored values that are not at their place after decoding and encoding again.

use crate::runtime::codec::Error;
use crate::runtime::codec::digest::mix;
use crate::runtime::codec::input::Token;
use crate::runtime::codec::item::{Item, Place, hash};
use crate::runtime::env::stack::StackLimit;
use std::collections::{HashMap, HashSet};

#[derive(Clone, Copy)]
pub(super) struct Suspect<'d> {
    pub item: Item<'d>,
    pub kind: Kind<'d>,
    pub fate: Fate,
    pub context: Context,
}

#[derive(Clone, Copy)]
pub(super) enum Kind<'d> {
    Value,
    /// A string that is the key of this value.
    Name(Item<'d>),
    /// An array whose element at this position equals an earlier one.
    Repetition(usize),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fate {
    /// Its map has an equal value under a new key.
    Moved,
    /// Its map lacks its key.
    Missing,
    /// Another value is at its place, or that place is not known.
    Changed,
}

/// What a type has read before it gets to a value.
#[derive(Clone, Copy, Default)]
pub(super) struct Context {
    pub depth: u32,
    pub place: Place,
    /// A hash of the first value of the innermost map, if that is a string. Serde writes an enum's tag there.
    pub tag: u64,
    /// A hash of the tags of all enclosing maps.
    pub tags: u64,
}

impl Context {
    fn inside(self, item: Item<'_>, children: &[Item<'_>]) -> Result<Self, Error> {
        let mut inner = Context { depth: self.depth + 1, ..self };
        if let Token::Map(_) = item.token()? {
            inner.tag = children.get(1).and_then(|value| value.text()).map_or(0, |text| hash(text.as_bytes()));
            inner.tags = mix(self.tags) ^ inner.tag;
        }
        Ok(inner)
    }

    fn at(self, place: Place) -> Self {
        Context { place, ..self }
    }
}

pub(super) fn find<'d>(stored: Item<'d>, written: Item<'_>) -> Result<Vec<Suspect<'d>>, Error> {
    let mut search = Search { suspects: Vec::new(), limit: StackLimit::for_reading() };
    search.compare(stored, written, Context::default())?;
    Ok(search.suspects)
}

struct Search<'d> {
    suspects: Vec<Suspect<'d>>,
    limit: StackLimit,
}

/// For each path and leaf, how much more often it is stored than written.
type Surplus = HashMap<(u64, u64), i64>;

impl<'d> Search<'d> {
    /// Returns whether a value has been replaced, as opposed to added or removed.
    fn compare(&mut self, stored: Item<'d>, written: Item<'_>, context: Context) -> Result<bool, Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        if stored.bytes == written.bytes {
            return Ok(false);
        }
        match (stored.token()?, written.token()?) {
            (Token::Map(_), Token::Map(_)) => return self.compare_maps(stored, written, context),
            (Token::Array(_), Token::Array(_)) => return self.compare_arrays(stored, written, context),
            (Token::None, _) => self.suspect(stored, Kind::Value, Fate::Changed, context),
            _ => self.compare_leaves(&[(stored, context)], &[written])?,
        }
        Ok(true)
    }

    fn compare_arrays(&mut self, stored: Item<'d>, written: Item<'_>, context: Context) -> Result<bool, Error> {
        let elements = stored.children()?;
        let counterparts = written.children()?;
        let known = self.suspects.len();
        if elements.len() != counterparts.len() || stored.packed().is_some() {
            if stored.fingerprint()? != written.fingerprint()? {
                self.compare_leaves(&[(stored, context)], &[written])?;
            }
            return Ok(self.suspects.len() > known);
        }
        let inner = context.inside(stored, &elements)?;
        let mut replaced = Vec::new();
        let mut replacements = Vec::new();
        for (element, counterpart) in elements.into_iter().zip(counterparts) {
            if self.compare(element, counterpart, inner)? {
                replaced.push((element, inner));
                replacements.push(counterpart);
            }
        }
        // These elements may merely have changed places, as in a hash set.
        if replaced.len() > 1 {
            let is_replaced = |suspect: &Suspect<'_>| {
                let before = replaced.partition_point(|(element, _)| element.start <= suspect.item.start);
                replaced[..before].last().is_some_and(|(it, _)| suspect.item.start < it.start + it.bytes.len())
            };
            let found = self.suspects.split_off(known);
            self.suspects.extend(found.into_iter().filter(|it| it.fate != Fate::Changed || !is_replaced(it)));
            self.compare_leaves(&replaced, &replacements)?;
        }
        Ok(!replaced.is_empty() && self.suspects[known..].iter().any(|suspect| suspect.fate == Fate::Changed))
    }

    fn compare_maps(&mut self, stored: Item<'d>, written: Item<'_>, context: Context) -> Result<bool, Error> {
        let children = stored.children()?;
        let inner = context.inside(stored, &children)?;
        let counterparts = written.children()?;
        let mut unpaired = HashMap::<&[u8], Vec<&[Item<'_>]>>::new();
        for entry in counterparts.as_chunks::<2>().0.iter().rev() {
            unpaired.entry(entry[0].bytes).or_default().push(entry);
        }
        let mut is_replaced = false;
        let mut lost = Vec::new();
        for entry in children.as_chunks::<2>().0 {
            let at_value = inner.at(context.place.under(entry[0].fingerprint()?));
            match unpaired.get_mut(entry[0].bytes).and_then(Vec::pop) {
                Some(counterpart) => is_replaced |= self.compare(entry[1], counterpart[1], at_value)?,
                None => lost.push((entry[0], entry[1], at_value)),
            }
        }
        if !lost.is_empty() {
            let gained = Vec::from_iter(unpaired.into_values().flatten());
            self.compare_entries(&lost, &gained, inner.at(context.place.of_keys()))?;
        }
        Ok(is_replaced)
    }

    /// Compares the entries whose keys are only stored with those whose keys are only written.
    fn compare_entries(
        &mut self,
        lost: &[(Item<'d>, Item<'d>, Context)],
        gained: &[&[Item<'_>]],
        at_key: Context,
    ) -> Result<(), Error> {
        let values = gained.iter().map(|entry| entry[1].fingerprint()).collect::<Result<HashSet<_>, _>>()?;
        let mut containers = Vec::new();
        for &(key, value, at_value) in lost {
            let fate = if values.contains(&value.fingerprint()?) { Fate::Moved } else { Fate::Missing };
            match key.text() {
                Some(_) => self.suspect(key, Kind::Name(value), fate, at_value),
                None => containers.push((key, at_key)),
            }
            // Serde reads a missing field as `None`, so the two are the same.
            if !matches!(value.token()?, Token::None | Token::Unit) {
                self.suspect(value, Kind::Value, fate, at_value);
            }
            if matches!(value.token()?, Token::Array(_) | Token::Map(_)) {
                containers.push((value, at_value));
            }
        }
        match (&containers[..], gained) {
            ([], _) => Ok(()),
            // Most likely a field has been renamed. If not, its value is a suspect as a whole.
            (&[(value, at_value)], [entry]) if entry[0].text().is_some() => {
                self.compare(value, entry[1], at_value).map(drop)
            }
            _ => self.compare_leaves(&containers, &gained.concat()),
        }
    }

    /// Compares items whose parts cannot be paired.
    fn compare_leaves(&mut self, stored: &[(Item<'d>, Context)], written: &[Item<'_>]) -> Result<(), Error> {
        let mut surplus = Surplus::new();
        let weighted = stored.iter().map(|(item, _)| (*item, 1)).chain(written.iter().map(|item| (*item, -1)));
        for (item, weight) in weighted {
            item.leaves(Place::default(), &mut |place, leaf| {
                *surplus.entry((place.path, leaf)).or_default() += weight
            })?;
        }
        surplus.retain(|_, count| *count > 0);
        if !surplus.is_empty() {
            for (item, context) in stored {
                self.gather(*item, Place::default(), *context, &surplus)?;
            }
        }
        Ok(())
    }

    /// Suspects the leaves with a surplus, and returns whether there are any. `place` begins at the items that are
    /// compared.
    fn gather(&mut self, item: Item<'d>, place: Place, context: Context, surplus: &Surplus) -> Result<bool, Error> {
        if self.limit.is_exceeded() {
            return Err(Error::TooDeep);
        }
        let children = item.children()?;
        let inner = context.inside(item, &children)?;
        let mut has_surplus = false;
        if children.is_empty() {
            has_surplus = surplus.contains_key(&(place.path, item.fingerprint()?));
            if has_surplus && !matches!(item.token()?, Token::None | Token::Unit) {
                self.suspect(item, Kind::Value, Fate::Changed, context);
            }
            if let Some(position) = item.packed().filter(|_| has_surplus).and_then(first_repetition) {
                self.suspect(item, Kind::Repetition(position), Fate::Changed, context);
            }
        } else if let Token::Map(_) = item.token()? {
            for entry in children.as_chunks::<2>().0 {
                let name = entry[0].fingerprint()?;
                let at_value = inner.at(context.place.under(name));
                if entry[0].text().is_none() {
                    has_surplus |=
                        self.gather(entry[0], place.of_keys(), inner.at(context.place.of_keys()), surplus)?;
                } else if surplus.contains_key(&(place.of_keys().path, name)) {
                    self.suspect(entry[0], Kind::Name(entry[1]), Fate::Changed, at_value);
                }
                has_surplus |= self.gather(entry[1], place.under(name), at_value, surplus)?;
            }
        } else {
            let mut seen = HashSet::new();
            let mut repetition = None;
            for (position, element) in children.into_iter().enumerate() {
                if self.gather(element, place, inner, surplus)? {
                    has_surplus = true;
                    repetition = repetition.or_else(|| (!seen.insert(element.bytes)).then_some(position));
                }
            }
            if let Some(position) = repetition {
                self.suspect(item, Kind::Repetition(position), Fate::Changed, context);
            }
        }
        Ok(has_surplus)
    }

    fn suspect(&mut self, item: Item<'d>, kind: Kind<'d>, fate: Fate, context: Context) {
        self.suspects.push(Suspect { item, kind, fate, context });
    }
}

fn first_repetition(bytes: &[u8]) -> Option<usize> {
    let mut seen = [false; 256];
    bytes.iter().position(|byte| std::mem::replace(&mut seen[usize::from(*byte)], true))
}
