//! The faults that wait for a [`Milestone`].

use super::Process;
use crate::runtime::env::{Milestone, lock};
use std::ops::Range;
use std::sync::Mutex;
use tokio::sync::oneshot;

/// What happens to the process. It may hold any lock of the runtime.
pub type Strike = Box<dyn FnOnce(&Process) + Send>;

#[derive(Default)]
pub struct Traps(Mutex<Vec<Trap>>);

struct Trap {
    milestone: Milestone,
    machines: Range<usize>,
    /// The number of times that the milestone is reached without a fault.
    passes: usize,
    strike: Strike,
    sprung: oneshot::Sender<usize>,
}

impl Traps {
    /// Returns the channel that gets the machine on which the trap has sprung. Dropping it removes the trap.
    pub fn set(
        &self,
        milestone: Milestone,
        machines: Range<usize>,
        passes: usize,
        strike: Strike,
    ) -> oneshot::Receiver<usize> {
        let (sprung, machine) = oneshot::channel();
        lock(&self.0).push(Trap { milestone, machines, passes, strike, sprung });
        machine
    }

    pub fn spring(&self, milestone: Milestone, process: &Process) {
        let mut traps = lock(&self.0);
        traps.retain(|trap| !trap.sprung.is_closed());
        let due = Vec::from_iter(traps.extract_if(.., |trap| trap.is_due(milestone, process.machine())));
        drop(traps);
        for trap in due {
            (trap.strike)(process);
            let _ = trap.sprung.send(process.machine());
        }
    }
}

impl Trap {
    /// Counts a pass, if the trap waits for this milestone on this machine.
    fn is_due(&mut self, milestone: Milestone, machine: usize) -> bool {
        if self.milestone != milestone || !self.machines.contains(&machine) {
            return false;
        }
        let is_due = self.passes == 0;
        self.passes = self.passes.saturating_sub(1);
        is_due
    }
}
