//! The recovery of a process from its peers, as its modules report it.

use super::Error;
use crate::recovery::Report;
use std::collections::BTreeMap;
use tokio::sync::watch;

/// The modules that are recovering, each with the reason if it has failed. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Recovery(watch::Sender<BTreeMap<String, Option<String>>>);

impl Recovery {
    /// Takes the report in the key of a random choice, if there is one.
    pub fn note(&self, key: &str) {
        let Some((module, report)) = Report::parse(key) else { return };
        self.0.send_modify(|modules| match report {
            Report::Started => _ = modules.insert(module.into(), None),
            Report::Ended => _ = modules.remove(module),
            Report::Failed(reason) => {
                tracing::error!("cannot recover: {reason}");
                modules.insert(module.into(), Some(reason));
            }
            _ => {}
        });
    }

    pub fn is_in_progress(&self) -> bool {
        !self.0.borrow().is_empty()
    }

    pub fn failure(&self) -> Option<Error> {
        self.0.borrow().values().flatten().next().cloned().map(Error::Unrecoverable)
    }

    pub async fn ended(&self) -> Result<(), Error> {
        let _ = self.0.subscribe().wait_for(|all| all.is_empty() || all.values().any(Option::is_some)).await;
        self.failure().map_or(Ok(()), Err)
    }
}
