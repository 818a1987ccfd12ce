//! Tests of the table with the timers of its replicas, in simulated time.

use super::table::REMOVALS;
use super::*;
use crate::random::Random;

const MINUTE: u64 = 60_000;
const DAY: u64 = 24 * 60 * MINUTE;

impl Packed for u64 {
    fn pack(&self) -> Vec<u8> {
        self.to_be_bytes().into()
    }

    fn unpack(bytes: &[u8]) -> Self {
        u64::from_be_bytes(bytes.try_into().unwrap())
    }
}

type Numbers = Table<u64, u64>;

fn table(keys: u64, retention_millis: u64) -> Numbers {
    let mut table = Numbers::default();
    table.start(0, retention_millis);
    (0..keys).for_each(|key| table.keep(key, key, key, retention_millis));
    table
}

fn apply(table: &mut Numbers, tick: Tick) {
    table.tick(tick);
    table.remove_expired();
}

/// Runs one replica that restarts after each `uptime`, until the table is empty. Returns the time and the ticks.
fn drain(table: &mut Numbers, uptime: u64) -> (u64, u64) {
    let mut ticks = 0;
    for start in (0..).step_by(uptime as usize) {
        let mut timer = Timer::default();
        for now in (0..uptime).step_by(Timer::PERIOD.as_millis() as usize) {
            if let Some(tick) = timer.poll(table.schedule(), Duration::from_millis(now)) {
                apply(table, tick);
                timer.poll(table.schedule(), Duration::from_millis(now));
                ticks += 1;
            }
            if table.bytes() == 0 {
                return (start + now, ticks);
            }
        }
    }
    unreachable!("the range has no end")
}

/// Every replica proposes as if it led. Ticks are delayed, reordered and repeated, and replicas lag and restart.
#[test]
fn no_order_of_ticks_and_restarts_shortens_a_retention() {
    for seed in 0..30 {
        let mut random = Random::new(seed);
        let mut below = |limit: usize| random.next_number() as usize % limit;
        let mut table = table(0, DAY);
        let mut replicas = vec![(Timer::default(), 0, None); 3];
        let mut in_flight = Vec::new();
        let mut deadlines = Vec::new();
        let mut now = 0;
        for _ in 0..2000 {
            now += [0, 100, 700, 5000][below(4)];
            let (timer, started, schedule) = &mut replicas[below(3)];
            match below(12) {
                0 => {
                    let retention = [1000, MINUTE, 5 * MINUTE][below(3)];
                    table.keep(deadlines.len() as u64, 0, 0, retention);
                    deadlines.push(now + retention);
                }
                1 => {
                    *timer = Timer::default();
                    *started = now;
                }
                2..5 => *schedule = table.schedule(),
                5..9 => in_flight.extend(timer.poll(*schedule, Duration::from_millis(now - *started))),
                _ if in_flight.is_empty() => {}
                _ => apply(&mut table, in_flight[in_flight.len() - 1 - below(in_flight.len().min(4))]),
            }
            for (key, deadline) in (0..).zip(&deadlines) {
                assert!(now >= *deadline || table.get(&key).is_some(), "seed {seed}: key {key} has expired early");
            }
        }
        assert!(table.iter().count() < deadlines.len(), "seed {seed}: no key has expired");
    }
}

#[test]
fn a_key_expires_soon_after_its_retention_with_few_ticks() {
    let (time, ticks) = drain(&mut table(1, DAY), 2 * DAY);
    assert!((DAY..DAY + DAY / 60).contains(&time) && ticks < 200, "{time} ms, {ticks} ticks");
}

#[test]
fn a_key_expires_although_no_replica_runs_for_long() {
    for uptime in [1000, 10_000, MINUTE] {
        let (time, _) = drain(&mut table(1, 10 * MINUTE), uptime);
        assert!((10 * MINUTE..21 * MINUTE).contains(&time), "{time} ms with runs of {uptime} ms");
    }
}

#[test]
fn expired_records_are_removed_in_bounded_steps_and_an_empty_table_needs_no_ticks() {
    let mut table = table(REMOVALS as u64 + 1, 1000);
    apply(&mut table, Tick { from: 0, millis: 1000 });
    assert_eq!(table.iter().count(), REMOVALS + 1);
    apply(&mut table, Tick { from: 1000, millis: 1000 });
    assert_eq!(table.bytes(), 64);
    assert_eq!(table.remove_expired(), Some(REMOVALS as u64));
    assert_eq!((table.bytes(), table.schedule()), (0, None));
}

#[test]
fn a_record_that_replaces_another_has_its_own_expiry() {
    let mut table = Numbers::default();
    table.insert(1, Record { index: 1, expires: 10, output: 0 });
    table.insert(1, Record { index: 2, expires: 20, output: 0 });
    assert_eq!([table.remove_until(15), table.remove_until(20)], [None, Some(2)]);
    assert_eq!((table.bytes(), table.checksum()), (0, 0));
}

#[test]
fn the_chunks_and_the_clock_restore_the_table() {
    let mut table = table(5, MINUTE);
    apply(&mut table, Tick { from: 0, millis: 700 });
    assert_eq!(Vec::from_iter(table.chunks(128).map(|chunk| chunk.len())), [2, 2, 1]);
    let mut restored = Numbers::default();
    restored.restore_clock(table.clock().expect("it was started"));
    table.chunks(128).flatten().for_each(|(key, record)| restored.insert(key, record));
    assert_eq!(restored, table);
}
