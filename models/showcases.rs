//! The systems that `explore NAME --stateright` opens, where the first small one is not typical of its algorithm,
//! or does not check its main guarantee.

use synod_testkit::Algorithm;

const SHOWCASES: [(&str, &str); 18] = [
    ("abd", "message_loss"),
    ("abd_fast_reads", "crash_liveness"),
    ("bracha", "byzantine_receiver"),
    ("consensus_broadcast", "two_senders_fifo"),
    ("durable_causal", "three_processes"),
    ("eventually_perfect", "two_peers"),
    ("group", "ping_answered_once"),
    ("multi_paxos", "one_leader"),
    ("oral_messages", "byzantine_lieutenant"),
    ("paxos", "two_ballots"),
    ("pbft", "equivocating_primary"),
    ("raft", "replication"),
    ("raft_broadcast", "lagging_follower_compaction"),
    ("signed", "byzantine_write_then_read"),
    ("spanner", "no_write_skew"),
    ("state_machine", "outputs_match_senders"),
    ("tcp", "three_processes"),
    ("two_phase", "timeouts_only"),
];

/// Marks the showcase of an algorithm, if it has one.
pub fn mark(mut algorithm: Algorithm) -> Algorithm {
    if let Some((_, system)) = SHOWCASES.iter().find(|(name, _)| *name == algorithm.name) {
        let case = algorithm.systems.iter_mut().find(|case| case.name == *system);
        case.expect("a showcase must be a system of its algorithm").system.is_showcase = true;
    }
    algorithm
}
