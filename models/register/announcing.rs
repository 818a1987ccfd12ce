//! The systems of [`synod::register::announcing`].

use super::runs::{PAIR, TWICE, TWO_READERS, TWO_WRITERS, doing, restarted_reader};
use super::spec::{ATOMIC, held, recording};
use super::{Value, atomic};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::Majority;
use synod::register::announcing::Announcing;

/// Returns the registry entry for ABD with fast reads.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "announcing",
        family: "register",
        summary: "ABD with fast reads: reading a version announced as complete takes one round trip",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes: one writes and the other two read
    two_readers: verified(67_220, doing(atomic(group(3)), TWO_READERS));
    /// one process writes twice, and another reads twice
    twice: verified(1_189_802, doing(atomic(group(3)), TWICE));
    /// two processes both write and read
    two_writers: verified(1_138, doing(atomic(vec![Announcing::many_writers(Majority::new(2)); 2]), TWO_WRITERS));
    /// four processes, so that a write-back takes a round trip; one writes and one reads
    four: verified(30_242, doing(atomic(group(4)), PAIR));
    /// the reader restarts and reads again, with loss and duplication
    restarted_reader: verified(138_894, restarted_reader(atomic(group(3))));
    /// two of three processes crash: expects that an operation never completes
    majority_stops: violated(139, "operations end", 3, doing(atomic(group(3)), PAIR).crash_stop(2));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = recording(group(3), &[&[Write(1)], &[Read, Read]]);
    Suite::of(held(ATOMIC, explored).taking(82), held(ATOMIC, recording(group(5), TWICE).crash_stop(2)))
}

fn group(n: usize) -> Vec<Announcing<Value, Majority>> {
    vec![Announcing::one_writer(Majority::new(n), Id::from(0)); n]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::register::{Keeping, abd, cost::Measure};
    use synod::by_hand::Cluster;
    use synod::quorum::ProcessSet;
    use synod::register::abd::Timestamp;
    use synod::register::announcing::Message;

    /// A write has reached processes 0, 3 and 4. Process 1 reads, and gets its first answers from 0 and 2.
    fn round_trips<A: Keeping>(actors: Vec<A>, announcement: Option<A::Wire>) -> usize {
        let mut group = Cluster::new(actors);
        group.write(0, 1, ProcessSet::from_bits(0b11001));
        if let Some(message) = announcement {
            group.act(1, |process| process.receive(0, message));
        }
        group.read(1, 1, Some(1)).round_trips
    }

    #[test]
    fn an_announcement_saves_the_second_round_trip() {
        assert_eq!(round_trips(abd::owned(Majority::new(5)), None), 2);
        assert_eq!(round_trips(group(5), None), 2);
        assert_eq!(round_trips(group(5), Some(Message::Complete(Timestamp::after(None, Id::from(0))))), 1);
        assert_eq!(Cluster::new(group(5)).write(0, 1, ProcessSet::all(5)).messages, 3 * 4);
    }
}
