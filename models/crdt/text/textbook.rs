//! A text that chooses positions as the source does, for the lesson on interleaving.

use std::fmt;
use synod::crdt::text::{Run, Text, Update, between};
use synod::crdt::{Crdt, Dot, Refusal, Splice};

/// A text in which each letter takes a new fraction between its neighbors, and never continues a run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub(super) struct Textbook(Text);

impl Crdt for Textbook {
    type Edit = Splice;
    type Update = Update;
    type Change = Splice;

    /// Every edit must insert one letter, so that each letter is a run.
    fn prepare(&self, dot: Dot, splice: Splice) -> Result<Update, Refusal> {
        let letters = Vec::<Run>::from(self.0.clone());
        let (before, after) = letters.split_at(splice.within(letters.len())?.start);
        let [left, right] = [before.last(), after.first()].map(|letter| letter.map(|letter| &letter.first));
        let first = between(left, right, dot, u64::MAX, 1 << 24);
        Ok(Update { deleted: Vec::new(), inserted: Some(Run { first, text: splice.insert }) })
    }

    fn apply(&mut self, dot: Dot, update: Update) -> Vec<Splice> {
        self.0.apply(dot, update)
    }
}

/// The Explorer draws it like any text.
impl fmt::Debug for Textbook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
