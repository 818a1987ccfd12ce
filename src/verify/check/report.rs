//! The report of a check.

use super::walk::Walked;
use crate::system::{Kind, Probability, Trace, counted};
use std::fmt;
use std::time::Duration;

/// The outcome of a check, or of one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verdict {
    /// The property or the whole system holds, as it was stated.
    Verified,
    /// It is violated.
    Violated,
    /// A bound was hit before the search was complete. This proves nothing.
    Incomplete,
}

impl Verdict {
    /// Returns "verified", "violated" or "incomplete".
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Verified => "verified",
            Verdict::Violated => "violated",
            Verdict::Incomplete => "incomplete",
        }
    }
}

/// The limit that ended a search before it was complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Limit {
    /// The budget of memory.
    Memory,
    /// The number of states.
    States,
    /// The depth.
    Depth,
    /// The time.
    Time,
    /// The user.
    Interrupt,
    /// The walks: the states were visited at random.
    Walks,
}

impl Limit {
    const ALL: [Limit; 6] = [Limit::Memory, Limit::States, Limit::Depth, Limit::Time, Limit::Interrupt, Limit::Walks];

    /// Returns "memory", "states", "depth", "time", "interrupt" or "random walks".
    pub fn name(self) -> &'static str {
        match self {
            Limit::Memory => "memory",
            Limit::States => "states",
            Limit::Depth => "depth",
            Limit::Time => "time",
            Limit::Interrupt => "interrupt",
            Limit::Walks => "random walks",
        }
    }

    pub(super) fn code(self) -> u8 {
        self as u8 + 1
    }

    pub(super) fn from_code(code: u8) -> Option<Limit> {
        Self::ALL.get(usize::from(code).checked_sub(1)?).copied()
    }
}

/// The reason why a property of whole runs was left open, though no limit ended the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Undecided {
    /// No run violates the property as far as runs are known, but a [cut](crate::system::System::explore_while) leaves
    /// some of them unfinished.
    Cut,
    /// Among [normal forms](crate::system::System::normalise) a run seems to violate the property, but no run of the
    /// original states was found along it.
    NormalForm,
    /// It speaks of a [probability](crate::system::System::with_probability), and a run may go round in a circle before it is
    /// decided.
    Circle,
    /// Its probability is a fraction that takes more than 64 bits.
    Digits,
}

impl Undecided {
    /// Returns "cut", "normal form", "circle" or "digits".
    pub fn name(self) -> &'static str {
        match self {
            Undecided::Cut => "cut",
            Undecided::NormalForm => "normal form",
            Undecided::Circle => "circle",
            Undecided::Digits => "digits",
        }
    }
}

impl fmt::Display for Undecided {
    /// Writes the reason, and what can be done about it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Undecided::Cut => {
                "a state constraint truncates runs, so the rest of each is unknown: replace `explore_while` with a \
                 budget, after which runs continue"
            }
            Undecided::NormalForm => {
                "a counterexample among normal forms could not be confirmed on the original states: check a \
                 smaller system without the normal form"
            }
            Undecided::Circle => {
                "a run can cycle before the property is decided, and probabilities require finite runs: bound them with \
                 a budget such as `.firings(…)`"
            }
            Undecided::Digits => {
                "its exact probability does not fit in a 64-bit fraction: check a system with fewer random choices"
            }
        })
    }
}

/// The report on one property.
#[derive(Clone, Debug)]
pub struct PropertyReport {
    /// The name of the property.
    pub name: &'static str,
    /// The kind of claim.
    pub kind: Kind,
    /// Whether the property holds. `Incomplete` also when the search ended at the violation of another property.
    pub verdict: Verdict,
    /// The reason why the property was left open, where it was neither a limit nor another violation.
    pub undecided: Option<Undecided>,
    /// The length of a shortest run that violates the property (or, for `sometimes`, that reaches it), in steps. `None`
    /// where the property is violated because something never happens: no single run shows that.
    pub steps: Option<usize>,
    /// The exact [probability](crate::system::System::with_probability) that was found, where one is claimed. The run then shows
    /// how it can fail.
    pub probability: Option<Probability>,
    /// The trace of that run, where it was asked for; always there for the first violated property.
    pub trace: Option<Trace>,
}

/// The report of a check.
#[derive(Clone, Debug)]
pub struct Report {
    /// The outcome.
    pub verdict: Verdict,
    /// The properties as the system states them, and last the one that nothing panics.
    pub properties: Vec<PropertyReport>,
    /// The number of different states that were found.
    pub unique: u64,
    /// The number of [interchangeable](crate::system::System::interchangeable) processes. With them, `unique` counts
    /// classes of states that differ by their names alone.
    pub interchangeable: usize,
    /// The number of states without interchangeable processes, the sum of the sizes of all classes: where there are
    /// such processes and the search was complete. (At most `u128::MAX`.)
    pub orbits: Option<u128>,
    /// The number of steps that were taken, and 1 for the initial state.
    pub generated: u64,
    /// The length of the longest of the shortest runs to each state, in states: the initial one counts as 1. Of a search
    /// that ended at the limit of depth, that limit; after random walks, of runs through the states seen.
    pub depth: usize,
    /// The time that the check took.
    pub time: Duration,
    /// The bytes per state, of the rows and of the visited table.
    pub bytes_per_state: f64,
    /// The number of threads that explored.
    pub threads: usize,
    /// The assumptions of the system.
    pub assumptions: Vec<String>,
    /// The limit that ended the search before it was complete.
    pub limit: Option<Limit>,
    /// The number of calls of handlers. (This number and `cells` depend on threads with interchangeable processes: each
    /// thread draws random images of its own.)
    pub handler_calls: u64,
    /// The numbers of different processes, messages and histories.
    pub cells: [usize; 3],
    /// Whether a quiescent state was found.
    pub quiescent: bool,
    /// The message of a property's panic, if one panicked.
    pub panic: Option<String>,
    /// The report on the walks, if the states were visited at random.
    pub walked: Option<Walked>,
}

impl Report {
    /// Returns the reason why an incomplete report proves nothing; `None` for a complete one.
    fn doubt(&self) -> Option<String> {
        if self.verdict != Verdict::Incomplete {
            return None;
        }
        let ended = match (self.limit, self.walked) {
            (_, Some(walked)) => walked.to_string(),
            (Some(Limit::Depth), _) => {
                let steps = counted(self.depth.saturating_sub(1), "step");
                format!("the states within {steps} were checked, and there are more")
            }
            (None, None) => "the search finished, but a liveness property is undecided".to_string(),
            _ => format!("the search stopped early at depth {}", self.depth),
        };
        Some(format!("this proves nothing: {ended}"))
    }

    /// Returns the report on a property.
    ///
    /// # Panics
    ///
    /// When the system has no property of that name.
    pub fn property(&self, name: &str) -> &PropertyReport {
        self.properties
            .iter()
            .find(|property| property.name == name)
            .unwrap_or_else(|| panic!("the system has no property \"{name}\""))
    }

    /// Returns the first of the violated properties: the one with the shortest run; of several, the one stated first.
    pub fn first_violation(&self) -> Option<&PropertyReport> {
        let violated = self.properties.iter().filter(|p| p.verdict == Verdict::Violated);
        violated.min_by_key(|property| property.steps.unwrap_or(usize::MAX))
    }
}

impl fmt::Display for Report {
    /// Writes the verdict, the figures, the assumptions, each property, and the counterexample if there is one.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let limit = match self.limit {
            None => String::new(),
            Some(Limit::Walks) => format!(" ({})", Limit::Walks.name()),
            Some(limit) => format!(" ({} limit)", limit.name()),
        };
        writeln!(
            f,
            "{}{limit}: {} states, {} generated, depth {}, {:.2} s on {}",
            self.verdict.name(),
            self.unique,
            self.generated,
            self.depth,
            self.time.as_secs_f64(),
            counted(self.threads, "thread")
        )?;
        if let Some(orbits) = self.orbits {
            let processes = counted(self.interchangeable, "interchangeable process");
            writeln!(f, "  symmetry reduction over {processes}: these represent {orbits} states")?;
        }
        self.doubt().map_or(Ok(()), |doubt| writeln!(f, "  {doubt}"))?;
        writeln!(f, "  assuming {}", self.assumptions.join("; "))?;
        for property in &self.properties {
            let steps = property.steps.map_or(String::new(), |steps| format!(" ({})", counted(steps, "step")));
            let word = match (property.kind, property.verdict) {
                (Kind::Sometimes, Verdict::Verified) => "reached",
                (Kind::Sometimes, Verdict::Violated) => "never reached",
                (Kind::Always, Verdict::Violated) if property.steps.is_none() => {
                    "vacuous, because its premise never holds"
                }
                (_, verdict) => verdict.name(),
            };
            let why = property.undecided.map_or(String::new(), |why| format!(", because {why}"));
            let found = property.probability.map_or(String::new(), |found| format!(", the minimum is {found}"));
            writeln!(f, "  {:<9} {}: {word}{steps}{found}{why}", property.kind, property.name)?;
        }
        if let Some(panic) = &self.panic {
            writeln!(f, "  panicked: {panic}")?;
        }
        if let Some(PropertyReport { name, trace: Some(trace), .. }) = self.first_violation() {
            writeln!(f, "\n{name} is violated by:\n{trace}")?;
        }
        Ok(())
    }
}
