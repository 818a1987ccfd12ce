//! State-based replication: each process sends its whole copy to the others, again and again, and merges those that it gets. With
//! [`LastWriter`](super::last_writer::LastWriter) that is the map with tombstones; it runs any [`Mergeable`] type.
//!
//! **Guarantees** those of the type. An edit that was answered survives crashes, and reaches every process that can be reached for long enough.
//!
//! **Model**: asynchronous processes that crash and recover with what they saved; fair-loss links. A process that has lost its store must not
//! return under its id.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), slides 94, 146 and 147.
//!
//! **Cost** among n processes: n-1 messages from each in each interval, and a write for each change, all with the whole copy. It has to fit into
//! one message of the transport. For more take a [`Replica`](super::Replica).
//!
//! **Deviations.** The source sends a state once, after its edit. Then the loss of the last one is never repaired.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; what their applications see
//! against `tla/crdt/Convergence.tla`; the harness `proofs/crdt.rs`; errors put into its source, each of which must be noticed.
//! `docs/runs/merged.md` shows what it does not guarantee.

use crate::crdt::{Indication, Mergeable, Request, Versioned};
use crate::event::{Emit, Event, others};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;

/// A process with a copy of a value `T`.
#[derive(Clone, Debug)]
pub struct Merged<T> {
    processes: usize,
    first: T,
    interval: Duration,
}

impl<T> Merged<T> {
    /// Creates one of so many processes, which all begin with the same value, and send their copy after each interval.
    pub fn new(processes: usize, first: T, interval: Duration) -> Self {
        Merged { processes, first, interval }
    }
}

impl<T: Mergeable> Actor for Merged<T> {
    type Msg = Event<Request<T::Edit>, Indication<T, T::Change>, Versioned<T>>;
    type State = Versioned<T>;
    type Storage = Versioned<T>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Versioned<T>>, out: &mut Out<Self>) -> Versioned<T> {
        let mut copy = Versioned::new(self.first.clone());
        if let Some(saved) = storage {
            let changes = copy.merge(saved);
            out.indicate(id, copy.changed(changes));
        }
        out.set_timer((), self.interval..self.interval);
        copy
    }

    fn on_msg(&self, id: Id, copy: &mut Cow<Versioned<T>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Request::Read { number }) => out.indicate(id, Indication::Value(number, copy.value.clone())),
            Event::Request(Request::Edit { number, edit }) => match copy.to_mut().edit(id, edit) {
                Ok((_, changes)) => {
                    publish(id, copy, changes, out);
                    out.indicate(id, Indication::Edited(number));
                }
                Err(refusal) => out.indicate(id, Indication::Refused(number, refusal)),
            },
            Event::Wire(other) if !other.version.at_most(&copy.version) => {
                let changes = copy.to_mut().merge(&other);
                publish(id, copy, changes, out);
            }
            Event::Wire(_) | Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, copy: &mut Cow<Versioned<T>>, (): &(), out: &mut Out<Self>) {
        if copy.version.events() > 0 {
            out.wire_all(others(self.processes, id), &**copy);
        }
        out.set_timer((), self.interval..self.interval);
    }

    fn name(&self) -> String {
        "Merged states".to_string()
    }
}

fn publish<T: Mergeable>(id: Id, copy: &Versioned<T>, changes: Vec<T::Change>, out: &mut Out<Merged<T>>) {
    out.save(copy.clone());
    out.indicate(id, copy.changed(changes));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Process;
    use crate::crdt::{Refusal, Splice, text::Text};
    use crate::step::Input;

    #[test]
    fn what_changes_nothing_is_neither_saved_nor_sent() {
        let mut process = Process::new(Merged::new(2, Text::from("a"), Duration::ZERO), 0, 2);
        let refused = process.request(Request::Edit { number: 1, edit: Splice::delete(1, 1) });
        assert_eq!(refused.indications, [Indication::Refused(1, Refusal::BeyondTheEnd(1))]);
        assert_eq!(process.request(Request::Read { number: 2 }).indications, [Indication::Value(2, Text::from("a"))]);
        assert!(process.receive(1, process.state.clone()).is_empty());
        assert_eq!((process.step(Input::Timeout(())).sent, process.storage), (vec![], None));
    }
}
