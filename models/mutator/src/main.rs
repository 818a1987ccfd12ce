//! The mutant generator. Builds an algorithm with mechanical mutations, such as an always-true condition, an off-by-one
//! comparison or a removed statement. `synod mutants --generated` runs it as a separate program, so that the CLI needs
//! no Rust parser.
//!
//! ```text
//! synod-mutator PROJECT FAMILY ALGORITHM MODULE FOLDER cargo build …
//! ```
//!
//! The generator copies the algorithm's source into `FOLDER` and inserts the alternatives at each mutation site. The
//! given command builds `synod-mutator-runner` from that copy: one executable that can run any of the mutants in the
//! algorithm's own systems. The list of mutants and the path of the executable are printed as JSON.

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
