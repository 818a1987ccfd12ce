//! Lessons on Paxos, the generals and elections.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("paxos-ballot", "Paxos chooses a value", "paxos/two_ballots")
        .about("A ballot has two phases. A later ballot must propose the value that may already be chosen.")
        .cues(&[
            (
                "request p0 * Propose",
                "p0 starts ballot 1.p0, its round 1, for the value 1. Phase 1 asks the acceptors for promises.",
            ),
            (
                "deliver p0 → p2 Prepare",
                "p2 promises to reject lower ballots, and reports that it has accepted nothing.",
            ),
            (
                "deliver p2 → p0 Promise => Accept",
                "With promises from a majority, p0 starts phase 2 with its own value.",
            ),
            (
                "deliver p0 → p2 Accept",
                "A majority has accepted 1. The value is chosen, although no process knows that yet.",
            ),
            ("request p1 * Propose", "p1 starts ballot 1.p1 for the value 2. Its ID makes that ballot the higher one."),
            (
                "deliver p2 → p1 Promise => sends Accept { ballot: 1.p1, value: 1 }",
                "Any two majorities overlap, so p1 learns of the value 1. It must propose that instead of its own.",
            ),
            ("deliver p2 → p1 => indicates * 1", "p1 decides 1."),
            ("deliver p2 → p0 => indicates * 1", "p0 decides the same."),
        ]),
    Lesson::new("dueling-proposers", "Dueling proposers and FLP", "paxos/play")
        .about(
            "Three processes tolerate a crash, and Paxos is always safe. By FLP, such an algorithm must have a run \
             that never decides.",
        )
        .cues(&[
            ("type p0 propose red", "p0 starts a ballot."),
            ("deliver p2 → p0 Promise => Accept", "With the promise of p2, it completes phase 1, and sends Accept."),
            ("type p1 propose blue", "p1 cannot tell whether p0 is slow or has crashed, and starts a higher ballot."),
            ("deliver p1 → p2 Prepare", "Its Prepare reaches p2 first."),
            ("deliver p0 → p2 Accept => ignored", "p2 has promised the higher ballot, so the Accept of p0 fails."),
            ("deliver p2 → p1 Promise => Accept", "Now p1 completes phase 1."),
            ("timeout p0", "p0 times out, and tries a still higher ballot."),
            ("deliver p0 → p2 Prepare", ""),
            ("deliver p1 → p2 Accept => ignored", "So the Accept of p1 fails too."),
            (
                "deliver p2 → p0 Promise => Accept",
                "p0 is back where it was, and this can repeat forever, without any crash. Real systems break the \
                 cycle with a leader or random backoff.",
            ),
        ]),
    Lesson::new("quorums-of-half", "Bug: quorums that do not overlap", "paxos/two_ballots")
        .about(
            "This Paxos accepts half of the processes, rounded down, as a quorum. Two clients get different \
             decisions.",
        )
        .mutant("half_is_a_quorum")
        .cues(&[
            (
                "request p0 * Propose => indicates * 1",
                "One of three counts as a quorum, so p0 decides 1 without hearing from anyone.",
            ),
            (
                "request p1 * Propose => indicates * 2",
                "The quorum of p1 shares no acceptor with that of p0. p1 decides 2.",
            ),
        ])
        .violates("agreement"),
    Lesson::new("multi-paxos", "Multi-Paxos fills a log", "multi_paxos/play")
        .about("A leader runs phase 1 once for all slots. Each command then needs only phase 2.")
        .resize(&[("servers", 3)])
        .cues(&[
            ("timeout p0 * Election", "p0 starts phase 1."),
            ("await => Leader", "A quorum has promised the ballot for every slot, so its owner leads."),
            ("type p0 put x 1", "The leader proposes a command for the first slot, in its ballot 3."),
            ("await Accept * x=1", "An acceptor votes for it."),
            ("await => indicates", "A quorum has voted, so the slot is decided, and the client gets its response."),
            ("type p0 put y 2", "The second slot needs no phase 1."),
            ("type p0 put x 3", "Nor must the third wait for the second."),
            ("await => indicates put x 3", "All three slots are decided, and the leader has applied them in order."),
            ("await Accept * decided: 3", ""),
            ("await Accept * decided: 3", "The leader's next messages tell the others, which apply the same commands."),
        ]),
    Lesson::new("two-generals", "The two generals problem", "two_generals/lost_message_breaks_agreement")
        .about("No number of acknowledgments gives certain agreement over a link that may lose messages.")
        .cues(&[
            ("request p0", "p0 sends a messenger, and proposes to attack."),
            ("deliver p0 → p1", "p1 acknowledges, but cannot know whether its messenger arrives."),
            ("deliver p1 → p0 => indicates", "p0 sends the protocol's last message, and attacks."),
            ("lose p0 → p1", "That message is lost, so p0 attacks alone. Every protocol has a last message."),
        ]),
    Lesson::new("three-generals", "Three generals and a traitor", "oral_messages/single_round_no_relays")
        .about(
            "Without signatures, Byzantine agreement needs more than three times as many generals as traitors. \
             These three try anyway.",
        )
        .mutant("three_generals_relay")
        .cues(&[
            ("corrupt p2", "The lieutenant p2 is a traitor."),
            ("request p0 * Order(1)", "The loyal commander orders an attack."),
            ("deliver p0 → p1", "p1 relays the order, and waits to hear what p2 was told."),
            (
                "lie p2 → p1 * path: [p0], order: 0",
                "p2 claims that the order was to retreat. p1 would see exactly the same if p2 were loyal and the \
                 commander had lied.",
            ),
            (
                "timeout p1 => Obey(0)",
                "With no majority, p1 retreats, and the commander attacks alone. Always trusting the commander \
                 would fail in the other case.",
            ),
        ])
        .violates("validity"),
    Lesson::new("four-generals", "Four generals outvote a traitor", "oral_messages/byzantine_commander")
        .about(
            "With a fourth general, the lieutenants reach Byzantine agreement by relaying their orders and taking \
             the majority.",
        )
        .cues(&[
            ("corrupt p0", "The commander is a traitor."),
            ("lie p0 → p1 * path: [], order: 1", ""),
            ("lie p0 → p2 * path: [], order: 1", "It orders p1 and p2 to attack."),
            ("lie p0 → p3 * path: [], order: 0", "It orders p3 to retreat."),
            ("deliver p1 → p3", "Each lieutenant relays its order to the others."),
            ("deliver p2 → p3", ""),
            ("deliver p2 → p1", ""),
            ("deliver p3 → p1", ""),
            ("deliver p1 → p2", ""),
            ("deliver p3 → p2", "Now each lieutenant knows all three orders: two to attack, and one to retreat."),
            ("timeout p3 => Obey(1)", "When the rounds end, p3 follows that majority instead of its own order."),
            ("timeout p1 => Obey(1)", ""),
            ("timeout p2 => Obey(1)", "The others have the same three orders, so all loyal generals decide alike."),
        ]),
    Lesson::new("split-brain", "Split brain", "bully/slow_network_split_brain")
        .about("The bully election trusts timeouts. On a slow network, it elects two leaders.")
        .cues(&[
            ("tick", "p1 has the highest ID, and has declared itself the leader. Its announcement is delayed."),
            (
                "timeout p0 => Leads(p0)",
                "p0 gets no reply in time, concludes that p1 has crashed, and leads too. A timeout cannot \
                 distinguish a crash from a delay.",
            ),
        ]),
    Lesson::new("ring-election", "An election on a ring", "ring/four_processes")
        .about("One message goes around the ring and collects the live processes. The highest ID among them leads.")
        .cues(&[
            ("stop p3", "The process with the highest ID crashes."),
            (
                "deliver p2 → p2",
                "The failure detector notifies p2, which starts an election and skips the crashed process.",
            ),
            ("deliver p2 → p0 Election", "Each process adds itself, and passes the message on."),
            ("deliver p0 → p1 Election({0, 2})", ""),
            (
                "deliver p1 → p2 Election => Leads(p2)",
                "The message is back at its initiator, with all live processes. The highest is p2.",
            ),
            ("→ p0 => Leads(p2)", "A second round announces the result."),
            ("→ p1 => Leads(p2)", "All live processes follow p2."),
        ]),
];
