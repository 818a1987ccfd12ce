//! The server's use of the [host](synod::runtime::host)'s member record, which takes precedence over the configuration.

mod changes;

pub use changes::{Change, KEY, changes_in, decode, encode};
pub use synod::runtime::host::{Changes, Members};

use crate::config::Settings;
use crate::exit::Refusal;
use crate::refusal;
use std::path::Path;
use synod::runtime::host::FILE;

/// Creates the record of new storage in `directory`. A joining node passes the `changes` that the cluster has reported.
pub fn create(directory: &Path, settings: &Settings, founders: usize, changes: Changes) -> Result<Members, Refusal> {
    let is_founding = changes == Changes::default();
    let members = Members::new(&directory.join(FILE), settings.owner(), founders, &settings.node.addresses, changes);
    // A majority of the founders serves without the others, and must not wait for those to keep its idempotency keys.
    if is_founding {
        members.start_all_features();
    }
    members.save().map(|()| members).map_err(refusal)
}

/// Opens the node's record. The configuration must list the same nodes. Storage from an earlier version has no record,
/// and adopts the configured nodes.
pub fn open(settings: &Settings) -> Result<Members, Refusal> {
    let (file, configured) = (settings.data.join(FILE), &settings.node.addresses);
    let adopted = || Members::new(&file, settings.owner(), configured.len(), configured, Changes::default());
    let members = Members::read(&file, settings.owner()).map_err(refusal)?.unwrap_or_else(adopted);
    let (founders, known) = (Vec::from_iter(0..members.founders()), present(&members.list().1));
    if ![founders, present(&members.configured()), known.clone()].contains(&present(configured)) {
        return Err(Refusal(format!(
            "addresses: the configuration lists {}, but the cluster of this store has {}; restore the list, and change \
             membership while the cluster runs (see '{} members --help')",
            in_words(&present(configured)),
            in_words(&known),
            crate::output::program()
        )));
    }
    members.configure(configured);
    members.save().map(|()| members).map_err(refusal)
}

/// Returns the IDs of the nodes that have an address.
pub fn present(addresses: &[String]) -> Vec<usize> {
    (0..addresses.len()).filter(|id| !addresses[*id].is_empty()).collect()
}

/// Names these nodes, as in "nodes 0, 1 and 2".
pub fn in_words(members: &[usize]) -> String {
    let names: Vec<String> = members.iter().map(ToString::to_string).collect();
    match &names[..] {
        [] => "no node".to_string(),
        [one] => format!("node {one}"),
        [all @ .., last] => format!("nodes {} and {last}", all.join(", ")),
    }
}
