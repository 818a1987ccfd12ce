//! Synod's parts of the index: what it is, and where a visitor can start.

use crate::puzzles::{PUZZLES, page};
use maud::{Markup, html};

/// Says what Synod is, and links to the sections of the index.
pub fn introduction() -> Markup {
    let entrances = [
        ("#lessons", "Lessons", "Watch a run of an algorithm, with a sentence for each important step.".to_string()),
        ("#puzzles", "Puzzles", format!("You are the network. Break {} protocols, one move at a time.", PUZZLES.len())),
        ("#playgrounds", "Playgrounds", "Send requests to a running cluster, then crash and partition it.".to_string()),
        ("#assignments", "Assignments", "Write an algorithm in Rust, and let the model checker grade it.".to_string()),
    ];
    html! {
        (page::assets())
        p.summary {
            "Synod is a Rust library of distributed algorithms, from reliable links and broadcast to Paxos, Raft and \
             Spanner. Each is written once. A model checker tests that code against every order of messages and \
             faults in small systems, applications run it on real nodes, and these pages run it for you."
        }
        nav.cards.entrances aria-label="Where to start" {
            @for (address, title, about) in entrances {
                a href=(address) { strong { (title) } span.about { (about) } }
            }
        }
        p { "To look something up, see all " a href="#algorithms" { "algorithms" } " and "
            a href="#topics" { "textbook topics" } ", or search:" }
    }
}

/// The puzzles and the assignments.
pub fn sections() -> Markup {
    html! {
        section id="puzzles" { h2 { "Puzzles" } (page::cards()) }
        section id="assignments" {
            h2 { "Assignments" }
            p.summary.assignments data-names="assignments homework exercises labs grading" {
                "An assignment is a Rust crate with a problem statement, a skeleton and tests, from perfect links to \
                 Raft. In a checkout of Synod, " code { "cargo run -- assignment" } " lists them, and creates the one \
                 that you name. " code { "cargo test" } " grades your solution, and prints any run in which it fails. "
                code { "docs/learn/assignments.md" } " has the details."
            }
        }
    }
}
