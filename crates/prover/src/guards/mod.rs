//! Checks on a proof. An error in the translator, or a contradictory assumption, could prove anything.

mod graph;
mod steps;
mod tlc;

use std::collections::BTreeSet;
use std::path::Path;

use crate::error::Result;
use crate::goals::Goals;
use crate::model::Model;
use crate::plan::Plan;
use crate::report::Report;
use crate::solver::Solver;
use crate::source::Source;

/// The assumptions must allow an initial state, no action may be disabled unless the plan says so, and no formula that
/// the plan lists as violated may be proved.
pub fn not_vacuous(goals: &Goals, solver: &Solver, report: &mut Report) -> Result<()> {
    if let Some(formula) = goals.satisfiable()?
        && solver.has_model(formula)?
    {
        report.line("guard", "z3 has found constants that satisfy the assumptions, and an initial state");
    } else if solver.proves_all(&goals.no_initial_state)? {
        report.failure("Init is impossible: the assumptions contradict each other or Init");
        return Ok(());
    } else {
        report
            .line("warning", "no evidence that the assumptions can hold: neither a model nor a contradiction is known");
    }
    for (action, steps) in &goals.enabled {
        let mut is_disabled = true;
        for step in steps {
            is_disabled = is_disabled && solver.is_obvious(step)?;
        }
        if is_disabled {
            report
                .failure(format!("{action} is impossible: the assumptions are too strong, or `disabled` must list it"));
        }
    }
    for goal in &goals.violated {
        if solver.proves_all(std::slice::from_ref(goal))? {
            report.failure(format!("{} is listed as violated, but follows from the invariant", goal.name));
        }
    }
    Ok(())
}

/// After each seeded error, the goal that the plan names must not be proved.
pub fn seeded_errors(plan: &Plan, solver: &Solver, report: &mut Report) -> Result<()> {
    let mut refused = 0;
    for (name, error) in &plan.errors {
        let source = Source::read(&plan.module, Some((&error.old, &error.new)))?;
        let mut goals = Goals::new(source, plan, |action| error.goal.split(' ').next() == Some(action))?.to_prove;
        goals.retain(|goal| goal.name == error.goal);
        if goals.is_empty() {
            return plan.fail(format!("the error `{name}` names the goal `{}`, which does not exist", error.goal));
        }
        if solver.proves_all(&goals)? {
            report.failure(format!("`{}` is proved despite the seeded error {name}", error.goal));
        } else {
            refused += 1;
        }
    }
    report.line("guard", format!("{refused} of {} seeded errors are refused", plan.errors.len()));
    Ok(())
}

/// TLC must agree with the proof on each instance, and the translation must allow the steps that TLC finds.
pub fn against_tlc(plan: &Plan, solver: &Solver, jar: &Path, report: &mut Report) -> Result<()> {
    if plan.instances.is_empty() {
        return plan.fail("the guard `tlc` needs at least one table [instances.NAME]");
    }
    let mut model = Model::new(Source::read(&plan.module, None)?, plan)?;
    model.enter_state();
    let mut actions = Vec::new();
    for (name, site) in model.actions()? {
        actions.push(steps::Action { name, site, steps: model.steps(site)? });
    }
    let (mut taken, mut violated) = (BTreeSet::new(), BTreeSet::new());
    for (name, instance) in &plan.instances {
        let run = match tlc::run(jar, plan, instance, &model, &actions)? {
            Ok(run) => run,
            Err(reason) => {
                report.failure(format!("TLC disagrees on the instance {name}: {reason}"));
                return Ok(());
            }
        };
        let samples = run.graph.samples();
        let refused = steps::not_allowed(&mut model, &run.constants, &actions, &samples, solver)?;
        for action in &refused {
            report.failure(format!("z3 cannot confirm that the translation allows a step of {action} in {name}"));
        }
        let (states, allowed) = (run.graph.states.len(), samples.len() - refused.len());
        report
            .line("guard", format!("TLC agrees in the {states} states of {name}; {allowed} of its steps are allowed"));
        taken.extend(samples.iter().filter_map(|sample| Some(actions[sample.from?.0].name.clone())));
        violated.extend(run.violated);
    }
    for action in actions.iter().filter(|a| !taken.contains(&a.name) && !plan.disabled.contains(&a.name)) {
        report.failure(format!("no instance has a step of {}", action.name));
    }
    for action in plan.disabled.iter().filter(|action| taken.contains(*action)) {
        report.failure(format!("TLC finds a step of {action}, which is listed as disabled"));
    }
    for formula in plan.violated.iter().filter(|formula| !violated.contains(*formula)) {
        report.failure(format!("{formula} is listed as violated, but holds in every instance"));
    }
    Ok(())
}
