//! Multi-Paxos: a candidate that adopts whole spans of votes gives each slot the value that single-decree Paxos would.

use crate::choices::any_within;
use synod::consensus::multi_paxos::{Span, Votes, source};

const SLOTS: usize = 3;

/// Returns an acceptor that has voted in up to two ballots, and a reference array of each slot's ballot (0: no vote).
fn any_acceptor() -> (Votes, [u64; SLOTS]) {
    let (mut votes, mut ballots) = (Votes::default(), [0; SLOTS]);
    for ballot in 1..=2 {
        let last = any_within("voted", 0..=SLOTS);
        votes.vote(Span { ballot, last: last as u64 });
        ballots[..last].fill(ballot);
    }
    let decided = any_within("decided", 0..=SLOTS);
    votes.decide(decided as u64);
    ballots[..decided].fill(u64::MAX);
    (votes, ballots)
}

fn each_slot_gets_its_highest_vote(source: fn([&Votes; 2], u64) -> Option<(usize, Span)>) {
    let (promises, first) = ([any_acceptor(), any_acceptor()], any_within("slot", 1..=SLOTS));
    let (taken, last) = match source([&promises[0].0, &promises[1].0], first as u64) {
        Some((promiser, span)) => (promises[promiser].1, span.last as usize),
        None => ([0; SLOTS], SLOTS),
    };
    assert!(last >= first, "the candidate does not get on");
    let is_highest = |slot: usize| taken[slot] == promises[0].1[slot].max(promises[1].1[slot]);
    assert!((first - 1..last).all(is_highest), "a higher vote is passed over");
    kani::cover!(last > first && promises[0].1[first - 1] != promises[1].1[first - 1], "the promises differ in a span");
}

#[kani::proof]
#[kani::unwind(5)]
fn a_span_has_the_highest_vote_for_each_of_its_slots() {
    each_slot_gets_its_highest_vote(|promises, slot| source(promises.into_iter().enumerate(), slot));
}

#[cfg(all(test, not(kani)))]
#[test]
fn choosing_the_longest_span_misses_a_higher_vote() {
    kani::stand_in::assert_refuted("a higher vote is passed over", || {
        each_slot_gets_its_highest_vote(|promises, slot| {
            (0..2)
                .filter_map(|promiser| Some((promiser, promises[promiser].span_of(slot)?)))
                .max_by_key(|(_, span)| span.last)
        });
    });
}
