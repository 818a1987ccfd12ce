//! Builds the mutants. Each `ALGORITHM/VARIANT.diff` is applied to a copy of the algorithm's source, and that copy
//! replaces the algorithm in a copy of its systems (`models/FAMILY/ALGORITHM`). Both are compiled as a module of this
//! package.
//!
//! If a mutant cannot be generated, it gets an error message in place of its system, which is reported when the mutant
//! is used.

mod head;

use head::Head;
use std::error::Error;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    let here = PathBuf::from(std::env::var("CARGO_MANIFEST_DIR")?);
    let root = here.ancestors().nth(2).ok_or("the variants stand in a folder of the project")?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?).join("wrong");
    if out.exists() {
        fs::remove_dir_all(&out)?;
    }
    println!("cargo::rerun-if-changed={}", here.join("head.rs").display());
    let (mut modules, mut table) = (String::new(), String::new());
    for folder in sorted(&here)?.iter().filter(|path| path.is_dir()) {
        let diffs: Vec<_> = sorted(folder)?.into_iter().filter(|path| has_extension(path, "diff")).collect();
        if diffs.is_empty() {
            continue;
        }
        println!("cargo::rerun-if-changed={}", folder.display());
        let algorithm = name(folder)?;
        let original = Original::find(root, algorithm)?;
        writeln!(modules, "pub mod {algorithm} {{")?;
        for diff in &diffs {
            let variant = Variant { original: &original, name: name(diff)? };
            let (system, refused) = match variant.make(diff, &out.join(algorithm)) {
                Ok(module) => {
                    writeln!(modules, "{module}")?;
                    let item = format!("{algorithm}::{}", variant.name);
                    (format!("Ok({item}::system)"), format!("Some({item}::instance)"))
                }
                Err(why) => (format!("Err({:?})", format!("{}: {why}", diff.display())), "None".to_string()),
            };
            writeln!(table, "Variant {{ algorithm: {algorithm:?}, name: {:?}, ", variant.name)?;
            writeln!(table, "head: include_str!({diff:?}), system: {system}, instance: {refused} }},")?;
        }
        writeln!(modules, "}}")?;
    }
    fs::write(out.join("wrong.rs"), format!("{modules}\npub(crate) const VARIANTS: &[Variant] = &[{table}];\n"))?;
    Ok(())
}

/// An algorithm's source, and its systems.
struct Original<'a> {
    algorithm: &'a str,
    family: String,
    /// The project's folder.
    root: &'a Path,
    source: Module,
    systems: Module,
}

/// A module: a file, or all files of a folder with a `mod.rs`.
struct Module {
    files: Vec<PathBuf>,
}

impl Module {
    /// The module of this name in a folder, if there is one.
    fn find(folder: &Path, name: &str) -> Result<Option<Self>> {
        let (file, folder) = (folder.join(format!("{name}.rs")), folder.join(name));
        let files = match folder.join("mod.rs").exists() {
            true => sorted(&folder)?.into_iter().filter(|path| has_extension(path, "rs")).collect(),
            false if file.exists() => vec![file],
            false => return Ok(None),
        };
        for file in &files {
            println!("cargo::rerun-if-changed={}", file.display());
        }
        Ok(Some(Module { files }))
    }

    /// What the copy of a file is called.
    fn copy_name(&self, file: &Path) -> Result<String> {
        Ok(if self.files.len() == 1 { "mod.rs".to_string() } else { format!("{}.rs", name(file)?) })
    }
}

impl<'a> Original<'a> {
    fn find(root: &'a Path, algorithm: &'a str) -> Result<Self> {
        for family in sorted(&root.join("src"))?.iter().filter(|path| path.is_dir()) {
            if let Some(source) = Module::find(family, algorithm)? {
                let family = name(family)?.to_string();
                let systems = Module::find(&root.join("models").join(&family), algorithm)?;
                let systems = systems.ok_or_else(|| format!("{algorithm} has no systems in models/{family}"))?;
                return Ok(Original { algorithm, family, root, source, systems });
            }
        }
        Err(format!("no family in src/ has the algorithm {algorithm}").into())
    }
}

/// In place of what holds an algorithm against its specification, where a variant is not.
const NO_SPECIFICATION: &str =
    "pub fn suite() -> synod_models::conformance::Suite { unreachable!() }\npub fn broadcasting() {}\n";

/// A variant of an algorithm.
struct Variant<'a> {
    original: &'a Original<'a>,
    name: &'a str,
}

impl Variant<'_> {
    /// Makes the copies in a folder; gives the text of the module that has them.
    fn make(&self, diff: &Path, folder: &Path) -> Result<String> {
        let text = fs::read_to_string(diff)?;
        let head = Head::read(&text)?;
        let patch = match head.source {
            Some(source) => fs::read_to_string(diff.with_file_name(format!("{source}.diff")))?,
            None => text.clone(),
        };
        let begin = patch.find("\n--- ").ok_or("there is no diff in it")?;
        let patch = diffy::Patch::from_str(&patch[begin + 1..])?;
        let changed = self.original.root.join(patch.original().ok_or("the diff names no file")?);
        let Original { source, systems, .. } = self.original;
        if !source.files.iter().chain(&systems.files).any(|file| *file == changed) {
            return Err(format!("the diff is for {}, which is none of the algorithm's files", changed.display()).into());
        }
        let made = folder.join(self.name);
        for (module, part) in [(source, "algorithm"), (systems, "systems")] {
            fs::create_dir_all(made.join(part))?;
            for file in &module.files {
                let mut text = fs::read_to_string(file)?;
                if *file == changed {
                    text = diffy::apply(&text, &patch).map_err(|_| "the diff no longer applies")?;
                }
                let copy = module.copy_name(file)?;
                let text = match part {
                    "algorithm" => transplant(&text),
                    // What a variant keeps need not be what the specification speaks of.
                    _ if copy == "spec.rs" && head.refused.is_none() => NO_SPECIFICATION.to_string(),
                    _ => self.transplant(&text, copy == "mod.rs"),
                };
                fs::write(made.join(part).join(copy), text)?;
            }
        }
        let (algorithm, systems) = (made.join("algorithm/mod.rs"), made.join("systems/mod.rs"));
        // An algorithm whose specification is its family's has no words of its own for it.
        let (words, conformance) = match made.join("systems/spec.rs").exists() {
            true => ("pub use {algorithm::*, systems::spec};", "systems::spec::suite()"),
            false => ("pub use algorithm::*;", "systems::suite()"),
        };
        Ok(format!(
            "pub mod {} {{
                #[path = {algorithm:?}] mod algorithm;
                #[path = {systems:?}] mod systems;
                pub fn system() -> synod_models::Case {{ systems::Systems::{}() }}
                {}
                pub fn instance() -> synod_models::conformance::Conformance {{ {} }}
            }}",
            self.name,
            head.system,
            // What the specification refuses is told to those who judge records, too.
            head.refused.map_or("", |_| words),
            match head.refused {
                Some(_) => format!("{conformance}.instances.remove(0).conformance"),
                None => "unreachable!(\"the specification does not refuse it\")".to_string(),
            }
        ))
    }

    /// The source of systems as it reads outside of their package, about the variant in place of the algorithm.
    fn transplant(&self, source: &str, is_root: bool) -> String {
        let Original { algorithm, family, .. } = self.original;
        // Until the end a mark stands for the variant's own module.
        let source = source
            .replace(&format!("synod::{family}::{algorithm}::"), "\u{1}algorithm::")
            .replace(&format!("crate::{family}::{algorithm}::"), "\u{1}systems::")
            .replace("crate::", "::synod_models::")
            .replace("\nsystems! {", "\n::synod_models::systems! {")
            .replace(if is_root { "super::" } else { "super::super::" }, &format!("::synod_models::{family}::"))
            .replace('\u{1}', &format!("crate::wrong::{algorithm}::{}::", self.name));
        without_tests(&source)
    }
}

/// The source of an algorithm as it reads outside of the library: the crate has a name.
fn transplant(source: &str) -> String {
    without_tests(&source.replace("crate::", "::synod::"))
}

/// Unit tests stay where they are, and so do examples, which speak of the algorithm as it is.
fn without_tests(source: &str) -> String {
    let source = source.replace("#[cfg(test)]", "#[cfg(any())]");
    let lines = source.lines().filter(|line| !line.trim_start().starts_with("//!"));
    lines.fold(String::new(), |text, line| text + line + "\n")
}

fn has_extension(path: &Path, wanted: &str) -> bool {
    path.extension().is_some_and(|extension| extension == wanted)
}

fn sorted(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

fn name(path: &Path) -> Result<&str> {
    let stem = path.file_stem().and_then(|stem| stem.to_str());
    stem.ok_or_else(|| format!("{} has no readable name", path.display()).into())
}
