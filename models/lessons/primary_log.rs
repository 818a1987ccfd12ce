//! Lessons on Viewstamped Replication and Zab.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new(
        "viewstamped-recovery",
        "Viewstamped Replication: a view change and a recovery",
        "viewstamped/restart_during_view_change",
    )
    .about("The log is only in memory. A majority carries it into the next view, and restores it after a restart.")
    .cues(&[
        ("request p0", "The primary of view 0 appends a message."),
        ("deliver p0 → p2 * Prepare", "p2 appends it, without writing to disk."),
        ("deliver p2 → p0 => indicates", "A majority has it, so the primary delivers it."),
        ("timeout p1", "p1 has heard nothing, and starts a change to view 1, whose primary it is."),
        ("deliver p1 → p2 => DoViewChange", "p2 leaves view 0, and reports the end of its log."),
        ("→ p1 => sends * GetState", "Of the two logs, that of p2 is the most recent. p1 fetches it."),
        ("→ p1 * NewState => StartView", "p1 starts view 1 with the message that it had missed."),
        ("deliver p1 → p2 * StartView(", "p2 follows."),
        ("crash p0", "The old primary loses its memory."),
        ("recover p0", "It restarts, and may take part in nothing until it has recovered."),
        ("→ p0 * RecoveryResponse => GetState", "Both other replicas have responded, one of them as the primary."),
        ("→ p0 * NewState => Backup", "With the log of that primary, p0 is a backup in view 1."),
    ]),
    Lesson::new("zab-epochs", "Zab: discovery, synchronization and broadcast", "zab/two_leaders")
        .about(
            "A new leader commits the history of earlier epochs before it proposes anything. That gives primary \
             order.",
        )
        .cues(&[
            ("timeout p0", "p0 has no leader, and offers to lead."),
            ("→ p0 * AckEpoch => NewLeader", "p2 has promised epoch 1."),
            ("→ p0 * Ack( => Commit", "p2 has accepted the empty initial history, so p0 is established."),
            ("request p0", "p0 proposes a message."),
            ("deliver p0 → p2 * Propose", "A majority has saved it, but no process knows that yet."),
            ("timeout p2", "p2 loses contact with its leader."),
            ("request p1", "p1 has a message too, which must wait."),
            ("timeout p1", "p1 offers to lead."),
            ("→ p1 * CurrentEpoch => epoch: 2", "Discovery: p1 learns of epoch 1, and proposes epoch 2."),
            ("→ p1 * AckEpoch => Fetch", "The promise of p2 shows the more recent history, so p1 fetches it."),
            ("→ p1 * History => NewLeader", "Synchronization: p1 proposes that history as the start of epoch 2."),
            (
                "→ p1 * Ack( => indicates * payload: 1",
                "Once a majority has accepted it, p1 delivers the old message. Only now does it propose its own.",
            ),
            ("→ p1 * Ack( => indicates * payload: 2", "Broadcast: the new message follows the old one."),
        ]),
];
