//! The setup shared by all fuzz targets.
//!
//! A panic that a reader catches is not a finding: an actor may panic on a recording, and redb on a corrupt file. By
//! default, libFuzzer stops at any panic, caught or not.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, set_hook};
use std::path::PathBuf;
use std::{env, fs, process};

/// Names the directory into which a target writes its seeds before it starts.
const SEEDS: &str = "SYNOD_FUZZ_SEEDS";

thread_local! {
    static LAST_PANIC: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Writes the seeds if `SYNOD_FUZZ_SEEDS` is set, and installs a panic hook that does not abort on caught panics.
///
/// # Panics
///
/// Panics if the seeds cannot be written.
pub fn begin(seeds: fn() -> Vec<Vec<u8>>) {
    if let Some(directory) = env::var_os(SEEDS).map(PathBuf::from) {
        fs::create_dir_all(&directory).expect("the directory can be made");
        for (number, seed) in seeds().iter().enumerate() {
            fs::write(directory.join(format!("seed-{number}")), seed).expect("a seed can be written");
        }
    }
    set_hook(Box::new(|panic| LAST_PANIC.set(panic.to_string())));
}

/// Runs `read` on the input, and aborts with a finding if it panics.
pub fn run(read: fn(&[u8]), input: &[u8]) {
    if catch_unwind(AssertUnwindSafe(|| read(input))).is_err() {
        eprintln!("{}", LAST_PANIC.take());
        process::abort();
    }
}
