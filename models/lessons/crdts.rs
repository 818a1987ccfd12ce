//! Lessons on counters and sets.

use synod_testkit::Lesson;

pub const LESSONS: &[Lesson] = &[
    Lesson::new("counter", "A counter that merges", "counter/state_based")
        .about("Totals cannot be merged, but the sums of each author can: they only grow, so the larger one is newer.")
        .cues(&[
            ("request p0", "p0 adds 1."),
            ("request p1", "Concurrently, p1 adds 4."),
            ("deliver p0 → p1 => changes: [5]", "p1 takes the maximum for each author, and has 5."),
            ("request p0", "p0 subtracts 2. Decrements have their own sum, which also only grows."),
            ("deliver p1 → p0 => changes: [3]", "p0 merges the state of p1, and has 3."),
            (
                "deliver p0 → p1 => changes: [3]",
                "p1 receives the first increment again with this state, but counts it once.",
            ),
        ]),
    Lesson::new("add-wins", "An addition wins over a concurrent removal", "or_set/state_based")
        .about("In an observed-remove set, a removal cancels only the additions that its author has seen.")
        .cues(&[
            ("request p0", "p0 adds a."),
            ("deliver p0 → p1 => true", "p1 learns of that addition."),
            ("request p0 * Remove", "p0 removes a. It keeps no tombstone: its version shows what it has seen."),
            ("request p1", "Concurrently, p1 adds a again, under a new ID."),
            ("deliver p1 → p0 => true", "The removal had not observed that addition, so a is back at p0."),
            ("deliver p0 → p1 => Changed", "p1 learns of the removal, and keeps a."),
        ]),
];
