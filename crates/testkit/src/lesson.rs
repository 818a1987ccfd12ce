//! Lessons: narrated runs of a system.

use crate::run::{Move, Run};
use stateright::Model;
use std::collections::{HashSet, VecDeque};
use synod::system::cursor::Cursor;
use synod::system::{AnyStep, AnySystem, TraceStep};

/// The maximum number of states in the search for one cue.
const STATES_MAX: usize = 20_000;

/// The maximum number of events that an `await` waits for.
const EVENTS_MAX: usize = 1_000;

/// The kinds of steps that may be taken between two cues. A fault must have a cue.
const ORDINARY: [&str; 5] = ["deliver", "request", "timeout", "choose", "tick"];

/// A narrated run of a system, which the Explorer lists and `trace lessons/NAME` prints.
///
/// ```
/// use synod_testkit::Lesson;
///
/// const LESSON: Lesson = Lesson::new("relay", "A receiver relays a message", "flood/three")
///     .about("Eager broadcast survives the crash of its sender.")
///     .cues(&[
///         ("deliver p0 → p1 => sends * to p2", "p1 passes the message on."),
///         ("stop p0", "The sender crashes."),
///         ("deliver p1 → p2 => indicates Deliver", "p2 still delivers the message."),
///     ]);
/// ```
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Lesson {
    /// The name in URLs and on the command line. It may contain ASCII letters, digits, `_`, `-` and `.`.
    pub name: &'static str,
    /// The heading.
    pub title: &'static str,
    /// The system, as `NAME/SYSTEM`.
    pub system: &'static str,
    /// The mutant of that system that the lesson runs, if any.
    pub mutant: Option<&'static str>,
    /// The introduction, which the Explorer's search covers too.
    pub about: &'static str,
    /// The heading under which the index lists the lesson. It may be empty.
    pub chapter: &'static str,
    /// The text and the URL of each link on the lesson's page.
    pub links: &'static [(&'static str, &'static str)],
    sizes: &'static [(&'static str, usize)],
    cues: &'static [(&'static str, &'static str)],
    violates: Option<&'static str>,
}

impl Lesson {
    /// Creates a lesson without steps.
    pub const fn new(name: &'static str, title: &'static str, system: &'static str) -> Self {
        Lesson {
            name,
            title,
            system,
            mutant: None,
            about: "",
            chapter: "",
            links: &[],
            sizes: &[],
            cues: &[],
            violates: None,
        }
    }

    /// Sets the introduction.
    pub const fn about(self, about: &'static str) -> Self {
        Lesson { about, ..self }
    }

    /// Sets the chapter. The lessons of a chapter must be adjacent.
    pub const fn chapter(self, chapter: &'static str) -> Self {
        Lesson { chapter, ..self }
    }

    /// Sets the links, such as to the handler and the specification, each as its text and its URL.
    pub const fn links(self, links: &'static [(&'static str, &'static str)]) -> Self {
        Lesson { links, ..self }
    }

    /// Sets parameters of a [resizable](AnySystem::resizable) system.
    pub const fn resize(self, sizes: &'static [(&'static str, usize)]) -> Self {
        Lesson { sizes, ..self }
    }

    /// Runs a mutant of the system. The run may continue past the mutant's first violation.
    pub const fn mutant(self, name: &'static str) -> Self {
        Lesson { mutant: Some(name), ..self }
    }

    /// Sets the important steps, each as a pattern and its narration, which may be empty.
    ///
    /// A pattern is `STEP` or `STEP => EFFECTS`. It matches a part of the text that `trace --json` prints for a step:
    /// its kind and sentence, and the kind and description of each effect. `*` matches any text. The lesson reaches
    /// each cue by the fewest steps that are not faults. `await PATTERN` instead lets simulated time pass until a step
    /// matches.
    pub const fn cues(self, cues: &'static [(&'static str, &'static str)]) -> Self {
        Lesson { cues, ..self }
    }

    /// Requires that the last state violates this `always` or `finally` property.
    pub const fn violates(self, property: &'static str) -> Self {
        Lesson { violates: Some(property), ..self }
    }

    /// Returns the run, and the narration of each of its states. This is not a stable interface.
    #[doc(hidden)]
    pub fn run(&self, system: &AnySystem) -> Result<(Run, Vec<&'static str>), String> {
        let system = &system.resize(self.sizes).map_err(|why| why.to_string())?;
        let (mut run, mut narration) = (Run::new(system)?, vec![self.about]);
        for (number, (pattern, text)) in (1..).zip(self.cues) {
            let missing = || format!("no step within {STATES_MAX} states matches cue {number}, {pattern:?}");
            let typed = pattern.strip_prefix("type p").and_then(|rest| rest.split_once(' '));
            match (typed, pattern.strip_prefix("await ")) {
                (Some((id, line)), _) => run.make(Move::Type(id.parse().map_err(|_| missing())?, line.to_string()))?,
                (_, Some(pattern)) => run = play_until(run, pattern).ok_or_else(missing)?,
                _ => run = reach(&run, pattern).ok_or_else(missing)?,
            }
            narration.resize(run.path.len() - 1, "");
            narration.push(text);
        }
        let mut verdicts = system.properties().into_iter().zip(run.last().cursor.verdicts());
        match self.violates {
            Some(property) if !verdicts.any(|((name, _), it)| name == property && it.starts_with("VIOLATED")) => {
                Err(format!("its last state does not violate {property:?}"))
            }
            _ => Ok((run, narration)),
        }
    }
}

/// Returns a shortest extension of a run whose last step matches `pattern`.
fn reach(run: &Run, pattern: &str) -> Option<Run> {
    let (sentence, effects) = pattern.split_once("=>").unwrap_or((pattern, ""));
    let cursor = &run.last().cursor;
    let mut queue = VecDeque::from([(cursor.state(), Vec::new())]);
    let (mut seen, mut tried) = (HashSet::new(), run.clone());
    while let Some((state, path)) = queue.pop_front().filter(|_| seen.len() < STATES_MAX) {
        let mut steps = Vec::new();
        cursor.system().actions(&state, &mut steps);
        for (index, step) in steps.into_iter().enumerate() {
            let (path, (text, is_ordinary)) = ([&path[..], &[index]].concat(), describe(cursor, &step));
            if matches(sentence, &text) && (step.death().is_none() || sentence.contains("crashes")) {
                tried = tried.with_moves(&[run.moves(), Move::choices(&path)].concat()).ok()?;
                if has_effects(tried.last().trace()?, effects) {
                    return Some(tried);
                }
            }
            let next = is_ordinary.then(|| cursor.system().next_state(&state, step)).flatten();
            queue.extend(next.filter(|next| seen.insert(next.clone())).map(|next| (next, path)));
        }
    }
    None
}

/// Extends a run by its scheduled events, up to the first that matches `pattern`.
fn play_until(mut run: Run, pattern: &str) -> Option<Run> {
    let (sentence, effects) = pattern.split_once("=>").unwrap_or((pattern, ""));
    for _ in 0..EVENTS_MAX {
        run.make(Move::Next).ok()?;
        let step = run.last().trace()?;
        if matches(sentence, &format!("{} {}", step.kind, step.text)) && has_effects(step, effects) {
            return Some(run);
        }
    }
    None
}

fn has_effects(step: &TraceStep, pattern: &str) -> bool {
    matches(pattern, &step.effects().iter().fold(String::new(), |all, (kind, text)| format!("{all} {kind} {text}")))
}

/// Returns the text that a pattern is matched against, and whether the step needs no cue.
fn describe(cursor: &Cursor, step: &AnyStep) -> (String, bool) {
    let text = cursor.describe(step);
    (format!("{} {}", text.kind, text.sentence), ORDINARY.contains(&text.kind) && step.death().is_none())
}

fn matches(pattern: &str, text: &str) -> bool {
    let [pattern, text] = [pattern, text].map(|text| text.replace("  ", " "));
    pattern.split('*').try_fold(text.as_str(), |rest, piece| Some(rest.split_once(piece.trim())?.1)).is_some()
}
