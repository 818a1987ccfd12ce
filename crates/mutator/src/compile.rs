//! Runs a cargo build and parses its output.

use serde::Deserialize;
use std::ops::Range;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// An executable that cargo has built.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Executable {
    /// The executable's path.
    pub path: PathBuf,
    /// The directory of its package, in which cargo would run it as a test.
    pub package: PathBuf,
}

/// The result of a build.
#[derive(Debug, PartialEq, Eq)]
pub enum Built {
    Program(Executable),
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
    #[serde(default)]
    manifest_path: PathBuf,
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
    let output = cargo.args(["--message-format=json", "--color=never"]).stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("cannot start cargo: {error}"))?;
    let (program, complaints) = read(&String::from_utf8_lossy(&output.stdout));
    match program {
        Some(program) if output.status.success() => Ok(Built::Program(program)),
        _ if complaints.is_empty() => Err(format!("cargo cannot build the mutants: {}", cause(&output.stderr))),
        _ => Ok(Built::Refused(complaints)),
    }
}

/// Returns cargo's error and its causes on one line.
pub fn cause(stderr: &[u8]) -> String {
    let stderr = String::from_utf8_lossy(stderr);
    let lines = stderr.lines().skip_while(|line| !line.starts_with("error")).map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty() && *line != "Caused by:").take(4).collect();
    if lines.is_empty() { "it printed no error".to_string() } else { lines.join(": ").replacen("error: ", "", 1) }
}

fn read(output: &str) -> (Option<Executable>, Vec<Complaint>) {
    let (mut program, mut complaints) = (None, Vec::new());
    for line in output.lines().filter_map(|line| serde_json::from_str::<Line>(line).ok()) {
        let package = line.manifest_path.parent().map(PathBuf::from).unwrap_or_default();
        program = line.executable.map(|path| Executable { path, package }).or(program);
        // The last message only counts the others, and has no span.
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
    fn cargo_output_is_parsed() {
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
            r#"{"reason":"compiler-artifact","executable":"/target/debug/synod","manifest_path":"/cli/Cargo.toml"}"#,
            r#"{"reason":"build-finished","success":true}"#,
        ];
        let (program, complaints) = read(&lines.join("\n"));
        assert_eq!(program, Some(Executable { path: "/target/debug/synod".into(), package: "/cli".into() }));
        let places = vec![("src/a.rs".into(), 7..9), ("src/a.rs".into(), 1..2)];
        assert_eq!(complaints, [Complaint { text: "moved".to_string(), places }]);
    }
}
