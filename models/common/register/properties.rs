//! Properties that several registers share, besides those of the problem.

use super::{JudgeOfRegisters, Operations, Value};
use stateright::actor::Id;
use std::collections::{BTreeMap, HashMap};
use std::sync::RwLock;
use synod::consistency::{Answer, Call, Operation};
use synod::event::Module;
use synod::system::{Processes, System, history};

/// The name of the property that [`ending_eventually`] adds.
pub const EVENTUALLY: &str = "termination (liveness)";

/// Adds termination as a liveness property: in every fair run, all pending operations complete.
pub fn ending_eventually<A: Module, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    let idle = |operations: &Operations<J>| operations.judge.is_idle();
    system.leads_to(EVENTUALLY, history(move |operations| !idle(operations)), history(idle))
}

/// Replaces a workload's termination in quiescent states with termination in fair runs, which also excludes livelocks.
pub fn live<A: Module, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    ending_eventually(system.without_property("termination"))
}

/// Adds the invariant that the history allows each of `results`: the values that a read could return if it began and
/// completed in the current state.
///
/// This detects a stale replica or cache in the step that makes it readable. The system needs no further reader, which
/// would multiply its states.
pub fn new_reads<A: Module, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    results: impl Fn(Processes<'_, A>) -> Vec<Option<Value>> + Send + Sync + 'static,
) -> System<A, Operations<J>> {
    // A system has far fewer histories than states, and extending one is expensive.
    let cache = RwLock::new(HashMap::new());
    system.always("a new read would be consistent").everything(move |view| {
        let results = results(view.processes);
        let verdict = |known: &BTreeMap<Option<Value>, bool>| {
            results.iter().try_fold(true, |all, result| Some(all && *known.get(result)?))
        };
        let cached = cache.read().expect("no thread panics with the lock").get(view.history).and_then(verdict);
        cached.unwrap_or_else(|| {
            let verdicts = may_read(view.history, &results);
            let mut cache = cache.write().expect("no thread panics with the lock");
            // The histories of a soak system do not repeat.
            if cache.len() >= HISTORIES_MAX {
                cache.clear();
            }
            cache.entry(view.history.clone()).or_default().extend(&verdicts);
            verdict(&verdicts) == Some(true)
        })
    })
}

const HISTORIES_MAX: usize = 1 << 14;

/// Returns, for each result, whether a read that begins now may return it.
fn may_read<J: JudgeOfRegisters>(history: &Operations<J>, results: &[Option<Value>]) -> BTreeMap<Option<Value>, bool> {
    let (call, mut reading) = (Call { process: Id::from(usize::from(u8::MAX)), number: 1 }, history.judge.clone());
    reading.call(call, Operation::Read);
    let mut verdicts = BTreeMap::new();
    for result in results {
        verdicts.entry(*result).or_insert_with(|| {
            let mut checker = reading.clone();
            checker.answer(call, Answer::Value(*result));
            checker.is_satisfied() && result.is_none_or(|value| history.writes.contains(&value))
        });
    }
    verdicts
}
