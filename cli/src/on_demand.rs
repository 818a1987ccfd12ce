//! Placeholders for the commands that are not compiled in. Each builds the program that has the command, and runs it.

// A build may need only one of the two.
#![allow(dead_code)]

use clap::{Args, Subcommand};
use std::ffi::OsString;
use synod_tool::{Exit, Output, Refusal, complete};

/// Any arguments, `--help` included. The other program parses them.
#[derive(Debug, Args)]
#[command(disable_help_flag = true, after_help = "This command is built on first use. Its --help lists its options.")]
pub struct Forwarded {
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
    arguments: Vec<OsString>,
}

#[derive(Debug, Subcommand)]
pub enum Store {
    /// Initialize the data directory of a key-value store node
    Init(Forwarded),
    /// Run a node of the key-value store
    Serve(Forwarded),
    /// Run a local key-value store cluster in one process
    Cluster(Forwarded),
    /// List or change the members of a running cluster
    Members(Forwarded),
    /// Back up a running cluster, or a stopped node, to a file
    Backup(Forwarded),
    /// Initialize a node of a new cluster from a backup
    Restore(Forwarded),
}

impl Store {
    pub fn run(&self, _: &mut Output<'_>) -> Result<Exit, Refusal> {
        complete::run_in(&["--package=synod-kv"], "the key-value server", "synod-kv or synod-cli")
    }
}

#[derive(Debug, Subcommand)]
pub enum Replay {
    /// Check node recordings against the actor and the TLA+ specification
    Replay(Forwarded),
}

impl Replay {
    pub fn run(&self, _: &mut Output<'_>) -> Result<Exit, Refusal> {
        let options = ["--package=synod-quick", "--features=replay", "--bin=synod-replay"];
        complete::run_in(&options, "replay", "synod-cli")
    }
}

#[cfg(all(test, feature = "server", feature = "replay"))]
mod tests {
    use super::*;
    use clap::Command;
    use synod_tool::Tool;

    fn summaries(command: &Command) -> Vec<(String, Option<String>)> {
        command.get_subcommands().map(|it| (it.get_name().into(), it.get_about().map(ToString::to_string))).collect()
    }

    #[test]
    fn the_placeholders_are_listed_like_the_commands() {
        let tool = || Tool::new(Vec::new);
        let real = tool().commands(|command: synod_kv::Command, _, out| command.run(out)).replay(Vec::new);
        let placeholders = tool().commands(|it: Store, _, out| it.run(out)).commands(|it: Replay, _, out| it.run(out));
        assert_eq!(summaries(&placeholders.definition()), summaries(&real.definition()));
    }

    #[test]
    fn a_placeholder_accepts_any_arguments() {
        for line in ["serve", "serve --help", "serve -h", "members add 3 --json", "backup -- -file"] {
            let command = Store::augment_subcommands(Command::new("synod").no_binary_name(true));
            assert!(command.try_get_matches_from(line.split(' ')).is_ok(), "{line}");
        }
    }
}
