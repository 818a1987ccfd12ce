//! The file that [`init`](crate::runtime::init) leaves in a directory. It permits one founding.

use super::Members;
use crate::runtime::env::fs;
use crate::runtime::store::disk::{replace_file, sync_parent};
use std::io::{self, Write};
use std::path::Path;

/// The name of the file. Only its existence counts.
pub(in crate::runtime) const PERMIT: &str = "synod.init";

const EXPLANATION: &str = "This directory may found a new cluster. The founding removes this file.\n";

/// Durably permits a founding to the node with this directory.
pub(in crate::runtime) fn grant_permit(directory: &Path) -> io::Result<()> {
    replace_file(&directory.join(PERMIT), &mut |file| file.write_all(EXPLANATION.as_bytes()))
}

impl Members {
    /// Looks for the permit, which an operator may grant while the node runs.
    pub(super) fn find_permit(&self) -> bool {
        let has_permit = fs::exists(&self.permit);
        self.live().has_permit = has_permit;
        has_permit
    }

    /// Removes the permit. The admission must be durable, or else a crash would leave a directory that needs it again.
    pub(super) fn use_up_permit(&self) -> io::Result<()> {
        let removed = fs::remove_file(&self.permit).and_then(|()| sync_parent(&self.permit));
        let named = |error: io::Error| {
            io::Error::new(error.kind(), format!("cannot remove {}: {error}", self.permit.display()))
        };
        removed.map_err(named)
    }
}
