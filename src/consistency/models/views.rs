//! The orders that a model requires, and the responses that each must produce.

use super::{Known, Model, Unjudged};
use crate::consistency::Object;
use crate::consistency::search::Precedence;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// An order that a model requires.
#[derive(Debug)]
pub(super) struct View {
    counts: Counts,
    /// `None` for a linearization.
    pub(super) precedence: Option<Rc<Precedence>>,
}

/// The operations whose responses the order must produce. For the others, only the effects matter.
#[derive(Clone, Copy, Debug)]
enum Counts {
    All,
    Client(u64),
    One(usize),
}

impl View {
    /// Returns whether the order must produce the response of the operation at index `place`.
    pub(super) fn explains<O: Object>(&self, place: usize, known: &Known<O>) -> bool {
        known.answered.is_some()
            && match self.counts {
                Counts::All => true,
                Counts::Client(client) => known.client == client,
                Counts::One(one) => place == one,
            }
    }
}

/// Returns the views of a model.
pub(super) fn views<O: Object>(history: &[Known<O>], model: Model) -> Result<Vec<View>, Unjudged> {
    let all: Vec<usize> = (0..history.len()).collect();
    let mut clients: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    all.iter().for_each(|place| clients.entry(history[*place].client).or_default().push(*place));
    let mut precedence = Precedence::none(history.len());
    match model {
        Model::Regular | Model::Safe => add_in_time(&mut precedence, history, &all, |_| true),
        Model::Sequential | Model::Fifo | Model::Causal => {
            clients.values().for_each(|own| add_in_time(&mut precedence, history, own, |_| true));
        }
        Model::Linearizable | Model::StrictlySerializable | Model::Serializable | Model::ReadYourWrites => {}
    }
    if model == Model::Causal {
        causes(history)?.into_iter().for_each(|(cause, effect)| precedence.add(cause, effect));
    }
    let precedence = Rc::new(precedence);
    let view = |counts| View { counts, precedence: Some(precedence.clone()) };
    Ok(match model {
        Model::Linearizable | Model::StrictlySerializable => vec![View { counts: Counts::All, precedence: None }],
        Model::Sequential | Model::Serializable => vec![view(Counts::All)],
        Model::Fifo | Model::Causal => clients.keys().map(|client| view(Counts::Client(*client))).collect(),
        Model::ReadYourWrites => {
            let own = |(client, own): (&u64, &Vec<usize>)| {
                let mut precedence = Precedence::none(history.len());
                add_in_time(&mut precedence, history, own, |known| !known.changes_nothing());
                View { counts: Counts::Client(*client), precedence: Some(Rc::new(precedence)) }
            };
            clients.iter().map(own).collect()
        }
        Model::Regular => reads(history).map(|read| view(Counts::One(read))).collect(),
        Model::Safe => {
            let changes: Vec<&Known<O>> = history.iter().filter(|known| !known.changes_nothing()).collect();
            let is_alone = |read: &usize| !changes.iter().any(|change| overlap(&history[*read], change));
            reads(history).filter(is_alone).map(|read| view(Counts::One(read))).collect()
        }
    })
}

/// Returns the indices of the completed read-only operations.
fn reads<O: Object>(history: &[Known<O>]) -> impl Iterator<Item = usize> {
    let is_read = |known: &Known<O>| known.answered.is_some() && known.changes_nothing();
    history.iter().enumerate().filter(move |(_, known)| is_read(known)).map(|(place, _)| place)
}

/// Returns whether two operations are concurrent.
pub(super) fn overlap<O: Object>(first: &Known<O>, second: &Known<O>) -> bool {
    let ends_before =
        |one: &Known<O>, other: &Known<O>| one.answered.as_ref().is_some_and(|(at, _)| *at < other.called);
    !ends_before(first, second) && !ends_before(second, first)
}

/// Returns the reads-from relation, as pairs of an operation and one whose response observes it.
fn causes<O: Object>(history: &[Known<O>]) -> Result<Vec<(usize, usize)>, Unjudged> {
    let mut causes = Vec::new();
    for (effect, known) in history.iter().enumerate() {
        let Some((_, answer)) = &known.answered else { continue };
        let mut told = BTreeSet::new();
        for (cause, other) in history.iter().enumerate().filter(|(cause, _)| *cause != effect) {
            let tells = O::tells_of(known.operation, answer, other.operation);
            if tells == Some(true) {
                causes.push((cause, effect));
            }
            // If two operations are equal, it is ambiguous which one was observed.
            if tells.is_none() || tells == Some(true) && !told.insert(other.operation) {
                return Err(Unjudged::Ambiguous { record: known.record });
            }
        }
    }
    Ok(causes)
}

/// Adds real-time order within `among`: each operation for which `counts` holds precedes those invoked after its
/// response. `among` must be in invocation order.
fn add_in_time<O: Object>(
    precedence: &mut Precedence,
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
            // Edges from this operation's predecessors are implied by transitivity.
            last.retain(|(end, _)| *end >= history[next.1].called);
            last.push(next);
        }
        last.iter().for_each(|(_, first)| precedence.add(*first, *place));
    }
}
