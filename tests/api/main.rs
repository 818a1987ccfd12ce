//! Compares the public interface of the library with that of a released commit, for each selection of features.
//!
//! `cargo run -p synod-api -- COMMIT` prints each break and exits with 1 if there is one.

mod interface;
#[cfg(test)]
mod tests;

use interface::Interface;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::{env, fs};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const FEATURES: [&str; 3] = ["--no-default-features", "--features=runtime", "--all-features"];

/// The options that make rustdoc write JSON. They are unstable, so they also need `RUSTC_BOOTSTRAP`.
const AS_JSON: [&str; 3] = ["-Zunstable-options", "--output-format=json", "--document-hidden-items"];

fn main() -> ExitCode {
    let outcome = match &env::args().skip(1).collect::<Vec<_>>()[..] {
        [commit] if !commit.starts_with('-') => count_breaks(commit),
        _ => Err("usage: synod-api COMMIT".into()),
    };
    match outcome {
        Ok(0) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(2)
        }
    }
}

fn count_breaks(commit: &str) -> Result<usize> {
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let target = env::var_os("CARGO_TARGET_DIR").map_or(project.join("target"), PathBuf::from);
    // A directory of its own: build scripts watch `RUSTC_BOOTSTRAP`, so sharing one would rebuild the whole workspace.
    let target = std::path::absolute(target)?.join("api");
    let released = check_out(&project, commit, &target.join("released"))?;
    let mut count = 0;
    for features in FEATURES {
        let before = document(&released, features, &target)?;
        let breaks = document(&project, features, &target)?.breaks_of(&before);
        println!("{features}: {} breaks among the {} items of {commit}", breaks.len(), before.len());
        breaks.iter().for_each(|line| println!("  {line}"));
        count += breaks.len();
    }
    Ok(count)
}

/// Unpacks the tree of a commit into `directory`, in place of what was there.
fn check_out(project: &Path, commit: &str, directory: &Path) -> Result<PathBuf> {
    if directory.exists() {
        fs::remove_dir_all(directory)?;
    }
    fs::create_dir_all(directory)?;
    let archive = directory.join("source.tar");
    run(Command::new("git").current_dir(project).args(["archive", "--output"]).arg(&archive).arg(commit))
        .map_err(|_| format!("commit {commit} is not in this checkout; if the clone is shallow, fetch its history"))?;
    run(Command::new("tar").current_dir(directory).arg("-xf").arg(&archive))?;
    Ok(directory.to_path_buf())
}

fn document(checkout: &Path, features: &str, target: &Path) -> Result<Interface> {
    // Both checkouts write this file. Without it, cargo cannot take the output of the other one for fresh.
    let json = target.join("doc/synod.json");
    if json.exists() {
        fs::remove_file(&json)?;
    }
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or("cargo".into()));
    cargo.current_dir(checkout).env("RUSTC_BOOTSTRAP", "synod").args(["rustdoc", "--quiet", "--locked", "-p", "synod"]);
    run(cargo.args(["--lib", features, "--target-dir"]).arg(target).args(["--", "--cap-lints=allow"]).args(AS_JSON))?;
    Interface::read(&json)
}

fn run(command: &mut Command) -> Result<()> {
    let program = command.get_program().display().to_string();
    let status = command.status().map_err(|error| format!("cannot run {program}: {error}"))?;
    status.success().then_some(()).ok_or_else(|| format!("{program} failed: {status}").into())
}
