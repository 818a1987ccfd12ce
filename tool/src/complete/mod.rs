//! Finds a source checkout and runs cargo in it. Some commands need code that takes minutes to compile, so a program
//! can leave it out, and have cargo build it on demand.

mod build;

pub use build::built_in;

use crate::exit::{Exit, Refusal};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// The package's directory at build time. It may no longer exist.
const BUILT_FROM: &str = env!("CARGO_MANIFEST_DIR");

/// Builds the program that `options` select for `cargo run`, and runs the current command again in it. An error says
/// that `what` cannot be built, and suggests `installation`.
pub fn run_in(options: &[&str], what: &str, installation: &str) -> Result<Exit, Refusal> {
    checkout(&format!("build {what}")).map_err(|Refusal(why)| Refusal(format!("{why}, or install {installation}")))?;
    Err(Refusal(build::continue_in(cargo("run").args(options))))
}

/// Builds the program with this feature, and runs the current command again in it.
pub fn run_with(feature: &str) -> Result<Exit, Refusal> {
    let options = ["--package=synod-quick", "--features", feature, "--bin", &format!("synod-{feature}")];
    run_in(&options, feature, &format!("synod with --features {feature}"))
}

/// Returns the source checkout, or an error that says that the program "cannot `action`" without one.
pub fn checkout(action: &str) -> Result<PathBuf, Refusal> {
    project().ok_or_else(|| {
        let here = env::current_dir().unwrap_or_else(|_| ".".into());
        let found = format!("source checkout not found at {} or above", here.to_string_lossy().escape_debug());
        Refusal(format!("cannot {action}: {found}; run this command in a clone of the Synod repository"))
    })
}

/// Returns the checkout that contains the current directory, or else the one this program was built from.
pub fn project() -> Option<PathBuf> {
    env::current_dir().ok().and_then(|here| checkout_around(&here)).or_else(|| checkout_around(Path::new(BUILT_FROM)))
}

fn checkout_around(directory: &Path) -> Option<PathBuf> {
    let name = "name = \"synod-cli\"";
    let is_root = |root: &&Path| fs::read_to_string(root.join("cli/Cargo.toml")).is_ok_and(|text| text.contains(name));
    // On Windows, a canonical path starts with `\\?\`, so it is not the path under which cargo built this program.
    directory.ancestors().find(is_root).map(Path::to_path_buf)
}

/// Returns a cargo command for the [checkout](project), which must exist.
pub fn cargo(command: &str) -> Command {
    build::like_this_program(synod_mutator::cargo(), command, &project().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checkout_is_found_from_inside_it_and_another_project_is_not_one() {
        let directory = tempfile::tempdir().expect("a directory");
        let root = directory.path().canonicalize().expect("it exists");
        fs::create_dir_all(root.join("cli/src")).expect("a directory");
        for (package, found) in [("other-cli", None), ("synod-cli", Some(root.clone()))] {
            fs::write(root.join("cli/Cargo.toml"), format!("[package]\nname = \"{package}\"\n")).expect("a file");
            assert_eq!(checkout_around(&root.join("cli/src")), found);
        }
    }
}
