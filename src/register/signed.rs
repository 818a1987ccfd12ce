//! Byzantine regular register with signatures: the writer signs each version, and [ABD](super::abd) runs on Byzantine
//! quorums and ignores versions without a valid signature.
//!
//! Use it when replicas may be compromised, but the writer is trusted.
//!
//! ```
//! use synod::register::{Indication, Request, signed::Signed};
//! use synod::{by_hand::Cluster, signature::Ideal};
//!
//! let replica = |id: usize| Signed::new(4, 1, 0.into(), Ideal(id.into()));
//! let mut cluster = Cluster::new((0..4).map(replica).collect::<Result<_, _>>()?);
//! cluster.crash(3); // One of four replicas may be Byzantine. This one is silent.
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle();
//! cluster.request(1, Request::Read { number: 2 });
//! cluster.settle();
//! assert_eq!(cluster.indications(1), [Indication::Value { number: 2, value: Some("tea") }]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A Byzantine process can only withhold a version or report a stale one. Any two quorums share a correct process,
//! which reports the latest version.
//!
//! **Guarantees**:
//!
//! - `regularity`: the reads and writes of correct processes are regular.
//! - `termination`: the operations of correct processes complete.
//!
//! **Model**: as for ABD, with authenticated links. Up to f of n > 3f processes may be Byzantine, but the writer must
//! not be.
//!
//! **Faults**: crash, restart, Byzantine, duplication, reordering.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §6.1.
//!
//! **Cost**: as for regular ABD, plus one signature per write and one verification per message that carries a version.
//!
//! **Deviations.** In the source, a replica stores a version without verifying it. Also, the reply "no value" has no
//! signature, so no read completes before the first write. Here a replica verifies a version before storing it, and the
//! empty reply needs no signature. The ABD module closes the source's other two gaps.
//!
//! **Bad input**: the constructor returns an error if there are too many Byzantine processes for the group size. Forged
//! messages are ignored.
//!
//! **Checked by** systems of two to four processes, with restarts or a Byzantine process; conformance of its steps to
//! `tla/register/Signed.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::signed) show what it does not guarantee.

#![doc(alias("Byzantine quorum register"))]

use crate::event::{Data, Event, loopback};
use crate::quorum::{Byzantine, QuorumError};
use crate::register::abd::{Abd, Message, Replica, State, Timestamp, Version};
use crate::register::{Indication, Request};
use crate::signature::Signatures;
use crate::stack::inner;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::convert::identity;

/// A process of a Byzantine regular register with values `V` and signing keys `K`. Its replica stores each value
/// together with the signature of its version.
#[derive(Clone, Debug)]
pub struct Signed<V, K: Signatures<Version<V>>> {
    register: Abd<(V, K::Signature), Byzantine>,
    writer: Id,
    keys: K,
}

impl<V: Data, K: Signatures<Version<V>>> Signed<V, K> {
    /// Creates one process in a group of `processes`, of which up to `faulty` may be Byzantine.
    ///
    /// # Errors
    ///
    /// Returns an error unless `processes > 3 * faulty`.
    ///
    /// # Panics
    ///
    /// Panics if `writer` is not one of the processes.
    pub fn new(processes: usize, faulty: usize, writer: Id, keys: K) -> Result<Self, QuorumError> {
        Ok(Signed { register: Abd::regular(Byzantine::new(processes, faulty)?, writer), writer, keys })
    }

    fn is_authentic(&self, message: &Message<(V, K::Signature)>) -> bool {
        match message {
            Message::Store { version } | Message::Answer { version: Some(version), .. } => {
                let Version { timestamp, value: (value, signature) } = version;
                self.keys.verify(self.writer, &Version { timestamp: *timestamp, value: value.clone() }, signature)
            }
            Message::Ask { .. } | Message::Answer { version: None, .. } | Message::Stored { .. } => true,
        }
    }
}

impl<V: Data, K: Signatures<Version<V>>> Actor for Signed<V, K> {
    type Msg = Event<Request<V>, Indication<V>, Message<(V, K::Signature)>>;
    type State = State<(V, K::Signature)>;
    type Storage = Replica<(V, K::Signature)>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = self.register.on_start(id, storage, &mut commands);
        inner::forward(id, commands, out, identity, without_signature);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.handle(id, state, from, event, out);
        // As in ABD, a writer must store its own version before it chooses another timestamp.
        loopback(id, out, |event, out| self.handle(id, state, id, event, out));
    }

    fn name(&self) -> String {
        "Signed register".to_string()
    }
}

impl<V: Data, K: Signatures<Version<V>>> Signed<V, K> {
    fn handle(
        &self,
        id: Id,
        state: &mut Cow<<Self as Actor>::State>,
        from: Id,
        event: <Self as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let event = match event {
            Event::Request(Request::Read { number }) => Event::Request(Request::Read { number }),
            Event::Request(Request::Write { number, value }) => {
                // The only writer gives its next version this timestamp.
                let version = Version { timestamp: Timestamp::after(state.replica.timestamp(), id), value };
                let signature = self.keys.sign(&version);
                Event::Request(Request::Write { number, value: (version.value, signature) })
            }
            Event::Wire(message) if self.is_authentic(&message) => Event::Wire(message),
            Event::Wire(_) | Event::Indication(_) => return,
        };
        let mut commands = Out::new();
        self.register.handle(id, state, from, event, &mut commands);
        inner::forward(id, commands, out, identity, without_signature);
    }
}

fn without_signature<V, S>(indication: Indication<(V, S)>) -> Indication<V> {
    match indication {
        Indication::Value { number, value } => Indication::Value { number, value: value.map(|(value, _)| value) },
        Indication::Written { number } => Indication::Written { number },
        Indication::Refused { number, reason } => Indication::Refused { number, reason },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::without_loopback;
    use crate::step::Input;

    #[test]
    fn a_process_handles_its_own_messages() {
        let actor = Signed::new(1, 0, 0.into(), crate::signature::Ideal(0.into())).unwrap();
        let inputs = [Input::Request(Request::Write { number: 1, value: 7 })];
        assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Indication::Written { number: 1 }]));
    }
}
