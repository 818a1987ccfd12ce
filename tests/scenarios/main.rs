//! The runtime in the deterministic simulation.

mod divergence;
mod encodings;
mod handles;
mod locks;
mod machines;
mod pbft_types;
mod restarts;

use machines::SCENARIOS;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::time::{Duration, UNIX_EPOCH};
use synod::runtime::Encoding;
use synod::runtime::replica::MemoryStateMachine;
use synod::runtime::scenario::{Report, Scenario};

/// The seed also selects the service and the encoding.
fn scenario(seed: u64) -> Scenario {
    let encoding = if seed % 3 == 2 { Encoding::Postcard } else { Encoding::Cbor };
    SCENARIOS[seed as usize % SCENARIOS.len()].1().encoding(encoding)
}

async fn check(seeds: Range<u64>) -> Vec<Report> {
    let mut reports = Vec::new();
    for seed in seeds {
        reports.extend(scenario(seed).check([seed]).await);
    }
    reports
}

#[tokio::test(start_paused = true)]
async fn fixed_seeds_pass() {
    for report in check(7..15).await {
        assert!(report.acknowledged() > 10, "{report}");
    }
}

/// The plan of this seed gives all three founders the wrong engine before any of them is admitted.
#[tokio::test(start_paused = true)]
async fn the_operator_does_not_found_a_cluster_with_the_wrong_engine() {
    let seed = 1_799_061_930_957;
    let report = scenario(seed).run(seed).await;
    assert_eq!(report.failure(), None, "{report}");
    assert!(report.to_string().contains("mistake Engine"), "{report}");
}

#[tokio::test(start_paused = true)]
async fn one_seed_gives_one_run() {
    assert_eq!(check(0..6).await, check(0..6).await);
}

/// `SYNOD_SEED` is the first seed, and `SYNOD_RUNS` their number.
#[tokio::test(start_paused = true)]
#[ignore = "takes minutes; .ci/long runs it"]
async fn new_seeds_pass() {
    let number = |name, default| std::env::var(name).map_or(default, |text| text.parse().expect(name));
    let first = number("SYNOD_SEED", UNIX_EPOCH.elapsed().unwrap().as_millis() as u64);
    let seeds = first..first + number("SYNOD_RUNS", 1000);
    let simulated: Duration = check(seeds.clone()).await.iter().map(Report::elapsed).sum();
    println!("the seeds {seeds:?} passed in {simulated:.0?} of simulated time");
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
    assert!(message.starts_with("seed ") && message.contains("the states differ"), "{message}");
    assert!((3..10).contains(&message.lines().count()), "{message}");
}

#[tokio::test]
#[should_panic(expected = "start_paused")]
async fn a_running_clock_is_refused() {
    scenario(0).run(0).await;
}
