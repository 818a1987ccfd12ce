//! The properties of CRDTs, over a history that all algorithms of the family share.
//!
//! The history models each value as a list of letters, none of which is added twice. A map has two keys: one for
//! uppercase letters and one for lowercase letters.

#[macro_use]
extern crate synod_testkit;

use std::collections::BTreeSet;
use synod::crdt::{Dot, Indication, Put, Request, Splice};
use synod::event::{Data, Module};
use synod::system::{Observation, Script, System, history};
use synod::time::vector::VectorClock;

pub mod counter;
pub mod last_writer;
pub mod multi_value;
pub mod or_set;
#[doc(hidden)]
pub mod pictures;
pub mod replicas;
pub mod runs;
pub mod semantics;
pub mod spec;
pub mod state_based;
pub mod text;
pub mod transformation;

/// Returns the family's algorithms.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        last_writer::algorithm().view(pictures::map),
        multi_value::algorithm().view(pictures::map),
        state_based::algorithm().view(pictures::map),
        text::algorithm().view(pictures::text),
        transformation::algorithm(),
        counter::algorithm(),
        or_set::algorithm(),
    ]
}

/// An edit or a change that can be applied to a plain list of letters.
pub trait Effect: Data {
    /// Applies the effect to `letters`. Returns `false` if it is not valid for that list.
    fn on(&self, letters: &mut Vec<char>) -> bool;

    /// Returns the key that an edit of a map writes.
    fn key(&self) -> Option<bool> {
        None
    }
}

impl Effect for Splice {
    fn on(&self, letters: &mut Vec<char>) -> bool {
        self.apply_to(letters).is_ok()
    }
}

impl Effect for (bool, Vec<char>) {
    fn on(&self, letters: &mut Vec<char>) -> bool {
        letters.retain(|letter| letter.is_uppercase() != self.0);
        letters.extend(&self.1);
        letters.sort_by_key(|letter| letter.is_lowercase());
        true
    }
}

impl Effect for Put<bool, char> {
    fn on(&self, letters: &mut Vec<char>) -> bool {
        (self.key, Vec::from_iter(self.value)).on(letters)
    }

    fn key(&self) -> Option<bool> {
        Some(self.key)
    }
}

/// The history that the properties of CRDTs are checked against: each replica's edits and value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Copies {
    first: Vec<char>,
    editors: Vec<Editor>,
    /// The pairs of letters that have been adjacent in a replica, left one first, if a single order is required.
    neighbours: Option<BTreeSet<(char, char)>>,
    /// Whether a key has one value, so that the editors record their writes.
    has_one_value: bool,
    /// Whether an edit or a change had a different effect than it specifies.
    is_garbled: bool,
}

/// The application of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct Editor {
    /// The letters that each of its edits has added, and removed.
    edits: Vec<(BTreeSet<char>, BTreeSet<char>)>,
    /// The key of each edit, and the version on which it was made; if a key has one value.
    writes: Vec<(bool, VectorClock)>,
    version: VectorClock,
    letters: Vec<char>,
    /// The letters that the pending edit should produce.
    intended: Option<Vec<char>>,
    /// The number of its edits up to the last one that was answered.
    answered: u64,
    is_down: bool,
}

impl Copies {
    fn observe<E: Effect, T, C: Effect>(&mut self, seen: &Observation<Request<E>, Indication<T, C>>) {
        let (Observation::Request { process, .. }
        | Observation::Indication { process, .. }
        | Observation::Crash { process }
        | Observation::Recovery { process }
        | Observation::Corruption { process }) = seen;
        let editor = &mut self.editors[usize::from(*process)];
        match seen {
            Observation::Request { request: Request::Edit { edit, .. }, .. } => {
                let mut intended = editor.letters.clone();
                if edit.on(&mut intended) {
                    let [before, after] =
                        [&editor.letters, &intended].map(|letters| BTreeSet::from_iter(letters.clone()));
                    // An edit that a crash has cut off may have had no effect.
                    editor.edits.truncate(editor.version.get(*process) as usize);
                    editor.writes.truncate(editor.edits.len());
                    editor
                        .writes
                        .extend(edit.key().filter(|_| self.has_one_value).map(|key| (key, editor.version.clone())));
                    editor.edits.push((&after - &before, &before - &after));
                    editor.intended = Some(intended);
                }
            }
            Observation::Indication { indication: Indication::Changed { version, changes }, .. } => {
                self.is_garbled |= !changes.iter().all(|change| change.on(&mut editor.letters));
                editor.version = version.clone();
                if let Some(neighbours) = &mut self.neighbours {
                    neighbours.extend(neighbours_in(&editor.letters));
                }
            }
            Observation::Indication { indication: Indication::Edited(_), .. } => {
                self.is_garbled |= editor.intended.take().as_ref() != Some(&editor.letters);
                editor.answered = editor.edits.len() as u64;
            }
            Observation::Crash { .. } => {
                (editor.version, editor.intended) = Default::default();
                (editor.letters, editor.is_down) = (self.first.clone(), true);
            }
            Observation::Recovery { .. } => editor.is_down = false,
            _ => {}
        }
    }

    /// Returns each replica's value as a string.
    pub fn texts(&self) -> impl Iterator<Item = String> {
        self.editors.iter().map(|editor| editor.letters.iter().collect())
    }

    fn up(&self) -> impl Iterator<Item = &Editor> {
        self.editors.iter().filter(|editor| !editor.is_down)
    }

    /// The letters that the edits of a version have added, and not removed.
    fn left_by(&self, version: &VectorClock) -> BTreeSet<char> {
        let edits = || {
            self.editors
                .iter()
                .zip(version.iter())
                .flat_map(|(editor, (_, count))| editor.edits.iter().take(count as usize))
        };
        let added = self.first.iter().chain(edits().flat_map(|(added, _)| added));
        added.filter(|letter| edits().all(|(_, removed)| !removed.contains(letter))).copied().collect()
    }

    /// Whether a replica has the result of a write to `key` that no other write of its version has overwritten.
    fn keeps_a_latest_write(&self, copy: &Editor, key: bool) -> bool {
        let seen = self.editors.iter().zip(copy.version.iter()).flat_map(|(editor, (author, count))| {
            (1..=count).map(move |number| Dot { author, number }).zip(editor.edits.iter().zip(&editor.writes))
        });
        let writes = Vec::from_iter(seen.filter(|(_, (_, (written, _)))| *written == key));
        let is_latest = |dot: Dot| writes.iter().all(|(_, (_, (_, after)))| !dot.is_in(after));
        let value = || copy.letters.iter().filter(|letter| letter.is_uppercase() == key);
        writes.is_empty() || writes.iter().any(|(dot, ((added, _), _))| is_latest(*dot) && value().eq(added))
    }

    fn keeps_own_edits(&self) -> bool {
        let mut editors = self.editors.iter().enumerate().filter(|(_, editor)| !editor.is_down);
        !self.is_garbled
            && editors.all(|(id, editor)| editor.intended.is_none() && editor.version.get(id.into()) >= editor.answered)
    }

    fn has_one_order(&self) -> bool {
        let mut pairs = self.neighbours.clone().unwrap_or_default();
        while let Some(&first) = pairs.iter().find(|(left, _)| pairs.iter().all(|(_, right)| right != left)) {
            pairs.remove(&first);
        }
        pairs.is_empty()
    }

    /// Returns the ID of the edit that added `letter`, unless it is of the initial value.
    fn origin(&self, letter: char) -> Option<Dot> {
        self.editors.iter().enumerate().find_map(|(author, editor)| {
            let index = editor.edits.iter().position(|(added, _)| added.contains(&letter))?;
            Some(Dot { author: author.into(), number: index as u64 + 1 })
        })
    }

    /// Returns each edit that is split in some replica, with the origin of each other letter that stands within it.
    fn splits(&self) -> Vec<(Dot, Option<Dot>)> {
        let mut splits = Vec::new();
        for editor in self.up() {
            let origins = Vec::from_iter(editor.letters.iter().map(|letter| self.origin(*letter)));
            for (index, origin) in origins.iter().enumerate() {
                let Some(edit) = *origin else { continue };
                let rest = &origins[index + 1..];
                let gap = rest.iter().position(|other| other == origin).unwrap_or(0);
                splits.extend(rest[..gap].iter().map(|other| (edit, *other)));
            }
        }
        splits
    }

    /// Returns `true` if two replicas have seen the same non-empty set of edits.
    fn has_met(&self) -> bool {
        self.up()
            .any(|one| one.version.events() > 0 && self.up().filter(|other| other.version == one.version).count() > 1)
    }
}

fn neighbours_in(letters: &[char]) -> impl Iterator<Item = (char, char)> {
    letters.windows(2).map(|pair| (pair[0], pair[1]))
}

/// A script for each process. Each step of a script lists the edits from which the process chooses one.
pub type Edits<E> = Vec<Vec<Vec<E>>>;

/// Builds a system of map replicas with the properties common to all CRDTs, such as convergence.
pub fn map<A, T, C: Effect>(actors: Vec<A>, edits: Edits<Put<bool, char>>) -> System<A, Copies>
where
    A: Module<Request = Request<Put<bool, char>>, Indication = Indication<T, C>>,
{
    converging(actors, None, false, edits)
}

/// Like [`map`], for a map with one value per key: a write may be lost only to a concurrent write to the same key.
pub fn single_valued<A, T, C: Effect>(actors: Vec<A>, edits: Edits<Put<bool, char>>) -> System<A, Copies>
where
    A: Module<Request = Request<Put<bool, char>>, Indication = Indication<T, C>>,
{
    converging(actors, None, true, edits).always("each key keeps a causally latest write").history(|copies| {
        copies.up().all(|editor| [false, true].into_iter().all(|key| copies.keeps_a_latest_write(editor, key)))
    })
}

/// Builds a system of text replicas that start as `first`. Besides the properties common to all CRDTs, no insertion may
/// be lost, and all replicas must be consistent with one order of the characters.
pub fn list<A, T>(actors: Vec<A>, first: &str, edits: Edits<Splice>) -> System<A, Copies>
where
    A: Module<Request = Request<Splice>, Indication = Indication<T, Splice>>,
{
    lossless(converging(actors, Some(first), false, edits))
        .always("replicas agree on the order of elements")
        .history(Copies::has_one_order)
}

/// Adds the invariant that only an author who has seen an edit can put a letter between two of its letters.
///
/// It reads the author's current version, so the history needs no version for each edit. A search loses nothing by
/// that: if an edit splits a concurrent one, it also does so in a run in which its author receives nothing more.
pub fn keeping_edits_together<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    system
        .always("the characters of one edit stay together")
        .given(history(|copies: &Copies| !copies.splits().is_empty()))
        .history(|copies| {
            copies.splits().into_iter().all(|(edit, within)| {
                within.is_some_and(|within| {
                    let seen = &copies.editors[usize::from(within.author)].version;
                    // An author that is down or recovering has forgotten both edits.
                    edit.is_in(seen) || !within.is_in(seen)
                })
            })
        })
}

/// Adds the invariant that a replica contains every element that the edits it has seen added and did not remove.
pub fn lossless<A: Module>(system: System<A, Copies>) -> System<A, Copies> {
    system.always("no added element is lost").history(|copies| {
        copies.up().all(|editor| copies.left_by(&editor.version).iter().all(|letter| editor.letters.contains(letter)))
    })
}

fn converging<A, E: Effect, T, C: Effect>(
    actors: Vec<A>,
    text: Option<&str>,
    has_one_value: bool,
    edits: Edits<E>,
) -> System<A, Copies>
where
    A: Module<Request = Request<E>, Indication = Indication<T, C>>,
{
    let (first, all) = (Vec::from_iter(text.unwrap_or_default().chars()), edits.iter().flatten().count() as u64);
    let editors = vec![Editor { letters: first.clone(), ..Editor::default() }; actors.len()];
    let copies = Copies {
        neighbours: text.map(|_| neighbours_in(&first).collect()),
        first,
        editors,
        has_one_value,
        is_garbled: false,
    };
    let place = |(number, edits): (u64, Vec<E>)| {
        // Only the scripts of soak systems are that long.
        let read = (number > 5).then_some(Request::Read { number });
        edits.into_iter().map(move |edit| Request::Edit { number, edit }).chain(read)
    };
    (0..)
        .zip(edits)
        .fold(System::new(actors), |system, (id, script)| {
            system.script(id, Script::choosing((1..).zip(script).map(place)))
        })
        .observing(copies, |copies, seen| copies.observe(seen))
        .always("convergence")
        .given(history(Copies::has_met))
        .history(|copies| {
            copies.up().all(|one| copies.up().all(|other| one.version != other.version || one.letters == other.letters))
        })
        .always("an edit takes effect at its author")
        .history(Copies::keeps_own_edits)
        .always("removed values stay removed")
        .history(|copies| {
            copies.up().all(|editor| {
                let mut left = copies.left_by(&editor.version);
                editor.letters.iter().all(|letter| left.remove(letter))
            })
        })
        .finally("all live replicas have seen the same edits")
        .history(|copies| copies.up().all(|one| copies.up().all(|other| one.version == other.version)))
        .sometimes("every edit reaches every replica")
        .history(move |copies| copies.editors.iter().all(|editor| editor.version.events() == all))
}
