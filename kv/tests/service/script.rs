//! The manual's script works as documented, with only Python's standard library.

use crate::nodes::{Engine, Nodes};
use std::process::Command;

const PAGE: &str = include_str!("../../../docs/store/http.md");

#[test]
fn the_script_of_the_manual_runs() {
    let (_, script) = PAGE.split_once("```python\n").expect("there is a script");
    let (script, after) = script.split_once("```\n").expect("it has an end");
    if Command::new("python3").arg("--version").output().is_err() {
        println!("skipped: there is no python3 to run the script");
        return;
    }
    let mut nodes = Nodes::start(Engine::Raft, 1);
    let script = script.replace("127.0.0.1:8000", &nodes.addresses()[0].to_string());
    let ran = Command::new("python3").env("no_proxy", "*").args(["-c", &script]).output().expect("it starts");
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    let said = String::from_utf8(ran.stdout).expect("text");
    assert!(after.contains(&format!("`{}`", said.trim_end())), "the page says what it prints: {said}");
}
