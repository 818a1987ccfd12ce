//! Compares what an actor declares about its model with what its node provides.

use super::config::ConfigError;
use super::error::Error;
use crate::declaration::{Declaration, Declarations};
use crate::event::Module;
use crate::link_model::Links;
use crate::runtime::env;
use crate::runtime::host::Setting;
use stateright::actor::Id;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The declarations of a node's actor.
pub(super) struct Assumptions(Declarations);

impl Assumptions {
    pub fn of<A: Module>(actor: &A, id: usize) -> Result<Self, Error> {
        let declarations = catch_unwind(AssertUnwindSafe(|| Declarations::of(actor, Id::from(id))));
        declarations.map(Assumptions).map_err(|panic| Error::Panicked(env::panic_message(&*panic)))
    }

    pub fn needs_reliable_links(&self) -> bool {
        self.0.missing_links(Links::FAIR_LOSS).is_some()
    }

    /// Refuses a transport with weaker links, or with a lower limit for messages, than the actor needs.
    pub fn check_transport(&self, links: Links, message_limit: Option<usize>) -> Result<(), Error> {
        if let Some((algorithm, assumed)) = self.0.missing_links(links) {
            return Err(Error::Links { algorithm: algorithm.into(), assumed });
        }
        for declaration in self.0.iter() {
            if let (Declaration::MessageLimit(name, bytes), Some(limit)) = (declaration, message_limit)
                && bytes > limit as u64
            {
                let key = Some("transport.frame_limit".into());
                let reason =
                    format!("it allows messages of {limit} bytes, but {name} is {bytes}; raise it, or lower that");
                return Err(ConfigError::Invalid { file: None, line: None, key, reason }.into());
            }
        }
        Ok(())
    }

    /// Returns the name of a crash-stop algorithm in the actor, if there is one.
    pub fn crash_stop(&self) -> Option<&str> {
        self.0.crash_stop()
    }

    /// Returns the settings that the host must compare.
    pub fn settings(&self) -> Vec<Setting> {
        let settings = self.0.iter().filter_map(|declaration| match declaration {
            Declaration::Setting(name, value) => Some(Setting::fixed(name, value)),
            _ => None,
        });
        settings.collect()
    }
}
