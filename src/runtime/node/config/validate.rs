//! Rejects settings in a configuration file that are certainly mistakes. A configuration built in code may use them:
//! its addresses, for example, can be placeholders.

use super::{Config, ConfigError, wrong};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::{Component, Path};

/// Checks every setting.
pub fn none(config: &Config, file: Option<&Path>) -> Result<(), ConfigError> {
    if config.cluster.trim().is_empty() {
        let reason = format!("{:?} must not be blank; choose a name that no other cluster uses", config.cluster);
        return Err(wrong("cluster", reason));
    }
    distinct(&config.addresses)?;
    let tls = config.transport.tls.as_ref();
    let paths = [
        ("data", config.data.as_ref()),
        ("record.directory", config.record.directory.as_ref()),
        ("transport.secret_file", config.transport.secret_file.as_ref()),
        ("transport.tls.ca", tls.map(|files| &files.ca)),
        ("transport.tls.certificate", tls.map(|files| &files.certificate)),
        ("transport.tls.key", tls.map(|files| &files.key)),
    ];
    paths.into_iter().filter_map(|(key, path)| Some((key, path?))).try_for_each(|(key, path)| literal(key, path, file))
}

/// Checks that each process has an address of its own. Removed processes have none, and port 0 is any that is free.
fn distinct(addresses: &[String]) -> Result<(), ConfigError> {
    let mut places = BTreeMap::new();
    for (id, address) in addresses.iter().enumerate() {
        let Some(place) = place(address) else { continue };
        if let Some(other) = places.insert(place, id) {
            let reason = format!("processes {other} and {id} have the same address, \"{address}\"; give each its own");
            return Err(wrong("addresses", reason));
        }
    }
    Ok(())
}

/// Returns host and port in a canonical form.
fn place(address: &str) -> Option<(String, u16)> {
    let (host, port) = address.rsplit_once(':')?;
    let port = port.parse().ok().filter(|port| *port != 0)?;
    let number = host.trim_matches(['[', ']']).parse::<IpAddr>();
    Some((number.map_or_else(|_| host.to_lowercase(), |number| number.to_string()), port))
}

/// Checks that a path can be meant literally.
fn literal(key: &str, path: &Path, file: Option<&Path>) -> Result<(), ConfigError> {
    synod_platform::files::check_path(path, file).map_err(|reason| wrong(key, reason))?;
    let Some(Component::Normal(first)) = path.components().next() else { return Ok(()) };
    let first = first.to_string_lossy();
    if first != "~" && !first.starts_with('$') {
        return Ok(());
    }
    let path = path.display();
    let reason = format!("{first} is not expanded in \"{path}\"; write the full path, or ./{path} for that name");
    Err(wrong(key, reason))
}
