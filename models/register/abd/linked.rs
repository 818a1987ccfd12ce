//! ABD over lossy links. Operations complete if the links are fair and perfect links retransmit.
//!
//! This is checked as a liveness property of infinite runs: a sender retransmits for as long as it
//! waits for an acknowledgment, so it does not become quiescent.

use super::invariants::{Replicated, checked};
use super::{owned, properties};
use crate::properties::{EVENTUALLY, ending_eventually};
use crate::{Atomic, Value, atomic, operating};
use synod::consistency::Operation::{Read, Write};
use synod::link::perfect::{Frame, PerfectLinks};
use synod::quorum::Majority;
use synod::register::abd::{Abd, Message, Replica, State};
use synod::stack::{self, Linked};
use synod::system::System;
use synod_testkit::live;

systems! {
    /// perfect links over fair-loss links: every operation eventually completes
    fair_loss_liveness: verified(26_570, ending_eventually(written_and_read()));
    /// as `fair_loss_liveness`, with three processes and one writer
    fair_loss_liveness_three_processes: verified(4_226, ending_eventually(written_by_one_of_three()));
    /// links may lose every retransmission: expects that the write never completes
    unfair_links_block_write: violated(4_226, EVENTUALLY, 4, ending_eventually(live::over_unfair_links(written(3))));
}

fn written_and_read() -> System<Linked<Abd<Value, Majority>>, Atomic> {
    let read = operating(live::over_fair_links(written(2)), 1, &[Read]);
    properties::everything_ends(read, [(0, 1), (1, 1)])
}

fn written_by_one_of_three() -> System<Linked<Abd<Value, Majority>>, Atomic> {
    properties::everything_ends(live::over_fair_links(written(3)), [(0, 1)])
}

/// Process 0 of `processes` writes, over perfect links.
fn written(processes: usize) -> System<Linked<Abd<Value, Majority>>, Atomic> {
    let processes = owned(Majority::new(processes)).into_iter();
    let linked = processes.map(|process| stack::linked(process, PerfectLinks::new())).collect();
    checked(operating(atomic(linked), 0, &[Write(1)]))
}

impl Replicated for Linked<Abd<Value, Majority>, PerfectLinks<Message<Value>>> {
    type Payload = Value;

    fn register(state: &Self::State) -> Option<&State<Value>> {
        Some(&state.layer)
    }

    fn replica(storage: &Self::Storage) -> Option<&Replica<Value>> {
        storage.layer.as_deref()
    }

    fn message(wire: &Self::Wire) -> Option<&Message<Value>> {
        if let Frame::Data { message, .. } = wire { Some(message) } else { None }
    }

    fn value(payload: &Value) -> Value {
        *payload
    }
}
