//! The public types: a history, a model and the result of a check.

use super::check;
use super::error::Error;
use super::explanation::Explanation;
use super::graph::Index;
use super::input::{self, Options};
use super::memory;
use super::model::{Consistency, NAMES};
use super::operation::{self, Ignored, Operation};
use super::verdict::{self, Limit};
use super::witness::Witness;
use serde::{Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt::{self, Debug, Display, Formatter};
use std::io::Read;
use std::str::FromStr;
use std::sync::Arc;
use synod_platform::budget;

/// The operations of all clients of a store, with their responses. Clones share the data.
///
/// Parsing a string is the same as [reading](Self::read) it with the default options.
#[derive(Clone, Debug)]
pub struct History(Arc<operation::History>);

impl History {
    /// Reads a history, which must be complete from its first event. The input need not be buffered.
    ///
    /// # Errors
    ///
    /// Fails if the input cannot be read, is malformed, has no operations or too many, or does not fit into memory.
    pub fn read(input: impl Read, options: &Options) -> Result<Self, Error> {
        let history = input::read(input, options).map_err(Error)?;
        debug_assert!(history.operations.is_sorted_by_key(|operation| operation.called));
        debug_assert!(history.operations.iter().all(is_well_formed));
        Ok(History(Arc::new(history)))
    }

    /// Checks the history against a model. Each search visits at most `max_states` states, of about 30 bytes each.
    /// The verdict is also unknown if the check reaches the default limit on memory, or if no operation was answered.
    ///
    /// # Errors
    ///
    /// Fails if the model cannot be checked on this history, such as `eventual` without final reads.
    pub fn check(&self, model: Model, max_states: u64) -> Result<Verdict, Error> {
        self.check_with(model, max_states, || {})
    }

    /// Like [`check`](Self::check), but calls `on_violation` as soon as a violation is certain. Finding a small
    /// explanation afterwards may take longer than the verdict did.
    ///
    /// # Errors
    ///
    /// See [`check`](Self::check).
    pub fn check_with(&self, model: Model, max_states: u64, on_violation: impl FnOnce()) -> Result<Verdict, Error> {
        if self.answered_count() == 0 {
            return Ok(Verdict::Unknown(Limit::Unanswered));
        }
        if !memory::allows_graph(&self.0) {
            return Ok(Verdict::Unknown(Limit::AvailableMemory));
        }
        let index = Index::new(&self.0);
        let (verdict, lacked_memory) = budget::with_refusal(|| check::check(&index, model.0, max_states));
        Ok(match verdict.map_err(Error)? {
            verdict::Verdict::Satisfied => Verdict::Satisfied,
            verdict::Verdict::Unknown(_) if lacked_memory => Verdict::Unknown(Limit::AvailableMemory),
            verdict::Verdict::Unknown(limit) => Verdict::Unknown(limit),
            verdict::Verdict::Violated(explain) => {
                on_violation();
                let witness = explain();
                let explanation = Arc::new(Explanation::new(&self.0, &witness, model.0));
                Verdict::Violated(Violation { history: self.clone(), model, max_states, witness, explanation })
            }
        })
    }

    /// Returns the number of operations that may have taken effect. Failed ones do not count.
    pub fn operation_count(&self) -> usize {
        self.0.effective().count()
    }

    /// Returns the number of operations that were answered with `ok`. The others constrain no order.
    pub fn answered_count(&self) -> usize {
        self.0.operations.iter().filter(|operation| operation.is_ok()).count()
    }

    /// Returns the number of clients with an operation that may have taken effect.
    pub fn client_count(&self) -> usize {
        BTreeSet::from_iter(self.0.effective().map(|index| self.0.operations[index].client)).len()
    }

    /// Returns the parts of the input that are not checked, such as nemesis events, each with its description.
    pub fn ignored(&self) -> impl Iterator<Item = (&'static str, Ignored)> {
        self.0.ignored.iter().map(|(what, ignored)| (*what, *ignored))
    }

    /// Returns one line per operation, in the order of invocation: `client 0: write 3`. Failed ones are included.
    pub fn describe(&self) -> impl Iterator<Item = String> {
        self.0.operations.iter().enumerate().map(|(index, operation)| {
            format!("client {}: {}", self.0.clients[operation.client as usize], self.0.describe(index))
        })
    }
}

fn is_well_formed(operation: &Operation) -> bool {
    let results = if operation.is_ok() { operation.accesses.len() } else { 0 };
    operation.called < operation.answered && operation.results.len() == results
}

impl FromStr for History {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        History::read(text.as_bytes(), &Options::default())
    }
}

/// A consistency model or an isolation level. Parse it from one of its [names](Self::names).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Model(Consistency);

impl Model {
    /// Returns the names of all models, including aliases. The [crate's page](crate#models) lists the models.
    pub fn names() -> impl Iterator<Item = &'static str> {
        NAMES.iter().map(|(name, _)| *name)
    }

    /// Returns the model's usual name.
    pub fn name(self) -> &'static str {
        self.0.name()
    }
}

impl FromStr for Model {
    type Err = Error;

    fn from_str(name: &str) -> Result<Self, Error> {
        let model = NAMES.iter().find(|(known, _)| *known == name).map(|(_, model)| Model(*model));
        let names = || Vec::from_iter(Model::names()).join(", ");
        model.ok_or_else(|| Error(format!("unknown model {name:?}; expected one of {}", names())))
    }
}

impl Display for Model {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The result of a check. It is displayed with the explanation of a violation.
#[derive(Clone, Debug)]
#[must_use]
#[non_exhaustive]
pub enum Verdict {
    /// The history satisfies the model.
    Satisfied,
    /// The history violates the model.
    Violated(Violation),
    /// The check reached a limit, or had nothing to check. This proves nothing.
    Unknown(Limit),
}

impl Verdict {
    /// Returns `true` if the history is known to satisfy the model.
    pub fn is_satisfied(&self) -> bool {
        matches!(self, Verdict::Satisfied)
    }
}

impl Display for Verdict {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Satisfied => f.write_str("satisfied"),
            Verdict::Violated(violation) => write!(f, "not {}\n{}", violation.model, violation.text().trim_end()),
            Verdict::Unknown(limit) => write!(f, "unknown: {limit}"),
        }
    }
}

/// A small set of operations that violate a model.
///
/// It serializes as the fields `line`, `anomaly`, `concerned` and `cycle` of `synod check-history --json`. They list
/// all of the operations, whereas the text and the picture show at most 20 outside a cycle.
#[derive(Clone)]
pub struct Violation {
    history: History,
    model: Model,
    max_states: u64,
    witness: Witness,
    explanation: Arc<Explanation>,
}

impl Violation {
    /// Returns the name of the anomaly, such as `G1c` or `lost-update`, if it has one.
    pub fn anomaly(&self) -> Option<&str> {
        self.explanation.anomaly.as_deref()
    }

    /// Returns the explanation as text: the conflicting operations with their lines, as a timeline or a cycle.
    pub fn text(&self) -> String {
        self.explanation.text()
    }

    /// Returns the explanation as an SVG document.
    pub fn svg(&self) -> String {
        self.explanation.svg()
    }

    /// Returns an [initial value](Options::initial), in EDN, with which the history satisfies the model, if the
    /// violation suggests one. This may check the history again.
    pub fn suggested_initial(&self) -> Option<String> {
        let initial = check::better_initial(&self.history.0, &self.witness, self.model.0, self.max_states);
        initial.map(|value| value.to_string())
    }

    /// Returns `true` if the model is `linearizable`, and the history is found to satisfy it [without its reads of
    /// `nil`](Options::ignore_nil_reads). This may check the history again.
    pub fn rests_on_nil_reads(&self) -> bool {
        check::rests_on_nil_reads(&self.history.0, &self.witness, self.model.0, self.max_states)
    }
}

impl Debug for Violation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Violation").field("model", &self.model.name()).field("text", &self.text()).finish()
    }
}

impl Serialize for Violation {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.explanation.json().serialize(serializer)
    }
}
