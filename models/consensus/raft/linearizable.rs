//! Checks that the history of operations on the state machine is linearizable.

use super::Server;
use super::asked::{Asked, Asking, answered_once};
use synod::consensus::raft::{Indication, Request};
use synod::consistency::{Call, HistoryChecker, Linearizable, Object};
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System};

/// The sequential specification: the number of applied commands, which is all that the state machine returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Count(usize);

/// An application's operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub enum Operation {
    /// Proposes a command.
    Propose,
    /// Reads the result that a command would return.
    Read,
}

impl Object for Count {
    type Operation = Operation;
    type Answer = usize;

    fn apply(&mut self, operation: &Operation) -> usize {
        let with_one_more = self.0 + 1;
        if let Operation::Propose = operation {
            self.0 = with_one_more;
        }
        with_one_more
    }

    fn changes_nothing(operation: &Operation) -> bool {
        matches!(operation, Operation::Read)
    }
}

/// The state of the linearizability checker, and the results of reads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Judged {
    judge: Linearizable<Count>,
    /// The result of each read, by request number.
    pub read: std::collections::BTreeMap<u64, usize>,
    /// The pending requests.
    asked: Asked,
}

impl Asking for Judged {
    fn asked(&self) -> &Asked {
        &self.asked
    }
}

impl Judged {
    fn observe(&mut self, seen: &ObservationOf<Server>) {
        self.asked.observe(seen);
        let call = |process: &Id, number: &u64| Call { process: *process, number: *number };
        match seen {
            Observation::Request { process, request: Request::Propose { number, .. } } => {
                self.judge.call(call(process, number), Operation::Propose);
            }
            Observation::Request { process, request: Request::Read { number, .. } } => {
                self.judge.call(call(process, number), Operation::Read);
            }
            Observation::Indication { process, indication: Indication::Applied { number, output, .. } } => {
                self.judge.answer(call(process, number), *output);
            }
            Observation::Indication { process, indication: Indication::Answered { number, output } } => {
                self.read.insert(*number, *output);
                self.judge.answer(call(process, number), *output);
            }
            Observation::Indication { process, indication: Indication::Refused { number, .. } } => {
                self.judge.refuse(call(process, number));
            }
            Observation::Crash { process } => self.judge.crash(*process),
            _ => {}
        }
    }
}

/// Builds a system from `servers`, and asserts that its history is linearizable.
pub fn judged(servers: Vec<Server>) -> System<Server, Judged> {
    let nothing = Judged { judge: Linearizable::new(Count(0)), read: Default::default(), asked: Asked::default() };
    answered_once(System::new(servers).observing(nothing, |judged: &mut Judged, seen| judged.observe(seen)))
        .always("linearizable reads and writes")
        .history(|judged: &Judged| judged.judge.is_satisfied())
}
