//! Evaluates conditions on interned states, and caches the results.

use super::conditions::Conditions;
use super::doubt::Doubt;
use super::rows::{Row, Word};
use super::source::{Numbers, Source};
use super::state::write_all;
use super::visited::Visited;
use crate::system::Reads;

/// Judges states by one condition, and remembers each verdict by the parts of the state that the condition reads.
pub(super) struct Judge {
    memories: Vec<Memory>,
}

struct Memory {
    reads: Reads,
    doubt: Doubt,
    /// The verdict for each history, by its number.
    histories: Vec<Option<bool>>,
    /// The processes or messages for which the condition is false, and those for which it is true.
    parts: [Visited; 2],
    /// The last verdict: the next one is likely to be the same.
    last: bool,
    /// A buffer for a row.
    row: Row,
}

impl Judge {
    pub fn new(conditions: &Conditions) -> Self {
        let memory = |(index, reads): (usize, &Reads)| Memory {
            reads: *reads,
            doubt: Doubt::new(conditions, index),
            histories: Vec::new(),
            parts: [Visited::new(1, 0), Visited::new(1, 0)],
            last: true,
            row: Row::default(),
        };
        Judge { memories: conditions.reads.iter().enumerate().map(memory).collect() }
    }

    /// Returns the remembered verdict on the states with this history: if the condition reads the history alone, and
    /// the verdict is not due for a test.
    pub fn recalls(&mut self, condition: usize, history: Word) -> Option<bool> {
        let memory = &mut self.memories[condition];
        if memory.reads != Reads::History || memory.doubt.is_due() {
            return None;
        }
        let verdict = *memory.histories.get(usize::from(history))?;
        memory.doubt.pass();
        verdict
    }

    /// Returns whether the state satisfies the condition with this index.
    ///
    /// # Errors
    ///
    /// The message of the condition's panic.
    pub fn holds(&mut self, condition: usize, source: &dyn Source, state: &Numbers) -> Result<bool, String> {
        let memory = &mut self.memories[condition];
        let mut remembered = true;
        let judge = || {
            remembered = false;
            source.holds(condition, state)
        };
        let verdict = match memory.reads {
            Reads::History => memory.by_history(state.history, judge),
            Reads::Processes => memory.by_part(&state.processes, judge),
            Reads::Messages => memory.by_part(&state.network, judge),
            Reads::Everything => return source.holds(condition, state),
        }?;
        if remembered {
            memory.doubt.test(verdict, || source.holds(condition, state));
        }
        Ok(verdict)
    }
}

impl Memory {
    fn by_history(&mut self, history: u32, judge: impl FnOnce() -> Result<bool, String>) -> Result<bool, String> {
        let place = history as usize;
        if let Some(Some(verdict)) = self.histories.get(place) {
            return Ok(*verdict);
        }
        let verdict = judge()?;
        if self.histories.len() <= place {
            self.histories.resize(place + 1, None);
        }
        self.histories[place] = Some(verdict);
        Ok(verdict)
    }

    fn by_part(&mut self, part: &[u32], judge: impl FnOnce() -> Result<bool, String>) -> Result<bool, String> {
        self.row.clear();
        write_all(part, &mut self.row);
        let hash = self.row.hashed(0);
        for verdict in [self.last, !self.last] {
            if self.parts[usize::from(verdict)].find_by(hash, self.row.quads()).is_some() {
                self.last = verdict;
                return Ok(verdict);
            }
        }
        let verdict = judge()?;
        self.parts[usize::from(verdict)].add(&self.row);
        self.last = verdict;
        Ok(verdict)
    }
}
