//! Tests how often Raft takes a snapshot of the store.

use super::{Bytes, Command, Condition, KeyValue};
use crate::consensus::raft::{Configuration, Raft, Request, StateOf, Timer};
use crate::step::{Input, react, start};
use stateright::actor::Id;

/// The larger the state machine, the more commands are applied before the next snapshot.
#[test]
fn a_large_state_machine_is_snapshotted_less_often() {
    let voters = Configuration::new([Id::from(0)].into_iter().collect()).expect("there is a voter");
    let server = Raft::new(voters, KeyValue::default()).snapshots(1000, 0);
    let (state, _) = start(&server, Id::from(0), 1, &None).expect("it keeps to the contract");
    let step = |state: &StateOf<KeyValue>, input| {
        react(&server, Id::from(0), 1, state, input).expect("it keeps to the contract").0.expect("it changes")
    };
    let mut state = step(&state, Input::Timeout(Timer::Election));
    let mut snapshots = Vec::new();
    for number in 1..=30 {
        let (key, value) = if number == 1 { ("large", vec![0; 5000]) } else { ("small", Vec::new()) };
        let command = Command::Put { key: key.into(), value: Bytes::from(value), condition: Condition::Always };
        state = step(&state, Input::Request(Request::Propose { number, command }));
        if state.uncompacted == 0 {
            snapshots.push(number);
        }
    }
    // The first write exceeds the threshold of 1000. After that, 11 small ones weigh half as much as both keys.
    assert_eq!(snapshots, [1, 12, 23]);
}
