//! The output of the last command of recent sessions, for a retry. Unlike the table of keys it is not replicated.

use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::machine::application::Application;
use std::collections::BTreeMap;

/// The number of sessions whose outputs are kept. Their size is unknown, so that is far fewer than the engine has.
pub(crate) const KEPT_OUTPUTS: Tunable<usize> = Tunable::new("session outputs", 1024, 24..=32);

pub(super) struct Outputs<A: Application> {
    /// Each session's index, and its output unless a caller has taken the only copy.
    sessions: BTreeMap<u64, (u64, Option<A::Output>)>,
}

impl<A: Application> Outputs<A> {
    pub fn new() -> Self {
        Outputs { sessions: BTreeMap::new() }
    }

    pub fn keep(&mut self, session: u64, index: u64, output: Option<A::Output>) {
        invariant!(
            self.sessions.get(&session).is_none_or(|(kept, _)| *kept < index),
            "output {index} must not replace a later one of session {session}"
        );
        self.sessions.insert(session, (index, output));
        if self.sessions.len() > KEPT_OUTPUTS.get() {
            let oldest = self.sessions.iter().min_by_key(|(_, (index, _))| *index).map(|(session, _)| *session);
            self.sessions.remove(&oldest.expect("there are some"));
            invariant!(self.sessions.contains_key(&session), "the newest output, {index}, must not be evicted");
        }
    }

    pub fn get(&mut self, session: u64, index: u64) -> Option<A::Output> {
        let (_, kept) = self.sessions.get_mut(&session).filter(|(kept, _)| *kept == index)?;
        kept.as_ref().and_then(|output| A::OUTPUTS.copy(output)).or_else(|| kept.take())
    }
}
