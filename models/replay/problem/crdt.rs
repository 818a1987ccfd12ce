//! Replicated data, checked against `tla/crdt/Convergence.tla`.

use super::{Entry, Mapped, Numbering, numbers, numbers_by_process, step, translated};
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use synod::crdt::{self, Put, Splice, counter, last_writer, multi_value, or_set, text, transformation};
use synod::runtime::replay::Observed;
use synod::time::vector::VectorClock;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, record, tuple, variables};
use synod_nodes::Payload;
use synod_nodes::problem::Crdt;
use synod_nodes::value::Indication;
use tla_eval::{State, Value};

/// An edit or a change of a replica.
#[derive(Clone, Debug)]
pub enum Change {
    /// A key has these values.
    Set(Payload, Vec<Payload>),
    /// A text changes.
    Splice(Splice),
    /// A counter has this value.
    Count(i128),
}

/// An indication of a replica.
#[derive(Clone, Debug)]
pub enum Told {
    /// The replica has this version after these changes.
    Changed(VectorClock, Vec<Change>),
    /// The edit with this number is made.
    Edited(u64),
    /// The edit with this number has had no effect.
    Refused(u64),
}

/// A map, a text or a counter, as its application knows it from the changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Content {
    /// The values of each key that has any.
    pub map: BTreeMap<Payload, BTreeSet<Payload>>,
    /// The characters.
    pub text: Vec<char>,
    /// The value of the counter.
    pub count: i128,
}

impl Content {
    /// Makes a change. Returns `false` if it does not fit.
    pub fn apply(&mut self, change: &Change) -> bool {
        match change {
            Change::Set(key, values) if values.is_empty() => _ = self.map.remove(key),
            Change::Set(key, values) => _ = self.map.insert(key.clone(), values.iter().cloned().collect()),
            Change::Splice(splice) => return splice.apply_to(&mut self.text).is_ok(),
            Change::Count(count) => self.count = *count,
        }
        true
    }

    fn elements(&self) -> impl Iterator<Item = Element> {
        let pairs = self.map.iter().flat_map(|(key, values)| values.iter().map(move |value| (key, value)));
        let pairs = pairs.map(|(key, value)| Element::Pair(key.clone(), value.clone()));
        pairs.chain(self.text.iter().copied().map(Element::Character))
    }
}

#[derive(Clone, PartialEq)]
enum Element {
    Pair(Payload, Payload),
    Character(char),
}

/// Returns the history of a replicated type.
pub fn history(crdt: Crdt, history: &[Entry]) -> Vec<Entry<Change, Told>> {
    fn edit<E: Any>(request: &synod_nodes::value::Request, change: fn(&E) -> Change) -> Option<Change> {
        match request.get::<crdt::Request<E>>() {
            crdt::Request::Edit { edit, .. } => Some(change(edit)),
            crdt::Request::Read { .. } => None,
        }
    }

    translated(
        history,
        |_, request| match crdt {
            Crdt::LastWriter | Crdt::MultiValue => edit(request, put),
            Crdt::Text | Crdt::Transformed => edit(request, splice),
            Crdt::OrSet => edit(request, |edit| match edit {
                or_set::Edit::Add(element) => membership(element, true),
                or_set::Edit::Remove(element) => membership(element, false),
                other => panic!("unknown edit {other:?}"),
            }),
            Crdt::Counter => None,
        },
        |indication| told(crdt, indication),
    )
}

/// Returns what a replica's indication reports about its value and its edits.
pub fn told(crdt: Crdt, indication: &Indication) -> Option<Told> {
    fn of<T: crdt::Crdt>(indication: &Indication, change: fn(&T::Change) -> Change) -> Option<Told> {
        match indication.get::<crdt::Indication<T, T::Change>>() {
            crdt::Indication::Changed { version, changes } => {
                Some(Told::Changed(version.clone(), changes.iter().map(change).collect()))
            }
            crdt::Indication::Edited(number) => Some(Told::Edited(*number)),
            crdt::Indication::Refused(number, _) => Some(Told::Refused(*number)),
            _ => None,
        }
    }

    match crdt {
        Crdt::LastWriter => of::<last_writer::LastWriter<Payload, Payload>>(indication, put),
        Crdt::MultiValue => of::<multi_value::MultiValue<Payload, Payload>>(indication, |(key, values)| {
            Change::Set(key.clone(), values.clone())
        }),
        Crdt::Text => of::<text::Text>(indication, splice),
        Crdt::Transformed => of::<transformation::Transformed>(indication, splice),
        Crdt::OrSet => {
            of::<or_set::OrSet<Payload>>(indication, |(element, is_present)| membership(element, *is_present))
        }
        Crdt::Counter => of::<counter::PnCounter>(indication, |count| Change::Count(*count)),
    }
}

fn put(Put { key, value }: &Put<Payload, Payload>) -> Change {
    Change::Set(key.clone(), value.iter().cloned().collect())
}

/// Represents a set as a map from each element to itself.
fn membership(element: &Payload, is_present: bool) -> Change {
    Change::Set(element.clone(), Vec::from_iter(is_present.then(|| element.clone())))
}

fn splice(splice: &Splice) -> Change {
    Change::Splice(splice.clone())
}

const TRACED: &str = r"
TracedEdit == \E p \in Process :
    /\ issued'[p] # issued[p]
    /\ \E added \in {issued'[p][Len(issued'[p])].added} : \E removed \in {issued'[p][Len(issued'[p])].removed} :
        added \subseteq Elements \ Added(All) /\ removed \subseteq value[p] /\ Edit(p, added, removed)
TracedLearn == \E p \in Process :
    /\ seen'[p] # seen[p]
    /\ \E version \in {seen'[p]} : \E copy \in {value'[p]} :
        (\A q \in Process : version[q] \in seen[p][q] .. All[q]) /\ Learn(p, version, copy)
Traced == TracedEdit \/ TracedLearn";

/// Where edits may be lost, the specification compares all pairs of writes to a key in each step.
const LOSSY_ELEMENTS_MAX: usize = 10;

struct Convergence {
    issued: Vec<Vec<Value>>,
    seen: Vec<VectorClock>,
    value: Vec<BTreeSet<usize>>,
}

/// Maps a history without restarts.
pub fn map(n: usize, crdt: Crdt, history: &[Entry<Change, Told>]) -> Mapped {
    let lossless = crdt != Crdt::LastWriter;
    let (issued, seen, value) = (vec![Vec::new(); n], vec![VectorClock::default(); n], vec![BTreeSet::new(); n]);
    let mut now = Convergence { issued, seen, value };
    let mut trace = Trace::new("Convergence", now.state()).traced_by(TRACED);
    let (mut contents, mut elements, mut end) = (vec![Content::default(); n], Numbering::default(), None);
    let (mut requested, mut keys) = (Numbering::default(), Numbering::default());
    for entry in history {
        let node = entry.node;
        let (version, changes) = match &entry.event {
            Observed::Request(edit) => {
                let mut added = Content::default();
                added.apply(&match edit {
                    Change::Splice(splice) => Change::Splice(Splice::insert(0, splice.insert.clone())),
                    set => set.clone(),
                });
                let is_new = |element| requested.len() < requested.of(&element);
                if !added.elements().all(is_new) || !lossless && requested.len() > LOSSY_ELEMENTS_MAX {
                    end = Some(entry.at);
                    break;
                }
                continue;
            }
            Observed::Indication(Told::Changed(version, changes)) => (version, changes),
            _ => continue,
        };
        changes.iter().for_each(|change| _ = contents[node].apply(change));
        let value: BTreeSet<_> = contents[node].elements().map(|element| elements.of(&element)).collect();
        if version.get(node.into()) > now.seen[node].get(node.into()) {
            // The changes of several edits cannot be told apart.
            if version.events() != now.seen[node].events() + 1 {
                end = Some(entry.at);
                break;
            }
            let (added, removed) = (value.difference(&now.value[node]), now.value[node].difference(&value));
            let (added, removed) = (("added", numbers(added.copied())), ("removed", numbers(removed.copied())));
            now.issued[node].push(match &changes[..] {
                [Change::Set(key, _)] if !lossless => {
                    record([added, removed, ("key", number(keys.of(key))), ("after", counts(n, &now.seen[node]))])
                }
                _ => record([added, removed]),
            });
        }
        (now.seen[node], now.value[node]) = (version.clone(), value);
        step(&mut trace, entry, now.state());
    }
    let trace = trace
        .constant("N", number(n))
        .constant("Elements", numbers(1..=elements.len()))
        .constant("Edits", number(history.len()))
        .constant("Keys", numbers(1..=keys.len()))
        .constant("Lossless", Value::Bool(lossless));
    Mapped::new([trace], end)
}

fn counts(n: usize, version: &VectorClock) -> Value {
    by_process((0..n).map(|q| number(version.get(q.into()))))
}

impl Convergence {
    fn state(&self) -> State {
        variables([
            ("issued", by_process(self.issued.iter().map(|edits| tuple(edits.iter().cloned())))),
            ("seen", by_process(self.seen.iter().map(|version| counts(self.seen.len(), version)))),
            ("value", numbers_by_process(&self.value)),
        ])
    }
}
