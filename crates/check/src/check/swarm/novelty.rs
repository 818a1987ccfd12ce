//! Measures how much of a state is new to a search.
//!
//! Most states only recombine local states that have occurred together before, or differ in messages that have no
//! effect. A bug needs a combination that has not occurred, so the smaller the new combination, the better the state.

use crate::check::hash::{Set, pair};
use crate::check::interned::Interned;
use crate::check::rows::Row;
use crate::check::source::Numbers;
use crate::check::state::Codec;
use crate::system::{Cells, Rules, Standing};

/// What is new about a state. Its *parts* are its processes and its history. A message is *effective* unless its
/// receiver ignores it now.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Novelty {
    Part,
    Pair,
    AllParts,
    /// All parts, with one effective message.
    Message,
    /// All parts, with all effective messages.
    Messages,
    State,
}

impl Novelty {
    /// From the most to the least valuable.
    pub const ALL: [Novelty; 6] =
        [Novelty::Part, Novelty::Pair, Novelty::AllParts, Novelty::Message, Novelty::Messages, Novelty::State];
}

/// Hashes of the features of the states that a search has kept. A collision only makes it skip a state.
pub(super) struct Seen {
    codec: Codec,
    features: [Set<u64>; Novelty::ALL.len()],
    current: Features,
}

/// What the features of one state consist of.
struct Features {
    state: Numbers,
    state_hash: u64,
    parts: Vec<u64>,
    effective: Vec<u64>,
}

impl Seen {
    pub fn new(rules: &Rules) -> Self {
        let current = Features { state: Numbers::blank(), state_hash: 0, parts: Vec::new(), effective: Vec::new() };
        Seen { codec: Codec::new(rules), features: Default::default(), current }
    }

    pub fn contains(&self, row: &Row) -> bool {
        self.features[Novelty::State as usize].contains(&row.hashed(0))
    }

    /// Adds the features of a state if it has this novelty, and returns whether it has.
    pub fn add_if_novel(&mut self, row: &Row, novelty: Novelty, cells: &mut Interned<'_>) -> bool {
        let Seen { codec, features, current } = self;
        current.read(codec, row);
        let needs_messages = matches!(novelty, Novelty::Message | Novelty::Messages);
        if needs_messages {
            current.read_messages(cells);
        }
        if !current.any(novelty, |feature| !features[novelty as usize].contains(&feature)) {
            return false;
        }
        if !needs_messages {
            current.read_messages(cells);
        }
        // The caller has taken the states with a greater novelty already.
        for novelty in Novelty::ALL.into_iter().filter(|other| *other >= novelty) {
            current.any(novelty, |feature| {
                features[novelty as usize].insert(feature);
                false
            });
        }
        true
    }
}

impl Features {
    fn read(&mut self, codec: &Codec, row: &Row) {
        codec.decode(row, &mut self.state);
        self.state_hash = row.hashed(0);
        let parts = self.state.processes.iter().chain([&self.state.history]);
        self.parts.clear();
        self.parts.extend((1..).zip(parts).map(|(place, part)| pair(0, place << u32::BITS | u64::from(*part))));
    }

    fn read_messages(&mut self, cells: &mut Interned<'_>) {
        self.effective.clear();
        for message in &self.state.network {
            let (_, to) = cells.ends(message);
            let Some(receiver) = self.state.processes.get(to) else { continue };
            let is_ignored = cells.surely_ignores(receiver, message)
                || cells.standing(receiver) == Standing::Up && cells.notice(to, receiver, message).is_none();
            if !is_ignored {
                self.effective.push(u64::from(*message));
            }
        }
    }

    /// Returns whether a feature of this kind passes `test`.
    fn any(&self, novelty: Novelty, mut test: impl FnMut(u64) -> bool) -> bool {
        let parts = &self.parts;
        let all_parts = || parts.iter().fold(0, |all, part| pair(all, *part));
        match novelty {
            Novelty::Part => parts.iter().any(|part| test(*part)),
            Novelty::Pair => (0..parts.len()).any(|last| parts[..last].iter().any(|it| test(pair(*it, parts[last])))),
            Novelty::AllParts => test(all_parts()),
            Novelty::Message => {
                let all = all_parts();
                self.effective.iter().any(|message| test(pair(all, *message)))
            }
            Novelty::Messages => test(self.effective.iter().fold(all_parts(), |all, message| pair(all, *message))),
            Novelty::State => test(self.state_hash),
        }
    }
}
