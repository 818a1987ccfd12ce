//! Checks liveness properties under fairness, on the complete state graph.
//!
//! A run may stutter forever in any state, unless fairness forbids it. A liveness property is therefore violated if a
//! fair run stays forever in states that do not satisfy it: that is, if a path leads into a strongly connected
//! component in which a run can continue forever without starving a fair action ([`fair`]). The counterexample is a
//! lasso: the least of the shortest paths into such a component ([`route`]), and a short fair cycle in it ([`cycle`]).
//! Fairness is defined by [`System::fairness`](crate::system::System::fairness).
//!
//! `always possibly` needs no fairness: it is violated by a state from which the goal is unreachable ([`question`]).
//!
//! A probabilistic property depends on all runs together, and is computed by [`probability`].
//!
//! The algorithms work on any [`Graph`] and do not depend on systems, so they are tested on small graphs.
//!
//! If the graph consists of normal forms, fairness is checked on the original states ([`unrolled`]).
//!
//! # Cost
//!
//! Memory: four bytes per step and about eighteen per state during the check, in addition to the search's memory. Time:
//! every state is expanded once more, by as many threads as the search used. States in components of several states are
//! also expanded once per property, by one thread.
//!
//! # Limits
//!
//! If the search or this check reaches a limit, nothing is proven. If a state constraint has excluded states, a lasso
//! is still a run of the system, but the absence of one proves nothing, and the verdict is `Incomplete`.
//!
//! Only a state constraint can leave a system without a fair run, because a fair action is required only where it is
//! enabled. So a property is never verified for lack of fair runs.
//!
//! The limits with [normal forms](crate::system::System::normalize) are described in `unrolled`.

mod bits;
mod components;
mod cycle;
mod fair;
mod graph;
mod numbering;
mod probability;
mod question;
mod route;
mod steps;
mod stored;
mod unfair;
mod unrolled;

#[cfg(test)]
mod tests;

pub(super) use unfair::{Goal, RunGraph};

use super::common::Common;
use super::determinism::refuse_unrepeatable;
use super::livelock::{self, Livelock};
use super::report::{Undecided, Verdict};
use super::share::Explored;
use crate::check::source::{NumberedStep, Source};
use crate::system::{Kind, Probability, Trace};
use bits::Bits;
use graph::{Graph, Leg};
use probability::Odds;
use question::{Lasso, Question};
use stored::{Facts, Stored};

/// The result for a liveness property.
#[derive(Clone)]
pub(super) struct Finding {
    pub verdict: Verdict,
    /// Why the property is undecided, if it is.
    pub undecided: Option<Undecided>,
    /// The probability that was found, where one is claimed.
    pub probability: Option<Probability>,
    /// The run that violates the property.
    run: Option<Run>,
    /// The line that explains the last state of the run.
    note: Option<String>,
}

#[derive(Clone)]
struct Run {
    steps: Vec<NumberedStep>,
    /// The 1-based number of the step to which the run loops back, or at which it stutters forever. `None` for a run
    /// whose last state violates the property.
    goes_back_to: Option<usize>,
}

impl Finding {
    fn violated(run: Run) -> Self {
        Finding { run: Some(run), ..Finding::vacuous() }
    }

    fn verified() -> Self {
        Finding { verdict: Verdict::Verified, undecided: None, probability: None, run: None, note: None }
    }

    fn vacuous() -> Self {
        Finding { verdict: Verdict::Violated, ..Finding::verified() }
    }

    fn open(why: Undecided) -> Self {
        Finding { verdict: Verdict::Incomplete, undecided: Some(why), ..Finding::verified() }
    }

    /// Returns the length of the run that violates the property, including all steps of its cycle.
    pub fn steps(&self) -> Option<usize> {
        self.run.as_ref().map(|run| run.steps.len())
    }

    pub fn trace(&self, source: &dyn Source) -> Option<Trace> {
        let run = self.run.as_ref()?;
        let mut trace = Trace { loop_start: run.goes_back_to, ..source.trace(&run.steps) };
        if let Some(note) = &self.note {
            trace.state = format!("{}\n{note}\n", trace.state.trim_end());
        }
        Some(trace)
    }
}

/// Checks the liveness properties on the results of a complete search. Returns a finding for each, by property index.
/// If a livelock is not [ruled out](livelock::is_ruled_out), the `finally` properties get findings too.
pub(super) fn judge(common: &Common<'_>, explored: &Explored, may_livelock: bool) -> Vec<Option<Finding>> {
    let conditions = &common.conditions;
    let live: Vec<usize> =
        (0..conditions.properties.len()).filter(|p| conditions.properties[*p].is_liveness()).collect();
    let premises = conditions.premises.iter().filter(|(of, _)| live.contains(of)).map(|(_, index)| *index);
    let asked: Vec<usize> = live.iter().copied().chain(premises).collect();
    let mut findings: Vec<Option<Finding>> = conditions.properties.iter().map(|_| None).collect();
    if may_livelock {
        let finding = match livelock::shortest(common, explored) {
            _ if common.limit().is_some() => Finding { verdict: Verdict::Incomplete, ..Finding::verified() },
            Some(Livelock { run, note }) => {
                Finding { note: Some(note), ..Finding::violated(Run { steps: run, goes_back_to: None }) }
            }
            // The dead ends have shown that there is one.
            None => refuse_unrepeatable(),
        };
        let finally = findings.iter_mut().zip(&conditions.properties).filter(|(_, kind)| **kind == Kind::Finally);
        finally.for_each(|(found, _)| *found = Some(finding.clone()));
    }
    if live.is_empty() {
        return findings;
    }
    let are_goals = live.iter().all(|property| conditions.properties[*property] == Kind::Eventually);
    let Some((mut graph, facts)) = Stored::build(common, explored, &asked, are_goals) else { return findings };
    let holds = |condition: usize| {
        let place = asked.iter().position(|asked| *asked == condition);
        &facts.holds[place.expect("every condition of a liveness property was asked for")]
    };
    for property in live {
        let kind = conditions.properties[property];
        let bytes = if let Kind::WithProbability(_) = kind { probability::BYTES } else { 6 };
        if !common.allows(graph.count() * bytes) {
            break;
        }
        let finding = if let Kind::WithProbability(least) = kind {
            with_probability(&mut graph, least, holds(property))
        } else {
            let premise = conditions.premises.iter().find(|(of, _)| *of == property).map(|(_, index)| holds(*index));
            match answer(&mut graph, &facts, kind, premise, holds(property)) {
                Answer::Violated(run) => Finding::violated(run),
                _ if premise.is_some_and(Bits::is_empty) => Finding::vacuous(),
                Answer::Holds if facts.left_out.is_empty() => Finding::verified(),
                Answer::Holds => Finding::open(Undecided::Cut),
                Answer::Open => Finding::open(Undecided::NormalForm),
            }
        };
        if !graph.is_given_up() {
            findings[property] = Some(finding);
        }
    }
    findings
}

/// Checks that these states are reached with at least probability `least`.
fn with_probability(graph: &mut Stored<'_>, least: Probability, holds: &Bits) -> Finding {
    let odds = match Odds::of(graph, holds) {
        Ok(odds) => odds,
        Err(why) => return Finding::open(why),
    };
    let finding = if odds.probability >= least || graph.is_given_up() {
        Finding::verified()
    } else {
        let steps: Vec<_> = odds.failing_run(graph).into_iter().map(|leg| leg.step).collect();
        Finding::violated(Run { goes_back_to: Some(steps.len() + 1), steps })
    };
    Finding { probability: Some(odds.probability), ..finding }
}

/// The result of checking a property on the graph.
enum Answer {
    Violated(Run),
    Holds,
    /// Undecidable from the normal forms.
    Open,
}

/// Returns whether a run violates a property of this kind that holds in these states.
fn answer(graph: &mut Stored<'_>, facts: &Facts, kind: Kind, premise: Option<&Bits>, holds: &Bits) -> Answer {
    let question = match (kind, premise) {
        (Kind::Eventually, _) => question::eventually(graph, holds),
        (Kind::LeadsTo, Some(premise)) => question::leads_to(graph, premise, holds),
        (Kind::EventuallyAlways, _) => question::eventually_always(graph, holds),
        (Kind::AlwaysPossibly, _) => return out_of_reach(graph, facts, holds).map_or(Answer::Holds, Answer::Violated),
        _ => unreachable!("no other kind speaks of runs, and what leads to something has a premise"),
    };
    if graph.is_of_normal_forms() {
        return answer_of_normal_forms(graph, &question);
    }
    let run = question::fair_run(graph, &question).map(|Lasso { prefix, circle }| Run {
        goes_back_to: Some(prefix.len() + 1),
        steps: prefix.into_iter().chain(circle).map(|leg| leg.step).collect(),
    });
    run.map_or(Answer::Holds, Answer::Violated)
}

/// Returns the answer where states represent others with the same normal form: see [`unrolled`].
fn answer_of_normal_forms(graph: &mut Stored<'_>, question: &Question) -> Answer {
    let mut answer = Answer::Holds;
    for overlook in [false, true] {
        graph.overlook_data(overlook);
        let lasso = question::fair_run(graph, question);
        graph.overlook_data(false);
        let Some(lasso) = lasso else { continue };
        if let Some(steps) = unrolled::unrolled(graph, &lasso) {
            return Answer::Violated(Run { steps, goes_back_to: Some(lasso.prefix.len() + 1) });
        }
        answer = Answer::Open;
    }
    answer
}

/// Returns a run to a state from which no state that satisfies the property is reachable without a fault. A state that
/// a constraint excludes is assumed to reach one.
fn out_of_reach(graph: &mut Stored<'_>, facts: &Facts, holds: &Bits) -> Option<Run> {
    let mut good = holds.clone();
    good.extend(facts.exits.iter());
    graph.skips_faults = true;
    let hopeless = question::hopeless(graph, &good);
    graph.skips_faults = false;
    let way: Vec<Leg<NumberedStep>> = question::way_to(graph, &hopeless)?;
    let steps = match graph.is_of_normal_forms() {
        true => unrolled::along(graph, &way),
        false => way.into_iter().map(|leg| leg.step).collect(),
    };
    Some(Run { steps, goes_back_to: None })
}
