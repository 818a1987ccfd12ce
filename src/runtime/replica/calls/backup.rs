//! Writes a backup while the replica serves.

use super::handle::Replica;
use crate::runtime::env::thread::{blocking_recv, spawn_blocking};
use crate::runtime::env::{self, invariant, lock};
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::shared::call::{Action, Export, Task};
use crate::runtime::replica::storage::state_file::{Header, Provenance, create_backup, open_backup};
use crate::runtime::replica::values::encoding;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::{fmt, iter};
use tokio::sync::mpsc;

impl<C, O> Replica<C, O> {
    /// Writes the state to a new file while the replica keeps serving, and returns the index of its last command. The
    /// backup has every command that was acknowledged before the call.
    /// [`Options::restore`](super::Options::restore) founds a cluster from it.
    ///
    /// The file appears atomically and durably, has checksums, and is readable only by its owner. No other file is
    /// changed: of several backups to one name, one succeeds. A crash may leave a file `synod-*.draft` beside it.
    ///
    /// # Errors
    ///
    /// [`Error::Invalid`] if the file exists or cannot be written, and the errors of [`read`](Self::read).
    pub async fn backup(&self, file: impl Into<PathBuf>) -> Result<u64, Error> {
        let file = file.into();
        let failed = |error: &dyn fmt::Display| Error::Invalid(format!("cannot write {}: {error}", file.display()));
        let export = Arc::new(Export::default());
        let (index, _) = self.call(Action::Read(Task::Export(export.clone()))).await?;
        let (version, types) = self.shared.settings.formats.last_key_value().expect("a program has a format");
        let id = env::random();
        let log_index = lock(&self.shared.log.figures).last_log_index;
        let time = export.time.load(Relaxed);
        let numbering = lock(&self.shared.machine.numbering).clone();
        let position = numbering.position(index);
        let provenance =
            Provenance { id, log_index, types: types.clone(), time: (time > 0).then_some(time), numbering };
        let header = Header::new(*version, position, Some(provenance));
        let (chunks, mut received) = mpsc::channel(2);
        let target = file.clone();
        let writer = spawn_blocking(move || {
            let next = || blocking_recv(&mut received).unwrap_or(Some(Err("the backup was canceled".into())));
            create_backup(&target, &header, &mut iter::from_fn(next))
        });
        loop {
            let chunk = lock(&export.chunk).take();
            let is_last = !matches!(chunk, Some(Ok(_)));
            if chunks.send(chunk).await.is_err() || is_last {
                break;
            }
            if let Err(error) = self.call(Action::Local(Task::Export(export.clone()))).await {
                // The caller may exit at once, so the writer must have removed its draft by then.
                drop(chunks);
                let _ = writer.await;
                return Err(error);
            }
        }
        writer.await.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
        check_backup(&file, position);
        Ok(index)
    }
}

/// Checks that a power loss now leaves a whole backup at this position.
fn check_backup(file: &Path, index: u64) {
    let (Some(directory), Some(name)) = (file.parent(), file.file_name()) else { return };
    let read = |copy: &Path| -> Result<u64, MachineError> {
        let (header, _, mut reader) = open_backup(&copy.join(name))?;
        encoding::parts(reader.chunks()).try_for_each(|part| part.map(drop))?;
        Ok(header.index)
    };
    invariant::audit(directory, 1, |copy| match read(copy) {
        Ok(found) if found == index => Ok(()),
        found => Err(format!("the backup must have index {index}, but has {found:?}")),
    });
}
