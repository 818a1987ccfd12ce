//! All mutants of an algorithm, with their numbers and names, and whether each compiles.

use crate::compile::Complaint;
use crate::find::{self, Found};
use crate::modules::{self, Source};
use crate::signatures::Signatures;
use crate::splice::{Alternative, Spliced, splice};
use crate::target::Target;
use crate::transplant;
use serde::Serialize;
use std::collections::hash_map::DefaultHasher;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::path::{Path, PathBuf};

/// The directory for the mutated algorithm, kept separate because its systems use the same file names.
pub const ALTERED: &str = "altered";

/// A generated mutant.
#[derive(Debug, Serialize)]
pub struct Mutation {
    /// The number that selects it.
    pub number: u32,
    /// Its name, which is stable while its function is unchanged: "uniform.rs: Uniform::receive: replace a < b with a
    /// <= b". If the same change applies more than once in a function, later occurrences are numbered: "… (2)".
    pub name: String,
    /// Its location: "src/broadcast/uniform.rs:101:12".
    pub place: String,
    /// Whether it compiles.
    pub viable: bool,
}

/// The mutants of an algorithm.
pub struct Errors<'a> {
    target: &'a Target,
    sources: Vec<Source>,
    /// Each with the source that it is in. The first has the number 1.
    found: Vec<(usize, Found)>,
    /// The numbers of the mutants that do not compile.
    pub unviable: BTreeSet<u32>,
}

impl<'a> Errors<'a> {
    /// Parses the algorithm and finds its mutants.
    pub fn of(project: &Path, target: &'a Target) -> Result<Self, String> {
        let sources = modules::of(project, &target.mutated.parent, &target.mutated.name)?;
        let signatures = Signatures::of(&sources);
        let places = sources.iter().enumerate();
        let found =
            places.flat_map(|(at, source)| find::errors(source, &signatures).into_iter().map(move |it| (at, it)));
        let found = found.collect();
        Ok(Errors { target, sources, found, unviable: BTreeSet::new() })
    }

    fn numbered(&self) -> impl Iterator<Item = (u32, &(usize, Found))> {
        (1..).zip(&self.found)
    }

    /// Returns the algorithm's files with every mutant spliced in, except those known not to compile.
    pub fn splice(&self) -> BTreeMap<PathBuf, Spliced> {
        let translate = |text: &str| transplant::algorithm(text, self.target);
        let spliced = self.sources.iter().enumerate().map(|(place, source)| {
            let here = self.numbered().filter(|(number, (at, _))| *at == place && !self.unviable.contains(number));
            let alternatives = here.map(|(number, (_, found))| {
                let Found { range, shape, with, is_question, .. } = found.clone();
                Alternative { number, range, shape, with, is_question }
            });
            (source.inner.clone(), splice(&source.text, alternatives.collect(), &translate))
        });
        spliced.collect()
    }

    /// Excludes the mutants that the compiler rejected.
    pub fn exclude(&mut self, complaints: &[Complaint], files: &BTreeMap<PathBuf, Spliced>) -> Result<(), String> {
        for complaint in complaints {
            let blamed = blamed(complaint, files).filter(|numbers| !numbers.is_empty());
            self.unviable.extend(blamed.ok_or_else(|| {
                format!(
                    "{} does not compile, and no mutant is the cause:\n{}",
                    self.target.mutated.name, complaint.text
                )
            })?);
        }
        Ok(())
    }

    /// Returns all mutants.
    pub fn mutations(&self) -> Vec<Mutation> {
        let mut names: BTreeMap<String, usize> = BTreeMap::new();
        let mutation = |(number, (place, found)): (u32, &(usize, Found))| {
            let path = &self.sources[*place].path;
            // Within the family, which is the second folder.
            let file = path.iter().skip(2).collect::<PathBuf>();
            let mut name = format!("{}: {}: {}", file.display(), found.function, found.change);
            let times = names.entry(name.clone()).or_default();
            *times += 1;
            if *times > 1 {
                name += &format!(" ({times})");
            }
            let place = format!("{}:{}:{}", path.display(), found.line, found.column);
            Mutation { number, name, place, viable: !self.unviable.contains(&number) }
        };
        self.numbered().map(mutation).collect()
    }

    /// Returns a hash that changes when any mutant changes.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.sources.iter().for_each(|source| source.text.hash(&mut hasher));
        self.found.iter().for_each(|(_, found)| (found.range.start, &found.change).hash(&mut hasher));
        hasher.finish()
    }
}

/// The errors that the compiler speaks of, or else those in whose place it finds fault.
fn blamed(complaint: &Complaint, files: &BTreeMap<PathBuf, Spliced>) -> Option<Vec<u32>> {
    let places = || {
        complaint.places.iter().filter_map(|(path, range)| {
            let (_, file) = files.iter().find(|(inner, _)| path.ends_with(Path::new(ALTERED).join(inner)))?;
            Some((file, range))
        })
    };
    let errors: Vec<u32> = places().filter_map(|(file, range)| file.error_at(range)).flatten().copied().collect();
    match errors.is_empty() {
        false => Some(errors),
        true => places().find_map(|(file, range)| file.place_at(range)).map(<[u32]>::to_vec),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn errors_are_named_by_their_place_and_those_that_the_compiler_speaks_of_are_excluded() {
        let project = tempfile::tempdir().expect("a folder");
        fs::create_dir_all(project.path().join("src/link")).expect("folders");
        let text = "fn f() {\n    g();\n    g();\n}\n";
        fs::write(project.path().join("src/link/flood.rs"), text).expect("a file");
        let target = Target::new("link", "flood", "src/link/flood");
        let mut errors = Errors::of(project.path(), &target).expect("it can be read");
        let told = |errors: &Errors| -> Vec<_> {
            errors.mutations().into_iter().map(|error| (error.name, error.place, error.viable)).collect()
        };
        let name = "flood.rs: f: leave out g()";
        let first = (name.to_string(), "src/link/flood.rs:2:5".to_string(), true);
        let second = |viable| (format!("{name} (2)"), "src/link/flood.rs:3:5".to_string(), viable);
        assert_eq!(told(&errors), [first.clone(), second(true)]);

        let files = errors.splice();
        let start = files[Path::new("flood/mod.rs")].text.find("erring::comes_to(2)").expect("it is there");
        let complaint = |folder: &str| {
            let place = (Path::new("/target").join(folder).join("flood/mod.rs"), start..start + 5);
            [Complaint { text: "no".to_string(), places: vec![place] }]
        };
        errors.exclude(&complaint(ALTERED), &files).expect("one is to blame");
        assert_eq!(told(&errors), [first, second(false)]);
        let refusal = errors.exclude(&complaint("systems"), &files).expect_err("none is to blame");
        assert!(refusal.starts_with("flood does not compile, and no mutant is the cause:\nno"), "{refusal}");
    }
}
