//! The refinement mapping of ReadIndex. `Reads` and `Rounds` do not expose their counters, so the mapping advances a
//! copy to learn them.

use super::*;
use synod::consensus::raft::{Rounds, Turn};
use synod::system::Process;

/// Maps the reads of a server. The specification starts the next incarnation at the crash, and only for a reader.
pub fn reading(server: &Process<Server>, is_reader: bool) -> Value {
    let started = server.storage.as_ref().map_or(0, |durable| durable.incarnation);
    let incarnation = if is_reader { started + u64::from(server.state().is_none()) } else { 1 };
    let mut reads = server.state().map(|state| state.reads.clone()).unwrap_or_default();
    let pending = reads.len() as u64;
    reads.add(0, 0);
    let last = reads.unconfirmed().expect("a new read is unconfirmed") - 1;
    record([("incarnation", number(incarnation)), ("last", number(last)), ("served", number(last - pending))])
}

/// Maps a leader's last round, with its reads if it is in flight.
pub fn round(role: &Role) -> Value {
    let mut rounds = if let Role::Leader { rounds, .. } = role { rounds.clone() } else { Rounds::default() };
    let reads = set(rounds.serve(0).into_iter().map(|(reader, turn)| read(reader, turn)));
    rounds.enrol(Id::from(0), Turn { incarnation: u64::MAX, serial: 1 });
    let next = rounds.begin().expect("a read waits, and no round is in flight");
    record([("number", number(next - 1)), ("reads", reads)])
}

/// Maps the identity of a read.
pub fn read(reader: Id, Turn { incarnation, serial }: Turn) -> Value {
    record([("reader", process(reader)), ("incarnation", number(incarnation)), ("serial", number(serial))])
}
