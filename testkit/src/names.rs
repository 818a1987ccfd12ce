//! The names by which algorithms and topics are known in the literature.

use crate::Algorithm;

/// For each algorithm: its name in Synod, its usual name, and its aliases, separated by spaces.
const NAMES: &[(&str, &str, &str)] = &[
    ("plain", "fair-loss links", "fair-loss"),
    ("stubborn", "stubborn links", "stubborn-links retransmission"),
    ("once", "message deduplication", "dedup deduplication"),
    ("perfect", "perfect (reliable) links", "perfect-links reliable-links"),
    ("ordered", "FIFO perfect links", "fifo-links"),
    ("call", "remote procedure call (RPC)", "rpc remote-procedure-call"),
    ("handshake", "three-way handshake", "three-way-handshake"),
    ("tcp", "TCP connections with data and FIN", "transmission-control-protocol"),
    ("mailbox", "links over shared memory", "shared-memory-links"),
    ("sealed", "authenticated links", "authenticated-links hmac"),
    ("best_effort", "best-effort broadcast", "beb best-effort-broadcast"),
    ("eager", "eager reliable broadcast", "rb reliable-broadcast"),
    ("gossip", "gossip (epidemic) broadcast", "epidemic probabilistic-broadcast"),
    ("uniform", "uniform reliable broadcast (URB)", "urb uniform-reliable-broadcast"),
    ("fifo", "FIFO broadcast", "fifo-broadcast"),
    ("causal", "causal broadcast", "causal-broadcast causal-order"),
    ("full_history", "causal broadcast by full history", "no-waiting-causal-broadcast"),
    ("sequencer", "total order broadcast with a fixed sequencer", "fixed-sequencer"),
    ("stamped", "total order broadcast with Lamport timestamps", "lamport-broadcast"),
    ("agreed", "total order broadcast over Raft", "total-order total-order-broadcast atomic-broadcast tob"),
    ("rounds", "consensus-based total order broadcast", "consensus-broadcast"),
    ("logged", "crash-recovery causal broadcast", "logged-broadcast durable-broadcast"),
    ("arbiter", "centralized consensus", "centralized-consensus"),
    ("first_delivered", "consensus from total order broadcast", "total-order-consensus"),
    ("paxos", "single-decree Paxos", "single-decree-paxos basic-paxos synod"),
    ("multi_paxos", "Multi-Paxos", "multipaxos"),
    ("raft", "Raft", ""),
    ("ben_or", "Ben-Or's randomized consensus", "benor randomized-consensus"),
    ("oral_messages", "Byzantine generals with oral messages (OM)", "om byzantine-generals"),
    ("signed_messages", "Byzantine generals with signed messages (SM)", "sm"),
    ("two_generals", "two generals problem", "coordinated-attack"),
    ("abd", "ABD quorum register", "attiya-bar-noy-dolev quorum-register atomic-register"),
    ("announcing", "ABD register with fast reads", "fast-reads"),
    ("bitwise", "multi-valued register from binary registers", "bitwise-register"),
    ("many_readers", "single-writer multi-reader (SWMR) register", "swmr"),
    ("many_writers", "multi-writer multi-reader (MWMR) register", "mwmr"),
    ("read_one", "read-one write-all (ROWA) register", "rowa read-one-write-all"),
    ("invalidation", "write-invalidate cache coherence", "write-invalidate cache-coherence"),
    ("locked", "quorum register with locking", "quorum-locking"),
    ("signed", "Byzantine register with signatures", "byzantine-register dissemination-quorums"),
    ("masking", "Byzantine register with masking quorums", "masking-quorums"),
    ("single_copy", "single-copy (central server) object", "central-server"),
    ("atomic_snapshot", "atomic snapshot object", "snapshot-object"),
    ("ownership", "distributed shared memory (DSM)", "dsm distributed-shared-memory"),
    ("eager_release", "eager release consistency", "erc"),
    ("lazy_release", "lazy release consistency (LRC)", "lrc treadmarks"),
    ("two_phase", "two-phase commit (2PC)", "2pc two-phase-commit"),
    ("three_phase", "three-phase commit (3PC)", "3pc three-phase-commit"),
    ("first_vote", "atomic commit over total order broadcast", "total-order-commit"),
    ("paxos_commit", "Paxos Commit", ""),
    ("locking", "two-phase locking (2PL)", "2pl two-phase-locking"),
    ("optimistic", "optimistic concurrency control (OCC)", "occ optimistic-concurrency-control"),
    ("commit_wait", "commit wait (Spanner)", "truetime"),
    ("spanner", "Spanner", "wound-wait safe-time"),
    ("ping", "perfect failure detector", "perfect-failure-detector heartbeat"),
    ("eventually_perfect", "eventually perfect failure detector", "eventually-perfect-failure-detector diamond-p"),
    ("oracle", "failure detector oracle", ""),
    ("monarch", "monarchical leader election", "monarchical omega"),
    ("ring", "ring leader election", "ring-election"),
    ("bully", "bully leader election", "bully-election"),
    ("central", "centralized mutual exclusion", "centralized-mutex lock-server"),
    ("token", "token ring mutual exclusion", "token-ring"),
    ("ricart_agrawala", "Ricart-Agrawala mutual exclusion", ""),
    ("lamport", "Lamport's mutual exclusion", "lamport-mutex"),
    ("queue", "mutual exclusion over total order broadcast", "total-order-mutex"),
    ("evicting_queue", "fault-tolerant mutual exclusion over total order broadcast", "fault-tolerant-mutex"),
    ("active", "state machine replication (SMR)", "smr state-machine-replication active-replication"),
    ("primary_backup", "primary-backup replication", "passive-replication"),
    ("chain", "chain replication", "chain-replication"),
    ("dynamo", "Dynamo", "leaderless sloppy-quorum hinted-handoff"),
    ("group", "replicated group", "replicated-actor paxos-group raft-group"),
    ("gfs", "Google File System", "record-append distributed-file-system"),
    ("last_writer", "last-writer-wins (LWW) map", "lww lww-map last-writer-wins"),
    ("multi_value", "multi-value register (MVR) map", "mvr mv-register"),
    ("merged", "state-based CRDT replication", "state-based cvrdt anti-entropy"),
    ("text", "text (sequence) CRDT", "text-crdt sequence-crdt"),
    ("transformation", "operational transformation (OT)", "ot operational-transformation"),
    ("chandy_lamport", "Chandy-Lamport distributed snapshot", "distributed-snapshot"),
    ("ntp", "Network Time Protocol (NTP)", "network-time-protocol clock-synchronization"),
    ("lease", "leases with fencing tokens", "leases fencing"),
    ("map_reduce", "MapReduce", "mapreduce"),
    ("job_handler", "job handler", "jobs"),
];

/// Returns the form in which names are compared: lowercase, with hyphens for underscores and spaces.
#[doc(hidden)]
pub fn normalize(name: &str) -> String {
    name.to_ascii_lowercase().replace(['_', ' '], "-")
}

impl Algorithm {
    /// Returns the name used in the literature, as written within a sentence: "two-phase commit (2PC)".
    ///
    /// For an algorithm that is not one of Synod's, returns [`name`](Self::name).
    pub fn usual_name(&self) -> &'static str {
        self.names().map_or(self.name, |(_, usual, _)| usual)
    }

    /// Returns the other names that select this algorithm, such as `2pc`. They are in lowercase, with hyphens.
    pub fn aliases(&self) -> Vec<&'static str> {
        self.names().map_or("", |(_, _, aliases)| aliases).split_whitespace().collect()
    }

    /// Returns `true` if `name` is this algorithm's name or one of its aliases.
    ///
    /// The comparison ignores ASCII case, and treats `-`, `_` and a space as the same character.
    pub fn is_called(&self, name: &str) -> bool {
        let name = normalize(name);
        normalize(self.name) == name || self.aliases().contains(&name.as_str())
    }

    /// Returns the algorithm that [is called](Self::is_called) `name`, if `algorithms` has one.
    pub fn find<'a>(algorithms: &'a [Algorithm], name: &str) -> Option<&'a Algorithm> {
        algorithms.iter().find(|algorithm| algorithm.is_called(name))
    }

    fn names(&self) -> Option<(&'static str, &'static str, &'static str)> {
        NAMES.iter().copied().find(|(name, ..)| *name == self.name)
    }
}
