//! The building blocks of a picture.

use super::field::{Field, Lookups};
use serde::Serialize;
use std::fmt::Display;

/// The role of a process, and the blocks that show its state. All text is displayed as plain text.
#[derive(Clone, Debug, Serialize)]
#[must_use]
pub struct Picture {
    role: String,
    blocks: Vec<Block>,
    /// Lets a test find the paths that a renamed field has broken.
    #[doc(hidden)]
    #[serde(skip)]
    pub lookups: Lookups,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Block {
    Badge(String),
    Cut(String),
    Row(String, String),
    Log(String, Vec<(String, usize)>, Vec<(String, usize)>, Option<usize>),
    Table(Vec<String>, Vec<Vec<String>>),
    Ring(Vec<(String, bool)>),
    Interval(String, f64, f64),
}

impl Picture {
    /// Creates an empty picture of a process with this role, such as "leader" or "shard 1".
    pub fn new(role: &str) -> Self {
        Picture { role: role.to_string(), blocks: Vec::new(), lookups: Vec::new() }
    }

    /// Returns the role.
    pub fn role(&self) -> &str {
        &self.role
    }

    /// Adds a highlighted label, unless `text` is empty.
    pub fn badge(self, text: &str) -> Self {
        self.add(!text.is_empty(), Block::Badge(text.to_string()))
    }

    /// Adds a badge. The sequence diagram also draws a line through the steps in which the processes first show it.
    pub fn cut(self, name: &str) -> Self {
        self.add(true, Block::Cut(name.to_string()))
    }

    /// Adds a key and a value, unless the value's text is empty.
    pub fn row(self, key: &str, value: impl Display) -> Self {
        let value = value.to_string();
        self.add(!value.is_empty(), Block::Row(key.to_string(), value))
    }

    /// Adds a row for each field of `state` that exists. An entry of `fields` is a [path](Field::get), or `KEY=PATH`.
    pub fn rows(self, state: &Field<'_>, fields: &[&'static str]) -> Self {
        fields.iter().fold(self, |picture, field| {
            let (key, path) = field.split_once('=').unwrap_or((field, field));
            picture.row(key, state.get(path))
        })
    }

    /// Adds a line of cells, each with its text and a number that selects its color; 0 is gray. A marker has a name
    /// and the number of cells before it.
    pub fn log(self, name: &str, cells: Vec<(String, usize)>, markers: &[(&str, usize)]) -> Self {
        let markers = markers.iter().map(|(name, after)| (name.to_string(), *after)).collect();
        self.add(true, Block::Log(name.to_string(), cells, markers, None))
    }

    /// Numbers the cells of the [log](Self::log) that was just added, starting at `first`. The numbered logs of all
    /// processes are aligned by index.
    pub fn numbered_from(mut self, first: usize) -> Self {
        if let Some(Block::Log(.., index)) = self.blocks.last_mut() {
            *index = Some(first);
        }
        self
    }

    /// Adds a table, unless it has no rows.
    pub fn table(self, headings: &[&str], rows: Vec<Vec<String>>) -> Self {
        self.add(!rows.is_empty(), Block::Table(headings.iter().map(ToString::to_string).collect(), rows))
    }

    /// Adds a ring of evenly spaced points, clockwise from the top, each with a name and whether it is highlighted.
    pub fn ring(self, points: Vec<(String, bool)>) -> Self {
        self.add(!points.is_empty(), Block::Ring(points))
    }

    /// Adds an interval in seconds, unless a bound is not finite. The intervals of all processes share one time axis.
    pub fn interval(self, name: &str, from: f64, to: f64) -> Self {
        self.add(from.is_finite() && to.is_finite(), Block::Interval(name.to_string(), from, to))
    }

    fn add(mut self, is_shown: bool, block: Block) -> Self {
        self.blocks.extend(is_shown.then_some(block));
        self
    }
}
