//! The interface between the engine, which sees only interned IDs, and the values behind them.
//!
//! Read this file first: the rest of the engine is built on its declarations. [`pools`](super::pools) implements the
//! interface for systems, and [`stateright`](super::stateright) for stateright's models. [`interned`](super::interned)
//! caches the results, and [`search`](super::search) explores the states.

use super::conditions::Conditions;
use super::determinism::Calls;
use super::ledger::Ledgers;
use super::selection::Scope;
use super::treatment::Treatments;
use crate::rename::Renaming;
use crate::system::{
    self, Cause, EnvelopeInWords, Global, Kind, LocalInWords, Mark, Outcome, Reads, Rules, Sort, Standing, Step, Tick,
    Timing, Trace,
};
use std::cmp::Ordering;

/// A step whose values are interned IDs.
pub(super) type NumberedStep = Step<u32, u32>;

/// The number that stands for no observations.
pub(super) const NOTHING_SEEN: u32 = 0;

/// A state whose values are interned IDs.
pub(super) type Numbers = Global<u32, u32, u32>;

/// Evaluates the condition with this index, which reads this part of a state. An error is the message of its panic.
pub(super) type Evaluator<'a> = Box<dyn FnMut(usize, Reads, &Numbers) -> Result<bool, String> + Send + 'a>;

/// A fair action that a step takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Promise {
    /// The number of the action.
    pub action: u32,
    /// Whether the action must happen if it is enabled infinitely often (strong fairness), or only if it stays enabled
    /// (weak fairness). The same for all steps that take the action.
    pub strong: bool,
    /// Whether the action is identified by data too (which message, which timer), and not only by its process.
    pub by_data: bool,
}

/// Resolves interned IDs to values. Each result depends on the arguments alone.
pub(super) trait Source: Sync {
    /// Returns the rules of the system: its network, faults and timing.
    fn rules(&self) -> &Rules;
    fn unborn(&self) -> u32;
    fn first_history(&self) -> u32;
    /// Returns the messages that are in flight initially.
    fn first_messages(&self) -> Vec<u32> {
        Vec::new()
    }

    /// Returns the declared reduction: which states are equivalent.
    fn reduction(&self) -> Reduction<'_> {
        Reduction::None
    }
    /// Returns the means to drop dead messages, unless ignored messages always stay in flight.
    fn dead_messages(&self) -> Option<&dyn Drops> {
        None
    }
    /// Appends the status of each process that `known` does not cover yet.
    fn standings(&self, known: &mut Vec<Standing>);
    /// Adds the sender and the receiver of each message that `known` does not cover yet.
    fn ends(&self, known: &mut Vec<(u8, u8)>);
    fn offers(&self, id: usize, process: u32) -> Vec<(u32, Sort)>;
    fn react(&self, id: usize, process: u32, cause: Cause<u32, u32>) -> Vec<Outcome<u32, u32, u32>>;
    fn tick(&self, process: u32, time: Tick) -> u32;
    /// Returns the history after these observations; `None` when the observer panics.
    fn observe(&self, history: u32, seen: u32) -> Option<u32>;
    /// Calls the observer, and returns whether the result is `expected`.
    fn observes_again(&self, history: u32, seen: u32, expected: Option<u32>) -> bool {
        self.observe(history, seen) == expected
    }
    fn lies(&self, id: usize, history: u32) -> Vec<u32>;
    /// Returns the conditions to evaluate.
    fn conditions(&self) -> Conditions;
    /// Returns an evaluator for one thread. It keeps its own copies of values, because even a read lock on the shared
    /// pools would move a cache line between the cores for each state.
    fn evaluator(&self) -> Evaluator<'_>;
    /// Evaluates one condition in one state, with a new [`Evaluator`].
    fn holds(&self, condition: usize, state: &Numbers) -> Result<bool, String> {
        self.evaluator()(condition, Reads::Everything, state)
    }
    /// Returns the number of the random choice that is made in a step, if one is. Asked where a probability is claimed,
    /// which no model of stateright does.
    fn choice(&self, _step: &NumberedStep) -> Option<u32> {
        None
    }
    /// Returns the fair action that a step takes. `from_up` says whether the sender of a delivered message is up.
    fn fair_action(&self, step: &NumberedStep, from_up: bool) -> Option<Promise>;
    /// Compares two steps by their values.
    fn compare(&self, one: &NumberedStep, other: &NumberedStep) -> Ordering;
    /// Returns the trace of a run from the initial state.
    fn trace(&self, run: &[NumberedStep]) -> Trace;
    /// Returns whether the run that was [traced](Source::trace) last decides a property. A source implements this if
    /// its traces are performed by other code than the search, or on other values.
    fn confirms_trace(&self, _property: usize, _loop_start: Option<usize>) -> bool {
        true
    }
    /// Returns whether a state constraint is the boundary of a stateright model.
    fn has_model_boundary(&self) -> bool {
        false
    }
    /// Declares which parts of a state a property reads.
    ///
    /// # Panics
    ///
    /// When there is no such property, or when the types of the properties say what they read.
    fn declare(&mut self, property: &str, reads: Reads) {
        panic!("the type of \"{property}\" already determines what it reads: remove the declaration {reads:?}");
    }
    /// Stops recording the history if it can affect no verdict that `scope` asks for. A source can know that only if
    /// the types of its conditions say what they read.
    fn skip_unread_history(&mut self, _scope: &Scope) {}
    /// Returns whether a search records the history. Traces always do.
    fn records_history(&self) -> bool {
        true
    }
    /// Returns the assumptions, a line for each.
    fn assumptions(&self) -> Vec<String>;
    /// Returns the record of the calls of handlers and of the observer.
    fn calls(&self) -> &Calls;
    /// From now on, each result of a call replaces the equal value that has its number. Returns whether a process or a
    /// message seems to contain a hash map.
    fn renew_values(&self) -> bool;
    /// Returns whether the observations of a step are the messages that it receives and sends.
    fn observes_sends(&self) -> bool {
        false
    }
    /// Returns the numbers of different processes, messages and histories.
    fn sizes(&self) -> [usize; 3];
    /// Returns a process, a message or a history in words.
    fn shown(&self, part: Part, number: u32) -> String;
    /// Returns a request, a timeout or another local event in words.
    fn shown_local(&self, local: u32) -> LocalInWords;
    /// Returns the methods that make an infinite system finite.
    fn bounds(&self) -> &'static str {
        "`.firings(…)`, `Network::copies(…)` or `.explore_while(…)`"
    }
}

/// The kinds of values in a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    Process,
    Message,
    History,
}

/// Formats the values behind interned IDs as text.
pub(super) trait Values: Source {
    fn process(&self, process: u32) -> system::ProcessInWords;
    fn envelope(&self, envelope: u32) -> EnvelopeInWords;
    fn local(&self, local: u32) -> LocalInWords;
    /// Returns the observations of a step.
    fn seen(&self, seen: u32) -> Vec<Mark>;
    /// Returns a state, in several lines.
    fn state(&self, state: &Numbers) -> String;
    /// Returns the messages in flight, in the order of their values; on a FIFO network, each channel in its own order.
    fn in_order(&self, state: &Numbers) -> Vec<u32>;
}

/// The declared equivalence of states.
pub(super) enum Reduction<'a> {
    /// No two states are equivalent.
    None,
    /// States are equivalent if they differ by the names of interchangeable processes.
    Symmetry(&'a dyn Renames),
    /// States are equivalent if they have the same normal form.
    NormalForm(&'a dyn Normalises),
}

/// Renames processes in values, which are given by their numbers.
pub(super) trait Renames: Values {
    /// Returns the groups of interchangeable processes: disjoint, their members in order.
    fn groups(&self) -> &[Vec<usize>];
    /// Returns the number of the renamed value.
    fn rename(&self, item: Item, to: &Renaming) -> u32;
    /// Returns two interchangeable processes whose scripts differ, if there are any.
    fn different_scripts(&self) -> Option<(usize, usize)>;
}

/// Brings states into their normal forms.
pub(super) trait Normalises: Values {
    /// Returns the name of the normal form.
    fn name(&self) -> &'static str;
    /// Returns the normal form. Its messages are in no order, except within the channels of a FIFO network.
    fn normalize(&self, state: &Numbers) -> Numbers;
}

/// Decides which messages are dead. Each `process` is a state of the message's receiver.
pub(super) trait Drops: Source {
    /// Evaluates the declaration of dead messages, which must exist.
    fn is_dead(&self, process: u32, message: u32) -> bool;
    /// Returns whether the message cannot be delivered, or changes nothing and causes no output.
    fn ignores(&self, process: u32, message: u32) -> bool;
    fn ledgers(&self) -> &Ledgers;
    fn treatments(&self) -> &Treatments;
}

/// A value that occurs in a state, by its number.
pub(super) type Item = system::Item<u32>;

impl Reduction<'_> {
    /// Returns how the system contradicts itself, if it does, in one line that says what to change.
    pub fn contradiction(&self, rules: &Rules, conditions: &Conditions) -> Option<String> {
        if let Some(why) = dead_messages_contradiction(rules, conditions, self) {
            return Some(why);
        }
        if rules.timing.is_in_ticks() && !matches!(self, Reduction::None) {
            let why = "tick-based timing does not support state reduction: remove .interchangeable or .normalize";
            return Some(why.to_string());
        }
        let is_probability = |kind: &Kind| matches!(kind, Kind::WithProbability(_));
        if !matches!(self, Reduction::None) && conditions.properties.iter().any(is_probability) {
            let why = "probabilistic properties do not support state reduction: remove .interchangeable or .normalize";
            return Some(why.to_string());
        }
        let Reduction::Symmetry(renames) = self else { return None };
        if let Some((one, other)) = renames.different_scripts() {
            return Some(format!("processes {one} and {other} are not interchangeable: their scripts differ"));
        }
        if let Some((one, other)) = rules.network.distinguishes(renames.groups()) {
            let why = "a one-way partition treats them differently; put them on the same side";
            return Some(format!("processes {one} and {other} are not interchangeable: {why}"));
        }
        let is_fair = |kind: &Kind| kind.is_liveness() && *kind != Kind::AlwaysPossibly;
        let why = "liveness under fairness cannot be checked with interchangeable processes, because renaming \
                   does not preserve fairness: remove .interchangeable";
        conditions.properties.iter().any(is_fair).then(|| why.to_string())
    }

    /// Returns the number of processes that are interchangeable with another.
    pub fn interchangeable(&self) -> usize {
        match self {
            Reduction::Symmetry(renames) => renames.groups().iter().map(Vec::len).sum(),
            _ => 0,
        }
    }
}

/// Returns why dead messages cannot be dropped in a system, in one line that says what to change.
fn dead_messages_contradiction(rules: &Rules, conditions: &Conditions, reduction: &Reduction) -> Option<String> {
    rules.dead.as_ref()?;
    let why = if rules.network.is_fifo() || rules.timing != Timing::Asynchronous {
        "on a FIFO network or with synchronous timing, where later messages or time wait for them"
    } else if conditions.properties.iter().any(|kind| kind.is_liveness()) {
        "in a system with a liveness property, where delivering them is a step that fairness requires"
    } else if matches!(reduction, Reduction::NormalForm(_)) {
        "in a system with a normal form, which could give their contents a new meaning"
    } else {
        return None;
    };
    Some(format!("dead messages cannot be dropped {why}: remove .dead_messages"))
}
