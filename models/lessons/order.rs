//! Lessons on clocks, broadcast, snapshots and mutual exclusion.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("lamport-clocks", "Lamport clocks", "causal/logical_clocks")
        .about(
            "One counter per process gives every effect a higher timestamp than its cause. The converse does not \
             hold.",
        )
        .cues(&[
            ("request p0 * Work", "Each event increments the counter of its process, L. The next lesson explains V."),
            ("request p0 * Send", "A message carries the timestamp of its sending, here 2."),
            (
                "deliver p0 → p1 => lamport: 0 → 3",
                "The receiver takes the maximum of its own counter and the message's, and adds one.",
            ),
            (
                "request p2 * Work => lamport: 0 → 1",
                "This event has timestamp 1, less than the 3 at p1. Yet it did not happen before that event: the \
                 two are concurrent.",
            ),
            (
                "deliver p1 → p2 => lamport: 1 → 5",
                "Along the chain of messages from p0 through p1 to p2, the timestamps only grow.",
            ),
        ]),
    Lesson::new("vector-clocks", "Vector clocks", "causal/logical_clocks")
        .about("A vector clock counts the known events of each process, and so detects concurrency.")
        .cues(&[
            ("request p0 * Work", "The vector V has an entry for each process. An event increments that of its own."),
            (
                "deliver p0 → p1 => [2, 1]",
                "The receiver takes the maximum of each entry, and counts the receipt: [2, 1, 0].",
            ),
            (
                "request p2 * Work => [0, 0, 1]",
                "Each of [0, 0, 1] and [2, 1, 0] exceeds the other in some entry, so these events are concurrent.",
            ),
            (
                "deliver p1 → p2 => [2, 2, 2]",
                "[2, 2, 2] is at least every other vector in every entry: all other events happened before this one.",
            ),
        ]),
    Lesson::new("causal-violation", "A reply overtakes its question", "causal/eager_broadcast_not_causal")
        .about("Reliable broadcast alone allows a violation of causal order.")
        .cues(&[
            ("request p0", "p0 broadcasts a question, message 1."),
            ("deliver p0 → p1", "p1 delivers the question."),
            ("request p1", "p1 broadcasts its reply, message 2."),
            ("deliver p1 → p2 * payload: 2 => indicates", "p2 delivers the reply before it has seen the question."),
        ])
        .violates("causal order"),
    Lesson::new("causal-broadcast", "Causal broadcast holds a reply back", "causal/over_best_effort")
        .about("Each message carries a vector clock of its dependencies, and waits until they are delivered.")
        .cues(&[
            ("request p0", "p0 broadcasts a question, message 1."),
            ("deliver p0 → p1", "p1 delivers it, and counts it in its vector clock."),
            ("request p1", "The reply of p1, message 2, carries that clock: it needs one message from p0."),
            (
                "deliver p1 → p2 => buffer",
                "The reply reaches p2 first. It depends on a message that p2 lacks, so p2 holds it back.",
            ),
            (
                "deliver p0 → p2 => indicates * payload: 1 * indicates * payload: 2",
                "The question arrives, and p2 delivers both in causal order.",
            ),
        ]),
    Lesson::new("reliable-broadcast", "Reliable broadcast survives its sender", "eager/no_uniform_agreement")
        .about("Every process relays a message when it first receives it.")
        .cues(&[
            ("request p0", "p0 broadcasts."),
            ("stop p0", "It crashes, so any of its messages may be lost."),
            ("deliver p0 → p1 => sends * p2", "One copy arrives. p1 delivers it, and relays it."),
            ("deliver p1 → p2 => indicates", "The relay reaches p2, which needs nothing from the sender."),
            ("deliver p1 → p3 => indicates", "So if one correct process delivers a message, all do."),
        ]),
    Lesson::new("chandy-lamport", "A Chandy-Lamport snapshot", "chandy_lamport/three_processes")
        .about("Markers on FIFO channels record a consistent cut while the processes keep passing coins.")
        .cues(&[
            (
                "request p0 * Record",
                "p0 records its coins, and sends a marker on every channel. The red line in the diagram is the cut.",
            ),
            ("deliver p1 → p2 * Coin", "Meanwhile, p1 passes its coin to p2."),
            ("timeout p2 => sends * to p0", "p2 knows nothing of the snapshot yet, and sends a coin to p0."),
            ("deliver p0 → p1 Marker", "On its first marker, a process records its state and sends markers too."),
            ("deliver p0 → p2 Marker", "p2 records its state, without the coin."),
            (
                "deliver p2 → p0 => under_way",
                "The coin crosses the cut: neither recorded state has it. It precedes the marker of p2, so p0 \
                 records it as in transit.",
            ),
            ("deliver * → p0 Marker => indicates", "p0 has a marker from every channel, so its part is complete."),
            ("deliver * → p1 Marker => indicates", ""),
            (
                "deliver * → p2 Marker => indicates",
                "The three parts together count each of the two coins exactly once.",
            ),
        ]),
    Lesson::new("ricart-agrawala", "Mutual exclusion by timestamps", "ricart_agrawala/three_processes")
        .about(
            "In the Ricart-Agrawala algorithm, a process takes the lock once all others have replied to its request.",
        )
        .cues(&[
            ("request p0", "p0 requests the lock."),
            ("request p1", "p1 does too, with the same Lamport time. The lower ID breaks the tie."),
            ("deliver p1 → p0 => waiting", "The request of p0 has priority, so p0 defers its reply."),
            ("deliver p0 → p1 => sends", "p1 replies at once."),
            ("deliver * → p0 => Inside", "With replies from both peers, p0 enters the critical section."),
            ("request p0 => Outside", "It leaves, and sends the deferred reply."),
            ("deliver * → p1 => Inside", "Now p1 enters."),
        ]),
    Lesson::new("rpc-retry", "A retried RPC runs twice", "rpc/at_least_once_applies_twice")
        .about("At-least-once delivery needs idempotent commands, or deduplication at the callee.")
        .cues(&[
            ("request p1", "p1 calls p0."),
            ("deliver p1 → p0 => machine", "p0 runs the command, but its response is delayed."),
            ("timeout p1 => sends", "The caller cannot tell a lost request from a lost response, and retransmits."),
            ("deliver p1 → p0 => machine", "p0 runs the command again: one call, but two runs."),
        ]),
    Lesson::new("total-order", "Total order broadcast with a sequencer", "sequencer/three_senders")
        .about("One process numbers all messages, and every process delivers them in the order of those numbers.")
        .cues(&[
            ("request p1", "p1 broadcasts message 2. It may not deliver even its own message yet."),
            ("request p2", "Concurrently, p2 broadcasts message 3."),
            ("deliver p2 → p0", "Message 3 reaches the sequencer first, and gets number 0."),
            ("deliver p1 → p0", "Message 2 gets number 1."),
            (
                "deliver p0 → p1 => indicates * payload: 3",
                "p1 delivers message 3 first, although it had sent its own earlier.",
            ),
            ("deliver p0 → p1 => indicates * payload: 2", ""),
            ("deliver p0 → p2 * number: 0", ""),
            (
                "deliver p0 → p2 => indicates * payload: 2",
                "All deliver 3 before 2. Replacing a crashed sequencer would need consensus.",
            ),
        ]),
    Lesson::new("uniform-broadcast", "Uniform reliable broadcast", "uniform/two_senders")
        .about("If any process delivers a message, even one that then crashes, all correct processes do.")
        .cues(&[
            (
                "request p0",
                "p0 broadcasts, but does not deliver yet: it might crash as the only process that has the message.",
            ),
            (
                "deliver p0 → p1 => indicates",
                "p1 relays the message. It knows of two copies among three processes, so it delivers.",
            ),
            (
                "deliver p1 → p0 => indicates",
                "The relay tells p0 that a majority has the message. Now it delivers too.",
            ),
            ("stop p0", "p0 crashes, and its message to p2 may be lost."),
            ("deliver p1 → p2 => indicates", "Every majority contains a correct process, whose relay reaches p2."),
        ]),
    Lesson::new("ntp", "NTP estimates the time", "ntp/two_servers")
        .about(
            "A client cannot know how a round trip divides into its two directions, so it learns the time only \
             within an interval.",
        )
        .cues(&[
            ("deliver p0 → p1 Query", "The client asks two servers, and notes its own time: 10 s."),
            ("deliver p0 → p2 Query", ""),
            (
                "deliver p1 → p0 Response * 10.14s",
                "One server says 10.14 s. It read its clock at some moment during the round trip, and has an error \
                 of its own.",
            ),
            (
                "timeout p0 => samples",
                "So the client learns an interval that contains the true time. One server could be wrong, and is no \
                 majority.",
            ),
            ("deliver p2 → p0 Response * 10.06s", "The other says 10.06 s. Its round trip has taken longer."),
            (
                "timeout p0 => indicates Time",
                "The intervals overlap, so neither server is a falseticker. The client reports their intersection, \
                 which contains the true time.",
            ),
        ]),
];
