//! The files from which `synod assignment` creates a crate.

/// The files of one assignment.
#[non_exhaustive]
pub struct Skeleton {
    /// The assignment's name.
    pub name: &'static str,
    /// The statement of the problem, in Markdown.
    pub statement: &'static str,
    /// A solution that compiles, and does nothing.
    pub solution: &'static str,
}

macro_rules! skeletons {
    ($($name:literal,)*) => {
        &[$(Skeleton {
            name: $name,
            statement: include_str!(concat!("../assignments/", $name, "/README.md")),
            solution: include_str!(concat!("../assignments/", $name, "/solution.rs")),
        },)*]
    };
}

/// The assignments, in the order of a course.
pub const SKELETONS: &[Skeleton] = skeletons![
    "perfect_links",
    "uniform_broadcast",
    "causal_broadcast",
    "register",
    "two_phase_commit",
    "paxos",
    "raft",
    "or_set",
];

/// The template of `Cargo.toml`.
pub const MANIFEST: &str = include_str!("../assignments/template/Cargo.toml.in");
/// The template of `src/main.rs`.
pub const MAIN: &str = include_str!("../assignments/template/main.rs.in");
/// What follows each statement.
pub const INSTRUCTIONS: &str = include_str!("../assignments/template/instructions.md");
