//! Encodes a command in a form that all members can read.

use super::handle::Replica;
use crate::runtime::codec::{Encoding, Variant};
use crate::runtime::replica::COMMAND_LIMIT;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::values::value_type::ValueType;
use serde::{Serialize, de::DeserializeOwned};
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::timeout;

impl<C: Serialize + DeserializeOwned, O> Replica<C, O> {
    pub(crate) fn encode(&self, command: C) -> Result<Blob, Error> {
        let blob = Blob::encode(&command, self.shared.members.encoding());
        let blob = blob.map_err(|why| Error::Invalid(format!("cannot encode the command: {why}")))?;
        match Encoding::Postcard.extract(blob.bytes()).unwrap_or(blob.bytes()).len() {
            bytes if bytes > COMMAND_LIMIT => Err(Error::TooLarge { bytes }),
            _ => Ok(blob),
        }
    }

    /// Converts a command to the version that is in effect, and waits for one that can express it.
    pub(crate) async fn tag(&self, command: Blob, session: u64) -> Result<Tagged, Error> {
        let shared = &self.shared;
        // A new replica learns from its peers what the version in effect can read. A read waits until it has met them.
        if shared.machine.awaits_state.load(Relaxed) || !shared.members.is_admitted() {
            Box::pin(self.barrier()).await?;
        }
        if !shared.driver.restrictions.borrow().variants.is_empty() {
            Box::pin(self.wait_for_variants(&command)).await?;
        }
        // It has also learned the cluster's encoding only now. In CBOR, a large command may be postcard.
        let encoding = if shared.members.wants_cbor() { Encoding::of(command.bytes()) } else { Encoding::Postcard };
        loop {
            let version = *shared.driver.version.borrow();
            let tag = Tag::new(version, encoding);
            let converted = self.downgrade(tag, command.clone());
            if let Some(bytes) = converted.map_err(|error| Error::Invalid(error.to_string()))? {
                return Ok(Tagged { bytes, tag, session });
            }
            let upgraded = async { shared.driver.version.clone().wait_for(|now| *now > version).await.is_ok() };
            match timeout(shared.settings.timeout, upgraded).await {
                Ok(true) => {}
                Ok(false) => return Err(shared.stopped().await),
                Err(_) => return Err(needs_next_version("the command", version)),
            }
        }
    }

    /// Returns `None` if the version of the tag cannot express the command.
    fn downgrade(&self, tag: Tag, command: Blob) -> Result<Option<Blob>, MachineError> {
        let shared = &self.shared;
        let own = shared.settings.upgrades.version();
        if tag.version == own {
            return shared.settings.upgrades.downgrade(tag, command);
        }
        let restrictions = shared.driver.restrictions.borrow();
        let Some(old) = &restrictions.old_command else { return shared.settings.upgrades.downgrade(tag, command) };
        let reduced =
            (self.command_type().without_new_fields)(command.bytes(), &shared.settings.formats[&own].command, old)?;
        reduced.map_or(Ok(None), |bytes| shared.settings.upgrades.downgrade(tag, bytes[..].into()))
    }

    fn command_type(&self) -> ValueType {
        self.shared.settings.upgrades.command_type.expect("opening the replica has set it")
    }

    async fn wait_for_variants(&self, command: &Blob) -> Result<(), Error> {
        let mut restrictions = self.shared.driver.restrictions.clone();
        loop {
            let added = restrictions.borrow_and_update().variants.clone();
            let found = (self.command_type().new_variant)(command.bytes(), &added);
            let found = found.map_err(|error| Error::Invalid(error.to_string()))?;
            let Some(Variant { name, key }) = found else { return Ok(()) };
            match timeout(self.shared.settings.timeout, restrictions.changed()).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err(self.stopped().await),
                Err(_) if restrictions.borrow().of_next_version.contains(&key) => {
                    return Err(needs_next_version(
                        &format!("the variant `{name}`"),
                        *self.shared.driver.version.borrow(),
                    ));
                }
                Err(_) => {
                    return Err(Error::Unavailable(format!(
                        "not all members are known to have the variant `{name}`; upgrade and start them, or remove them"
                    )));
                }
            }
        }
    }
}

fn needs_next_version(subject: &str, version: u32) -> Error {
    Error::Unavailable(format!(
        "{subject} needs a version after {version}; it takes effect once every member runs it, and if it is held, once \
         you call confirm_version"
    ))
}
