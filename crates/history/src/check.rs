//! Chooses the algorithms for a history and a model, cheapest first.

use super::graph::{self, Found, Index, Isolation, Order, Rules};
use super::model::Consistency;
use super::operation::History;
use super::value::Value;
use super::verdict::{Limit, Verdict, attempt};
use super::witness::Witness;
use super::{eventual, groups, intervals, lock, memory, queue, search, views};
use synod::consistency::models::Model;

/// Checks a history. Each search visits at most `max_states` states.
pub fn check<'a>(index: &'a Index<'a>, model: Consistency, max_states: u64) -> Result<Verdict<'a>, String> {
    let verdict = match model {
        Consistency::Eventual => eventual::check(index, max_states)?,
        Consistency::Ordered(Model::Linearizable | Model::StrictlySerializable) => linearizable(index, max_states)?,
        // Real-time order leaves the fewest choices, and satisfies all weaker models.
        _ if matches!(linearizable(index, first_attempt(index, max_states))?, Verdict::Satisfied) => Verdict::Satisfied,
        _ => weaker(index, model, max_states)?,
    };
    Ok(match verdict {
        Verdict::Violated(explain) if index.history.has_transactions() && !model.has_views() => {
            Verdict::Violated(Box::new(move || most_basic(index, model, max_states).unwrap_or_else(explain)))
        }
        verdict => verdict,
    })
}

/// Without unique values, linearizability is the only model that is likely to be decided.
fn first_attempt(index: &Index, max_states: u64) -> u64 {
    if index.is_exact() { attempt(index.history, max_states) } else { max_states }
}

fn in_graph(index: &Index, (isolation, order): (Isolation, Order), budget: u64) -> Found {
    let search = |order, mut budget| graph::search(index, Rules { isolation, order, view: None }, &mut budget);
    // Most stores with snapshots take them in real time, which again leaves fewer choices.
    let may_be_stronger = isolation == Isolation::Snapshot && order != Order::RealTime;
    if may_be_stronger && search(Order::RealTime, attempt(index.history, budget)) == Found::Order {
        return Found::Order;
    }
    search(order, budget)
}

fn linearizable<'a>(index: &'a Index<'a>, max_states: u64) -> Result<Verdict<'a>, String> {
    let (history, edges) = (index.history, (Isolation::Serializable, Order::RealTime));
    if index.is_exact() {
        return Ok(in_graph(index, edges, max_states).into());
    }
    if let found @ Found::Violation(_) = in_graph(index, edges, attempt(history, max_states)) {
        return Ok(found.into());
    }
    let mut undecided = Vec::new();
    for group in groups::connected(history) {
        let found = queue::check(history, &group, true).or_else(|| lock::check(history, &group));
        match found.or_else(|| intervals::counter(history, &group, &group).filter(|found| *found != Found::Order)) {
            Some(Found::Order) => {}
            Some(found) => return Ok(found.into()),
            None => undecided.push(group),
        }
    }
    search::each(history, undecided, Model::Linearizable, max_states)
}

fn weaker<'a>(index: &'a Index<'a>, model: Consistency, max_states: u64) -> Result<Verdict<'a>, String> {
    let history = index.history;
    let budget = if index.is_exact() { max_states } else { attempt(history, max_states) };
    let found = match model {
        Consistency::Ordered(model @ (Model::Regular | Model::Safe)) => return per_read(index, model, max_states),
        _ if model.has_views() => views::check(index, model, groups::by_client(history), budget),
        _ => in_graph(index, model.edges(), budget),
    };
    if index.is_exact() || matches!(found, Found::Violation(_)) {
        return Ok(found.into());
    }
    if !model.has_views() && model.edges().0 >= Isolation::Snapshot {
        let flaw = groups::connected(history).iter().find_map(|group| queue::check(history, group, false));
        if let Some(found) = flaw {
            return Ok(found.into());
        }
    }
    let whole = vec![Vec::from_iter(history.effective())];
    match model {
        Consistency::Ordered(model) => {
            if model == Model::Causal {
                search::reject_unknown_causes(index)?;
            }
            search::each(history, whole, model, max_states)
        }
        _ => {
            let stronger = match model.edges().1 {
                Order::None => Model::Serializable,
                Order::Process => Model::Sequential,
                _ => return Ok(Verdict::Unknown(Limit::Ambiguity)),
            };
            Ok(match search::each(history, whole, stronger, attempt(history, max_states))? {
                Verdict::Satisfied => Verdict::Satisfied,
                _ => Verdict::Unknown(Limit::Ambiguity),
            })
        }
    }
}

/// Checks a model with one order for each read.
fn per_read<'a>(index: &'a Index<'a>, model: Model, max_states: u64) -> Result<Verdict<'a>, String> {
    let history = index.history;
    let (mut undecided, mut views) = (Vec::new(), Vec::new());
    for group in groups::connected(history) {
        let reads = intervals::checked_reads(history, &group, model == Model::Safe);
        match intervals::register(history, &group, &reads).or_else(|| intervals::counter(history, &group, &reads)) {
            Some(Found::Order) => {}
            Some(found) => return Ok(found.into()),
            None if reads.is_empty() => {}
            None => {
                views.extend(reads.into_iter().map(|read| vec![read]));
                undecided.push(group);
            }
        }
    }
    match views::check(index, Consistency::Ordered(model), views, max_states) {
        found @ Found::Violation(_) => Ok(found.into()),
        found if index.is_exact() => Ok(found.into()),
        _ => search::each(history, undecided, model, max_states),
    }
}

/// Returns an anomaly of the weakest isolation level that the history violates, among those below `model`.
fn most_basic(index: &Index, model: Consistency, max_states: u64) -> Option<Witness> {
    let levels = [Isolation::ReadUncommitted, Isolation::ReadCommitted, Isolation::Snapshot, Isolation::Serializable];
    let weaker = levels.into_iter().map(|level| (level, Order::None));
    weaker.filter(|edges| edges.0 <= model.edges().0 && *edges != model.edges()).find_map(|edges| {
        match in_graph(index, edges, attempt(index.history, max_states)) {
            Found::Violation(witness) => Some(witness),
            _ => None,
        }
    })
}

/// Returns whether the history is not linearizable only because of reads that Knossos ignores.
pub fn rests_on_nil_reads(history: &History, witness: &Witness, model: Consistency, max_states: u64) -> bool {
    let is_blamed = |read: &usize| witness.concerned.binary_search(read).is_ok();
    if model != Consistency::Ordered(Model::Linearizable) || !history.nil_reads().iter().any(is_blamed) {
        return false;
    }
    if !memory::allows_copy(history.operations.iter()) {
        return false;
    }
    let mut history = history.clone();
    history.ignore_nil_reads();
    is_soon_satisfied(&history, model, max_states)
}

fn is_soon_satisfied(history: &History, model: Consistency, max_states: u64) -> bool {
    memory::allows_graph(history)
        && matches!(check(&Index::new(history), model, attempt(history, max_states)), Ok(Verdict::Satisfied))
}

/// Returns an initial value with which the history would satisfy the model, if the witness suggests one.
pub fn better_initial(history: &History, witness: &Witness, model: Consistency, max_states: u64) -> Option<Value> {
    let observations = witness.concerned.iter().flat_map(|index| {
        let reader = &history.operations[*index];
        (0..reader.accesses.len()).filter_map(move |at| Some((reader, reader.accesses[at].key, reader.observed(at)?)))
    });
    // A value that was certainly written before is no sign of a wrong start.
    let mut candidates = observations.take(20).filter(|(reader, key, value)| {
        let mut earlier = history.operations.iter().filter(|other| other.answered < reader.called);
        let is_written = earlier.any(|other| {
            other.accesses.iter().any(|access| access.key == *key && access.action.written() == Some(value))
        });
        !is_written && **value != history.initial && value.elements().is_none() && !history.has_locks
    });
    let (.., initial) = candidates.next()?;
    if !memory::allows_copy(history.operations.iter()) {
        return None;
    }
    let history = History { initial: initial.clone(), ..history.clone() };
    is_soon_satisfied(&history, model, max_states).then_some(history.initial)
}
