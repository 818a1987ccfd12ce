//! Converts the JSON of a member record.

use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The fields that the form of 28eb5bf0 shares with the current one.
const SHARED: [&str; 7] = ["format", "store", "founders", "configured", "stores", "seen", "origin"];

/// The record that a `Replica` of commit 28eb5bf0 has written.
#[derive(Deserialize)]
struct OfReplica {
    is_admitted: bool,
    configured: Vec<String>,
    addresses: Vec<String>,
    /// The version of the last roster that `addresses` follows.
    roster: u64,
    newest: Option<Roster>,
}

#[derive(Deserialize)]
struct Roster {
    version: u64,
    /// Each change has its version and a role, which is `"Removed"` or an object whose one field has the address.
    changes: BTreeMap<usize, (u64, Value)>,
}

/// Gives the fields of a record their current form.
pub fn convert(fields: &mut Map<String, Value>) -> serde_json::Result<()> {
    // A host would take an unknown field for one of its program, and send it to its peers.
    fields.remove("postcard_peers");
    if fields.contains_key("addresses") {
        convert_replica(fields)?;
    }
    // A release before 0.1.1 keeps this field, and admits the node by its own rule.
    let is_admitted = fields.get("stage").is_none_or(|stage| stage == "admitted");
    if is_admitted && fields.get("founding").is_some_and(|founding| founding["is_complete"] != true) {
        fields.remove("founding");
    }
    Ok(())
}

fn convert_replica(fields: &mut Map<String, Value>) -> serde_json::Result<()> {
    let OfReplica { is_admitted, configured, addresses, roster, newest } =
        serde_json::from_value(fields.clone().into())?;
    let newest = newest.unwrap_or(Roster { version: roster, changes: BTreeMap::new() });
    let address_in = |role: &Value| Some(role.as_object()?.values().next()?.as_str()?.to_string());
    let changes = BTreeMap::from_iter(newest.changes.iter().map(|(id, (_, role))| (*id, address_in(role))));
    let mut leaving = BTreeMap::new();
    let mut edited = BTreeMap::new();
    for (id, address) in addresses.iter().enumerate().filter(|(_, address)| !address.is_empty()) {
        let is_outdated = newest.changes.get(&id).is_some_and(|(version, _)| *version > roster);
        let replicated = changes.get(&id).map_or(configured.get(id), Option::as_ref);
        if changes.get(&id) == Some(&None) {
            leaving.insert(id, address);
        } else if !is_outdated && replicated != Some(address) {
            edited.insert(id, address);
        }
    }
    fields.retain(|key, _| SHARED.contains(&key.as_str()));
    fields.insert("stage".into(), json!(if is_admitted { "admitted" } else { "waiting" }));
    fields.insert("version".into(), json!(newest.version));
    fields.insert("changes".into(), json!(changes));
    fields.insert("leaving".into(), json!(leaving));
    fields.insert("edited".into(), json!(edited));
    Ok(())
}
