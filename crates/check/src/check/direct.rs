//! The fast path: writes the rows of a state's successors directly from its row, by applying cached
//! [moves](super::moves).
//!
//! It applies to all networks with asynchronous timing, with any faults. A state with a panic, or with a number
//! that takes several words, is left to the general code. Steps come in the same order as there. In a dev build,
//! as in all tests, a sample of the states is expanded both ways and the results are compared.

use super::interned::Interned;
use super::moves::{Context, Move, Moves, Owner, UNCONFINED};
use super::origins::Origin;
use super::rows::{Mail, Row, Word};
use super::source::NOTHING_SEEN;
use super::state::{LARGE, SpentWords, has_large};
use crate::system::{Cells, Rules, Standing};

/// The number of messages of a set in a word.
const BITS: usize = Word::BITS as usize;
/// The number of words that are copied or compared at once. Buffers have this many spare words, so that a loop needs no
/// remainder, whose length the processor could not predict.
const CHUNK: usize = 16;
/// The largest number of processes: a context has two bits for each.
const PROCESSES_MAX: usize = 64;

/// Expands rows without decoding them.
pub(super) struct Direct<'a> {
    moves: Moves<'a>,
    /// Counts have narrow types, so that their sums need no overflow checks.
    processes: u8,
    /// Whether the messages in flight are a set, written as bits.
    is_set: bool,
    /// Whether they are a list that is sorted by channel, instead of by number.
    is_fifo: bool,
    /// The channel of each message, by number, if `is_fifo`.
    channels: Vec<u16>,
    /// The largest number of equal copies of a message in flight.
    copies: Option<usize>,
    /// The current row, padded with zeros.
    words: Vec<Word>,
    /// The place of the messages in `words`, and their number of words.
    first: u16,
    flying: u16,
    /// The receiver of each message of a list.
    receivers: Vec<u8>,
    planned: Vec<Planned>,
    /// For each 64 messages of a set and each process, the messages that are addressed to it.
    addressed: Vec<u64>,
    /// The number of messages that `addressed` covers.
    known: u32,
}

/// A move that is enabled in the current state.
#[derive(Clone, Copy)]
struct Planned {
    index: u32,
    /// The place of the move's message in the list or the set.
    place: u32,
    /// The next history.
    history: Word,
}

impl<'a> Direct<'a> {
    /// Returns `None` if the steps of a system with these rules are not local.
    pub fn new(rules: &'a Rules, cells: &Interned<'a>) -> Option<Self> {
        (rules.has_local_steps() && rules.processes <= PROCESSES_MAX).then(|| Direct {
            moves: Moves::new(rules, cells.consumes()),
            processes: rules.processes as u8,
            is_set: rules.network.is_set(),
            is_fifo: rules.network.is_fifo(),
            channels: Vec::new(),
            copies: rules.network.copies.map(usize::from),
            words: Vec::new(),
            first: 0,
            flying: 0,
            receivers: Vec::new(),
            planned: Vec::new(),
            addressed: Vec::new(),
            known: 0,
        })
    }

    /// Finds the steps of a state and returns their number, or `None` if the state needs the general code.
    pub fn plan(&mut self, cells: &mut Interned<'a>, row: &Row) -> Option<usize> {
        let row: &[Word] = row;
        let processes = &row[..self.processes.into()];
        let (mut standings, mut up, mut byzantine) = (0_u128, 0_u64, 0_u64);
        for (id, process) in processes.iter().enumerate() {
            if *process == LARGE {
                return None;
            }
            let standing = cells.standing(&u32::from(*process));
            if standing == Standing::Panicked {
                return None;
            }
            standings = standings << 2 | standing as u128;
            up |= u64::from(standing == Standing::Up) << id;
            byzantine |= u64::from(standing == Standing::Byzantine) << id;
        }
        let history = Some(row[processes.len()]).filter(|history| *history != LARGE)?;
        let spent = self.load(row)?;
        let context = self.moves.enter(row, spent, standings);

        self.planned.clear();
        if self.is_set {
            self.plan_set(cells, row, context, up);
        } else if self.is_fifo {
            self.plan_channels(cells, row, context);
        } else {
            self.plan_list(cells, row, context);
        }
        for (id, process) in processes.iter().enumerate() {
            if byzantine >> id & 1 == 0 {
                self.add(cells, row, context, (Owner::Process(id), *process), 0);
                continue;
            }
            for lie in cells.lies(id, &history.into()).iter() {
                let receiver = self.receiver(cells, row, *lie).unwrap_or(0);
                Moves::admits(*lie).then(|| self.add(cells, row, context, (Owner::Lie(*lie), receiver), 0))?;
            }
        }
        self.add(cells, row, context, (Owner::Network, 0), 0);

        for planned in &mut self.planned {
            planned.history = self.moves.history_after(cells, planned.index, history)?;
        }
        if self.is_fifo {
            self.learn_channels(cells);
        }
        Some(self.planned.len())
    }

    /// Removes the planned steps that [commute](super::origins) with the step to the current state. Returns the number
    /// of remaining steps, and whether a removed one is due.
    pub fn prune(&mut self, cells: &mut Interned<'a>, origin: Origin, keeps_progress: bool) -> (usize, bool) {
        let last = self.moves.get(origin.index);
        if matches!(last.confined_to, 0 | UNCONFINED) {
            return (self.planned.len(), false);
        }
        let (mut kept, mut is_due, mut needs_progress) = (0, false, keeps_progress);
        let all = &mut self.planned[..];
        for which in 0..all.len() {
            let next = self.moves.get(all[which].index);
            let mut commutes = next.can_precede(last);
            if commutes & (last.seen != NOTHING_SEEN) & (next.seen != NOTHING_SEEN) {
                let between = cells.history_after(origin.history.into(), next.seen);
                commutes = between.and_then(|it| cells.history_after(it, last.seen)) == Some(all[which].history.into());
            }
            is_due |= commutes & next.is_due;
            needs_progress &= commutes | next.is_fault | !next.changes;
            all.swap(kept, which);
            kept += usize::from(!commutes);
        }
        if needs_progress && let Some(which) = (kept..all.len()).find(|it| !self.moves.get(all[*it].index).is_fault) {
            all.swap(kept, which);
            kept += 1;
        }
        (kept, is_due)
    }

    /// Returns a planned step as the origin of its successor.
    #[inline]
    pub fn origin(&self, which: usize) -> Origin {
        Origin { index: self.planned[which].index, history: self.words[usize::from(self.processes)] }
    }

    /// Copies a row whose processes and history take one word each, and returns its faults. Returns `None` if a message
    /// takes several words, or the observer has panicked.
    fn load(&mut self, row: &[Word]) -> Option<SpentWords> {
        if self.words.len() < row.len() + CHUNK {
            self.words.resize(row.len() + CHUNK, 0);
        }
        self.words[..row.len()].copy_from_slice(row);
        *chunk_mut(&mut self.words, row.len()) = [0; CHUNK];
        let faults = usize::from(self.processes) + 1;
        let spent = SpentWords::read(&row[faults..]);
        let first = faults + spent.count();
        (self.first, self.flying) = (first as u16, (row.len() - first) as u16);
        let is_wide = !self.is_set && has_large(&row[first..]);
        (!is_wide && !spent.observer_panicked()).then_some(spent)
    }

    /// Returns the number of the process that a message is addressed to, if that process exists.
    #[inline]
    fn receiver(&self, cells: &mut Interned<'a>, row: &[Word], envelope: u32) -> Option<Word> {
        row[..self.processes.into()].get(cells.ends(&envelope).1).copied()
    }

    #[inline(always)]
    fn add(&mut self, cells: &mut Interned<'a>, row: &[Word], context: Context, of: (Owner, Word), place: u32) {
        for index in self.moves.of(cells, row, context, of.0, of.1) {
            self.planned.push(Planned { index, place, history: 0 });
        }
    }

    fn plan_list(&mut self, cells: &mut Interned<'a>, row: &[Word], context: Context) {
        let (processes, list) = (&row[..self.processes.into()], &row[self.first.into()..]);
        cells.receivers(list, &mut self.receivers);
        let mut last = LARGE;
        for (start, words) in (0..).step_by(64).zip(list.chunks(64)) {
            // The processor cannot predict which messages are ignored, so this loop has no branch on that.
            let mut noticed = 0_u64;
            for (bit, (word, receiver)) in words.iter().zip(&self.receivers[start..]).enumerate() {
                let is_ignored = |receiver: &Word| cells.surely_ignores(&(*receiver).into(), &(*word).into());
                let is_ignored =
                    context.only_reactions && processes.get(usize::from(*receiver)).is_some_and(is_ignored);
                // Equal copies are adjacent.
                noticed |= u64::from(!is_ignored & (std::mem::replace(&mut last, *word) != *word)) << (bit % 64);
            }
            while noticed != 0 {
                let place = start + noticed.trailing_zeros() as usize;
                noticed &= noticed - 1;
                let receiver = processes.get(usize::from(self.receivers[place])).copied().unwrap_or(0);
                self.add(cells, row, context, (Owner::Message(list[place].into()), receiver), place as u32);
            }
        }
    }

    /// Only the first message of each channel has steps.
    fn plan_channels(&mut self, cells: &mut Interned<'a>, row: &[Word], context: Context) {
        let (list, mut last) = (&row[self.first.into()..], None);
        cells.receivers(list, &mut self.receivers);
        self.learn_channels(cells);
        for (place, word) in (0..).zip(list) {
            let (envelope, channel) = (u32::from(*word), self.channels[usize::from(*word)]);
            if last.replace(channel) != Some(channel) {
                let receiver = self.receiver(cells, row, envelope).unwrap_or(0);
                self.add(cells, row, context, (Owner::Message(envelope), receiver), place);
            }
        }
    }

    fn learn_channels(&mut self, cells: &Interned<'a>) {
        let new = &cells.known_ends()[self.channels.len()..];
        self.channels.extend(new.iter().map(|(from, to)| u16::from_be_bytes([*from, *to])));
    }

    /// Looks at 64 messages at a time, because most messages of a set were received long ago and are ignored now.
    fn plan_set(&mut self, cells: &mut Interned<'a>, row: &[Word], context: Context, up: u64) {
        const WORDS: usize = u64::BITS as usize / BITS;
        let (processes, first) = (usize::from(self.processes), usize::from(self.first));
        self.learn_addresses(cells, &row[first..]);
        for index in 0..usize::from(self.flying).div_ceil(WORDS) {
            let words = &chunk(&self.words, first + index * WORDS)[..WORDS];
            let mut bits = words.iter().rev().fold(0, |bits, word| bits << BITS | u64::from(*word));
            if context.only_reactions {
                let mut noticed = 0;
                let addressed = &self.addressed[index * processes..][..processes];
                for (id, (process, addressed)) in row.iter().zip(addressed).enumerate() {
                    if up >> id & 1 == 1 {
                        noticed |= addressed & !cells.surely_ignored((*process).into(), index);
                    }
                }
                bits &= noticed;
            }
            while bits != 0 {
                let envelope = index as u32 * u64::BITS + bits.trailing_zeros();
                bits &= bits - 1;
                let receiver = self.receiver(cells, row, envelope).unwrap_or(0);
                self.add(cells, row, context, (Owner::Message(envelope), receiver), envelope);
            }
        }
    }

    fn learn_addresses(&mut self, cells: &mut Interned<'a>, flying: &[Word]) {
        let Some(word) = flying.last() else { return };
        let messages = flying.len() * BITS - word.leading_zeros() as usize;
        let processes = usize::from(self.processes);
        while (self.known as usize) < messages {
            let (_, to) = cells.ends(&self.known);
            let begin = (self.known / u64::BITS) as usize * processes;
            self.addressed.resize(begin + processes, 0);
            if to < processes {
                self.addressed[begin + to] |= 1 << (self.known % u64::BITS);
            }
            self.known += 1;
        }
    }

    /// Performs step `which` of the [planned](Direct::plan) ones, and adds its successor to `mail` unless that is the
    /// state itself. Returns the move, and whether it changed the state.
    #[inline(always)]
    pub fn perform(&self, cells: &mut Interned<'a>, which: usize, mail: &mut Mail) -> (&Move, bool) {
        let Planned { index, place, history } = self.planned[which];
        let taken = self.moves.get(index);
        let (sent, processes) = (self.moves.sent(taken), usize::from(self.processes));
        let added = if self.is_set { sent.last().map_or(0, |last| *last as usize / BITS + 1) } else { sent.len() };
        let first = processes + 1 + taken.spent.count();
        let mut has_changed = taken.changes | (history != self.words[processes]);
        mail.write(
            first + usize::from(self.flying) + added + CHUNK,
            #[inline(always)]
            |row| {
                copy(row, &self.words, processes);
                if let Some((id, process)) = taken.process {
                    row[usize::from(id)] = process;
                }
                row[processes] = history;
                taken.spent.write(&mut row[processes + 1..]);
                let (header, messages) = row.split_at_mut(first);
                let place = taken.takes.then_some(place as usize);
                let (mut count, mut has_added) = match taken.process {
                    _ if self.is_set => self.write_set(messages, place, sent),
                    Some((id, _)) if taken.discards => {
                        self.send(self.write_list_without_receiver(messages, id), messages, sent)
                    }
                    _ => self.send(self.write_list(messages, place), messages, sent),
                };
                if taken.affected != 0 {
                    count = match self.is_set {
                        true => cells.drop_from_set(&header[..processes], &mut messages[..count]),
                        false => cells.drop_from_list(&header[..processes], &mut messages[..count], taken.affected),
                    };
                    // A step that only sends dead messages changes nothing.
                    has_added =
                        has_changed || messages[..count] != self.words[self.first.into()..][..self.flying.into()];
                }
                has_changed |= has_added;
                has_changed.then_some(first + count)
            },
        );
        (taken, has_changed)
    }

    /// Returns whether step `which` changes only the messages in flight, and sends one that its receiver ignores. It
    /// may then be no [progress](Rules::is_progress).
    pub fn may_be_idle(&self, cells: &mut Interned<'a>, which: usize) -> bool {
        let Planned { index, history, .. } = self.planned[which];
        let taken = self.moves.get(index);
        let processes = &self.words[..self.processes.into()];
        !taken.changes
            && history == self.words[processes.len()]
            && self.moves.sent(taken).iter().any(|envelope| {
                let (_, to) = cells.ends(envelope);
                processes.get(to).is_some_and(|receiver| cells.would_ignore(to, &(*receiver).into(), envelope))
            })
    }

    /// Writes the current set without `taken` and with `sent`. Returns its number of words, and whether a message is
    /// new.
    #[inline(always)]
    fn write_set(&self, out: &mut [Word], taken: Option<usize>, sent: &[u32]) -> (usize, bool) {
        let (mut count, mut has_added) = (self.flying.into(), false);
        copy(out, &self.words[self.first.into()..], count);
        for envelope in sent {
            let (word, bit) = (*envelope as usize / BITS, 1 << (*envelope as usize % BITS));
            while count <= word {
                out[count] = 0;
                count += 1;
            }
            has_added |= out[word] & bit == 0;
            out[word] |= bit;
        }
        if let Some(envelope) = taken {
            out[envelope / BITS] &= !(1 << (envelope % BITS));
            count = out[..count].iter().rposition(|word| *word != 0).map_or(0, |last| last + 1);
        }
        (count, has_added)
    }

    /// Writes the current list without the message at `taken`, and returns its length.
    #[inline(always)]
    fn write_list(&self, out: &mut [Word], taken: Option<usize>) -> usize {
        let (list, count) = (&self.words[self.first.into()..], self.flying.into());
        copy(out, list, count);
        let Some(place) = taken else { return count };
        copy(&mut out[place..], &list[place + 1..], count - 1 - place);
        count - 1
    }

    /// Writes the current list without the messages to process `id`, and returns its length.
    #[inline(always)]
    fn write_list_without_receiver(&self, out: &mut [Word], id: u8) -> usize {
        let mut kept = 0;
        for (word, receiver) in self.words[self.first.into()..].iter().zip(&self.receivers) {
            out[kept] = *word;
            kept += usize::from(*receiver != id);
        }
        kept
    }

    /// Inserts `sent` into a sorted list of `count` messages. Returns its new length, and whether a message was added.
    #[inline(always)]
    fn send(&self, count: usize, list: &mut [Word], sent: &[u32]) -> (usize, bool) {
        let rank = |word: Word| if self.is_fifo { self.channels[usize::from(word)] } else { word };
        let mut length = count;
        for word in sent.iter().map(|envelope| *envelope as Word) {
            if self.copies.is_some_and(|copies| list[..length].iter().filter(|other| **other == word).count() >= copies)
            {
                continue;
            }
            // Messages are numbered in the order of their discovery, so new ones tend to belong near the end.
            let mut place = length;
            while place > 0 && rank(list[place - 1]) > rank(word) {
                list[place] = list[place - 1];
                place -= 1;
            }
            list[place] = word;
            length += 1;
        }
        (length, length > count)
    }
}

/// Copies `count` words, and up to a chunk of those behind them.
#[inline(always)]
fn copy(to: &mut [Word], from: &[Word], count: usize) {
    *chunk_mut(to, 0) = *chunk(from, 0);
    let mut done = CHUNK;
    while done < count {
        *chunk_mut(to, done) = *chunk(from, done);
        done += CHUNK;
    }
}

#[inline(always)]
fn chunk(words: &[Word], place: usize) -> &[Word; CHUNK] {
    words[place..].first_chunk().expect("a buffer has a spare chunk")
}

#[inline(always)]
fn chunk_mut(words: &mut [Word], place: usize) -> &mut [Word; CHUNK] {
    words[place..].first_chunk_mut().expect("a buffer has a spare chunk")
}
