//! What a job is in the first release.

use serde::{Deserialize, Serialize};
use synod::runtime::replica::Options;

/// A letter to deliver.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Job {
    text: String,
}

impl Job {
    pub(crate) fn render(&self) -> String {
        self.text.clone()
    }
}

/// The first release has version 0, and nothing to declare.
pub(crate) fn declare_version(options: Options) -> Options {
    options
}
