//! Random faults, under which a watcher moves between the replicas.

use super::*;
use std::collections::BTreeMap;
use synod::random::Random;

/// The dates of commands are rounded down twice.
const ROUNDING: Duration = Duration::from_millis(2);

/// Returns an error if the replica is cut off, and lacks the last index.
async fn resume(app: &App, seen: &mut Vec<(u64, Vec<Event>)>) -> Result<(), Error> {
    let mut watch = app.watch(seen.last().map_or(0, |(index, _)| *index)).await?;
    while let Ok(next) = timeout(Duration::from_millis(200), watch.next()).await {
        seen.push(next?);
    }
    Ok(())
}

async fn run(seed: u64) {
    let mut random = Random::new(seed);
    let (site, mut apps) = Site::found(|options| options.log_bytes(4096).timeout(secs(4))).await;
    let mut deadlines = BTreeMap::new();
    let mut seen = Vec::new();
    // A snapshot from before the first event would not show that none is missing.
    apps[0].propose(grant(0, 1000)).await.unwrap();
    for lease in 1..=60 {
        let machine = random.below(3);
        match random.below(12) {
            0 => site.sandbox.partition([machine]),
            1 | 2 => site.sandbox.heal(),
            3 => {
                site.sandbox.crash(&apps[machine]).await;
                apps[machine] = site.restart(machine).await;
            }
            4 => {
                site.sandbox.heal();
                for app in &apps {
                    ready(app).await;
                }
                apps[machine].shutdown().await.unwrap();
                site.sandbox.wipe(machine);
                apps[machine] = site.restart(machine).await;
                ready(&apps[machine]).await;
            }
            5 => sleep(secs(random.below(8) as u64)).await,
            _ => {}
        }
        let seconds = random.below(10) as u64;
        deadlines.insert(lease, site.sandbox.date(0) + secs(seconds));
        _ = apps[random.below(3)].propose(grant(lease, seconds)).await;
        if let Err(error) = resume(&apps[random.below(3)], &mut seen).await {
            assert!(matches!(error, Error::Unavailable(_)), "seed {seed}: {error}");
        }
    }
    site.sandbox.heal();
    sleep(secs(30)).await;
    let leases = state(&apps[0]).await;
    resume(&apps[0], &mut seen).await.unwrap();
    assert_eq!(seen, leases.history, "seed {seed}");
    assert_eq!(Vec::from_iter(leases.live), [0], "seed {seed}");
    assert!(leases.expiries.len() >= 20, "seed {seed} has granted too few leases");
    for (lease, date) in leases.expiries {
        assert!(date + ROUNDING >= deadlines[&lease], "seed {seed}: lease {lease} has expired early");
    }
    shut_down(&apps).await;
}

#[tokio::test(start_paused = true)]
async fn each_event_is_seen_once_and_each_timer_fires_once_and_not_early() {
    for seed in 0..3 {
        run(seed).await;
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "slow; .ci/long runs it"]
async fn events_and_timers_are_exact_for_many_seeds() {
    for seed in 3..60 {
        run(seed).await;
    }
}
