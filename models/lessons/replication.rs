//! Lessons on registers, CRDTs, Dynamo, GFS and MapReduce.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("new-old-inversion", "The new-old inversion", "abd/new_old_inversion")
        .about("Without ABD's write-back, quorum reads are not linearizable: a later read can return an older value.")
        .cues(&[
            (
                "request p0 * Write",
                "p0 starts a write, with timestamp 1.p0. So far, only its own replica has the value.",
            ),
            ("request p1 * Read", "p1 starts a read."),
            ("deliver p0 → p1 Answer => indicates * Some(1)", "Its quorum includes p0, so it returns the new value."),
            ("request p2 * Read", "After that read has finished, p2 starts another."),
            (
                "deliver p1 → p2 Answer => indicates * None",
                "Its quorum is p1 and p2, which the write has not reached. It returns the old value.",
            ),
        ])
        .violates("atomicity"),
    Lesson::new("abd-write-back", "ABD writes back", "abd/two_readers")
        .about(
            "Read repair makes a quorum register linearizable: a read stores its value on a majority before it \
             returns.",
        )
        .cues(&[
            ("request p0 * Write", "p0 starts a write, whose messages are slow."),
            ("request p1 * Read", "p1 starts a read."),
            (
                "deliver p0 → p1 Answer => sends Store * indicates * Some(1)",
                "Only p0 has the new value, so p1 writes it back. With its own replica, a majority stores it, and \
                 the read returns.",
            ),
            ("request p2 * Read", "p2 starts a read, with the quorum that caused the new-old inversion."),
            (
                "deliver p1 → p2 Answer => indicates * Some(1)",
                "Every quorum now includes a replica with the new value, so this read returns it too.",
            ),
        ]),
    Lesson::new("cap-consistency", "CAP: consistent, but unavailable", "abd/cap_minority_unavailable")
        .about("During a partition, a linearizable register cannot serve the minority.")
        .cues(&[
            ("cut", "The network separates p2 from the others."),
            ("deliver p1 → p0 Stored => indicates", "The majority completes a write."),
            (
                "request p2 * Read",
                "p2 cannot reach a quorum, so its read waits as long as the partition lasts. Its own replica is \
                 stale.",
            ),
        ])
        .violates("termination"),
    Lesson::new("cap-availability", "CAP: available, but stale", "read_one/cap_partition_stale_read")
        .about("During a partition, a register that serves both sides cannot be linearizable.")
        .cues(&[
            ("cut", "The network separates p2 from the others."),
            ("timeout p0 * p2", "The writer suspects p2, and stops waiting for it."),
            ("deliver p1 → p0 Stored => indicates", "The write completes without p2."),
            (
                "request p2 * Read => indicates * None",
                "p2 responds from its own replica, and misses the completed write.",
            ),
        ]),
    Lesson::new("lazy-release", "Lazy release consistency", "lazy_release/pointer_through_two_locks")
        .about("Writes travel only with locks, but a lock brings along every write that its last holder had seen.")
        .cues(&[
            ("request p0 * Write * 7", "Under lock 0, p0 writes a 7 to word 0."),
            (
                "request p0 * Release(1)",
                "Under lock 1, it has stored a pointer to that word in word 1. Neither release sends anything.",
            ),
            (
                "request p1 * Read => indicates * Some(1)",
                "p1 has acquired lock 1, and with it the writes of p0. It reads the pointer, to copy it under lock \
                 2.",
            ),
            ("request p2 * Read => indicates * Some(1)", "p2 has acquired only lock 2, and reads the copy."),
            (
                "request p2 * Read => indicates * 7",
                "It follows the pointer and reads the 7, although it never shared a lock with p0.",
            ),
        ]),
    Lesson::new("last-writer-wins", "The last writer wins, and a write is lost", "last_writer/concurrent_write_lost")
        .about("An LWW map achieves eventual consistency by discarding all but one of the concurrent writes.")
        .cues(&[
            ("request p0 => Edited", "p0 writes 'a' to the key x, and acknowledges at once."),
            ("request p1 => Edited", "Concurrently, p1 writes 'b' to the same key."),
            ("deliver p0 → p1 => changes: []", "The timestamps tie, and the higher ID wins. p1 discards 'a'."),
            (
                "deliver p1 → p0 => 'a' * → * 'b'",
                "The replicas agree on 'b'. The acknowledged 'a' is gone, although the writer of 'b' never saw it.",
            ),
        ]),
    Lesson::new("text-crdt", "Concurrent typing in a text CRDT", "text/interleaving_anomaly")
        .about("Each character has a permanent position, so replicas converge in any order of delivery.")
        .cues(&[
            ("request p0 * \"b\"", "p0 has typed \"ab\"."),
            ("request p1 * \"x\"", "Concurrently, p1 types \"x\" at the start of its empty text."),
            ("deliver p1 → p0 => index: 1", "p0 sorts \"x\" in by its position, which falls between \"a\" and \"b\"."),
            (
                "deliver p0 → p1 => VectorClock([2, 1])",
                "Both replicas show \"axb\". Convergence does not prevent interleaving.",
            ),
        ]),
    Lesson::new("dynamo-siblings", "Dynamo's shopping cart", "dynamo/play")
        .about("Concurrent writes become siblings. Merging carts by union loses no addition, but can undo a removal.")
        .resize(&[("nodes", 3)])
        .cues(&[
            (
                "type p0 add cart milk",
                "A customer adds milk. Every change reads the cart, and then writes it with the version that it \
                 read.",
            ),
            ("await => indicates", ""),
            ("await Stored", "All three replicas have the cart."),
            ("type p0 remove cart milk", "The customer removes the milk at p0."),
            (
                "type p1 add cart eggs",
                "Concurrently, another device adds eggs at p1, to the cart that still has the milk.",
            ),
            (
                "await Store( => siblings * added",
                "Neither write has seen the other, so a replica keeps both as siblings.",
            ),
            ("await => indicates", ""),
            ("await => indicates", ""),
            ("type p2 add cart tea", "The next change reads both siblings, and merges them by union."),
            ("await => indicates", "The merged cart replaces both siblings."),
            ("type p2 get cart", ""),
            ("await => indicates * eggs, milk, tea", "No addition is lost, but the milk is back."),
        ]),
    Lesson::new("hinted-handoff", "Hinted handoff", "dynamo/play")
        .about("With N = 3 and W = 2, Dynamo's sloppy quorum accepts a write while two of its replicas are down.")
        .cues(&[
            ("crash p3", ""),
            ("crash p2", "The replicas of x are p3, p0 and p2, in ring order. Two of them crash."),
            ("type p0 put x 1", "A client writes x at p0, which needs a second node."),
            (
                "await timeout p0 * Request => sends * p1",
                "The replicas do not respond, so p0 turns to the next node on the ring.",
            ),
            ("await → p1 Store => hints", "p1 is not a replica. It keeps the write as a hint for p3."),
            ("await => indicates * ok", "Two nodes store the write, so it succeeds."),
            ("recover p3", "p3 restarts without the write."),
            ("timeout p1 * Gossip => to p3", ""),
            ("deliver p1 → p3 Gossip", ""),
            ("deliver p3 → p1 Alive => sends Handoff", "The periodic gossip shows p1 that p3 is back."),
            ("deliver p1 → p3 Handoff => storage.data", "p1 hands the write off to it."),
            ("deliver p3 → p1 HandedOff => hints * removed", "p3 has acknowledged the write, so p1 deletes its hint."),
        ]),
    Lesson::new("gfs-duplicate-append", "A duplicate append in GFS", "gfs/retry_duplicates_record")
        .about(
            "Record append is at-least-once. After a failure, replicas differ, and readers must skip duplicates and \
             padding.",
        )
        .cues(&[
            ("request p1 * Fail", "The next disk write of p1 will fail."),
            ("request p3 * Append", "The client asks the master where to append."),
            ("deliver p0 → p3 * Reply", "The master has created a chunk, and granted p2 a lease as its primary."),
            (
                "deliver p3 → p2 * Write",
                "The primary chooses an offset, writes the record there, and forwards the mutation.",
            ),
            ("deliver p2 → p1 * Apply", "The write fails on the secondary."),
            ("deliver p2 → p3 * Written", "The client gets an error, and retries. The primary's write is not undone."),
            ("deliver p0 → p3 * Reply", "The master has raised the chunk's version."),
            ("deliver p3 → p2 * Write => cells[1]: added", "The primary appends the record again, at a new offset."),
            ("deliver p2 → p1 * Apply => cells * None", "The secondary must use the same offset, so it pads the gap."),
            (
                "deliver p2 → p3 * Written => indicates",
                "The append succeeds. Only the returned offset is the same on every replica.",
            ),
        ]),
    Lesson::new("backup-tasks", "MapReduce works around a straggler", "map_reduce/straggler")
        .about("The coordinator starts a backup of a slow task, and uses whichever attempt finishes first.")
        .cues(&[
            ("deliver p1 → p0", "Workers report that they are idle."),
            ("deliver p2 → p0", ""),
            ("deliver p0 → p1 * Assign * Map", "p1 gets a map task, and never finishes it."),
            ("timeout p0 => straggling: false → true", "The coordinator notices that the task is slow."),
            ("deliver p0 → p2 * Assign * Map, index: 0", "p2 runs a backup of the same task."),
            ("deliver p0 → p2 * Assign * Reduce", "All map outputs exist, so the reduce phase starts."),
            ("deliver p2 → p0 => indicates Ended(Ok", "The job finishes without p1."),
        ]),
    Lesson::new("primary-backup", "Primary-backup replication", "primary_backup/one_of_two_members_crashes")
        .about("The primary orders the writes, and acknowledges one only when its backup has it.")
        .cues(&[
            ("request p2 * Write", "A client sends a write to the primary."),
            ("deliver p2 → p0 * Apply", "The primary applies and forwards it, but does not respond yet."),
            ("deliver p0 → p1 * Apply", "The backup applies it too."),
            ("deliver p0 → p2 => indicates Written", "Only now is the write acknowledged."),
            ("stop p0", "The primary crashes."),
            (
                "deliver * → p1 * News",
                "The backup becomes the primary of a new view. That must be decided reliably, or two primaries \
                 could serve at once.",
            ),
            ("→ p2 => indicates Value * Some(1)", "The client reads its write from the new primary."),
        ]),
    Lesson::new("chain-replication", "Chain replication", "chain/two_of_three_members_crash")
        .about(
            "Writes enter at the head and flow down the chain. The tail serves all reads, so they see only what \
             every replica has.",
        )
        .cues(&[
            ("request p0 * Write", "The head applies a write, and passes it on."),
            ("deliver p0 → p1 * Apply", "Two of three replicas have it."),
            ("request p3 * Read", "A client sends a read to the tail."),
            (
                "deliver p2 → p3 => indicates * None",
                "It returns the old value. That is linearizable, because the write is not acknowledged yet.",
            ),
            ("deliver p1 → p2 * Apply", "The write takes effect when it reaches the tail."),
            ("deliver p2 → p0 => indicates Written", "The tail acknowledges it."),
            ("deliver p2 → p3 => indicates * Some(1)", "Every later read returns the new value."),
        ]),
    Lesson::new("consistent-hashing", "Consistent hashing", "dynamo/play")
        .about(
            "Nodes and keys have positions on a ring, and a key belongs to the next node clockwise. Here each key \
             has one replica.",
        )
        .resize(&[("nodes", 3), ("replicas", 1)])
        .cues(&[
            ("type p0 put a 1", "The hash of a lies between p1 and p0, so p0 stores it."),
            ("type p0 put x 1", "So does that of x."),
            ("type p1 put b 1", "The key b belongs to p1."),
            ("type p2 put y 1", "The key y belongs to p2."),
            ("type p0 join", "A fourth node joins, and its position falls between x and a."),
            (
                "await → p3 => storage.data",
                "Gossip has spread the news, and p3 copies the keys between its predecessor and itself: only x.",
            ),
            (
                "await → p0 => storage.data * removed",
                "p0 deletes its copy. No other key moves, whereas hashing modulo the number of nodes would move \
                 most.",
            ),
        ]),
];
