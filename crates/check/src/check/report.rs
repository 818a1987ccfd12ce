//! The report of a check.

use super::assumptions::{BOUNDARY, UNREAD_HISTORY, names_violations};
use crate::sort::sort_by;
use crate::system::{Kind, Probability, Trace, counted};
use std::fmt;
use std::time::Duration;

/// The outcome of a check, or of one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verdict {
    /// The property, or every property of the system, holds under the stated assumptions.
    Verified,
    /// A property is violated or [vacuous](PropertyReport::vacuity).
    Violated,
    /// The search reached a limit or left a property undecided. This proves nothing.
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
    /// The memory limit.
    Memory,
    /// The number of states.
    States,
    /// The depth.
    Depth,
    /// The time.
    Time,
    /// An interrupt from the user.
    Interrupt,
    /// The search made random walks instead of exploring every state.
    Walks,
    /// The search was a swarm of bounded searches.
    Swarm,
}

impl Limit {
    const ALL: [Limit; 7] =
        [Limit::Memory, Limit::States, Limit::Depth, Limit::Time, Limit::Interrupt, Limit::Walks, Limit::Swarm];

    /// Returns "memory", "states", "depth", "time", "interrupt", "random walks" or "swarm".
    pub fn name(self) -> &'static str {
        match self {
            Limit::Memory => "memory",
            Limit::States => "states",
            Limit::Depth => "depth",
            Limit::Time => "time",
            Limit::Interrupt => "interrupt",
            Limit::Walks => "random walks",
            Limit::Swarm => "swarm",
        }
    }

    pub(super) fn code(self) -> u8 {
        self as u8 + 1
    }

    pub(super) fn from_code(code: u8) -> Option<Limit> {
        Self::ALL.get(usize::from(code).checked_sub(1)?).copied()
    }
}

/// The reason why a liveness property is undecided although the search reached no limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Undecided {
    /// No explored run violates the property, but a [state constraint](crate::system::System::explore_while) truncates
    /// some runs.
    Cut,
    /// A counterexample among [normal forms](crate::system::System::normalize) could not be confirmed on the original
    /// states.
    NormalForm,
    /// The property is [probabilistic](crate::system::System::with_probability), and a run can cycle before it is
    /// decided.
    Circle,
    /// The exact probability does not fit in a 64-bit fraction.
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
                "a run can cycle before the property is decided, and probabilities require finite runs: bound them \
                 with a budget such as `.firings(…)`"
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
    /// The kind of property.
    pub kind: Kind,
    /// Whether the property holds. `Incomplete` also when the search ended at the violation of another property,
    /// which [`Check::keep_going`](super::Check::keep_going) prevents.
    pub verdict: Verdict,
    /// Why the property is undecided, if the cause is neither a limit nor another violation.
    pub undecided: Option<Undecided>,
    /// The number of steps in a shortest counterexample or, for `sometimes`, a shortest witness. `None` if there is no
    /// such run, as when the property is violated because something never happens.
    pub steps: Option<usize>,
    /// The exact minimum [probability](crate::system::System::with_probability), for a probabilistic property. If it is
    /// too low, the trace shows a failing run.
    pub probability: Option<Probability>,
    /// The trace of that run, if requested. The first violated property always has its trace.
    pub trace: Option<Trace>,
}

/// The report of a check.
#[derive(Clone, Debug)]
pub struct Report {
    /// The outcome.
    pub verdict: Verdict,
    /// The [selected](super::Check::only) properties in declaration order, followed by the built-in "no panic".
    pub properties: Vec<PropertyReport>,
    /// The number of different states that were found.
    pub unique: u64,
    /// The number of [interchangeable](crate::system::System::interchangeable) processes. If it is not 0, `unique`
    /// counts symmetry classes.
    pub interchangeable: usize,
    /// The number of states without symmetry reduction, saturating at `u128::MAX`. Present only if the system has
    /// interchangeable processes and the search was complete.
    pub orbits: Option<u128>,
    /// The number of steps taken, plus 1 for the initial state.
    pub generated: u64,
    /// The search depth in states, where the initial state has depth 1. If the search reached its depth limit, this is
    /// the limit. After random walks, only runs through visited states count.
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
    /// The number of handler calls. With interchangeable processes, this and `cells` depend on the number of threads,
    /// because each thread draws its own random permutations.
    pub handler_calls: u64,
    /// The numbers of different processes, messages and histories.
    pub cells: [usize; 3],
    /// Whether a quiescent state was found.
    pub quiescent: bool,
    /// The message of a property's panic, if one panicked.
    pub panic: Option<String>,
    /// Statistics on the random walks or the swarm, if the search was one of these.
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

    /// Returns why a property is undecided, with advice for the kind of model that was checked.
    #[doc(hidden)]
    pub fn explain(&self, why: Undecided) -> String {
        if why == Undecided::Cut && self.assumptions.iter().any(|line| line == BOUNDARY) {
            let advice = "replace `within_boundary` with a limit on the actions that lead there";
            return format!("some runs leave the boundary first, so the rest of each is unknown: {advice}");
        }
        why.to_string()
    }

    /// Returns the report on a property.
    ///
    /// # Panics
    ///
    /// Panics if the system has no property with this name.
    pub fn property(&self, name: &str) -> &PropertyReport {
        self.find_property(name).unwrap_or_else(|| panic!("the system has no property \"{name}\""))
    }

    /// Returns the report on a property, if the system has it.
    pub fn find_property(&self, name: &str) -> Option<&PropertyReport> {
        self.properties.iter().find(|property| property.name == name)
    }

    /// Returns a description of the states just outside the [state constraint](crate::system::System::explore_while),
    /// if an invariant is false in one of them. These states do not affect the verdict.
    pub fn violations_outside_constraint(&self) -> Option<&str> {
        self.assumptions.iter().map(String::as_str).find(|line| names_violations(line))
    }

    /// Returns `true` if the search did not record the history, because no [selected](super::Check::only) property or
    /// state constraint reads it. States that differ only in their histories then count as one, and "no panic" does not
    /// cover the observer. Traces still show the history.
    ///
    /// A system with Byzantine processes, interchangeable processes or a normal form always records its history.
    pub fn skipped_history(&self) -> bool {
        self.assumptions.iter().any(|line| line == UNREAD_HISTORY)
    }

    /// Returns the violated property with the shortest counterexample. Ties go to the property declared first.
    pub fn first_violation(&self) -> Option<&PropertyReport> {
        let violated = self.properties.iter().filter(|p| p.verdict == Verdict::Violated);
        violated.min_by_key(|property| property.steps.unwrap_or(usize::MAX))
    }
}

impl fmt::Display for Report {
    /// Writes the verdict, the figures, the assumptions, each property, and the counterexamples, shortest first.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let limit = match self.limit {
            None => String::new(),
            Some(limit @ (Limit::Walks | Limit::Swarm)) => format!(" ({})", limit.name()),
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
                (_, verdict) => verdict.name(),
            };
            let word = property.vacuity().map_or(word.to_string(), |vacuity| vacuity.to_string());
            let why = property.undecided.map_or(String::new(), |why| format!(", because {}", self.explain(why)));
            let found = property.probability.map_or(String::new(), |found| format!(", the minimum is {found}"));
            writeln!(f, "  {:<9} {}: {word}{steps}{found}{why}", property.kind, property.name)?;
        }
        if let Some(panic) = &self.panic {
            writeln!(f, "  panicked: {panic}")?;
        }
        let mut violated = Vec::from_iter(self.properties.iter().filter(|it| it.verdict == Verdict::Violated));
        sort_by(&mut violated, |one, other| one.steps.cmp(&other.steps));
        for PropertyReport { name, trace, .. } in violated {
            if let Some(trace) = trace {
                writeln!(f, "\n{name} is violated by:\n{trace}")?;
            }
        }
        Ok(())
    }
}

/// Parameters for random walks, or for the searches of a [swarm](super::Check::swarm). They are reproducible on every
/// machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Walks {
    /// The seed of the first walk. Each later walk adds 1.
    pub seed: u64,
    /// The number of walks.
    pub count: u64,
    /// The largest number of steps in a walk.
    pub steps: usize,
}

/// Statistics on random walks, or on the searches of a swarm.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Walked {
    /// The walks that were requested.
    pub walks: Walks,
    /// Whether each walk was a search of a [swarm](super::Check::swarm).
    pub is_swarm: bool,
    /// The number of walks started. It is lower than requested if a violation or a limit ended the search.
    pub begun: u64,
    /// The number of walks that reached a terminal state.
    pub ended: u64,
    /// The number of steps of the longest walk.
    pub longest: usize,
    /// Whether the walks have visited states with ignored messages in flight. An exhaustive search drops those that are
    /// dead, so the two numbers of states are then not comparable.
    pub has_dead_messages: bool,
    /// The fraction of all states that was visited, from 0 to 1, if the total is known and comparable.
    pub share: Option<f64>,
}

impl fmt::Display for Walked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Walks { seed, count, steps } = self.walks;
        let kind = if self.is_swarm { "bounded searches" } else { "random walks" };
        write!(f, "{} of {count} {kind} of at most {steps} steps from seed {seed}: ", self.begun)?;
        write!(f, "{} terminated, the longest has {} steps", self.ended, self.longest)?;
        self.share.map_or(Ok(()), |share| write!(f, ", {:.1} % of all states were visited", share * 100.0))
    }
}

/// Returns the verdict of a whole check.
pub(super) fn overall(properties: &[PropertyReport], limit: Option<Limit>) -> Verdict {
    if properties.iter().any(|property| property.verdict == Verdict::Violated) {
        Verdict::Violated
    } else if limit.is_some() || properties.iter().any(|property| property.verdict == Verdict::Incomplete) {
        Verdict::Incomplete
    } else {
        Verdict::Verified
    }
}
