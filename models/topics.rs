//! Textbook topics, and the systems that show them.

use synod_testkit::normalize;

/// Textbook topics that are shown by single systems: the name of each, in lowercase with hyphens, and its systems as
/// ALGORITHM/SYSTEM. The first system is the one to trace or explore.
pub const TOPICS: &[(&str, &[&str])] = &[
    ("cap", &["abd/cap_unavailable", "abd/cap_consistent", "read_one/cap_stale"]),
    ("flp", &["paxos/duel"]),
    ("two-generals", &["two_generals/last_message_lost"]),
    ("linearization-points", &["abd/linearization_points", "abd/no_linearization_point"]),
    ("nondeterminism", &["active/nondeterministic", "active/flipped_by_the_sender"]),
    ("arbitration", &["primary_backup/arbitrated", "primary_backup/readmitted", "primary_backup/split_brain"]),
    ("split-brain", &["primary_backup/split_brain"]),
];

/// Returns the systems of the [topic](TOPICS) with this name, which is compared as in
/// [`Algorithm::is_called`](crate::Algorithm::is_called).
pub fn topic(name: &str) -> Option<&'static [&'static str]> {
    TOPICS.iter().find(|(topic, _)| *topic == normalize(name)).map(|(_, systems)| *systems)
}
