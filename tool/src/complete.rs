//! Finds a source checkout and runs cargo in it. Some commands need code that takes minutes to compile, so a program
//! can leave it out, and have cargo build it on demand.

use crate::exit::{Exit, Refusal};
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// The package's directory at build time. It may no longer exist.
const BUILT_FROM: &str = env!("CARGO_MANIFEST_DIR");

/// Builds the program that `options` select for `cargo run`, and runs the current command again in it. An error says
/// that `what` cannot be built, and suggests `installation`.
pub fn run_in(options: &[&str], what: &str, installation: &str) -> Result<Exit, Refusal> {
    checkout(&format!("build {what}")).map_err(|Refusal(why)| Refusal(format!("{why}, or install {installation}")))?;
    end_as(cargo("run").args(options).arg("--").args(env::args_os().skip(1)))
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
    let mut cargo = synod_mutator::cargo();
    let checkout = project().unwrap_or_default();
    cargo.args([command, "--manifest-path"]).arg(checkout.join("Cargo.toml"));
    // That file has a part of the profiles, and cargo finds it only from a directory inside the checkout.
    cargo.arg("--config").arg(checkout.join(".cargo/config.toml"));
    // The first build takes minutes, so its progress is shown on a terminal.
    if !std::io::stderr().is_terminal() {
        cargo.arg("--quiet");
    }
    let is_dev_build = env::current_exe().is_ok_and(|program| program.parent().is_some_and(|it| it.ends_with("debug")));
    if !is_dev_build {
        cargo.arg("--release");
    }
    if let Some(directory) = built_in() {
        cargo.arg("--target-dir").arg(directory);
    }
    cargo
}

/// Returns cargo's directory in which this program was built, if it still exists.
pub fn built_in() -> Option<PathBuf> {
    let program = env::current_exe().ok()?;
    let directory = program.parent()?.parent()?;
    directory.join("CACHEDIR.TAG").exists().then(|| directory.to_path_buf())
}

/// Runs the other program in place of this one: signals and the exit code are passed on.
#[cfg(unix)]
fn end_as(command: &mut Command) -> Result<Exit, Refusal> {
    use std::os::unix::process::CommandExt;
    Err(unstarted(&command.exec()))
}

#[cfg(not(unix))]
fn end_as(command: &mut Command) -> Result<Exit, Refusal> {
    let status = command.status().map_err(|error| unstarted(&error))?;
    std::process::exit(status.code().unwrap_or(1))
}

fn unstarted(error: &std::io::Error) -> Refusal {
    Refusal(format!("cannot run cargo, which must build a part of this command: {error}"))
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
