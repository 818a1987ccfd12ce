//! Client sessions, in which a command of a machine on disk can be retried after an unknown outcome.

use super::handle::Replica;
use crate::runtime::codec::Encoding;
use crate::runtime::replica::error::{Error, Outcome};
use crate::runtime::replica::log::command::Logged;
use crate::runtime::replica::machine::application::Retries;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::values::encoding::Blob;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The bit of an ID that says that the lower ones are masked with the cluster's ID. No index of a log reaches it, and
/// JavaScript can still represent the result.
const NAMES_CLUSTER: u64 = 1 << 52;

/// A client's session, for [`Replica::propose_once`]. It works on every replica of its cluster, and can be stored, so
/// that a client can retry after its own restart.
///
/// Only a [`DiskStateMachine`](super::DiskStateMachine) has sessions; a machine in memory has
/// [keys](Replica::propose_with_key). A cluster keeps the 250,000 sessions that were used most recently.
///
/// A session names its cluster. Any other refuses it with [`Error::SessionExpired`], also one that was restored from
/// it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The index of the log at which the session was opened, masked unless a member was too old.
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
    /// [`Error::Invalid`] if the machine is in memory, and the errors of [`propose`](Self::propose). It is always safe
    /// to call again.
    pub async fn open_session(&self) -> Result<Session, Error> {
        self.check_sessions()?;
        loop {
            match self.call(Action::OpenSession).await {
                Err(Error::OutputLost) => {}
                opened => return opened.map(|(id, _)| Session { id: self.name_cluster_in(id), serial: 1 }),
            }
        }
    }

    /// Like [`propose`](Self::propose), but a failed or canceled call can be repeated, on any replica: the command is
    /// applied at most once, and the retry returns its output.
    ///
    /// The session moves on once the command is known to be applied. Until then each call is a retry, whatever its
    /// command is. To propose another command, call [`Session::skip`] first.
    ///
    /// A replica that has already returned the output needs [`OUTPUTS`](super::DiskStateMachine::OUTPUTS) to return it
    /// again. It keeps the outputs of the last 1,024 sessions, and not across a restart or a snapshot transfer.
    ///
    /// # Errors
    ///
    /// - Those of [`propose`](Self::propose), whose outcome describes this attempt alone.
    /// - [`Error::NotARetry`] if an earlier attempt with other bytes was applied. Commands with a hash map or hash set
    ///   have no fixed encoding, so two of them count as the same if they differ only in the order of their bytes.
    /// - [`Error::OutputLost`] if this replica no longer has the output.
    /// - [`Error::SessionExpired`].
    /// - [`Error::Invalid`] if the machine is in memory.
    pub async fn propose_once(&self, session: &mut Session, command: C) -> Result<O, Error> {
        self.check_sessions()?;
        let id = self.log_index_of(session).await?;
        let serial = session.serial;
        let bytes = self.encode(command)?;
        let command = Logged::from(self.tag(bytes.clone(), id).await?);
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

    fn name_cluster_in(&self, log_index: u64) -> u64 {
        let members = &self.shared.members;
        let cluster = members.cluster().filter(|_| members.has_named_sessions());
        cluster.map_or(log_index, |cluster| mask(log_index, cluster))
    }

    /// For a session of another cluster the result is a random number, at which this one has opened none.
    async fn log_index_of(&self, session: &Session) -> Result<u64, Error> {
        if session.id & NAMES_CLUSTER == 0 {
            return Ok(session.id);
        }
        // A new replica learns the cluster's ID at its admission.
        if !self.shared.members.is_admitted() {
            self.barrier().await?;
        }
        self.shared.members.cluster().map(|cluster| mask(session.id, cluster)).ok_or(Error::SessionExpired)
    }

    fn check_sessions(&self) -> Result<(), Error> {
        if self.shared.settings.declared.retries == Retries::Sessions {
            return Ok(());
        }
        Err(Error::Invalid("only a machine on disk has sessions; retry with propose_with_key instead".into()))
    }
}

/// Turns an index of the log into the ID of a session, and back.
fn mask(number: u64, cluster: u64) -> u64 {
    number ^ (NAMES_CLUSTER | (cluster % NAMES_CLUSTER))
}

/// Each new hash map has its own order. Even two entries keep theirs 40 times only once in 10^12.
fn has_several_encodings<C: Serialize + DeserializeOwned>(command: &Blob) -> bool {
    let again = || command.recode::<C>(Encoding::of(command.bytes())).ok();
    (0..40).any(|_| again().is_some_and(|again| again != *command))
}
