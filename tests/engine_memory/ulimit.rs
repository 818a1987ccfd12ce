//! Runs a test in a process of its own, under a limit on memory.

use rustix::process::{Resource, Rlimit, setrlimit};
use std::process::Command;

/// The variable that marks the limited process.
const MARK: &str = "SYNOD_TEST_ULIMIT";

/// Runs `test` once under `ulimit -d` and once under `ulimit -v`, each of which leaves it about `mebibytes`. It does so
/// by starting the calling test again, so call it once, and on the test's own thread.
///
/// # Panics
///
/// Panics if a limited process fails.
pub fn under_ulimits(mebibytes: u64, test: impl FnOnce()) {
    if let Ok(option) = std::env::var(MARK) {
        // Only this process knows how much it has mapped, which depends on the build and on the C library.
        let label = if option == "data" { "VmData:" } else { "VmSize:" };
        let status = std::fs::read_to_string("/proc/self/status").expect("Linux reports the status");
        let amount = status.lines().find_map(|line| line.strip_prefix(label)).expect("the status has the amount");
        let kibibytes: u64 = amount.trim_end_matches("kB").trim().parse().expect("it is a number");
        let limit = Some((kibibytes << 10) + (mebibytes << 20));
        let resource = if option == "data" { Resource::Data } else { Resource::As };
        setrlimit(resource, Rlimit { current: limit, maximum: limit }).expect("a limit can be lowered");
        return test();
    }
    let name = std::thread::current().name().expect("a test's thread has its name").to_string();
    for option in ["data", "addresses"] {
        let mut command = Command::new(std::env::current_exe().expect("the test has a program"));
        let output = command
            .args(["--exact", &name, "--include-ignored", "--nocapture"])
            .env(MARK, option)
            .output()
            .expect("it starts");
        let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success() && text.contains("1 passed"), "limit on {option}: {}\n{text}", output.status);
    }
}
