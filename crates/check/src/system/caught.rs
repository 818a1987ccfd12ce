//! Catches and records panics in handlers, observers and properties, without printing them.
//!
//! Such a panic ends one branch of a search, one simulation run, or one replay of a recording. The verdict shows one
//! panic, with the run that leads to it. This module installs a panic hook that suppresses the output of the rest. All
//! unrelated panics are passed to the previous hook.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe, PanicHookInfo, catch_unwind};
use std::sync::Once;
use std::thread;

thread_local! {
    /// Whether the thread is inside [`caught`].
    static IS_CAUGHT: Cell<bool> = const { Cell::new(false) };
    /// The place and the message of the last panic that was caught.
    static LAST: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Calls `act`, and returns the message of its panic if it panics.
pub(crate) fn caught<T>(act: impl FnOnce() -> T) -> Result<T, String> {
    hook();
    let outside = IS_CAUGHT.replace(true);
    let result = catch_unwind(AssertUnwindSafe(act));
    IS_CAUGHT.set(outside);
    result.map_err(|payload| panic_message(&*payload))
}

/// Calls `act`. If it panics, returns the location and the first line of the message instead of printing them.
pub fn catch_with_location<T>(act: impl FnOnce() -> T) -> Result<T, String> {
    caught(act).map_err(|message| {
        // A panic that is resumed from another thread does not reach this thread's hook.
        let located = last_panic().filter(|last| last.ends_with(&message));
        let text = located.unwrap_or_else(|| format!("at an unknown location: {message}"));
        format!("panic {}", text.lines().next().unwrap_or_default())
    })
}

/// Takes the place and the message of the last panic that this thread has caught.
pub(crate) fn last_panic() -> Option<String> {
    LAST.take()
}

/// Returns the message of a panic.
fn panic_message(payload: &(dyn Any + Send)) -> String {
    let text = payload
        .downcast_ref::<&str>()
        .map(|text| text.to_string())
        .or_else(|| payload.downcast_ref::<String>().cloned());
    text.unwrap_or_else(|| "a panic without a message".to_string())
}

/// Installs the hook, once.
fn hook() {
    static HOOK: Once = Once::new();
    // A thread that panics cannot change the hook. A panic that aborts is not caught, and so must be printed.
    if HOOK.is_completed() || thread::panicking() || cfg!(panic = "abort") {
        return;
    }
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| if IS_CAUGHT.get() { keep(info) } else { print(info) }));
    });
}

fn keep(info: &PanicHookInfo<'_>) {
    let place = info.location().map(|place| format!("at {place}: ")).unwrap_or_default();
    LAST.set(Some(format!("{place}{}", panic_message(info.payload()))));
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn a_panic_is_told_with_its_place() {
        assert_eq!(caught(|| 1), Ok(1));
        assert_eq!(last_panic(), None);
        let line = line!() + 1;
        assert_eq!(caught(|| panic!("no {}", 1)), Err::<(), _>("no 1".to_string()));
        let said = last_panic().expect("it was caught");
        assert!(said.starts_with("at ") && said.contains(&format!("caught.rs:{line}:")), "{said}");
        assert!(said.ends_with(": no 1"), "{said}");
        assert_eq!(last_panic(), None);
        let line = catch_with_location::<()>(|| panic!("first\nsecond")).expect_err("it panicked");
        assert!(line.starts_with(&format!("panic at {}:", file!())) && line.ends_with(": first"), "{line}");
    }

    /// The test above runs in a process of its own, whose standard error shows what was printed.
    #[test]
    fn nothing_is_printed() {
        let test = "system::caught::tests::a_panic_is_told_with_its_place";
        let program = std::env::current_exe().expect("this program");
        let output = Command::new(program).args(["--exact", test, "--nocapture"]).output().expect("it runs");
        assert!(String::from_utf8_lossy(&output.stdout).contains("1 passed"));
        assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    }

    #[test]
    fn nested_calls_each_catch_their_own_panic() {
        let outside = caught(|| {
            assert_eq!(caught::<()>(|| panic!("inside")), Err("inside".to_string()));
            panic!("outside");
        });
        assert_eq!(outside, Err::<(), _>("outside".to_string()));
        assert!(last_panic().is_some_and(|said| said.ends_with(": outside")));
    }
}
