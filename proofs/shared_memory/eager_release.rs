//! Twins and diffs: two processes that write different words of a page end with all writes, whenever the diffs arrive.

use crate::choices::any_within;
use synod::shared_memory::multiple_writer::{Diff, Pages};
use synod::shared_memory::release::Config;

fn diffs_merge(take: fn(&mut Pages<usize>, &Config) -> Vec<Diff<usize>>) {
    let config = Config::new(2);
    let (mut copies, mut expected) = ([Pages::default(), Pages::default()], [None; 3]);
    let mut in_flight = Vec::new();
    let deliver = |copies: &mut [Pages<usize>; 2], in_flight: &mut Vec<(usize, Diff<usize>)>| {
        for (from, diff) in in_flight.drain(..) {
            diff.into_iter().for_each(|(address, value)| copies[1 - from].apply(&config, address, value));
        }
    };
    for _ in 0..3 {
        // Process 0 writes words 0 and 2, and process 1 writes word 1.
        let (address, value) = (any_within("address", 0..=2), any_within("value", 0..=1));
        let writer = address % 2;
        copies[writer].write(&config, address as u64, value);
        expected[address] = Some(value);
        if any_within("releases", 0..=1) == 1 {
            in_flight.extend(take(&mut copies[writer], &config).into_iter().map(|diff| (writer, diff)));
        }
        if any_within("delivers", 0..=1) == 1 {
            deliver(&mut copies, &mut in_flight);
        }
    }
    for (writer, copy) in copies.iter_mut().enumerate() {
        in_flight.extend(take(copy, &config).into_iter().map(|diff| (writer, diff)));
    }
    deliver(&mut copies, &mut in_flight);
    assert!(
        copies.iter().all(|copy| [0, 1, 2].map(|address| copy.read(address).copied()) == expected),
        "a write is lost"
    );
    kani::cover!(expected.iter().all(Option::is_some), "both processes write, and every word is written");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn diffs_of_different_words_merge() {
    diffs_merge(Pages::take_diffs);
}

#[cfg(all(test, not(kani)))]
#[test]
fn whole_pages_do_not_merge() {
    kani::stand_in::assert_refuted("a write is lost", || {
        diffs_merge(|pages, config| {
            pages.take_diffs(config);
            vec![(0..3).filter_map(|address| Some((address, *pages.read(address)?))).collect()]
        })
    });
}
