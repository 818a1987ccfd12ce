//! Builds the families of algorithms that the command line names, or all of them, and runs the command.
//!
//! It has no dependencies, so that one build, which keeps all cores busy, does all the work.

#[path = "../../../tool/src/complete/build.rs"]
mod build;
#[path = "../../mutator/src/cargo.rs"]
mod cargo;
mod names;

use std::env;
use std::path::Path;
use std::process::ExitCode;

fn main() -> ExitCode {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the package is in crates/");
    let arguments = Vec::from_iter(env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned()));
    let mut cargo = build::like_this_program(cargo::cargo(), "run", checkout);
    cargo.arg("--package=synod-quick");
    match names::families(&arguments) {
        Some(families) => {
            cargo.args(["--bin=synod-families", "--features=families"]);
            cargo.args(families.iter().map(|family| format!("--features=synod-models/{family}")));
        }
        None => {
            cargo.args(["--bin=synod-all", "--features=all"]);
        }
    }
    eprintln!("synod: {}", build::continue_in(&mut cargo));
    ExitCode::from(2)
}
