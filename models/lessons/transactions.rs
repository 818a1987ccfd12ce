//! Lessons on atomic commit and transactions.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("two-phase-commit", "Two-phase commit", "two_phase/all_vote_yes")
        .about("In 2PC, a transaction commits only if every participant has promised that it can.")
        .cues(&[
            ("request p0 * Commit", "The coordinator asks each participant to prepare its transaction p0.0."),
            ("deliver p0 → p1 Prepare", ""),
            ("request p1 * Yes", "p1 logs its yes vote. It is now in doubt, and may no longer abort on its own."),
            ("deliver p0 → p2 Prepare", ""),
            ("request p2 * Yes", "p2 does the same."),
            (
                "deliver * → p0 => sends Decision * Commit",
                "With all votes, the coordinator logs the decision. This is the commit point.",
            ),
            ("deliver p0 → p1 Decision", ""),
            ("deliver p0 → p2 Decision => indicates * Commit", "Both participants commit."),
        ]),
    Lesson::new("two-phase-commit-blocks", "Two-phase commit blocks", "two_phase/coordinator_crash_blocks")
        .about("If the coordinator of 2PC crashes after the votes, the participants can neither commit nor abort.")
        .cues(&[
            ("request p0 * Commit", "The coordinator asks each participant to prepare its transaction p0.0."),
            ("deliver p0 → p1 Prepare", ""),
            ("request p1 * Yes", "p1 votes yes, and keeps its locks until it learns the decision."),
            ("deliver p0 → p2 Prepare", ""),
            ("request p2 * Yes", "p2 does the same."),
            ("stop p0", "The coordinator crashes before it decides. No decision is in flight."),
            (
                "timeout p1 => sends",
                "p1 asks in vain. For all it knows, the coordinator logged a commit or an abort, so it must wait.",
            ),
        ])
        .violates("termination"),
    Lesson::new("three-phase-partition", "Three-phase commit in a partition", "three_phase/partition_splits_decision")
        .about("3PC does not block, but it relies on a perfect failure detector.")
        .cues(&[
            ("deliver p1 → p0 * Vote(Yes)", "The participant has voted yes, and the coordinator sends PreCommit."),
            (
                "timeout p0 * p1 => indicates * Commit",
                "Messages are delayed. The coordinator concludes that p1 has crashed, and commits.",
            ),
            (
                "timeout p1 * p0 => indicates * Abort",
                "p1 concludes that the coordinator has crashed. It has seen no PreCommit, so it aborts.",
            ),
        ])
        .violates("atomicity"),
    Lesson::new("commit-wait", "Commit wait", "commit_wait/snapshot_read")
        .about(
            "With TrueTime, a clock is an interval. Spanner acknowledges a write only when its timestamp has \
             certainly passed.",
        )
        .cues(&[
            (
                "request p0 * Submit => held",
                "The write gets the upper end of the clock's interval as its timestamp. The reply is held.",
            ),
            ("timeout p0 => earliest", "The clock advances, but the true time may still be before the timestamp."),
            (
                "timeout p0 => indicates Ended",
                "The whole interval is now past the timestamp of 30 ms, so the write is acknowledged.",
            ),
            (
                "request p1 * Submit",
                "A read starts on another clock, whose upper end must also be past that timestamp.",
            ),
            ("* => indicates Ended * 0: Some(1)", "So its snapshot includes the write."),
        ]),
    Lesson::new("no-commit-wait", "Bug: no commit wait", "commit_wait/snapshot_read")
        .about("Without commit wait, a read that starts after a write has finished can miss it.")
        .mutant("no_commit_wait")
        .cues(&[
            (
                "request p0 * Submit => indicates Ended",
                "The write is acknowledged at once, although its timestamp of 30 ms may lie in the future.",
            ),
            (
                "request p1 * Submit",
                "A read starts afterward. Its clock is correct too, but gives it the lower timestamp of 10 ms.",
            ),
            ("deliver p0 → p1 => indicates Ended * 0: None", "The snapshot lacks the acknowledged write."),
        ])
        .violates("strict serializability"),
    Lesson::new("wound-wait", "Spanner's locks prevent write skew", "spanner/no_write_skew")
        .about(
            "Two transactions each read the key that the other writes. Wound-wait resolves the conflict without a \
             deadlock.",
        )
        .cues(&[
            (
                "deliver p2 → p0 Read => held[(0, Shared",
                "The older transaction, that of p2, takes a shared lock on key 0.",
            ),
            ("deliver p3 → p1 Read => held[(1, Shared", "The younger one, that of p3, takes a shared lock on key 1."),
            (
                "deliver p3 → p0 Prepare => shard.awaited[(0, Exclusive",
                "p3 needs key 0 exclusively. A younger transaction waits for an older one.",
            ),
            (
                "deliver p2 → p1 Prepare => sends Decision * Err(Conflict)",
                "p2 needs key 1. An older transaction wounds a younger one, and takes its lock.",
            ),
            ("deliver * → p3 => indicates * Err(Conflict)", "The transaction of p3 aborts, and may be retried."),
            ("deliver * → p2 => indicates * Ok", "That of p2 commits."),
            (
                "deliver p0 → p1 Decision * Ok => shard.data",
                "Its write becomes a new version, at the commit timestamp.",
            ),
            (
                "deliver p1 → p0 Decision * Err(Conflict) => shard.held[(0, Exclusive",
                "The other shard learns of the abort, and releases the lock that p3 has got meanwhile.",
            ),
        ]),
    Lesson::new("optimistic", "Optimistic concurrency control", "optimistic/no_lost_update")
        .about(
            "A transaction reads without locks. At commit, each shard validates that what it read is still \
             current.",
        )
        .cues(&[
            ("request p0", "A transaction has read that key 1 is empty. It asks to write 1, if that is still so."),
            ("request p1 => indicates * Ok", "Another has read the same, and is validated first. It writes 2."),
            ("deliver p0 → p1 Part", "The shard validates the first transaction, and finds its read outdated."),
            (
                "deliver p1 → p0 => indicates * Err",
                "That transaction aborts instead of overwriting an update that it never saw.",
            ),
            (
                "deliver p1 → p0 => indicates * 1: Some(2)",
                "Its client reads again, and sees the 2. No transaction had to wait for a lock.",
            ),
        ]),
    Lesson::new("read-only-transactions", "Spanner's read-only transactions", "spanner/play")
        .about("A read-only transaction takes no locks. It reads the versions that all shards had at one timestamp.")
        .resize(&[("replicas", 1)])
        .cues(&[
            ("await => is_leader: false → true", ""),
            ("await => is_leader: false → true", "Both shards have a leader."),
            ("type p2 put x 5 y 5", "A transaction writes two accounts, on different shards."),
            (
                "await → p2 Decision",
                "It commits, but its timestamp may still lie in the future. The client must wait that out.",
            ),
            ("await => indicates * committed", "Now the timestamp has certainly passed. Both versions have it."),
            ("type p2 add x -1 y 1", "A transfer starts, and locks x."),
            ("await → p0 ReadForUpdate", ""),
            ("type p3 get x y", "Another client reads both accounts, at the upper end of its clock's interval."),
            (
                "await → p0 ReadAt => sends Snapshot",
                "The shard responds despite the lock. It will give later commits a higher timestamp.",
            ),
            ("await => indicates * x=5 y=5", "The snapshot has none of the transfer, and has not delayed it."),
            (
                "await => indicates * committed",
                "The transfer commits just after that snapshot. It adds versions, and keeps the old ones.",
            ),
            ("type p3 get x y", ""),
            ("await => indicates * x=4 y=6", "A later snapshot has all of it."),
        ]),
];
