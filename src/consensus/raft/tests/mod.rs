//! Servers driven by hand: the figures of the sources, and what the checker's systems are too small or too general to
//! show.
//!
//! Each rule of the sources has a test that shows it.
//!
//! Rudder §2.3.3:
//! - state: what is saved, before anything is answered:
//!   `a_recovered_server_follows_and_knows_what_it_has_saved`
//! - state: what a server begins with:
//!   `a_server_begins_as_a_follower_in_no_term`
//! - state: what a leader begins with:
//!   `a_new_leader_knows_nothing_of_the_others_logs`
//! - entries, 1: an earlier term:
//!   `entries_of_an_earlier_term_are_void`
//! - entries, 2: the previous entry is not there:
//!   `a_follower_s_log_is_corrected`
//! - entries, 3: a conflict:
//!   `an_entry_that_differs_goes_with_all_that_follow_it`
//! - entries, 4: what is new is appended:
//!   `entries_that_are_there_are_not_appended_again`
//! - entries, 5: what is committed:
//!   `a_follower_commits_no_further_than_it_was_sent`
//! - vote, 1: an earlier term:
//!   `a_candidate_of_an_earlier_term_gets_no_vote`
//! - vote, 2: one vote, for a log that is up to date:
//!   `a_vote_is_not_forgotten_in_a_crash`
//!   `who_is_more_up_to_date_wins`
//!
//! Rudder §2.3.6, snapshots:
//! - 1: an earlier term:
//!   `a_snapshot_of_an_earlier_term_is_void`
//! - 2: the first part begins anew:
//!   `parts_are_put_together_in_order`
//!   `a_new_leader_begins_anew`
//! - 3: each part in its place:
//!   `parts_are_put_together_in_order`
//! - 4: each part is answered, and the next one waited for:
//!   `parts_are_put_together_in_order`
//! - 5: saved, in place of an earlier one:
//!   `a_server_goes_on_from_its_snapshot`
//!   `a_snapshot_that_is_not_beyond_what_is_applied_changes_nothing`
//! - 6: what follows its last entry stays:
//!   `entries_that_follow_a_snapshot_stay`
//! - 7: otherwise the log goes:
//!   `a_log_that_a_snapshot_contradicts_goes`
//! - 8: machine and configuration are the snapshot's:
//!   `entries_that_follow_a_snapshot_stay`
//!   `a_snapshot_says_who_is_in_the_cluster`
//!
//! Kleppmann, slide:
//! - 112: beginning:
//!   `a_server_begins_as_a_follower_in_no_term`
//! - 112: recovery:
//!   `a_recovered_server_follows_and_knows_what_it_has_saved`
//! - 112: time-out:
//!   `who_stands_enters_a_new_term_and_asks_everyone`
//! - 113: votes are given:
//!   `who_is_more_up_to_date_wins`
//!   `a_candidate_of_an_earlier_term_gets_no_vote`
//! - 114: votes are counted:
//!   `the_first_to_time_out_leads`
//!   `a_split_vote_is_ended_by_the_next_time_out`
//! - 114: a later term:
//!   `a_leader_of_an_earlier_term_steps_down`
//! - 115: a message is broadcast by the leader:
//!   `a_server_alone_applies_at_once`
//!   `several_commands_travel_together_and_are_answered_one_by_one`
//! - 115: or passed on to it, in order:
//!   `a_follower_passes_a_command_on`
//!   `proposals_of_a_process_never_overtake_one_another`
//! - 115: the log is replicated periodically:
//!   `what_is_lost_is_sent_again`
//! - 116: what is sent of it:
//!   `a_follower_s_log_is_corrected`
//!   `a_sign_of_life_has_no_entries_where_none_are_missing`
//! - 117: it arrives:
//!   `a_candidate_that_hears_of_a_leader_follows_it`
//!   `entries_of_an_earlier_term_are_void`
//! - 118: entries are appended and delivered:
//!   `an_entry_that_differs_goes_with_all_that_follow_it`
//!   `a_late_message_takes_nothing_away`
//! - 119: the answer arrives:
//!   `a_follower_s_log_is_corrected`
//!   `a_recovered_server_catches_up`
//! - 120: entries are committed:
//!   `an_entry_of_the_own_term_commits_those_before_it`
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

/// Each rule in the lists above names a test, and there is one of that name.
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
