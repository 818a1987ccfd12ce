//! Runs TLC and the prover.

use std::process::Command;

use tempfile::TempDir;

use crate::install;

pub const INNER: &str = "---- MODULE Inner ----\nVARIABLE v\nOwn == v\nSubstituted == Own\nPrimed == Own'\n====\n";

/// Returns the strings that TLC prints while it checks a module with `Init` and `Next`.
pub fn tlc(body: &str, constants: &str) -> Vec<String> {
    let (directory, _) = modules(body);
    std::fs::write(directory.path().join("M.cfg"), format!("INIT Init NEXT Next {constants}")).unwrap();
    let output = Command::new("java")
        .args(["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xss16m"])
        .arg(format!("-Djava.io.tmpdir={}", directory.path().display()))
        .arg("-cp")
        .arg(install::TLC.installed().unwrap())
        .args(["tlc2.TLC", "-deadlock", "-nowarning", "-workers", "1", "M"])
        .current_dir(&directory)
        .output()
        .expect("java can be started");
    let said = String::from_utf8_lossy(&output.stdout);
    if !said.contains("No error has been found") {
        let last: Vec<_> = said.lines().skip(said.lines().count().saturating_sub(40)).collect();
        panic!("TLC failed in {}:\n{}", directory.keep().display(), last.join("\n"));
    }
    let strings = said.lines().filter_map(|line| line.strip_prefix('"')?.strip_suffix('"'));
    strings.map(|string| string.replace("\\\"", "\"")).collect()
}

/// Returns the prover's output, or the line of `body` that it refuses, with the reason.
pub fn prove(body: &str, plan: &str, effort: u32) -> Result<String, (String, String)> {
    let (directory, module) = modules(body);
    std::fs::write(directory.path().join("M.toml"), plan).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_synod-prover"))
        .args(["M.tla", "--jobs", "1", "--effort", &effort.to_string()])
        .current_dir(&directory)
        .output()
        .unwrap();
    if let Some(0 | 1) = output.status.code() {
        return Ok(String::from_utf8(output.stdout).unwrap());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    let Some((line, reason)) = said.strip_prefix("tla/prove: M.tla:").and_then(|rest| rest.split_once(": ")) else {
        panic!("the prover failed without naming a line: {said}\n{module}");
    };
    Err((module.lines().nth(line.parse::<usize>().unwrap() - 1).unwrap().into(), reason.trim().into()))
}

/// Writes the module `M`, and the one that it instantiates. Returns the directory and the text of `M`.
fn modules(body: &str) -> (TempDir, String) {
    let (directory, module) = (tempfile::tempdir().unwrap(), format!("---- MODULE M ----\n{body}\n====\n"));
    std::fs::write(directory.path().join("M.tla"), &module).unwrap();
    std::fs::write(directory.path().join("Inner.tla"), INNER).unwrap();
    (directory, module)
}
