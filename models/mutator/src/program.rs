//! Builds one executable that contains every mutant of an algorithm.

use crate::compile::{self, Built};
use crate::errors::{ALTERED, Errors, Mutation};
use crate::modules;
use crate::target::Target;
use crate::transplant;
use serde::Serialize;
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The package that is built with the algorithm in it.
const PACKAGE: &str = "synod-mutator-runner";
/// The variable that tells it where that is.
const SOURCE: &str = "SYNOD_MUTATED";

/// An executable that can run any mutant of an algorithm.
#[derive(Debug, Serialize)]
pub struct Program {
    path: PathBuf,
    /// Its tests as a program, which make the error that the variable `SYNOD_ERROR` names. None where they do not
    /// compile apart from the library.
    tests: Option<PathBuf>,
    /// All errors that were thought of.
    errors: Vec<Mutation>,
}

/// Builds the executable for an algorithm of a project, and writes the generated files to `folder`. `cargo` returns the
/// build command without a target: `cargo build`, or cargo with the given arguments in place of `build`.
pub fn build(
    project: &Path,
    target: &Target,
    folder: &Path,
    cargo: impl Fn(&[&str]) -> Command,
) -> Result<Program, String> {
    let Target { family, algorithm, mutated, copied } = target;
    let folder = folder.join(&mutated.name);
    let unwritable = |error| format!("cannot write {}: {error}", folder.display());
    let (altered, systems, root) = (folder.join(ALTERED), folder.join("systems"), folder.join("root.rs"));
    for source in modules::of(project, &Path::new("models").join(family), algorithm)? {
        let text = transplant::systems(&source.text, target);
        write(&systems.join(source.inner), &text).map_err(unwritable)?;
    }
    for module in copied.iter().filter(|module| *module != mutated) {
        for source in modules::of(project, &module.parent, &module.name)? {
            write(&altered.join(source.inner), &transplant::algorithm(&source.text, target)).map_err(unwritable)?;
        }
    }
    write(&root, &transplant::root(target, &altered, &systems)).map_err(unwritable)?;

    let mut errors = Errors::of(project, target)?;
    let memory = Memory { file: folder.join("unviable.json"), of: errors.fingerprint() };
    errors.unviable = memory.recall();
    loop {
        let files = errors.splice();
        for (path, file) in &files {
            write(&altered.join(path), &file.text).map_err(unwritable)?;
        }
        let build = |command: &[&str]| compile::build(cargo(command).env(SOURCE, &root).args(["--bin", PACKAGE]));
        match build(&["build"])? {
            Built::Refused(complaints) => errors.exclude(&complaints, &files)?,
            Built::Program(built) => {
                memory.keep(&errors.unviable);
                // The next algorithm's programs take their place.
                let keep = |built: PathBuf, name: &str| {
                    let path = folder.join(name);
                    let _ = fs::remove_file(&path);
                    fs::copy(built, &path).map(|_| path).map_err(unwritable)
                };
                let path = keep(built, "program")?;
                let tests = match build(&["test", "--no-run"])? {
                    Built::Program(built) => Some(keep(built, "tests")?),
                    Built::Refused(_) => None,
                };
                return Ok(Program { path, tests, errors: errors.mutations() });
            }
        }
    }
}

/// Writes a file, if it does not read like that already: cargo builds again what is newer.
fn write(path: &Path, text: &str) -> io::Result<()> {
    if fs::read(path).is_ok_and(|there| there == text.as_bytes()) {
        return Ok(());
    }
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    fs::write(path, text)
}

/// Which errors did not compile last time, as long as all are the same: to find out takes a build or two.
struct Memory {
    file: PathBuf,
    of: u64,
}

impl Memory {
    fn recall(&self) -> BTreeSet<u32> {
        let text = fs::read_to_string(&self.file).unwrap_or_default();
        let known: Option<(u64, BTreeSet<u32>)> = serde_json::from_str(&text).ok();
        known.filter(|(of, _)| *of == self.of).map(|(_, numbers)| numbers).unwrap_or_default()
    }

    /// What cannot be kept is found out again.
    fn keep(&self, unviable: &BTreeSet<u32>) {
        let _ = serde_json::to_string(&(self.of, unviable)).map(|text| fs::write(&self.file, text));
    }
}
