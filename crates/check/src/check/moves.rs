//! A cache of moves: enabled steps, each with its effect on a row.
//!
//! If timing is asynchronous, steps are local. Whether a step is enabled, and what it does, depends on one process, at
//! most one deliverable message, and the *context*: the faults so far, and which processes are up.
//! The rules are therefore asked once for each such combination. They perform the step on a state without any other
//! message, and the difference that it makes is the move. So this module defines no step and no fault of its own.

use super::hash::Map;
use super::interned::Interned;
use super::memo::Memo;
use super::rows::Word;
use super::source::{NOTHING_SEEN, NumberedStep, Numbers};
use super::state::{Codec, LARGE, SpentWords};
use crate::system::{Cells, Duty, Enabled, Rules, Standing, Step};
use std::ops::Range;

/// The number of bits for a message in a key. A row cannot hold a larger set.
const MESSAGE_BITS: u32 = 18;

/// Greater than the ID of every process.
pub(super) const UNCONFINED: u8 = u8::MAX;

/// The effect of a step on a row.
pub(super) struct Move {
    pub step: NumberedStep,
    /// The process that takes the step, with its next number.
    pub process: Option<(u8, Word)>,
    /// The observations.
    pub seen: u32,
    /// The last history that the move was applied to, and the next one. Successive states often share their history.
    histories: (Word, Word),
    /// The faults after the step.
    pub spent: SpentWords,
    /// Whether one copy of the step's message leaves the network.
    pub takes: bool,
    /// Whether the process stops receiving, so that all messages to it leave the network.
    pub discards: bool,
    /// Whether the step changes a state, whatever its history and its other messages are.
    pub changes: bool,
    /// The processes, as bits, whose messages may be dead after the step although they were not before.
    pub affected: u64,
    pub is_due: bool,
    pub is_fault: bool,
    /// The process to which the step is [confined](Rules::confined_to), or [`UNCONFINED`].
    pub confined_to: u8,
    /// The message that the step receives or loses, and the messages that it sends, as bits modulo 64.
    message_bit: u64,
    sent_bits: u64,
    /// Whether the step needs the general code, as for a number of several words. The other fields are then invalid.
    needs_general: bool,
    sent: Range<u32>,
}

impl Move {
    /// Returns `true` if this move changes the state, belongs to a lower process than the confined move `last`, and
    /// could have come before it. That does not consider the history.
    #[inline(always)]
    pub fn can_precede(&self, last: &Move) -> bool {
        let shared = self.message_bit & last.sent_bits | last.message_bit & self.sent_bits;
        self.changes & (self.confined_to < last.confined_to) & (shared == 0)
    }
}

/// The owner of a group of moves.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    /// A message in flight, which may be delivered, lost or omitted.
    Message(u32),
    /// A message that a Byzantine process may send.
    Lie(u32),
    /// A process, which may act, crash or turn Byzantine.
    Process(usize),
    /// The network, which may partition or heal.
    Network,
}

/// The faults so far and the status of each process, with facts derived from them.
#[derive(Clone, Copy)]
pub(super) struct Context {
    number: u32,
    /// Whether a message has no step unless its receiver is up and reacts to it.
    pub only_reactions: bool,
}

/// One thread's cache of moves.
pub(super) struct Moves<'a> {
    rules: &'a Rules,
    /// Whether a delivery that only consumes an ignored message is a step.
    consumes: bool,
    codec: Codec,
    contexts: Map<(SpentWords, u128), Context>,
    /// The latest context. Successive states often share it.
    latest: Option<((SpentWords, u128), Context)>,
    /// The indices of the moves, by context, owner and process.
    groups: Memo<(u32, u32)>,
    all: Vec<Move>,
    sent: Vec<u32>,
    /// The current state and its steps. They are computed only if a group is missing.
    state: Numbers,
    steps: Vec<Enabled<Interned<'a>>>,
    is_surveyed: bool,
    next: Numbers,
}

impl<'a> Moves<'a> {
    pub fn new(rules: &'a Rules, consumes: bool) -> Self {
        Moves {
            rules,
            consumes,
            codec: Codec::new(rules),
            contexts: Map::default(),
            latest: None,
            groups: Memo::new(),
            all: Vec::new(),
            sent: Vec::new(),
            state: Numbers::blank(),
            steps: Vec::new(),
            is_surveyed: false,
            next: Numbers::blank(),
        }
    }

    /// Makes `row` the current state and returns its context. `standings` must identify the standing of each process.
    #[inline]
    pub fn enter(&mut self, row: &[Word], spent: SpentWords, standings: u128) -> Context {
        self.is_surveyed = false;
        let key = (spent, standings);
        if let Some((_, context)) = self.latest.filter(|(latest, _)| *latest == key) {
            return context;
        }
        let number = self.contexts.len() as u32;
        let context = *self.contexts.entry(key).or_insert_with(|| {
            assert!(number >> (u64::BITS - 2 - Word::BITS - MESSAGE_BITS) == 0, "too many combinations of faults");
            self.codec.decode(row, &mut self.state);
            Context { number, only_reactions: !self.consumes && self.rules.only_reactions_are_steps(&self.state.spent) }
        });
        self.latest = Some((key, context));
        context
    }

    /// Returns whether a message can own moves.
    pub fn admits(envelope: u32) -> bool {
        envelope >> MESSAGE_BITS == 0
    }

    /// Returns the indices of the moves of `owner` in the current state, whose row is `row`. `process` is the number of
    /// the owner or of its receiver, or zero if there is none.
    #[inline(always)]
    pub fn of(
        &mut self,
        cells: &mut Interned<'a>,
        row: &[Word],
        context: Context,
        owner: Owner,
        process: Word,
    ) -> Range<u32> {
        let (kind, which) = match owner {
            Owner::Message(envelope) => (0, envelope),
            Owner::Lie(envelope) => (1, envelope),
            Owner::Process(id) => (2, id as u32),
            Owner::Network => (3, 0),
        };
        let key = (u64::from(context.number) << 2 | kind) << Word::BITS | u64::from(process);
        let key = key << MESSAGE_BITS | u64::from(which);
        let (begin, end) = self.groups.get(key).unwrap_or_else(|| self.learn_group(cells, row, owner, key));
        begin..end
    }

    #[inline]
    pub fn get(&self, index: u32) -> &Move {
        &self.all[index as usize]
    }

    /// Returns the history after a move, or `None` if the observer panics or the step needs the general code.
    #[inline(always)]
    pub fn history_after(&mut self, cells: &mut Interned<'a>, index: u32, history: Word) -> Option<Word> {
        let Move { seen, histories, needs_general, .. } = &mut self.all[index as usize];
        // Without observations the history stays, and the cache is asked for `LARGE`, which it has from the start.
        let is_silent = *seen == NOTHING_SEEN;
        if (histories.0 != if is_silent { LARGE } else { history }) | *needs_general {
            let next =
                cells.history_after(history.into(), *seen).filter(|next| *next < LARGE.into() && !*needs_general)?;
            *histories = (history, next as Word);
        }
        Some(if is_silent { history } else { histories.1 })
    }

    /// Returns the messages that a move adds to the network, in order.
    #[inline]
    pub fn sent(&self, of: &Move) -> &[u32] {
        &self.sent[of.sent.start as usize..of.sent.end as usize]
    }

    #[cold]
    fn learn_group(&mut self, cells: &mut Interned<'a>, row: &[Word], owner: Owner, key: u64) -> (u32, u32) {
        let mut steps = std::mem::take(&mut self.steps);
        if !std::mem::replace(&mut self.is_surveyed, true) {
            self.codec.decode(row, &mut self.state);
            steps.clear();
            self.rules.enabled(cells, &self.state, &mut steps);
        }
        let begin = self.all.len();
        for enabled in steps.iter().filter(|enabled| Owner::of(&enabled.step) == owner) {
            // A Byzantine message may be listed twice. The caller then asks for its group twice.
            let is_repeated = || self.all[begin..].iter().any(|known| known.step == enabled.step);
            if !(matches!(owner, Owner::Lie(_)) && is_repeated()) {
                let learned = self.learn(cells, owner, enabled);
                self.all.push(learned);
            }
        }
        self.steps = steps;
        let group = (index(begin), index(self.all.len()));
        self.groups.insert(key, group);
        group
    }

    /// Performs a step on the current state without the messages that the step does not need.
    fn learn(&mut self, cells: &mut Interned<'a>, owner: Owner, enabled: &Enabled<Interned<'a>>) -> Move {
        let Moves { rules, state, next, .. } = self;
        let message = if let Owner::Message(envelope) = owner { Some(envelope) } else { None };
        next.clone_from_state(state);
        next.network.clear();
        next.network.extend(message);
        // Whether a sent message is dead depends on its receiver, which is no part of a move.
        let dead = cells.dead.take();
        rules.perform_enabled(cells, next, enabled);
        let drops = dead.as_ref().is_some_and(|dead| dead.drops_after(&next.spent));
        cells.dead = dead;
        // The history is no part of a move: it follows from the observations.
        next.spent.observer_panicked = false;
        let stays = next.network.iter().position(|other| Some(*other) == message);
        let takes = message.is_some() && stays.map(|place| next.network.remove(place)).is_none();
        // A process that sends itself the message again moves it to the end of its channel.
        let is_requeued =
            rules.network.is_fifo() && stays.is_some() && !matches!(enabled.step, Step::Deliver { kept: true, .. });
        let begin = index(self.sent.len());
        self.sent.extend(&next.network);

        let reaction = enabled.reaction.or_else(|| rules.reaction(cells, state, &enabled.step));
        let id = reaction.map(|_| match owner {
            Owner::Message(envelope) | Owner::Lie(envelope) => cells.ends(&envelope).1,
            Owner::Process(id) => id,
            Owner::Network => unreachable!("no process reacts to a partition"),
        });
        let affected = if !drops {
            0
        } else if enabled.step.is_fault() || cells.is_symmetric() {
            // A fault may use up the budget for which dead messages were kept. And if a symmetry is false, which is
            // tested later, a renaming may have made any message dead.
            u64::MAX
        } else {
            let receivers = next.network.iter().map(|message| cells.ends(message).1);
            receivers.chain(id).fold(0, |bits, id| bits | 1_u64.unbounded_shl(id as u32))
        };
        let is_set = rules.network.is_set();
        let has_left =
            |id: usize| matches!(cells.standing(&next.processes[id]), Standing::Stopped | Standing::Byzantine);
        let is_wide = |number: &u32| *number >= u32::from(LARGE);
        let bits = |messages: &[u32]| messages.iter().fold(0, |bits, message| bits | 1 << (message % u64::BITS));
        Move {
            step: enabled.step.clone(),
            process: id.map(|id| (id as u8, next.processes[id] as Word)),
            discards: !is_set && id.is_some_and(has_left),
            seen: reaction.map_or(NOTHING_SEEN, |(reaction, which)| cells.seen(reaction, which)),
            histories: (LARGE, LARGE),
            spent: SpentWords::of(&next.spent),
            takes,
            changes: takes || next.processes != state.processes || next.spent != state.spent,
            affected,
            is_due: enabled.duty == Duty::Due,
            is_fault: enabled.step.is_fault(),
            confined_to: rules
                .confined_to(cells, state, &enabled.step, &next.network)
                .map_or(UNCONFINED, |id| id as u8),
            message_bit: bits(message.as_slice()),
            sent_bits: bits(&next.network),
            needs_general: is_requeued
                || next.processes.iter().any(is_wide)
                || (!is_set && next.network.iter().any(is_wide)),
            sent: begin..index(self.sent.len()),
        }
    }
}

impl Owner {
    fn of(step: &NumberedStep) -> Owner {
        match step {
            Step::Deliver { envelope, .. } | Step::Lose(envelope) | Step::Omit(envelope) => Owner::Message(*envelope),
            Step::Lie { envelope, .. } => Owner::Lie(*envelope),
            Step::Act { process, .. } | Step::Crash(process, _) | Step::Corrupt(process) => {
                Owner::Process(usize::from(*process))
            }
            Step::Cut(_) | Step::Heal | Step::Stabilise | Step::Tick => Owner::Network,
        }
    }
}

fn index(length: usize) -> u32 {
    u32::try_from(length).expect("a system must have fewer than 2^32 distinct local steps")
}
