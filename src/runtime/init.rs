//! The step with which an operator permits a new cluster.

use super::env::{fs, private};
use super::host::{self, Record, Stage, grant_permit};
use super::node::Error;
use super::node::hosting::Site;
use super::store::disk;
use super::{gfs, replica};
use std::io;
use std::path::Path;

/// Permits the founding of one new cluster, or one restore. Call it once, on the data directory of one founder.
///
/// An empty directory looks the same at the first start as after a lost disk. So without this call, a node with an
/// empty directory only joins a cluster, and waits otherwise. A cluster whose addresses are all loopback needs no
/// `init`, and neither does a directory that has data.
///
/// The call creates `directory` if it is missing, and leaves the file `synod.init` in it, which the founding removes.
/// The founder may be running already: it notices the file within a second. Until the founding, the call may be
/// repeated.
///
/// **Do not call it at every start.** A founder that has lost its disk would then found an empty cluster. Give your
/// program a command for it, which an operator runs:
///
/// ```
/// # fn main() -> Result<(), synod::runtime::node::Error> {
/// if let [_, command, directory] = &Vec::from_iter(std::env::args())[..]
///     && command == "init"
/// {
///     return synod::runtime::init(directory);
/// }
/// # Ok(())
/// # }
/// ```
///
/// It applies to every handle that creates its own directory. For a [CRDT](super::crdt), call it on exactly one
/// replica, which founds the cluster alone. The key-value server has its own command `init`.
///
/// # Errors
///
/// Fails with [`Error::Init`] if the directory belongs to a cluster already, or cannot be written.
pub fn init(directory: impl AsRef<Path>) -> Result<(), Error> {
    let directory = directory.as_ref();
    let initialize = || {
        if belongs_to_cluster(directory)? {
            return Err(io::Error::other("it belongs to a cluster already; start the node, or use a new directory"));
        }
        private::create_directory(directory)?;
        grant_permit(directory)
    };
    initialize().map_err(|error| Error::Init(format!("cannot initialize {}: {error}", directory.display())))
}

fn belongs_to_cluster(directory: &Path) -> io::Result<bool> {
    let of_gfs = directory.join(gfs::NODE);
    for file in [directory.join(host::FILE), directory.join(replica::RECORD), of_gfs.join(host::FILE)] {
        if let Some(record) = Record::read(&file)? {
            return Ok(record.stage > Stage::Waiting);
        }
    }
    // Storage that was created without a host needs no admission.
    Ok([directory, &of_gfs].into_iter().any(|directory| fs::exists(&Site::storage_in(directory).join(disk::FILE))))
}
