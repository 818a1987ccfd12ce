//! The page of a state: the run that leads to it, its components, and the enabled steps.

use super::change::{self, Before};
use super::searches::{Known, Run, properties};
use super::standing;
use super::state::{self, Process, State};
use super::value::Value;
use super::walk::{self, Walk};
use super::{frame, index};
use crate::text;
use maud::{Markup, PreEscaped, html};
use synod::check::Verdict;
use synod::stateright::{Expectation, Model};
use synod::system::{Kind, Mark, Trace, svg};
use synod_testkit::Case;

/// A state in a run of a system, and what is known of the system.
pub struct Scene<'a> {
    /// The full name of the system: NAME/SYSTEM.
    pub name: &'a str,
    /// The system.
    pub case: &'a Case,
    /// The results of searches of the system.
    pub known: &'a Known,
    /// The run.
    pub walk: &'a Walk,
    /// The number of steps of the run after which the state is shown.
    pub at: usize,
    /// The property whose run was asked for, while there is none.
    pub wanted: Option<usize>,
}

impl Scene<'_> {
    /// The page.
    pub fn page(&self) -> Markup {
        let system = &self.case.system;
        let here = self.walk.until(self.at);
        let trace = system.trace(&here.steps);
        let content = html! {
            header {
                nav { a href={ "/algorithms#" (self.name) } { "All algorithms" } }
                h1 { a href={ "/" (self.name) } { (self.name) } }
                @if !self.case.about.is_empty() { p { (self.case.about) } }
            }
            main {
                (self.verdicts())
                div.walk {
                    section.run aria-labelledby="run" { (self.run()) }
                    section.state aria-labelledby="state" { (self.state(&trace)) }
                    section.next aria-labelledby="next" { (self.next(&here)) }
                    section.diagram aria-labelledby="diagram" {
                        h2 id="diagram" { "Sequence diagram" }
                        div.wide tabindex="0" role="group" aria-labelledby="diagram" { (PreEscaped(svg(&trace))) }
                    }
                }
            }
        };
        frame::page(&format!("{}, {} – Synod Explorer", self.name, after(self.at)), &content)
    }

    /// The verdict on the system, the progress of its search, and the buttons that start and stop it.
    fn verdicts(&self) -> Markup {
        let Known { report, refused, search, .. } = self.known;
        let trouble = self.wanted.and_then(|wanted| self.known.runs.get(&wanted)?.as_ref().err());
        html! {
            section aria-label="Verdict" {
                @if let Some(search) = search {
                    form method="post" action={ "/" (self.name) "/stop" } {
                        span id="progress" { (self.progress(search.progress.states(), search.progress.depth())) }
                        " " button { "Stop" }
                    }
                } @else if let Some(why) = refused {
                    p role="status" { "This system cannot be checked: " (why) }
                } @else {
                    (self.verdict())
                }
                @if let Some(why) = trouble { p role="status" { "No run to show: " (why) } }
                details open[self.at == 0] {
                    summary { (text::counted(properties(&self.case.system).len() as u64, "property")) }
                    (index::list(self.name, self.case, self.known))
                    @if report.as_ref().is_some_and(|report| report.verdict == Verdict::Violated) {
                        p { "A check stops at the first violation, so other properties may be undecided." }
                    }
                    p { "Assuming " (self.case.system.assumptions().join("; ")) }
                }
            }
        }
    }

    fn verdict(&self) -> Markup {
        let report = self.known.report.as_deref();
        let verdict = index::verdict(&standing::of_system(self.case, self.known));
        html! {
            @match report {
                Some(report) => p role="status" {
                    (verdict) " " small {
                        (text::counted(report.unique, "state")) " checked in "
                        (format!("{:.2} s", report.time.as_secs_f64()))
                    }
                },
                None => p { (verdict) " " small { "not checked yet" } },
            }
            @if report.is_none_or(|report| report.limit.is_some()) {
                form method="post" action={ "/" (self.name) "/search" } {
                    button { "Run the model checker" }
                    " " small { (self.cost()) }
                }
            }
        }
    }

    fn cost(&self) -> String {
        match self.case.states() {
            Some(states) => format!("{}; this takes more than a few seconds", text::counted(states, "state")),
            None => "too many states to finish: it runs until you stop it or it reaches the memory limit".to_string(),
        }
    }

    fn progress(&self, states: u64, depth: usize) -> String {
        let all = self.case.states().map_or(String::new(), |all| format!(" of {}", text::grouped(all)));
        format!("Checking: {}{all} states, {} deep", text::grouped(states), text::steps(depth))
    }

    /// The steps of the run, each with a link to the state after it.
    fn run(&self) -> Markup {
        let all = self.case.system.trace(&self.walk.steps);
        let found = self.known.runs.iter().filter_map(|(place, run)| Some((*place, run.as_ref().ok()?)));
        let shown: Vec<(usize, &Run)> = found.filter(|(_, run)| run.places == self.walk.places).collect();
        html! {
            h2 id="run" { "Run" }
            @for (place, run) in shown { (self.what_it_shows(place, run)) }
            ol.steps {
                li { (self.link_to(0, "the initial state")) }
                @for step in &all.steps {
                    li {
                        (self.link_to(step.number, &format!("{}: {}", step.kind, step.text)))
                        @for mark in &step.marks {
                            @if let Mark::Indication(told) = mark { div.told { "⇒ indicates " code { (told) } } }
                        }
                    }
                }
            }
            @if !self.walk.steps.is_empty() {
                p.keys {
                    @if self.at > 0 { a rel="prev" href=(self.address(self.at - 1)) { "← previous" } }
                    " "
                    @if self.at < self.walk.steps.len() { a rel="next" href=(self.address(self.at + 1)) { "next →" } }
                }
            }
        }
    }

    fn what_it_shows(&self, place: usize, run: &Run) -> Markup {
        let (name, kind) = properties(&self.case.system)[place];
        let does = if kind == Kind::Sometimes { "reaches" } else { "violates" };
        html! {
            p.banner {
                "A shortest run that " (does) " “" (name) "”"
                @if let Some(continuation) = &run.continuation { ", " (continuation) }
                "."
            }
        }
    }

    fn link_to(&self, at: usize, words: &str) -> Markup {
        html! { a href=(self.address(at)) aria-current=[(at == self.at).then_some("step")] { (words) } }
    }

    /// The address of a state of this run.
    fn address(&self, at: usize) -> String {
        let whole = address(self.name, &self.walk.places);
        if at == self.walk.steps.len() { format!("{whole}#state") } else { format!("{whole}?at={at}#state") }
    }

    fn state(&self, trace: &Trace) -> Markup {
        let now = State::of(&trace.state);
        let before = self.at.checked_sub(1).map(|before| State::of(&format!("{:?}", self.walk.states[before])));
        let part = |part: fn(&State) -> &Option<String>| (part(&now).clone(), before.as_ref().map(part));
        let others = [("History", part(|state| &state.history)), ("Faults", part(|state| &state.faults))];
        html! {
            h2 id="state" { "State " (after(self.at)) }
            (self.here())
            div.processes {
                @for (id, process) in now.processes.iter().enumerate() {
                    (card(id, process, before.as_ref().map(|before| &before.processes[id])))
                }
            }
            h3 { "Messages in flight" }
            @if trace.in_flight.is_empty() { p { "None." } }
            ul.messages {
                @for message in &trace.in_flight {
                    li {
                        "p" (message.from) " → p" (message.to) " "
                        @if self.at > 0 && message.sent_in == self.at {
                            mark { code { (message.message) } } " " small { "new" }
                        } @else {
                            code { (message.message) }
                        }
                    }
                }
            }
            @for (name, (now, before)) in others {
                @if let Some(now) = now {
                    h3 { (name) }
                    (compared(&now, before.map(|before| before.as_deref())))
                }
            }
        }
    }

    /// The properties that this state violates or reaches.
    fn here(&self) -> Markup {
        let (system, state) = (&self.case.system, &self.walk.states[self.at]);
        html! {
            @for property in Model::properties(system) {
                @match (property.expectation, (property.condition)(system, state)) {
                    (Expectation::Always, false) => p.here.bad { "✗ violated here: " (property.name) },
                    (Expectation::Sometimes, true) => p.here.good { "✓ reached here: " (property.name) },
                    _ => {}
                }
            }
        }
    }

    fn next(&self, here: &Walk) -> Markup {
        let system = &self.case.system;
        let steps = walk::possible(system, here.last());
        let taken = self.walk.places.get(self.at + 1);
        html! {
            h2 id="next" { "Next steps" }
            @if steps.is_empty() { p { "No step is enabled." } }
            ul.steps {
                @for (place, step) in steps.iter().enumerate() {
                    @let is_taken = taken == Some(&place);
                    @let places = [&here.places[..], &[place]].concat();
                    @let branch = format!("{}#state", address(self.name, &places));
                    @let address = if is_taken { self.address(self.at + 1) } else { branch };
                    li {
                        a href=(address) { (state::step(&system.format_action(step))) }
                        @if is_taken { " " small { "in this run" } }
                    }
                }
            }
        }
    }
}

/// The address of the state at the end of the run with these places.
pub fn address(name: &str, places: &[usize]) -> String {
    places.iter().fold(format!("/{name}"), |address, place| format!("{address}/{place}"))
}

fn after(steps: usize) -> String {
    if steps == 0 { "at the start".to_string() } else { format!("after {}", text::steps(steps)) }
}

/// A process, compared with its state before the last step.
fn card(id: usize, now: &Process, before: Option<&Process>) -> Markup {
    let is_changed = before.is_some_and(|before| before != now);
    let gone = before.into_iter().flat_map(|before| &before.parts).filter(|(name, _)| now.part(name).is_none());
    html! {
        article.changed[is_changed] {
            h3 {
                "p" (id) " "
                @match before.filter(|before| before.standing != now.standing) {
                    Some(before) => { mark { (now.standing) } " " small { "was " (before.standing) } },
                    None => { (now.standing) @if is_changed { " " small { "changed" } } },
                }
            }
            @for (name, text) in &now.parts {
                @if *name != "state" { h4 { (name) } }
                (compared(text, before.map(|before| before.part(name))))
            }
            @for (name, _) in gone { p { del { (name) } " " small { "removed" } } }
        }
    }
}

/// A value as fields. `before` is the value before the last step, if there was a step and a value.
fn compared(now: &str, before: Option<Option<&str>>) -> Markup {
    let was = before.flatten().map(Value::of);
    let before = match (&before, &was) {
        (None, _) => Before::Nothing,
        (Some(_), None) => Before::Absent,
        (Some(_), Some(was)) => Before::Was(was),
    };
    html! { div.value { (change::fields(&Value::of(now), before)) } }
}
