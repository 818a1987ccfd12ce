//! The handler of each request and message.

use super::requests::Phase;
use super::{Indication, Message, Request, Status, Step, Versions};
use crate::event::{Data, Emit};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::Arc;

impl<K: Data, V: Data> Step<'_, K, V> {
    pub(super) fn on_request(&mut self, request: Request<K, V>) {
        let (number, result) = match request {
            Request::Get { number, key } => {
                (number, self.enqueue(number, key, Phase::Reading(Versions::default(), BTreeMap::new())))
            }
            Request::Put { number, key, value, context } => {
                let phase = self.clock_of(&key, context).map(|clock| Phase::Coordinating(value, clock));
                (number, phase.and_then(|phase| self.enqueue(number, key, phase)))
            }
            Request::Delete { number, key, context } => {
                let phase = self.clock_of(&key, context).map(|clock| Phase::Writing(Arc::new(Versions::delete(clock))));
                (number, phase.and_then(|phase| self.enqueue(number, key, phase)))
            }
            Request::Join { number, node } | Request::Leave { number, node } => {
                let result = self.set_member(node, matches!(request, Request::Join { .. }));
                (number, result.map(|()| self.out.indicate(self.id, Indication::Done(number))))
            }
            Request::Status { number } => return self.out.indicate(self.id, Indication::Status(number, self.status())),
        };
        if let Err(error) = result {
            self.out.indicate(self.id, Indication::Failed(number, error));
        }
    }

    pub(super) fn on_message(&mut self, from: Id, message: Message<K, V>) {
        self.state.suspected.remove(&from);
        self.state.silence.remove(&from);
        match message {
            Message::Coordinate(tag, replica, key, value, context) => {
                let response = self.coordinate(from, tag, replica, key, value, context);
                self.out.wire(from, response);
            }
            Message::Coordinated(tag, dot) => self.on_coordinated(tag, dot),
            Message::Refused(tag) => self.on_refused(tag),
            Message::Store(tag, replica, key, write) => {
                self.store_for(replica, key, &write);
                self.out.wire(from, Message::Stored(tag));
            }
            Message::Stored(tag) => self.on_stored(from, tag),
            Message::Fetch(tag, key) => self.on_fetch(from, tag, &key),
            Message::Fetched(tag, versions) => self.on_fetched(from, tag, &versions),
            Message::Repair(key, versions) => self.store(key, &versions),
            Message::Gossip(membership) => {
                self.learn(&membership);
                self.out.wire(from, Message::Alive(self.state.storage.membership.clone()));
            }
            Message::Alive(membership) => {
                self.learn(&membership);
                self.hand_off(from);
            }
            Message::Handoff(hints) => self.on_handoff(from, hints),
            Message::HandedOff(outlines) => self.on_handed_off(from, outlines),
            Message::Compare(phase, summaries) => self.on_compare(from, phase, &summaries),
            Message::Diverged(phase, spans) => self.on_diverged(from, phase, spans),
            Message::Pull(descriptions) => self.on_pull(from, &descriptions),
            Message::Pulled(entries, spans) => self.on_pulled(from, entries, spans),
            Message::Release(membership, outlines) => self.on_release(from, &membership, &outlines),
            Message::Released(confirmed) => self.on_released(from, confirmed),
            Message::Hosted(_) => {}
        }
    }

    fn status(&self) -> Status {
        let state = &self.state;
        Status {
            members: state.layout.members.clone(),
            suspected: state.suspected.iter().copied().collect(),
            keys: state.storage.data.len() as u64,
            transferring: state.layout.foreign.iter().map(|span| state.tree.summary(*span).count()).sum(),
            hints: state.storage.hints.len() as u64,
        }
    }
}
