//! The Explorer as a part of another program: with that program's pages, or without a server, in WebAssembly.

pub use super::extension::{Content, Pages, frames};

use super::routes::{Routes, json};
use super::site::Site;
use crate::catalog::{self, Catalog, Course};
use crate::program::pass_views_to_mutants;
use synod_testkit::{Algorithm, Lesson};

/// The pages and searches of some algorithms.
pub struct Explorer(Site);

impl Explorer {
    /// Creates the only Explorer of this process.
    pub fn new(algorithms: Vec<Algorithm>, lessons: &'static [Lesson]) -> Self {
        Self::of(algorithms, Catalog { lessons, ..Catalog::default() })
    }

    /// Like [`Explorer::new`], with a course's own pages.
    pub fn with_pages(
        algorithms: Vec<Algorithm>,
        lessons: &'static [Lesson],
        pages: fn() -> &'static dyn Pages,
    ) -> Self {
        let course = Course::new(|algorithm| algorithm, Vec::new, |_| None).with_pages(pages);
        Self::of(algorithms, Catalog { lessons, course: Some(course), ..Catalog::default() })
    }

    fn of(mut algorithms: Vec<Algorithm>, catalog: Catalog) -> Self {
        catalog::set(catalog);
        algorithms.iter_mut().for_each(pass_views_to_mutants);
        Explorer(Site::new(algorithms, None))
    }

    /// Returns the response as JSON. In WebAssembly, a search starts only on a POST, and has ended when that returns.
    pub fn respond(&self, method: &str, address: &str) -> String {
        json(&self.0.answer(method, address)).body
    }
}
