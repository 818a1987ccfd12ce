//! Runs an algorithm's unit tests against a mutant. These tests are next to its source and need no system.

use super::program::Program;
use std::io::{self, Read};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// Tests that take longer do not end.
const PATIENCE: Duration = Duration::from_secs(120);
const PAUSE: Duration = Duration::from_millis(10);

impl Program {
    /// The first test that fails with this error, if one does. The number 0 is none.
    pub fn failing_test(&self, number: u32) -> Result<Option<String>, String> {
        let Some(path) = &self.tests else { return Ok(None) };
        run(Command::new(path).args(["--quiet", "altered::"]).env("SYNOD_ERROR", number.to_string()), PATIENCE)
            .map_err(|error| format!("cannot run {}: {error}", path.display()))
    }
}

fn run(tests: &mut Command, patience: Duration) -> io::Result<Option<String>> {
    let mut tests = tests.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let mut output = tests.stdout.take().expect("it is piped");
    let said = thread::spawn(move || {
        let mut said = Vec::new();
        output.read_to_end(&mut said).map(|_| said)
    });
    let begin = Instant::now();
    let status = loop {
        match tests.try_wait()? {
            Some(status) => break status,
            None if begin.elapsed() > patience => {
                tests.kill()?;
                tests.wait()?;
                return Ok(Some("the tests do not end".to_string()));
            }
            None => thread::sleep(PAUSE),
        }
    };
    let said = said.join().expect("reading does not panic")?;
    Ok((!status.success()).then(|| first_failure(&String::from_utf8_lossy(&said))))
}

/// The name of a test that has failed, as the last of the summaries lists them.
fn first_failure(output: &str) -> String {
    let names = output.rsplit_once("failures:\n").map_or("", |(_, names)| names);
    let name = names.lines().next().map_or("", str::trim);
    if name.is_empty() { "the tests do not survive it".to_string() } else { format!("the test {name} fails") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_test_that_fails_is_named() {
        let output = "running 3 tests\n.FF\nfailures:\n\n---- a::b stdout ----\n\
                      failures:\n    a::b\n    a::c\n\ntest result: FAILED.";
        assert_eq!(first_failure(output), "the test a::b fails");
        assert_eq!(first_failure("running 3 tests\n."), "the tests do not survive it");
    }

    #[cfg(unix)]
    #[test]
    fn tests_that_do_not_end_are_ended() {
        let ended = |command: &str, patience| run(Command::new("sh").args(["-c", command]), patience).expect("it runs");
        assert_eq!(ended("exit 0", PATIENCE), None);
        assert_eq!(ended("exit 1", PATIENCE).as_deref(), Some("the tests do not survive it"));
        assert_eq!(ended("exec sleep 1000", Duration::ZERO).as_deref(), Some("the tests do not end"));
    }
}
