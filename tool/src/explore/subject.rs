//! What a page shows: a system at some size, or a lesson.

use super::page::{Live, Page};
use super::status::Status;
use crate::exit::Refusal;
use crate::select::{self, Chosen};
use crate::{catalog, lessons, resize};
use maud::Markup;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use synod::system::AnySystem;
use synod_testkit::run::{Move, Run};
use synod_testkit::{Algorithm, Case, Lesson, showcase, view};

/// The maximum number of steps of a run, all of whose states are in memory.
const STEPS_MAX: usize = 20_000;

/// The maximum number of states in a response, unless it is a lesson.
pub const FRAMES_MAX: usize = 200;

/// The maximum number of events by which one request extends a run, so that the page stays responsive.
const EVENTS_MAX: usize = 40;

pub struct Subject {
    /// `NAME/SYSTEM` or `lessons/NAME`.
    pub name: String,
    pub case: Case,
    pub lesson: Option<(&'static Lesson, Run, Vec<&'static str>)>,
    system: String,
    siblings: Vec<&'static str>,
    /// The last run that was requested. The next request usually adds one step to it.
    recent: Mutex<Run>,
}

impl Subject {
    /// Finds a lesson or a system. `sizes` is empty, or has the format of `--set`.
    pub fn find(algorithms: &[Algorithm], name: &str, sizes: &str) -> Result<Self, Refusal> {
        let lesson = lessons::find(name)?;
        let chosen = opening(algorithms, lesson.map_or(name, |lesson| lesson.system), for_play)?;
        let (system, siblings) = (chosen.name(), chosen.algorithm.systems.iter().map(|case| case.name).collect());
        if let Some(lesson) = lesson {
            let (run, narration) = lessons::run(algorithms, lesson)?;
            let case = Case::new(chosen.case.name, run.last().cursor.system().clone());
            let (name, recent) = (format!("lessons/{}", lesson.name), Mutex::new(run.clone()));
            return Ok(Subject { name, case, lesson: Some((lesson, run, narration)), system, siblings, recent });
        }
        let refusal = |why| Refusal(format!("{system}: {why}"));
        let case = resized(chosen.case, sizes).map_err(refusal)?;
        let recent = Mutex::new(Run::new(&case.system).map_err(refusal)?);
        Ok(Subject { name: system.clone(), case, lesson: None, system, siblings, recent })
    }

    /// Returns the name with the size, which identifies the results of checks.
    pub fn title(&self) -> String {
        select::titled(self.name.clone(), &self.case.system)
    }

    /// Returns the run with this path. The empty path selects the lesson's run, or else the initial state.
    /// With `until`, it continues with the events up to that time.
    pub fn run(&self, path: &[&str], until: Option<Duration>) -> Result<Run, Refusal> {
        let path = moves(path)?;
        let default = self.lesson.as_ref().map_or(vec![Move::Choice(0)], |(_, run, _)| run.moves());
        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        let mut run = recent.with_moves(if path.is_empty() { &default } else { &path }).map_err(Refusal)?;
        for _ in run.path.len()..STEPS_MAX.min(run.path.len() + EVENTS_MAX) {
            if run.last().scheduled().is_none_or(|(due, _)| Some(due) > until) {
                break;
            }
            run.make(Move::Next).map_err(Refusal)?;
        }
        if !recent.moments.get(run.moments.len() - 1).is_some_and(|moment| std::ptr::eq(&**moment, run.last())) {
            recent.clone_from(&run);
        }
        Ok(run)
    }

    /// Returns the page of a run, on which other steps can be taken.
    pub fn page(&self, run: &Run, at: usize, status: Option<Status>) -> Markup {
        let (title, about) = match &self.lesson {
            Some((lesson, ..)) => (lesson.title.to_string(), describe(lesson)),
            None => (self.title(), self.case.about.to_string()),
        };
        let home = self.home();
        let whole = self.lesson.as_ref().map_or(0, |(_, run, _)| run.path.len());
        let mut page = Page::since(&title, &about, run, run.path.len().saturating_sub(FRAMES_MAX.max(whole)));
        page.links = self.lesson.as_ref().map(|(lesson, ..)| links(lesson)).unwrap_or_default();
        (page.home, page.at) = (Some(home.as_str()), at);
        page.lesson = self.lesson.as_ref().map(|(_, run, narration)| (run.moves(), &narration[..]));
        let parameters = if self.lesson.is_none() { self.case.system.parameters() } else { &[] };
        let parameters = parameters.iter().map(|it| (it.name(), it.value(), *it.range().start(), *it.range().end()));
        let Subject { name, system, siblings, .. } = self;
        page.live = Some(Live { name, parameters: parameters.collect(), system, siblings, status });
        page.html()
    }

    /// Returns the address of the page that lists this subject.
    fn home(&self) -> String {
        if self.lesson.is_some() || view::playground(&self.case.system).is_some() {
            return "/algorithms".to_string();
        }
        let algorithm = self.name.split('/').next().unwrap_or_default();
        format!("/algorithms/{algorithm}#{}", self.name)
    }
}

/// Says which code a lesson runs.
pub fn describe(lesson: &Lesson) -> String {
    let bug = lesson.mutant.map_or(String::new(), |mutant| format!(" with the deliberate bug {mutant}"));
    format!("a run of {}{bug}", lesson.system)
}

/// Returns the address of the state at the end of a run.
pub fn address(name: &str, system: &AnySystem, path: &[Move]) -> String {
    let address = path.iter().fold(format!("/{name}"), |address, index| format!("{address}/{index}"));
    let sizes = Vec::from_iter(system.parameters().iter().map(|it| format!("{}={}", it.name(), it.value())));
    if sizes.is_empty() { address } else { format!("{address}?set={}", sizes.join(",")) }
}

/// Returns the system that a name opens. For an algorithm, this is the `preferred` one if there is one.
pub fn opening<'a>(
    algorithms: &'a [Algorithm],
    name: &str,
    preferred: fn(&Algorithm) -> Option<&Case>,
) -> Result<Chosen<'a>, Refusal> {
    let first = select::first_system(algorithms, name)?;
    let is_named = name.contains('/') || catalog::topic(name).is_some();
    Ok(Chosen { case: preferred(first.algorithm).filter(|_| !is_named).unwrap_or(first.case), ..first })
}

fn for_play(algorithm: &Algorithm) -> Option<&Case> {
    algorithm.systems.iter().find(|case| view::playground(&case.system).is_some()).or(showcase::of(algorithm))
}

fn links(lesson: &Lesson) -> Vec<(String, String)> {
    let mut links = Vec::from_iter(lesson.links.iter().map(|(text, address)| (text.to_string(), address.to_string())));
    let next = catalog::get().lessons.iter().skip_while(|it| it.name != lesson.name).nth(1);
    links.extend(next.map(|next| (format!("Next: {}", next.title), format!("/lessons/{}", next.name))));
    links
}

fn moves(path: &[&str]) -> Result<Vec<Move>, Refusal> {
    let mut moves = Vec::new();
    for text in path {
        let (next, count) = Move::parse(text).ok_or_else(|| Refusal(format!("\"{text}\" is not a step")))?;
        limit_steps(moves.len().saturating_add(count))?;
        moves.resize(moves.len() + count, next);
    }
    Ok(moves)
}

pub fn limit_steps(states: usize) -> Result<(), Refusal> {
    if states > STEPS_MAX + 1 {
        return Err(Refusal(format!("A run can have at most {STEPS_MAX} steps. Go back, or start again.")));
    }
    Ok(())
}

fn resized(case: &Case, sizes: &str) -> Result<Case, String> {
    if sizes.is_empty() {
        return Ok(Case { system: case.system.clone(), ..*case });
    }
    let mut values = Vec::new();
    for setting in sizes.replace("%3D", "=").replace("%2C", ",").split(',') {
        values.push(resize::setting(setting)?);
    }
    let values = Vec::from_iter(values.iter().map(|(name, value)| (name.as_str(), *value)));
    let resized = case.resize(&values).map_err(|why| why.to_string())?;
    // Another size may have any number of states, so opening its page must not start a check.
    Ok(Case { slow: case.slow || resized.system.parameters() != case.system.parameters(), ..resized })
}
