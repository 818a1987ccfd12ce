//! The disk space of a node stays within what `docs/store/operations.md` states.

use crate::http::Client;
use crate::nodes::{Engine, Nodes};
use synod_test_support::space::allocated_bytes;

const MIB: usize = 1 << 20;

#[test]
fn a_store_that_is_overwritten_and_restarted_stays_within_the_stated_space() {
    // The longer values go to the database instead of the write-ahead log.
    for (data_bytes, value_bytes) in [(MIB, 300_000), (30 * MIB, 100_000), (30 * MIB, 300_000)] {
        let (mut nodes, mut address) = Nodes::single(Engine::Raft);
        let keys = data_bytes / value_bytes;
        for _ in 0..2 {
            let mut client = Client::connect(address).unwrap();
            for number in 0..80 * MIB / value_bytes {
                let answer = client.put(&format!("/kv/{}", number % keys), &vec![number as u8; value_bytes]).unwrap();
                assert_eq!(answer.status, 200);
                // The write-ahead log has a limit of its own, and only grows.
                let all = allocated_bytes(&nodes.data(0));
                let rest = all.saturating_sub(allocated_bytes(&nodes.data(0).join("synod.wal"))) as usize;
                assert!(
                    rest <= 3 * data_bytes + 80 * MIB,
                    "{rest} bytes for {data_bytes} of data, after value {number} of {value_bytes}"
                );
            }
            nodes.kill(0);
            address = nodes.resume(0);
        }
    }
}
