//! Reads `guarantees.txt`, which names the property that checks each guarantee in an algorithm's header.

use synod_testkit::Algorithm;

/// The table. Its first lines describe its format.
pub const TABLE: &str = include_str!("guarantees.txt");

/// A line of the table.
pub struct Guarantee {
    /// The name of the property.
    pub property: &'static str,
    /// The words in which the header states it.
    pub quotation: &'static str,
}

/// Returns the guarantees of the algorithm with this name.
pub fn of(algorithm: &str) -> Vec<Guarantee> {
    let section = TABLE.lines().skip_while(|line| !names(line).any(|name| name == algorithm));
    let guarantee = |line: &'static str| {
        let (property, quotation) = line.split_once(" = ").unwrap_or((line, line));
        Guarantee { property, quotation }
    };
    section.skip(1).take_while(|line| !line.is_empty()).map(guarantee).collect()
}

/// Returns the algorithms that a line names, if it starts a section.
pub fn names(line: &str) -> impl Iterator<Item = &str> {
    let names = line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    names.unwrap_or("").split_whitespace()
}

pub(crate) fn declare(algorithm: Algorithm) -> Algorithm {
    let properties = Vec::from_iter(of(algorithm.name).iter().map(|guarantee| guarantee.property));
    algorithm.guarantees(&properties)
}
