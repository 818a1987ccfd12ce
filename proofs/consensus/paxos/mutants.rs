//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;

#[test]
fn a_proposer_must_not_prefer_its_own_value() {
    assert_refuted("a smaller ballot may still succeed with another value", || {
        the_ballots_below_are_harmless(|own, _| *own);
    });
}

#[test]
fn choosing_the_lowest_ballot_vote_is_unsafe() {
    assert_refuted("a smaller ballot may still succeed with another value", || {
        the_ballots_below_are_harmless(|own, answers| {
            let first = answers.iter().flatten().min_by_key(|vote| vote.ballot);
            first.map_or(*own, |vote| vote.value)
        });
    });
}

#[test]
fn choosing_the_first_reported_vote_is_unsafe() {
    assert_refuted("a smaller ballot may still succeed with another value", || {
        the_ballots_below_are_harmless(|own, answers| answers.iter().flatten().next().map_or(*own, |vote| vote.value));
    });
}

#[test]
fn a_proposer_must_not_choose_a_constant_value() {
    assert_refuted("a proposer that is free did not take its own value", || a_free_proposer_has_its_way(|_, _| 0));
    assert_refuted("a value came from nowhere", || nothing_is_invented(|_, _| 0));
}

#[test]
fn the_round_alone_does_not_order_ballots() {
    assert_refuted("two ballots are not ordered, or both ways", || {
        ballots_are_totally_ordered(|a, b| a.round < b.round);
    });
}

#[test]
fn the_ballot_order_must_be_strict() {
    assert_refuted("two ballots are not ordered, or both ways", || ballots_are_totally_ordered(|a, b| a <= b));
}

#[test]
fn a_new_ballot_must_not_reuse_the_promised_round() {
    assert_refuted("a new ballot is not above what was promised", || {
        a_new_ballot_is_new(|promised, owner| promised.map_or(Ballot { round: 1, owner }, |b| Ballot { owner, ..b }));
    });
}

#[test]
fn two_processes_must_not_start_the_same_ballot() {
    assert_refuted("two processes started the same ballot", || {
        a_new_ballot_is_new(|promised, _| Ballot::after(promised, Id::from(0)));
    });
}

#[test]
fn a_process_starts_only_its_own_ballots() {
    assert_refuted("a process started another's ballot", || {
        a_new_ballot_is_new(|promised, owner| Ballot::after(promised, Id::from((usize::from(owner) + 1) % 3)));
    });
}
