//! A monotonic clock. In a browser, that of the standard library panics.

#[cfg(all(target_family = "wasm", target_os = "unknown"))]
pub use hosted::Instant;
#[cfg(not(all(target_family = "wasm", target_os = "unknown")))]
pub use std::time::Instant;

/// A clock that the program supplies.
pub mod hosted {
    use std::sync::OnceLock;
    use std::time::Duration;

    /// Returns the time since any fixed moment. Until this is set, no time passes.
    pub static CLOCK: OnceLock<fn() -> Duration> = OnceLock::new();

    /// A reading of [`CLOCK`].
    #[derive(Clone, Copy, Debug)]
    pub struct Instant(Duration);

    impl Instant {
        /// Reads the clock.
        pub fn now() -> Self {
            Instant(CLOCK.get().map_or(Duration::ZERO, |clock| clock()))
        }

        /// Returns the time since this reading.
        pub fn elapsed(&self) -> Duration {
            Self::now().0.saturating_sub(self.0)
        }
    }
}
