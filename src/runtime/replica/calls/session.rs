//! Client sessions, in which a command can be retried after an unknown outcome.

use super::handle::Replica;
use crate::runtime::Encoding;
use crate::runtime::host::Feature;
use crate::runtime::replica::error::{Error, Outcome};
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::envelope::Request;
use crate::runtime::replica::values::tagged::Tagged;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A client's session, for [`Replica::propose_once`]. It works on every replica of its cluster, and can be stored, so
/// that a client can retry after its own restart.
///
/// A cluster keeps the 250,000 sessions that were used most recently. If requests have names of their own, a
/// [key](Replica::propose_with_key) is simpler.
///
/// A restored or recovered cluster has none of the old cluster's sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    id: u64,
    /// The sequence number of the current command.
    serial: u64,
}

impl Session {
    /// Gives up on a command whose outcome is unknown, so that the next call proposes a new one. The abandoned command
    /// is applied before that one, or never.
    pub fn skip(&mut self) {
        self.serial += 1;
    }
}

impl<C: Serialize + DeserializeOwned, O> Replica<C, O> {
    /// Opens a session, which takes one entry in the log.
    ///
    /// # Errors
    ///
    /// See [`propose`](Self::propose). It is always safe to call again.
    pub async fn open_session(&self) -> Result<Session, Error> {
        loop {
            match self.call(Action::OpenSession).await {
                Err(Error::OutputLost) => {}
                opened => return opened.map(|(id, _)| Session { id, serial: 1 }),
            }
        }
    }

    /// Like [`propose`](Self::propose), but a failed or canceled call can be repeated, on any replica: the command is
    /// applied at most once, and the retry returns its output.
    ///
    /// The session moves on once the command is known to be applied. Until then each call is a retry, whatever its
    /// command is. To propose another command, call [`Session::skip`] first.
    ///
    /// If the machine declares [`OUTPUTS`](super::MemoryStateMachine::OUTPUTS), the cluster keeps the session's last
    /// output as it keeps that of a key. Otherwise a replica that has already returned the output needs a
    /// [copy](super::MemoryStateMachine::clone_output), which it keeps for the last 1,024 sessions, and not across a
    /// restart or a snapshot transfer.
    ///
    /// # Errors
    ///
    /// - Those of [`propose`](Self::propose), whose outcome describes this attempt alone.
    /// - [`Error::NotARetry`] if an earlier attempt with other bytes was applied. Commands with a hash map or hash set
    ///   have no fixed encoding, so two of them count as the same if they differ only in the order of their bytes.
    /// - [`Error::OutputLost`] if this replica no longer has the output.
    /// - [`Error::SessionExpired`].
    pub async fn propose_once(&self, session: &mut Session, command: C) -> Result<O, Error> {
        let (Session { id, serial }, bytes) = (session.clone(), self.encode(command)?);
        let command = self.keeping_output(self.tag(bytes.clone(), id).await?);
        let mut is_unordered = false;
        let mut is_submitted = false;
        let result = loop {
            match self.call(Action::ProposeOnce { session: id, serial, command: command.clone(), is_unordered }).await {
                Ok((0, _)) => {}
                Ok((_, output)) => break output.ok_or(Error::OutputLost),
                Err(Error::NotARetry) if !is_unordered && has_several_encodings::<C>(&bytes) => is_unordered = true,
                Err(Error::NotARetry) => break Err(Error::NotARetry),
                Err(error) if is_submitted && error.outcome() == Outcome::NotApplied => {
                    return Err(Error::Unknown(error.into()));
                }
                Err(error) => return Err(error),
            }
            is_submitted = true;
        };
        session.skip();
        result
    }

    /// Asks the cluster to store the command's output, if it can. A session works without that.
    fn keeping_output(&self, command: Tagged) -> Command {
        let shared = &self.shared;
        if !shared.declared.keeps_outputs
            || !shared.has_room_for_keys()
            || !shared.members.has_started(Feature::Context)
        {
            return command.into();
        }
        let request = Request::Session { session: command.session, retention_millis: shared.retention.millis() };
        Command::enveloped(request, command)
    }
}

/// Each new hash map has its own order. Even two entries keep theirs 40 times only once in 10^12.
fn has_several_encodings<C: Serialize + DeserializeOwned>(command: &Blob) -> bool {
    let again = || command.recode::<C>(Encoding::of(command.bytes())).ok();
    (0..40).any(|_| again().is_some_and(|again| again != *command))
}
