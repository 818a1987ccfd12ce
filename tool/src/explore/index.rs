//! The index, which lists the lessons and all algorithms, and the page of each algorithm, which lists its systems.

use super::layout::{self, Origin};
use super::searches::{self, Known, Searches};
use super::standing::{self, Standing};
use crate::catalog::Course;
use crate::output::program;
use crate::select::{Chosen, full_name, titled};
use crate::{catalog, lessons, text};
use maud::{Markup, PreEscaped, html};
use synod_testkit::{Algorithm, Case, Expectation, Lesson, view};

/// The lessons, what a course adds, and the algorithms by family.
pub fn page(algorithms: &[Algorithm], searches: &Searches) -> Markup {
    let pages = catalog::pages();
    let content = html! {
        @if let Some(pages) = pages { (PreEscaped(pages.sections())) }
        (playgrounds(algorithms))
        section id="algorithms" {
            h2 { "Algorithms" }
            // A program with one algorithm needs no list of them.
            @if let [algorithm] = algorithms {
                (entry(algorithm))
                (systems(algorithm, searches))
            } @else {
                @for family in algorithms.chunk_by(|one, other| one.family == other.family) {
                    section {
                        @if !family[0].family.is_empty() { h3 id=(family[0].family) { (family[0].family) } }
                        @for algorithm in family { (entry(algorithm)) }
                    }
                }
            }
        }
        @if let Some(course) = catalog::get().course { (topics(&course)) }
    };
    let introduction = PreEscaped(pages.map(|pages| pages.introduction()).unwrap_or_default());
    index(Origin::Server, &introduction, &Vec::from_iter(catalog::get().lessons), &content)
}

/// The page of an algorithm, with its systems and their verdicts.
pub fn of_algorithm(algorithm: &Algorithm, searches: &Searches) -> Markup {
    let content = html! {
        main.text {
            nav { a href="/algorithms" { "Index" } }
            h1 { (algorithm.usual_name()) }
            p { (algorithm.summary) }
            (systems(algorithm, searches))
        }
    };
    layout::page(Origin::Server, &format!("{} – Synod Explorer", algorithm.name), &content)
}

fn playgrounds(algorithms: &[Algorithm]) -> Markup {
    html! {
        section id="playgrounds" hidden[catalog::get().course.is_none()] {
            h2 { "Playgrounds" }
            div.cards.small {
                @for it in algorithms.iter().filter(|it| it.systems.iter().any(is_playground)) {
                    a.playground href={ "/" (it.name) } data-names={ "playground " (it.usual_name()) } {
                        strong { (it.usual_name()) }
                    }
                }
            }
        }
    }
}

fn is_playground(case: &Case) -> bool {
    view::playground(&case.system).is_some()
}

fn topics(course: &Course) -> Markup {
    html! {
        section id="topics" {
            h2 { "Textbook topics" }
            @for (topic, links) in (course.topics)() {
                p.topic data-names=(topic) {
                    (topic)
                    @for (text, address) in links {
                        " · " @if let Some(address) = address { a href=(address) { (text) } } @else { code { (text) } }
                    }
                }
            }
        }
    }
}

/// The index of a static site.
pub fn exported(lessons: &[&Lesson], counterexamples: &[Chosen<'_>]) -> Markup {
    let content = html! {
        section hidden[counterexamples.is_empty()] {
            h2 { "Counterexamples" }
            div.cards {
                @for it in counterexamples {
                    a.counterexample href={ (it.name()) ".html" } data-names={ (it.name()) " " (it.case.about) } {
                        strong { (it.title()) } span.about { (it.case.about) }
                    }
                }
            }
        }
    };
    index(Origin::File, &html! {}, lessons, &content)
}

fn index(origin: Origin, introduction: &Markup, lessons: &[&Lesson], content: &Markup) -> Markup {
    let content = html! {
        main.text {
            h1 { "Synod Explorer" }
            (introduction)
            p role="search" {
                input id="search" type="search" aria-label="Search" placeholder="Search by name or topic";
                " " small id="matches" role="status" {}
            }
            section id="lessons" hidden[lessons.is_empty()] {
                h2 { "Lessons" }
                @for (index, lessons) in lessons.chunk_by(|one, next| one.chapter == next.chapter).enumerate() {
                    section {
                        @if !lessons[0].chapter.is_empty() { h3 { (index + 1) ". " (lessons[0].chapter) } }
                        div.cards { @for lesson in lessons { (card(origin, lesson)) } }
                    }
                }
            }
            (content)
        }
    };
    layout::page(origin, "Synod Explorer", &content)
}

fn card(origin: Origin, lesson: &Lesson) -> Markup {
    let Lesson { name, title, system, about, .. } = *lesson;
    let address = if origin == Origin::File { format!("lessons/{name}.html") } else { format!("/lessons/{name}") };
    html! {
        a.lesson href=(address) data-names=([name, title, system, about].join(" ")) data-system=(system) {
            @if origin == Origin::Server { img src={ "/.thumbnails/" (name) ".svg" } alt="" loading="lazy"; }
            strong { (title) } span.about { (about) }
            @if lessons::needs_build(lesson) { small { "Needs " code { (program()) " explore --mutants" } } }
        }
    }
}

fn entry(algorithm: &Algorithm) -> Markup {
    let count = algorithm.systems.iter().filter(|case| !is_playground(case)).count();
    let mut names = [&[algorithm.name, algorithm.usual_name(), algorithm.family], &algorithm.aliases()[..]].concat();
    let is_shown = |systems: &[&str]| systems.iter().any(|it| it.starts_with(&full_name(algorithm, "")));
    names.extend(catalog::get().topics.iter().filter(|(_, systems)| is_shown(systems)).map(|(topic, _)| *topic));
    html! {
        div.algorithm id=(algorithm.name) data-names=(names.join(" ")) data-family=(algorithm.family) {
            a.name href={ "/algorithms/" (algorithm.name) } { (algorithm.name) }
            @if algorithm.usual_name() != algorithm.name { " – " (algorithm.usual_name()) }
            " " small { (text::counted(count as u64, "system")) }
            span.about { (algorithm.summary) }
        }
    }
}

fn systems(algorithm: &Algorithm, searches: &Searches) -> Markup {
    let (holds, fails): (Vec<_>, Vec<_>) = algorithm
        .systems
        .iter()
        .filter(|case| !is_playground(case))
        .partition(|case| case.expects == Expectation::Verified);
    html! {
        p { a href={ "/" (algorithm.name) } { "Play with " (algorithm.usual_name()) } }
        p.introduction {
            "The algorithm is model-checked in the systems below. Each has a few processes, a network and a fault \
             model. Verdicts in italics are " em { "expected" } ", and not checked yet. Opening a system checks it, \
             unless it is large."
        }
        ul.systems { @for case in holds { (system(algorithm, case, searches)) } }
        @if !fails.is_empty() {
            h2 { "What it does not guarantee" }
            ul.systems { @for case in fails { (system(algorithm, case, searches)) } }
        }
    }
}

fn system(algorithm: &Algorithm, case: &Case, searches: &Searches) -> Markup {
    let name = full_name(algorithm, case.name);
    let known = searches.known(&titled(name.clone(), &case.system));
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
fn list(name: &str, case: &Case, known: &Known) -> Markup {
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
fn verdict(standing: &Standing) -> Markup {
    html! {
        span class={ "verdict " (standing.mark.class()) @if !standing.is_found { " expected" } } {
            span aria-hidden="true" { (standing.mark.sign()) } " " (standing.words)
        }
    }
}
