//! State machines, checked against `tla/register/Histories.tla`: a ledger is a register that holds its last command.

use super::memory::{self, Access};
use super::{Entry, Mapped, translated};
use synod::consensus::raft;
use synod::link::rpc;
use synod::replication::view;
use synod::runtime::replay::Observed;
use synod_nodes::Payload;
use synod_nodes::application::Head;
use synod_nodes::problem::{Consistency, Machine};
use synod_nodes::value::{Indication, Request};

/// A request with its number, and its command; the empty command is a query.
#[derive(Clone, Debug)]
pub struct Command(pub u64, pub Payload);

/// The answer to the request with a number.
#[derive(Clone, Debug)]
pub struct Answer(pub u64, pub Outcome);

/// The outcome of a request.
#[derive(Clone, Copy, Debug)]
pub enum Outcome {
    /// The machine has returned this.
    Output(Head),
    /// The request has had no effect.
    Refused,
    /// The request may have had its effect.
    Unknown,
}

/// Returns the history of a state machine.
pub fn history(machine: Machine, history: &[Entry]) -> Vec<Entry<Command, Answer>> {
    translated(history, |_, request| command(machine, request), |indication| answer(machine, indication))
}

fn command(machine: Machine, request: &Request) -> Option<Command> {
    let (number, command) = match machine {
        Machine::Log => match request.get::<raft::Request<Payload>>() {
            raft::Request::Propose { number, command } | raft::Request::ProposeOnce { number, command, .. } => {
                (number, command)
            }
            raft::Request::Read { number, query } => (number, query),
            _ => return None,
        },
        Machine::Views => match request.get::<view::Request<Payload>>() {
            view::Request::Apply { number, command } | view::Request::Read { number, query: command } => {
                (number, command)
            }
            _ => return None,
        },
        Machine::Calls => {
            let rpc::Call::<Payload> { number, command, .. } = request.get();
            (number, command)
        }
    };
    Some(Command(*number, command.clone()))
}

/// Returns the answer in an indication of a state machine, if it has one.
pub fn answer(machine: Machine, indication: &Indication) -> Option<Answer> {
    let (number, outcome) = match machine {
        Machine::Log => match indication.get::<raft::Indication<Head>>() {
            raft::Indication::Applied { number, output, .. } | raft::Indication::Answered { number, output } => {
                (number, Outcome::Output(*output))
            }
            raft::Indication::Refused { number, .. } => (number, Outcome::Refused),
            raft::Indication::Covered { number } => (number, Outcome::Unknown),
            _ => return None,
        },
        Machine::Views => match indication.get::<view::Indication<Head>>() {
            view::Indication::Answered(number, output) => (number, Outcome::Output(*output)),
            view::Indication::Busy(number) => (number, Outcome::Refused),
            _ => return None,
        },
        Machine::Calls => match indication.get::<rpc::Answer<Head>>() {
            rpc::Answer::Returned { number, output } => (number, Outcome::Output(*output)),
            rpc::Answer::Unknown { number } => (number, Outcome::Unknown),
        },
    };
    Some(Answer(*number, outcome))
}

/// Returns the length of the prefix that has `events` events besides refused requests and their refusals. Before the
/// first leader is elected, a history has nothing else.
pub fn with_refusals(machine: Machine, history: &[Entry], events: usize) -> usize {
    let is_refusal = |entry: &Entry| match &entry.event {
        Observed::Indication(indication) => matches!(answer(machine, indication), Some(Answer(_, Outcome::Refused))),
        _ => false,
    };
    let (mut end, mut at) = (events, 0);
    while at < end.min(history.len()) {
        end = end.saturating_add(2 * usize::from(is_refusal(&history[at])));
        at += 1;
    }
    end
}

/// Maps a history.
pub fn map(history: &[Entry<Command, Answer>]) -> Mapped {
    let is_query = |request: u64, node: usize, index: usize| {
        let earlier = history[..index].iter().rev().filter(|entry| entry.node == node);
        let mut commands = earlier.filter_map(|entry| match &entry.event {
            Observed::Request(Command(number, command)) if *number == request => Some(command),
            _ => None,
        });
        commands.next() == Some(&Payload::default())
    };
    let mut accesses = translated(
        history,
        |_, Command(number, command)| {
            let write = (*command != Payload::default()).then(|| (0, Payload::numbered(command.number(), 0)));
            Some(Access { number: *number, key: Payload::default(), cells: 1, write })
        },
        |Answer(number, outcome)| match outcome {
            Outcome::Output(head) => {
                [memory::Answer(*number, Some(vec![(head.commands > 0).then(|| Payload::numbered(head.last, 0))]))]
            }
            Outcome::Refused => [memory::Answer(*number, None)],
            // It answers no request, so that the request stays open.
            Outcome::Unknown => [memory::Answer(u64::MAX, None)],
        },
    );
    for (index, entry) in accesses.iter_mut().enumerate() {
        if let Observed::Indication(memory::Answer(number, Some(found))) = &mut entry.event
            && !is_query(*number, entry.node, index)
        {
            found.clear();
        }
    }
    memory::map(Consistency::Atomic, &accesses)
}
