//! Builds one executable that contains every mutant.

use crate::compile::{self, Built, Executable};
use crate::mirror::{unwritable, write_if_changed};
use crate::modules::Source;
use crate::mutants::{Mutants, Mutation};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{self, Command};

/// The code to mutate, and the way to compile its mutated copy.
///
/// The copy must be able to name [`switch`](crate::switch) as the crate `erring`. Errors are messages for the user.
pub trait Host {
    /// Returns the directory for generated files. Builds whose directories have the same parent run one at a time.
    fn directory(&self) -> PathBuf;
    /// Returns the files to mutate.
    fn sources(&self) -> &[Source];
    /// Writes everything that the build needs, except the mutated files.
    fn prepare(&self) -> Result<(), String>;
    /// Returns the absolute path of a file's mutated copy.
    fn destination(&self, source: &Source) -> PathBuf;
    /// Adapts a fragment of the source to its copy.
    fn translate(&self, text: &str) -> String;
    /// Returns the cargo command that builds the program.
    fn build_program(&self) -> Command;
    /// Returns the cargo commands that each build an executable with unit tests of the mutated code.
    fn build_tests(&self) -> Vec<Command>;
}

/// An executable that can run any of its mutants. Dropping it removes the files that it names.
#[derive(Debug)]
#[non_exhaustive]
pub struct Program {
    /// The executable's path.
    pub path: PathBuf,
    /// The unit tests of the mutated code, or `None` if they do not compile.
    pub tests: Option<Vec<Executable>>,
    /// All mutants, in the order of their numbers.
    pub mutants: Vec<Mutation>,
    _directory: RunDirectory,
}

/// Generates the mutants of `host`, and builds them. The build is repeated without the mutants that do not compile.
///
/// # Errors
///
/// Fails if a file cannot be written, or if the code does not compile for another reason than a mutant.
pub fn build(host: &dyn Host) -> Result<Program, String> {
    let directory = host.directory();
    let _lock = lock(&directory)?;
    let mut mutants = Mutants::of(host.sources())?;
    host.prepare()?;
    let cache = Cache { file: directory.join("unviable.json"), fingerprint: mutants.fingerprint() };
    mutants.unviable = cache.read();
    let built = loop {
        let spliced = mutants.splice(&|text| host.translate(text));
        let files: Vec<_> = host.sources().iter().map(|source| host.destination(source)).zip(spliced).collect();
        files.iter().try_for_each(|(path, file)| write_if_changed(path, &file.text))?;
        match compile::build(&mut host.build_program())? {
            Built::Refused(complaints) => mutants.exclude(&complaints, &files)?,
            Built::Program(built) => break built,
        }
    };
    cache.write(&mutants.unviable);
    // This one stays, for running a mutant by hand.
    keep(&built.path, &directory, "program")?;
    let run = RunDirectory::create(&directory)?;
    let path = keep(&built.path, &run.0, "program")?;
    let mut tests = Vec::new();
    for (index, mut command) in host.build_tests().into_iter().enumerate() {
        tests.push(match compile::build(&mut command) {
            Ok(Built::Program(built)) => {
                Some(Executable { path: keep(&built.path, &run.0, &format!("tests-{index}"))?, ..built })
            }
            Ok(Built::Refused(_)) | Err(_) => None,
        });
    }
    Ok(Program { path, tests: tests.into_iter().collect(), mutants: mutants.mutations(), _directory: run })
}

/// Waits for other builds, such as those of other shards, which write the same files.
fn lock(directory: &Path) -> Result<File, String> {
    fs::create_dir_all(directory).map_err(unwritable(directory))?;
    let path = directory.with_file_name(".lock");
    File::create(&path).and_then(|file| file.lock().map(|()| file)).map_err(unwritable(&path))
}

/// Gives an executable a name that the next build does not replace.
fn keep(built: &Path, directory: &Path, name: &str) -> Result<PathBuf, String> {
    let path = directory.join(name).with_extension(std::env::consts::EXE_EXTENSION);
    let _ = fs::remove_file(&path);
    fs::hard_link(built, &path).or_else(|_| fs::copy(built, &path).map(drop)).map_err(unwritable(&path))?;
    Ok(path)
}

/// The directory for the executables that this process runs.
#[derive(Debug)]
struct RunDirectory(PathBuf);

impl RunDirectory {
    fn create(parent: &Path) -> Result<Self, String> {
        let path = parent.join(format!("run-{}", process::id()));
        fs::create_dir_all(&path).map_err(unwritable(&path))?;
        Ok(RunDirectory(path))
    }
}

impl Drop for RunDirectory {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// The mutants that did not compile in the last build of the same source. Finding them takes extra builds.
struct Cache {
    file: PathBuf,
    fingerprint: u64,
}

impl Cache {
    fn read(&self) -> BTreeSet<u32> {
        let text = fs::read_to_string(&self.file).unwrap_or_default();
        let known: Option<(u64, BTreeSet<u32>)> = serde_json::from_str(&text).ok();
        known.filter(|(of, _)| *of == self.fingerprint).map(|(_, numbers)| numbers).unwrap_or_default()
    }

    /// Ignores errors, because the next build can find the mutants again.
    fn write(&self, unviable: &BTreeSet<u32>) {
        let _ = serde_json::to_string(&(self.fingerprint, unviable)).map(|text| fs::write(&self.file, text));
    }
}
