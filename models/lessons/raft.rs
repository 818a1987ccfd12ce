//! Lessons on Raft.

use synod_testkit::Lesson;

/// Prepends the steps of Figure 8 up to the commit rule.
macro_rules! figure_8 {
    ($($cue:expr,)*) => {
        &[
            ("deliver p1 → p0 * term: 1 * VoteGranted => Leader", ""),
            (
                "request p0",
                "p0 leads term 1, and appends command 1 after its no-op. Neither entry reaches another server.",
            ),
            ("timeout p1 * Election", ""),
            ("deliver p2 → p1 * PreVoteGranted", ""),
            ("deliver p1 → p0 * term: 2 * RequestVote", ""),
            ("deliver p2 → p1 * term: 2 * VoteGranted => Leader", ""),
            ("request p1", "p1 leads term 2, and appends command 2 at the same index. That too stays local."),
            ("timeout p0 * Election", ""),
            ("deliver p2 → p0 * term: 2 * PreVoteGranted", ""),
            ("deliver p0 → p1 * term: 3 * RequestVote", ""),
            ("deliver p2 → p0 * term: 3 * VoteGranted => Leader", "p0 leads again, in term 3."),
            ("deliver p1 → p2 * term: 3 * PreVote", ""),
            (
                "deliver p0 → p2 * term: 3 * previous: 0.0 => log",
                "p0 copies command 1 to p2, so two of three servers store it.",
            ),
            $($cue),*
        ]
    };
}

pub const LESSONS: &[Lesson] = &[
    Lesson::new("raft-election", "Raft elects a leader", "raft/first_election")
        .about(
            "Three servers start as followers. The first to time out asks for votes, and a majority makes it the \
             leader.",
        )
        .cues(&[
            (
                "timeout p0 * Election",
                "p0 hears from no leader and times out. It first asks whether it could win: the pre-vote.",
            ),
            (
                "deliver p1 → p0 * PreVoteGranted => Candidate",
                "p1 agrees. p0 starts term 1, votes for itself and requests votes.",
            ),
            (
                "deliver p0 → p1 * RequestVote => VoteGranted",
                "p1 has not voted in term 1. It saves its vote for p0, and then replies.",
            ),
            (
                "deliver p1 → p0 * VoteGranted => Leader",
                "Two of three votes are a majority. p0 leads, and appends a no-op entry.",
            ),
            (
                "deliver p0 → p1 * AppendEntries",
                "p1 stores the entry, which is marked with term 1, and so learns who leads.",
            ),
            ("deliver p0 → p2 * AppendEntries", "p2 follows p0 too, although it never voted."),
            ("deliver p1 → p0 * Appended => commit: 0 → 1", "A majority stores the entry, so the leader commits it."),
        ]),
    Lesson::new("raft-split-vote", "A split vote in Raft", "raft/play")
        .resize(&[("servers", 3)])
        .about("If every candidate votes for itself, a term has no leader. Randomized timeouts make a repeat unlikely.")
        .cues(&[
            ("timeout p0 * Election", "p0 times out."),
            ("timeout p1 * Election", "p1 times out at nearly the same time."),
            (
                "deliver p2 → p0 * PreVoteGranted => Candidate",
                "p0 becomes a candidate in term 1, and votes for itself.",
            ),
            ("deliver p2 → p1 * PreVoteGranted => Candidate", "So does p1. The vote of p2 would decide."),
            ("crash p2", "p2 crashes before it votes."),
            ("deliver p0 → p1 * RequestVote => ignored", "p1 has used its only vote of this term."),
            ("deliver p1 → p0 * RequestVote => ignored", "So has p0. Each has one vote of three: the vote is split."),
            ("timeout p0 * Election", "Each candidate waits for a random time. This time p0 is clearly first."),
            ("deliver p0 → p1 * term: 2 * RequestVote", "In term 2, p1 may vote again."),
            ("deliver p1 → p0 * VoteGranted => Leader", "p0 wins term 2. Term 1 never had a leader."),
        ]),
    Lesson::new("raft-replication", "Raft replicates a command", "raft/replication")
        .about("Log replication: the leader responds to a command only after a majority has stored it.")
        .cues(&[
            ("deliver p1 → p0 * VoteGranted => Leader", "p0 is elected."),
            ("deliver p0 → p2 * AppendEntries", ""),
            ("deliver p1 → p0 * Appended => commit: 0 → 1", "It commits the no-op entry of its term."),
            ("deliver p2 → p0 * Appended", ""),
            ("request p0 * Propose", "A client proposes a command. The leader appends it, beyond the commit index."),
            (
                "deliver p0 → p1 * AppendEntries { previous: 1.1, entries: [1:",
                "p1 has the preceding entry, so it accepts the new one.",
            ),
            (
                "deliver p1 → p0 * Appended => commit: 1 → 2 * indicates",
                "Two of three servers store the command. The leader commits it and responds, without waiting for p2.",
            ),
            (
                "deliver p0 → p1 => commit: 1 → 2",
                "The leader's next message carries the commit index, and p1 applies the command too.",
            ),
        ]),
    Lesson::new("raft-figure-8", "Raft's Figure 8", "raft/figure_8_with_commands")
        .about(
            "An entry of an earlier term can be replaced even if a majority stores it. Here, three servers show \
             it.",
        )
        .cues(figure_8![
            (
                "deliver p2 → p0 * Appended { matched: 2 }",
                "p0 knows that a majority stores the command. It must not commit it, because the entry is not of \
                 its current term.",
            ),
            (
                "deliver p2 → p1 * term: 4 * VoteGranted => Leader",
                "p1 wins term 4: its last entry, of term 2, is newer than that of p2.",
            ),
            (
                "deliver p1 → p2 * term: 4 * previous: 0.0 => log",
                "Command 2 has replaced the command that was on a majority. That was never acknowledged, so no harm \
                 is done.",
            ),
        ]),
    Lesson::new("raft-figure-8-bug", "Bug: committing an old entry by counting", "raft/figure_8_with_commands")
        .about("Figure 8 without Raft's commit rule: two servers apply different commands at the same index.")
        .mutant("acknowledges_old_term_by_counting")
        .cues(figure_8![
            (
                "deliver p2 → p0 * Appended { matched: 2 } => indicates Applied",
                "The bug: p0 counts two replicas, commits command 1, and tells its client.",
            ),
            (
                "deliver p2 → p1 * term: 4 * VoteGranted => Leader",
                "p1 wins term 4: its last entry, of term 2, is newer than that of p2.",
            ),
            ("deliver p1 → p2 * term: 4 * previous: 0.0 => log", "It overwrites the acknowledged command on p2."),
            (
                "deliver p2 → p1 * term: 4 * Appended => indicates Applied",
                "p1 applies command 2 at index 2, where p0 has applied command 1. The replicas have diverged.",
            ),
        ])
        .violates("state machine safety"),
    Lesson::new("raft-failover", "Raft replaces a crashed leader", "raft/play")
        .about("Followers that miss their heartbeats elect a new leader, which has every committed command.")
        .resize(&[("servers", 3)])
        .cues(&[
            ("timeout p0 * Election", ""),
            ("await => Leader", "p0 is elected."),
            ("type p0 put x 1", "A client writes x."),
            ("await => indicates", "A majority stores the write, so it is acknowledged."),
            ("crash p0", "The leader crashes, and its heartbeats stop."),
            (
                "await timeout * Election",
                "One follower times out first. The other still trusts the leader, and will ignore this pre-vote.",
            ),
            ("await timeout * Election", "Now the other times out too."),
            (
                "await => Leader",
                "Two of three servers elect a leader for term 2. A voter refuses a candidate whose log is behind \
                 its own.",
            ),
            ("type p2 get x", "A client reads x."),
            ("await => indicates * → 1", "The acknowledged write has survived."),
            ("recover p0", "The old leader restarts from its disk, as a follower in term 1."),
            (
                "await → p0 => term: 1 → 2 * log",
                "The new leader retransmits the entry that p0 has missed, and p0 follows it.",
            ),
        ]),
    Lesson::new("raft-log-repair", "Raft repairs a log", "raft/play")
        .about("A leader makes each follower's log match its own, and so removes entries that were never committed.")
        .resize(&[("servers", 3)])
        .cues(&[
            ("timeout p0 * Election", ""),
            ("await => Leader", "p0 is elected."),
            ("await → p0 * Appended", ""),
            ("await → p0 * Appended", ""),
            ("type p0 put x 1", "It appends a write at index 2."),
            ("lose p0 → p1 * x=1", ""),
            ("lose p0 → p2 * x=1", ""),
            ("crash p0", "It crashes before any other server has that entry. The client gets no response."),
            ("await => Leader", "The new leader puts its own entry at index 2."),
            ("type p1 put x 2", "Another client writes x."),
            ("await => indicates", "That write is committed at index 3."),
            ("recover p0", "p0 restarts. Its log conflicts with the leader's at index 2."),
            (
                "await → p0 * x=2 => log",
                "The leader sends everything after index 1, where the logs agree. p0 discards x=1, which no client \
                 was told had succeeded.",
            ),
        ]),
];
