//! The driver's leadership transfer, of which at most one is in progress.

use crate::consensus::replicated_log::{Indication, Refusal};
use crate::quorum::ProcessSet;
use crate::runtime::replica::error::Error;
use stateright::actor::Id;
use tokio::sync::oneshot;

type Reply = oneshot::Sender<Result<(), Error>>;

const IN_PROGRESS: &str = "another leadership transfer is in progress";

#[derive(Default)]
pub(super) struct Transfers(Option<Transfer>);

struct Transfer {
    candidates: ProcessSet,
    reply: Reply,
}

impl Transfers {
    /// Returns `false` if another transfer is in progress.
    pub fn begin(&mut self, to: Id, reply: Reply) -> bool {
        if self.candidates().is_some() {
            let _ = reply.send(Err(Error::Unavailable(IN_PROGRESS.into())));
            return false;
        }
        self.0 = Some(Transfer { candidates: [to].into_iter().collect(), reply });
        true
    }

    /// Begins a transfer to any of the candidates, and abandons the previous one.
    pub fn replace(&mut self, candidates: ProcessSet) -> oneshot::Receiver<Result<(), Error>> {
        let (reply, result) = oneshot::channel();
        self.0 = Some(Transfer { candidates, reply });
        result
    }

    /// Returns the replicas of which one is to lead, while a caller waits for that.
    pub fn candidates(&self) -> Option<ProcessSet> {
        self.0.as_ref().filter(|transfer| !transfer.reply.is_closed()).map(|transfer| transfer.candidates)
    }

    pub fn on_answer<O>(&mut self, answer: &Indication<O>) {
        let Some(Transfer { reply, .. }) = self.0.take() else { return };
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
