//! A cluster of locks keeps its holders, its queues and the order of its tokens.

use super::fixtures::Case;
use synod::runtime::lock::Locks;

/// On the only replica of a cluster, `report` was acquired and released, and `leader` was won for a day with the value
/// `node-0`. A snapshot followed. Then `printer` was acquired for 2 s, a campaign for a day with the value `next` began
/// to wait for it, and the holder renewed its lease.
pub async fn queue(case: Case) {
    let leader_token = if case.release == "d3515266" { 3 } else { 1_799_176_451_776_002 };
    let printer_token = leader_token + 1;
    let waiter_token = leader_token + 2;
    let fixture = case.copy(1);
    let mut last_token = waiter_token;
    for _ in 0..2 {
        let locks = Locks::open(fixture.options(0, None)).await.unwrap();
        let leader = locks.holder("leader").await.unwrap().unwrap();
        assert_eq!((leader.token(), leader.value()), (leader_token, "node-0"));
        assert!(locks.try_acquire("leader").await.unwrap().is_none());

        // No client renews the short lease, which may have expired already.
        let mut holder = locks.holder("printer").await.unwrap().unwrap();
        if holder.token() == printer_token {
            holder = locks.next_holder("printer", Some(&holder)).await.unwrap().unwrap();
        }
        assert_eq!((holder.token(), holder.value()), (waiter_token, "next"));

        let report = locks.try_acquire("report").await.unwrap().expect("it was released");
        assert!(report.token() > last_token);
        last_token = report.token();
        report.release().await;
        locks.shutdown().await.unwrap();
    }
}
