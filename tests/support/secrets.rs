//! Shared secrets, and addresses that need one.

use std::path::{Path, PathBuf};

/// Two secrets, as `openssl rand -hex 32` prints them.
pub const SECRETS: [&str; 2] = [
    "9ee9efd84c5dfdd962f0f9b5f6b493dad672233d9dc7d571530167724dc44eef",
    "13839b91c06837a2175f76a6181c82e950f577371c2d950e91930648cf7b8074",
];

/// Writes a file with the first secret to `directory`, and returns its path.
pub fn secret_file(directory: &Path) -> PathBuf {
    let file = directory.join("secret");
    std::fs::write(&file, format!("{}\n", SECRETS[0])).expect("there is room");
    file
}

/// Returns another spelling of an address at `127.0.0.1`, which does not count as loopback. On Unix, a connection to it
/// still arrives at that address, so no test reaches another machine even if a guard fails.
pub fn as_remote(address: impl ToString) -> String {
    address.to_string().replace("127.0.0.1", "0.0.0.0")
}
