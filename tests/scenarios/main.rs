//! The runtime in the deterministic simulation.
//!
//! | variable | meaning |
//! | --- | --- |
//! | `SYNOD_SEED` | the first seed |
//! | `SYNOD_RUNS` | the number of seeds; a single run prints its events |
//! | `SYNOD_THREADS` | the number of seeds that run at once; the default is the number of cores |
//! | `SYNOD_KEEP_GOING=1` | prints every failure, instead of shrinking the first |

mod chain;
mod outcomes;
mod releases;
mod services;
mod shapes;

use serde::{Deserialize, Serialize};
use services::{SERVICES, scenario};
use std::collections::HashSet;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, UNIX_EPOCH};
use synod::runtime::replica::MemoryStateMachine;
use synod::runtime::scenario::{Report, Scenario};

/// A simulation would spend an eighth of its time in the system's allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn variable(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect(name))
}

fn check(first: u64, runs: u64) -> Vec<Report> {
    let first = variable("SYNOD_SEED").unwrap_or(first);
    let seeds = first..first + variable("SYNOD_RUNS").unwrap_or(runs);
    let keeps_going = variable("SYNOD_KEEP_GOING") == Some(1);
    let next = AtomicU64::new(first);
    let has_failed = AtomicBool::new(false);
    let work = async || {
        let mut reports = Vec::new();
        while let Some(seed) = Some(next.fetch_add(1, Relaxed)).filter(|seed| seeds.contains(seed)) {
            let report = scenario(seed).run(seed).await;
            if report.failure().is_some() || seeds.end == first + 1 {
                println!("{report}\n");
            }
            if report.failure().is_some() && !keeps_going && !has_failed.swap(true, Relaxed) {
                next.store(seeds.end, Relaxed);
                scenario(seed).check([seed]).await;
            }
            reports.push(report);
        }
        reports
    };
    let simulate = || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
        runtime.unwrap().block_on(work())
    };
    let reports: Vec<Report> = std::thread::scope(|scope| {
        let cores = std::thread::available_parallelism().map_or(1, NonZeroUsize::get);
        let threads =
            Vec::from_iter((0..variable("SYNOD_THREADS").unwrap_or(cores as u64)).map(|_| scope.spawn(simulate)));
        threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    let failed = reports.iter().filter(|report| report.failure().is_some()).count();
    assert_eq!(failed, 0, "{failed} of the seeds {seeds:?} have failed");
    let simulated: Duration = reports.iter().map(Report::elapsed).sum();
    let writes: u64 = reports.iter().map(Report::acknowledged).sum();
    println!("the seeds {seeds:?} passed, with {writes} writes in {simulated:.0?} of simulated time");
    reports
}

#[test]
fn fixed_seeds_pass() {
    let reports = check(0, 200);
    let idle = reports.iter().filter(|report| report.acknowledged() < 10).count();
    assert!(idle <= reports.len().div_ceil(5), "{idle} runs have hardly any writes");
    if variable("SYNOD_SEED").or(variable("SYNOD_RUNS")).is_none() {
        assert_eq!(outcomes::missing(&reports), Vec::<String>::new(), "no seed has these outcomes");
    }
}

#[test]
#[ignore = "takes minutes; .ci/long runs it"]
fn new_seeds_pass() {
    check(UNIX_EPOCH.elapsed().unwrap().as_millis() as u64, 1000);
}

#[tokio::test(start_paused = true)]
async fn one_seed_gives_one_run() {
    for seed in 0..SERVICES {
        assert_eq!(scenario(seed).run(seed).await, scenario(seed).run(seed).await);
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Forgetful {
    sum: u64,
    #[serde(skip)]
    count: u64,
}

impl MemoryStateMachine for Forgetful {
    type Command = ();
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, (): ()) {
        self.count += 1;
        self.sum += self.count;
    }

    fn query(&self, (): ()) {}
}

#[tokio::test(start_paused = true)]
async fn state_that_a_snapshot_omits_is_reported_with_the_seed_and_few_events() {
    let check = tokio::spawn(async { Scenario::in_memory(Forgetful::default, drop).check(1..10).await });
    let message = check.await.unwrap_err().into_panic().downcast::<String>().unwrap();
    // The replica's own check of its replay may be faster than the oracle.
    let names_cause = message.contains("the states differ") || message.contains("a snapshot omits state");
    assert!(message.starts_with("seed ") && names_cause, "{message}");
    assert!((3..10).contains(&message.lines().count()), "{message}");
}

#[tokio::test]
#[should_panic(expected = "start_paused")]
async fn a_running_clock_is_refused() {
    scenario(0).run(0).await;
}

/// Each process queues the members of a hash set in an order of its own.
#[derive(Default, Serialize, Deserialize)]
struct Unordered(Vec<u8>);

impl MemoryStateMachine for Unordered {
    type Command = ();
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, (): ()) {
        self.0 = HashSet::<u8>::from_iter(0..20).into_iter().collect();
    }

    fn query(&self, (): ()) {}
}

#[tokio::test(start_paused = true)]
#[should_panic(expected = "has another order")]
async fn a_list_in_the_order_of_a_hash_set_is_reported() {
    Scenario::in_memory(Unordered::default, drop).check(1..10).await;
}
