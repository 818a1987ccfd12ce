//! Runs a cargo build and parses its output.

use serde::Deserialize;
use std::ops::Range;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// The result of a build.
#[derive(Debug, PartialEq, Eq)]
pub enum Built {
    /// The path of the executable.
    Program(PathBuf),
    /// The compiler's errors.
    Refused(Vec<Complaint>),
}

/// A compiler error.
#[derive(Debug, PartialEq, Eq)]
pub struct Complaint {
    /// The error as the compiler renders it.
    pub text: String,
    /// The source spans that it refers to, most important first.
    pub places: Vec<(PathBuf, Range<usize>)>,
}

#[derive(Deserialize)]
struct Line {
    message: Option<Message>,
    executable: Option<PathBuf>,
}

#[derive(Deserialize)]
struct Message {
    level: String,
    rendered: Option<String>,
    spans: Vec<Span>,
    children: Vec<Message>,
}

#[derive(Deserialize)]
struct Span {
    file_name: PathBuf,
    byte_start: usize,
    byte_end: usize,
    is_primary: bool,
}

/// Runs `cargo`, which must build a single executable.
pub fn build(cargo: &mut Command) -> Result<Built, String> {
    let output = cargo.arg("--message-format=json").stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("cannot start cargo: {error}"))?;
    let (program, complaints) = read(&String::from_utf8_lossy(&output.stdout));
    match program {
        Some(program) if output.status.success() => Ok(Built::Program(program)),
        _ if complaints.is_empty() => {
            let said = String::from_utf8_lossy(&output.stderr);
            let why = said.lines().find(|line| line.starts_with("error")).unwrap_or("it printed no error");
            Err(format!("cargo cannot build the mutants: {why}"))
        }
        _ => Ok(Built::Refused(complaints)),
    }
}

fn read(output: &str) -> (Option<PathBuf>, Vec<Complaint>) {
    let (mut program, mut complaints) = (None, Vec::new());
    for line in output.lines().filter_map(|line| serde_json::from_str::<Line>(line).ok()) {
        program = line.executable.or(program);
        // The last message only counts the others, and speaks of no place.
        let complaint = line.message.filter(|message| message.level == "error").map(complaint);
        complaints.extend(complaint.filter(|complaint| !complaint.places.is_empty()));
    }
    (program, complaints)
}

fn complaint(message: Message) -> Complaint {
    let text = message.rendered.clone().unwrap_or_default();
    let mut spans = message.spans;
    spans.extend(message.children.into_iter().flat_map(|child| child.spans));
    spans.sort_by_key(|span| !span.is_primary);
    let places = spans.into_iter().map(|span| (span.file_name, span.byte_start..span.byte_end)).collect();
    Complaint { text, places }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_cargo_says_is_read() {
        let lines = [
            r#"{"reason":"build-script-executed","package_id":"x"}"#,
            "no JSON",
            concat!(
                r#"{"reason":"compiler-message","#,
                r#""message":{"level":"warning","rendered":"unused","spans":["#,
                r#"{"file_name":"src/a.rs","byte_start":1,"byte_end":2,"is_primary":true}],"#,
                r#""children":[]}}"#
            ),
            concat!(
                r#"{"reason":"compiler-message","#,
                r#""message":{"level":"error","rendered":"moved","spans":["#,
                r#"{"file_name":"src/a.rs","byte_start":1,"byte_end":2,"is_primary":false},"#,
                r#"{"file_name":"src/a.rs","byte_start":7,"byte_end":9,"is_primary":true}],"#,
                r#""children":[]}}"#
            ),
            concat!(
                r#"{"reason":"compiler-message","#,
                r#""message":{"level":"error","rendered":"aborting","spans":[],"#,
                r#""children":[]}}"#
            ),
            r#"{"reason":"compiler-artifact","executable":null}"#,
            r#"{"reason":"compiler-artifact","executable":"/target/debug/synod"}"#,
            r#"{"reason":"build-finished","success":true}"#,
        ];
        let (program, complaints) = read(&lines.join("\n"));
        assert_eq!(program, Some(PathBuf::from("/target/debug/synod")));
        let places = vec![("src/a.rs".into(), 7..9), ("src/a.rs".into(), 1..2)];
        assert_eq!(complaints, [Complaint { text: "moved".to_string(), places }]);
    }
}
