//! The targets of `synod mutants --generated`: this repository's algorithms and shared code.
//!
//! Rebuilding the library and the models for each algorithm would take minutes. So only the algorithm and its systems
//! are compiled again, as modules of `synod-mutator-runner`.

mod target;
#[path = "../../../models/mutants/transplant.rs"]
mod transplant;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use synod_mutator::{Host, Source, write_if_changed};
use synod_tool::nearest::unknown;
use synod_tool::{Algorithm, Refusal, complete, generated};
use target::Target;
use transplant::Copied;

const RUNNER: &str = "synod-mutator-runner";
/// The variable that gives the runner's build the path of its root file.
const ROOT: &str = "SYNOD_MUTATED";

/// Shared code: its directory, its name, and the algorithms whose systems check it, which must be of one family.
const SHARED: [(&str, &str, &[&str]); 5] = [
    ("crates/core/src/util", "quorum", &["abd", "signed", "masking"]),
    ("crates/core/src/actor", "stack", &["stack"]),
    ("src/broadcast", "primary_log", &["viewstamped", "zab"]),
    ("src/consensus", "replicated_log", &["raft"]),
    ("src/shared_memory", "multiple_writer", &["lazy_release", "eager_release"]),
];

static STACK: LazyLock<Algorithm> = LazyLock::new(synod_models::link::stack::algorithm);

/// A module's directory, its name, and the algorithms whose systems check it.
type Module<'a> = (String, &'a str, Vec<&'a Algorithm>);

/// Returns the modules with these names, or all.
pub fn targets<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<generated::Target<'a>>, Refusal> {
    let modules = chosen(algorithms, names)?;
    let project = complete::checkout("generate mutants")?;
    let generated = complete::built_in().unwrap_or_else(|| project.join("target")).join("generated");
    let target = |module: Module<'a>| {
        let (target, (_, name, algorithms)) = (target_of(&module), module);
        let sources = Source::read_module(&project, &target.mutated.parent, name).map_err(Refusal)?;
        Ok(generated::Target {
            name: name.to_string(),
            algorithms,
            harmless: project.join("models/mutants").join(name).join("harmless.txt"),
            other_files: Vec::new(),
            host: Box::new(Runner { project: project.clone(), directory: generated.join(name), target, sources }),
        })
    };
    modules.into_iter().map(target).collect()
}

fn target_of((parent, name, algorithms): &Module<'_>) -> Target {
    let users = Vec::from_iter(algorithms.iter().map(|it| it.name));
    Target::new(algorithms[0].family, &users, &format!("{parent}/{name}"))
}

fn chosen<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<Module<'a>>, Refusal> {
    let own = algorithms.iter().map(|it| (format!("src/{}", it.family), it.name, vec![it]));
    let find = |user: &&str| algorithms.iter().chain([&*STACK]).find(|it| it.name == *user);
    let shared = SHARED.into_iter().filter_map(|(parent, name, users)| {
        Some((parent.into(), name, users.iter().map(find).collect::<Option<_>>()?))
    });
    let mut all: Vec<_> = own.chain(shared).collect();
    let own_name = |name: &String| Algorithm::find(algorithms, name).map_or(name.clone(), |it| it.name.to_string());
    let names: Vec<String> = names.iter().map(own_name).collect();
    if let Some(name) = names.iter().find(|name| all.iter().all(|(_, known, _)| known != name)) {
        return Err(Refusal(unknown("algorithm", name, all.iter().map(|(_, known, _)| *known))));
    }
    all.retain(|(_, known, _)| names.is_empty() || names.iter().any(|name| name == known));
    Ok(all)
}

/// Builds the runner with one module mutated.
struct Runner {
    project: PathBuf,
    directory: PathBuf,
    target: Target,
    sources: Vec<Source>,
}

impl Runner {
    /// The algorithm has its own directory, because its systems use the same file names.
    fn altered(&self) -> PathBuf {
        self.directory.join("altered")
    }

    /// Copies a module of the project into the directory `to`.
    fn copy(&self, parent: &Path, name: &str, to: &Path, adapt: fn(&str, &[Copied]) -> String) -> Result<(), String> {
        let sources = Source::read_module(&self.project, parent, name)?;
        remove_others(&to.join(name), &Vec::from_iter(sources.iter().map(|it| to.join(nested(it)))));
        sources
            .iter()
            .try_for_each(|it| write_if_changed(&to.join(nested(it)), &adapt(it.text(), &self.target.paths())))
    }

    fn cargo(&self, command: &str, options: &[&str]) -> Command {
        let mut cargo = complete::cargo(command);
        cargo.args(options).args(["--package", RUNNER, "--bin", RUNNER]).env(ROOT, self.directory.join("root.rs"));
        cargo
    }
}

/// Returns a file's path with the module's root inside the module's directory, which `#[path]` needs: `uniform/mod.rs`.
fn nested(source: &Source) -> PathBuf {
    let name = source.name();
    if name.iter().count() == 1 { name.with_extension("").join("mod.rs") } else { name.to_path_buf() }
}

/// Removes the copies of files that were moved or deleted: a stale `tests.rs` would conflict with `tests/mod.rs`.
fn remove_others(directory: &Path, kept: &[PathBuf]) {
    for path in fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if path.is_dir() {
            remove_others(&path, kept);
        } else if !kept.contains(&path) {
            let _ = fs::remove_file(path);
        }
    }
}

impl Host for Runner {
    fn directory(&self) -> PathBuf {
        self.directory.clone()
    }

    fn sources(&self) -> &[Source] {
        &self.sources
    }

    fn prepare(&self) -> Result<(), String> {
        let Target { family, mutated, copied, .. } = &self.target;
        let (altered, systems) = (self.altered(), self.directory.join("systems"));
        for module in self.target.systems() {
            self.copy(&Path::new("models").join(family), module, &systems, transplant::systems)?;
        }
        let kept = Vec::from_iter(self.sources.iter().map(|it| self.destination(it)));
        remove_others(&altered.join(&mutated.name), &kept);
        for module in copied.iter().filter(|module| *module != mutated) {
            self.copy(&module.parent, &module.name, &altered, transplant::algorithm)?;
        }
        if mutated.name == "stack" {
            self.copy(Path::new("src/stack"), "linked", &altered, transplant::algorithm)?;
        }
        write_if_changed(&self.directory.join("root.rs"), &target::root(&self.target, &altered, &systems))
    }

    fn destination(&self, source: &Source) -> PathBuf {
        self.altered().join(nested(source))
    }

    fn translate(&self, text: &str) -> String {
        transplant::algorithm(text, &self.target.paths())
    }

    fn build_program(&self) -> Command {
        self.cargo("build", &[])
    }

    fn build_tests(&self) -> Vec<Command> {
        vec![self.cargo("test", &["--no-run"])]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stale_copies_are_removed() {
        let directory = tempfile::tempdir().unwrap();
        let files = ["mod.rs", "tests.rs", "tests/mod.rs", "tests/old.rs"].map(|file| directory.path().join(file));
        files.iter().for_each(|file| write_if_changed(file, "").unwrap());
        remove_others(directory.path(), &[files[0].clone(), files[2].clone()]);
        assert_eq!(files.map(|file| file.exists()), [true, false, true, false]);
    }

    /// The copy is compiled against the library without its tests. If it did not compile, its tests would be skipped.
    #[test]
    fn no_mutated_module_uses_the_tests_of_another() {
        let (algorithms, project) = (synod_models::algorithms(), Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
        for module in chosen(&algorithms, &[]).unwrap() {
            let (target, name) = (target_of(&module), module.1);
            let is_foreign = |line: &&str| {
                line.starts_with("use crate::") && line.contains("::tests::") && !line.contains(&format!("::{name}::"))
            };
            for source in Source::read_module(&project, &target.mutated.parent, name).unwrap() {
                assert_eq!(source.text().lines().find(is_foreign), None, "{}", source.name().display());
            }
        }
    }

    #[test]
    fn whole_algorithms_and_shared_modules_are_mutated() {
        let algorithms = synod_models::algorithms();
        let users = |name: &str| {
            chosen(&algorithms, &[name.to_string()]).map(|all| Vec::from_iter(all[0].2.iter().map(|it| it.name)))
        };
        assert_eq!([users("2pc"), users("quorum")], [Ok(vec!["two_phase"]), Ok(vec!["abd", "signed", "masking"])]);
        let why = "unknown algorithm \"uniform/five\"; did you mean uniform?";
        assert_eq!(users("uniform/five"), Err(Refusal(why.to_string())));
    }
}
