//! The runner executable that contains every mutant of an algorithm. A separate program, which parses Rust, builds it.

use crate::complete::{built_in, cargo};
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::Stdio;

/// A program that can make the errors of an algorithm.
#[derive(Debug, Deserialize)]
pub struct Program {
    pub path: PathBuf,
    /// The algorithm's own tests, if they compile apart from the library.
    pub tests: Option<PathBuf>,
    /// All errors that were thought of.
    pub errors: Vec<Mutation>,
}

/// An error that it can make.
#[derive(Clone, Debug, Deserialize)]
pub struct Mutation {
    /// What chooses it.
    pub number: u32,
    /// What it is called as long as its function stays.
    pub name: String,
    /// Where it is: "src/broadcast/uniform.rs:101:12".
    pub place: String,
    /// Whether it compiles.
    pub viable: bool,
}

impl Program {
    /// Builds the mutants of `module` (`src/util/quorum`) together with the systems of an algorithm.
    pub fn build(project: &Path, (family, algorithm): (&str, &str), module: &str) -> Result<Self, String> {
        let folder = built_in().unwrap_or_else(|| project.join("target")).join("generated");
        let mut generator = cargo("run");
        generator.args(["--bin", "synod-mutator", "--"]).args([
            project,
            Path::new(family),
            Path::new(algorithm),
            Path::new(module),
            &folder,
        ]);
        let build = cargo("build");
        let output = generator.arg(build.get_program()).args(build.get_args()).stdin(Stdio::null()).output();
        let output = output.map_err(|error| format!("cannot start cargo to build the mutants: {error}"))?;
        serde_json::from_slice(&output.stdout).map_err(|_| {
            let said = String::from_utf8_lossy(&output.stderr).trim().to_string();
            format!("cannot build the mutants of {module}: {said}")
        })
    }
}
