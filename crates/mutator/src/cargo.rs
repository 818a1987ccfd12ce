//! Runs cargo from a program that cargo runs. `synod-quick` includes this file, so it uses only the standard library.

use std::env;
use std::process::Command;

/// Returns a command that runs cargo.
///
/// The command does not inherit the variables that cargo sets for the programs that it runs. Build scripts that saw
/// them would run again, and most packages would be rebuilt.
pub fn cargo() -> Command {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    for (name, _) in env::vars_os() {
        if ["OUT_DIR", "CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|own| name.to_string_lossy().starts_with(own)) {
            cargo.env_remove(name);
        }
    }
    cargo
}
