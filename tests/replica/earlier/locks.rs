//! The locks that commit d3515266 has written keep their holders, their queues and the order of their tokens.
//!
//! On the only replica of a cluster, `report` was acquired and released, and `leader` was won for a day with the value
//! `node-0`. A snapshot followed. Then `printer` was acquired for 2 s, a campaign for a day with the value `next` began
//! to wait for it, and the holder renewed its lease.

use super::fixtures::Fixture;
use crate::cluster::bounded;
use std::time::Duration;
use synod::runtime::{Options, lock::Locks};

const LEADER_TOKEN: u64 = 3;
const PRINTER_TOKEN: u64 = 4;
const WAITER_TOKEN: u64 = 5;

#[tokio::test]
async fn locks_keep_their_holders_and_tokens_keep_growing() {
    bounded(async {
        let fixture = Fixture::new("d3515266", "locks", 1);
        let options = Options::from_config(fixture.path(0), fixture.config(0, None));
        let locks = Locks::open(options.timeout(Duration::from_secs(300))).await.unwrap();

        let leader = locks.holder("leader").await.unwrap().unwrap();
        assert_eq!((leader.token(), leader.value()), (LEADER_TOKEN, "node-0"));
        assert!(locks.try_acquire("leader").await.unwrap().is_none());

        // No client renews the short lease, which may have expired already.
        let mut holder = locks.holder("printer").await.unwrap().unwrap();
        if holder.token() == PRINTER_TOKEN {
            holder = locks.next_holder("printer", Some(&holder)).await.unwrap().unwrap();
        }
        assert_eq!((holder.token(), holder.value()), (WAITER_TOKEN, "next"));

        let report = locks.try_acquire("report").await.unwrap().expect("it was released");
        assert!(report.token() > WAITER_TOKEN);
    })
    .await
}
