//! Solves an assignment in a new crate, as a student would.

use serde_json::Value;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};

fn cargo(project: &Path, arguments: &str) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(arguments.split(' ')).current_dir(project).env("CARGO_NET_OFFLINE", "true");
    // The crate's dependencies are built only in the first run.
    cargo.env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("student"));
    cargo
}

/// Returns the exit code, and the standard output followed by the standard error.
fn run(project: &Path, arguments: &str) -> (Option<i32>, String) {
    let Output { status, stdout, stderr } = cargo(project, arguments).output().expect("cargo starts");
    (status.code(), String::from_utf8_lossy(&[stdout, stderr].concat()).into_owned())
}

/// A process that is killed on drop.
struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts the Explorer, and returns the page of the failing run.
fn explore(project: &Path) -> String {
    let mut command = cargo(project, "run --quiet -- explore --addr 127.0.0.1:0");
    let mut server = Server(command.stdout(Stdio::piped()).spawn().expect("cargo starts"));
    let lines = BufReader::new(server.0.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    let url = lines.filter_map(|line| Some(line.split_once("http://")?.1.split(' ').next()?.to_string())).next();
    let url = url.expect("the program prints the URL");
    let (address, path) = url.split_once('/').expect("the URL has a path");
    let mut stream = TcpStream::connect(address).expect("the Explorer listens");
    write!(stream, "GET /{path} HTTP/1.0\r\nHost: {address}\r\n\r\n").expect("the request is sent");
    let mut page = String::new();
    stream.read_to_string(&mut page).expect("the response is text");
    page
}

#[test]
fn the_skeleton_fails_and_a_solution_passes() {
    let directory = tempfile::tempdir().expect("a directory");
    let project = directory.path().join("my homework");
    let created =
        Command::new(env!("CARGO_BIN_EXE_synod")).args(["assignment", "perfect-links"]).arg(&project).output();
    assert!(created.expect("synod starts").status.success());

    let (code, text) = run(&project, "test stage_1");
    assert_eq!(code, Some(101), "{text}");
    assert!(text.contains("\"reliable delivery\" is violated") && !text.contains("warning"), "{text}");
    let page = explore(&project);
    assert!(page.contains(" 200 OK") && page.contains("Send { to: p1, message: 1 }"), "{page}");

    let solution = include_str!("../../problems/tests/assignments/timers/perfect_links.rs");
    fs::write(project.join("src/solution.rs"), solution).expect("a file");
    let (code, text) = run(&project, "test stage_1");
    assert!(code == Some(0) && text.contains("stage 1 (no faults) passed: sampled"), "{text}");
    let (code, text) = run(&project, "run --quiet -- grade --json --effort 5");
    let grades = Vec::from_iter(text.lines().map(|line| serde_json::from_str::<Value>(line).expect(line)));
    assert!(code == Some(0) && grades.len() == 5 && grades.iter().all(|grade| grade["passed"] == true), "{text}");
}
