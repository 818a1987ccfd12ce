//! Ordering constraints between operations.

use super::Known;
use crate::consistency::Object;

/// Which operations have to come before which: the direct ones of them.
#[derive(Clone, Debug)]
pub(super) struct Precedence {
    /// Those that come after each.
    pub(super) after: Vec<Vec<u32>>,
    /// How many come before each.
    pub(super) before: Vec<u32>,
}

impl Precedence {
    /// No operation has to come before another.
    pub(super) fn none(operations: usize) -> Self {
        Precedence { after: vec![Vec::new(); operations], before: vec![0; operations] }
    }

    pub(super) fn add(&mut self, first: usize, second: usize) {
        self.after[first].push(second as u32);
        self.before[second] += 1;
    }

    /// Has each of some operations that `counts` come before those among them that were called after its answer. They
    /// are given in the order of their calls.
    pub(super) fn add_in_time<O: Object>(
        &mut self,
        history: &[Known<O>],
        among: &[usize],
        counts: impl Fn(&Known<O>) -> bool,
    ) {
        let end = |place: usize| history[place].answered.as_ref().map(|(at, _)| *at);
        let mut ended: Vec<(u64, usize)> = among
            .iter()
            .filter(|place| counts(&history[**place]))
            .filter_map(|place| Some((end(*place)?, *place)))
            .collect();
        ended.sort_unstable();
        let (mut ended, mut last): (_, Vec<(u64, usize)>) = (ended.into_iter().peekable(), Vec::new());
        for place in among {
            let called = history[*place].called;
            while let Some(next) = ended.next_if(|(end, _)| *end < called) {
                // What came before this one comes before all that follow it.
                last.retain(|(end, _)| *end >= history[next.1].called);
                last.push(next);
            }
            last.iter().for_each(|(_, first)| self.add(*first, *place));
        }
    }
}
