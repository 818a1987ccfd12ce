//! Traces each read to the writes that it observed, which is possible where values are unique.

use super::super::operation::{Action, History, Outcome};
use super::super::value::Value;
use super::super::witness::Anomaly;
use std::cell::OnceCell;
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::ops::Range;

/// How a key is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Usage {
    Register,
    List,
    Set,
    /// Reads do not identify their writes, so the graph leaves the key out.
    Opaque,
}

/// All updates of one key by one operation.
pub struct Version {
    pub operation: u32,
    pub key: u32,
    pub updates: u32,
}

/// The update at a position within a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Update {
    pub version: u32,
    pub position: u32,
}

/// A read that observed the updates of other operations, or the initial value.
pub struct Read {
    pub key: u32,
    /// The last update by another operation.
    pub source: Option<Update>,
    /// The range of [`Index::observed`] that it returned: one update of a register, or all of a list or set.
    observed: Range<usize>,
}

/// A read that is wrong regardless of the order of operations.
pub struct Flaw {
    pub anomaly: Anomaly,
    pub reader: u32,
    pub writer: Option<u32>,
}

pub struct Index<'a> {
    pub history: &'a History,
    pub usage: Vec<Usage>,
    pub versions: Vec<Version>,
    pub flaws: Vec<Flaw>,
    /// The first operation with a read of a value that was written more than once. Such reads are left out.
    pub ambiguous: Option<usize>,
    has_opaque_accesses: bool,
    reads: Vec<Read>,
    observed: Vec<Update>,
    /// The first version and the first read of each operation.
    starts: Vec<(u32, u32)>,
    causes: OnceCell<Vec<(u32, u32, u32)>>,
}

/// The update that wrote each value to each key, or `None` if there are several.
type Writers<'a> = HashMap<(u32, &'a Value), Option<Update>>;

impl<'a> Index<'a> {
    pub fn new(history: &'a History) -> Self {
        let mut index = Index {
            history,
            usage: usage(history),
            versions: Vec::new(),
            flaws: Vec::new(),
            ambiguous: None,
            has_opaque_accesses: false,
            reads: Vec::new(),
            observed: Vec::new(),
            starts: Vec::new(),
            causes: OnceCell::new(),
        };
        let writers = index.add_versions();
        for operation in 0..history.operations.len() {
            index.starts[operation].1 = index.reads.len() as u32;
            if history.operations[operation].outcome != Outcome::Failed {
                index.add_reads(operation, &writers);
            }
        }
        index.starts.push((index.versions.len() as u32, index.reads.len() as u32));
        index
    }

    /// Returns whether the graph represents every access. If not, it can only prove violations.
    pub fn is_exact(&self) -> bool {
        self.ambiguous.is_none() && !self.has_opaque_accesses
    }

    pub fn versions_of(&self, operation: u32) -> Range<u32> {
        self.starts[operation as usize].0..self.starts[operation as usize + 1].0
    }

    pub fn reads_of(&self, operation: u32) -> &[Read] {
        &self.reads[self.starts[operation as usize].1 as usize..self.starts[operation as usize + 1].1 as usize]
    }

    pub fn observed(&self, read: &Read) -> &[Update] {
        &self.observed[read.observed.clone()]
    }

    pub fn writer(&self, version: u32) -> u32 {
        self.versions[version as usize].operation
    }

    /// Returns writer, reader and key of the observations that do not follow from others and from each client's order.
    pub fn causes(&self) -> &[(u32, u32, u32)] {
        self.causes.get_or_init(|| {
            let (operations, mut causes, mut known) = (&self.history.operations, Vec::new(), HashMap::new());
            for (reader, operation) in (0..).zip(operations).filter(|(_, operation)| operation.is_ok()) {
                for read in self.reads_of(reader) {
                    let writers = self.observed(read).iter().rev().map(|update| self.writer(update.version));
                    for writer in writers.filter(|writer| *writer != reader) {
                        let source = &operations[writer as usize];
                        let latest = known.entry((operation.client, source.client)).or_insert(None);
                        if *latest < Some(writer) || !source.is_ok() {
                            *latest = Some(writer).max(*latest);
                            causes.push((writer, reader, read.key));
                        }
                    }
                }
            }
            causes
        })
    }

    fn is_aborted(&self, update: Update) -> bool {
        self.history.operations[self.writer(update.version) as usize].outcome == Outcome::Failed
    }

    fn add_versions(&mut self) -> Writers<'a> {
        let mut writers = Writers::with_capacity(self.history.operations.len());
        let mut latest = vec![None; self.history.keys.len()];
        for (operation, recorded) in (0..).zip(&self.history.operations) {
            let first = self.versions.len() as u32;
            self.starts.push((first, 0));
            for access in &recorded.accesses {
                let (key, Some(value)) = (access.key, updated(&access.action)) else { continue };
                let version = latest[key as usize].filter(|version| *version >= first).unwrap_or_else(|| {
                    self.versions.push(Version { operation, key, updates: 0 });
                    self.versions.len() as u32 - 1
                });
                latest[key as usize] = Some(version);
                let update = Update { version, position: self.versions[version as usize].updates };
                self.versions[version as usize].updates += 1;
                match writers.entry((key, value)) {
                    Entry::Vacant(entry) => _ = entry.insert(Some(update)),
                    Entry::Occupied(_) if self.is_aborted(update) => {}
                    Entry::Occupied(mut entry) => {
                        let is_retry = entry.get().is_some_and(|earlier| self.is_aborted(earlier));
                        entry.insert(is_retry.then_some(update));
                        if !is_retry && self.usage[key as usize] != Usage::Register {
                            self.usage[key as usize] = Usage::Opaque;
                        }
                    }
                }
            }
        }
        writers
    }

    fn add_reads(&mut self, reader: usize, writers: &Writers<'a>) {
        let operation = &self.history.operations[reader];
        let mut own: HashMap<u32, Vec<&Value>> = HashMap::new();
        for (position, access) in operation.accesses.iter().enumerate() {
            let usage = self.usage[access.key as usize];
            if usage == Usage::Opaque || matches!(access.action, Action::Mismatch(..)) {
                self.has_opaque_accesses = true;
            } else if let Some(value) = operation.observed(position) {
                let own = own.get(&access.key).map_or(&[][..], Vec::as_slice);
                let result = match (usage, own.last()) {
                    (Usage::Register, Some(written)) if *written == value => Ok(()),
                    (Usage::Register, Some(_)) => Err(Anomaly::Internal),
                    (Usage::Register, None) => self.add_register_read(reader, access.key, value, writers),
                    _ => self.add_collection_read(reader, access.key, value, own, writers),
                };
                self.flaws.extend(result.err().map(|anomaly| Flaw { anomaly, reader: reader as u32, writer: None }));
            }
            if let Some(value) = updated(&access.action).filter(|_| position + 1 < operation.accesses.len()) {
                own.entry(access.key).or_default().push(value);
            }
        }
    }

    fn add_register_read(&mut self, reader: usize, key: u32, value: &Value, writers: &Writers) -> Result<(), Anomaly> {
        let update = match (writers.get(&(key, value)), *value == self.history.initial) {
            (None, false) => return Err(Anomaly::Garbage),
            (None, true) => None,
            (Some(Some(update)), true) if self.is_aborted(*update) => None,
            (Some(Some(update)), false) => Some(*update),
            (Some(_), _) => {
                self.ambiguous.get_or_insert(reader);
                return Ok(());
            }
        };
        self.add_read(reader as u32, key, update.as_slice(), 0)
    }

    fn add_collection_read(
        &mut self,
        reader: usize,
        key: u32,
        value: &Value,
        own: &[&Value],
        writers: &Writers,
    ) -> Result<(), Anomaly> {
        let is_list = self.usage[key as usize] == Usage::List;
        let elements = value.elements().filter(|_| !(is_list && matches!(value, Value::Set(_))));
        let elements = elements.ok_or(Anomaly::Garbage)?;
        if !elements[elements.len().saturating_sub(own.len())..].iter().eq(own.iter().copied()) {
            return Err(Anomaly::Internal);
        }
        let updates: Option<Vec<Update>> = elements.iter().map(|element| *writers.get(&(key, element))?).collect();
        self.add_read(reader as u32, key, &updates.ok_or(Anomaly::Garbage)?, own.len())
    }

    /// Adds a read whose last `own` updates are those of the reader.
    fn add_read(&mut self, reader: u32, key: u32, updates: &[Update], own: usize) -> Result<(), Anomaly> {
        let (start, mut source) = (self.observed.len(), None);
        let (others, own) = updates.split_at(updates.len() - own);
        if others.iter().any(|update| self.writer(update.version) == reader) {
            return Err(Anomaly::Internal);
        }
        for update in others {
            if self.is_aborted(*update) {
                self.flaws.push(Flaw { anomaly: Anomaly::G1a, reader, writer: Some(self.writer(update.version)) });
            } else {
                self.observed.push(*update);
                source = Some(*update);
            }
        }
        self.observed.extend(own);
        if let Some(last) = source.filter(|last| last.position + 1 < self.versions[last.version as usize].updates) {
            self.flaws.push(Flaw { anomaly: Anomaly::G1b, reader, writer: Some(self.writer(last.version)) });
        }
        self.reads.push(Read { key, source, observed: start..self.observed.len() });
        Ok(())
    }
}

/// Returns the value that identifies an update.
fn updated(action: &Action) -> Option<&Value> {
    match action {
        Action::Append(value) | Action::Insert(value) => Some(value),
        action => action.written(),
    }
}

fn usage(history: &History) -> Vec<Usage> {
    let mut usage = vec![None; history.keys.len()];
    let starts_empty = history.initial == Value::Nil;
    for operation in &history.operations {
        let is_single = operation.accesses.len() == 1;
        for access in &operation.accesses {
            let used = match access.action {
                Action::Read | Action::Mismatch(..) => continue,
                Action::Write(_) | Action::Reset(_) | Action::Swap(..) => Usage::Register,
                Action::TrySwap(..) if is_single => Usage::Register,
                Action::Append(_) if starts_empty => Usage::List,
                Action::Insert(_) if starts_empty && is_single => Usage::Set,
                _ => Usage::Opaque,
            };
            let known = &mut usage[access.key as usize];
            *known = Some(if known.is_none_or(|known| known == used) { used } else { Usage::Opaque });
        }
    }
    usage.into_iter().map(|usage| usage.unwrap_or(Usage::Register)).collect()
}
