//! What is mutated, and the algorithms whose systems check it.

use std::path::{Path, PathBuf};
use synod_mutants::copier::Copied;

/// Raft re-exports the replicated log and shares its internals, so the two are always copied together.
const LOG: &str = "src/consensus/replicated_log";

/// A module of the library.
#[derive(Clone, PartialEq, Eq)]
pub struct Module {
    /// The directory that contains it: `src/consensus`.
    pub parent: PathBuf,
    pub name: String,
}

impl Module {
    /// Returns the module at `path`: `src/consensus/paxos`.
    pub fn at(path: &str) -> Self {
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        Module { parent: Path::new(parent).into(), name: name.to_string() }
    }

    /// Returns its public path below the crate. `actor/` and `util/` only group the source.
    pub fn public(&self) -> String {
        match self.parent.file_name().and_then(|group| group.to_str()) {
            None | Some("actor" | "util") => self.name.clone(),
            Some(family) => format!("{family}::{}", self.name),
        }
    }
}

/// The subject of one build.
pub struct Target {
    pub family: String,
    pub algorithms: Vec<String>,
    /// The only algorithm, or shared code that all of them use.
    pub mutated: Module,
    /// The modules that are compiled outside of the library, `mutated` among them.
    pub copied: Vec<Module>,
}

impl Target {
    pub fn new(family: &str, algorithms: &[&str], mutated: &str) -> Self {
        let mutated = Module::at(mutated);
        let in_library = algorithms.iter().filter(|name| **name != "stack");
        let mut copied = Vec::from_iter(in_library.map(|name| Module::at(&format!("src/{family}/{name}"))));
        copied.extend(algorithms.contains(&"raft").then(|| Module::at(LOG)));
        if !copied.contains(&mutated) {
            copied.push(mutated.clone());
        }
        Target {
            family: family.to_string(),
            algorithms: algorithms.iter().map(|it| it.to_string()).collect(),
            mutated,
            copied,
        }
    }

    /// Returns the modules of the family's systems that are compiled again.
    pub fn systems(&self) -> impl Iterator<Item = &str> {
        // The Byzantine registers share these forged messages, which have the types of `abd`.
        let lies = (self.mutated.name == "quorum").then_some("lies");
        self.algorithms.iter().map(String::as_str).chain(lies)
    }

    /// Returns the path of each copied module in the library, and in the runner.
    pub fn paths(&self) -> Vec<Copied> {
        self.copied.iter().map(|module| (module.public(), format!("erring::altered::{}", module.name))).collect()
    }
}

/// Returns the runner's root file. It takes the place of the family's package: it re-exports all of that crate, and
/// replaces the algorithm's systems with those in `systems`. The mutated algorithm is a separate module, `altered`.
pub fn root(target: &Target, altered: &Path, systems: &Path) -> String {
    let Target { family, algorithms, copied, .. } = target;
    let module_at = |directory: &Path, name: &str| format!("#[path = {:?}] pub mod {name};", directory.join("mod.rs"));
    let module = |file: &str, name: &str| module_at(&altered.join(file), name);
    let declare = |name: &str| match name {
        // The library's `stack` is that of the core, plus `linked`.
        "stack" => {
            let (core, linked) = (module("stack", "core_stack"), module("linked", "over_links"));
            format!("{core} pub mod stack {{ {linked} pub use self::over_links::*; pub use super::core_stack::*; }}\n")
        }
        _ => module(name, name) + "\n",
    };
    format!(
        "pub use ::synod_models::{family}::*;

pub mod altered {{
    pub use ::synod::{family}::*;
    {modules}
}}

{systems}
fn algorithms() -> Vec<::synod_testkit::Algorithm> {{
    vec![{entries}]
}}
",
        modules = copied.iter().map(|module| declare(&module.name)).collect::<String>(),
        systems = target.systems().map(|name| module_at(&systems.join(name), name) + "\n").collect::<String>(),
        entries = algorithms.iter().map(|name| format!("{name}::algorithm(),")).collect::<String>(),
    )
}
