//! All mutants of some files, with their numbers and names, and whether each compiles.

use crate::compile::Complaint;
use crate::declarations::Declarations;
use crate::find::{self, Found, Shape};
use crate::mirror::normalize;
use crate::modules::Source;
use crate::outline::Outline;
use crate::signatures::Signatures;
use crate::splice::{Alternative, Spliced, splice};
use crate::switch;
use std::collections::hash_map::DefaultHasher;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::path::PathBuf;

/// A generated mutant.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Mutation {
    /// The number that selects it, from 1.
    pub number: u32,
    /// Its name, which is stable while its function is unchanged: "uniform.rs: Uniform::receive: replace a < b with a
    /// <= b". If the same change applies more than once in a function, later occurrences are numbered: "… (2)".
    pub name: String,
    /// Its location: "src/broadcast/uniform.rs:101:12".
    pub place: String,
    /// Whether it compiles.
    pub viable: bool,
}

/// The mutants of some files.
pub struct Mutants<'a> {
    sources: &'a [Source],
    /// Each with the index of its source. The first has the number 1.
    found: Vec<(usize, Found)>,
    /// The numbers of the mutants that do not compile.
    pub unviable: BTreeSet<u32>,
}

impl<'a> Mutants<'a> {
    /// Finds the mutants of `sources`.
    pub fn of(sources: &'a [Source]) -> Result<Self, String> {
        let (signatures, declarations) = (Signatures::of(sources), Declarations::of(sources));
        let in_file = |(index, source)| {
            find::errors(source, &signatures, &declarations).into_iter().map(move |found| (index, found))
        };
        let found: Vec<_> = sources.iter().enumerate().flat_map(in_file).collect();
        if found.len() >= switch::LIMIT {
            let (count, limit) = (found.len(), switch::LIMIT - 1);
            return Err(format!("the source has {count} mutants, and the limit is {limit}; name fewer files"));
        }
        Ok(Mutants { sources, found, unviable: BTreeSet::new() })
    }

    fn numbered(&self) -> impl Iterator<Item = (u32, &(usize, Found))> {
        (1..).zip(&self.found)
    }

    /// Returns each source with every mutant spliced in, except those known not to compile.
    pub fn splice(&self, translate: &dyn Fn(&str) -> String) -> Vec<Spliced> {
        let spliced = self.sources.iter().enumerate().map(|(index, source)| {
            let here = self.numbered().filter(|(number, (at, _))| *at == index && !self.unviable.contains(number));
            let alternatives = here.map(|(number, (_, found))| {
                let Found { range, shape, with, is_question, .. } = found.clone();
                Alternative { number, range, shape, with, is_question }
            });
            splice(&source.text, alternatives.collect(), translate)
        });
        spliced.collect()
    }

    /// Excludes the mutants that the compiler rejected: at least one, or else this fails.
    pub fn exclude(&mut self, complaints: &[Complaint], files: &[(PathBuf, Spliced)]) -> Result<(), String> {
        let mut numbers: Vec<u32> = complaints.iter().flat_map(|it| blamed(&locate(it, files))).collect();
        if numbers.is_empty() {
            numbers.extend(complaints.iter().filter_map(|complaint| self.suspect(&locate(complaint, files))));
        }
        if numbers.is_empty() {
            let error = complaints.first().map_or("", |complaint| complaint.text.trim_end());
            return Err(format!("the source does not compile, and no mutant is the cause:\n{error}"));
        }
        self.unviable.extend(numbers);
        Ok(())
    }

    /// Guesses the cause of an error outside every mutation site: the last removed statement in the error's span or
    /// function. For example, a block's type changes if its last call never returns.
    fn suspect(&self, spans: &[Span<'_>]) -> Option<u32> {
        let is_statement = |number: &u32| self.found[*number as usize - 1].1.shape == Shape::Statement;
        let (file, span) = spans.first()?;
        let functions = Outline::of(&syn::parse_file(&file.text).ok()?).functions;
        let function = functions.iter().find(|function| function.contains(&span.start))?;
        [*span, function].into_iter().find_map(|range| file.within(range).into_iter().rfind(is_statement))
    }

    /// Returns all mutants.
    pub fn mutations(&self) -> Vec<Mutation> {
        let mut names: BTreeMap<String, usize> = BTreeMap::new();
        let mutation = |(number, (index, found)): (u32, &(usize, Found))| {
            let source = &self.sources[*index];
            let mut name = format!("{}: {}: {}", source.name.display(), found.function, found.change);
            let times = names.entry(name.clone()).or_default();
            *times += 1;
            if *times > 1 {
                name += &format!(" ({times})");
            }
            let place = format!("{}:{}:{}", source.path.display(), found.line, found.column);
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

/// A byte range of a mutated file.
type Span<'a> = (&'a Spliced, &'a Range<usize>);

/// Returns the spans of an error that are in mutated files. Cargo gives paths relative to the workspace.
fn locate<'a>(complaint: &'a Complaint, files: &'a [(PathBuf, Spliced)]) -> Vec<Span<'a>> {
    let spans = complaint.places.iter().filter_map(|(path, range)| {
        let (_, file) = files.iter().find(|(destination, _)| destination.ends_with(normalize(path)))?;
        Some((file, range))
    });
    spans.collect()
}

/// Returns the mutants whose code an error refers to, or else those whose site it refers to.
fn blamed(spans: &[Span<'_>]) -> Vec<u32> {
    let numbers: Vec<u32> = spans.iter().filter_map(|(file, range)| file.error_at(range)).flatten().copied().collect();
    if !numbers.is_empty() {
        return numbers;
    }
    spans.iter().find_map(|(file, range)| file.place_at(range)).unwrap_or_default().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source() -> [Source; 1] {
        let source = Source::parse("src/link/flood.rs".into(), "fn f() -> u8 {\r\n    g();\r\n    g();\r\n}\r\n");
        [Source { name: "flood.rs".into(), ..source.expect("it is Rust") }]
    }

    /// Reports a compiler error at `code` in the file `path`, and returns the mutants that are then excluded.
    fn excluded(path: &str, code: &str) -> Result<Vec<u32>, String> {
        let sources = source();
        let mut mutants = Mutants::of(&sources)?;
        let file = mutants.splice(&str::to_string).remove(0);
        let start = file.text.find(code).expect("it is there");
        let complaint = Complaint { text: "no".to_string(), places: vec![(path.into(), start..start + code.len())] };
        mutants.exclude(&[complaint], &[("/target/altered/flood.rs".into(), file)])?;
        Ok(mutants.mutations().iter().filter(|mutant| !mutant.viable).map(|mutant| mutant.number).collect())
    }

    #[test]
    fn mutants_are_named_by_file_and_function() {
        let sources = source();
        let mutants = Mutants::of(&sources).expect("there are few").mutations();
        let names: Vec<_> = mutants.iter().map(|mutant| (mutant.name.as_str(), mutant.place.as_str())).collect();
        let first = ("flood.rs: f: leave out g()", "src/link/flood.rs:2:5");
        assert_eq!(names, [first, ("flood.rs: f: leave out g() (2)", "src/link/flood.rs:3:5")]);
    }

    #[test]
    fn a_compiler_error_excludes_the_mutant_that_causes_it() {
        assert_eq!(excluded("/target/altered/flood.rs", "comes_to(1)"), Ok(vec![1]));
        assert_eq!(excluded("altered/inner/../flood.rs", "comes_to(2)"), Ok(vec![2]));
        assert_eq!(excluded("altered/flood.rs", "u8"), Ok(vec![2]));
        let refusal = "the source does not compile, and no mutant is the cause:\nno";
        assert_eq!(excluded("systems/flood.rs", "comes_to(1)"), Err(refusal.to_string()));
    }
}
