//! Reads `guarantees.txt`, which lists the properties that each algorithm's header names as its guarantees.
//!
//! The headers are outside this package, so the test `sources` copies the names into that table.

use synod_testkit::Algorithm;

/// A line `[ALGORITHM]` starts a section, each further line is a property, and an empty line ends the section.
const TABLE: &str = include_str!("guarantees.txt");

/// Returns the properties that the algorithm with this name guarantees, in the order of its header.
pub fn of(algorithm: &str) -> Vec<&'static str> {
    let heading = format!("[{algorithm}]");
    TABLE.lines().skip_while(|line| *line != heading).skip(1).take_while(|line| !line.is_empty()).collect()
}

pub(crate) fn declare(algorithm: Algorithm) -> Algorithm {
    let properties = of(algorithm.name);
    algorithm.guarantees(&properties)
}
