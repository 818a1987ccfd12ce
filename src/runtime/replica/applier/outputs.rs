//! The output of the last command of recent sessions, for a retry. Unlike the table of keys it needs no encoding, and
//! is not replicated.

use crate::runtime::env::{Tunable, invariant};
use crate::runtime::replica::machine::application::Application;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// A replay that takes longer than this is repeated only so often that it has a tenth of the machine's time.
const SLOW_REPLAY: Tunable<Duration> =
    Tunable::new("slow replay", Duration::from_secs(1), Duration::from_millis(0)..=Duration::from_secs(1));

/// The number of sessions whose outputs are kept. Their size is unknown, so that is far fewer than the engine has.
pub(crate) const KEPT_OUTPUTS: Tunable<usize> = Tunable::new("session outputs", 1024, 24..=32);

pub(super) struct Outputs<A: Application> {
    /// Each session's index, and its output unless a caller has taken the only copy.
    sessions: BTreeMap<u64, (u64, Option<A::Output>)>,
    next_replay: Instant,
}

impl<A: Application> Outputs<A> {
    pub fn new() -> Self {
        Outputs { sessions: BTreeMap::new(), next_replay: Instant::now() }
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

    pub fn get(&mut self, session: u64, index: u64, machine: &A) -> Option<A::Output> {
        if self.sessions.get(&session).filter(|(kept, _)| *kept == index)?.1.is_none() {
            self.replay(index, machine);
        }
        let (_, kept) = self.sessions.get_mut(&session)?;
        kept.as_ref().and_then(A::clone_output).or_else(|| kept.take())
    }

    /// Returns whether a retry would have to replay the journal that follows this index.
    pub fn need_journal(&self, base: u64) -> bool {
        self.sessions.values().any(|(index, output)| *index > base && output.is_none())
    }

    /// One replay recovers the outputs of all sessions, since many clients often lose their responses together.
    fn replay(&mut self, needed: u64, machine: &A) {
        let start = Instant::now();
        if start < self.next_replay {
            return;
        }
        let mut slots = BTreeMap::from_iter(self.sessions.values_mut().map(|(index, output)| (*index, output)));
        let replayed = machine.recompute_outputs(needed, &mut |index, output| {
            if let Some(slot) = slots.remove(&index) {
                *slot = Some(output);
            }
        });
        replayed.unwrap_or_else(|error| tracing::warn!("cannot recompute the output of a retry: {error}"));
        if start.elapsed() > SLOW_REPLAY.get() {
            self.next_replay = start + 10 * start.elapsed();
        }
    }
}
