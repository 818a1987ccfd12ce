//! The safety properties of registers, on long histories.

use super::Consistency;
use std::collections::{HashMap, HashSet};
use std::fmt::Debug;
use std::hash::Hash;
use synod::consistency::recorded::{Access, Judgement, Outcome, Recorder};
use synod::consistency::{Answer, Call, HistoryChecker, Operation, Regular, Safe, linearizable};
use synod::register::{Indication, Request};
use synod::runtime::replay::Observed;
use synod_testkit::replay::{self, Entry, OracleError, require};

/// Checks the consistency of a register, that each response matches a pending request, and that a read returns only
/// values that were written (no creation). Values need not be distinct.
///
/// An operation that a crash interrupts may take effect at any later time, or never. The result is
/// [undecided](OracleError::Undecided) if the writes to a safe or regular register overlap, or if the search for a
/// linearization reaches its [limit](synod::consistency::recorded::CONFIGURATIONS).
#[derive(Clone, Copy, Debug)]
pub struct Oracle {
    consistency: Consistency,
    allows_creation: bool,
}

impl Oracle {
    /// Creates an oracle for this guarantee.
    pub fn new(consistency: Consistency) -> Self {
        Oracle { consistency, allows_creation: false }
    }

    /// Omits no creation, for a safe register whose reads may return anything during a write.
    pub fn allowing_creation(self) -> Self {
        Oracle { allows_creation: true, ..self }
    }
}

type Event<V> = Entry<Request<V>, Indication<V>>;

/// An event, with operations identified by the index of their request, and values by their first occurrence.
enum Step {
    Call(usize, Operation<usize>),
    Return(usize, Answer<usize>),
    Crash,
}

impl<V: Eq + Hash + Debug> replay::Oracle<Request<V>, Indication<V>> for Oracle {
    fn check(&self, history: &[Event<V>]) -> Result<(), OracleError> {
        let steps = self.steps(history)?;
        match self.consistency {
            Consistency::Safe => check_with(Safe::default(), "safeness", &steps),
            Consistency::Regular => check_with(Regular::default(), "regularity", &steps),
            Consistency::Atomic => check_atomicity(&steps),
        }
    }
}

impl Oracle {
    /// Pairs responses with requests, and leaves out the rejected operations, which must have no effect.
    fn steps<'h, V: Eq + Hash + Debug>(
        &self,
        history: &'h [Event<V>],
    ) -> Result<Vec<(Step, &'h Event<V>)>, OracleError> {
        let (mut values, mut written) = (HashMap::new(), HashSet::new());
        let mut index_of = |value: &'h V| {
            let next = values.len();
            *values.entry(value).or_insert(next)
        };
        let (mut steps, mut pending, mut rejected) = (Vec::new(), HashMap::new(), HashSet::new());
        for (index, entry) in history.iter().enumerate() {
            let step = match &entry.event {
                Observed::Request(request) => {
                    let value = if let Request::Write { value, .. } = request { Some(index_of(value)) } else { None };
                    if pending.insert((entry.node, request.number()), (index, value.is_some())).is_some() {
                        let (node, number) = (entry.node, request.number());
                        return Err(OracleError::Undecided(format!("node {node} has two pending requests {number}")));
                    }
                    written.extend(value);
                    Step::Call(index, value.map_or(Operation::Read, Operation::Write))
                }
                Observed::Indication(response) => match (response, pending.remove(&(entry.node, response.number()))) {
                    (Indication::Refused { .. }, Some((call, _))) => {
                        rejected.insert(call);
                        continue;
                    }
                    (Indication::Written { .. }, Some((call, true))) => Step::Return(call, Answer::Written),
                    (Indication::Value { value, .. }, Some((call, false))) => {
                        let value = value.as_ref().map(&mut index_of);
                        let is_written = value.is_none_or(|value| written.contains(&value));
                        require(is_written || self.allows_creation, "no creation", entry)?;
                        Step::Return(call, Answer::Value(value))
                    }
                    _ => return Err(OracleError::violated("no response without a request", entry)),
                },
                _ => {
                    pending.retain(|(node, _), _| *node != entry.node);
                    Step::Crash
                }
            };
            steps.push((step, entry));
        }
        steps.retain(|(step, _)| !matches!(step, Step::Call(call, _) if rejected.contains(call)));
        Ok(steps)
    }
}

/// Checks a single-writer register incrementally.
fn check_with<V: Debug>(
    mut checker: impl HistoryChecker<Operation = Operation<usize>, Answer = Answer<usize>>,
    property: &str,
    steps: &[(Step, &Event<V>)],
) -> Result<(), OracleError> {
    let mut writer = None;
    for (step, entry) in steps {
        let process = entry.node.into();
        let call = |index: &usize| Call { process, number: *index as u64 };
        match step {
            Step::Call(index, operation) => {
                if *operation != Operation::Read && writer.replace(process).is_some() {
                    let why = format!("{property} needs a single writer, but writes overlap at event {}", entry.at);
                    return Err(OracleError::Undecided(why));
                }
                checker.call(call(index), operation.clone());
            }
            Step::Return(index, answer) => {
                writer.take_if(|_| *answer == Answer::Written);
                checker.answer(call(index), answer.clone());
                require(checker.is_satisfied(), property, entry)?;
            }
            Step::Crash => {
                writer.take_if(|writer| *writer == process);
                checker.crash(process);
            }
        }
    }
    Ok(())
}

/// Unlike a [`HistoryChecker`], the checker of recorded histories stays fast when crashes have left many writes
/// pending.
fn check_atomicity<V: Debug>(steps: &[(Step, &Event<V>)]) -> Result<(), OracleError> {
    let (mut recorder, mut tickets) = (Recorder::<(), usize>::default(), HashMap::new());
    // The last event of each operation, in the order of the records.
    let mut events = Vec::new();
    for (step, entry) in steps {
        match step {
            Step::Call(index, operation) => {
                let access = if let Operation::Write(value) = operation { Access::Write(*value) } else { Access::Read };
                tickets.insert(*index, (recorder.call(*index as u64, (), access), events.len()));
                events.push(*entry);
            }
            Step::Return(index, answer) => {
                let (ticket, record) = tickets.remove(index).expect("a response follows its request");
                let outcome = match answer {
                    Answer::Written => Outcome::Done { version: None },
                    Answer::Value(None) => Outcome::Nothing,
                    Answer::Value(Some(value)) => Outcome::Found { value: *value, version: None },
                };
                recorder.answer(ticket, outcome);
                events[record] = entry;
            }
            Step::Crash => {}
        }
    }
    match linearizable(&recorder.records()) {
        Ok(Judgement::Linearizable) => Ok(()),
        Ok(Judgement::Violated(violation)) => Err(OracleError::violated("atomicity", events[violation.until])),
        Ok(_) => Err(OracleError::Undecided("the search for a linearization has reached its limit".to_string())),
        Err(error) => Err(OracleError::Undecided(error.to_string())),
    }
}
