//! Keeps a node without credentials on loopback.

use crate::config::Settings;
use synod::runtime::Config;
use synod::runtime::transport::loopback::find_remote;

/// Fails unless the node may listen on its configured addresses, and dial the `members`.
pub async fn check_start(settings: &Settings, members: &[String]) -> Result<(), String> {
    let node = &settings.node;
    node.transport.check_secret().map_err(|error| error.to_string())?;
    let peers = members.iter().enumerate().filter(|(id, _)| *id != node.id).map(|(_, address)| address.as_str());
    let addresses = [settings.own_address(), &settings.http].into_iter().chain(peers);
    check(node, &Vec::from_iter(addresses.map(String::from))).await
}

/// Fails unless the node may use these addresses. The error names all settings that it lacks.
pub async fn check(node: &Config, addresses: &[String]) -> Result<(), String> {
    // An admin token does not suffice, because it leaves the keys open.
    let has_tokens = node.application.contains_key("token_file");
    let missing = match (node.transport.has_credentials(), has_tokens) {
        _ if node.transport.insecure => return Ok(()),
        (true, true) => return Ok(()),
        (true, false) => "application.token_file to a file",
        (false, true) => "transport.secret_file (the same secret on all nodes) to a file",
        (false, false) => "transport.secret_file (the same secret on all nodes) and application.token_file to files",
    };
    let Some(remote) = find_remote(addresses).await else { return Ok(()) };
    Err(format!(
        "{remote}, so peers and clients must be authenticated; set {missing} made with `openssl rand -hex 32 > FILE`, \
         or set transport.insecure = true"
    ))
}
