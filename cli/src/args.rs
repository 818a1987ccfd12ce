//! The commands and options of the command line, with their help.

use crate::amount;
use crate::former;
use crate::shard::Sharding;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Parser, Subcommand};
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;
use synod::check::Walks;
use synod::consistency::models::Model;

/// Checks, explains, explores and runs distributed algorithms
#[derive(Debug, Parser)]
#[command(name = "synod", version, long_about = ABOUT, after_help = AFTER)]
pub struct Args {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

const ABOUT: &str = "\
Checks, explains, explores and runs distributed algorithms.

Each algorithm is checked in several systems: closed worlds of a few processes, a network, faults
and requests, small enough to look at every state they can reach. NAME is an algorithm (\"paxos\") and
stands for all its systems; NAME/SYSTEM is one of them (\"paxos/two_ballots\").";

const AFTER: &str = "\
Examples:
  synod list                        what there is
  synod check                       every system that is not slow, exhaustively
  synod check paxos/two_ballots     one system
  synod check paxos --walks 100     random walks through systems that are too large
  synod mutants paxos               known-wrong variants, each caught
  synod trace paxos/leader_stops    a run that shows what goes wrong
  synod explore paxos               walk through the states in a browser
  synod simulate paxos --seed 7     run it in virtual time, with faults at random
  synod cluster                     a replicated key-value store to try
  synod replay paxos FILE…          what nodes have recorded, run again
  synod judge history.edn           whether the clients of a store saw it as they should

Results go to standard output, progress and remarks to standard error.
Exit codes: 0 all is as it should be, 1 it is not, 2 wrong usage or input, 3 incomplete and nothing
violated, 130 interrupted.";

/// What can be done.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Lists the algorithms and their systems
    List(List),
    /// Checks systems exhaustively, and whether each is as it should be
    Check(Check),
    /// Checks known-wrong variants: each must be caught
    Mutants(Mutants),
    /// Serves the Explorer: all algorithms, and every state of their systems, in a browser
    Explore(Explore),
    /// Prints a shortest run that violates a property, or that reaches something
    Trace(Trace),
    /// Runs systems in virtual time, with faults at random, and judges every step
    Simulate(Simulate),
    /// Puts together what several machines have found, each in its share
    Join(Join),
    /// The commands of the key-value store.
    #[command(flatten)]
    Store(synod_kv::Command),
    /// Runs records of nodes through the actor, and all together through the spec
    Replay(Replay),
    /// Judges what clients of any store have recorded: is it linearizable?
    Judge(Judge),
}

/// `synod list`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod list
  synod list --json | jq -r .system

The number of states is pinned: 'synod check' finds exactly as many.")]
pub struct List {
    /// Prints a line of JSON for each system
    #[arg(long)]
    pub json: bool,
}

/// `synod check`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod check                                   every system that is not slow
  synod check --slow                            every system
  synod check paxos/two_ballots                 one system, its assumptions and properties
  synod check paxos/lossy paxos/grid            two of them
  synod check paxos --max-memory 2GiB --json    with a limit, a line of JSON for each system
  synod check paxos/lossy --walks 50 --seed 7   random walks through it, always the same ones
  synod check paxos/lossy --walks 50 --shard 1/2 --json   half of them

A system is as it should be when all its properties hold, or when the property that it expects to be
violated falls first, after as many steps as expected; and when it has as many states as are pinned.
A search that meets a limit is incomplete: it proves nothing, and the exit code is 3. So are random
walks, however many; they can find violations where there are too many states to look at all.")]
pub struct Check {
    /// Algorithms or systems [default: all]
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Checks slow systems too, which are skipped unless they are named themselves
    #[arg(long)]
    pub slow: bool,
    /// Prints a line of JSON for each system
    #[arg(long)]
    pub json: bool,
    /// Whether to explore at random.
    #[command(flatten)]
    pub walking: Walking,
    /// How much may be spent.
    #[command(flatten)]
    pub effort: Effort,
}

/// `synod mutants`.
#[derive(Debug, Default, clap::Args)]
#[command(after_help = "\
Examples:
  synod mutants                            every mutant of every algorithm
  synod mutants paxos                      those of one
  synod mutants paxos/promise_not_saved    one of them
  synod mutants --json
  synod mutants --generated uniform        errors that a program makes in one algorithm
  synod mutants --generated --shard 3/64   a share of those in all
  synod mutants --generated raft --max-states 50000   in its systems with at most so many states

A mutant is caught when its property falls first, after as many steps as expected, and the run ends
with the expected step. Its run: synod trace paxos/two_ballots --mutant promise_not_saved

Nobody chooses the errors of --generated: a condition is always true, or false; a comparison is off
by one; a statement is left out; two arguments are exchanged. Each is made in the source of the
algorithm, whose systems are then searched, but for slow ones. It is

  caught     when a property notices: that is how it should be
  counted    when only a number of states is not as pinned
  tested     when no system notices, but a test of the algorithm's own does
  harmless   when models/FAMILY/NAME/harmless.txt says why it may stay unnoticed
  open       when it says there what would notice it
  missed     when nothing notices: then a system or a property is missing, and the exit code is 1

So it is when harmless.txt names an error that is caught, or that there is not.")]
pub struct Mutants {
    /// Algorithms or mutants [default: all]
    #[arg(value_name = "NAME[/MUTANT]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Makes errors from the source of whole algorithms, and says which nobody notices
    #[arg(long, conflicts_with_all = ["max_memory", "max_depth", "max_time"])]
    pub generated: bool,
    /// Prints a line of JSON for each mutant
    #[arg(long)]
    pub json: bool,
    /// Whether to do a share alone.
    #[command(flatten)]
    pub sharding: Sharding,
    /// How much may be spent.
    #[command(flatten)]
    pub effort: Effort,
}

/// `synod explore`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod explore                             all algorithms
  synod explore paxos/two_ballots           opens at this system
  synod explore --addr 127.0.0.1:8080       on another port; with port 0, on any that is free

Prints the address to open in a browser once it answers; Ctrl-C ends it. Whoever reaches the address
can use it, so leave it on 127.0.0.1 unless that is what you want.")]
pub struct Explore {
    /// A system to begin at; of an algorithm, the first that 'synod list' shows
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub name: Option<String>,
    /// Where to listen
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:3000")]
    pub addr: String,
}

/// `synod trace`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod trace paxos/leader_stops                              the property that is violated
  synod trace paxos/two_ballots --property \"a recovery\"       how that is reached
  synod trace paxos/two_ballots --mutant promise_not_saved    what the mutant does wrong
  synod trace paxos/lossy --svg lossy.svg                     with a space-time diagram

Without a choice it is the first property that is violated, else the first 'sometimes'. The run is a
shortest one.")]
pub struct Trace {
    /// A system
    #[arg(value_name = "NAME/SYSTEM", value_parser = former::renamed)]
    pub name: String,
    /// What violates this property, or for a 'sometimes' what reaches it
    #[arg(long, value_name = "P", value_parser = former::renamed, conflicts_with = "mutant")]
    pub property: Option<String>,
    /// What catches this mutant of the system
    #[arg(long, value_name = "M")]
    pub mutant: Option<String>,
    /// Also draws a space-time diagram into this file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Prints one line of JSON
    #[arg(long)]
    pub json: bool,
    /// How much may be spent.
    #[command(flatten)]
    pub effort: Effort,
}

/// `synod simulate`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod simulate paxos                                        all its systems
  synod simulate abd/inversion --seed 7 --events 1000000      one, for longer
  synod simulate paxos/two_ballots --json
  synod simulate paxos --runs 1000 --shard 3/8 --json         the third of eight machines

The same actors that are checked run in virtual time, in one thread: delays, losses, duplicates,
crashes inside a step and slow disks are drawn from the seed, within what the system allows. A run
that violates a property is made small and printed; its seed gives it again. However long it goes
on, it proves nothing.")]
pub struct Simulate {
    /// Algorithms or systems [default: all]
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Draws everything from this seed: the same runs each time
    #[arg(long, value_name = "S", value_parser = amount::seed, allow_hyphen_values = true, default_value = "1")]
    pub seed: u64,
    /// So many deliveries, timers, requests and faults in each system
    #[arg(long, value_name = "N", value_parser = amount::events, allow_hyphen_values = true, default_value = "100000")]
    pub events: u64,
    /// So many runs in each system instead, of at most 10,000 events each
    #[arg(long, value_name = "COUNT", value_parser = amount::events, allow_hyphen_values = true, conflicts_with = "events")]
    pub runs: Option<u64>,
    /// Prints a line of JSON for each system
    #[arg(long)]
    pub json: bool,
    /// Which of the runs are to be made here.
    #[command(flatten)]
    pub sharding: Sharding,
}

/// `synod join`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod join share-1.json share-2.json share-3.json share-4.json
  synod join < all.json

Each share is what 'synod simulate' or 'synod check --walks' has printed with --shard and --json.
Together they say what one machine would have said, a line of JSON for each system, and the exit
code is the same. Nothing is printed if a share is missing, was interrupted, is there twice or is of
another command, seed or version. States that several machines have seen are not told apart: of
walks, \"unique\" is what they saw at least.")]
pub struct Join {
    /// Results of all shares, in any order [default: standard input]
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
}

/// `synod replay`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod replay paxos /var/log/orders                every file of a record in a folder
  synod replay paxos node-0.life-1.part-0.ndjson    the record of one node
  synod replay paxos node-*.ndjson --json           a line of JSON for each node and for the spec

With what went into a node, its actor must do what came out: the first difference is named, and the
exit code is 1. The records of all nodes, from their first start, are put into one order and held
against the TLA+ spec too; of fewer, the spec is not judged, which is no failure. If something is
left out, the exit code is 3: a life whose beginning was removed, or steps beyond --steps.

A record does not say how its actor was made. It is replayed with the actor in
models/nodes/table.rs. One with other quorums, keys, shards or layers may differ for that reason
alone: check it with a program of your own (synod_replay::Actor).")]
pub struct Replay {
    /// The algorithm
    pub name: String,
    /// Files of records, or folders of them
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    /// Holds at most so many steps, of all nodes together, against the spec
    #[arg(long, value_name = "N", value_parser = amount::steps, allow_hyphen_values = true, default_value = "300")]
    pub steps: usize,
    /// Prints a line of JSON for each node, and one for the spec
    #[arg(long)]
    pub json: bool,
}

/// `synod judge`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod judge history.edn                       what a test of Jepsen has recorded
  synod judge history.edn --model sequential    under a weaker model
  synod judge history.edn --svg why.svg         what has no explanation, as a picture
  tail -n 1000 events.ndjson | synod judge -    from standard input

A history is a list of events, in EDN or JSON, or a log of Jepsen:
  {:process 0, :type :invoke, :f :write, :value 3}
  {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"value\": 3}
An operation begins with the type invoke. It ends with ok, with fail if it has certainly had no
effect, or with info if nobody knows. There are read, write, delete, append, cas and txn. Keys stand
under :key or as the first of two values.

The models are linearizable, strictly-serializable, sequential, serializable, causal, fifo,
read-your-writes, regular and safe.

The exit code is 0 if the history satisfies the model, 1 if it does not, 3 if that stayed open.")]
pub struct Judge {
    /// The history; - is standard input
    pub file: PathBuf,
    /// What it is held against
    #[arg(long, value_parser = models(), default_value = Model::Linearizable.name(), hide_possible_values = true)]
    pub model: Model,
    /// Gives up after so many positions
    #[arg(long, value_name = "N", value_parser = amount::states, allow_hyphen_values = true, default_value = "10000000")]
    pub positions: u64,
    /// Draws what has no explanation into this file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Prints a line of JSON
    #[arg(long)]
    pub json: bool,
}

/// Parses the name of a model.
fn models() -> impl TypedValueParser<Value = Model> {
    let named = |name: String| Model::ALL.into_iter().find(|model| model.name() == name);
    PossibleValuesParser::new(Model::ALL.map(Model::name)).map(move |name| named(name).expect("it is one of these"))
}

/// Random walks instead of a search.
#[derive(Debug, Default, clap::Args)]
#[command(next_help_heading = "Random walks")]
pub struct Walking {
    /// Makes so many random walks through each system instead of an exhaustive search
    #[arg(long, value_name = "COUNT", value_parser = amount::walks, allow_hyphen_values = true)]
    #[arg(conflicts_with_all = ["threads", "max_depth"])]
    pub walks: Option<u64>,
    /// Ends a walk after so many steps [default: 1000]
    #[arg(long, value_name = "N", value_parser = amount::steps, allow_hyphen_values = true, requires = "walks")]
    pub steps: Option<usize>,
    /// Draws the steps from this seed: the same walks each time [default: 1]
    #[arg(long, value_name = "S", value_parser = amount::seed, allow_hyphen_values = true, requires = "walks")]
    pub seed: Option<u64>,
    /// Which of the walks are to be made here.
    #[command(flatten)]
    pub sharding: Sharding,
}

impl Walking {
    /// The walks that are to be made here.
    pub fn walks(&self) -> Option<Walks> {
        let part = self.sharding.part(self.walks?);
        let seed = self.first_seed().wrapping_add(part.start);
        Some(Walks { seed, count: part.end - part.start, steps: self.most_steps() })
    }

    /// The options that ask for all of them.
    pub fn whole(&self) -> String {
        let (count, steps, seed) = (self.walks.unwrap_or_default(), self.most_steps(), self.first_seed());
        format!("--walks {count} --steps {steps} --seed {seed}")
    }

    fn first_seed(&self) -> u64 {
        self.seed.unwrap_or(1)
    }

    fn most_steps(&self) -> usize {
        self.steps.unwrap_or(1_000)
    }
}

/// How much a search may spend.
#[derive(Clone, Debug, Default, clap::Args)]
#[command(next_help_heading = "Limits")]
pub struct Effort {
    /// So many threads explore [default: as many as there are cores]
    #[arg(long, value_name = "N", value_parser = amount::threads, allow_hyphen_values = true)]
    pub threads: Option<NonZeroUsize>,
    /// Ends a search at so many states
    #[arg(long, value_name = "N", value_parser = amount::states, allow_hyphen_values = true)]
    pub max_states: Option<u64>,
    /// Ends a search at so many KiB, MiB or GiB [default: 3/4 of what is free]
    #[arg(long, value_name = "SIZE", value_parser = amount::memory, allow_hyphen_values = true)]
    pub max_memory: Option<u64>,
    /// Ends a search when it has looked at all runs of so many steps
    #[arg(long, value_name = "N", value_parser = amount::reach, allow_hyphen_values = true)]
    #[arg(conflicts_with = "max_depth")]
    pub max_steps: Option<usize>,
    /// The former name of --max-steps, which is one less: this counts states, the initial one too
    #[arg(long, value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, hide = true)]
    pub max_depth: Option<usize>,
    /// Ends a search after this time, in s, or ms, min or h
    #[arg(long, value_name = "TIME", value_parser = amount::time, allow_hyphen_values = true)]
    pub max_time: Option<Duration>,
}

#[cfg(test)]
mod tests;
