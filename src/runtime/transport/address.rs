//! The syntax of addresses.

use std::net::SocketAddrV6;

/// Returns whether a text is `host:port`; the host is not looked up.
pub(in crate::runtime) fn is_address(text: &str) -> bool {
    let Some((host, port)) = text.rsplit_once(':') else { return false };
    let is_host = match host.starts_with('[') {
        true => text.parse::<SocketAddrV6>().is_ok(),
        false => !host.is_empty() && !host.contains(|char: char| char.is_whitespace() || ":/[]@".contains(char)),
    };
    is_host && port.parse::<u16>().is_ok()
}

/// Returns the port of `host:port`.
pub(in crate::runtime) fn port_of(address: &str) -> Option<u16> {
    address.rsplit_once(':')?.1.parse().ok()
}

/// Returns the reason why `text` is not a valid `host:port` address, or `None` if it is valid.
pub fn no_address(text: &str) -> Option<String> {
    if is_address(text) {
        return None;
    }
    let hint = match text.split_once("://") {
        Some((scheme, _)) => format!("; remove {scheme}://"),
        None if text.matches(':').count() > 1 => "; put an IPv6 address in brackets, as in [::1]:7400".to_string(),
        None => String::new(),
    };
    Some(format!("\"{text}\" is not of the form host:port{hint}"))
}
