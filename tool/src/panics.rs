//! Reports a panic in the program's own code, such as an inconsistent system, as a one-line error.

use crate::exit::Refusal;
use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

thread_local! {
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
    /// The location of this thread's last caught panic.
    static PLACE: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Builds systems.
pub fn build<T>(systems: impl FnOnce() -> T) -> Result<T, Refusal> {
    catch(systems).map_err(|why| Refusal(format!("cannot build a system: {why}")))
}

/// Calls `run`. If it panics, returns the location and the first line of the message instead of printing them.
pub fn catch<T>(run: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| match IS_CATCHING.get() {
            true => PLACE.set(info.location().map(ToString::to_string)),
            false => print(info),
        }));
    });
    let was_catching = IS_CATCHING.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(run));
    IS_CATCHING.set(was_catching);
    result.map_err(|payload| {
        let text = payload.downcast_ref::<&str>().copied();
        let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
        let line = text.and_then(|text| text.lines().next()).unwrap_or("no message");
        format!("panic at {}: {line}", PLACE.take().unwrap_or("an unknown location".to_string()))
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
