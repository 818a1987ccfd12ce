//! Measures the CPU time and memory of exhaustive searches. Each runs in a separate process, so that its peak resident
//! memory is isolated. The figures come from the Linux kernel.

use std::fs;
use std::process::Command;
use std::time::Instant;

/// The number of runs of each exploration; the median is reported.
pub const RUNS: usize = 5;

/// The state counts and resource usage of an exploration.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    pub unique: f64,
    pub generated: f64,
    /// User and system CPU time of all threads, in seconds.
    pub seconds: f64,
    /// Wall-clock time, in seconds.
    pub wall: f64,
    /// The increase in peak resident memory during the exploration, in bytes.
    pub bytes: f64,
}

/// Returns the run with the median CPU time.
pub fn median(mut costs: Vec<Cost>) -> Cost {
    costs.sort_by(|a, b| a.seconds.total_cmp(&b.seconds));
    costs[costs.len() / 2]
}

/// Runs this executable as a child process with `arguments`. The child must call [`measured`].
pub fn run(arguments: &[&str]) -> Cost {
    let myself = std::env::current_exe().expect("a program knows where it is");
    let output = Command::new(myself).args(arguments).output().expect("the program can run itself");
    let text = String::from_utf8(output.stdout).expect("figures are text");
    let figures: Vec<f64> = text.split_whitespace().filter_map(|figure| figure.parse().ok()).collect();
    let [unique, generated, seconds, wall, bytes] = figures[..] else {
        panic!("{}: {text}{}", arguments.join(" "), String::from_utf8_lossy(&output.stderr));
    };
    Cost { unique, generated, seconds, wall, bytes }
}

/// Measures `explore`, which returns its unique and generated state counts, and prints the cost for the parent process.
pub fn measured(explore: impl FnOnce() -> (u64, u64)) {
    let (ticks, resident, started) = (ticks(), kibibytes("VmHWM:"), Instant::now());
    let (unique, generated) = explore();
    let wall = started.elapsed().as_secs_f64();
    let seconds = (self::ticks() - ticks).max(1.0) / 100.0;
    println!("{unique} {generated} {seconds} {wall} {}", (kibibytes("VmHWM:") - resident) * 1024.0);
}

/// Returns the CPU time of this process, in clock ticks of 10 ms.
fn ticks() -> f64 {
    let stat = fs::read_to_string("/proc/self/stat").expect("a kernel that tells what a process has used");
    let fields: Vec<&str> = stat.rsplit(')').next().unwrap_or_default().split_whitespace().collect();
    // `utime` and `stime` are the 12th and 13th fields after the command name.
    fields[11..13].iter().filter_map(|field| field.parse::<f64>().ok()).sum()
}

fn kibibytes(key: &str) -> f64 {
    let status = fs::read_to_string("/proc/self/status").expect("a kernel that tells what a process has in use");
    let line = status.lines().find(|line| line.starts_with(key)).expect("the kernel tells the peak");
    line.split_whitespace().nth(1).and_then(|figure| figure.parse().ok()).expect("a number of kibibytes")
}
