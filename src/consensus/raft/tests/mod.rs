//! Scripted tests: the figures from the sources, and cases that the model-checked systems are too small or too general
//! to show.
//!
//! The lists below map each rule in the sources to its tests.
//!
//! Rudder §2.3.3:
//! - state: persistent state is saved before responding:
//!   `a_restarted_server_is_a_follower_with_its_durable_state`
//! - state: the initial state of a server:
//!   `a_server_starts_as_a_follower_in_term_zero`
//! - state: the initial state of a leader:
//!   `a_new_leader_initializes_match_and_next_indices`
//! - entries, 1: an earlier term:
//!   `entries_from_an_earlier_term_are_ignored`
//! - entries, 2: the previous entry is missing:
//!   `the_leader_repairs_a_divergent_follower_log`
//! - entries, 3: a conflict:
//!   `a_conflicting_entry_is_removed_with_all_that_follow_it`
//! - entries, 4: new entries are appended:
//!   `existing_entries_are_not_appended_again`
//! - entries, 5: the commit index:
//!   `a_follower_commits_no_further_than_it_was_sent`
//! - vote, 1: an earlier term:
//!   `a_candidate_of_an_earlier_term_gets_no_vote`
//! - vote, 2: one vote, for a log that is up to date:
//!   `a_vote_survives_a_crash`
//!   `only_a_candidate_with_an_up_to_date_log_is_granted_pre_votes`
//!
//! Rudder §2.3.6, snapshots:
//! - 1: an earlier term:
//!   `a_snapshot_from_an_earlier_term_is_ignored`
//! - 2: the first part starts a new snapshot:
//!   `parts_are_assembled_in_order`
//!   `a_new_leaders_snapshot_replaces_a_partial_one`
//! - 3: each part is stored at its position:
//!   `parts_are_assembled_in_order`
//! - 4: each part is acknowledged, and the next one awaited:
//!   `parts_are_assembled_in_order`
//! - 5: the snapshot is saved, and replaces an earlier one:
//!   `a_server_recovers_from_its_snapshot`
//!   `a_snapshot_of_only_applied_entries_is_ignored`
//! - 6: entries after its last entry are kept:
//!   `entries_after_a_matching_snapshot_are_kept`
//! - 7: otherwise the log is discarded:
//!   `a_log_that_conflicts_with_a_snapshot_is_discarded`
//! - 8: the state machine and the configuration are restored from the snapshot:
//!   `entries_after_a_matching_snapshot_are_kept`
//!   `a_snapshot_includes_the_configuration`
//!
//! Kleppmann, slide:
//! - 112: initialization:
//!   `a_server_starts_as_a_follower_in_term_zero`
//! - 112: recovery:
//!   `a_restarted_server_is_a_follower_with_its_durable_state`
//! - 112: election timeout:
//!   `a_candidate_enters_a_new_term_and_requests_all_votes`
//! - 113: granting votes:
//!   `only_a_candidate_with_an_up_to_date_log_is_granted_pre_votes`
//!   `a_candidate_of_an_earlier_term_gets_no_vote`
//! - 114: counting votes:
//!   `the_first_server_to_time_out_becomes_leader`
//!   `the_next_timeout_resolves_a_split_vote`
//! - 114: a later term:
//!   `a_leader_of_an_earlier_term_steps_down`
//! - 115: a message is broadcast by the leader:
//!   `a_single_server_applies_immediately`
//!   `a_batch_is_sent_in_one_message_and_gets_one_response_per_command`
//! - 115: or forwarded to the leader, in order:
//!   `a_follower_forwards_a_command_to_the_leader`
//!   `proposals_of_a_process_never_overtake_one_another`
//! - 115: the log is replicated periodically:
//!   `lost_entries_are_retransmitted`
//! - 116: the entries that are sent:
//!   `the_leader_repairs_a_divergent_follower_log`
//!   `a_heartbeat_to_an_up_to_date_follower_has_no_entries`
//! - 117: a follower receives them:
//!   `a_candidate_that_hears_from_a_leader_follows_it`
//!   `entries_from_an_earlier_term_are_ignored`
//! - 118: entries are appended and delivered:
//!   `a_conflicting_entry_is_removed_with_all_that_follow_it`
//!   `a_delayed_append_does_not_truncate_the_log`
//! - 119: the leader receives the response:
//!   `the_leader_repairs_a_divergent_follower_log`
//!   `a_recovered_server_catches_up`
//! - 120: entries are committed:
//!   `an_entry_of_the_current_term_commits_earlier_entries`
//!   `an_entry_of_an_earlier_term_is_not_committed_by_counting`

mod catch_up;
mod check_quorum;
mod client_sessions;
mod cluster;
mod configurations;
mod early;
mod elections;
mod flow_control;
mod membership;
mod proposals;
mod read_index;
mod replication;
mod rules;
mod snapshots;
mod transfer;
mod weights;

use super::*;
use cluster::{Journal, Servers, applied, crashed_log, leads, log_of, refused};

/// Every rule in the lists above must name a test that exists.
#[test]
fn every_rule_has_its_test() {
    let tests = [
        include_str!("elections.rs"),
        include_str!("membership.rs"),
        include_str!("proposals.rs"),
        include_str!("replication.rs"),
        include_str!("rules.rs"),
        include_str!("snapshots.rs"),
    ];
    let lines: Vec<_> = include_str!("mod.rs").lines().take_while(|line| line.starts_with("//!")).collect();
    for pair in lines.windows(2) {
        let Some(name) = pair[1].strip_prefix("//!   `") else {
            assert!(!pair[0].starts_with("//! - "), "{} names no test", pair[0]);
            continue;
        };
        let test = format!("#[test]\nfn {}()", name.trim_end_matches('`'));
        assert!(tests.iter().any(|text| text.contains(&test)), "there is no test {name}");
    }
}
