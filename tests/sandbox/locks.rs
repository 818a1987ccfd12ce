//! Locks and leader election, under chosen faults.

use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::runtime::lock::{LeaseGuard, LeaseState, Locks};
use synod::runtime::replica::{Context, MemoryStateMachine, Options, Replicated, Sandbox};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);
const LEASE: Duration = Duration::from_secs(10);

async fn open(sandbox: &Sandbox) -> [Locks; 3] {
    let open = async |id| Locks::open(sandbox.options(id)).await.unwrap();
    [open(0).await, open(1).await, open(2).await]
}

/// Records which lock each token held when it was applied.
#[derive(Default, Serialize, Deserialize)]
struct Checks(Vec<Option<String>>);

impl MemoryStateMachine for Checks {
    type Command = u64;
    type Output = bool;
    type Query = ();
    type Answer = Vec<Option<String>>;

    fn apply_with(&mut self, context: &Context<'_>, token: u64) -> bool {
        self.0.push(context.lock_held_by(token).map(String::from));
        context.holds_lock("lock", token)
    }

    fn query(&self, (): ()) -> Self::Answer {
        self.0.clone()
    }
}

async fn open_data(options: Options) -> Replicated<Checks> {
    Replicated::open(Checks::default(), options).await.unwrap()
}

async fn open_all_data(sandbox: &Sandbox) -> [Replicated<Checks>; 3] {
    let open = |id| open_data(sandbox.options(id));
    [open(0).await, open(1).await, open(2).await]
}

/// Returns the options of a new cluster that has only machine `id`.
fn alone(sandbox: &Sandbox, id: usize) -> Options {
    Options::new(sandbox.directory(id), 0, [sandbox.address(id)])
}

async fn queue(locks: &Locks) -> Vec<(u64, LeaseState)> {
    let leases = locks.list().await.unwrap();
    leases.iter().filter(|lease| lease.name() == "lock").map(|lease| (lease.token(), lease.state())).collect()
}

/// Takes the lock several times, and returns the first and the last token.
async fn take_turns(locks: &Locks) -> (u64, u64) {
    let mut tokens = Vec::new();
    for _ in 0..5 {
        let guard = locks.acquire("lock").await.unwrap();
        tokens.push(guard.token());
        guard.release().await;
    }
    (tokens[0], tokens[4])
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
async fn a_shutdown_releases_dropped_guards_and_the_places_of_dropped_calls() {
    for id in 0..3 {
        let all = open(&Sandbox::new(3)).await;
        let guard = all[id].acquire("lock").await.unwrap();
        let mut queued = Box::pin(all[id].acquire("lock"));
        assert!(timeout(SECOND, &mut queued).await.is_err());
        drop((queued, guard));
        all[id].shutdown().await.unwrap();
        assert_eq!(queue(&all[(id + 1) % 3]).await, []);
    }
}

#[tokio::test(start_paused = true)]
async fn a_release_without_a_majority_delays_a_shutdown_only_briefly() {
    let sandbox = Sandbox::new(3);
    let all = open(&sandbox).await;
    let guard = all[0].acquire("lock").await.unwrap();
    sandbox.partition([0]);
    drop(guard);
    timeout(6 * SECOND, all[0].shutdown()).await.unwrap().unwrap();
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

#[tokio::test(start_paused = true)]
async fn the_machine_knows_the_current_tokens_on_all_replicas_and_at_every_replay() {
    let sandbox = Sandbox::new(3);
    let all = open_all_data(&sandbox).await;
    let mut applied = all[2].applied();
    let guard = all[0].locks().acquire("lock").await.unwrap();
    let other = all[1].locks().acquire("other").await.unwrap();
    let waiter = enqueue(&all[1].locks()).await;
    let first = guard.token();
    let second = queue(&all[2].locks()).await[1].0;
    let commands = [first, second, other.token(), 0, first, second];
    for token in &commands[..4] {
        assert_eq!(all[2].propose(*token).await.unwrap(), *token == first);
    }
    all[1].snapshot().await.unwrap();
    guard.release().await;
    let _guard = waiter.await.unwrap();
    for token in &commands[4..] {
        assert_eq!(all[2].propose(*token).await.unwrap(), *token == second);
    }
    for token in commands {
        assert_eq!(applied.next().await.unwrap().unwrap().command, token);
    }
    for replica in &all {
        sandbox.crash(replica).await;
    }
    let expected = [Some("lock"), None, Some("other"), None, None, Some("lock")].map(|name| name.map(String::from));
    for replica in &open_all_data(&sandbox).await {
        assert_eq!(replica.read(()).await.unwrap(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lease_expires_on_a_leader_that_never_asked_for_locks_and_the_log_then_rests() {
    let sandbox = Sandbox::new(3);
    let all = open_all_data(&sandbox).await;
    sleep(LEASE).await;
    assert_eq!(all[0].propose_indexed(0).await.unwrap().0, 1);
    let leader = all[0].leader().unwrap();
    let holder = &all[(leader + 1) % 3];
    let guard = holder.locks().acquire("lock").await.unwrap();
    sandbox.crash(holder).await;
    sleep(LEASE - SECOND).await;
    assert!(all[leader].propose(guard.token()).await.unwrap());
    sleep(2 * SECOND).await;
    let (index, is_current) = all[leader].propose_indexed(guard.token()).await.unwrap();
    assert!(!is_current);
    sleep(LEASE).await;
    assert_eq!(all[leader].propose_indexed(0).await.unwrap().0, index + 1);
}

#[tokio::test(start_paused = true)]
async fn locks_beside_data_are_one_more_handle_to_the_replica() {
    let sandbox = Sandbox::new(1);
    let data = open_data(sandbox.options(0)).await;
    drop(data.locks());
    sleep(SECOND).await;
    data.propose(0).await.unwrap();

    let locks = data.locks();
    drop(data);
    let guard = locks.acquire("lock").await.unwrap();
    locks.replica().snapshot().await.unwrap();
    drop((guard, locks));
    sleep(SECOND).await;

    let data = open_data(sandbox.options(0)).await;
    data.locks().shutdown().await.unwrap();
    assert!(data.propose(0).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_dead_holder_loses_the_lock_on_time_while_the_replicas_restart_or_are_replaced() {
    let lease = 6 * LEASE;
    for fault in ["shutdown", "crash", "wipe", "crash of all"] {
        let sandbox = Sandbox::new(3);
        let open = async |id| Locks::open(sandbox.options(id).replace_if_wiped()).await.unwrap();
        let mut all = <[Locks; 3]>::from(tokio::join!(open(0), open(1), open(2)));
        all[0].holder("lock").await.unwrap();
        let start = Instant::now();
        let _guard = all[0].clone().lease(lease).acquire("lock").await.unwrap();
        for id in (0..3).cycle() {
            let stopped = if fault == "crash of all" { 0..3 } else { id..id + 1 };
            for id in stopped.clone() {
                match fault {
                    "shutdown" => all[id].shutdown().await.unwrap(),
                    _ => sandbox.crash(all[id].replica()).await,
                }
            }
            for id in stopped {
                all[id] = if fault == "wipe" {
                    sandbox.wipe(id);
                    let options = Options::new(sandbox.directory(id), id, (0..3).map(|id| sandbox.address(id)));
                    sandbox.run(id, Locks::open(options.replace_if_wiped())).await.unwrap()
                } else {
                    open(id).await
                };
            }
            sleep(6 * SECOND).await;
            if all[id].holder("lock").await.unwrap().is_none() {
                break;
            }
            assert!(start.elapsed() < lease + lease / 3, "{fault}");
        }
        assert!(start.elapsed() >= lease, "{fault}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_live_holder_keeps_the_lock_while_the_other_replicas_restart() {
    let sandbox = Sandbox::new(3);
    let mut all = open(&sandbox).await;
    let guard = all[0].acquire("lock").await.unwrap();
    for id in [1, 2].repeat(6) {
        sandbox.crash(all[id].replica()).await;
        all[id] = Locks::open(sandbox.options(id)).await.unwrap();
        assert!(timeout(3 * SECOND, guard.lost()).await.is_err());
    }
    assert_eq!(queue(&all[1]).await, [(guard.token(), LeaseState::Holding)]);
}

#[tokio::test(start_paused = true)]
async fn a_revoked_holder_is_fenced_at_once_and_the_lock_passes_on_when_it_has_stopped() {
    let all = open_all_data(&Sandbox::new(3)).await;
    let operator = all[2].locks();
    let guard = all[0].locks().acquire("lock").await.unwrap();
    let waiter = enqueue(&all[1].locks()).await;
    let token = guard.token();
    assert!(!operator.revoke("other", token).await.unwrap());
    assert!(operator.revoke("lock", token).await.unwrap());
    assert!(!all[2].propose(token).await.unwrap());
    timeout(SECOND, guard.lost()).await.unwrap();
    assert_eq!(operator.holder("lock").await.unwrap(), None);
    assert!(operator.try_acquire("lock").await.unwrap().is_none());
    assert_eq!(queue(&operator).await, [(token, LeaseState::Revoked), (token + 1, LeaseState::Waiting)]);
    guard.release().await;
    let next = timeout(SECOND, waiter).await.unwrap().unwrap();
    assert!(!operator.revoke_now("lock", token).await.unwrap());
    assert!(all[2].propose(next.token()).await.unwrap());
}

#[tokio::test(start_paused = true)]
async fn only_a_forced_revocation_overtakes_a_holder_that_is_cut_off() {
    for is_forced in [false, true] {
        let sandbox = Sandbox::new(3);
        let all = open(&sandbox).await;
        all[0].holder("lock").await.unwrap();
        let leader = all[0].replica().leader().unwrap();
        let holder = (leader + 1) % 3;
        let guard = all[holder].acquire("lock").await.unwrap();
        let waiter = enqueue(&all[leader]).await;
        sandbox.partition([holder]);
        assert!(all[leader].revoke("lock", guard.token()).await.unwrap());
        if is_forced {
            assert!(all[leader].revoke_now("lock", guard.token()).await.unwrap());
        }
        let _next = timeout(LEASE, waiter).await.unwrap().unwrap();
        assert_eq!(guard.is_held(), is_forced);
    }
}

#[tokio::test(start_paused = true)]
async fn a_revoked_waiter_moves_to_the_end() {
    let all = open(&Sandbox::new(3)).await;
    let guard = all[0].acquire("lock").await.unwrap();
    let first = enqueue(&all[1]).await;
    let second = enqueue(&all[2]).await;
    assert!(all[0].revoke("lock", queue(&all[0]).await[1].0).await.unwrap());
    guard.release().await;
    let second = timeout(SECOND, second).await.unwrap().unwrap();
    let token = second.token();
    second.release().await;
    assert!(timeout(SECOND, first).await.unwrap().unwrap().token() > token);
}

#[tokio::test(start_paused = true)]
async fn tokens_grow_across_a_recovery_and_two_restores_of_one_backup() {
    for floor in [0, 1 << 60] {
        let sandbox = Sandbox::new(1);
        let directory = tempfile::tempdir().unwrap();
        let backup = directory.path().join("backup");
        let locks = Locks::open(sandbox.options(0)).await.unwrap();
        locks.set_token_floor(floor).await.unwrap();
        locks.replica().backup(&backup).await.unwrap();
        let (_, mut last) = take_turns(&locks).await;
        locks.shutdown().await.unwrap();
        for id in 1..4 {
            sleep(SECOND).await;
            sandbox.init(id);
            let options = match id {
                // The survivor lacks the tokens of the restored clusters.
                3 => alone(&sandbox, id).recover_with_data_loss(sandbox.directory(0)),
                _ => alone(&sandbox, id).restore(&backup),
            };
            let locks = sandbox.run(id, Locks::open(options)).await.unwrap();
            let tokens = take_turns(&locks).await;
            assert!(tokens.0 > last, "{tokens:?} follow {last}");
            last = tokens.1;
            locks.shutdown().await.unwrap();
        }
        assert!(floor > 0 || last < 1 << 53);
    }
}

#[tokio::test(start_paused = true)]
async fn restored_holders_and_waiters_never_become_current() {
    let sandbox = Sandbox::new(1);
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    let data = open_data(sandbox.options(0)).await;
    let guard = data.locks().acquire("lock").await.unwrap();
    let waiter = enqueue(&data.locks().lease(3 * LEASE)).await;
    data.backup(&backup).await.unwrap();
    let token = guard.token();
    guard.release().await;
    waiter.await.unwrap().release().await;
    let (_, last) = take_turns(&data.locks()).await;
    data.shutdown().await.unwrap();

    sandbox.init(1);
    let data = sandbox.run(1, open_data(alone(&sandbox, 1).restore(backup))).await;
    data.read(()).await.unwrap();
    sleep(SECOND).await;
    assert_eq!(queue(&data.locks()).await, [(token, LeaseState::Revoked)]);
    assert!(!data.propose(token).await.unwrap());
    assert!(timeout(LEASE, data.locks().acquire("lock")).await.unwrap().unwrap().token() > last);
}

#[tokio::test(start_paused = true)]
async fn a_floor_raises_the_tokens_of_waiters_and_cannot_overflow() {
    let all = open(&Sandbox::new(3)).await;
    let guard = all[0].acquire("lock").await.unwrap();
    let waiter = enqueue(&all[1]).await;
    let error = all[2].set_token_floor(u64::MAX).await.unwrap_err();
    assert!(error.to_string().contains("at most 2^62"), "{error}");
    for floor in [1 << 62, 7] {
        all[2].set_token_floor(floor).await.unwrap();
    }
    assert!(timeout(LEASE, guard.lost()).await.is_err());
    guard.release().await;
    assert_eq!(waiter.await.unwrap().token(), (1 << 62) + 1);
}
