//! Proposals with an idempotency key.

use super::handle::Replica;
use crate::runtime::replica::error::{Error, Outcome};
use crate::runtime::replica::log::command::Logged;
use crate::runtime::replica::machine::application::Retries;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::envelope::{Keyed, Request};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The maximum length of a key, in bytes.
const KEY_LIMIT: usize = 1024;

impl<C: Serialize + DeserializeOwned, O> Replica<C, O> {
    /// Like [`propose`](Self::propose), for a request that the caller names with its own key, such as the
    /// `Idempotency-Key` of an HTTP request. The first command with a key is applied. Every later call with that key
    /// returns the first output, whatever its command is, on any replica and after restarts.
    ///
    /// The cluster remembers a key for [a day](super::Options::key_retention). A call after that is a new request, and
    /// its command is applied. All callers share one set of keys, so prefix a key that a client chooses with its name.
    ///
    /// The machine must be in memory. A [`MemoryStateMachine`](super::MemoryStateMachine) must also declare
    /// [`OUTPUTS`](super::MemoryStateMachine::OUTPUTS).
    ///
    /// A repeated key takes an index in the log, and so do the entries with which the leader ages the keys. The machine
    /// and [`applied`](Self::applied) never see them, so their indices have gaps.
    ///
    /// # Errors
    ///
    /// After any error it is safe to call again with the same key. The [outcome](Error::outcome) describes this attempt
    /// alone, so an earlier one may have been applied. The errors are those of [`propose`](Self::propose), and:
    ///
    /// - [`Error::Invalid`] if the key does not have 1 to 1,024 bytes, or the machine has no keys.
    /// - [`Error::TooManyKeys`] if the key is new, and the others fill their [limit](super::Options::key_bytes).
    /// - [`Error::OutputLost`] if the first output could not be stored, or is not of the present type; see
    ///   [`Upgrade::outputs`](super::Upgrade::outputs).
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the command may still be applied. Call again with the same key.
    #[doc(alias = "idempotency")]
    pub async fn propose_with_key(&self, key: impl AsRef<[u8]>, command: C) -> Result<O, Error> {
        let key = self.check_key(key.as_ref())?;
        let command = self.encode(command)?;
        let command = self.tag(command, 0).await?;
        let retention_millis = self.shared.settings.retention.millis();
        let mut is_submitted = false;
        loop {
            // Even without room the request goes through the log: the key may be known, and it frees expired ones.
            let has_room = self.shared.has_room_for_keys();
            let request = Request::Keyed(Keyed { key: key.clone(), retention_millis, has_room });
            match self.call(Action::Propose(Logged::enveloped(request, command.clone()))).await {
                Ok((_, Some(output))) => return Ok(output),
                // A snapshot has covered the entry. It has the output, which the next attempt returns.
                Ok((_, None)) => is_submitted = true,
                Err(Error::TooManyKeys) if self.shared.has_room_for_keys() => {}
                Err(Error::TooManyKeys) => return Err(Error::TooManyKeys),
                Err(error) if is_submitted && error.outcome() == Outcome::NotApplied => {
                    return Err(Error::Unknown(error.into()));
                }
                Err(error) => return Err(error),
            }
        }
    }

    fn check_key(&self, key: &[u8]) -> Result<Blob, Error> {
        match self.shared.settings.declared.retries {
            Retries::Keys => {}
            Retries::Sessions => {
                return Err(Error::Invalid("a machine on disk has no keys; retry with propose_once instead".into()));
            }
            Retries::Unsupported => {
                return Err(Error::Invalid(
                    "keys need a MemoryStateMachine that declares \
                     `const OUTPUTS: OutputCodec<Self::Output> = OutputCodec::serde();`"
                        .into(),
                ));
            }
        }
        // An empty key is a missing one, and would make all such requests the same.
        if !(1..=KEY_LIMIT).contains(&key.len()) {
            return Err(Error::Invalid(format!("a key must have 1 to {KEY_LIMIT} bytes, but has {}", key.len())));
        }
        Ok(key.into())
    }
}
