//! Checks that each request gets exactly one response, by comparing the requests that applications are waiting on with
//! those that their servers hold as pending.

use super::{Known, Server};
use std::collections::BTreeSet;
use synod::consensus::raft::Request;
use synod::event::Data;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System, history};

/// The requests that applications are waiting on. Correct servers track the same information, so this history adds no
/// states to a system.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Asked {
    /// The pending requests, as process and request number.
    waiting: BTreeSet<(Id, u64)>,
    /// Whether a request that was not pending got a response.
    twice: bool,
}

/// A history that tracks pending requests.
pub trait Asking: Data {
    /// Returns the pending requests.
    fn asked(&self) -> &Asked;
}

impl Asked {
    /// Records requests, responses and crashes. A crash discards the pending requests of that process.
    pub fn observe(&mut self, seen: &ObservationOf<Server>) {
        match seen {
            Observation::Request { process, request } => {
                let (first, count) = numbers(request);
                self.waiting.extend((first..).take(count).map(|number| (*process, number)));
            }
            Observation::Indication { process, indication } => {
                self.twice |= !self.waiting.remove(&(*process, indication.number()));
            }
            Observation::Crash { process } => self.waiting.retain(|(other, _)| other != process),
            _ => {}
        }
    }

    /// Returns `true` if no request is pending.
    pub fn is_answered(&self) -> bool {
        self.waiting.is_empty()
    }

    fn by(&self, process: Id) -> usize {
        self.waiting.iter().filter(|(other, _)| *other == process).count()
    }
}

/// Returns the first request number that `request` uses, and how many it uses.
fn numbers(request: &Request<u8>) -> (u64, usize) {
    match request {
        Request::ProposeAll { number, commands } => (*number, commands.len()),
        Request::Propose { number, .. }
        | Request::Open { number }
        | Request::ProposeOnce { number, .. }
        | Request::Read { number, .. }
        | Request::Reconfigure { number, .. }
        | Request::Transfer { number, .. } => (*number, 1),
    }
}

/// Returns the number of application requests that the server tracks as pending.
fn known_to_wait(state: &Known) -> usize {
    let (change, transfer) = (state.reconfiguration.is_some(), state.handover.is_some());
    state.proposals.len() + state.reads.len() + usize::from(change) + usize::from(transfer)
}

/// Asserts that no request gets two responses, and that no server forgets a pending request.
pub fn answered_once<H: Asking>(system: System<Server, H>) -> System<Server, H> {
    system
        .always("each request gets at most one response")
        .history(|history: &H| !history.asked().twice)
        .always("unanswered requests stay pending")
        .each_process_with_history(|id, process, history| {
            process.state().is_none_or(|state| history.asked().by(id) == known_to_wait(state))
        })
}

/// Asserts that every request to a server that stays up eventually gets a response.
pub fn answered_eventually<H: Asking>(system: System<Server, H>) -> System<Server, H> {
    system.leads_to(
        "every request gets a response",
        history(|history: &H| !history.asked().is_answered()),
        history(|history: &H| history.asked().is_answered()),
    )
}
