//! The names by which the library's algorithms are known in the literature.

use crate::Algorithm;

/// For each algorithm of the library: FAMILY/NAME, its usual name, and its aliases, separated by spaces. The family
/// keeps a user's own `queue` or `ring` from getting these names.
const NAMES: &[(&str, &str, &str)] = &[
    ("link/plain", "fair-loss links", "fair-loss"),
    ("link/stubborn", "stubborn links", "stubborn-links retransmission"),
    ("link/once", "message deduplication", "dedup deduplication"),
    ("link/perfect", "perfect (reliable) links", "perfect-links reliable-links"),
    ("link/ordered", "FIFO perfect links", "fifo-links"),
    ("link/call", "remote procedure call (RPC)", "rpc remote-procedure-call"),
    ("link/handshake", "three-way handshake", "three-way-handshake"),
    ("link/tcp", "TCP connections with data and FIN", "transmission-control-protocol"),
    ("link/mailbox", "links over shared memory", "shared-memory-links"),
    ("link/sealed", "authenticated links", "authenticated-links hmac"),
    ("broadcast/best_effort", "best-effort broadcast", "beb best-effort-broadcast"),
    ("broadcast/eager", "eager reliable broadcast", "rb reliable-broadcast"),
    ("broadcast/gossip", "gossip (epidemic) broadcast", "epidemic probabilistic-broadcast"),
    ("broadcast/uniform", "uniform reliable broadcast (URB)", "urb uniform-reliable-broadcast"),
    ("broadcast/fifo", "FIFO broadcast", "fifo-broadcast"),
    ("broadcast/causal", "causal broadcast", "causal-broadcast causal-order"),
    ("broadcast/full_history", "causal broadcast by full history", "no-waiting-causal-broadcast"),
    ("broadcast/sequencer", "total order broadcast with a fixed sequencer", "fixed-sequencer"),
    ("broadcast/stamped", "total order broadcast with Lamport timestamps", "lamport-broadcast"),
    ("broadcast/agreed", "total order broadcast over Raft", "total-order total-order-broadcast atomic-broadcast tob"),
    ("broadcast/rounds", "consensus-based total order broadcast", "consensus-broadcast"),
    ("broadcast/logged", "crash-recovery causal broadcast", "logged-broadcast durable-broadcast"),
    ("consensus/arbiter", "centralized consensus", "centralized-consensus"),
    ("consensus/first_delivered", "consensus from total order broadcast", "total-order-consensus"),
    ("consensus/paxos", "single-decree Paxos", "single-decree-paxos basic-paxos synod"),
    ("consensus/multi_paxos", "Multi-Paxos", "multipaxos"),
    ("consensus/raft", "Raft", ""),
    ("consensus/ben_or", "Ben-Or's randomized consensus", "benor randomized-consensus"),
    ("generals/oral_messages", "Byzantine generals with oral messages (OM)", "om byzantine-generals"),
    ("generals/signed_messages", "Byzantine generals with signed messages (SM)", "sm"),
    ("generals/two_generals", "two generals problem", "coordinated-attack"),
    ("register/abd", "ABD quorum register", "attiya-bar-noy-dolev quorum-register atomic-register"),
    ("register/announcing", "ABD register with fast reads", "fast-reads"),
    ("register/bitwise", "multi-valued register from binary registers", "bitwise-register"),
    ("register/many_readers", "single-writer multi-reader (SWMR) register", "swmr"),
    ("register/many_writers", "multi-writer multi-reader (MWMR) register", "mwmr"),
    ("register/read_one", "read-one write-all (ROWA) register", "rowa read-one-write-all"),
    ("register/invalidation", "write-invalidate cache coherence", "write-invalidate cache-coherence"),
    ("register/locked", "quorum register with locking", "quorum-locking"),
    ("register/signed", "Byzantine register with signatures", "byzantine-register dissemination-quorums"),
    ("register/masking", "Byzantine register with masking quorums", "masking-quorums"),
    ("shared_memory/single_copy", "single-copy (central server) object", "central-server"),
    ("shared_memory/atomic_snapshot", "atomic snapshot object", "snapshot-object"),
    ("shared_memory/ownership", "distributed shared memory (DSM)", "dsm distributed-shared-memory"),
    ("shared_memory/eager_release", "eager release consistency", "erc"),
    ("shared_memory/lazy_release", "lazy release consistency (LRC)", "lrc treadmarks"),
    ("commit/two_phase", "two-phase commit (2PC)", "2pc two-phase-commit"),
    ("commit/three_phase", "three-phase commit (3PC)", "3pc three-phase-commit"),
    ("commit/first_vote", "atomic commit over total order broadcast", "total-order-commit"),
    ("commit/paxos_commit", "Paxos Commit", ""),
    ("transaction/locking", "two-phase locking (2PL)", "2pl two-phase-locking"),
    ("transaction/optimistic", "optimistic concurrency control (OCC)", "occ optimistic-concurrency-control"),
    ("transaction/commit_wait", "commit wait (Spanner)", "truetime"),
    ("transaction/spanner", "Spanner", "wound-wait safe-time"),
    ("detector/ping", "perfect failure detector", "perfect-failure-detector heartbeat"),
    (
        "detector/eventually_perfect",
        "eventually perfect failure detector",
        "eventually-perfect-failure-detector diamond-p",
    ),
    ("detector/oracle", "failure detector oracle", ""),
    ("election/monarch", "monarchical leader election", "monarchical omega"),
    ("election/ring", "ring leader election", "ring-election"),
    ("election/bully", "bully leader election", "bully-election"),
    ("mutex/central", "centralized mutual exclusion", "centralized-mutex lock-server"),
    ("mutex/token", "token ring mutual exclusion", "token-ring"),
    ("mutex/ricart_agrawala", "Ricart-Agrawala mutual exclusion", ""),
    ("mutex/lamport", "Lamport's mutual exclusion", "lamport-mutex"),
    ("mutex/queue", "mutual exclusion over total order broadcast", "total-order-mutex"),
    ("mutex/evicting_queue", "fault-tolerant mutual exclusion over total order broadcast", "fault-tolerant-mutex"),
    ("replication/active", "state machine replication (SMR)", "smr state-machine-replication active-replication"),
    ("replication/primary_backup", "primary-backup replication", "passive-replication"),
    ("replication/chain", "chain replication", "chain-replication"),
    ("replication/dynamo", "Dynamo", "leaderless sloppy-quorum hinted-handoff"),
    ("replication/group", "replicated group", "replicated-actor paxos-group raft-group"),
    ("replication/gfs", "Google File System", "record-append distributed-file-system"),
    ("crdt/last_writer", "last-writer-wins (LWW) map", "lww lww-map last-writer-wins"),
    ("crdt/multi_value", "multi-value register (MVR) map", "mvr mv-register"),
    ("crdt/merged", "state-based CRDT replication", "state-based cvrdt anti-entropy"),
    ("crdt/text", "text (sequence) CRDT", "text-crdt sequence-crdt"),
    ("crdt/transformation", "operational transformation (OT)", "ot operational-transformation"),
    ("snapshot/chandy_lamport", "Chandy-Lamport distributed snapshot", "distributed-snapshot"),
    ("time/ntp", "Network Time Protocol (NTP)", "network-time-protocol clock-synchronization"),
    ("time/lease", "leases with fencing tokens", "leases fencing"),
    ("batch/map_reduce", "MapReduce", "mapreduce"),
    ("service/job_handler", "job handler", "jobs"),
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
        NAMES.iter().copied().find(|(path, ..)| path.split_once('/') == Some((self.family, self.name)))
    }
}
