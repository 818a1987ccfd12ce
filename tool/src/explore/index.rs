//! The index page, which lists all algorithms.

use super::frame;
use super::searches::{self, Known, Searches};
use super::standing::{self, Standing};
use crate::select::full_name;
use crate::text;
use maud::{Markup, html};
use synod_testkit::{Algorithm, Case, Expectation};

/// The algorithms by family, each with its guarantee and its systems.
pub fn page(algorithms: &[Algorithm], searches: &Searches) -> Markup {
    frame::page(
        "Synod Explorer",
        &html! {
            header { h1 { "Synod Explorer" } }
            main {
                p {
                    "Each algorithm is model-checked in several systems. A system is a few processes, a network and \
                     a fault model, small enough to visit every state. Open a system to step through its states, or \
                     a property to see its shortest counterexample or example."
                }
                p {
                    "Verdicts in italics are " em { "expected" } ": the system declares them, and has not been \
                     checked yet. All other verdicts come from a check in this session. Opening a system checks it, \
                     unless it is marked as slow."
                }
                // The script reveals the box, which does not work without it.
                p role="search" hidden {
                    input id="search" type="search" aria-label="Search algorithms"
                        placeholder="Search algorithms: Raft, RPC, 2PC, total order…";
                    " " small id="matches" role="status" {}
                }
                @for family in algorithms.chunk_by(|one, other| one.family == other.family) {
                    section aria-labelledby=(family[0].family) {
                        h2 id=(family[0].family) { (family[0].family) }
                        @for algorithm in family { (entry(algorithm, searches)) }
                    }
                }
            }
        },
    )
}

fn entry(algorithm: &Algorithm, searches: &Searches) -> Markup {
    let (holds, fails): (Vec<_>, Vec<_>) =
        algorithm.systems.iter().partition(|case| case.expects == Expectation::Verified);
    let names = [&[algorithm.name, algorithm.usual_name(), algorithm.family], &algorithm.aliases()[..]].concat();
    html! {
        details.algorithm id=(algorithm.name) data-names=(names.join(" ")) {
            summary {
                strong { (algorithm.name) } " – " (algorithm.usual_name())
                " " small { (text::counted(algorithm.systems.len() as u64, "system")) }
                span.about { (algorithm.summary) }
            }
            ul.systems { @for case in holds { (system(algorithm, case, searches)) } }
            @if !fails.is_empty() {
                h3 { "What it does not guarantee" }
                ul.systems { @for case in fails { (system(algorithm, case, searches)) } }
            }
        }
    }
}

fn system(algorithm: &Algorithm, case: &Case, searches: &Searches) -> Markup {
    let name = full_name(algorithm, case.name);
    let known = searches.known(&name);
    html! {
        li id=(name) {
            a.name href={ "/" (name) } { (case.name) }
            @if !case.about.is_empty() { " " (case.about) }
            (properties(&name, case, &known))
        }
    }
}

/// The verdict on a system, its properties, and links to the runs that violate them.
fn properties(name: &str, case: &Case, known: &Known) -> Markup {
    let report = known.report.as_deref();
    let all: Vec<_> = searches::properties(&case.system).into_iter().enumerate().collect();
    let of = |place| standing::of_property(case, report, place);
    let violated = all.iter().filter(|(place, _)| of(*place).mark == standing::Mark::Bad && of(*place).has_run);
    let size = case.states().map(|states| text::counted(states, "state"));
    html! {
        details {
            summary {
                (verdict(&standing::of_system(case, known)))
                @if let Some(size) = size { " " small { (size) } }
            }
            (list(name, case, known))
        }
        @for (place, (property, _)) in violated {
            a.violation href={ "/" (name) "?run=" (place) } { "See the counterexample to “" (property) "”" }
        }
    }
}

/// The properties of a system, with links to their runs.
pub fn list(name: &str, case: &Case, known: &Known) -> Markup {
    html! {
        ul.properties {
            @for (place, (property, kind)) in searches::properties(&case.system).into_iter().enumerate() {
                @let standing = standing::of_property(case, known.report.as_deref(), place);
                li {
                    small { (kind) } " " (property) ": "
                    @if standing.has_run {
                        a href={ "/" (name) "?run=" (place) } { (verdict(&standing)) }
                    } @else {
                        (verdict(&standing))
                    }
                }
            }
        }
    }
}

/// A verdict: a sign, and the same in words.
pub fn verdict(standing: &Standing) -> Markup {
    html! {
        span class={ "verdict " (standing.mark.class()) @if !standing.is_found { " expected" } } {
            span aria-hidden="true" { (standing.mark.sign()) } " " (standing.words)
        }
    }
}
