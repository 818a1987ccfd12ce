//! `synod trace --cover`: writes runs that together take every kind of step, as ITF files.

use super::Subject;
use super::files::not_replayable;
use crate::exit::{Exit, Refusal};
use crate::judge::{cut, violation};
use crate::output::Output;
use crate::search::Search;
use crate::svg_file::SvgFile;
use crate::text;
use serde::Serialize;
use std::fs;
use std::path::{Path, PathBuf};
use synod::check::{Cover, Limit, check};

/// The runs, as `--json` prints them.
#[derive(Serialize)]
struct Row<'a> {
    system: &'a str,
    complete: bool,
    runs: Vec<RunRow<'a>>,
}

#[derive(Serialize)]
struct RunRow<'a> {
    file: String,
    steps: usize,
    /// The kinds of step that no earlier run takes.
    covers: &'a [String],
}

/// Writes the runs into `directory`, in place of those of an earlier call.
pub(super) fn write(
    subject: &Subject<'_>,
    directory: &Path,
    search: &Search,
    json: bool,
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let refusal = |error| Refusal(format!("cannot create directory {directory:?}: {error}"));
    fs::create_dir_all(directory).map_err(refusal)?;
    // An unwritable directory is refused before the search.
    SvgFile::open(&file(directory, 1))?;
    let cover = search
        .run(&subject.title, subject.states, |options| check(subject.searched).options(options.clone()).cover())?;
    if cover.report.limit == Some(Limit::Interrupt) {
        out.remark(format_args!("{}: no runs were written: {}", subject.title, cut(Limit::Interrupt)));
        return Ok(Exit::Interrupted);
    }
    let mut runs = Vec::new();
    let traces = Vec::from_iter(cover.runs.iter().map(|(trace, _)| trace));
    let exports = subject.searched.itf_all(&traces).ok_or_else(|| not_replayable(&subject.title))?;
    for (number, ((trace, covers), export)) in (1..).zip(cover.runs.iter().zip(exports)) {
        let path = file(directory, number);
        SvgFile::open(&path)?.write(&export)?;
        runs.push(RunRow { file: path.display().to_string(), steps: trace.steps.len(), covers });
    }
    for stale in (runs.len() + 1..).map(|number| file(directory, number)).take_while(|path| path.exists()) {
        fs::remove_file(&stale).map_err(|error| Refusal(format!("cannot remove {stale:?}: {error}")))?;
    }
    if json {
        out.json(&Row { system: &subject.system, complete: cover.complete, runs });
    } else {
        print(&subject.title, &runs, out);
    }
    if !cover.complete {
        out.remark(format_args!("{}: other kinds of step may exist: {}", subject.title, why_incomplete(&cover)));
    }
    Ok(if cover.complete { Exit::Fine } else { Exit::Incomplete })
}

fn file(directory: &Path, number: usize) -> PathBuf {
    directory.join(format!("run-{number}.itf.json"))
}

fn print(title: &str, runs: &[RunRow<'_>], out: &mut Output<'_>) {
    let kinds: usize = runs.iter().map(|run| run.covers.len()).sum();
    let (kinds, count) = (text::counted(kinds as u64, "kind"), text::counted(runs.len() as u64, "run"));
    out.line(format_args!("{title}: {kinds} of step in {count}"));
    for run in runs {
        out.line(format_args!("  {} ({}): {}", run.file, text::steps(run.steps), run.covers.join(", ")));
    }
}

fn why_incomplete(cover: &Cover) -> String {
    match (cover.report.limit, cover.report.first_violation()) {
        (Some(limit), _) => cut(limit).to_string(),
        (None, Some(first)) => format!("the search stopped at a violation: {}", violation(first)),
        (None, None) => "the normal form changes the kinds of some steps".to_string(),
    }
}
