//! Detects a stored value that a type drops.
//!
//! A value that is not at its place after decoding and encoding again is a [suspect](suspects). It may have an alias,
//! be skipped as a default, or be normalized. **It is dropped if changing it does not change the decoded value.** An
//! element that repeats another is dropped if removing it does not.
//!
//! Each such probe decodes the whole document. So a large document's suspects are grouped by field, and a group is
//! changed at once: its values are kept if the result changes in as many places. Otherwise the group is divided. A
//! document is only ever refused for a single suspect that has been probed alone.

mod suspects;

use super::Error;
use super::digest::mix;
use super::input::Token;
use super::item::{BEGIN_ARRAY, END, Item, Place, Recode, recode_edited};
use super::ser::Writer;
use serde::Serialize;
use std::cmp::Ordering;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::mem::discriminant;
use suspects::{Kind, Suspect};

/// The suspects of a group are probed one by one if that decodes at most this many bytes.
const SINGLY_PROBED_BYTES: usize = 256 << 10;

/// If there are more groups at one depth, their keys are an application's data rather than the names of fields.
const MAX_FIELDS: usize = 256;

/// The maximum number of parts into which a group is divided.
const MAX_PARTS: usize = 64;

/// Fails if `written`, which is `stored` after `recode`, has lost a value.
pub(super) fn check(stored: &[u8], written: &[u8], recode: Recode<'_>) -> Result<(), Error> {
    let root = Item::root(stored);
    // Hash containers have another order each time.
    if root.fingerprint()? == Item::root(written).fingerprint()? {
        return Ok(());
    }
    let suspects = suspects::find(root, Item::root(written))?;
    if suspects.is_empty() {
        return Ok(());
    }
    let prober = Prober::new(stored, written, recode)?;
    for group in groups(suspects)? {
        if let Some(dropped) = prober.search(&group)? {
            return Err(refusal(root, dropped)?);
        }
    }
    Ok(())
}

fn refusal(root: Item<'_>, dropped: Suspect<'_>) -> Result<Error, Error> {
    let path = root.path_to(dropped.item.start)?;
    let at = if path.is_empty() { String::new() } else { format!(" at `{path}`") };
    Ok(Error::new(&match dropped.kind {
        Kind::Repetition(_) => format!("the type would merge the equal elements{at}: keep them in a sequence"),
        Kind::Name(_) => format!("the type would drop the stored key{at}: keep its variant, or add an alias for it"),
        Kind::Value => format!(
            "the type would drop the stored value{at}: keep its field or variant there, or add an alias if it has been \
             renamed"
        ),
    }))
}

/// Returns the outer values first, and values before names, so that a refusal names a removed field as a whole.
fn groups(mut suspects: Vec<Suspect<'_>>) -> Result<Vec<Vec<Suspect<'_>>>, Error> {
    let rank = |suspect: &Suspect<'_>| match suspect.kind {
        Kind::Repetition(_) => 0,
        Kind::Value => 1,
        Kind::Name(_) => 2,
    };
    suspects.sort_by_key(|suspect| (suspect.context.depth, rank(suspect), suspect.item.start));
    suspects.dedup_by_key(|suspect| (rank(suspect), suspect.item.start));
    let mut groups = Vec::new();
    for level in suspects.chunk_by(|one, other| (one.context.depth, rank(one)) == (other.context.depth, rank(other))) {
        let has_fields = divide(level, MAX_FIELDS, &|suspect| suspect.context.place.key).is_some();
        let mut numbers = HashMap::new();
        for suspect in level {
            let field = has_fields.then_some(suspect.context.place.key);
            let class = (field, suspect.fate as u8, discriminant(&suspect.item.token()?));
            let number = *numbers.entry(class).or_insert(groups.len());
            groups.resize_with(groups.len().max(number + 1), Vec::new);
            groups[number].push(*suspect);
        }
    }
    Ok(groups)
}

/// Returns the suspects by their class, unless there are more than `limit` classes.
fn divide<'d>(
    suspects: &[Suspect<'d>],
    limit: usize,
    class: &dyn Fn(&Suspect<'d>) -> u64,
) -> Option<Vec<Vec<Suspect<'d>>>> {
    let mut parts = BTreeMap::<u64, Vec<_>>::new();
    for suspect in suspects {
        parts.entry(class(suspect)).or_default().push(*suspect);
        if parts.len() > limit {
            return None;
        }
    }
    Some(parts.into_values().collect())
}

/// The effect of changing the suspects of a group at once.
enum Effect {
    /// Each has changed the value.
    All,
    /// Some have not.
    Fewer,
    /// The type has rejected one of them, or they have had different effects.
    Unclear,
}

struct Prober<'d> {
    stored: &'d [u8],
    recode: Recode<'d>,
    /// The paths of new fields whose default is different each time, such as a random ID.
    volatile: HashSet<u64>,
    /// The other [leaves] of the decoded value.
    baseline: Vec<(u64, u64)>,
}

impl<'d> Prober<'d> {
    fn new(stored: &'d [u8], written: &[u8], recode: Recode<'d>) -> Result<Self, Error> {
        let mut volatile = HashSet::new();
        let mut baseline = leaves(written, &volatile)?;
        let again = recode(stored)?;
        if again != written {
            compare(&baseline, &leaves(&again, &volatile)?, &mut |path, _| _ = volatile.insert(path));
        }
        if !volatile.is_empty() {
            Item::root(stored).leaves(Place::default(), &mut |place, _| _ = volatile.remove(&place.path))?;
            baseline.retain(|(path, _)| !volatile.contains(path));
        }
        Ok(Prober { stored, recode, volatile, baseline })
    }

    /// Returns a suspect of the group that is dropped.
    fn search<'s>(&self, group: &[Suspect<'s>]) -> Result<Option<Suspect<'s>>, Error> {
        if group.len() == 1 || group.len().saturating_mul(self.stored.len()) <= SINGLY_PROBED_BYTES {
            for suspect in group {
                if self.is_dropped(suspect)? {
                    return Ok(Some(*suspect));
                }
            }
            return Ok(None);
        }
        // Changing a name tells nothing about the others, because the first missing field ends the decoding.
        if let Kind::Name(_) = group[0].kind {
            return self.search(&group[..1]);
        }
        match self.effect(group)? {
            Effect::All => return Ok(None),
            Effect::Fewer => return self.bisect(group, &mut { MAX_PARTS }),
            Effect::Unclear => {}
        }
        // Fields of one name may belong to several structs or variants.
        let parts = divide(group, MAX_PARTS, &|suspect| suspect.item.start as u64)
            .or_else(|| divide(group, MAX_PARTS, &|suspect| mix(suspect.context.tags) ^ suspect.context.place.path))
            .or_else(|| divide(group, MAX_PARTS, &|suspect| mix(suspect.context.tag) ^ suspect.context.place.path))
            .or_else(|| divide(group, MAX_PARTS, &|suspect| suspect.context.place.path))
            .or_else(|| divide(group, MAX_PARTS, &|suspect| suspect.context.tag));
        for part in parts.filter(|parts| parts.len() > 1).unwrap_or_default() {
            if let Some(dropped) = self.narrow(&part, &mut { MAX_PARTS })? {
                return Ok(Some(dropped));
            }
        }
        Ok(None)
    }

    /// Searches a part of a group, if changing it has too little effect.
    fn narrow<'s>(&self, part: &[Suspect<'s>], probes: &mut usize) -> Result<Option<Suspect<'s>>, Error> {
        if part.len() == 1 {
            return self.search(part);
        }
        match self.effect(part)? {
            Effect::Fewer => self.bisect(part, probes),
            Effect::All | Effect::Unclear => Ok(None),
        }
    }

    /// A conversion that merges many values into one has too little effect in each half, hence the limit on `probes`.
    fn bisect<'s>(&self, part: &[Suspect<'s>], probes: &mut usize) -> Result<Option<Suspect<'s>>, Error> {
        // Most often all of them are dropped.
        if *probes == MAX_PARTS && self.is_dropped(&part[0])? {
            return Ok(Some(part[0]));
        }
        let (first, second) = part.split_at(part.len() / 2);
        for half in [first, second] {
            if *probes == 0 {
                break;
            }
            *probes -= 1;
            if let Some(dropped) = self.narrow(half, probes)? {
                return Ok(Some(dropped));
            }
        }
        Ok(None)
    }

    fn effect(&self, group: &[Suspect<'_>]) -> Result<Effect, Error> {
        // All get the same value, so that no two changes cancel out. Those that have it get another one afterwards.
        let mut rounds = [Vec::new(), Vec::new()];
        let common = common_values(group[0].item)?;
        for suspect in group {
            let round = usize::from(suspect.item.bytes == common[0]);
            match suspect.kind {
                Kind::Repetition(position) => rounds[0].push((suspect.item, without(suspect.item, position)?)),
                Kind::Value | Kind::Name(_) => rounds[round].push((suspect.item, common[round].clone())),
            }
        }
        let mut effect = Effect::All;
        for round in rounds.iter().filter(|round| !round.is_empty()) {
            match self.changes(round.iter().map(|(item, bytes)| (*item, &bytes[..])).collect())? {
                Some(count) if count < round.len() => return Ok(Effect::Fewer),
                Some(count) if count.is_multiple_of(round.len()) => {}
                _ => effect = Effect::Unclear,
            }
        }
        Ok(effect)
    }

    fn is_dropped(&self, suspect: &Suspect<'_>) -> Result<bool, Error> {
        let item = suspect.item;
        let replacements = match suspect.kind {
            Kind::Repetition(position) => vec![without(item, position)?],
            Kind::Value | Kind::Name(_) => other_values(item)?,
        };
        for replacement in &replacements {
            if self.changes(vec![(item, replacement)])? != Some(0) {
                return Ok(false);
            }
        }
        let Kind::Name(value) = suspect.kind else { return Ok(true) };
        // A field that has its default value is the same under an unknown name too, but its value is then ignored.
        Ok(self.changes(vec![(item, &replacements[0]), (value, &other_values(value)?[0])])? != Some(0))
    }

    /// Returns the number of leaves that the edits change in the decoded value, or `None` if the type rejects them.
    fn changes(&self, edits: Vec<(Item<'_>, &[u8])>) -> Result<Option<usize>, Error> {
        let Some(written) = recode_edited(self.stored, edits, self.recode) else { return Ok(None) };
        let mut counts = [0, 0];
        compare(&self.baseline, &leaves(&written, &self.volatile)?, &mut |_, is_new| counts[usize::from(is_new)] += 1);
        Ok(Some(counts[0].max(counts[1])))
    }
}

/// Returns the path and the fingerprint of each leaf, sorted. Keys count only as parts of paths.
fn leaves(document: &[u8], excluded_paths: &HashSet<u64>) -> Result<Vec<(u64, u64)>, Error> {
    let mut leaves = Vec::new();
    Item::root(document).leaves(Place::default(), &mut |place, leaf| {
        if !place.is_in_key && !excluded_paths.contains(&place.path) {
            leaves.push((place.path, leaf));
        }
    })?;
    leaves.sort_unstable();
    Ok(leaves)
}

/// Visits the path of each leaf that only one side has, and whether that is `new`.
fn compare(mut old: &[(u64, u64)], mut new: &[(u64, u64)], visit: &mut dyn FnMut(u64, bool)) {
    while let (Some(one), Some(other)) = (old.first(), new.first()) {
        let ordering = one.cmp(other);
        match ordering {
            Ordering::Less => visit(one.0, false),
            Ordering::Greater => visit(other.0, true),
            Ordering::Equal => {}
        }
        old = &old[usize::from(ordering.is_le())..];
        new = &new[usize::from(ordering.is_ge())..];
    }
    old.iter().for_each(|(path, _)| visit(*path, false));
    new.iter().for_each(|(path, _)| visit(*path, true));
}

fn encode(value: impl Serialize) -> Result<Vec<u8>, Error> {
    Ok(Writer::new(Vec::new(), None).write(&value)?.0)
}

/// Returns two values of the item's kind. A collection gets a number, which any type that reads it rejects.
fn common_values(item: Item<'_>) -> Result<[Vec<u8>; 2], Error> {
    Ok(match item.token()? {
        Token::Bool(_) => [encode(true)?, encode(false)?],
        Token::F32(_) => [encode(1_f32)?, encode(2_f32)?],
        Token::F64(_) => [encode(1_f64)?, encode(2_f64)?],
        Token::Text(_) => [encode("probe")?, encode("second probe")?],
        Token::Bytes(_) => [b"\x41\x01".to_vec(), b"\x41\x02".to_vec()],
        _ => [encode(1)?, encode(2)?],
    })
}

/// Returns values near the item and far from it, because a type may round or clamp.
fn other_values(item: Item<'_>) -> Result<Vec<Vec<u8>>, Error> {
    let mut values = Vec::from(common_values(item)?);
    match item.token()? {
        Token::Unsigned(number) => values.extend([encode(number.saturating_add(1))?, encode(number / 2)?]),
        Token::Negative(number) => values.extend([encode(number.saturating_sub(1))?, encode(number / 2)?]),
        Token::F32(bits) => values.extend([encode(f32::from_bits(bits) / 2.0)?, encode(0.5_f32)?]),
        Token::F64(bits) => values.extend([encode(f64::from_bits(bits) / 2.0)?, encode(0.5_f64)?]),
        Token::Text(_) => values.extend([encode(format!("{}1", item.text().unwrap_or_default()))?, encode("1")?]),
        Token::Array(_) => values.extend([encode([1])?, encode(["1"])?]),
        _ => {}
    }
    values.retain(|value| value != item.bytes);
    Ok(values)
}

/// Returns an array without one of its elements.
fn without(array: Item<'_>, position: usize) -> Result<Vec<u8>, Error> {
    if let Some(bytes) = array.packed() {
        return encode([&bytes[..position], &bytes[position + 1..]].concat());
    }
    let mut elements = array.children()?;
    elements.remove(position);
    let mut bytes = vec![BEGIN_ARRAY];
    elements.iter().for_each(|element| bytes.extend_from_slice(element.bytes));
    bytes.push(END);
    Ok(bytes)
}
