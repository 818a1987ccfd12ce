//! Runs a parsed command line: prints help, reports errors in one line, and chooses the exit code.

use crate::exit::{Exit, Refusal};
use crate::output::Output;
use clap::Error;
use clap::error::ErrorKind;
use std::process::ExitCode;

/// Calls `run` with the parsed arguments, or reports why parsing failed. Returns the process's exit code.
pub fn execute<A>(args: Result<A, Error>, run: impl FnOnce(A, &mut Output<'_>) -> Result<Exit, Refusal>) -> ExitCode {
    let mut out = Output::standard();
    let exit = match args {
        Ok(args) => run(args, &mut out).unwrap_or_else(|refusal| refusal.tell(&mut out)),
        Err(error) => answer(&error, &mut out),
    };
    match out.failure().map(|error| Refusal(format!("cannot write to standard output: {error}"))) {
        Some(refusal) => refusal.tell(&mut out).into(),
        None => exit.into(),
    }
}

/// Prints the help or the version if the user has asked for it, and refuses any other command line.
fn answer(error: &Error, out: &mut Output<'_>) -> Exit {
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => {
            // If the reader has closed the pipe, nothing is lost.
            let _ = error.print();
            Exit::Fine
        }
        ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
            let _ = error.print();
            Exit::Usage
        }
        _ => {
            out.remark(one_line(&error.render().to_string()));
            Exit::Usage
        }
    }
}

/// Returns the first paragraph of an error and its tips, without the usage that clap adds.
pub fn one_line(text: &str) -> String {
    let mut paragraphs = text.split("\n\n").map(joined);
    let mut line = paragraphs.next().unwrap_or_default();
    for tip in paragraphs.filter_map(|paragraph| paragraph.strip_prefix("tip: ").map(str::to_string)) {
        line += &format!("; {tip}");
    }
    line
}

/// Joins the lines of a paragraph, and replaces control characters.
fn joined(paragraph: &str) -> String {
    let words = paragraph.split_whitespace().collect::<Vec<_>>().join(" ");
    words.replace(char::is_control, "?")
}
