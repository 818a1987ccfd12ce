//! Textbook topics, and the systems that show them.

use synod_testkit::normalize;

/// Textbook topics that are shown by single systems: the name of each, in lowercase with hyphens, and its systems as
/// ALGORITHM/SYSTEM. The first system is the one to trace or explore.
pub const TOPICS: &[(&str, &[&str])] = &[
    ("cap", &["abd/cap_minority_unavailable", "abd/cap_partition_stays_atomic", "read_one/cap_partition_stale_read"]),
    ("flp", &["paxos/dueling_proposers_livelock"]),
    ("two-generals", &["two_generals/lost_message_breaks_agreement"]),
    ("linearization-points", &["abd/linearization_points", "abd/linearization_needs_write_back"]),
    ("nondeterminism", &["state_machine/nondeterminism_diverges", "state_machine/sender_resolves_nondeterminism"]),
    (
        "arbitration",
        &[
            "primary_backup/failover_by_arbiter",
            "primary_backup/failover_to_readmitted_backup",
            "primary_backup/split_brain",
        ],
    ),
    ("split-brain", &["primary_backup/split_brain"]),
];

/// Returns the systems of the [topic](TOPICS) with this name, which is compared as in
/// [`Algorithm::is_called`](crate::Algorithm::is_called).
pub fn topic(name: &str) -> Option<&'static [&'static str]> {
    TOPICS.iter().find(|(topic, _)| *topic == normalize(name)).map(|(_, systems)| *systems)
}
