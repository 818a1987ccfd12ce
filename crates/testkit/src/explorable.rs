//! Operations on systems of any actor and history type.

use stateright::Model;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use synod::check::{self, Options, Refused, Report, Walks};
use synod::runtime::simulation::{Failure, Shrunk, Summary, Unsimulated};
pub use synod::system::StaterightChecker;
use synod::system::{AnyActor, AnyData, AnySystem};

/// A system that can be checked, simulated and explored without knowing its types.
pub trait Explorable {
    /// Model-checks the system with Synod's checker.
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    fn try_check(&self, options: &Options) -> Result<Report, Refused>;
    /// Serves stateright's Explorer for the system until the process exits.
    ///
    /// # Panics
    ///
    /// Panics if `address` cannot be bound.
    fn explore(&self, address: SocketAddr);
    /// Explores the system by random walks.
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    fn check_at_random(&self, options: &Options, walks: Walks) -> Result<Report, Refused>;
    /// Model-checks the system without state-space reduction.
    ///
    /// # Errors
    ///
    /// Fails if the checker rejects the system or the options.
    fn check_every_state(&self, options: &Options) -> Result<Report, Refused>;
    /// Returns the numbers of unique and of generated states that one of stateright's checkers finds.
    fn count_with_stateright(&self, checker: StaterightChecker) -> (u64, u64);
    /// Simulates the system, starting from `seed`, until `events` events have run, `interrupt` is set or a property is
    /// violated.
    ///
    /// # Errors
    ///
    /// Fails if the system's settings conflict.
    fn simulate(&self, seed: u64, events: u64, interrupt: &AtomicBool) -> Result<Simulated, Unsimulated>;
    /// Takes up to `steps` steps from the initial state, and returns each state and step as the Explorer shows it.
    /// `choose` receives the number of enabled steps and returns the index of the one to take.
    fn walk(&self, steps: usize, choose: &mut dyn FnMut(usize) -> usize) -> Vec<String>;
}

impl Explorable for AnySystem {
    fn try_check(&self, options: &Options) -> Result<Report, Refused> {
        check::check(self).options(options.clone()).try_run()
    }

    fn explore(&self, address: SocketAddr) {
        self.serve(address);
    }

    fn check_at_random(&self, options: &Options, walks: Walks) -> Result<Report, Refused> {
        check::check(self).options(options.clone()).try_walk(walks)
    }

    fn check_every_state(&self, options: &Options) -> Result<Report, Refused> {
        self.without_reduction().try_check(options)
    }

    #[inline]
    fn count_with_stateright(&self, checker: StaterightChecker) -> (u64, u64) {
        self.count_with(checker)
    }

    fn simulate(&self, seed: u64, events: u64, interrupt: &AtomicBool) -> Result<Simulated, Unsimulated> {
        let seeds = (0..).map(|run| seed.wrapping_add(run)).take_while(|_| !interrupt.load(Ordering::Relaxed));
        Ok(self.simulation()?.search_seeds(seeds, events).into())
    }

    fn walk(&self, steps: usize, choose: &mut dyn FnMut(usize) -> usize) -> Vec<String> {
        let mut state = self.init_states().remove(0);
        let mut shown = vec![format!("{state:#?}")];
        for _ in 0..steps {
            let mut actions = Vec::new();
            self.actions(&state, &mut actions);
            if actions.is_empty() {
                break;
            }
            let action = actions.swap_remove(choose(actions.len()));
            shown.push(self.format_action(&action));
            shown.extend(self.format_step(&state, action.clone()));
            state = self.next_state(&state, action).expect("every step leads somewhere");
        }
        shown
    }
}

/// The result of a simulation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Simulated {
    /// The number of runs, each with its own seed.
    pub runs: u64,
    /// The total number of events.
    pub events: u64,
    /// The number of runs that became quiescent.
    pub rests: u64,
    /// The `sometimes` properties that were satisfied.
    pub reached: Vec<&'static str>,
    /// The properties that no run has checked.
    pub unchecked: Vec<&'static str>,
    /// The violation that ended the simulation, if any.
    pub fallen: Option<Fallen>,
}

/// A violation found by simulation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fallen {
    /// The name of the violated property.
    pub property: &'static str,
    /// The seed of the run.
    pub seed: u64,
    /// The minimized counterexample.
    pub shrunk: Shrunk,
}

/// Converts the result of a search, and shrinks its counterexample.
impl From<Result<Summary, Box<Failure<AnyActor, AnyData>>>> for Simulated {
    fn from(result: Result<Summary, Box<Failure<AnyActor, AnyData>>>) -> Self {
        let failure = match result {
            Ok(Summary { runs, events, rests, reached, unchecked }) => {
                return Simulated { runs, events, rests, reached, unchecked, fallen: None };
            }
            Err(failure) => failure,
        };
        let Summary { runs, events, rests, reached, mut unchecked } = failure.summary_before().clone();
        unchecked.retain(|property| *property != failure.property && failure.run.unchecked.contains(property));
        let fallen = Some(Fallen { property: failure.property, seed: failure.run.seed, shrunk: failure.shrink() });
        Simulated { runs: runs + 1, events: events + failure.run.events, rests, reached, unchecked, fallen }
    }
}
