//! The worked values of Rudder, §2.7, and the addresses of §2.8.

use super::*;
use crate::by_hand::Cluster;
use crate::random::Random;
use crate::shared_memory::{dsm::Dsm, found};
use crate::stack::Many;
use std::time::Duration;

fn table(index_bits: &[u32]) -> PageTable {
    PageTable::new(index_bits).unwrap()
}

fn latencies(fault: u64) -> Latencies {
    Latencies::new(Duration::from_nanos(5), Duration::from_nanos(100), Duration::from_nanos(fault), 3)
}

/// Figure 2.41, whose caption drops the last two digits of the virtual address.
#[test]
fn two_levels_translate_a_32_bit_address() {
    let (mut table, address) = (table(&[10, 10]), 0x1234_5678);
    assert_eq!(table.indices(address / 4096), Ok(vec![0x048, 0x345]));
    table.set(0x12345, Some(0x4321)).unwrap();
    assert_eq!(table.frame(address / 4096).map(|frame| physical(address, frame, 4096)), Some(0x432_1678));
}

#[test]
fn two_levels_need_8_kib_where_one_needs_4_mib() {
    let bytes = |table: &PageTable| 4 * table.allocated_entries();
    let mut two = table(&[10, 10]);
    assert_eq!((bytes(&table(&[20])), bytes(&two)), (4 << 20, 4 << 10));
    let steps = [(0, Some(1)), (1023, Some(2)), (1024, Some(3)), (0, None), (1023, None), (1024, None)];
    let kib = steps.map(|(page, frame)| two.set(page, frame).map(|()| bytes(&two) >> 10).unwrap());
    assert_eq!(kib, [8, 8, 12, 12, 8, 4]);
}

/// Definition 7.16, which has 129 PiB for 2⁵⁷ bytes.
#[cfg(target_pointer_width = "64")]
#[test]
fn four_levels_address_256_tib_and_five_128_pib() {
    assert_eq!([table(&[9; 4]).pages() * 4096, table(&[9; 5]).pages() * 4096], [256 << 40, 128 << 50]);
    assert_eq!(table(&[9; 4]).indices(0o001_002_003_777), Ok(vec![1, 2, 3, 511]));
}

#[test]
fn example_7_2_takes_165_and_111_ns() {
    for (hit_rate, nanos) in [(0.80, 165.0), (0.98, 111.0)] {
        assert!((latencies(0).effective_nanos(hit_rate, 1.0).unwrap() - nanos).abs() < 1e-9);
    }
}

#[test]
fn memory_is_flat_with_any_levels_and_its_mean_access_time_is_the_emat() {
    let mut memories = [&[5][..], &[3, 2], &[1, 2, 2]].map(|bits| Memory::new(4, 20, 6).with_levels(bits).unwrap());
    let (mut random, mut flat, mut paths) = (Random::new(1), [0; 128], Vec::new());
    for _ in 0..2000 {
        let (address, byte) = (random.below(128), random.below(512));
        let results = memories.each_mut().map(|memory| match u8::try_from(byte) {
            Ok(byte) => {
                flat[address] = byte;
                (byte, memory.write(address, byte))
            }
            Err(_) => memory.read(address),
        });
        assert_eq!(results, [(flat[address], results[0].1); 3]);
        paths.push(results[0].1);
    }
    let count = |wanted| paths.iter().filter(|path| **path == wanted).count() as f64;
    let [hits, misses, faults] = [Path::Hit, Path::Miss, Path::Fault].map(count);
    assert!(hits.min(misses).min(faults) > 100.0);
    let total: Duration = paths.iter().map(|path| latencies(8000).of(*path)).sum();
    let effective = latencies(8000).effective_nanos(hits / 2000.0, misses / (misses + faults)).unwrap();
    assert!((total.as_nanos() as f64 / 2000.0 - effective).abs() < 1e-6);
}

#[test]
fn changing_the_levels_keeps_the_contents() {
    let mut memory = Memory::new(1, 1, 0);
    memory.write(9, 7);
    memory.write(3, 8);
    assert_eq!(memory.clone().with_levels(&[1, 2]).err(), Some(Error::Page { page: 9, pages: 8 }));
    let mut memory = memory.with_levels(&[2, 2]).unwrap();
    assert_eq!([memory.read(3), memory.read(9)], [(8, Path::Miss), (7, Path::Fault)]);
}

#[test]
fn invalid_levels_pages_and_rates_are_refused() {
    for bits in [&[][..], &[10, 0], &[usize::BITS, 1], &[u32::MAX; 2]] {
        assert_eq!(PageTable::new(bits).err(), Some(Error::Levels { index_bits: bits.to_vec() }));
    }
    assert_eq!(table(&[1, 1]).set(4, Some(0)), Err(Error::Page { page: 4, pages: 4 }));
    assert_eq!(PageTable::default().indices(usize::MAX), Ok(vec![usize::MAX]));
    assert_eq!(latencies(0).effective_nanos(80.0, 1.0), Err(Error::Rate { name: "tlb_hit_rate", rate: 80.0 }));
    assert!(latencies(0).effective_nanos(0.5, f64::NAN).is_err());
}

#[test]
#[should_panic(expected = "page (4) must be below the 4 pages")]
fn an_access_outside_the_address_space_panics() {
    Memory::new(16, 1, 1).with_levels(&[1, 1]).unwrap().read(64);
}

/// Theorem 8.2: two machines keep writing one address each.
#[test]
fn distributed_addresses_contend_only_within_a_page() {
    let messages = |addresses: [usize; 2]| {
        let mut cluster = Cluster::new(vec![Many::new(Dsm::new(3, 2.into())); 3]);
        let rounds = [1, 2].map(|value| {
            for (id, address) in addresses.into_iter().enumerate() {
                cluster.request(id, shared(address, 4096, Request::Write { number: value, value }));
            }
            cluster.settle()
        });
        cluster.request(2, shared(addresses[1], 4096, Request::Read { number: 3 }));
        cluster.settle();
        assert_eq!(found(cluster.told[2][0].what.clone()), Some(2));
        rounds[1]
    };
    assert_eq!([messages([0, 4095]), messages([4095, 4096])], [4, 0]);
}
