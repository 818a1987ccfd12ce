//! Builds and runs another program of a checkout. `synod-quick` includes this file, so it uses only the standard
//! library.

use std::env;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Makes `cargo` run `command` in `checkout`, with the profile and the directory in which this program was built.
pub fn like_this_program(mut cargo: Command, command: &str, checkout: &Path) -> Command {
    cargo.args([command, "--manifest-path"]).arg(checkout.join("Cargo.toml"));
    // That file has a part of the profiles, and cargo finds it only from a directory inside the checkout.
    cargo.arg("--config").arg(checkout.join(".cargo/config.toml"));
    // The first build takes minutes, so its progress is shown on a terminal.
    if !io::stderr().is_terminal() {
        cargo.arg("--quiet");
    }
    let is_dev_build = env::current_exe().is_ok_and(|program| program.parent().is_some_and(|it| it.ends_with("debug")));
    if !is_dev_build {
        cargo.arg("--release");
    }
    if let Some(directory) = built_in() {
        cargo.arg("--target-dir").arg(directory);
    }
    cargo
}

/// Returns cargo's directory in which this program was built, if it still exists.
pub fn built_in() -> Option<PathBuf> {
    let program = env::current_exe().ok()?;
    let directory = program.parent()?.parent()?;
    directory.join("CACHEDIR.TAG").exists().then(|| directory.to_path_buf())
}

/// Runs a `cargo run` with this program's arguments, in place of this program: signals and the exit code are passed
/// on. Returns only if cargo cannot be started, with the message for that.
pub fn continue_in(cargo: &mut Command) -> String {
    let error = replace_process(cargo.arg("--").args(env::args_os().skip(1)));
    format!("cannot run cargo, which must build a part of this command: {error}")
}

#[cfg(unix)]
fn replace_process(command: &mut Command) -> io::Error {
    std::os::unix::process::CommandExt::exec(command)
}

#[cfg(not(unix))]
fn replace_process(command: &mut Command) -> io::Error {
    match command.status() {
        Ok(status) => std::process::exit(status.code().unwrap_or(1)),
        Err(error) => error,
    }
}
