//! Puts a node on its [host](crate::runtime::host): opens its directory, watches it, and copies it to a replacement.

mod fallback;
mod replacement;
mod site;
mod supervisor;

pub(in crate::runtime) use replacement::Exporter;
pub use site::knowing_peer;
pub(in crate::runtime) use site::{Site, blocking, peer_knowing_another};
pub use supervisor::Policy;
pub(in crate::runtime) use supervisor::{ADMISSION_TIMEOUT, Supervisor};
