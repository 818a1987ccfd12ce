//! The recording checker for algorithms that run in one of two forms.

use super::{Checker, Outcome, Replayer};
use synod::runtime::Runnable;
use synod::runtime::replay::{Error, Records};

/// Checks recordings of an algorithm that runs in one of two forms, such as with or without perfect links.
pub struct Either<A: Runnable, B: Runnable>(pub Replayer<A>, pub Replayer<B>);

impl<A: Runnable, B: Runnable> Checker for Either<A, B> {
    fn algorithm(&self) -> &'static str {
        self.0.algorithm()
    }

    /// Returns the result for the form that reproduces more of the recorded steps.
    fn judge(&self, records: &Records, steps: usize) -> Result<Outcome, Error> {
        let first = self.0.judge(records, steps)?;
        if first.nodes.iter().all(|node| node.difference.is_none()) {
            return Ok(first);
        }
        let second = self.1.judge(records, steps)?;
        let done = |judgement: &Outcome| judgement.nodes.iter().map(|node| node.steps).sum::<u64>();
        Ok(if done(&first) < done(&second) { second } else { first })
    }
}
