//! Pages that need no server: `explore --export` and `trace --html`.

use super::page::{Page, banner};
use super::{index, subject};
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::select::{self, Chosen};
use crate::{catalog, lessons, text};
use std::fs;
use std::path::Path;
use synod::check::{Options, PropertyReport, Verdict};
use synod::system::AnySystem;
use synod_testkit::run::Run;
use synod_testkit::{Algorithm, Expectation, Lesson};

const HOME: Option<&str> = Some("../index.html");

/// Writes the lessons and the expected counterexamples of the systems that `name` selects, or of all.
pub fn site(directory: &Path, name: Option<&str>, all: &[Algorithm], out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let (mut wanted, mut systems) = (Vec::from_iter(lessons::find(name.unwrap_or_default())?), Vec::new());
    if wanted.is_empty() {
        systems = select::systems(all, name.map(str::to_string).as_slice())?;
        let is_selected = |lesson: &&Lesson| name.is_none() || systems.iter().any(|it| it.name() == lesson.system);
        wanted.extend(catalog::get().lessons.iter().filter(is_selected));
    }
    let unbuilt = wanted.extract_if(.., |lesson| lessons::needs_build(lesson)).count();
    systems.retain(|chosen| chosen.case.expects != Expectation::Verified);
    if wanted.is_empty() && systems.is_empty() {
        return Err(Refusal("nothing to export: no selected system has a lesson or expects a violation".to_string()));
    }
    write(directory, "index", &index::exported(&wanted, &systems).0)?;
    for it in &wanted {
        let (run, narration) = lessons::run(all, it)?;
        write(directory, &format!("lessons/{}", it.name), &lesson(it, &run, &narration, HOME))?;
    }
    for chosen in &systems {
        write(directory, &chosen.name(), &counterexample(chosen)?)?;
    }
    if unbuilt > 0 {
        out.remark(format_args!("skipped {} with a mutant; add --mutants", text::counted(unbuilt as u64, "lesson")));
    }
    let counts = [text::counted(wanted.len() as u64, "lesson"), text::counted(systems.len() as u64, "counterexample")];
    out.line(format_args!("wrote {}; open {}", counts.join(" and "), directory.join("index.html").display()));
    Ok(Exit::Fine)
}

/// Returns the page of a lesson.
pub fn lesson(lesson: &Lesson, run: &Run, narration: &[&'static str], home: Option<&str>) -> String {
    let about = subject::describe(lesson);
    let mut page = Page::new(lesson.title, &about, run);
    (page.home, page.lesson) = (home, Some((run.moves(), narration)));
    let external = lesson.links.iter().filter(|(_, address)| !address.starts_with('/'));
    page.links = external.map(|(text, address)| (text.to_string(), address.to_string())).collect();
    page.html().0
}

/// Returns the page of the run that decides a property, or `None` if that run cannot be replayed.
pub fn run([title, about]: [&str; 2], system: &AnySystem, of: &PropertyReport, home: Option<&str>) -> Option<String> {
    let trace = of.trace.as_ref()?;
    let run = Run::of(system, trace)?;
    let mut page = Page::new(title, about, &run);
    (page.home, page.banner) = (home, banner((of.name, of.kind), trace.continuation().as_deref()));
    Some(page.html().0)
}

fn counterexample(chosen: &Chosen<'_>) -> Result<String, Refusal> {
    let (case, title) = (chosen.case, chosen.title());
    let refusal = |why: &str| Refusal(format!("cannot export {title}: {why}"));
    let report = case.try_check(&Options::default()).map_err(|refused| refusal(&refused.why.to_string()))?;
    let Expectation::Violated { property, .. } = case.expects else { return Err(refusal("it expects no violation")) };
    let violated = report.find_property(property).filter(|property| property.verdict == Verdict::Violated);
    let why = report.limit.map_or("the check did not find the expected violation", crate::judge::cut);
    let violated = violated.ok_or_else(|| refusal(why))?;
    run([&title, case.about], &case.system, violated, HOME).ok_or_else(|| refusal("its run cannot be replayed"))
}

/// Writes a page. Refuses to replace a file that the Explorer did not write.
fn write(directory: &Path, name: &str, page: &str) -> Result<(), Refusal> {
    let file = directory.join(format!("{name}.html"));
    let refusal = |why: &str| Refusal(format!("cannot write {}: {why}", file.display().to_string().escape_debug()));
    if fs::read(&file).is_ok_and(|old| !String::from_utf8_lossy(&old).contains("Synod Explorer</title>")) {
        return Err(refusal("it exists and is not an Explorer page; choose another directory"));
    }
    let written = fs::create_dir_all(file.parent().unwrap_or(directory)).and_then(|()| fs::write(&file, page));
    written.map_err(|error| refusal(&error.to_string()))
}
