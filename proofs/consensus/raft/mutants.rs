//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;
use synod::consensus::raft::configuration::{has_majority, reached_by_majority};

#[test]
fn a_majority_of_all_voters_together_is_not_enough() {
    assert_refuted("two disjoint sets of servers decide", || {
        old_and_new_quorums_meet(|configuration, set| has_majority(configuration.voters(), set));
    });
}

#[test]
fn half_is_not_enough() {
    assert_refuted("two disjoint sets of servers decide", || {
        old_and_new_quorums_meet(|configuration, set| {
            let voters = configuration.voters();
            2 * voters.intersection(set).len() >= voters.len()
        });
    });
}

#[test]
fn an_index_needs_separate_majorities_of_old_and_new_voters() {
    assert_refuted("an index counts as reached that is not on a majority of old and new voters", || {
        what_is_reached_is_on_a_quorum(|configuration, indices| {
            reached_by_majority(configuration.voters(), |process| indices[usize::from(process)])
        });
    });
}

#[test]
fn an_index_does_not_need_every_voter() {
    assert_refuted("an index does not count as reached that is on a majority of old and new voters", || {
        what_is_reached_is_on_a_quorum(|configuration, indices| {
            configuration.voters().iter().map(|process| indices[usize::from(process)]).min().unwrap_or(0)
        });
    });
}

#[test]
fn an_entry_of_an_earlier_term_is_not_committed_by_counting() {
    assert_refuted("not the last entry of the own term that a majority has", || {
        an_entry_of_the_own_term_is_committed(|configuration, _, _, commit, matched| {
            commit.max(configuration.reached_by_quorum(|process| matched[usize::from(process)]))
        });
    });
}

#[test]
fn a_duplicate_vote_counts_once() {
    assert_refuted("votes were not counted one by one", || {
        a_vote_counts_once(|configuration, votes| {
            let voters = configuration.voters();
            2 * votes.iter().filter(|voter| voters.contains(Id::from(**voter))).count() > voters.len()
        });
    });
}

#[test]
fn length_alone_does_not_determine_which_log_is_up_to_date() {
    assert_refuted("a log that ends in an earlier term is as up to date", || {
        up_to_date_is_a_total_preorder(|a, b| a.index >= b.index);
    });
}

#[test]
fn an_equal_log_is_up_to_date() {
    assert_refuted("two logs cannot be compared", || up_to_date_is_a_total_preorder(|a, b| a > b));
}

#[test]
fn an_append_without_its_previous_entry_must_not_be_acknowledged() {
    assert_refuted("what is acknowledged is not there", || {
        a_merge_keeps_logs_matching(|log, previous, entries| {
            let matched = previous.index + entries.len() as u64;
            let _ = log.merge(previous, entries);
            Ok(Merged { matched, changed_from: None })
        });
    });
}

#[test]
fn a_delayed_append_must_not_truncate_the_log() {
    assert_refuted("entries of the leader's are gone", || {
        a_merge_keeps_logs_matching(|log, previous, entries| {
            if log.conflict(previous).is_none() {
                log.truncate(previous.index);
            }
            log.merge(previous, entries)
        });
    });
}

#[test]
fn the_previous_term_must_be_compared() {
    assert_refuted("the consistency check is wrong", || {
        a_merge_changes_only_what_follows_the_common_prefix(|log, previous, entries| {
            real_merge(log, Position { term: log.term(previous.index).unwrap_or(0), ..previous }, entries)
        });
    });
}

#[test]
fn matching_entries_must_not_be_replaced() {
    assert_refuted("the wrong entries are replaced", || {
        a_merge_changes_only_what_follows_the_common_prefix(|log, previous, entries| {
            Some(Merged { changed_from: Some(previous.index + 1), ..real_merge(log, previous, entries)? })
        });
    });
}

#[test]
fn a_compacted_previous_entry_is_not_a_conflict() {
    assert_refuted("the consistency check is wrong", || {
        a_merge_changes_only_what_follows_the_common_prefix(|log, previous, entries| {
            log.term(previous.index).and_then(|_| real_merge(log, previous, entries))
        });
    });
}

#[test]
fn the_entries_after_a_conflict_must_be_removed() {
    assert_refuted("the merged log is wrong", || {
        a_merge_changes_only_what_follows_the_common_prefix(|log, previous, entries| {
            let length = log.length;
            real_merge(log, previous, entries).inspect(|_| log.length = log.length.max(length))
        });
    });
}

#[test]
fn the_new_voters_alone_do_not_commit() {
    assert_refuted("not the last entry of the own term that a majority has", || {
        an_entry_of_the_own_term_is_committed(|configuration, log, term, commit, matched| {
            real_committed(configuration.left(), log, term, commit, matched)
        });
    });
}
