//! Signal handling: shuts down on Ctrl-C or `SIGTERM`, and survives `SIGHUP` and `SIGXFSZ`.

use super::refusal;
use crate::exit::Refusal;
#[cfg(unix)]
use std::{sync::Arc, time::Duration};

/// The time after a signal at which the process exits, whatever it is waiting for. It exceeds the timeouts of an
/// orderly shutdown.
#[cfg(unix)]
const DEADLINE: Duration = Duration::from_secs(15);

/// Installs the signal handlers. The future completes when the service must shut down.
#[cfg(unix)]
pub fn listen() -> Result<impl Future<Output = ()>, Refusal> {
    use tokio::signal::unix::{SignalKind, signal};
    outlive_file_limits()?;
    enforce_deadline().map_err(refusal)?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(refusal)?;
    let mut terminate = signal(SignalKind::terminate()).map_err(refusal)?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// Ends the process [`DEADLINE`] after the first signal. A thread does this, because a hung disk can block any task,
/// also during startup.
#[cfg(unix)]
fn enforce_deadline() -> std::io::Result<()> {
    use signal_hook::consts::{SIGINT, SIGTERM};
    use signal_hook::low_level::{exit, pipe};
    use std::io::{Read, Write, stderr};
    use std::thread;
    let (mut signals, sender) = std::os::unix::net::UnixStream::pair()?;
    pipe::register(SIGINT, sender.try_clone()?)?;
    pipe::register(SIGTERM, sender)?;
    let watch = move || {
        if signals.read_exact(&mut [0]).is_ok() {
            thread::sleep(DEADLINE);
            let why =
                format!("error: no shutdown within {DEADLINE:?}; is the disk hung? Acknowledged writes are durable");
            // Standard error may be on the same disk.
            let _ = thread::Builder::new().spawn(move || writeln!(stderr(), "{why}"));
            thread::sleep(Duration::from_millis(100));
            exit(crate::exit::Exit::NotSo.code().into());
        }
    };
    thread::Builder::new().name("synod-deadline".into()).spawn(watch).map(drop)
}

/// Makes exceeding the file size limit a write error, like a full disk, instead of a fatal signal.
pub fn outlive_file_limits() -> Result<(), Refusal> {
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default()).map_err(refusal)?;
    Ok(())
}

/// Ignores `SIGHUP`, which comes from a closed terminal, from log rotation, or as a request to reload. Certificates are
/// reloaded without it.
pub fn ignore_hangup() -> Result<(), Refusal> {
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGHUP, Arc::default()).map_err(refusal)?;
    Ok(())
}

/// Installs the signal handlers. The future completes when the service must shut down.
#[cfg(not(unix))]
pub fn listen() -> Result<impl Future<Output = ()>, Refusal> {
    let interrupt = async { tokio::signal::ctrl_c().await.map_err(refusal) };
    Ok(async move { _ = interrupt.await })
}
