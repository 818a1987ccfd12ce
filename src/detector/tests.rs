//! Tests that a crashed peer costs the detectors no memory.

use super::eventually_perfect::EventuallyPerfect;
use super::ping::Ping;
use crate::by_hand::Cluster;
use crate::election::{monarch::Monarch, ring::Ring};
use crate::event::Module;
use crate::link::perfect::PerfectLinks;
use crate::size;
use crate::stack::{Both, Stack, linked};
use std::time::Duration;

const ROUND: Duration = Duration::from_millis(100);

/// Returns the bytes by which the state of a process grows in 1,000 rounds, while one of its two peers is down.
fn growth<A: Module + Clone>(actor: A) -> u64 {
    let mut cluster = Cluster::new(vec![actor; 3]);
    cluster.crash(2);
    let [early, late] = [50, 1_000].map(|rounds| {
        cluster.run_for(rounds * ROUND);
        size::of(&cluster.processes[0].state)
    });
    late.saturating_sub(early)
}

fn eventually_perfect() -> EventuallyPerfect {
    EventuallyPerfect::new(3, ROUND, 10 * ROUND)
}

#[test]
fn a_detector_on_the_network_queues_nothing_for_a_crashed_peer() {
    assert_eq!(growth(Stack::new(Monarch::new(3), eventually_perfect())), 0);
    assert_eq!(growth(Stack::new(Ring::new(3), Both::new(eventually_perfect(), PerfectLinks::new()))), 0);
}

#[test]
fn perfect_links_queue_pings_only_if_a_detector_pings_its_suspects() {
    assert_eq!(growth(linked(Ping::new(3, ROUND), PerfectLinks::new())), 0);
    assert!(growth(linked(eventually_perfect(), PerfectLinks::new())) >= 1_000);
}
