//! What a stepwise run must achieve: its temporal properties and, in a soak run, the end of its scripts.

use super::cache::{Cache, State};
use crate::runtime::simulation::obligation::LEAST_PROBABILITY;
use crate::system::{Claimed, Kind, Reads, is_waiting};

/// The property that a soak run violates if a script waits forever for a response.
pub(in crate::runtime::simulation) const SCRIPTS_FINISH: &str = "every script finishes";

/// The number of consecutive steps in which a lasting condition must hold, so that late messages have their effect.
const STABLE_STEPS: u64 = 48;
/// Until those steps begin, lasting conditions are evaluated once in this many steps, because they may be costly.
const INTERVAL: u64 = 7;
/// The probability with which a true `with_probability` property fails in all of its reference runs.
const FALSE_ALARM: f64 = 1e-9;

/// The index of a condition, and what it reads.
type Condition = (usize, Reads);

#[derive(Clone, Copy)]
enum Rule {
    /// The condition must hold from some point on.
    Lasting(Condition),
    /// It must hold at some point.
    Once(Condition),
    /// It must hold again at the end.
    Recurring(Condition),
    /// After each state with the first, the second must hold.
    Response(Condition, Condition),
    /// No script may wait for a response.
    Scripts,
}

#[derive(Clone, Copy)]
pub struct Goal {
    pub name: &'static str,
    /// If this is not 0, a run may miss the goal, provided that one of this many runs without faults meets it.
    pub reference_runs: u64,
    rule: Rule,
    is_met: bool,
    /// Whether it has been met since the lasting conditions have become stable.
    is_confirmed: bool,
}

#[derive(Clone)]
pub struct Goals {
    goals: Vec<Goal>,
    /// The step since which all lasting conditions have held.
    since: Option<u64>,
    /// The lasting condition that was false most recently, unless all have been stable since.
    unstable: Option<usize>,
}

impl Goals {
    /// The premises follow the properties and the `bounds` among a system's conditions.
    pub fn new(claims: &[Claimed], bounds: usize) -> Self {
        let goal = |name, rule, reference_runs| Goal {
            name,
            reference_runs,
            rule,
            is_met: matches!(rule, Rule::Response(..)),
            is_confirmed: false,
        };
        let (mut goals, mut premises) = (Vec::new(), claims.len() + bounds..);
        for (index, &Claimed { name, kind, reads, premise, .. }) in claims.iter().enumerate() {
            let condition = (index, reads);
            goals.push(match (kind, premise.and_then(|reads| Some((premises.next()?, reads)))) {
                (Kind::Finally | Kind::EventuallyAlways, _) => goal(name, Rule::Lasting(condition), 0),
                (Kind::Eventually, _) => goal(name, Rule::Once(condition), 0),
                (Kind::AlwaysPossibly, _) => goal(name, Rule::Recurring(condition), 0),
                (Kind::LeadsTo, Some(premise)) => goal(name, Rule::Response(premise, condition), 0),
                (Kind::WithProbability(least), _) if least >= LEAST_PROBABILITY.into() => {
                    let failure = 1.0 - least.numerator() as f64 / least.denominator() as f64;
                    goal(name, Rule::Once(condition), FALSE_ALARM.log(failure).ceil() as u64)
                }
                _ => continue,
            });
        }
        goals.push(goal(SCRIPTS_FINISH, Rule::Scripts, 1));
        Goals { goals, since: None, unstable: None }
    }

    /// Returns only the goals that each complete run must meet.
    pub fn of_every_run(mut self) -> Self {
        self.goals.retain(|goal| goal.reference_runs == 0);
        self
    }

    /// Follows a run to its next state, without confirming any goal.
    pub fn follow(&mut self, cache: &mut Cache<'_>, state: &State<'_>) -> Result<(), String> {
        self.evaluate(cache, state, false)
    }

    /// Makes the goals need a new confirmation.
    pub fn restart(&mut self) {
        self.since = None;
        self.goals.iter_mut().for_each(|goal| goal.is_confirmed = false);
    }

    /// Evaluates the goals after step `now`. While the run `has_work`, none can be confirmed.
    pub fn update(&mut self, cache: &mut Cache<'_>, state: &State<'_>, now: u64, has_work: bool) -> Result<(), String> {
        let is_due = !has_work && (self.since.is_some() || now.is_multiple_of(INTERVAL));
        self.evaluate(cache, state, is_due)?;
        let unmet = self.goals.iter().position(|goal| matches!(goal.rule, Rule::Lasting(_)) && !goal.is_met);
        if !is_due || unmet.is_some() {
            self.unstable = unmet.or(self.unstable);
            self.restart();
        } else if now >= *self.since.get_or_insert(now) + STABLE_STEPS {
            self.unstable = None;
            self.goals.iter_mut().for_each(|goal| goal.is_confirmed |= goal.is_met);
        }
        Ok(())
    }

    /// Evaluates the goals in a state that the run never leaves.
    pub fn rest(&mut self, cache: &mut Cache<'_>, state: &State<'_>) -> Result<(), String> {
        self.evaluate(cache, state, true)?;
        self.unstable = None;
        self.goals.iter_mut().for_each(|goal| goal.is_confirmed = goal.is_met);
        Ok(())
    }

    /// Some goals must see every state. The others are evaluated only if that `is_due`.
    fn evaluate(&mut self, cache: &mut Cache<'_>, state: &State<'_>, is_due: bool) -> Result<(), String> {
        for goal in &mut self.goals {
            let mut holds = |(index, reads): Condition| cache.deviates(index, reads, false, state);
            goal.is_met = match goal.rule {
                Rule::Once(condition) => goal.is_met || holds(condition)?,
                Rule::Response(premise, conclusion) => (goal.is_met && !holds(premise)?) || holds(conclusion)?,
                _ if !is_due => continue,
                Rule::Lasting(condition) | Rule::Recurring(condition) => holds(condition)?,
                Rule::Scripts => !state.processes.iter().any(|process| is_waiting(process.value())),
            };
        }
        Ok(())
    }

    /// Returns the goals that are not confirmed. An unstable condition comes first, because it blocks all others.
    pub fn open(&self) -> impl Iterator<Item = &Goal> {
        let unstable = self.unstable.map(|index| &self.goals[index]);
        unstable.into_iter().chain(self.goals.iter().filter(|goal| !goal.is_confirmed))
    }
}
