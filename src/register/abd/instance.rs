//! One register per key: ABD as an instance of [`Many`](crate::stack::Many).
//!
//! An idle register needs only its version. Its incarnation number serves only to keep query IDs distinct from those of
//! earlier incarnations.

use super::{Abd, Replica, State, Stubborn};
use crate::event::Data;
use crate::quorum::Quorums;
use crate::stack::Instance;

impl<V: Data, Q: Quorums> Instance for Abd<V, Q> {
    fn lasting(Replica { version, .. }: Replica<V>) -> Option<Replica<V>> {
        version.map(|version| Replica { incarnation: 0, version: Some(version) })
    }

    fn stored(lasting: Option<Replica<V>>, start: u64) -> Option<Replica<V>> {
        Some(Replica { incarnation: start, ..lasting.unwrap_or_default() })
    }

    fn is_at_rest(state: &State<V>) -> bool {
        state.operation.is_none()
    }
}

/// Delegates to the wrapped register. The retransmission timer runs only while an operation is pending.
impl<V: Data, Q: Quorums> Instance for Stubborn<V, Q> {
    fn lasting(storage: Replica<V>) -> Option<Replica<V>> {
        Abd::<V, Q>::lasting(storage)
    }

    fn stored(lasting: Option<Replica<V>>, start: u64) -> Option<Replica<V>> {
        Abd::<V, Q>::stored(lasting, start)
    }

    fn is_at_rest(state: &State<V>) -> bool {
        Abd::<V, Q>::is_at_rest(state)
    }
}
