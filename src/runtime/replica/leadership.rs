//! The driver's leadership transfer, of which at most one is in progress.

use super::Error;
use super::actor::Request;
use crate::consensus::replicated_log::{Indication, Refusal};
use crate::quorum::ProcessSet;
use stateright::actor::Id;
use tokio::sync::oneshot;

type Reply = oneshot::Sender<Result<(), Error>>;

const IN_PROGRESS: &str = "another leadership transfer is in progress";

#[derive(Default)]
pub(super) struct Transfers(Option<Transfer>);

struct Transfer {
    candidates: ProcessSet,
    /// The number of the request, once it is submitted.
    number: Option<u64>,
    reply: Reply,
}

impl Transfers {
    pub fn begin(&mut self, to: Id, reply: Reply) {
        match &self.0 {
            Some(other) if !other.reply.is_closed() => _ = reply.send(Err(Error::Unavailable(IN_PROGRESS.into()))),
            _ => self.0 = Some(Transfer { candidates: [to].into_iter().collect(), number: None, reply }),
        }
    }

    /// Begins a transfer to any of the candidates, and abandons the previous one.
    pub fn replace(&mut self, candidates: ProcessSet) -> oneshot::Receiver<Result<(), Error>> {
        let (reply, result) = oneshot::channel();
        self.0 = Some(Transfer { candidates, number: None, reply });
        result
    }

    /// Returns the request that is to be made, if any, and takes its number from `next`.
    pub fn submit(&mut self, next: &mut u64) -> Option<Request> {
        let transfer = self.0.as_mut().filter(|transfer| transfer.number.is_none() && !transfer.reply.is_closed())?;
        let number = *transfer.number.insert(*next);
        *next += 1;
        Some(Request::TransferLeadership(number, transfer.candidates))
    }

    /// The node has refused the requests from this number on.
    pub fn take_back(&mut self, first: u64) {
        if let Some(transfer) = &mut self.0 {
            transfer.number.take_if(|number| *number >= first);
        }
    }

    pub fn on_answer<O>(&mut self, answer: &Indication<O>) {
        let Some(Transfer { reply, .. }) = self.0.take_if(|it| it.number == Some(answer.number())) else { return };
        let _ = reply.send(match answer {
            Indication::Refused { reason, .. } => Err(error(reason)),
            _ => Ok(()),
        });
    }
}

fn error(refusal: &Refusal) -> Error {
    match refusal {
        Refusal::NotLeader { leader } => {
            Error::Invalid(format!("only the leader can transfer leadership; call replica {}", usize::from(*leader)))
        }
        Refusal::NoVoter => Error::Invalid("leadership can be transferred only to a voter".into()),
        Refusal::NoLeader => Error::Unavailable("no leader is known".into()),
        Refusal::Changing => Error::Unavailable(IN_PROGRESS.into()),
        _ => Error::Unavailable("the new leader did not take over; check that it is running and has caught up".into()),
    }
}
