//! Builds an algorithm with errors that nobody has chosen: a condition that is always true, a comparison that is off by
//! one, a statement that is forgotten. Used by `synod mutants --generated`, which has no need of a parser of Rust
//! otherwise.
//!
//! ```text
//! synod-mutator PROJECT FAMILY ALGORITHM MODULE FOLDER cargo build …
//! ```
//!
//! Each place in the source of the algorithm where such an error fits gets its alternatives, in a copy in the folder.
//! The command builds `synod-mutator-runner` from it: one program that can make every one of the errors, in the
//! algorithm's own systems. Which there are, and where the program is, is printed as JSON.

mod compile;
mod errors;
mod find;
mod modules;
mod program;
mod signatures;
mod splice;
mod target;
mod transplant;

use std::path::Path;
use std::process::{Command, ExitCode};

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [project, family, algorithm, module, folder, cargo, build @ ..] = arguments.as_slice() else {
        eprintln!("synod-mutator is used by 'synod mutants --generated'");
        return ExitCode::from(2);
    };
    let target = target::Target::new(family, algorithm, module);
    match program::build(Path::new(project), &target, Path::new(folder), |does| command(cargo, does, build)) {
        Ok(program) => {
            println!("{}", serde_json::to_string(&program).expect("strings, numbers and lists are valid JSON"));
            ExitCode::SUCCESS
        }
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

/// The command that does this with the arguments of the one that builds, without what cargo has told this program of
/// its own package.
fn command(cargo: &str, does: &[&str], build: &[String]) -> Command {
    let mut command = Command::new(cargo);
    for (name, _) in std::env::vars_os() {
        if ["OUT_DIR", "CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|own| name.to_string_lossy().starts_with(own)) {
            command.env_remove(name);
        }
    }
    command.args(does).args(build.iter().filter(|argument| *argument != "build"));
    command
}
