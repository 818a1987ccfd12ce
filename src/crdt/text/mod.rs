//! Text (sequence) CRDT for collaborative editing: each character has an immutable position, and the text is the
//! characters in position order.
//!
//! Use it for documents that are edited offline or without a server.
//!
//! ```
//! use synod::crdt::{Splice, Versioned, text::Text};
//!
//! let mut here = Versioned::new(Text::default());
//! here.edit(0.into(), Splice::insert(0, "tea"))?;
//! let mut there = here.clone();
//! here.edit(0.into(), Splice::insert(0, "green "))?;
//! there.edit(1.into(), Splice::insert(3, "pot"))?;
//! here.merge(&there);
//! assert_eq!(here.value.to_string(), "green teapot");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! **Guarantees**:
//!
//! - `convergence`: replicas that have seen the same edits have the same value.
//! - `no added element is lost`: no character is lost.
//! - `removed values stay removed`: no deleted character reappears.
//! - `replicas agree on the order of elements`: each text always follows one total order of all characters ever typed.
//! - `no interleaving`: a word that one author types forward, letter by letter, stays together. A concurrent edit that
//!   has seen none of it goes before or after it.
//! - `the characters of one edit stay together`: a concurrent edit goes before or after them.
//!
//! Words that are typed backward at the same place may be interleaved.
//!
//! **Model**: a broadcast in causal order, or [whole states](super::state_based). An index refers to the replica's text
//! at the moment it handles the edit. An editor should therefore keep a [`Versioned`] text in its own thread, and pass
//! the updates to the broadcast. A program on the CRDT handle passes the text that it has read to `Replica::splice`.
//!
//! **Faults**: crash, restart; others as the module below, except Byzantine.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 151 to 153.
//!
//! **Cost**: 56 bytes of memory for each character. An author who types on after their own character continues its run,
//! and a run of typed letters is serialized as one position and its text. A position grows by a step where an edit goes
//! into the middle of a run, and when a gap has been halved 24 times. From 32 steps on, it is written relative to an
//! earlier edit, and a tombstone of its edit is kept; other deleted characters cost nothing. So the size of a text is
//! linear in the number of edits, wherever they are made; an update does not grow with the history; and an edit takes
//! polylogarithmic time.
//! `docs/assurance/performance.md` compares it with other libraries.
//!
//! **Deviations.** The source's positions are a fraction and a process. Such a position can be reused after a deletion,
//! and no position lies between two equal fractions. Here positions are paths, and each step carries the ID of its
//! edit. The source also takes a new fraction for each letter, so that "ab" and a concurrent "x" give "axb". Here the
//! letters of a run share their fraction.
//!
//! **Bad input**: an out-of-bounds edit is rejected.
//!
//! **Checked by** systems of two and three processes, with recoveries and snapshots; conformance of its steps to
//! `tla/crdt/Text.tla`, and of the indications to `tla/crdt/Convergence.tla`; the harness `proofs/crdt.rs`; random
//! runs; and mutation testing. [Counterexamples](crate::counterexamples::text) show what it does not guarantee.

#![doc(alias("sequence CRDT", "text CRDT"))]

mod anchors;
mod encoding;
mod packed;
mod position;
#[cfg(test)]
mod tests;

pub use position::{Position, Step, between};

use crate::crdt::{Crdt, Dot, Mergeable, Rebase, Refusal, Sequence, Splice, Versioned, in_bounded_parts};
use crate::patch::Patch;
use crate::time::vector::VectorClock;
use anchors::Anchors;
use serde::{Deserialize, Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

/// The largest distance between the digits of neighboring runs.
const STRIDE: u64 = 1 << 24;
/// The bytes after which a run of a snapshot ends, so that a part fits into a message.
const RUN: usize = 1024;

type Character = (Position, char);

/// A replicated plain text. Clones share their characters.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Deserialize)]
#[serde(from = "Vec<Run>")]
pub struct Text {
    characters: Sequence<Character>,
    anchors: Anchors,
}

/// Consecutive characters inserted by one edit. In the state of a text, an empty run is the tombstone of an edit.
///
/// A [compact part](Mergeable::compact_parts) may pack many runs into one, whose position is the smallest step alone.
/// [`Text::from_parts`] unpacks it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Run {
    /// The position of the first character.
    pub first: Position,
    /// The characters.
    pub text: String,
}

impl Run {
    fn characters(&self) -> impl Iterator<Item = Character> {
        self.text.chars().zip(0..).map(|(character, offset)| (self.first.after(offset), character))
    }
}

fn runs<'a>(characters: impl Iterator<Item = &'a Character>) -> Vec<Run> {
    let (mut runs, mut next) = (Vec::<Run>::new(), None);
    for (position, character) in characters {
        match runs.last_mut() {
            Some(run) if next == Some(position.last) && run.text.len() < RUN => run.text.push(*character),
            _ => runs.push(Run { first: position.clone(), text: character.to_string() }),
        }
        next = Some(position.after(1).last);
    }
    runs
}

/// An edit expressed in positions rather than indices.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Update {
    /// The deleted characters.
    pub deleted: Vec<Run>,
    /// The inserted characters.
    pub inserted: Option<Run>,
}

impl Text {
    /// Returns the number of characters.
    pub fn len(&self) -> usize {
        self.characters.len()
    }

    /// Returns `true` if the text has no characters.
    pub fn is_empty(&self) -> bool {
        self.characters.is_empty()
    }

    fn position(&self, index: usize) -> Option<&Position> {
        self.characters.iter_from(index).next().map(|(position, _)| position)
    }

    fn index_of(&self, position: &Position) -> usize {
        self.characters.partition_point(|(other, _)| self.anchors.compare(other, position).is_lt())
    }

    /// Returns a new run that takes the place of the characters in `range`.
    ///
    /// Unless it continues a run, it goes before those characters, and so before whatever a peer types after them.
    fn run_at(&self, range: Range<usize>, dot: Dot, text: String) -> Run {
        let left = range.start.checked_sub(1).and_then(|index| self.position(index));
        let continued = left.and_then(|left| self.anchors.continuing(left, self.position(range.end), dot));
        Run { first: continued.unwrap_or_else(|| self.anchors.between(left, self.position(range.start), dot)), text }
    }

    /// Deletes the remaining characters of a run, which concurrent insertions may have split.
    fn delete(&mut self, run: &Run, changes: &mut Vec<Splice>) {
        let mut gone = run.characters().peekable();
        while let Some((position, _)) = gone.peek() {
            let index = self.index_of(position);
            match self.characters.iter_from(index).map_while(|character| gone.next_if_eq(character)).count() {
                0 => drop(gone.next()),
                count => {
                    self.characters.remove(index..index + count);
                    changes.push(Splice::delete(index, count));
                }
            }
        }
    }

    /// Inserts a run that is new here, so that nothing stands between its characters.
    fn insert(&mut self, run: Run) -> Splice {
        self.anchors.extend([&run.first].into_iter());
        let index = self.index_of(&run.first);
        self.characters.insert(index, run.characters());
        Splice::insert(index, run.text)
    }

    fn replace(&mut self, deleted: &[Run], inserted: impl IntoIterator<Item = Run>) -> Vec<Splice> {
        let mut changes = Vec::new();
        deleted.iter().for_each(|run| self.delete(run, &mut changes));
        changes.extend(inserted.into_iter().map(|run| self.insert(run)));
        changes
    }

    /// Adds a tombstone for each edit that has no run among these, unless `known` has the edit.
    fn with_tombstones(&self, mut runs: Vec<Run>, known: &Anchors) -> Vec<Run> {
        let marked = runs.iter().filter(|run| anchors::level(&run.first) > 0);
        let alive = BTreeSet::from_iter(marked.map(|run| anchors::edit(run.first.last)));
        let deleted = self.anchors.beyond(known).filter(|first| !alive.contains(&first.last));
        runs.extend(deleted.map(|first| Run { first, text: String::new() }));
        runs
    }
}

impl Crdt for Text {
    type Edit = Splice;
    type Update = Update;
    type Change = Splice;

    fn prepare(&self, dot: Dot, splice: Splice) -> Result<Update, Refusal> {
        let range = splice.within(self.len())?;
        let inserted = (!splice.insert.is_empty()).then(|| self.run_at(range.clone(), dot, splice.insert));
        Ok(Update { deleted: runs(self.characters.iter_from(range.start).take(range.len())), inserted })
    }

    fn apply(&mut self, _dot: Dot, Update { deleted, inserted }: Update) -> Vec<Splice> {
        self.replace(&deleted, inserted)
    }

    fn into_initial(self) -> Self {
        let has_edits = Vec::from(self.clone()).iter().any(|run| run.first.last.dot.number > 0);
        if has_edits { Text::from(self.to_string().as_str()) } else { self }
    }
}

impl Rebase for Text {
    /// Deletes what remains of the splice's characters, and inserts its text where they stood.
    fn prepare_from(&self, read: &Text, dot: Dot, splice: Splice) -> Result<Update, Refusal> {
        // The draft only finds the place. The inserted run gets its ID and its position below.
        let draft = read.prepare(Dot::default(), splice)?;
        // To delete a character that has not arrived here would break causal order.
        let is_here = |wanted: &Character| self.characters.iter_from(self.index_of(&wanted.0)).next() == Some(wanted);
        let remaining = Vec::from_iter(draft.deleted.iter().flat_map(Run::characters).filter(is_here));
        let inserted = draft.inserted.map(|run| {
            let place = &draft.deleted.first().unwrap_or(&run).first;
            let mut anchors = self.anchors.clone();
            anchors.extend([place].into_iter());
            let index = self.characters.partition_point(|(other, _)| anchors.compare(other, place).is_lt());
            self.run_at(index..index, dot, run.text)
        });
        Ok(Update { deleted: runs(remaining.iter()), inserted })
    }
}

impl Mergeable for Text {
    type Part = Vec<Run>;

    /// A character counts as deleted if a replica's version includes its edit but the replica lacks the character.
    fn merge(&mut self, version: &VectorClock, other: &Versioned<Self>) -> Vec<Splice> {
        let new_edits = Vec::from_iter(other.value.anchors.beyond(&self.anchors));
        self.anchors.extend(new_edits.iter());
        let mut theirs = other.value.characters.iter_from(0).peekable();
        let deleted = runs(self.characters.iter_from(0).filter(|own| {
            while theirs
                .next_if(|their| self.anchors.compare(&their.0, &own.0).then(their.1.cmp(&own.1)).is_lt())
                .is_some()
            {}
            theirs.next_if_eq(own).is_none() && own.0.last.dot.is_in(&other.version)
        }));
        self.replace(
            &deleted,
            runs(other.value.characters.iter_from(0).filter(|(position, _)| !position.last.dot.is_in(version))),
        )
    }

    fn parts(&self) -> Vec<Vec<Run>> {
        in_bounded_parts(Vec::from(self.clone()).into_iter())
    }

    fn from_parts(parts: &[Vec<Run>]) -> Self {
        let mut runs = Vec::new();
        for run in parts.iter().flatten() {
            match packed::is_pack(&run.first) {
                true => runs.extend(packed::unpack(&run.text).expect("a malformed pack is refused when it is decoded")),
                false => runs.push(run.clone()),
            }
        }
        let mut anchors = Anchors::default();
        anchors.extend(runs.iter().map(|run| &run.first));
        Text { characters: runs.iter().flat_map(Run::characters).collect(), anchors }
    }

    /// Packs the runs of each part, if the text has typed letters.
    fn compact_parts(&self) -> Vec<Vec<Run>> {
        let mut runs = Vec::from(self.clone());
        if !packed::has_typing(&runs) {
            return in_bounded_parts(runs.into_iter());
        }
        // Tombstones come last, in any order. Sorted, they share more of their paths.
        let living = runs.partition_point(|run| !run.text.is_empty());
        runs[living..].sort();
        in_bounded_parts(runs.into_iter()).iter().map(|part| vec![packed::pack(part)]).collect()
    }
}

/// A text is a sequence of runs. Without typed letters it has no packs, so that earlier releases can read it.
impl Serialize for Text {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.compact_parts().concat().serialize(serializer)
    }
}

/// A save writes only the inserted and deleted characters.
impl Patch for Text {
    /// The deleted runs, and the inserted ones.
    type Change = (Vec<Run>, Vec<Run>);

    fn change_since(&self, before: &Self) -> Option<(Vec<Run>, Vec<Run>)> {
        if before.anchors.beyond(&self.anchors).next().is_some() {
            return None;
        }
        let [now, then] = self.characters.unshared(&before.characters);
        let only_in = |these: &[&Character], others: &[&Character]| {
            let mut others = others.iter().peekable();
            runs(these.iter().copied().filter(|own| {
                while others.next_if(|other| self.anchors.compare(&other.0, &own.0).is_lt()).is_some() {}
                others.next_if_eq(&own).is_none()
            }))
        };
        Some((only_in(&then, &now), self.with_tombstones(only_in(&now, &then), &before.anchors)))
    }

    fn apply(&mut self, (deleted, inserted): (Vec<Run>, Vec<Run>)) {
        self.anchors.extend(inserted.iter().map(|run| &run.first));
        self.replace(&deleted, None);
        for character in inserted.iter().flat_map(Run::characters) {
            self.characters.insert(self.index_of(&character.0), [character].into_iter());
        }
    }

    fn follow(&mut self, now: &Self, _: (Vec<Run>, Vec<Run>)) {
        *self = now.clone();
    }
}

impl From<Vec<Run>> for Text {
    fn from(runs: Vec<Run>) -> Self {
        Text::from_parts(&[runs])
    }
}

impl From<Text> for Vec<Run> {
    fn from(text: Text) -> Self {
        text.with_tombstones(runs(text.characters.iter_from(0)), &Anchors::default())
    }
}

/// Creates the initial text, which must be the same at all replicas.
impl From<&str> for Text {
    fn from(text: &str) -> Self {
        vec![Run { first: between(None, None, Dot::default(), u64::MAX, STRIDE), text: text.to_string() }].into()
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Text").field(&self.characters).finish()
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.characters.iter_from(0).map(|(_, character)| character).collect::<String>())
    }
}
