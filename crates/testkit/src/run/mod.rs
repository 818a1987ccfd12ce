//! Runs with the picture of each process after each step. This is not a stable interface.
//!
//! Faults that a system does not model are numbered after its own steps, and a user's partition only withholds
//! deliveries. Neither changes the system.

mod moment;
mod moves;
mod playground;
mod schedule;

pub use moment::Moment;
pub use moves::Move;
pub use playground::{HINT, Input, Playground};
pub use schedule::Schedule;

use std::sync::Arc;
use synod::system::cursor::Cursor;
use synod::system::{AnyStep, AnySystem, Trace, svg, svg_with_roles};

/// A run from the initial state. Clones share their moments.
#[derive(Clone)]
pub struct Run {
    /// The index of the initial state, which is 0, and then that of each step among the [choices](Moment::choices).
    /// It is `usize::MAX` for any other [move](Run::moves).
    pub path: Vec<usize>,
    /// The initial state, and the state after each move.
    pub moments: Vec<Arc<Moment>>,
}

impl Run {
    /// Starts a run. Fails if the system's settings conflict.
    pub fn new(system: &AnySystem) -> Result<Self, String> {
        Ok(Run { path: vec![0], moments: vec![Arc::new(Moment::first(Cursor::new(system)?))] })
    }

    /// Returns the run that a trace describes, if the system has it.
    pub fn of(system: &AnySystem, trace: &Trace) -> Option<Self> {
        let mut run = Run::new(system).ok()?;
        for step in system.steps(trace)? {
            run.take(run.last().choices().0.iter().position(|choice| *choice == step)?)?;
        }
        Some(run)
    }

    /// Returns the run with this path, if there is one.
    pub fn branch(&self, path: &[usize]) -> Option<Self> {
        self.with_moves(&Move::choices(path)).ok()
    }

    /// Takes the step with this index, if there is one.
    pub fn take(&mut self, index: usize) -> Option<()> {
        self.make(Move::Choice(index)).ok()
    }

    /// Returns the run with these moves, or the reason why there is none. It shares their common prefix with this run.
    pub fn with_moves(&self, moves: &[Move]) -> Result<Self, String> {
        let common = self.moments.iter().zip(moves).take_while(|(moment, next)| moment.cause == **next).count();
        if common == 0 {
            return Err(moment::NO_RUN.to_string());
        }
        let mut run = Run { path: self.path[..common].into(), moments: self.moments[..common].into() };
        moves[common..].iter().try_for_each(|next| run.make(next.clone()))?;
        Ok(run)
    }

    /// Makes a move, or returns the reason why it is impossible.
    pub fn make(&mut self, next: Move) -> Result<(), String> {
        let mut moment = self.last().after(&next)?;
        self.path.push(if let Move::Choice(index) = next { index } else { usize::MAX });
        moment.cause = next;
        self.moments.push(Arc::new(moment));
        Ok(())
    }

    /// Returns the choice of the initial state, and then each move.
    pub fn moves(&self) -> Vec<Move> {
        self.moments.iter().map(|moment| moment.cause.clone()).collect()
    }

    pub fn last(&self) -> &Moment {
        self.moments.last().expect("a run has an initial state")
    }

    pub fn steps(&self) -> Vec<AnyStep> {
        self.moments.iter().filter_map(|moment| Some(moment.step.as_ref()?.0.clone())).collect()
    }

    pub fn name_roles(&self, trace: &Trace) -> Trace {
        let mut trace = trace.clone();
        for (step, before) in trace.steps.iter_mut().zip(&self.moments) {
            step.text = before.with_roles(&step.text);
        }
        trace
    }
}

fn viewed(system: &AnySystem, trace: &Trace) -> Option<Run> {
    system.viewer.as_ref().and_then(|_| Run::of(system, trace))
}

/// Returns a trace for display, in which each step names the roles that its processes had before it.
pub fn with_roles(system: &AnySystem, trace: &Trace) -> Trace {
    viewed(system, trace).map_or_else(|| trace.clone(), |run| run.name_roles(trace))
}

/// Returns the sequence diagram of a trace. The heading of each process has its first role and its last.
pub fn diagram(system: &AnySystem, trace: &Trace) -> String {
    let Some(run) = viewed(system, trace) else { return svg(trace) };
    svg_with_roles(&run.name_roles(trace), &headings(&run))
}

/// Returns the first role of each process in a trace, and its last role if that differs.
pub(crate) fn roles(system: &AnySystem, trace: &Trace) -> Vec<Vec<String>> {
    viewed(system, trace).map_or(Vec::new(), |run| headings(&run))
}

fn headings(run: &Run) -> Vec<Vec<String>> {
    let heading = |id| match (run.moments[0].role(id), run.last().role(id)) {
        (Some(first), Some(last)) if first != last => vec![first.to_string(), format!("→ {last}")],
        (first, last) => Vec::from_iter(first.or(last).map(str::to_string)),
    };
    (0..run.last().pictures.len()).map(heading).collect()
}
