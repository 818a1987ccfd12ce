//! End-to-end tests that run the `synod` binary.

mod animation;
mod endings;
mod explorer;
mod exports;
mod judge;
mod lessons;
#[cfg(target_os = "linux")]
mod memory;
mod pages;
mod refusals;
#[cfg(feature = "replay")]
mod replay;
mod results;
mod shards;
mod topics;

use serde_json::Value;
use std::collections::BTreeSet;
use std::process::{Command, Output};

/// The program with these arguments, which are separated by blanks.
fn synod(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod"));
    command.args(arguments.split_whitespace());
    command
}

/// The exit code and output of a run.
struct Ended {
    code: Option<i32>,
    stdout: String,
    stderr: String,
}

fn run(arguments: &str) -> Ended {
    ended(synod(arguments).output().expect("the program starts"))
}

fn ended(output: Output) -> Ended {
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("the program prints text");
    Ended { code: output.status.code(), stdout: text(output.stdout), stderr: text(output.stderr) }
}

impl Ended {
    /// Parses the output as JSON lines.
    fn json(&self) -> Vec<Value> {
        let object = |line: &str| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}"));
        self.stdout.lines().map(object).collect()
    }
}

/// Asserts that an object has exactly these fields.
fn assert_fields(object: &Value, fields: &[&str]) {
    let found: BTreeSet<&str> = object.as_object().expect("an object").keys().map(String::as_str).collect();
    assert_eq!(found, fields.iter().copied().collect(), "{object}");
}

/// Encodes a file as Windows PowerShell's `>` does.
fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").replace('\n', "\r\n").encode_utf16().flat_map(u16::to_le_bytes).collect()
}
