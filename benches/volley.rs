//! The echo actor of the benchmarks that count messages.

use std::borrow::Cow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use synod::event::{Emit, Event};
use synod::stateright::actor::{Actor, Id, Out};

/// Echoes every message to its sender.
#[derive(Clone)]
pub struct Volley {
    /// The peer and the number of messages to send to it at startup. Lost messages are not retransmitted.
    pub serves: Option<(Id, u64)>,
    /// The number of messages received, which the benchmark reads.
    pub returned: Arc<AtomicU64>,
}

impl Actor for Volley {
    type Msg = Event<(), (), u64>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) {
        if let Some((to, balls)) = self.serves {
            (0..balls).for_each(|ball| out.wire(to, ball));
        }
    }

    fn on_msg(&self, _: Id, _: &mut Cow<()>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Wire(ball) = event {
            self.returned.fetch_add(1, Ordering::Relaxed);
            out.wire(from, ball);
        }
    }
}
