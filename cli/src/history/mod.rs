//! `synod check-history`: checks a history of client operations against a consistency model.
//!
//! [`input`] reads the history, [`check`] chooses the algorithms, and [`report`] describes the result. That happens on
//! a thread of its own, so that the main thread can show progress and keep the time limit.

mod args;
mod check;
mod eventual;
mod graph;
mod groups;
mod input;
mod intervals;
mod lock;
mod model;
mod operation;
mod picture;
mod progress;
mod queue;
mod report;
mod search;
mod store;
#[cfg(test)]
mod tests;
mod value;
mod verdict;
mod views;
mod witness;

pub use args::Judge;

use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::svg_file::SvgFile;
use progress::Watch;
use report::{Explanation, Report, Status};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::mpsc::{Sender, channel};
use std::thread;
use verdict::Verdict;

/// The results of the checking thread, in order.
enum Update {
    Read(Report),
    Checked(Status),
    Explained(Explanation),
    Suggested { initial: Option<value::Value>, rests_on_nil_reads: bool },
    Refused(String),
}

/// Checks a history.
pub fn run(args: &Judge, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let svg = args.svg.as_deref().map(SvgFile::open).transpose()?;
    let is_piped = args.file == Path::new("-");
    let name = if is_piped { "standard input".to_string() } else { args.file.display().to_string() };
    let refusal = |why: String| Refusal(format!("{}: {why}", name.escape_debug()));
    let file = (!is_piped).then(|| File::open(&args.file)).transpose().map_err(|error| refusal(error.to_string()))?;
    let size = file.as_ref().and_then(|file| file.metadata().ok()).map(|metadata| metadata.len());
    let (sender, updates) = channel();
    let mut watch = Watch::new(updates, args.max_time, size);
    let input = watch.counting(file.map_or(Box::new(io::stdin()) as Box<dyn Read + Send>, |file| Box::new(file)));
    let job = args.clone();
    // At the time limit the thread is abandoned, and ends with the process.
    let worker = move || work(input, &job, &sender).unwrap_or_else(|why| _ = sender.send(Update::Refused(why)));
    thread::Builder::new().spawn(worker).map_err(|error| Refusal(format!("cannot start a thread: {error}")))?;

    let mut report = Report::new(args.model);
    while let Some(update) = watch.next() {
        match update {
            Update::Refused(why) => return Err(refusal(why)),
            Update::Read(read) => {
                report = read;
                watch.begin("checking");
            }
            Update::Checked(status) => {
                report.status = status;
                if status != Status::Violated {
                    break;
                }
                if !args.json {
                    out.line(report.headline(args));
                }
                watch.begin("explaining");
            }
            Update::Explained(explanation) => {
                if !args.json {
                    out.line(explanation.text().trim_end());
                }
                report.explanation = Some(explanation);
            }
            Update::Suggested { initial, rests_on_nil_reads } => {
                (report.initial, report.rests_on_nil_reads) = (initial, rests_on_nil_reads);
                break;
            }
        }
    }
    if args.json {
        out.json(&report.row(args));
    } else if report.status != Status::Violated {
        out.line(report.headline(args));
    }
    report.remarks().into_iter().for_each(|remark| out.remark(remark));
    match (svg, &report.explanation) {
        (Some(file), Some(explanation)) => file.write(&explanation.svg())?,
        (Some(_), None) => out.remark("there is no violation to draw, so no SVG was written"),
        (None, _) => {}
    }
    Ok(match report.status {
        Status::Satisfied => Exit::Fine,
        Status::Violated => Exit::NotSo,
        Status::Unknown(_) => Exit::Incomplete,
    })
}

fn work(input: impl Read, args: &Judge, updates: &Sender<Update>) -> Result<(), String> {
    // Nothing is lost if the time limit has passed and the receiver is gone.
    let send = |update| _ = updates.send(update);
    let Judge { format, failed_cas_is_mismatch, ignore_nil_reads, .. } = *args;
    let initial = args.initial.clone().unwrap_or_default();
    let options = input::Options { format, initial, failed_cas_is_mismatch, ignore_nil_reads };
    let history = input::read(input, &options)?;
    send(Update::Read(Report::of(args.model, &history)));
    let index = graph::Index::new(&history);
    match check::check(&index, args.model, args.positions)? {
        Verdict::Satisfied => send(Update::Checked(Status::Satisfied)),
        Verdict::Unknown(limit) => send(Update::Checked(Status::Unknown(limit))),
        Verdict::Violated(explain) => {
            send(Update::Checked(Status::Violated));
            let witness = explain();
            send(Update::Explained(Explanation::new(&history, &witness, args.model)));
            let suggest = || check::better_initial(&history, &witness, args.model, args.positions);
            let initial = args.initial.is_none().then(suggest).flatten();
            let rests_on_nil_reads = check::rests_on_nil_reads(&history, &witness, args.model, args.positions);
            send(Update::Suggested { initial, rests_on_nil_reads });
        }
    }
    Ok(())
}
