//! Lets an algorithm that recovers from its peers report its progress to the node that runs it.
//!
//! Like the declaration of [`crash_stop`](crate::crash_stop), a report is the withdrawal of a random choice under a
//! reserved key. It passes through every composition of actors, and has no effect on a driver that does not know it.

use stateright::actor::{Actor, Out};

const MARK: &str = "\0recovery ";

/// The progress of a process's recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Report {
    /// The process has restarted, and does not yet take part in the protocol.
    Started,
    /// The process takes part in the protocol.
    Ended,
    /// The group cannot recover, for this reason.
    Failed(String),
}

impl Report {
    /// Adds the report to the outputs of a step.
    pub fn send<A: Actor>(&self, out: &mut Out<A>) {
        let text = match self {
            Report::Started => "started",
            Report::Ended => "ended",
            Report::Failed(reason) => reason,
        };
        out.choose_random([MARK, text].concat(), Vec::new());
    }

    /// Returns the report in this key of a random choice, if there is one, after the prefix that identifies the module.
    #[inline]
    pub fn parse(key: &str) -> Option<(&str, Report)> {
        Some(match key.split_once(MARK)? {
            (module, "started") => (module, Report::Started),
            (module, "ended") => (module, Report::Ended),
            (module, reason) => (module, Report::Failed(reason.into())),
        })
    }
}
