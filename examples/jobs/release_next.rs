//! What a job is in the second release.

use serde::{Deserialize, Serialize};
use synod::runtime::replica::{Options, Upgrade};

/// A letter to deliver.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Job {
    text: String,
    /// The first release cannot store this field, so a job that has it fails until version 1 is confirmed.
    #[serde(default)]
    sender: Option<String>,
}

impl Job {
    pub(crate) fn render(&self) -> String {
        match &self.sender {
            Some(sender) => format!("{}, from {sender}", self.text),
            None => self.text.clone(),
        }
    }
}

/// The new types read the old data, so they need no conversions.
pub(crate) fn declare_version(options: Options) -> Options {
    options.upgrade(Upgrade::to(1).hold_until_confirmed())
}
