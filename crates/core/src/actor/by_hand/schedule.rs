//! The pending timers and random choices of one process.

use crate::random::Random;
use crate::step::{Change, Input};
use std::collections::BTreeMap;
use std::time::Duration;

/// Time must pass even if a process keeps setting a timer without delay.
const MIN_DELAY: Duration = Duration::from_micros(1);

pub(super) struct Schedule<T, R> {
    id: u32,
    processes: u32,
    /// The time until each timer expires.
    timers: BTreeMap<T, Duration>,
    choices: BTreeMap<String, Vec<R>>,
    random: Random,
}

impl<T: Clone + Ord, R: Clone + PartialEq> Schedule<T, R> {
    pub fn new(id: usize, processes: usize) -> Self {
        let (id, processes) = (id as u32, processes.max(id + 1) as u32);
        Schedule { id, processes, timers: BTreeMap::new(), choices: BTreeMap::new(), random: Random::new(id.into()) }
    }

    pub fn apply(&mut self, changes: &[Change<T, R>]) {
        for change in changes {
            match change {
                Change::SetTimer(timer, range) => {
                    let delay = range.start + range.end.saturating_sub(range.start) / self.processes * self.id;
                    self.timers.insert(timer.clone(), delay.max(MIN_DELAY));
                }
                Change::CancelTimer(timer) => _ = self.timers.remove(timer),
                Change::Choose(key, values) if values.is_empty() => _ = self.choices.remove(key),
                Change::Choose(key, values) => _ = self.choices.insert(key.clone(), values.clone()),
            }
        }
    }

    /// Removes the timer or the choice that `input` answers.
    pub fn consume<Request, Wire>(&mut self, input: &Input<Request, Wire, T, R>) {
        match input {
            Input::Timeout(timer) => _ = self.timers.remove(timer),
            Input::Random(value) => {
                if let Some((key, _)) = self.choices.iter().find(|(_, values)| values.contains(value)) {
                    self.choices.remove(&key.clone());
                }
            }
            Input::Request(_) | Input::Wire { .. } => {}
        }
    }

    /// Returns the result of a pending choice, or else an expired timer.
    pub fn due<Request, Wire>(&mut self) -> Option<Input<Request, Wire, T, R>> {
        match self.choices.values().next() {
            Some(values) => Some(Input::Random(values[self.random.below(values.len())].clone())),
            None => self.timers.iter().find(|(_, left)| left.is_zero()).map(|(timer, _)| Input::Timeout(timer.clone())),
        }
    }

    pub fn next_delay(&self) -> Option<Duration> {
        self.timers.values().copied().min()
    }

    /// Lets time pass, which must not exceed [`Self::next_delay`].
    pub fn advance(&mut self, elapsed: Duration) {
        self.timers.values_mut().for_each(|left| *left -= elapsed);
    }

    pub fn clear(&mut self) {
        self.timers.clear();
        self.choices.clear();
    }
}
