//! Finds a program's lessons by name, and runs them.

use crate::catalog;
use crate::exit::Refusal;
use crate::nearest::{plain, unknown};
use crate::output::program;
use crate::select;
use synod::system::AnySystem;
use synod_testkit::run::Run;
use synod_testkit::{Algorithm, Lesson};

/// Returns the lesson that `name` selects, or `None` if the name does not have the form `lessons/NAME`.
pub fn find(name: &str) -> Result<Option<&'static Lesson>, Refusal> {
    let all = catalog::get().lessons;
    let Some(name) = name.strip_prefix("lessons/").filter(|_| !all.is_empty()) else { return Ok(None) };
    let found = all.iter().find(|lesson| plain(lesson.name) == plain(name));
    found.map(Some).ok_or_else(|| Refusal(unknown("lesson", name, all.iter().map(|lesson| lesson.name))))
}

/// Returns `true` if a lesson runs a mutant that is not compiled into this program.
pub fn needs_build(lesson: &Lesson) -> bool {
    let algorithm = lesson.system.split('/').next().unwrap_or_default();
    catalog::get().course.is_none()
        && lesson.mutant.is_some_and(|mutant| catalog::get().mutants.contains(&(algorithm, mutant)))
}

/// Returns the run of a lesson, and the narration of each of its states.
pub fn run(algorithms: &[Algorithm], lesson: &Lesson) -> Result<(Run, Vec<&'static str>), Refusal> {
    let run = system(algorithms, lesson).and_then(|system| lesson.run(&system).map_err(Refusal));
    run.map_err(|Refusal(why)| Refusal(format!("cannot run lesson {}: {why}", lesson.name)))
}

/// Returns the system or mutant of a lesson.
fn system(algorithms: &[Algorithm], lesson: &Lesson) -> Result<AnySystem, Refusal> {
    if needs_build(lesson) {
        return Err(Refusal(format!("its mutant is not built; start '{} explore --mutants'", program())));
    }
    let chosen = select::first_system(algorithms, lesson.system)?;
    if chosen.case.system.is_resized() {
        return Err(Refusal(format!("it needs {} at its default size; remove --set", lesson.system)));
    }
    let Some(name) = lesson.mutant else { return Ok(chosen.case.system.clone()) };
    let mutant = select::mutant(chosen.algorithm, name)?;
    if mutant.system() != chosen.name() {
        return Err(Refusal(format!("mutant {name} applies to {}", mutant.system())));
    }
    mutant.mutant.system().cloned().map_err(|why| Refusal(why.to_string()))
}
