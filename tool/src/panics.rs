//! Builds systems, and reports an inconsistent one as a one-line error instead of a panic.

use crate::exit::Refusal;
use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, OnceLock};

/// Builds systems, while the program has only one thread: panics of other threads would not be printed.
pub fn build<T>(systems: impl FnOnce() -> T) -> Result<T, Refusal> {
    let place = Arc::new(OnceLock::new());
    let seen = place.clone();
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        seen.get_or_init(|| info.location().map(ToString::to_string));
    }));
    let built = panic::catch_unwind(AssertUnwindSafe(systems));
    panic::set_hook(print);
    built.map_err(|payload| {
        let text = payload.downcast_ref::<&str>().copied();
        let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
        let line = text.and_then(|text| text.lines().next()).unwrap_or("no message");
        let place = place.get().cloned().flatten().unwrap_or("an unknown location".to_string());
        Refusal(format!("cannot build a system: panic at {place}: {line}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    /// Set in the process that the test starts.
    const ALONE: &str = "SYNOD_TEST_ALONE";

    /// The panic hook belongs to the process. So the test runs again in a process of its own, whose standard error
    /// shows what was printed.
    #[test]
    fn what_cannot_be_built_is_refused_in_a_line() {
        if std::env::var_os(ALONE).is_none() {
            let mut program = Command::new(std::env::current_exe().expect("this program"));
            program.args(["--exact", "--nocapture", "panics::tests::what_cannot_be_built_is_refused_in_a_line"]);
            let output = program.env(ALONE, "").output().expect("it runs");
            assert!(String::from_utf8_lossy(&output.stdout).contains("1 passed"), "{output:?}");
            assert_eq!(String::from_utf8_lossy(&output.stderr), "");
            return;
        }
        let refusal = build(|| panic!("a timer of {} ticks\nand more", 7)).map(|()| "built").expect_err("it panicked");
        assert!(refusal.0.starts_with("cannot build a system: panic at tool/src/panics.rs:"), "{refusal:?}");
        assert!(refusal.0.ends_with(": a timer of 7 ticks"), "{refusal:?}");
    }
}
