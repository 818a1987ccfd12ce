//! The table of `synod check`. Each system's row is printed as soon as it is checked. Below the table come the reports
//! of systems with unexpected verdicts (or of the only selected system), and a summary.

use super::soak::{self, Soak};
use super::{Checked, Others};
use crate::exit::Exit;
use crate::output::Output;
use crate::select::Chosen;
use crate::text::{counted, grouped};
use std::time::{Duration, Instant};

/// The table, whose rows are printed as they come.
pub struct Table {
    name_width: usize,
    started: Instant,
}

impl Table {
    /// Prints the heading.
    pub fn begin(systems: &[Chosen<'_>], out: &mut Output<'_>) -> Self {
        let names = systems.iter().map(|chosen| chosen.title().len());
        let table = Table { name_width: names.chain(["system".len()]).max().unwrap_or(0), started: Instant::now() };
        if !systems.is_empty() {
            out.line(table.columns("system", ["states", "generated", "depth", "seconds", "B/state"], "verdict"));
        }
        table
    }

    /// Prints the row of a system.
    pub fn row(&self, checked: &Checked<'_>, out: &mut Output<'_>) {
        let report = &checked.report;
        let figures = [
            grouped(report.unique),
            grouped(report.generated),
            report.depth.to_string(),
            seconds(report.time),
            format!("{:.0}", report.bytes_per_state),
        ];
        out.line(self.columns(&checked.name, figures.each_ref().map(String::as_str), &verdict(checked)));
    }

    /// Prints the row of a soak system.
    pub fn soak_row(&self, soak: &Soak, out: &mut Output<'_>) {
        let prefix = if soak.exit == Exit::NotSo { "NOT AS EXPECTED: " } else { "" };
        out.line(self.columns(
            &soak.name,
            ["-", "-", "-", &seconds(soak.time), "-"],
            &format!("{prefix}{}", soak.verdict),
        ));
    }

    /// Prints what follows the rows.
    pub fn end(&self, done: &[Checked<'_>], soaks: &[Soak], others: &Others, out: &mut Output<'_>) {
        for Checked { name, report, judgement, .. } in done.iter().filter(|checked| is_told_more_of(checked, done)) {
            out.line(format_args!("\n{name}: {}\n{}", judgement.words, report.to_string().trim_end()));
        }
        for Soak { name, verdict, .. } in soaks.iter().filter(|soak| soak.exit != Exit::Fine) {
            out.line(format_args!("\n{name}: {verdict}"));
        }
        let Others { left, refused, skipped } = others;
        if !done.is_empty() || !left.is_empty() || !refused.is_empty() {
            out.line(format_args!("\n{}", summary(done, others, self.started.elapsed())));
        }
        if !soaks.is_empty() {
            out.line(soak::summary(soaks));
        }
        if !skipped.is_empty() {
            out.line(skipped_as_slow(skipped));
        }
    }

    fn columns(&self, name: &str, figures: [&str; 5], verdict: &str) -> String {
        let [states, generated, depth, seconds, bytes] = figures;
        format!(
            "{name:<width$}  {states:>11}  {generated:>12}  {depth:>5}  {seconds:>7}  {bytes:>7}  {verdict}",
            width = self.name_width
        )
    }
}

/// Names a single skipped system, and counts several.
pub fn skipped_as_slow(skipped: &[String]) -> String {
    match skipped {
        [name] => format!("skipped as slow: {name} (use --slow to check it)"),
        _ => format!("skipped as slow: {} systems (use --slow to check them)", skipped.len()),
    }
}

/// Whether the whole report of a system is of interest.
fn is_told_more_of(checked: &Checked<'_>, done: &[Checked<'_>]) -> bool {
    checked.judgement.exit != Exit::Fine
        || (checked.chosen.by_name && done.len() == 1)
        || checked.report.violations_outside_constraint().is_some()
}

fn verdict(checked: &Checked<'_>) -> String {
    let words = &checked.judgement.words;
    match checked.judgement.exit {
        Exit::NotSo => format!("NOT AS EXPECTED: {words}"),
        _ => words.clone(),
    }
}

/// "12 systems in 3.2 s: all as expected", or which ones are not.
fn summary(done: &[Checked<'_>], others: &Others, time: Duration) -> String {
    let with = |exit: Exit| -> Vec<&str> {
        done.iter().filter(|checked| checked.judgement.exit == exit).map(|checked| checked.name.as_str()).collect()
    };
    let (fine, not_so, incomplete) = (with(Exit::Fine), with(Exit::NotSo), with(Exit::Incomplete));
    let [left, refused] =
        [&others.left, &others.refused].map(|names| names.iter().map(String::as_str).collect::<Vec<_>>());
    let systems = counted((done.len() + left.len() + refused.len()) as u64, "system");
    let mut line = format!("{systems} in {} s: ", seconds(time));
    if fine.len() == done.len() && left.is_empty() && refused.is_empty() {
        line += if fine.len() == 1 { "as expected" } else { "all as expected" };
        return line;
    }
    line += &format!("{} as expected", fine.len());
    for (what, names) in
        [("unexpected", not_so), ("incomplete", incomplete), ("refused", refused), ("not checked", left)]
    {
        if !names.is_empty() {
            line += &format!(", {} {what} ({})", names.len(), names.join(", "));
        }
    }
    line
}

pub fn seconds(time: Duration) -> String {
    format!("{:.2}", time.as_secs_f64())
}
