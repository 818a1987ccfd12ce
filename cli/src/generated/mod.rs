//! The targets of `synod mutants --generated`: this repository's algorithms and shared code.
//!
//! Rebuilding the library and the models for each algorithm would take minutes. So only the algorithm and its systems
//! are compiled again, as modules of `synod-mutator-runner`.

mod target;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;
use synod_mutants::copier::{self, Copied};
use synod_mutator::{Host, Source, write_if_changed};
use synod_tool::nearest::unknown;
use synod_tool::{Algorithm, Refusal, complete, generated};
use target::Target;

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

    /// Copies a module of the project into the directory `to`. The mutator writes the files of the mutated module.
    fn copy(&self, parent: &Path, name: &str, to: &Path, adapt: fn(&str, &[Copied]) -> String) -> Result<(), String> {
        let module = self.project.join(parent).join(name);
        let is_mutated = parent == self.target.mutated.parent && name == self.target.mutated.name;
        copier::copy(&module, &to.join(name), |_, text| (!is_mutated).then(|| adapt(text, &self.target.paths())))
            .map_err(|error| format!("cannot copy {} to {}: {error}", module.display(), to.display()))
    }

    fn cargo(&self, command: &str, options: &[&str]) -> Command {
        let mut cargo = complete::cargo(command);
        cargo.args(options).args(["--package", RUNNER, "--bin", RUNNER]).env(ROOT, self.directory.join("root.rs"));
        cargo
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
            self.copy(&Path::new("models").join(family), module, &systems, copier::systems)?;
        }
        for module in copied {
            self.copy(&module.parent, &module.name, &altered, copier::algorithm)?;
        }
        if mutated.name == "stack" {
            self.copy(Path::new("src/stack"), "linked", &altered, copier::algorithm)?;
        }
        write_if_changed(&self.directory.join("root.rs"), &target::root(&self.target, &altered, &systems))
    }

    fn destination(&self, source: &Source) -> PathBuf {
        let name = Path::new(&self.target.mutated.name);
        self.altered().join(name).join(copier::place(name, source.name()))
    }

    fn translate(&self, text: &str) -> String {
        copier::algorithm(text, &self.target.paths())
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
        let [module, copy] = ["module", "copy"].map(|name| directory.path().join(name));
        let files = ["mod.rs", "tests.rs", "tests/mod.rs", "tests/old.rs"].map(|file| copy.join(file));
        let originals = [module.with_extension("rs"), module.join("tests/mod.rs")];
        files.iter().chain(&originals).for_each(|file| write_if_changed(file, "").unwrap());
        copier::copy(&module, &copy, |_, _| None).unwrap();
        assert_eq!(files.map(|file| file.exists()), [true, false, true, false]);
    }

    /// The copy lacks the library's other tests. Using them would get its tests skipped.
    #[test]
    fn no_mutated_module_uses_the_tests_of_another() {
        let (algorithms, project) = (synod_models::algorithms(), Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
        for module in chosen(&algorithms, &[]).unwrap() {
            let (target, name) = (target_of(&module), module.1);
            let is_foreign = |line: &&str| {
                line.starts_with("use crate::") && line.contains("::tests::") && !line.contains(&format!("::{name}::"))
            };
            for source in Source::read_module(&project, &target.mutated.parent, name).unwrap() {
                let unavailable = source.text().lines().find(is_foreign);
                assert_eq!(unavailable, None, "{}", source.name().display());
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
