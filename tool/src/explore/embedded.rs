//! The Explorer without a server, for a WebAssembly module.

use super::routes::{Routes, json};
use super::site::Site;
use crate::catalog::{self, Catalog};
use crate::program::pass_views_to_mutants;
use synod_testkit::{Algorithm, Lesson};

/// The pages and searches of some algorithms.
pub struct Explorer(Site);

impl Explorer {
    /// Creates the only Explorer of this process.
    pub fn new(mut algorithms: Vec<Algorithm>, lessons: &'static [Lesson]) -> Self {
        catalog::set(Catalog { lessons, ..Catalog::default() });
        algorithms.iter_mut().for_each(pass_views_to_mutants);
        Explorer(Site::new(algorithms, None))
    }

    /// Returns the response as JSON. In WebAssembly, a search starts only on a POST, and has ended when that returns.
    pub fn respond(&self, method: &str, address: &str) -> String {
        json(&self.0.answer(method, address)).body
    }
}
