//! What a page shows: a system at some size, or a lesson.

use super::page::{Live, Page};
use super::status::Status;
use crate::exit::Refusal;
use crate::select::{self, Chosen};
use crate::{catalog, lessons, resize};
use maud::Markup;
use std::sync::{Mutex, PoisonError};
use synod::system::AnySystem;
use synod_testkit::run::Run;
use synod_testkit::{Algorithm, Case, Lesson};

/// The maximum number of steps of a run, all of which are in its URL.
const STEPS_MAX: usize = 5_000;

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
        let chosen = opening(algorithms, lesson.map_or(name, |lesson| lesson.system), soak)?;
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
    pub fn run(&self, path: &[usize]) -> Result<Run, Refusal> {
        limit_steps(path)?;
        let default = self.lesson.as_ref().map_or(&[0][..], |(_, run, _)| &run.path);
        let mut recent = self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        let run = recent.branch(if path.is_empty() { default } else { path });
        let run = run.ok_or_else(|| Refusal("This system has no run with these steps.".to_string()))?;
        if !recent.path.starts_with(&run.path) {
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
        let home = if self.lesson.is_some() { "/algorithms".to_string() } else { format!("/algorithms#{}", self.name) };
        let mut page = Page::new(&title, &about, run);
        (page.home, page.at) = (Some(home.as_str()), at);
        page.lesson = self.lesson.as_ref().map(|(_, run, narration)| (&run.path[..], &narration[..]));
        let parameters = if self.lesson.is_none() { self.case.system.parameters() } else { &[] };
        let parameters = parameters.iter().map(|it| (it.name(), it.value(), *it.range().start(), *it.range().end()));
        let Subject { name, system, siblings, .. } = self;
        page.live = Some(Live { name, parameters: parameters.collect(), system, siblings, status });
        page.html()
    }
}

/// Says which code a lesson runs.
pub fn describe(lesson: &Lesson) -> String {
    let bug = lesson.mutant.map_or(String::new(), |mutant| format!(" with the deliberate bug {mutant}"));
    format!("a run of {}{bug}", lesson.system)
}

/// Returns the address of the state at the end of a run.
pub fn address(name: &str, system: &AnySystem, path: &[usize]) -> String {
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

fn soak(algorithm: &Algorithm) -> Option<&Case> {
    algorithm.systems.iter().find(|case| case.system.is_soak())
}

pub fn limit_steps(path: &[usize]) -> Result<(), Refusal> {
    if path.len() > STEPS_MAX + 1 {
        return Err(Refusal(format!("A run can have at most {STEPS_MAX} steps.")));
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
