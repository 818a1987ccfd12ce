//! The section of `docs/assurance/coverage.md` about the fixed thresholds that only unit tests cross.

use super::read;

const RULE: &str = "
## Thresholds

Wherever an algorithm splits, wraps, fills up or changes its strategy, a system must cross that threshold, and a
property or an assertion must show it. A threshold that follows from a setting may be crossed at any value. For a fixed
one, the system needs a large enough workload or state. Only unit tests are known to cross the thresholds below.
No test counts to the 2^32 requests of an epoch of `pbft`, or the 2^44 calls of an incarnation of `rpc`.

| threshold | why no system crosses it | test |
| --- | --- | --- |
";

/// A threshold that no system crosses.
struct Threshold {
    name: &'static str,
    reason: &'static str,
    file: &'static str,
    /// The tests in that file that cross it.
    tests: &'static [&'static str],
}

const LAYOUT: &str = "It affects only the layout of a data structure.";
const CAP: &str = "It caps a limit in bytes or a setting, which systems reach at a lower value.";
const NO_ACTOR: &str = "The code is sequential, and has no system.";
const REFUSAL: &str = "It only rejects an input that is far larger than any in a system.";

const THRESHOLDS: &[Threshold] = &[
    Threshold {
        name: "CRDTs: 256 items in a part of `in_parts`",
        reason: "No built-in type uses the function.",
        file: "src/crdt/tests.rs",
        tests: &["in_parts_splits_by_number_alone"],
    },
    Threshold {
        name: "`text`: 16 children of a branch",
        reason: LAYOUT,
        file: "src/crdt/sequence.rs",
        tests: &["it_behaves_like_a_vec"],
    },
    Threshold {
        name: "`durable_causal`: an update of 256 MiB",
        reason: REFUSAL,
        file: "src/broadcast/durable_causal/tests.rs",
        tests: &["default_weights_follow_the_size"],
    },
    Threshold {
        name: "replicated log: 256 sessions in a part of a snapshot",
        reason: CAP,
        file: "src/consensus/replicated_log/tests/compaction.rs",
        tests: &["sessions_are_split_into_parts_by_number_and_by_size"],
    },
    Threshold {
        name: "replicated log: 4,096 parts in flight",
        reason: CAP,
        file: "src/consensus/replicated_log/tests/sending.rs",
        tests: &["the_window_stops_growing_at_4096_parts"],
    },
    Threshold {
        name: "replicated log: 64 appends in a chunk",
        reason: LAYOUT,
        file: "src/consensus/replicated_log/log/tests.rs",
        tests: &["a_log_of_full_chunks_behaves_like_its_reference_model"],
    },
    Threshold {
        name: "replicated log: a larger buffer for more than 8 voters",
        reason: LAYOUT,
        file: "src/consensus/replicated_log/configuration.rs",
        tests: &["the_majority_index_is_correct_at_the_buffer_size_boundaries"],
    },
    Threshold {
        name: "key-value store: 1 MiB of keys in a part of a snapshot",
        reason: NO_ACTOR,
        file: "src/service/key_value/parts.rs",
        tests: &["parts_are_bounded", "few_writes_leave_most_parts_unchanged"],
    },
    Threshold {
        name: "key-value store: the limits of replies, leases and the history, and 512 replies or leases in a part",
        reason: NO_ACTOR,
        file: "src/service/key_value/keyspace/tests.rs",
        tests: &[
            "a_retry_with_a_since_version_is_rejected_once_its_reply_may_be_evicted",
            "leases_and_their_keys_are_bounded",
            "large_values_do_not_displace_the_changes_of_other_keys",
            "replies_leases_and_their_keys_are_restored_from_several_parts_each",
        ],
    },
    Threshold {
        name: "key-value store: 32 keys in a chunk",
        reason: LAYOUT,
        file: "src/service/key_value/packed_map.rs",
        tests: &["it_behaves_like_a_btree_map"],
    },
    Threshold {
        name: "`pbft`: 512 fetches in flight",
        reason: CAP,
        file: "src/consensus/pbft/tests/catching_up.rs",
        tests: &["the_fetch_window_stops_growing_at_512_parts"],
    },
    Threshold {
        name: "`pbft`: three doublings of a client's timeout",
        reason: "The soak systems assert the rule, but need not retransmit that often.",
        file: "src/consensus/pbft/tests/normal.rs",
        tests: &["a_client_retransmits_with_backoff_and_backups_relay"],
    },
    Threshold {
        name: "`spanner`: 64 retransmissions in a tick",
        reason: CAP,
        file: "src/transaction/spanner/tests/limits.rs",
        tests: &["a_queue_of_writers_drains_in_order_and_retransmissions_are_bounded"],
    },
    Threshold {
        name: "`spanner`: ten readings without a report of another clock",
        reason: "The wait is for replicas of an earlier release, which no system has.",
        file: "src/transaction/spanner/tests/clocks.rs",
        tests: &["without_reports_a_leader_of_three_waits_ten_readings_and_one_of_two_does_not"],
    },
    Threshold {
        name: "`ntp`: a sample that is eight polls old",
        reason: "The soak system asserts the rule, but need not keep a sample that long.",
        file: "src/time/ntp/tests.rs",
        tests: &["the_filter_keeps_the_tightest_sample_until_it_is_old_or_contradicted"],
    },
    Threshold {
        name: "`gfs`: a path of 1,024 bytes",
        reason: REFUSAL,
        file: "src/replication/gfs/tests/mod.rs",
        tests: &["invalid_paths_sizes_and_settings_are_refused"],
    },
    Threshold {
        name: "`map_reduce`: 100,000 tasks",
        reason: REFUSAL,
        file: "src/batch/map_reduce/tests.rs",
        tests: &["invalid_and_concurrent_jobs_are_refused_without_effect"],
    },
    Threshold {
        name: "release consistency: a value of 256 MiB",
        reason: REFUSAL,
        file: "src/shared_memory/multiple_writer/tests.rs",
        tests: &["invalid_requests_are_refused_and_change_nothing"],
    },
    Threshold {
        name: "validation: 100 transactions, and 100,000 states of the search",
        reason: NO_ACTOR,
        file: "src/transaction/validation/tests.rs",
        tests: &["limits_and_invalid_indices_are_refused"],
    },
    Threshold {
        name: "`Adapter`: 65,536 pending requests, and 1,024 listeners",
        reason: "Systems drive an algorithm without the adapter.",
        file: "src/adapter.rs",
        tests: &[
            "the_oldest_pending_request_is_forgotten_beyond_the_limit",
            "the_oldest_listener_is_forgotten_beyond_the_limit",
        ],
    },
    Threshold {
        name: "`ProcessSet`: 64 processes",
        reason: REFUSAL,
        file: "crates/core/src/util/quorum/set.rs",
        tests: &["inserting_beyond_the_limit_panics"],
    },
];

/// Returns the section. Panics if it names a test that does not exist.
pub fn section() -> String {
    let mut section = RULE.to_string();
    for Threshold { name, reason, file, tests } in THRESHOLDS {
        let source = read(file.as_ref());
        for test in *tests {
            assert!(source.contains(&format!("fn {test}(")), "{file} has no test {test}");
        }
        let links = Vec::from_iter(tests.iter().map(|test| format!("[`{test}`](../../{file})")));
        section += &format!("| {name} | {reason} | {} |\n", links.join(", "));
    }
    section
}
