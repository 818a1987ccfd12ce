//! Hinted handoff: a fallback passes its hints to their replica, one batch at a time.

use super::storage::Batch;
use super::{Entries, Message, Outline, Step, Timer};
use crate::event::{Data, Emit};
use stateright::actor::Id;

impl<K: Data, V: Data> Step<'_, K, V> {
    fn next_hints(&self, replica: Id) -> Entries<K, V> {
        let hints = self.state.storage.hints.range((replica, None)..);
        let hints = hints.map_while(|((to, key), hint)| Some((key.as_ref().filter(|_| *to == replica)?, hint)));
        Batch::of(self.node.batch_bytes, hints)
    }

    /// Sends the next batch of hints, unless one is in flight.
    pub(super) fn hand_off(&mut self, replica: Id) {
        let hints = self.next_hints(replica);
        if !hints.is_empty() && self.state.handing_off.insert(replica) {
            self.out.wire(replica, Message::Handoff(hints));
        }
    }

    pub(super) fn on_handoff(&mut self, from: Id, hints: Entries<K, V>) {
        let outlines = hints.iter().map(|(key, hint)| (key.clone(), hint.outline())).collect();
        hints.into_iter().for_each(|(key, hint)| self.store(key, &hint));
        self.out.wire(from, Message::HandedOff(outlines));
    }

    pub(super) fn on_handed_off(&mut self, replica: Id, outlines: Vec<(K, Outline)>) {
        for (key, outline) in outlines {
            let place = (replica, Some(key));
            // Without this: mutant stale_ack_deletes_updated_hint.
            if self.state.storage.hints.get(&place).is_some_and(|hint| outline.covers(hint)) {
                self.storage().hints.remove(&place);
            }
        }
        // An acknowledgement that removes nothing is a duplicate, or the next gossip resumes the handoff.
        if self.must_save {
            self.state.handing_off.remove(&replica);
            self.hand_off(replica);
        }
    }

    /// Moves a batch of hints for a former member into the store. Key transfer takes them to their new replicas.
    pub(super) fn adopt_hints(&mut self, former: Id) {
        let hints = self.next_hints(former);
        if !hints.is_empty() {
            self.set_timer(Timer::Adopt(former));
        }
        for (key, hint) in hints {
            self.store(key.clone(), &hint);
            self.storage().hints.remove(&(former, Some(key)));
        }
    }
}
