//! The names that the running program knows besides those of its algorithms.

use crate::explore::embedded::Pages;
use crate::nearest::plain;
use std::sync::OnceLock;

#[derive(Clone, Copy, Default)]
pub struct Catalog {
    /// Each topic with its systems.
    pub topics: &'static [(&'static str, &'static [&'static str])],
    /// The lessons, in the order of the Explorer's index.
    pub lessons: &'static [synod_testkit::Lesson],
    /// The mutants that are not compiled in, each after its algorithm.
    pub mutants: &'static [(&'static str, &'static str)],
    /// What `mutants --generated` mutates, in place of the program's own package.
    pub mutation_targets: Option<crate::generated::Targets>,
    pub course: Option<Course>,
}

/// What a program adds to the Explorer and to its lessons.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct Course {
    /// Adds an algorithm's playground, its labels, and the mutants of its lessons.
    pub extend: fn(synod_testkit::Algorithm) -> synod_testkit::Algorithm,
    /// Returns each topic with the text and address of its links. A command has no address.
    pub topics: fn() -> Vec<(String, Vec<(String, Option<String>)>)>,
    /// Returns the text of a file that a lesson links to.
    pub source: fn(&str) -> Option<&'static str>,
    pub(crate) pages: Option<fn() -> &'static dyn Pages>,
}

impl Course {
    /// Creates a course from its fields.
    pub fn new(
        extend: fn(synod_testkit::Algorithm) -> synod_testkit::Algorithm,
        topics: fn() -> Vec<(String, Vec<(String, Option<String>)>)>,
        source: fn(&str) -> Option<&'static str>,
    ) -> Self {
        Course { extend, topics, source, pages: None }
    }

    /// Adds the course's own pages.
    pub fn with_pages(self, pages: fn() -> &'static dyn Pages) -> Self {
        Course { pages: Some(pages), ..self }
    }
}

static CATALOG: OnceLock<Catalog> = OnceLock::new();

/// Sets the catalog of this process. Only the first call has an effect.
pub fn set(catalog: Catalog) {
    CATALOG.get_or_init(|| catalog);
}

pub fn get() -> Catalog {
    CATALOG.get().copied().unwrap_or_default()
}

/// Returns the pages that the program adds to the Explorer.
pub fn pages() -> Option<&'static dyn Pages> {
    get().course?.pages.map(|pages| pages())
}

/// Returns the systems of the topic with this name.
pub fn topic(name: &str) -> Option<&'static [&'static str]> {
    get().topics.iter().find(|(topic, _)| plain(topic) == plain(name)).map(|(_, systems)| *systems)
}

/// Returns Synod's own algorithms, and makes their topics known.
#[cfg(test)]
pub fn of_synod() -> Vec<synod_testkit::Algorithm> {
    set(Catalog { topics: synod_models::TOPICS, ..Catalog::default() });
    synod_models::algorithms()
}
