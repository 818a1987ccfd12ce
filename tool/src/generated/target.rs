//! What is mutated, and the systems that check it.

use crate::exit::Refusal;
use crate::nearest::unknown;
use crate::output;
use std::path::PathBuf;
use synod_mutator::{Host, Package};
use synod_testkit::Algorithm;

/// Returns the targets for the names on the command line.
pub type Targets = for<'a> fn(&'a [Algorithm], &[String]) -> Result<Vec<Target<'a>>, Refusal>;

/// Code whose mutants are built into one program, and reported together.
pub struct Target<'a> {
    /// Its name in the report.
    pub name: String,
    /// The algorithms whose systems check it.
    pub algorithms: Vec<&'a Algorithm>,
    /// The list of harmless mutants, which need not exist.
    pub harmless: PathBuf,
    /// The names of the files that the list may also cover, but that are not mutated now.
    pub other_files: Vec<PathBuf>,
    /// The source, and the way to build it.
    pub host: Box<dyn Host>,
}

/// Returns the running program's own source as a target. Each name is an algorithm, a file or a module.
pub fn own_source<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<Target<'a>>, Refusal> {
    let mut package = Package::of_current_program().map_err(Refusal)?;
    let (mut chosen, mut files, mut namesakes) = (Vec::new(), Vec::new(), Vec::new());
    for name in names {
        match (Algorithm::find(algorithms, name), package.find(name)) {
            (Some(algorithm), _) => {
                let module = package.find(algorithm.name);
                namesakes.extend(if module.is_empty() { package.protocols() } else { module });
                chosen.push(algorithm.name);
            }
            (None, found) if found.is_empty() => {
                let files: Vec<_> = package.sources().iter().map(|file| file.name().to_string_lossy()).collect();
                let known = algorithms.iter().map(|it| it.name).chain(files.iter().map(|file| file.as_ref()));
                return Err(Refusal(unknown("algorithm, file or module", name, known)));
            }
            (None, found) => files.extend(found),
        }
    }
    let files = [files, namesakes, package.protocols()].into_iter().find(|files| !files.is_empty());
    let files = files.ok_or(Refusal("no file implements Actor or Layer; name a file or a module to mutate".into()))?;
    let other_files = package.select(&files).iter().map(|file| file.name().to_path_buf()).collect();
    let algorithms: Vec<_> = algorithms.iter().filter(|it| chosen.is_empty() || chosen.contains(&it.name)).collect();
    let name = if let [only] = algorithms[..] { only.name } else { output::program() }.to_string();
    let harmless = package.manifest_directory().join("harmless.txt");
    Ok(vec![Target { name, algorithms, harmless, other_files, host: Box::new(package) }])
}
