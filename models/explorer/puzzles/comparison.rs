//! Replays the steps of a mutant's run on the real algorithm, until the two react differently.

use serde::Serialize;
use synod::system::{AnyStep, AnySystem, TraceStep};
use synod_models::run::{Moment, Run};

/// A step to which the real algorithm and the mutant react differently. Effects that both have are left out.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Difference {
    /// The number of the step in the run, starting at 1.
    pub step: usize,
    /// The kind and the description of each effect that only the mutant has.
    pub faulty: Vec<(&'static str, String)>,
    /// The effects that only the real algorithm has.
    pub real: Vec<(&'static str, String)>,
}

pub fn first_difference(run: &Run, real: &AnySystem) -> Option<Difference> {
    let mut replay = Run::new(real).ok()?;
    for moment in &run.moments[1..] {
        let (step, trace) = moment.step.as_ref()?;
        let faulty = trace.effects();
        // Both were in the same state, so a step is missing only if the real algorithm would ignore its message.
        let real = match same_step(replay.last(), moment, step) {
            Some(index) => {
                replay.take(index)?;
                replay.last().trace().map(TraceStep::effects)?
            }
            None => vec![("ignored", "the message has no effect".to_string())],
        };
        if faulty != real {
            return Some(Difference {
                step: trace.number,
                faulty: except(&faulty, &real),
                real: except(&real, &faulty),
            });
        }
    }
    None
}

/// Returns the index of the real algorithm's step that reads like the mutant's. Their types differ.
fn same_step(real: &Moment, mutant: &Moment, step: &AnyStep) -> Option<usize> {
    let sentence = mutant.cursor.describe(step).sentence;
    real.choices().0.iter().position(|choice| real.cursor.describe(choice).sentence == sentence)
}

fn except(effects: &[(&'static str, String)], others: &[(&'static str, String)]) -> Vec<(&'static str, String)> {
    let own = effects.iter().filter(|effect| !others.contains(effect));
    // The effect that such a remark refers to may be one that both have.
    own.map(|(kind, text)| (*kind, text.trim_end_matches(" (as above)").to_string())).collect()
}
