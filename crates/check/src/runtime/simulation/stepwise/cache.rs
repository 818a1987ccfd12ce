//! A bounded cache of a system's reactions and verdicts, which the runs of a search share.
//!
//! The model checker's cache orders messages by when it first saw them, and never forgets. Here messages are ordered by
//! value, and entries can be dropped at any time, so a run does not depend on the runs before it.

use crate::system::{
    AnyData, Behaviour, Cause, Cells, Chosen, Mark, Outcome, Outlook, Reads, Seen, Sort, Standing, StateIn, Tick,
    caught,
};
use std::cell::OnceCell;
use std::cmp::Ordering;
use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

/// The number of reactions, and of verdicts, above which the cache is cleared.
const REACTIONS_MAX: usize = 1 << 18;
const VERDICTS_MAX: usize = 1 << 20;
/// The states of a soak system are large, and rarely repeat.
const SOAK_REACTIONS_MAX: usize = 1 << 11;

/// A process, message, local event, history or list of observations.
#[derive(Clone)]
pub(super) struct Part(Rc<Entry>);

struct Entry {
    value: AnyData,
    digest: u64,
    /// A number that no other entry has, even after the cache is cleared.
    serial: u64,
    standing: OnceCell<Standing>,
    ends: OnceCell<(usize, usize)>,
    indications: OnceCell<u64>,
}

impl Part {
    pub fn value(&self) -> &AnyData {
        &self.0.value
    }

    pub fn digest(&self) -> u64 {
        self.0.digest
    }
}

impl PartialEq for Part {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) || (self.0.digest == other.0.digest && *self.0.value == *other.0.value)
    }
}

impl Eq for Part {}

impl PartialOrd for Part {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// The order of messages: by sender, receiver and content.
impl Ord for Part {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self.0.ends.get(), other.0.ends.get()) {
            _ if Rc::ptr_eq(&self.0, &other.0) => Ordering::Equal,
            (Some(own), Some(others)) if own != others => own.cmp(others),
            _ => self.0.value.order(&*other.0.value),
        }
    }
}

impl Hash for Part {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.digest);
    }
}

/// A fast hasher for keys that consist of a few integers.
#[derive(Default)]
pub(super) struct Fold(u64);

impl Hasher for Fold {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    fn write_u64(&mut self, number: u64) {
        self.0 = fold(self.0, number);
    }
}

/// Returns a hash of two numbers, which depends on their order.
pub(super) fn fold(hash: u64, number: u64) -> u64 {
    let product = (hash.rotate_left(23) ^ number).wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    product ^ (product >> 32)
}

pub(super) type Map<K, V> = HashMap<K, V, BuildHasherDefault<Fold>>;
pub(super) type Set<K> = HashSet<K, BuildHasherDefault<Fold>>;

pub(super) type State<'a> = StateIn<Cache<'a>>;
type Offers = Rc<[(Part, Sort)]>;
/// The outcomes of a reaction, each with its observations if it has any.
pub(super) type Reaction = Rc<[Outcome<Part, Part, Option<Part>>]>;

pub(super) struct Cache<'a> {
    pub system: &'a dyn Behaviour,
    nothing_seen: AnyData,
    serials: u64,
    parts: Set<Part>,
    offers: Map<(usize, u64), Offers>,
    reactions: Map<(usize, u64, Cause<u64, u64>), Reaction>,
    ticks: Map<(u64, Tick), Part>,
    histories: Map<(u64, u64), Option<Part>>,
    lies: Map<(usize, u64), Arc<[Part]>>,
    /// Fingerprints of conditions and states with the usual verdict. A collision cannot cause a false alarm.
    usual: Set<u64>,
}

impl<'a> Cache<'a> {
    pub fn new(system: &'a dyn Behaviour) -> Self {
        Cache {
            system,
            nothing_seen: system.nothing_seen(),
            serials: 0,
            parts: Set::default(),
            offers: Map::default(),
            reactions: Map::default(),
            ticks: Map::default(),
            histories: Map::default(),
            lies: Map::default(),
            usual: Set::default(),
        }
    }

    /// Clears what has outgrown its limit.
    pub fn trim(&mut self) {
        let limit = if self.system.rules().soak { SOAK_REACTIONS_MAX } else { REACTIONS_MAX };
        if self.reactions.len() + self.histories.len() + self.ticks.len() > limit {
            *self = Cache { serials: self.serials, ..Cache::new(self.system) };
        }
        if self.usual.len() > VERDICTS_MAX {
            self.usual.clear();
        }
    }

    pub fn part(&mut self, value: AnyData) -> Part {
        self.serials += 1;
        let (standing, ends, indications) = Default::default();
        let entry = Entry { digest: value.digest(), value, serial: self.serials, standing, ends, indications };
        let part = Part(Rc::new(entry));
        self.parts.get(&part).cloned().unwrap_or_else(|| {
            self.parts.insert(part.clone());
            part
        })
    }

    /// Returns the number of indications in an outcome.
    pub fn indications(&self, reaction: &Reaction, which: usize) -> u64 {
        let Some(seen) = &reaction[which].seen else { return 0 };
        *seen.0.indications.get_or_init(|| {
            let marks = self.system.seen_in_words(seen.value());
            marks.iter().filter(|mark| matches!(mark, Mark::Indication(_))).count() as u64
        })
    }

    /// Returns whether a condition that `reads` these parts of a state has another verdict there than the `usual` one.
    ///
    /// # Errors
    ///
    /// Returns the message of the condition's panic.
    pub fn deviates(&mut self, condition: usize, reads: Reads, usual: bool, state: &State<'_>) -> Result<bool, String> {
        // A `finally` condition is usually true for the check of a state, and usually false for the goals.
        let key = fold(fingerprint(state, reads), 2 * condition as u64 + u64::from(usual));
        if self.usual.contains(&key) {
            return Ok(false);
        }
        let values = |parts: &[Part]| parts.iter().map(|part| part.value().clone()).collect::<Vec<_>>();
        let (processes, messages) = (values(&state.processes), values(&state.network));
        let places: Vec<u32> = (0..).take(processes.len().max(messages.len())).collect();
        let seen = Seen {
            processes: Chosen::Erased(&processes, &places[..processes.len()]),
            messages: Chosen::Erased(&messages, &places[..messages.len()]),
            history: &**state.history.value(),
            spent: &state.spent,
        };
        let deviates = caught(|| self.system.holds(condition, seen))? != usual;
        if !deviates {
            self.usual.insert(key);
        }
        Ok(deviates)
    }
}

/// Returns a hash of the identities of some parts of a state.
fn fingerprint(state: &State<'_>, reads: Reads) -> u64 {
    let mut hasher = Fold::default();
    let history = std::slice::from_ref(&state.history);
    for (read, parts) in
        [(Reads::History, history), (Reads::Processes, &state.processes), (Reads::Messages, &state.network)]
    {
        if reads == read || reads == Reads::Everything {
            parts.iter().for_each(|part| hasher.write_u64(part.0.serial));
        }
    }
    if reads == Reads::Everything {
        state.spent.hash(&mut hasher);
    }
    hasher.finish()
}

impl Cells for Cache<'_> {
    type Process = Part;
    type Envelope = Part;
    type History = Part;
    type Local = Part;
    type Offers = Offers;
    type Reaction = Reaction;

    fn unborn(&mut self) -> Part {
        self.part(self.system.unborn())
    }

    fn first_history(&mut self) -> Part {
        self.part(self.system.first_history())
    }

    fn standing(&mut self, process: &Part) -> Standing {
        *process.0.standing.get_or_init(|| self.system.standing(process.value()))
    }

    fn ends(&mut self, envelope: &Part) -> (usize, usize) {
        *envelope.0.ends.get_or_init(|| {
            let (from, to) = self.system.ends(envelope.value());
            (from.into(), to.into())
        })
    }

    fn offers(&mut self, id: usize, process: &Part) -> Offers {
        let key = (id, process.0.serial);
        if let Some(offers) = self.offers.get(&key) {
            return offers.clone();
        }
        let offers = self.system.offers(id, process.value()).into_iter();
        let offers: Offers = offers.map(|(local, sort)| (self.part(local), sort)).collect();
        self.offers.insert(key, offers.clone());
        offers
    }

    fn offer(&self, offers: &Offers, place: usize) -> Option<(Part, Sort)> {
        offers.get(place).cloned()
    }

    fn react(&mut self, id: usize, process: &Part, cause: Cause<&Part, &Part>) -> Reaction {
        let key = (id, process.0.serial, cause.map(|part| part.0.serial));
        if let Some(reaction) = self.reactions.get(&key) {
            return reaction.clone();
        }
        let outcomes = self.system.react(id, process.value(), cause.map(|part| part.value()));
        let shared = |outcome: Outcome<AnyData, AnyData, AnyData>| Outcome {
            process: if outcome.ignored { process.clone() } else { self.part(outcome.process) },
            sent: outcome.sent.into_iter().map(|sent| self.part(sent)).collect(),
            seen: (*outcome.seen != *self.nothing_seen).then(|| self.part(outcome.seen)),
            death: outcome.death,
            ignored: outcome.ignored,
        };
        let reaction: Reaction = outcomes.into_iter().map(shared).collect();
        self.reactions.insert(key, reaction.clone());
        reaction
    }

    fn outcome(&self, reaction: &Reaction, which: usize) -> Option<Outlook<Part>> {
        let Outcome { process, death, ignored, .. } = reaction.get(which)?;
        Some(Outlook { process: process.clone(), death: *death, ignored: *ignored })
    }

    fn sent(&self, reaction: &Reaction, which: usize, place: usize) -> Option<Part> {
        reaction[which].sent.get(place).cloned()
    }

    fn tick(&mut self, process: &Part, tick: Tick) -> Part {
        let key = (process.0.serial, tick);
        if let Some(later) = self.ticks.get(&key) {
            return later.clone();
        }
        let later = self.part(self.system.tick(process.value(), tick));
        self.ticks.insert(key, later.clone());
        later
    }

    fn observe(&mut self, history: &Part, reaction: &Reaction, which: usize) -> Option<Part> {
        let Some(seen) = &reaction[which].seen else { return Some(history.clone()) };
        let key = (history.0.serial, seen.0.serial);
        if let Some(next) = self.histories.get(&key) {
            return next.clone();
        }
        let next = self.system.observe(history.value(), seen.value()).map(|next| self.part(next));
        self.histories.insert(key, next.clone());
        next
    }

    fn lies(&mut self, id: usize, history: &Part) -> Arc<[Part]> {
        let key = (id, history.0.serial);
        if let Some(lies) = self.lies.get(&key) {
            return lies.clone();
        }
        let lies: Arc<[Part]> = self.system.lies(id, history.value()).into_iter().map(|lie| self.part(lie)).collect();
        self.lies.insert(key, lies.clone());
        lies
    }
}
