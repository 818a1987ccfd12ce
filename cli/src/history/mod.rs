//! `synod check-history`: checks a history of client operations against a consistency model.
//!
//! [`synod_history`] reads and checks the history, and [`report`] describes the result. The check runs on a thread of
//! its own, so that the main thread can show progress and keep the time limit.

mod args;
mod progress;
mod report;

pub use args::Judge;

use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::svg_file::SvgFile;
use progress::Watch;
use report::{Report, Status};
use std::error::Error;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::mpsc::{Sender, channel};
use std::thread;
use synod_history::{History, Options, Verdict, Violation};

/// The results of the checking thread, in order.
enum Update {
    Read(Report),
    Checked(Status),
    Explained(Violation),
    Suggested { initial: Option<String>, rests_on_nil_reads: bool },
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
    let worker =
        move || work(input, &job, &sender).unwrap_or_else(|why| _ = sender.send(Update::Refused(why.to_string())));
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
            Update::Explained(violation) => {
                if !args.json {
                    out.line(violation.text().trim_end());
                }
                report.violation = Some(violation);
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
    match (svg, &report.violation) {
        (Some(file), Some(violation)) => file.write(&violation.svg())?,
        (Some(_), None) => out.remark("there is no violation to draw, so no SVG was written"),
        (None, _) => {}
    }
    Ok(match report.status {
        Status::Satisfied => Exit::Fine,
        Status::Violated => Exit::NotSo,
        Status::Unknown(_) | Status::TimedOut => Exit::Incomplete,
    })
}

fn work(input: impl Read, args: &Judge, updates: &Sender<Update>) -> Result<(), Box<dyn Error>> {
    // Nothing is lost if the time limit has passed and the receiver is gone.
    let send = |update| _ = updates.send(update);
    let mut options =
        Options::default().failed_cas_is_mismatch(args.failed_cas_is_mismatch).ignore_nil_reads(args.ignore_nil_reads);
    if let Some(format) = args.format {
        options = options.format(format);
    }
    if let Some(initial) = &args.initial {
        options = options.initial(initial)?;
    }
    let history = History::read(input, &options)?;
    send(Update::Read(Report::of(args.model, &history)));
    match history.check_with(args.model, args.positions, || send(Update::Checked(Status::Violated)))? {
        Verdict::Satisfied => send(Update::Checked(Status::Satisfied)),
        Verdict::Unknown(limit) => send(Update::Checked(Status::Unknown(limit))),
        Verdict::Violated(violation) => {
            send(Update::Explained(violation.clone()));
            let initial = args.initial.is_none().then(|| violation.suggested_initial()).flatten();
            send(Update::Suggested { initial, rests_on_nil_reads: violation.rests_on_nil_reads() });
        }
        verdict => return Err(format!("unexpected verdict: {verdict}").into()),
    }
    Ok(())
}
