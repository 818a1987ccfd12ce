//! Signal handling: shuts down on Ctrl-C or `SIGTERM`, and survives `SIGXFSZ`.

use super::refusal;
use crate::exit::Refusal;
#[cfg(unix)]
use std::sync::Arc;

/// Listens from now on; the future ends when the service is to end.
#[cfg(unix)]
pub fn listen() -> Result<impl Future<Output = ()>, Refusal> {
    use tokio::signal::unix::{SignalKind, signal};
    outlive_file_limits()?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(refusal)?;
    let mut terminate = signal(SignalKind::terminate()).map_err(refusal)?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// From now on a file that may not grow is like a disk that is full: an error of the write, and not the end of the
/// program.
pub fn outlive_file_limits() -> Result<(), Refusal> {
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default()).map_err(refusal)?;
    Ok(())
}

/// Listens from now on; the future ends when the service is to end.
#[cfg(not(unix))]
pub fn listen() -> Result<impl Future<Output = ()>, Refusal> {
    let interrupt = async { tokio::signal::ctrl_c().await.map_err(refusal) };
    Ok(async move { _ = interrupt.await })
}
