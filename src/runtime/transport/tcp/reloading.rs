//! Reloads certificates when their files change.

use crate::runtime::env::{self, fs, thread::spawn_blocking};
use std::fmt::{self, Debug, Display, Formatter};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The time between two reads of the files.
const INTERVAL: Duration = Duration::from_secs(1);

/// A value that is loaded from files, such as a TLS configuration, and loaded again when their contents change.
///
/// The files are read once a second until the last clone is dropped. If loading fails, as it may while files are being
/// replaced one by one, the error is logged and the previous value stays in use.
#[derive(Clone)]
pub struct Reloading<T>(watch::Receiver<T>);

impl<T> Debug for Reloading<T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reloading").finish_non_exhaustive()
    }
}

impl<T: Clone + Send + Sync + 'static> Reloading<T> {
    /// Calls `load` now, and again on a blocking thread whenever one of `files` has changed.
    ///
    /// # Errors
    ///
    /// Returns the error of the first call.
    ///
    /// # Panics
    ///
    /// Panics outside a tokio runtime.
    pub fn start<E: Display>(
        files: Vec<PathBuf>,
        load: impl Fn() -> Result<T, E> + Send + Sync + 'static,
    ) -> Result<Self, E> {
        // Read first, so that a change during the load is noticed later.
        let mut contents = read(&files);
        let (sender, receiver) = watch::channel(load()?);
        let source = Arc::new((files, load));
        env::spawn(async move {
            while timeout(INTERVAL, sender.closed()).await.is_err() {
                let (source, sender) = (source.clone(), sender.clone());
                let reloaded = spawn_blocking(move || {
                    let (files, load) = &*source;
                    let now = read(files);
                    if now != contents {
                        match load() {
                            Ok(value) => {
                                sender.send_replace(value);
                                tracing::info!("reloaded {files:?}");
                            }
                            Err(error) => tracing::warn!("the previous certificates stay in use: {error}"),
                        }
                    }
                    now
                });
                let Ok(now) = reloaded.await else { return };
                contents = now;
            }
        });
        Ok(Reloading(receiver))
    }

    /// Returns the value that was last loaded successfully.
    pub fn current(&self) -> T {
        self.0.borrow().clone()
    }

    /// Wraps a value that has no files, and never changes.
    pub(super) fn fixed(value: T) -> Self {
        Reloading(watch::channel(value).1)
    }
}

/// Compares contents, not times of modification, which a copy or a swapped symbolic link may preserve.
fn read(files: &[PathBuf]) -> Vec<Option<Vec<u8>>> {
    files.iter().map(|file| fs::read(file).ok()).collect()
}
