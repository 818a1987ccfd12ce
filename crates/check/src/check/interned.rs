//! Interned processes, messages and histories, with a cache of every reaction.
//!
//! An actor's step depends on one process and one event, so a system with millions of states has only a few thousand
//! distinct local steps. Each thread caches those it has seen: handlers, observers and properties run only for new
//! ones.
//!
//! The cache consists of a few flat vectors, and a reaction is an index into one of them, so an enabled step is
//! performed without another lookup. Data about a single process or message is indexed by its ID. Only reactions, which
//! depend on two IDs, need a hash table.

use super::dead::{Dead, Status};
use super::determinism;
use super::hash::Map;
use super::memo::{Memo, Pairs};
use super::rows::Word;
use super::source::{NOTHING_SEEN, Numbers, Source};
use super::transitions::Transitions;
use crate::system::{Cause, Cells, Death, Outlook, Sort, Standing, Tick};
use std::sync::Arc;

/// A per-thread cache of a [`Source`]'s results.
pub(super) struct Interned<'s> {
    source: &'s dyn Source,
    standings: Vec<Standing>,
    ends: Vec<(u8, u8)>,
    /// For each id, by the number of the process: the place of its offers, plus one.
    offers: Vec<Vec<u32>>,
    /// The offers, each run of them followed by `None`.
    offered: Vec<Option<(u32, Sort)>>,
    /// For each id, by process and cause: the place of the first outcome.
    reactions: Vec<Memo>,
    outcomes: Vec<Remembered>,
    /// The pairs of a process and a message that it is known to ignore.
    ignored: Pairs,
    sent: Vec<u32>,
    observed: Transitions,
    /// Whether the observer sees the steps. If not, every state has the first history.
    records_history: bool,
    ticked: Map<(u32, Tick), u32>,
    lies: Map<(usize, u32), Arc<[u32]>>,
    /// Drops dead messages after each step, if these cells are [reduced](Interned::reduced).
    pub dead: Option<Dead<'s>>,
    /// Whether a delivery that only consumes an ignored message is a step.
    pub consumes: bool,
}

/// An outcome. The outcomes of one reaction are adjacent.
struct Remembered {
    process: u32,
    seen: u32,
    death: Option<Death>,
    ignored: bool,
    last: bool,
    /// The range of the sent messages.
    sent: (u32, u32),
}

impl<'s> Interned<'s> {
    pub fn new(source: &'s dyn Source) -> Self {
        let processes = source.rules().processes;
        Interned {
            source,
            standings: Vec::new(),
            ends: Vec::new(),
            offers: vec![Vec::new(); processes],
            offered: Vec::new(),
            reactions: (0..processes).map(|_| Memo::new()).collect(),
            outcomes: Vec::new(),
            ignored: Pairs::new(),
            sent: Vec::new(),
            observed: Transitions::default(),
            records_history: true,
            ticked: Map::default(),
            lies: Map::default(),
            dead: None,
            consumes: false,
        }
    }

    /// Makes steps [treat](super::treatment) ignored messages as the current search does, and keep the history only if
    /// it is read.
    pub fn reduced(self) -> Self {
        Interned {
            dead: Dead::new(self.source),
            consumes: self.source.dead_messages().is_some_and(|drops| drops.treatments().current().consumes),
            records_history: self.source.records_history(),
            ..self
        }
    }

    /// Returns whether the system has interchangeable processes.
    pub fn is_symmetric(&self) -> bool {
        self.source.reduction().interchangeable() > 0
    }

    /// Returns the number of the observations in an outcome.
    pub fn seen(&self, reaction: u32, which: usize) -> u32 {
        self.outcomes[reaction as usize + which].seen
    }

    /// Asks the source for a reaction, and returns the place of its first outcome.
    #[cold]
    fn learn_reaction(&mut self, id: usize, process: u32, cause: Cause<u32, u32>) -> u32 {
        let first = number(self.outcomes.len());
        let outcomes = determinism::react(self.source, id, process, cause);
        let count = outcomes.len();
        for (place, outcome) in outcomes.into_iter().enumerate() {
            let begin = number(self.sent.len());
            self.sent.extend_from_slice(&outcome.sent);
            self.outcomes.push(Remembered {
                process: outcome.process,
                seen: if self.records_history { outcome.seen } else { NOTHING_SEEN },
                death: outcome.death,
                ignored: outcome.ignored,
                last: place + 1 == count,
                sent: (begin, number(self.sent.len())),
            });
        }
        first
    }

    #[cold]
    fn learn_offers(&mut self, id: usize, process: u32) -> u32 {
        let begin = number(self.offered.len());
        self.offered.extend(self.source.offers(id, process).into_iter().map(Some));
        self.offered.push(None);
        let known = &mut self.offers[id];
        if known.len() <= process as usize {
            known.resize(process as usize + 1, 0);
        }
        known[process as usize] = begin + 1;
        begin
    }
}

/// Queries for the fast path.
impl Interned<'_> {
    /// Returns, as bits, which of the 64 messages from `64 * index` on a process is known to ignore.
    #[inline]
    pub fn surely_ignored(&self, process: u32, index: usize) -> u64 {
        self.ignored.word(process, index)
    }

    /// Replaces `receivers` by the receiver of each of these messages.
    #[inline]
    pub fn receivers(&mut self, messages: &[Word], receivers: &mut Vec<u8>) {
        if let Some(last) = messages.iter().copied().max() {
            self.ends(&u32::from(last));
        }
        receivers.clear();
        receivers.extend(messages.iter().map(|message| self.ends[usize::from(*message)].1));
    }

    /// Returns the sender and the receiver of each message that this thread has seen in flight.
    pub fn known_ends(&self) -> &[(u8, u8)] {
        &self.ends
    }

    /// Returns the history after these observations; `None` if the observer panics.
    #[inline]
    pub fn history_after(&mut self, history: u32, seen: u32) -> Option<u32> {
        if seen == NOTHING_SEEN {
            return Some(history);
        }
        self.observed.get(history, seen).unwrap_or_else(|| self.learn_history(history, seen))
    }

    #[cold]
    fn learn_history(&mut self, history: u32, seen: u32) -> Option<u32> {
        let next = determinism::observe(self.source, history, seen);
        self.observed.insert(history, seen, next);
        next
    }
}

fn number(length: usize) -> u32 {
    u32::try_from(length).expect("a system must have fewer than 2^32 distinct local steps")
}

impl Cells for Interned<'_> {
    type Process = u32;
    type Envelope = u32;
    type History = u32;
    type Local = u32;
    type Offers = u32;
    type Reaction = u32;

    fn unborn(&mut self) -> u32 {
        self.source.unborn()
    }

    fn first_history(&mut self) -> u32 {
        self.source.first_history()
    }

    fn first_messages(&mut self) -> Vec<u32> {
        self.source.first_messages()
    }

    #[inline]
    fn standing(&mut self, process: &u32) -> Standing {
        if *process as usize >= self.standings.len() {
            self.source.standings(&mut self.standings);
        }
        self.standings[*process as usize]
    }

    #[inline]
    fn ends(&mut self, envelope: &u32) -> (usize, usize) {
        if *envelope as usize >= self.ends.len() {
            self.source.ends(&mut self.ends);
        }
        let (from, to) = self.ends[*envelope as usize];
        (from.into(), to.into())
    }

    #[inline]
    fn offers(&mut self, id: usize, process: &u32) -> u32 {
        match self.offers[id].get(*process as usize) {
            Some(begin) if *begin != 0 => *begin - 1,
            _ => self.learn_offers(id, *process),
        }
    }

    #[inline]
    fn offer(&self, offers: &u32, place: usize) -> Option<(u32, Sort)> {
        self.offered[*offers as usize + place]
    }

    #[inline]
    fn react(&mut self, id: usize, process: &u32, cause: Cause<&u32, &u32>) -> u32 {
        let (what, which) = match cause {
            Cause::Message(envelope) => (0, *envelope),
            Cause::Local(local) => (1, *local),
            Cause::Start => (2, 0),
            Cause::Crash(kind) => (2, 1 + kind as u32),
            Cause::Corrupt => (2, 3),
        };
        let key = u64::from(*process) << 34 | u64::from(which) << 2 | what;
        if let Some(first) = self.reactions[id].get(key) {
            return first;
        }
        let first = self.learn_reaction(id, *process, cause.copied());
        self.reactions[id].insert(key, first);
        first
    }

    #[inline]
    fn surely_ignores(&self, process: &u32, envelope: &u32) -> bool {
        self.ignored.has(*process, *envelope)
    }

    #[inline]
    fn notice(&mut self, id: usize, process: &u32, envelope: &u32) -> Option<u32> {
        let first = self.react(id, process, Cause::Message(envelope));
        if !self.outcomes[first as usize].ignored {
            return Some(first);
        }
        self.ignored.insert(*process, *envelope);
        None
    }

    #[inline]
    fn consumes(&self) -> bool {
        self.consumes
    }

    fn is_dead(&mut self, id: usize, process: &u32, envelope: &u32) -> bool {
        self.status(id, *process, *envelope) != Status::Alive
    }

    #[inline]
    fn outcome(&self, reaction: &u32, which: usize) -> Option<Outlook<u32>> {
        let first = *reaction as usize;
        if which > 0 && self.outcomes[first + which - 1].last {
            return None;
        }
        let Remembered { process, death, ignored, .. } = self.outcomes[first + which];
        Some(Outlook { process, death, ignored })
    }

    #[inline]
    fn sent(&self, reaction: &u32, which: usize, place: usize) -> Option<u32> {
        let (begin, end) = self.outcomes[*reaction as usize + which].sent;
        let place = begin + place as u32;
        (place < end).then(|| self.sent[place as usize])
    }

    fn tick(&mut self, process: &u32, time: Tick) -> u32 {
        *self.ticked.entry((*process, time)).or_insert_with(|| determinism::tick(self.source, *process, time))
    }

    #[inline]
    fn observe(&mut self, history: &u32, reaction: &u32, which: usize) -> Option<u32> {
        self.history_after(*history, self.seen(*reaction, which))
    }

    fn lies(&mut self, id: usize, history: &u32) -> Arc<[u32]> {
        self.lies.entry((id, *history)).or_insert_with(|| self.source.lies(id, *history).into()).clone()
    }

    fn drop_dead_messages(&mut self, state: &mut Numbers) {
        self.drop_from_state(state);
    }
}

impl<E: Copy, L: Copy> Cause<&E, &L> {
    fn copied(self) -> Cause<E, L> {
        match self {
            Cause::Start => Cause::Start,
            Cause::Message(envelope) => Cause::Message(*envelope),
            Cause::Local(local) => Cause::Local(*local),
            Cause::Crash(kind) => Cause::Crash(kind),
            Cause::Corrupt => Cause::Corrupt,
        }
    }
}
