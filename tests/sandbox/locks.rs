//! Locks and leader election, under chosen faults.

use std::time::Duration;
use synod::runtime::lock::{LeaseGuard, Locks};
use synod::runtime::replica::Sandbox;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);
const LEASE: Duration = Duration::from_secs(10);

async fn open(sandbox: &Sandbox) -> [Locks; 3] {
    let open = async |id| Locks::open(sandbox.options(id)).await.unwrap();
    [open(0).await, open(1).await, open(2).await]
}

async fn enqueue(locks: &Locks) -> JoinHandle<LeaseGuard> {
    let locks = locks.clone();
    let waiter = tokio::spawn(async move { locks.acquire("lock").await.unwrap() });
    sleep(SECOND).await;
    waiter
}

#[tokio::test(start_paused = true)]
async fn waiters_get_the_lock_in_order_and_a_cancelled_one_delays_nobody() {
    let all = open(&Sandbox::new(3)).await;
    let (mut guard, mut waiters) = (all[0].acquire("lock").await.unwrap(), Vec::new());
    for id in [2, 0, 1, 2] {
        assert!(timeout(SECOND, all[id].acquire("lock")).await.is_err());
        waiters.push(enqueue(&all[id]).await);
    }
    assert!(timeout(3 * LEASE, guard.lost()).await.is_err());
    assert!(all[1].try_acquire("lock").await.unwrap().is_none());
    assert!(all[1].try_acquire("lock 2").await.unwrap().is_some());
    for waiter in waiters {
        let token = guard.token();
        assert!(guard.is_held() && !waiter.is_finished());
        drop(guard);
        guard = timeout(SECOND / 4, waiter).await.unwrap().unwrap();
        assert!(guard.token() > token);
    }
    guard.release().await;
    assert_eq!(all[0].holder("lock").await.unwrap(), None);
}

#[tokio::test(start_paused = true)]
async fn a_holder_that_exits_crashes_or_is_cut_off_loses_the_lock_within_its_lease() {
    for (fault, is_leader) in ["exit", "crash", "partition"].into_iter().flat_map(|it| [(it, true), (it, false)]) {
        let sandbox = Sandbox::new(3);
        let all = open(&sandbox).await;
        all[0].holder("lock").await.unwrap();
        let id = (all[0].replica().leader().unwrap() + usize::from(!is_leader)) % 3;
        let guard = all[id].acquire("lock").await.unwrap();
        let (waiter, start) = (enqueue(&all[(id + 1) % 3]).await, Instant::now());
        match fault {
            "exit" => all[id].shutdown().await.unwrap(),
            "crash" => sandbox.crash(all[id].replica()).await,
            _ => sandbox.partition([id]),
        }
        guard.lost().await;
        assert!(!guard.is_held() && !waiter.is_finished(), "{fault}");
        assert!(waiter.await.unwrap().token() > guard.token() && start.elapsed() < LEASE, "{fault}");
    }
}

#[tokio::test(start_paused = true)]
async fn tokens_grow_across_restarts_of_all_replicas() {
    let (sandbox, mut last) = (Sandbox::new(3), 0);
    for is_clean in [false, true, false] {
        let all = open(&sandbox).await;
        let guard = timeout(2 * LEASE, all[0].acquire("lock")).await.unwrap().unwrap();
        assert!(std::mem::replace(&mut last, guard.token()) < last);
        for locks in &all {
            if is_clean { locks.shutdown().await.unwrap() } else { sandbox.crash(locks.replica()).await }
        }
        assert!(all[0].acquire("lock").await.is_err());
    }
}

#[tokio::test(start_paused = true)]
async fn a_waiter_outlasts_a_partition_and_a_holder_the_crash_of_the_leader() {
    let sandbox = Sandbox::new(3);
    let all = open(&sandbox).await;
    all[0].holder("lock").await.unwrap();
    let [leader, holder, other] = [0, 1, 2].map(|offset| (all[0].replica().leader().unwrap() + offset) % 3);
    let guard = all[holder].acquire("lock").await.unwrap();
    let waiter = enqueue(&all[other]).await;
    sandbox.partition([other]);
    assert!(all[other].try_acquire("free").await.is_err());
    sleep(LEASE).await;
    sandbox.heal();
    sandbox.crash(all[leader].replica()).await;
    assert!(timeout(2 * LEASE, guard.lost()).await.is_err());
    guard.release().await;
    assert!(timeout(SECOND, waiter).await.unwrap().unwrap().is_held());
}

#[tokio::test(start_paused = true)]
async fn observers_follow_the_leader_of_an_election() {
    let all = open(&Sandbox::new(3)).await;
    let (first, guard) = tokio::try_join!(all[2].next_holder("jobs", None), all[0].campaign("jobs", "a")).unwrap();
    assert_eq!(first.as_ref().map(|leader| (leader.token(), leader.value())), Some((guard.token(), "a")));
    let resign = async move {
        sleep(SECOND).await;
        guard.release().await;
    };
    let (second, _guard, ()) =
        tokio::join!(all[2].next_holder("jobs", first.as_ref()), all[1].campaign("jobs", "b"), resign);
    assert_eq!(second.unwrap().unwrap().value(), "b");
}

#[tokio::test(start_paused = true)]
async fn invalid_calls_are_refused_and_the_last_handle_stops_the_replica() {
    let sandbox = Sandbox::new(1);
    let locks = Locks::open(sandbox.options(0)).await.unwrap();
    for lease in [Duration::ZERO, Duration::MAX] {
        let error = locks.clone().lease(lease).acquire("lock").await.unwrap_err();
        assert!(error.to_string().contains("between a second and a day"), "{error}");
    }
    assert!(locks.acquire(&"x".repeat(70_000)).await.unwrap_err().to_string().contains("64 KiB"));
    let guard = locks.acquire("lock").await.unwrap();
    drop(locks);
    assert!(timeout(2 * LEASE, guard.lost()).await.is_err());
    drop(guard);
    sleep(SECOND).await;
    assert_eq!(Locks::open(sandbox.options(0)).await.unwrap().holder("lock").await.unwrap(), None);
}
