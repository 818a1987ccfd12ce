//! Finds an algorithm and its systems, and makes their copies modules of this package.

use crate::{GRADED, Result, copier};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// Source files, by their paths in the project.
pub type Files = BTreeMap<PathBuf, String>;

/// Replaces the refinement mapping in a copy whose types may no longer fit it.
const NO_SPECIFICATION: &str =
    "pub fn suite() -> synod_models::conformance::Suite { unreachable!() }\npub fn broadcasting() {}\n";

/// Lets the tests of the graders reach the mutants that need other settings of Raft.
const CONFIGURABLE_BROADCAST: &str = "
impl<P> RaftBroadcast<P> {
    pub fn configured(self, configure: fn(Raft<Order<P>>) -> Raft<Order<P>>) -> Self {
        RaftBroadcast { raft: configure(self.raft), ..self }
    }
}
";

/// An algorithm's source, and its systems.
pub struct Original<'a> {
    pub algorithm: &'a str,
    family: String,
    pub files: Files,
}

impl<'a> Original<'a> {
    pub fn find(algorithm: &'a str) -> Result<Self> {
        for family in sorted(&locate(Path::new("src"))?)? {
            let family = name(&family)?.to_string();
            // The library also has modules that are no family.
            if announced(&family).is_err() {
                continue;
            }
            let module = |package: &str| read_module(&Path::new(package).join(&family).join(algorithm));
            let (mut files, systems) = (module("src")?, module("models")?);
            if !files.is_empty() && !systems.is_empty() {
                files.extend(systems);
                return Ok(Original { algorithm, family, files });
            }
        }
        Err(format!("no family has the algorithm {algorithm} in both src/ and models/").into())
    }

    /// Returns the path of the algorithm's module in `src` or `models`.
    fn module(&self, package: &str) -> PathBuf {
        Path::new(package).join(&self.family).join(self.algorithm)
    }

    /// Returns the path, within the systems, of the function that returns the system `system`.
    pub fn system(&self, system: &str) -> Result<String> {
        let entry = format!("\n    {system}: ");
        let declares = |text: &str| text.split_once("\nsystems! {").is_some_and(|(_, rest)| rest.contains(&entry));
        let (file, _) =
            self.files.iter().find(|(_, text)| declares(text)).ok_or(format!("there is no system {system}"))?;
        Ok(match name(copier::place(&self.module("models"), file))? {
            "mod" => format!("Systems::{system}"),
            module => format!("{module}::Systems::{system}"),
        })
    }

    /// Returns the path, within the systems, of the function that returns the conformance suite.
    pub fn suite(&self) -> &'static str {
        if self.files.contains_key(&self.module("models").join("spec.rs")) { "spec::suite" } else { "suite" }
    }

    /// Writes the copy `name` into `out`, with `changed` in place of the original files, and returns its module.
    /// Anything that is public is compiled, so only a public copy exports its algorithm and refinement mapping.
    pub fn copy(&self, name: &str, changed: &Files, has_spec: bool, is_public: bool, out: &Path) -> Result<String> {
        let out = out.join(name);
        for (package, part) in [("src", "algorithm"), ("models", "systems")] {
            let in_project = self.module(package);
            let module = locate(&in_project)?;
            copier::copy(&module, &out.join(part), |file, text| {
                let text = changed.get(&project_path(&in_project, &module, file)).map_or(text, String::as_str);
                Some(without_tests(&match (part, copier::place(&module, file)) {
                    ("algorithm", _) => copier::algorithm(text, &[]),
                    (_, below) if below == Path::new("spec.rs") && !has_spec => NO_SPECIFICATION.to_string(),
                    (_, below) => self.redirect(text, name, below),
                }))
            })?;
        }
        Ok(format!(
            "pub mod {name} {{\n#[path = {:?}] mod algorithm;\n#[path = {:?}] pub(crate) mod systems;\n{}{}{}}}\n",
            out.join("algorithm/mod.rs"),
            out.join("systems/mod.rs"),
            if is_public { "pub use {algorithm::*, systems::spec};\n" } else { "" },
            if self.algorithm == "raft" && cfg!(feature = "all") { "pub use systems::soak;\n" } else { "" },
            self.for_graders(&out)?,
        ))
    }

    /// Returns the items that export the copy in `out` to the tests of the assignments' graders.
    fn for_graders(&self, out: &Path) -> Result<String> {
        if !cfg!(feature = "all") || !GRADED.contains(&self.algorithm) {
            return Ok(String::new());
        }
        let mut items = "pub use algorithm::*;\n".to_string();
        // Raft is graded as a broadcast.
        if self.algorithm == "raft" {
            let files = read_module(Path::new("src/broadcast/raft_broadcast"))?;
            let source = files.values().next().ok_or("the broadcast on Raft has no source")?;
            let copied = [("consensus::raft".to_string(), "super::algorithm".to_string())];
            let file = out.join("broadcast.rs");
            fs::write(&file, without_tests(&copier::algorithm(source, &copied)) + CONFIGURABLE_BROADCAST)?;
            items += &format!("#[path = {file:?}] pub mod broadcast;\n");
        }
        Ok(items)
    }

    /// Rewrites the file `below` of the systems to compile outside their package, and to use the copy `name`.
    fn redirect(&self, source: &str, name: &str, below: &Path) -> String {
        let Original { algorithm, family, .. } = self;
        let depth = below.components().count() + usize::from(!below.ends_with("mod.rs"));
        // Until the end, a mark stands for the copy's module.
        copier::systems(source, &[(format!("{family}::{algorithm}"), "\u{1}algorithm".to_string())])
            .replace(&format!("crate::{algorithm}::"), "\u{1}systems::")
            .replace("crate::", &format!("::synod_models::{family}::"))
            .replace("\nsystems! {", "\n::synod_models::systems! {")
            .replace("\nmod ", "\npub(crate) mod ")
            .replace("\npub fn suite(", "\npub(crate) fn suite(")
            .replace(&"super::".repeat(depth), &format!("::synod_models::{family}::"))
            .replace('\u{1}', &format!("crate::wrong::{algorithm}::{name}::"))
    }
}

/// Reads a module, and has cargo watch its files. A new file needs a `mod` line in one of them.
fn read_module(module: &Path) -> Result<Files> {
    let mut files = Files::new();
    let located = locate(module)?;
    for path in copier::files(&located) {
        println!("cargo::rerun-if-changed={}", path.display());
        files.insert(project_path(module, &located, &path), fs::read_to_string(&path)?);
    }
    Ok(files)
}

/// Returns where a path of the project is: in the package of the library, or of a family.
fn locate(path: &Path) -> Result<PathBuf> {
    if let Ok(rest) = path.strip_prefix("models/consensus/raft") {
        return Ok(announced("raft")?.components().chain(rest.components()).collect());
    }
    let Ok(rest) = path.strip_prefix("models") else { return Ok(announced("library")?.join(path)) };
    let mut parts = rest.iter();
    let family = parts.next().unwrap_or_default().to_string_lossy();
    Ok(announced(&family)?.join(parts.as_path()))
}

/// Returns a directory that the build script of `synod-models` has announced.
fn announced(name: &str) -> Result<PathBuf> {
    Ok(env::var(format!("DEP_SYNOD_MODELS_{}", name.to_uppercase()))?.into())
}

/// Returns the path in the project of a file of `module`, which is at `located`.
fn project_path(module: &Path, located: &Path, file: &Path) -> PathBuf {
    file.strip_prefix(located).map_or_else(|_| module.with_extension("rs"), |below| module.join(below))
}

/// Disables unit tests and removes module documentation, whose examples use the original algorithm.
fn without_tests(source: &str) -> String {
    let source = source.replace("#[cfg(test)]", "#[cfg(any())]");
    let lines = source.lines().filter(|line| !line.trim_start().starts_with("//!"));
    lines.fold(String::new(), |text, line| text + line + "\n")
}

pub fn has_extension(path: &Path, wanted: &str) -> bool {
    path.extension().is_some_and(|extension| extension == wanted)
}

pub fn sorted(directory: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(directory)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

pub fn name(path: &Path) -> Result<&str> {
    let stem = path.file_stem().and_then(|stem| stem.to_str());
    stem.ok_or_else(|| format!("{} has no readable name", path.display()).into())
}
