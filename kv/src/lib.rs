//! A replicated key-value server: nodes of [`synod::service::key_value`] behind an HTTP API.
//!
//! This crate is the whole of the `synod-kv` program ([`main`]). The `synod` tool offers the same commands by
//! embedding [`Command`]. To embed the store itself in an application, use [`synod::service`].

#[doc(hidden)]
pub use synod_console::{exit, output, usage};

mod args;
mod backend;
mod backup;
mod backup_file;
mod client;
mod cluster;
mod config;
mod digest;
mod endpoint;
mod events;
mod exposure;
mod http;
mod hung;
mod init;
mod log;
mod members;
mod membership;
mod node;
mod origin;
mod resources;
mod salvage;
mod serve;
mod signals;
mod staging;
mod tally;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use exit::{Exit, Refusal};
use output::Output;
use std::fmt::Display;
use std::process::ExitCode;
use tokio::runtime::Builder;

/// A replicated, linearizable key-value store with an HTTP API
#[derive(Debug, Parser)]
#[command(name = "synod-kv", version)]
struct Args {
    #[command(subcommand)]
    command: Command,
}

/// The commands of the key-value store.
#[derive(Debug, Subcommand)]
#[non_exhaustive]
pub enum Command {
    /// Initialize the data directory of a key-value store node
    Init(args::Init),
    /// Run a node of the key-value store
    Serve(args::Serve),
    /// Run a local key-value store cluster in one process
    Cluster(args::Cluster),
    /// List or change the members of a running cluster
    Members(args::Members),
    /// Back up a running cluster, or a stopped node, to a file
    Backup(args::Backup),
    /// Initialize a node of a new cluster from a backup
    Restore(args::Restore),
}

impl Command {
    /// Runs the command. `serve` and `cluster` block until the process gets SIGINT or SIGTERM.
    ///
    /// It first raises the process's soft limit on open files.
    pub fn run(&self, out: &mut Output<'_>) -> Result<Exit, Refusal> {
        synod_platform::files::raise_open_limit();
        let result = match self {
            Command::Init(args) => init::run(args, out),
            Command::Serve(args) => serve::run(args, out),
            Command::Cluster(args) => cluster::run(args, out),
            Command::Members(args) => membership::run(args, out),
            Command::Backup(args) => backup::save(args, out),
            Command::Restore(args) => backup::restore(args, out),
        };
        // Reporting the error on a blocked standard error would keep the process alive.
        if log::drain() { result } else { result.or(Ok(Exit::NotSo)) }
    }
}

/// Runs `synod-kv` with the process's arguments, and returns its exit code.
pub fn main() -> ExitCode {
    output::set_program("synod-kv");
    // The examples in the help are written for `synod`.
    let command = Args::command().mut_subcommands(|command| {
        let examples = command.get_after_help().map(|help| help.to_string().replace("\n  synod ", "\n  synod-kv "));
        command.after_help(examples.unwrap_or_default())
    });
    let args = command.try_get_matches().and_then(|matches| Args::from_arg_matches(&matches));
    usage::execute(args, |args, out| args.command.run(out))
}

/// Runs a server or a client command to completion.
fn block_on<T>(service: impl Future<Output = Result<T, Refusal>>) -> Result<T, Refusal> {
    let runtime = Builder::new_multi_thread().enable_all().build().map_err(refusal)?;
    let ended = runtime.block_on(service);
    // Do not wait for pending DNS lookups or hung disks.
    runtime.shutdown_background();
    ended
}

/// Converts an error to a one-line message for operators.
fn refusal(error: impl Display) -> Refusal {
    Refusal(error.to_string())
}
