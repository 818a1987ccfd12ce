//! Shortens a counterexample, by leaving out the steps that it does not need.

use crate::check::common::Common;
use crate::check::expander::Expander;
use crate::check::share::Share;
use crate::check::source::NumberedStep;

/// Returns a run that violates `property`, and from which no step can be left out with the steps that need it.
pub(super) fn shorten(
    common: &Common<'_>,
    expander: &mut Expander<'_>,
    property: usize,
    mut run: Vec<NumberedStep>,
) -> Vec<NumberedStep> {
    loop {
        let length = run.len();
        for omitted in (0..length).rev() {
            let others = run.iter().enumerate().filter(|(place, _)| *place != omitted).map(|(_, step)| step);
            if omitted < run.len()
                && let Some(shorter) = violating_prefix(common, expander, property, others)
            {
                run = shorter;
            }
        }
        if run.len() == length {
            return run;
        }
    }
}

/// Takes those of `steps` that are enabled. Returns them up to the first state that violates `property`, if any does.
fn violating_prefix<'s>(
    common: &Common<'_>,
    expander: &mut Expander<'_>,
    property: usize,
    mut steps: impl Iterator<Item = &'s NumberedStep>,
) -> Option<Vec<NumberedStep>> {
    let mut share = Share::new(&common.conditions, 0);
    let mut taken = Vec::new();
    let mut enabled = Vec::new();
    expander.begin()?;
    loop {
        enabled.clear();
        let (_, quiescent) = expander.expand(&mut |step, _| enabled.push(step.clone()));
        share.judge(expander, &common.conditions.properties, taken.len(), 0, quiescent);
        if share.decided[property].is_some() {
            return Some(taken);
        }
        let step = steps.find(|step| enabled.contains(step))?;
        expander.take(step);
        taken.push(step.clone());
    }
}
