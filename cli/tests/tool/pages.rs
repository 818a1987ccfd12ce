//! The commands in the manual's page on checking run as written.

use super::ended;
use std::env;
use std::path::Path;
use std::process::Command;

const PAGE: &str = include_str!("../../../docs/check/command-line.md");

/// The blocks of the page that are in this language.
fn blocks(language: &str) -> Vec<&'static str> {
    let blocks = PAGE.split("\n```").filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n'));
    blocks.collect()
}

/// Runs a script in its own directory, with this build as `synod`, and returns its output.
fn run(script: &str, directory: &Path, variable: (&str, &str)) -> String {
    let program = Path::new(env!("CARGO_BIN_EXE_synod")).parent().expect("it stands in a directory");
    let others = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths([program.to_path_buf()].into_iter().chain(env::split_paths(&others)));
    let mut shell = Command::new("sh");
    shell
        .args(["-c", script])
        .current_dir(directory)
        .env("PATH", path.expect("directories"))
        .env(variable.0, variable.1);
    let ended = ended(shell.output().expect("there is a shell"));
    assert!([Some(0), Some(3)].contains(&ended.code), "{script}\n{}\n{}", ended.stdout, ended.stderr);
    assert!(!ended.stderr.contains("error: ") && !ended.stdout.is_empty(), "{script}\n{}", ended.stderr);
    ended.stdout
}

#[cfg(unix)]
#[test]
fn every_command_runs() {
    let scripts = blocks("sh");
    assert!(scripts.len() > 1, "{scripts:?}");
    let directory = tempfile::tempdir().expect("a directory");
    for script in scripts {
        run(script, directory.path(), ("LC_ALL", "C"));
    }
}

#[cfg(unix)]
#[test]
fn each_pod_of_the_job_runs_one_shard() {
    let [job] = blocks("yaml")[..] else { panic!("there is one manifest") };
    let script = job.split_once("- |\n").expect("it has a script").1;
    let completions = job.split_once("completions: ").expect("so many").1.lines().next().expect("a number");
    let directory = tempfile::tempdir().expect("a directory");
    let pod = |index: u64| run(script, directory.path(), ("JOB_COMPLETION_INDEX", &index.to_string()));
    let logs: String = (0..completions.parse().expect("a number")).map(pod).collect();
    std::fs::write(directory.path().join("logs"), logs).expect("there is room");
    run("synod join logs", directory.path(), ("LC_ALL", "C"));
}
