//! Conformance to `Histories.tla`, the abstract specification of registers and snapshot objects.

use super::{Consistency, RegisterActor, Value, numbered};
use stateright::actor::Id;
use synod::consistency::Operation;
use synod::event::Module;
use synod::register::{Indication, Request};
use synod::system::{Observation, Script, System};
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::State;

/// The source of `Histories.tla`.
pub const SOURCE: &str = include_str!("../../tla/Histories.tla");

/// The operations of a run, in invocation order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct History(Vec<Called>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Called {
    process: Id,
    /// The 1-based cell and the value written, or `None` for a read.
    write: Option<(usize, Value)>,
    /// The 1-based indices of the operations that completed before this invocation.
    after: Vec<usize>,
    /// The cell values in the response, or `None` while the operation is pending.
    found: Option<Vec<Option<Value>>>,
}

impl History {
    /// Records the invocation of a read, or of a write to a cell. Cells are numbered from 1.
    pub fn call(&mut self, process: Id, write: Option<(usize, Value)>) {
        let after = (1..).zip(&self.0).filter(|(_, called)| called.found.is_some()).map(|(place, _)| place).collect();
        self.0.push(Called { process, write, after, found: None });
    }

    /// Records the response to the last operation of `process`. For a write, `found` is empty.
    pub fn answer(&mut self, process: Id, found: Vec<Option<Value>>) {
        self.0.iter_mut().rfind(|called| called.process == process).expect("an answer has a call").found = Some(found);
    }

    /// Returns `true` if a write of `value` was requested.
    pub fn has_write(&self, value: Value) -> bool {
        self.0.iter().any(|called| called.write.is_some_and(|(_, written)| written == value))
    }

    /// Returns the state of `Histories.tla`, whose only variable is `history`.
    pub fn state(&self) -> State {
        let operation = |called: &Called| {
            let (cell, value) = called.write.unwrap_or_default();
            record([
                ("process", process(called.process)),
                ("cell", number(cell)),
                ("value", number(value)),
                ("after", set(called.after.iter().copied().map(number))),
                ("open", tla_eval::Value::Bool(called.found.is_none())),
                ("found", tuple(called.found.iter().flatten().map(|cell| number(cell.unwrap_or(0))))),
            ])
        };
        variables([("history", tuple(self.0.iter().map(operation)))])
    }
}

/// Creates a conformance check in which process `p` of `system` runs the operations in `scripts[p]`, in sequence.
/// `system` must have no scripts yet.
///
/// The specification has no step for a rejected request, and none for a new request after one that a crash interrupted.
///
/// # Panics
///
/// Panics if a script writes 0, which is the initial value in the specification.
pub fn conformance<A: RegisterActor>(
    consistency: Consistency,
    system: System<A>,
    scripts: &[&[Operation<Value>]],
) -> Conformance {
    let operations = scripts.concat();
    assert!(!operations.contains(&Operation::Write(0)), "a script writes 0: values must be at least 1");
    let written = |operation: &Operation<Value>| if let Operation::Write(value) = operation { *value } else { 0 };
    let values = operations.iter().map(written).max().unwrap_or_default();
    conformance_of(consistency, values, observed(system, scripts))
}

/// Makes the processes of `system` run `scripts`, and records their history.
pub fn observed<A: RegisterActor>(system: System<A>, scripts: &[&[Operation<Value>]]) -> System<A, History> {
    let system = (0..).zip(scripts).fold(system, |system, (process, script)| {
        system.script(process, Script::in_turn(numbered(script), Request::is_answered_by))
    });
    system.observing(History::default(), |history, seen| match *seen {
        Observation::Request { process, request: Request::Read { .. } } => history.call(process, None),
        Observation::Request { process, request: Request::Write { value, .. } } => {
            history.call(process, Some((1, value)))
        }
        Observation::Indication { process, indication: Indication::Value { value, .. } } => {
            history.answer(process, vec![value])
        }
        Observation::Indication { process, indication: Indication::Written { .. } } => {
            history.answer(process, Vec::new())
        }
        _ => {}
    })
}

/// Creates a conformance check for a system that records its own [`History`], and writes values from 1 to `values`. For
/// a snapshot object, set the constant `Cells`.
pub fn conformance_of<A: Module>(consistency: Consistency, values: Value, system: System<A, History>) -> Conformance {
    let (run, promise) = match consistency {
        Consistency::Safe => ("MCHistoriesSafe", "safe"),
        Consistency::Regular => ("MCHistoriesRegular", "regular"),
        Consistency::Atomic => ("MCHistoriesAtomic", "atomic"),
    };
    let processes = system.process_count();
    Conformance::from_modules("Histories", &[("Histories", SOURCE)], system, |view| view.history.state())
        .named(run)
        .constant("N", number(processes))
        .constant("Writers", set((0..processes).map(number)))
        .constant("Cells", number(1))
        .constant("Values", number(values))
        .constant("Promise", string(promise))
        .constant("Operations", number(u8::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::register::RegisterChecker;
    use synod::consistency::{Answer, Call, Linearizable, Register, Regular, Safe};
    use tla_eval::{Evaluator, Spec};

    /// Compares a checker with a predicate on all histories of three processes, up to a number of further events.
    /// Returns the number of histories that both reject.
    fn compare(judge: &impl RegisterChecker, holds: &dyn Fn(&History) -> bool, history: &History, events: u8) -> u64 {
        assert_eq!(judge.is_satisfied(), holds(history), "{history:?}");
        if events == 0 || !judge.is_satisfied() {
            return u64::from(!judge.is_satisfied());
        }
        let mut refused = 0;
        for process in synod::event::processes(3) {
            for value in [None, Some(1), Some(2)] {
                let open = history.0.iter().find(|called| called.process == process && called.found.is_none());
                let (call, mut judge, mut history) = (Call { process, number: 0 }, judge.clone(), history.clone());
                match open.map(|called| called.write) {
                    None if value.is_none() || process == Id::from(0) => {
                        judge.call(call, value.map_or(Operation::Read, Operation::Write));
                        history.call(process, value.map(|value| (1, value)));
                    }
                    Some(None) => {
                        judge.answer(call, Answer::Value(value));
                        history.answer(process, vec![value]);
                    }
                    Some(Some(_)) if value.is_none() => {
                        judge.answer(call, Answer::Written);
                        history.answer(process, Vec::new());
                    }
                    _ => continue,
                }
                refused += compare(&judge, holds, &history, events - 1);
            }
        }
        refused
    }

    #[test]
    fn the_checkers_agree_with_the_specification_on_all_histories_of_six_events() {
        let spec = Spec::parse(SOURCE).unwrap();
        // The predicates read no constant but the number of cells.
        let constants = ["N", "Writers", "Cells", "Values", "Operations", "Promise"].map(|name| (name, number(1)));
        let evaluator = &Evaluator::new(&spec, variables(constants)).unwrap();
        let holds = |name| move |history: &History| evaluator.holds_at(name, &history.state()).unwrap();
        let empty = History::default();
        assert!(compare(&Linearizable::new(Register(None)), &holds("IsAtomic"), &empty, 6) > 0);
        assert!(compare(&Regular::default(), &holds("IsRegular"), &empty, 6) > 0);
        assert!(compare(&Safe::default(), &holds("IsSafe"), &empty, 6) > 0);
    }
}
