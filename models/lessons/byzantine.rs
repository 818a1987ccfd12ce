//! Lessons on Bracha's broadcast and PBFT.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("bracha", "Bracha: a sender that equivocates", "bracha/equivocation")
        .about("Echoes let at most one payload through. Ready messages make every correct process follow the first.")
        .cues(&[
            ("corrupt p0", "The sender is Byzantine."),
            ("p0 → p1 Initial", "It tells p1 that its payload is 2, and p1 echoes that."),
            ("p0 → p2 Initial", "It tells p2 that its payload is 1."),
            ("p0 → p3 Initial", "It tells p3 the same."),
            ("p0 → p2 Echo", ""),
            (
                "deliver p3 → p2 Echo => sends Ready",
                "Three of four processes have echoed 1, so no other payload can get three echoes. p2 is ready.",
            ),
            ("p0 → p3 Echo", ""),
            ("deliver p2 → p3 Echo => sends Ready", "p3 is ready too."),
            ("deliver p2 → p1 Ready", "One ready process could be Byzantine, so p1 waits."),
            (
                "deliver p3 → p1 Ready => indicates * payload: 1",
                "One of two must be correct. p1 joins them, which makes three, and delivers 1 although it was told \
                 2.",
            ),
            ("→ p2 Ready => indicates", "p2 delivers 1."),
            ("→ p3 Ready => indicates", "So does p3."),
        ]),
    Lesson::new("pbft-phases", "PBFT: pre-prepare, prepare and commit", "pbft/one_command")
        .about("Four replicas order a command, and the client trusts a result that two of them report.")
        .cues(&[
            ("request p4", "The client signs its request, and sends it to the primary."),
            (
                "deliver p4 → p0 => PrePrepare",
                "The primary assigns sequence number 1 to the request's digest. This counts as its prepare.",
            ),
            ("deliver p0 → p2 PrePrepare", "A backup accepts the assignment, and tells all replicas."),
            ("deliver p0 → p3 PrePrepare", "So does another."),
            (
                "deliver p3 → p2 => sends * Commit",
                "With three matching prepares, no other batch can be prepared here in this view. p2 sends its \
                 commit.",
            ),
            ("deliver p2 → p3 => sends * Commit", "p3 is prepared too."),
            ("→ p0 => sends * Commit", "So is the primary."),
            (
                "→ p2 => sends Reply",
                "Three commits ensure that every later view learns of the batch. p2 executes it, and replies.",
            ),
            ("→ p3 => sends Reply", "p3 executes it too."),
            ("→ p4 => indicates", "Two matching replies include a correct one. p1 was never needed."),
        ]),
    Lesson::new("pbft-view-change", "PBFT: replacing a Byzantine primary", "pbft/play")
        .about(
            "A primary that equivocates can delay a command, but a prepared certificate carries it into the next \
             view.",
        )
        .cues(&[
            ("type p0 lie", "The primary is Byzantine."),
            ("type p4 put x 1", "The client sends it a request."),
            ("deliver p0 → p1 PrePrepare", "The primary proposes one batch to p1."),
            (
                "deliver p0 → p2 PrePrepare",
                "To p2 it proposes a batch with another digest, under the same sequence number.",
            ),
            ("deliver p0 → p3 PrePrepare", "p3 gets the same as p2."),
            (
                "deliver p3 → p2 => sends * Commit",
                "p2 has a prepared certificate. For all it knows, another replica might execute that batch.",
            ),
            (
                "timeout p2 * View => ViewChange",
                "Nothing executes in time, so p2 asks for view 1, and attaches its certificate.",
            ),
            ("timeout p3 * View => ViewChange", "So does p3."),
            ("deliver p2 → p1 ViewChange", ""),
            (
                "deliver p3 → p1 ViewChange => NewView",
                "p1 joins them, and starts view 1. The certificate forces it to propose the prepared batch instead \
                 of the one it had accepted.",
            ),
            ("deliver p1 → p2 NewView", "p2 verifies the three view changes, and derives the same proposal."),
            ("deliver p1 → p3 NewView", ""),
            ("deliver p1 → p2 Fetch", ""),
            ("deliver p2 → p1 Content", "p1 has fetched the batch, of which it knew only the digest."),
            ("deliver p2 → p1 Prepare( * Prepare(1)", ""),
            ("deliver p3 → p1 Prepare( * Prepare(1)", ""),
            ("deliver p1 → p2 Prepare( * Prepare(1)", ""),
            ("deliver p3 → p2 Prepare( * Prepare(1)", ""),
            ("deliver p1 → p3 Prepare( * Prepare(1)", ""),
            ("deliver p2 → p3 Prepare( * Prepare(1) => sends * Commit", "All three correct replicas are prepared."),
            ("deliver p2 → p1 Commit( * Commit(1)", ""),
            ("deliver p3 → p1 Commit( * Commit(1) => executed", ""),
            ("deliver p1 → p2 Commit( * Commit(1)", ""),
            ("deliver p3 → p2 Commit( * Commit(1) => executed", ""),
            ("deliver p1 → p3 Commit( * Commit(1)", ""),
            (
                "deliver p2 → p3 Commit( * Commit(1) => executed",
                "They exchange their commits, and execute the command.",
            ),
            ("deliver p1 → p4 Reply", ""),
            (
                "deliver p2 → p4 => indicates * ok",
                "The client has two matching replies, although the first primary has lied.",
            ),
        ]),
    Lesson::new("pbft-checkpoints", "PBFT: a checkpoint and a state transfer", "pbft/state_transfer")
        .about("A replica has missed a command that the others have discarded. It fetches their state instead.")
        .cues(&[
            ("request p0", "The primary proposes a command. No vote reaches p3."),
            ("→ p0 => executed", "After the three phases, p0 executes the command, and signs the digest of its state."),
            ("→ p1 => executed", ""),
            ("→ p2 => executed", ""),
            (
                "→ p0 Checkpoint => stable",
                "Three matching digests make the checkpoint stable, and p0 truncates its log.",
            ),
            ("→ p1 Checkpoint => stable", ""),
            ("→ p2 Checkpoint => stable", "So do p1 and p2. No log has the command now."),
            ("timeout p3", "p3 has made no progress, and reports its status."),
            ("→ p3 Proof", "The three signatures prove the digest, so p3 may fetch the state from any one replica."),
            ("→ p3 Content => executed", "The state matches the digest, and p3 has caught up."),
        ]),
];
