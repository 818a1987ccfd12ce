//! Announces where the sources of the library and of each family are.
//!
//! The mutants are compiled from those sources, and the tool embeds some of them. Outside a checkout the packages are
//! not beside each other, and cargo passes a package's directory only to the build scripts of its direct dependents.
//! Those of this package get `DEP_SYNOD_MODELS_DIRECTORY`, `…_LIBRARY`, `…_RAFT`, and a variable for each family.

use std::env;
use std::error::Error;

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::metadata=directory={}", env::var("CARGO_MANIFEST_DIR")?);
    let library =
        format!("DEP_SYNOD_{}_{}_DIRECTORY", env!("CARGO_PKG_VERSION_MAJOR"), env!("CARGO_PKG_VERSION_MINOR"));
    let library = env::var(library).map_err(|_| "`links` of the package synod must end in its version")?;
    println!("cargo::metadata=library={library}");
    for (variable, directory) in env::vars_os() {
        let package = variable.to_str().and_then(|variable| variable.strip_prefix("DEP_SYNOD_MODELS_"));
        if let Some(family) = package.and_then(|package| package.strip_suffix("_DIRECTORY")) {
            println!("cargo::metadata={family}={}", directory.display());
        }
    }
    println!("cargo::rerun-if-changed=build.rs");
    Ok(())
}
