//! Evaluates conditions on interned states, and caches the results.

use super::conditions::{Conditions, decides};
use super::conjuncts::Conjuncts;
use super::rows::Row;
use super::source::{Evaluator, Numbers, Source};
use super::state::write_all;
use super::validate::Validator;
use super::verdicts::Verdicts;
use super::visited::Visited;
use crate::system::Reads;
use std::ops::Range;

/// Evaluates one condition, and caches each verdict by the parts of the state that the condition reads.
pub(super) struct Judge<'a> {
    memories: Vec<Memory>,
    /// The verdicts of the conditions that read the processes.
    by_processes: Verdicts,
    /// For each history, the [flags](Memory::flags) of its verdicts.
    history_flags: Vec<u32>,
    properties: usize,
    /// The bits of the first conditions that are [ignored](Judge::ignore).
    ignored_flags: u32,
    conjuncts: Vec<Conjuncts>,
    source: &'a dyn Source,
    evaluator: Evaluator<'a>,
}

struct Memory {
    reads: Reads,
    validator: Option<Validator>,
    /// For a false and a true verdict: the property's bit if that verdict decides nothing, or else zero. One lookup of
    /// these flags replaces one for each property.
    flags: [u32; 2],
    /// For a conjunction: the index of its cache, and its index there.
    conjunction: Option<(usize, usize)>,
    /// For an invariant that is a conjunction only where its premise holds: the index of that premise.
    premise: Option<usize>,
    /// The verdict for each history, by its number.
    histories: Vec<Option<bool>>,
    /// The messages for which the condition is false, and those for which it is true; created on first use.
    parts: Option<Box<[Visited; 2]>>,
    /// The last verdict: the next one is likely to be the same.
    last: bool,
    /// A buffer for a row.
    row: Row,
}

/// The indices of some properties, in ascending order: bits for the first ones, and all others.
pub(super) struct Unchecked(u32, Range<usize>);

impl Iterator for Unchecked {
    type Item = usize;

    #[inline]
    fn next(&mut self) -> Option<usize> {
        if self.0 == 0 {
            return self.1.next();
        }
        let index = self.0.trailing_zeros();
        self.0 &= self.0 - 1;
        Some(index as usize)
    }
}

impl<'a> Judge<'a> {
    pub fn new(source: &'a dyn Source, conditions: &Conditions) -> Self {
        let processes = source.rules().processes;
        let memory = |(index, reads): (usize, &Reads)| Memory {
            reads: *reads,
            validator: Validator::new(conditions, index, processes),
            flags: [false, true].map(|verdict| {
                let passes = conditions.properties.get(index).is_some_and(|kind| !decides(*kind, verdict));
                u32::from(passes && !conditions.merely_declared).unbounded_shl(index as u32)
            }),
            conjunction: None,
            premise: None,
            histories: Vec::new(),
            parts: None,
            last: true,
            row: Row::default(),
        };
        let mut memories: Vec<_> = conditions.reads.iter().enumerate().map(memory).collect();
        let (mut conjuncts, premises) = (Vec::<Conjuncts>::new(), conditions.to_be_met());
        for &(index, each) in &conditions.conjunctions {
            let memory = &mut memories[index];
            while memory.conjunction.is_none() {
                memory.conjunction = (0..).zip(&mut conjuncts).find_map(|(at, cache)| Some((at, cache.add(each)?)));
                conjuncts.extend(memory.conjunction.is_none().then(|| Conjuncts::new(each)));
            }
            memory.premise = premises.iter().find(|(property, _)| *property == index).map(|(_, premise)| *premise);
        }
        Judge {
            memories,
            by_processes: Verdicts::new(processes, conditions.reads.len()),
            history_flags: Vec::new(),
            properties: conditions.properties.len(),
            ignored_flags: 0,
            conjuncts,
            source,
            evaluator: source.evaluator(),
        }
    }

    /// Lets these conditions hold from now on, without evaluating them.
    pub fn ignore(&mut self, conditions: Vec<usize>) {
        for condition in &conditions {
            self.ignored_flags |= 1_u32.unbounded_shl(*condition as u32);
        }
        if !conditions.is_empty() {
            let mut evaluator = self.source.evaluator();
            self.evaluator = Box::new(move |condition, reads, state| match conditions.contains(&condition) {
                true => Ok(true),
                false => evaluator(condition, reads, state),
            });
        }
    }

    /// Returns the properties that a state with these processes and this history may decide, or in which it may panic.
    #[inline]
    pub fn unchecked<N: Copy + Into<u32>>(&mut self, processes: &[N], history: N) -> Unchecked {
        let passed = self.by_processes.flags(processes) | self.history_flags.get(history.into() as usize).unwrap_or(&0);
        let passed = passed | self.ignored_flags;
        Unchecked(!(passed | u32::MAX.unbounded_shl(self.properties as u32)), u32::BITS as usize..self.properties)
    }

    /// Returns the remembered verdict on the states with these processes and this history, if the condition reads only
    /// one of the two, and that needs no validation.
    #[inline(always)]
    pub fn recalls<N: Copy + Into<u32>>(&mut self, condition: usize, processes: &[N], history: N) -> Option<bool> {
        let memory = &self.memories[condition];
        match memory.reads {
            _ if memory.validator.is_some() => None,
            Reads::History => *memory.histories.get(history.into() as usize)?,
            Reads::Processes => self.by_processes.get(processes, condition),
            Reads::Messages | Reads::Everything => None,
        }
    }

    /// Returns whether the state satisfies the condition with this index.
    ///
    /// # Errors
    ///
    /// The message of the condition's panic.
    #[inline(always)]
    pub fn holds(&mut self, condition: usize, state: &Numbers) -> Result<bool, String> {
        if let Memory { reads: Reads::Everything, conjunction: None, .. } = self.memories[condition] {
            return (self.evaluator)(condition, Reads::Everything, state);
        }
        self.recalls(condition, &state.processes, state.history).map_or_else(|| self.decide(condition, state), Ok)
    }

    fn decide(&mut self, condition: usize, state: &Numbers) -> Result<bool, String> {
        let is_exempt = match self.memories[condition].premise {
            Some(premise) => !self.holds(premise, state)?,
            None => false,
        };
        let memory = &mut self.memories[condition];
        let (reads, conjunction, mut remembered) = (memory.reads, memory.conjunction, true);
        let mut judge = || {
            remembered = false;
            let mut evaluate = || (self.evaluator)(condition, reads, state);
            match conjunction {
                _ if is_exempt => Ok(true),
                Some((cache, index)) => self.conjuncts[cache].hold(index, state, |it| self.source.ends(it), evaluate),
                None => evaluate(),
            }
        };
        let verdict = match memory.reads {
            Reads::History => memory.by_history(state.history, judge).inspect(|verdict| {
                self.history_flags.resize(self.history_flags.len().max(state.history as usize + 1), 0);
                self.history_flags[state.history as usize] |= memory.flags[usize::from(*verdict)];
            }),
            Reads::Processes => match self.by_processes.get(&state.processes, condition) {
                Some(verdict) => Ok(verdict),
                None => judge().inspect(|verdict| {
                    self.by_processes.insert(
                        &state.processes,
                        condition,
                        *verdict,
                        memory.flags[usize::from(*verdict)],
                    );
                }),
            },
            Reads::Messages => memory.by_part(&state.network, judge),
            Reads::Everything => return judge(),
        }?;
        if remembered && let Some(validator) = &mut memory.validator {
            validator.test(state, verdict, || (self.evaluator)(condition, Reads::Everything, state));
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
        let parts = self.parts.get_or_insert_with(|| Box::new([Visited::new(1, 0), Visited::new(1, 0)]));
        write_all(part, &mut self.row);
        let hash = self.row.hashed(0);
        for verdict in [self.last, !self.last] {
            if parts[usize::from(verdict)].find_by(hash, self.row.quads()).is_some() {
                self.last = verdict;
                return Ok(verdict);
            }
        }
        let verdict = judge()?;
        parts[usize::from(verdict)].add(&self.row);
        self.last = verdict;
        Ok(verdict)
    }
}
