//! Handles Ctrl-C: the first stops the search gracefully, and the second exits immediately.

use crate::exit::Refusal;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The flag that Ctrl-C sets.
#[derive(Clone, Default)]
pub struct Interrupt(Arc<AtomicBool>);

impl Interrupt {
    /// Installs the handlers.
    pub fn listen() -> Result<Self, Refusal> {
        let interrupt = Interrupt::default();
        install(interrupt.flag())?;
        Ok(interrupt)
    }

    /// Makes Ctrl-C end the program at once, with the exit code of an interrupt.
    pub fn ends_the_program() -> Result<(), Refusal> {
        install(Arc::new(AtomicBool::new(true)))
    }

    /// Returns whether the user has pressed Ctrl-C.
    pub fn has_come(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Returns the flag, for a search to watch.
    pub fn flag(&self) -> Arc<AtomicBool> {
        self.0.clone()
    }
}

/// Makes Ctrl-C set a flag, or end the program if the flag is set.
#[cfg(not(target_family = "wasm"))]
fn install(is_set: Arc<AtomicBool>) -> Result<(), Refusal> {
    use signal_hook::{consts::SIGINT, flag};
    // The order matters: the first signal must find the flag unset, and set it.
    flag::register_conditional_shutdown(SIGINT, crate::exit::INTERRUPTED.into(), is_set.clone())
        .and_then(|_| flag::register(SIGINT, is_set))
        .map(drop)
        .map_err(|error| Refusal(format!("cannot install the Ctrl-C handler: {error}")))
}

#[cfg(target_family = "wasm")]
fn install(_: Arc<AtomicBool>) -> Result<(), Refusal> {
    Ok(())
}
