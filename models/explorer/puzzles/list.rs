//! The puzzles, in order of difficulty.

use super::{Flaw, Puzzle};

macro_rules! bug {
    ($algorithm:literal, $name:literal) => {
        Flaw::Bug { mutant: $name, diff: include_str!(concat!(env!("MUTANTS"), "/", $algorithm, "/", $name, ".diff")) }
    };
}

macro_rules! limit {
    ($path:literal, $first:literal, $lines:literal) => {
        Flaw::Limit {
            path: $path,
            source: include_str!(concat!(env!("LIBRARY"), "/", $path)),
            first: $first,
            lines: $lines,
        }
    };
}

/// All puzzles.
pub const PUZZLES: &[Puzzle] = &[
    Puzzle {
        name: "two-generals",
        title: "Two generals",
        subject: "Coordinated attack",
        system: "two_generals/lost_message_breaks_agreement",
        flaw: limit!("src/generals/two_generals.rs", "if number + self.generals > self.messages", 3),
        property: "all generals attack, or none",
        story: "Two generals must attack together or not at all. They exchange three messages: the plan, an \
                acknowledgment, and an acknowledgment of that. Each attacks when it has received all the messages \
                that it expects. You carry the messages, and may drop one.",
        goal: "Make one general attack alone.",
        opening: &[],
        without: &[],
        captions: &[("Broadcast", "Propose the attack")],
        explanation: "A general commits to the attack when it sends its last message, and cannot know whether that \
                      arrives. A further acknowledgment would only move the doubt to the other general. No protocol \
                      solves this over a network that may lose messages.",
    },
    Puzzle {
        name: "half-a-broadcast",
        title: "Half a broadcast",
        subject: "Reliable broadcast",
        system: "eager/two_messages",
        flaw: bug!("eager", "relays_nothing"),
        property: "agreement",
        story: "Reliable broadcast promises that if one live process delivers a message to its application (⇒ \
                Deliver), all live processes do. Here the sender sends its message to every process, and that is all. \
                You may crash a process. Its messages that are still in flight then need not arrive.",
        goal: "Make one live process deliver a message that another live process will never get.",
        opening: &[],
        without: &[],
        captions: &[],
        explanation: "In the real algorithm, a process relays each message to the others when it first receives it. \
                      Your first receiver would have passed the message on, and messages between live processes do \
                      arrive. So the sender's crash cannot leave a process out.",
    },
    Puzzle {
        name: "answer-before-question",
        title: "The answer before the question",
        subject: "Causal broadcast",
        system: "causal/dependent_messages",
        flaw: bug!("causal", "checks_fifo_order_only"),
        property: "causal order",
        story: "Causal broadcast promises that no process delivers a message before those that its sender had already \
                delivered. A vector clock counts them: “Message(2, needs 1 from p0)” depends on one message of p0. \
                Processes also relay what they receive. This version misreads the clock.",
        goal: "Make a process deliver a message before one that the message's sender had already delivered.",
        opening: &[],
        without: &["stop"],
        captions: &[],
        explanation: "The faulty code checks only the sender's own entry of the vector clock, which gives FIFO order. \
                      The real algorithm compares all entries. It sees that the message depends on one that it has \
                      not delivered, and holds it back until that one arrives.",
    },
    Puzzle {
        name: "last-words",
        title: "Last words",
        subject: "Uniform broadcast",
        system: "uniform/two_senders",
        flaw: bug!("uniform", "delivers_without_quorum"),
        property: "uniform agreement",
        story: "Uniform broadcast promises more: if any process delivers a message, even one that then crashes, all \
                live processes deliver it. Every process relays each message, but this version has a bug. Messages \
                from a crashed process need not arrive.",
        goal: "Make a process deliver a message that the live processes will never get.",
        opening: &[],
        without: &[],
        captions: &[],
        explanation: "The real algorithm delivers a message only after a majority has relayed it. Fewer than half of \
                      the processes crash, so one of that majority stays up, and its relays reach all the others. \
                      Your crashed process would not have delivered anything yet.",
    },
    Puzzle {
        name: "cap",
        title: "Available, but wrong",
        subject: "CAP theorem",
        system: "read_one/cap_partition_stale_read",
        flaw: limit!("src/register/read_one.rs", "(None, Request::Read { number })", 1),
        property: "no read is stale during the partition",
        story: "Three replicas store one value. A read returns the local copy at once. A write waits for every \
                replica, except those that the writer suspects of having crashed. Begin by partitioning the network.",
        goal: "Complete a write, and then make a read miss it.",
        opening: &[],
        without: &["TakeBack"],
        captions: &[("Make(p2)", "Suspect p2 of having crashed")],
        explanation: "The isolated replica answers from its own copy, and cannot learn of the write. To be consistent, \
                      either the read or the write would have to wait for the partition to heal. This is the CAP \
                      theorem: during a partition, a register cannot be both consistent and available.",
    },
    Puzzle {
        name: "two-in-the-critical-section",
        title: "Two in the critical section",
        subject: "Mutual exclusion",
        system: "ricart_agrawala/repeated_requests",
        flaw: bug!("ricart_agrawala", "timestamp_ties_not_broken"),
        property: "mutual exclusion",
        story: "In the algorithm of Ricart and Agrawala, a process asks all others for the lock: Ask carries the \
                request's Lamport time. They reply with Agree, but a process that wants the lock itself waits if its \
                own request is earlier. This version compares the requests carelessly.",
        goal: "Make both processes hold the lock at once.",
        opening: &[],
        without: &[],
        captions: &[("to Enter", "Request the lock"), ("to Leave", "Release the lock")],
        explanation: "Concurrent requests can have the same Lamport timestamp. Neither is then earlier, and both \
                      processes reply. The real algorithm breaks the tie by process ID, so exactly one request is \
                      earlier, and its process withholds the reply until it releases the lock.",
    },
    Puzzle {
        name: "charged-twice",
        title: "Charged twice",
        subject: "Remote procedure calls",
        system: "rpc/client_recovers",
        flaw: bug!("rpc", "late_duplicate_applied"),
        property: "at-most-once execution",
        story: "The client p1 makes two remote procedure calls, one after the other. The server p0 caches each \
                response, and answers a duplicate from that cache. It discards a response once a later call shows \
                that the client has received it. The network may duplicate messages.",
        goal: "Make the server run the same command twice.",
        opening: &[],
        without: &["crash"],
        captions: &[],
        explanation: "After the server has discarded a response, its cache no longer recognizes that call. The real \
                      server also remembers the number below which all calls of the client are finished, and ignores \
                      any call below it.",
    },
    Puzzle {
        name: "blocked-commit",
        title: "Waiting forever",
        subject: "Two-phase commit",
        system: "two_phase/coordinator_crash_blocks",
        flaw: limit!("src/commit/two_phase/participant.rs", "/// Asks the coordinator for the decision while", 5),
        property: "termination",
        story: "In two-phase commit, the coordinator asks each participant to prepare the transaction (here named \
                p0.0), collects their votes, and announces commit or abort. You choose the votes, and may crash the \
                coordinator permanently. Its messages that are still in flight then need not arrive.",
        goal: "Leave a participant that can never decide, after both have voted.",
        opening: &[],
        // Each retransmission would put another copy in flight.
        without: &["times out: Doubt", "times out: Acknowledgements"],
        captions: TWO_PHASE,
        explanation: "A participant that has voted yes may not abort, because the coordinator may have decided to \
                      commit. It may not commit either, because another may have voted no. It can only keep asking. \
                      Paxos Commit avoids this by replicating the coordinator's decision.",
    },
    Puzzle {
        name: "three-phase-commit",
        title: "A third phase does not help",
        subject: "Three-phase commit",
        system: "three_phase/partition_splits_decision",
        flaw: limit!("src/commit/three_phase.rs", "if missing.is_subset(stopped) =>", 3),
        property: "atomicity",
        story: "Three-phase commit adds a precommit phase after the votes, so that no process has to wait for a \
                crashed one. A process that suspects the other finishes alone: it commits if it is precommitted, and \
                aborts otherwise. You decide when each suspects the other, as in a partition.",
        goal: "Make one process commit the transaction and the other abort it.",
        opening: &[],
        without: &["TakeBack"],
        captions: &[
            ("Make(p0)", "Suspect p0 of having crashed"),
            ("Make(p1)", "Suspect p1 of having crashed"),
            ("to Commit", "Start the transaction"),
        ],
        explanation: "Three-phase commit is correct only if every suspected process has really crashed. A timeout \
                      cannot tell a crash from a partition, so both sides finished alone, in different phases. Paxos \
                      Commit decides by majority, and needs no such assumption.",
    },
    Puzzle {
        name: "impatient-participant",
        title: "The impatient participant",
        subject: "Two-phase commit",
        system: "two_phase/restarts_and_network_faults",
        flaw: bug!("two_phase", "aborts_in_doubt"),
        property: "atomicity",
        story: "This two-phase commit has been changed so that it never blocks: a participant that has voted yes, \
                and waits too long for the decision, gives up. You choose the votes and fire the timers. A message \
                that you never deliver is lost.",
        goal: "Make one process commit the transaction and another abort it.",
        opening: &[],
        without: &["crash"],
        captions: TWO_PHASE,
        explanation: "A yes vote is a promise to commit if the coordinator says so, and the coordinator may already \
                      have counted it. When its timer fires, the real participant only asks for the decision again. \
                      Blocking is the price of atomicity.",
    },
    Puzzle {
        name: "back-in-time",
        title: "A read goes back in time",
        subject: "Quorum register",
        system: "abd/two_readers",
        flaw: bug!("abd", "reads_without_writing_back"),
        property: "atomicity",
        story: "A write stores its value on a majority of three replicas. A read asks a majority, and returns the \
                newest value among the answers. Every process is a replica, and counts itself. p0 writes 1 to an \
                empty register, and p1 and p2 read it.",
        goal: "Make one read return the new value, and a read that starts afterward return nothing.",
        opening: &[],
        without: &["stop"],
        captions: &[],
        explanation: "The first read returned a value that only a minority stored, and the second read's majority \
                      missed it. In the real algorithm, ABD, a reader first writes the value back to a majority. Any \
                      two majorities share a replica, so every later read finds it.",
    },
    Puzzle {
        name: "stubborn-proposer",
        title: "The stubborn proposer",
        subject: "Paxos",
        system: "paxos/two_ballots",
        flaw: bug!("paxos", "proposer_ignores_earlier_votes"),
        property: "agreement",
        story: "In Paxos, a proposer collects promises for its ballot from a majority (Prepare), then votes for a \
                value (Accept), and then decides. “2.p1” is ballot 2 of p1. Every process is an acceptor, and answers \
                itself at once. This Paxos has a bug in how a proposer picks its value. A message that you never \
                deliver is lost.",
        goal: "Make the two proposers decide different values.",
        opening: &[],
        without: &["crash", "Decided"],
        captions: &[],
        explanation: "Each promise reports the acceptor's last vote. A real proposer must adopt the value of the \
                      highest ballot among them. Its majority shares an acceptor with the majority that chose the \
                      first value, so it would have proposed that value again.",
    },
    Puzzle {
        name: "forgetful-acceptor",
        title: "The forgetful acceptor",
        subject: "Paxos",
        system: "paxos/two_ballots",
        flaw: bug!("paxos", "vote_not_saved"),
        property: "agreement",
        story: "This Paxos picks values correctly, but its acceptors do not write everything to disk. You may crash \
                and restart p2, which then remembers only what it has saved. p0 has started the first ballot.",
        goal: "Make the two proposers decide different values.",
        opening: &[("request p0", "")],
        without: &["crash p0", "crash p1", "Decided"],
        captions: &[],
        explanation: "The two majorities shared only one acceptor, and it forgot its vote. A real acceptor saves its \
                      vote before it replies. After the restart its promise would have reported that vote, and the \
                      second proposer would have adopted the first value.",
    },
    Puzzle {
        name: "two-leaders",
        title: "Two leaders in one term",
        subject: "Raft",
        system: "raft/election_with_restart",
        flaw: bug!("raft", "vote_not_saved"),
        property: "election safety",
        story: "A Raft server that times out first asks whether it could win (PreVote). If one other agrees, it \
                starts a new term and requests votes. Each server votes once per term, and two of three votes elect a \
                leader. You may crash and restart p2, and this Raft does not write everything to disk.",
        goal: "Make p0 and p1 both leaders of term 1.",
        opening: &[],
        without: &["crash p0", "crash p1", "timeout p2"],
        captions: &[],
        explanation: "p2 forgot its vote in the crash, and voted again in the same term. A real server saves its vote \
                      together with its term before it replies. After the restart it would have refused the second \
                      candidate.",
    },
    Puzzle {
        name: "figure-8",
        title: "Raft's Figure 8",
        subject: "Raft",
        system: "raft/figure_8",
        flaw: bug!("raft", "commits_old_term_by_counting"),
        property: "leader completeness",
        story: "p0 led term 1, and p1 term 2. Each has an entry at index 1 that no other server has; “2: no-op” is one \
                of term 2. They take turns to campaign, first with a trial vote (PreVote). A server votes only for a \
                candidate whose last entry is at least as recent as its own. This Raft commits any entry as soon as \
                a majority stores it.",
        goal: "Make p0 commit its entry of term 1, and then elect a leader that does not have it.",
        opening: &[
            ("deliver p1 → p0 * term: 1 * VoteGranted => Leader", ""),
            ("timeout p1 * Election", ""),
            ("deliver p2 → p1 * PreVoteGranted", ""),
            ("deliver p1 → p0 * term: 2 * RequestVote", ""),
            ("deliver p2 → p1 * term: 2 * VoteGranted => Leader", ""),
        ],
        without: &[],
        captions: &[],
        explanation: "The entry was on a majority, but its term was 1, so p1 with its entry of term 2 could still \
                      win p2's vote. A real leader commits by counting replicas only for an entry of its own term, \
                      which commits all earlier entries too. Once p2 stores such an entry, it refuses to vote for p1.",
    },
];

const TWO_PHASE: &[(&str, &str)] = &[
    ("to Commit", "Start the transaction"),
    ("times out: Votes", "Stop waiting for votes"),
    ("times out: Unvoted", "Time out before voting"),
    ("times out: Doubt", "Time out waiting for the decision"),
    ("times out: Acknowledgements", "Send the decision again"),
];
