//! Client sessions, in which a command can be retried after an unknown outcome.

use super::call::Action;
use super::handle::encode;
use super::{Error, Replica};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A client's session, for [`Replica::propose_once`]. It works on every replica of its cluster, and can be stored, so
/// that a client can retry after its own restart.
///
/// A cluster keeps the 1,024 sessions that were used most recently.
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
    /// The session moves on once the command is known to be applied. Until then each call is a retry, and must pass the
    /// same command; to propose another, call [`Session::skip`] first.
    ///
    /// # Errors
    ///
    /// Those of [`propose`](Self::propose), whose outcome describes this attempt alone, and [`Error::SessionExpired`].
    /// A retry gets [`Error::OutputLost`] from a replica that has restarted or caught up from a snapshot since.
    pub async fn propose_once(&self, session: &mut Session, command: C) -> Result<O, Error> {
        let Session { id, serial } = *session;
        let command = encode(command)?;
        let command = self.tag(command, id).await?;
        let result = self.call(Action::ProposeOnce { session: id, serial, command }).await;
        if matches!(result, Ok(_) | Err(Error::OutputLost)) {
            session.skip();
        }
        result?.1.ok_or(Error::OutputLost)
    }
}
