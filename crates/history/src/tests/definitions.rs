//! The models by their definitions: every order of the operations is tried.

use super::super::graph::{Index, Isolation, Order};
use super::super::model::Consistency;
use super::super::operation::{Access, Action, History, Operation};
use super::super::search::records;
use super::super::store::Store;
use super::super::value::Value;
use synod::consistency::Object;
use synod::consistency::models::{Finding, Model, Recorded, check_eventual, satisfies};

/// The store without the hints that prune the search.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Plain(Store);

impl Object for Plain {
    type Operation = Vec<Access>;
    type Answer = Vec<Value>;

    fn apply(&mut self, operation: &Vec<Access>) -> Vec<Value> {
        self.0.apply(operation)
    }

    fn changes_nothing(operation: &Vec<Access>) -> bool {
        Store::changes_nothing(operation)
    }

    fn tells_of(operation: &Vec<Access>, answer: &Vec<Value>, other: &Vec<Access>) -> Option<bool> {
        Store::tells_of(operation, answer, other)
    }
}

/// Returns whether a history satisfies a model, or `None` if the model does not apply. The library's search is itself
/// tested against the definitions of its models.
pub fn is_satisfied(history: &History, model: Consistency) -> Option<bool> {
    let plain = |group: &[usize]| {
        let plain = |Recorded { client, operation, called, answered }| Recorded { client, operation, called, answered };
        Vec::from_iter(records(history, group, model).into_iter().map(plain))
    };
    let (all, first) = (Vec::from_iter(history.effective()), Plain(Store::new(&history.initial)));
    match model {
        Consistency::Ordered(Model::Safe) => {
            let groups = super::super::groups::connected(history);
            Some(groups.iter().all(|group| satisfies(&first, &plain(group), Model::Safe, u64::MAX) == Ok(Some(true))))
        }
        Consistency::Ordered(Model::Causal) if Index::new(history).ambiguous.is_some() => None,
        Consistency::Ordered(model) => satisfies(&first, &plain(&all), model, u64::MAX).ok()?,
        Consistency::Eventual => Some(check_eventual(&first, &plain(&all), u64::MAX).ok()? == Finding::Satisfied),
        Consistency::Isolated(Isolation::ReadUncommitted, _) => None,
        Consistency::Isolated(isolation, order) => {
            let operations = Vec::from_iter(all.iter().map(|index| &history.operations[*index]));
            let mut execution = Execution { operations, isolation, order, states: vec![first.0], commits: Vec::new() };
            Some(execution.can_finish())
        }
    }
}

/// A sequence of commits, with the state before the first and after each.
struct Execution<'a> {
    operations: Vec<&'a Operation>,
    isolation: Isolation,
    order: Order,
    states: Vec<Store>,
    commits: Vec<usize>,
}

impl Execution<'_> {
    fn can_finish(&mut self) -> bool {
        let is_open = |index: &usize| !self.commits.contains(index);
        let open = Vec::from_iter((0..self.operations.len()).filter(is_open));
        open.iter().all(|index| !self.operations[*index].is_ok())
            || open.iter().any(|index| {
                let operation = self.operations[*index];
                let must_wait = open.iter().any(|other| self.precedes(self.operations[*other], operation));
                if must_wait || !self.can_commit(operation) {
                    return false;
                }
                let mut next = self.states[self.commits.len()].clone();
                next.apply(&operation.accesses);
                self.states.push(next);
                self.commits.push(*index);
                let can_finish = self.can_finish();
                self.states.pop();
                self.commits.pop();
                can_finish
            })
    }

    fn precedes(&self, one: &Operation, other: &Operation) -> bool {
        one.answered < other.called
            && (self.order == Order::RealTime || self.order == Order::Process && one.client == other.client)
    }

    /// Returns whether states that it may read give the results of an operation which commits now.
    fn can_commit(&self, operation: &Operation) -> bool {
        let is_right = |state: usize, position: usize| {
            let results = self.states[state].clone().apply(&operation.accesses[..=position].to_vec());
            operation.results.get(position).is_none_or(|result| *result == results[position])
        };
        let (now, mut positions) = (self.commits.len(), 0..operation.accesses.len());
        let updates = |operation: &Operation, key: u32, before: usize| {
            operation.accesses.iter().take(before).any(|access| access.key == key && access.action != Action::Read)
        };
        if self.isolation == Isolation::ReadCommitted {
            // An update locks its key, so a later read of it sees the latest state.
            let earliest = |at: usize| if updates(operation, operation.accesses[at].key, at) { now } else { 0 };
            return positions.all(|at| (earliest(at)..=now).any(|state| is_right(state, at)));
        }
        let must_see = |index: &usize| {
            let other = self.operations[*index];
            let conflicts = |access: &Access| access.action != Action::Read && updates(other, access.key, usize::MAX);
            self.precedes(other, operation) || operation.accesses.iter().any(conflicts)
        };
        let earliest = self.commits.iter().rposition(must_see).map_or(0, |commit| commit + 1);
        (earliest..=now).any(|state| positions.clone().all(|position| is_right(state, position)))
    }
}
