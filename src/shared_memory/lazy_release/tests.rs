use super::*;
use crate::by_hand::Cluster;
use crate::shared_memory::release::Operation::{self, Acquire, Read, Release, Write};
use std::num::NonZeroU64;

/// Runs operations at a process. Returns the last value read, and the number of messages.
fn run<V: Data>(
    cluster: &mut Cluster<LazyRelease<V>>,
    id: usize,
    operations: impl IntoIterator<Item = Operation<V>>,
) -> (Option<V>, usize) {
    let requests =
        operations.into_iter().map(|operation| cluster.request(id, Request { number: 0, operation })).count();
    let messages = cluster.settle();
    assert_eq!(cluster.told[id].len(), requests);
    (cluster.told[id].drain(..).filter_map(|response| response.result.unwrap()).next_back(), messages)
}

fn clock<V: Data>(cluster: &Cluster<LazyRelease<V>>, id: usize) -> Vec<u64> {
    cluster.processes[id].state.log.clock().clone().into()
}

#[test]
fn example_8_1_has_the_clocks_of_the_source_and_prints_7() {
    let ([a, b, c], [x, y, z]) = ([0, 1, 2], [0, 1, 2]);
    let cluster = &mut Cluster::new(vec![LazyRelease::new(Config::new(3).page_words(NonZeroU64::MIN)); 3]);
    assert_eq!(run(cluster, 0, [Acquire(a), Write(x, 7), Release(a)]).1, 0);
    assert_eq!(clock(cluster, 0), [1]);
    run(cluster, 0, [Acquire(b), Write(y, x), Release(b)]);
    assert_eq!(clock(cluster, 0), [2]);
    let pointer = run(cluster, 1, [Acquire(b), Acquire(c), Read(y)]).0.unwrap();
    assert_eq!(clock(cluster, 1), [2]);
    assert_eq!(run(cluster, 1, [Write(z, pointer), Release(c), Release(b)]).1, 0);
    assert_eq!(clock(cluster, 1), [2, 1]);
    let pointer = run(cluster, 2, [Acquire(c), Read(z)]).0.unwrap();
    assert_eq!(run(cluster, 2, [Read(pointer)]), (Some(7), 0));
}

#[test]
fn a_read_without_the_lock_is_stale_as_in_figure_2_25() {
    let cluster = &mut Cluster::new(vec![LazyRelease::new(Config::new(3)); 3]);
    run(cluster, 0, [Acquire(0), Write(0, 1), Release(0)]);
    assert_eq!(run(cluster, 2, [Acquire(0), Read(0), Release(0)]), (Some(1), 2));
    assert_eq!(run(cluster, 1, [Acquire(0), Read(0), Write(0, 3), Release(0)]), (Some(1), 3));
    assert_eq!(run(cluster, 2, [Read(0)]), (Some(1), 0));
}

#[test]
fn a_collection_starts_above_the_threshold() {
    let diff = size::of(&vec![(0_u64, 0_u64)]);
    let cluster = &mut Cluster::new(vec![LazyRelease::new(Config::new(3)).collect_after(2 * diff); 3]);
    let messages = [1_u64, 2, 3, 4, 5, 6].map(|value| run(cluster, 0, [Acquire(0), Write(0, value), Release(0)]).1);
    assert_eq!(messages, [0, 0, 5 * 2, 0, 0, 5 * 2]);
}

#[test]
fn logs_stay_bounded_although_a_process_never_acquires_a_lock() {
    let cluster = &mut Cluster::new(vec![LazyRelease::new(Config::new(3)).collect_after(1_000); 3]);
    for turn in 0..2_000_u64 {
        let (read, _) = run(cluster, turn as usize % 2, [Acquire(0), Read(0), Write(0, turn), Release(0)]);
        assert_eq!(read, turn.checked_sub(1));
        // A diff has 24 bytes, and there are two authors.
        assert!(cluster.processes.iter().all(|process| process.state.log.entries().len() <= 2 * (1_000 / 24)));
    }
}

#[test]
fn a_backlog_of_large_values_arrives_in_bounded_messages() {
    let mut cluster = Cluster::new(vec![LazyRelease::new(Config::new(2)).collect_after(u64::MAX); 2]);
    let writes = (0..100).map(|address| Write(address, vec![address as u8; 64_000]));
    run(&mut cluster, 0, [Acquire(0)].into_iter().chain(writes).chain([Release(0)]));
    cluster.request(1, Request { number: 0, operation: Acquire(0) });
    while let Some((_, _, message)) = cluster.in_flight.front() {
        assert!(size::of(message) <= 256 << 10);
        cluster.deliver(0);
    }
    assert_eq!(cluster.told[1].pop(), Some(Response { number: 0, result: Ok(None) }));
    assert_eq!(run(&mut cluster, 1, [Read(99)]).0, Some(vec![99; 64_000]));
}
