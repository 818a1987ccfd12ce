//! Finds out when a state that could not be encoded can be saved again.
//!
//! The journal tries only when it has doubled. A replica that is not ready may get no commands, and would never get
//! there.

use super::{IDLE, Thread};
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::storage::journal::CHUNK;
use tokio::time::Instant;

/// The field of the member record that says that the last snapshot has failed.
const UNSAVABLE: &str = "unsavable";

/// The pause after an attempt, as a multiple of its duration. Commands wait during an attempt.
const PAUSE: u32 = 10;

impl<A: Application> Thread<A> {
    /// Must be called before the first call is answered, so that a restart does not make the replica look ready.
    pub(super) fn recall_unsavable(&mut self) {
        if self.shared.members.get(UNSAVABLE) == Some(true) {
            self.try_snapshot();
        }
    }

    pub(super) fn poll_unsavable(&mut self) {
        if self.shared.machine.last_snapshot.failure().is_none() {
            self.next_attempt = None;
        } else if *self.next_attempt.get_or_insert_with(|| Instant::now() + IDLE.get()) <= Instant::now() {
            self.try_snapshot();
        }
        let members = &self.shared.members;
        let is_unsavable = self.shared.machine.last_snapshot.failure().is_some();
        if members.get(UNSAVABLE).unwrap_or(false) != is_unsavable {
            members.set(UNSAVABLE, is_unsavable);
            members.notify();
        }
    }

    /// Encodes the state only for the outcome, which the machine records.
    fn try_snapshot(&mut self) {
        let start = Instant::now();
        let encoding = self.shared.members.encoding();
        let _ = self.saving(|machine| machine.snapshot(CHUNK.get(), encoding)?.try_for_each(|chunk| chunk.map(drop)));
        self.next_attempt = Some(Instant::now() + IDLE.get().max(PAUSE * start.elapsed()));
    }
}
