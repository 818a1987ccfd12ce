//! Handles Ctrl-C: the first stops the search gracefully, and the second exits immediately.

use crate::exit::{INTERRUPTED, Refusal};
use signal_hook::consts::SIGINT;
use signal_hook::flag;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The flag that Ctrl-C sets.
#[derive(Clone, Default)]
pub struct Interrupt(Arc<AtomicBool>);

impl Interrupt {
    /// Installs the handlers.
    pub fn listen() -> Result<Self, Refusal> {
        let interrupt = Interrupt::default();
        let told = interrupt.flag();
        // The order matters: the first signal must find the flag unset, and set it.
        flag::register_conditional_shutdown(SIGINT, INTERRUPTED.into(), told.clone())
            .and_then(|_| flag::register(SIGINT, told))
            .map_err(|error| Refusal(format!("cannot install the Ctrl-C handler: {error}")))?;
        Ok(interrupt)
    }

    /// Makes Ctrl-C end the program at once, with the exit code of an interrupt.
    pub fn ends_the_program() -> Result<(), Refusal> {
        let always = Arc::new(AtomicBool::new(true));
        flag::register_conditional_shutdown(SIGINT, INTERRUPTED.into(), always)
            .map(|_| ())
            .map_err(|error| Refusal(format!("cannot install the Ctrl-C handler: {error}")))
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
