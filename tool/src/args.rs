//! The commands and options of the command line, with their help.

use crate::amount;
use crate::former;
use crate::history::Judge;
use crate::shard::Sharding;
use clap::{Parser, Subcommand};
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;
use synod::check::Walks;

/// Model-check, explore, simulate and run distributed algorithms
#[derive(Debug, Parser)]
#[command(name = "synod", version, long_about = ABOUT, after_help = AFTER)]
pub struct Args {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

const ABOUT: &str = "\
Model-check, explore, simulate and run distributed algorithms.

Each algorithm is checked in several systems. A system is a few processes, a network, a fault model
and a workload, small enough to visit every reachable state. NAME selects all systems of an
algorithm (\"paxos\"); NAME/SYSTEM selects one (\"paxos/two_ballots\"). Usual names such as rpc, 2pc and
total-order work too. Case is ignored, and a hyphen may stand for an underscore.";

const AFTER: &str = "\
Examples:
  synod list                        list the algorithms
  synod check                       model-check every system that is not slow
  synod check 2pc                   model-check two-phase commit
  synod check paxos/two_ballots     model-check one system
  synod check paxos --walks 100     run random walks instead of an exhaustive search
  synod mutants paxos               check that every mutant is caught
  synod trace paxos/leader_stops    print a shortest counterexample
  synod explore paxos               step through the states in a browser
  synod simulate paxos --seed 7     simulate in virtual time, with random faults
  synod cluster                     run a replicated key-value store on this machine
  synod replay paxos FILE…          replay node recordings
  synod check-history history.edn   check a client history for linearizability

Results go to standard output; progress and diagnostics go to standard error.
Exit codes: 0 as expected, 1 unexpected result, 2 invalid usage or input, 3 incomplete with no
unexpected result, 130 interrupted.";

/// What can be done.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the algorithms and their systems
    List(List),
    /// Model-check systems and compare each result with the expected one
    Check(Check),
    /// Run mutation tests (needs a source checkout)
    Mutants(Mutants),
    /// Explore the algorithms and their states in a browser
    Explore(Explore),
    /// Print a shortest run that violates or reaches a property
    Trace(Trace),
    /// Simulate systems with random faults, checking every step
    Simulate(Simulate),
    /// Merge the results of sharded runs
    Join(Join),
    /// The commands of the key-value store.
    #[command(flatten)]
    Store(synod_kv::Command),
    /// Check node recordings against the actor and the TLA+ specification
    Replay(Replay),
    /// Check a client history against a consistency model
    #[command(name = "check-history", visible_alias = "judge")]
    Judge(Judge),
}

/// `synod list`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod list                           families and algorithms, with their usual names
  synod list raft                      the systems of one algorithm
  synod list --all                     every system
  synod list --json | jq -r .system

State counts are pinned: 'synod check' fails if it finds a different number.")]
pub struct List {
    /// Algorithms or families whose systems to list
    #[arg(value_name = "NAME")]
    pub names: Vec<String>,
    /// List the systems of every algorithm
    #[arg(long)]
    pub all: bool,
    /// Print one line of JSON per system
    #[arg(long)]
    pub json: bool,
}

/// `synod check`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod check                                   every system that is not slow
  synod check --slow                            slow systems too
  synod check paxos/two_ballots                 one system, with its assumptions and properties
  synod check paxos/lossy paxos/grid            two systems
  synod check paxos --max-memory 2GiB --json    with a memory limit, as JSON
  synod check paxos/lossy --walks 50 --seed 7   reproducible random walks
  synod check paxos/lossy --walks 50 --shard 1/2 --json   the first half of the walks

A system is as expected if it has its pinned number of states, and either all its properties hold or
the violation it declares is found first, at the declared number of steps.
A search that reaches a limit is incomplete: it proves nothing, and the exit code is 3. Random walks
are always incomplete, but can find violations in systems too large to check exhaustively.")]
pub struct Check {
    /// Algorithms, systems or topics such as cap [default: all]
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Include slow systems, which are otherwise checked only when named
    #[arg(long)]
    pub slow: bool,
    /// Print one line of JSON per system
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
  synod mutants paxos                      the mutants of one algorithm
  synod mutants paxos/promise_not_saved    one mutant
  synod mutants --json
  synod mutants --generated uniform        generated mutants of one algorithm
  synod mutants --generated --shard 3/64   one shard of all generated mutants
  synod mutants --generated raft --max-states 50000   only systems of up to 50,000 states

This command needs cargo and a source checkout, unless synod was built with --features mutants;
--generated always needs both. It looks in the current directory and its parents, then where synod
was built.

A mutant is caught if its property is violated first, at the expected number of steps and with the
expected last step. To see the run: synod trace paxos/two_ballots --mutant promise_not_saved

--generated mutates the source automatically: it makes a condition always true or false, shifts a
comparison by one, deletes a statement or swaps two arguments. It then checks the algorithm's
systems, except slow ones. Each mutant has one of these outcomes:

  caught     a property is violated, which is the goal
  counted    only a state count differs from the pinned one
  tested     no system detects it, but one of the algorithm's unit tests does
  harmless   models/FAMILY/NAME/harmless.txt explains why it may survive
  open       harmless.txt describes the check that would detect it
  missed     nothing detects it: a system or property is missing, and the exit code is 1

The exit code is also 1 if harmless.txt lists a mutant that is caught or does not exist.")]
pub struct Mutants {
    /// Algorithms or mutants [default: all]
    #[arg(value_name = "NAME[/MUTANT]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Generate mutants from the source and report survivors
    #[arg(long, conflicts_with_all = ["max_memory", "max_depth", "max_time"])]
    pub generated: bool,
    /// Print one line of JSON per mutant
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
  synod explore                                  all algorithms
  synod explore paxos/two_ballots                start at this system
  synod explore paxos/two_ballots --stateright   this system in stateright's own Explorer
  synod explore --addr 127.0.0.1:8080            another port; port 0 picks a free one

Prints the URL once the server is ready; press Ctrl-C to stop. There is no authentication, so keep
the address on 127.0.0.1 unless others should have access.")]
pub struct Explore {
    /// System to start at; an algorithm's name selects its first system
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub name: Option<String>,
    /// Serve stateright's own Explorer on that system instead
    #[arg(long, requires = "name")]
    pub stateright: bool,
    /// Address to listen on
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:3000")]
    pub addr: String,
}

/// `synod trace`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod trace paxos/leader_stops                              a counterexample
  synod trace paxos/two_ballots --property \"a recovery\"       a run that reaches this property
  synod trace paxos/two_ballots --mutant promise_not_saved    a mutant's counterexample
  synod trace paxos/lossy --svg lossy.svg                     with a sequence diagram

The default is the first violated property, or else the first 'sometimes' property. The run is a
shortest one.

--mutant needs cargo and a source checkout, unless synod was built with --features mutants. It looks
in the current directory and its parents, then where synod was built.")]
pub struct Trace {
    /// System to trace, or a topic such as flp
    #[arg(value_name = "NAME/SYSTEM", value_parser = former::renamed)]
    pub name: String,
    /// Property to violate or, for a 'sometimes' property, to reach
    #[arg(long, value_name = "P", value_parser = former::renamed, conflicts_with = "mutant")]
    pub property: Option<String>,
    /// Trace this mutant's counterexample (needs a source checkout)
    #[arg(long, value_name = "M")]
    pub mutant: Option<String>,
    /// Also write a sequence diagram to this SVG file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Print one line of JSON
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
  synod simulate abd/inversion --seed 7 --events 1000000      one system, for longer
  synod simulate paxos/two_ballots --json
  synod simulate paxos --runs 1000 --shard 3/8 --json         the third of eight shards

Runs the model-checked actors in virtual time, on one thread. The seed determines delays, losses,
duplicates, mid-step crashes and slow disks, within the system's fault model. A run that violates a
property is shrunk and printed, and its seed reproduces it. Simulation can find violations, but it
cannot prove their absence.")]
pub struct Simulate {
    /// Algorithms, systems or topics such as cap [default: all]
    #[arg(value_name = "NAME[/SYSTEM]", value_parser = former::renamed)]
    pub names: Vec<String>,
    /// Random seed; the same seed gives the same runs
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, default_value = "1")]
    pub seed: u64,
    /// Events (deliveries, timers, requests, faults) per system
    #[arg(long, value_name = "N", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(default_value = "100000")]
    pub events: u64,
    /// Runs per system, of at most 10,000 events each; replaces --events
    #[arg(long, value_name = "COUNT", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(conflicts_with = "events")]
    pub runs: Option<u64>,
    /// Print one line of JSON per system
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
  synod join shard-1.json shard-2.json shard-3.json shard-4.json
  synod join < all.json

Each input is the output of 'synod simulate' or 'synod check --walks' with --shard and --json. The
result is what one machine would have printed, one line of JSON per system, with the same exit code.
Nothing is printed if a shard is missing, interrupted, duplicated, or from another command, seed or
version. Shards may visit the same states, so for random walks \"unique\" is a lower bound.")]
pub struct Join {
    /// Output of every shard, in any order [default: standard input]
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
}

/// `synod replay`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod replay paxos /var/log/orders                every recording in a directory
  synod replay paxos node-0.life-1.part-0.ndjson    the recording of one node
  synod replay paxos node-*.ndjson --json           one line of JSON per node, and one for the spec

Given a node's recorded inputs, its actor must produce the recorded outputs. The first difference is
reported, with exit code 1. If all nodes' recordings are given from their first start, they are also
merged and checked against the TLA+ specification; otherwise that check is skipped, which is not a
failure. The exit code is 3 if the start of a recording was removed or the run exceeds --max-steps.

A recording does not contain the actor's settings, so it is replayed with the actor from
models/nodes/table.rs. An actor with other quorums, keys, shards or layers may differ for that
reason alone: check it with your own program (synod_replay::Actor). No source checkout is needed.")]
pub struct Replay {
    /// Algorithm that the nodes ran
    pub name: String,
    /// Recording files, or directories that contain them
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    /// Maximum steps to check against the spec, over all nodes
    #[arg(value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, default_value = "300")]
    #[arg(long = "max-steps", alias = "steps")]
    pub steps: usize,
    /// Print one line of JSON per node, and one for the specification
    #[arg(long)]
    pub json: bool,
}

/// Random walks instead of a search.
#[derive(Debug, Default, clap::Args)]
#[command(next_help_heading = "Random walks")]
pub struct Walking {
    /// Run COUNT random walks per system instead of an exhaustive search
    #[arg(long, value_name = "COUNT", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(conflicts_with_all = ["threads", "max_depth"])]
    pub walks: Option<u64>,
    /// Maximum steps per random walk [default: 1000]
    #[arg(long, value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, requires = "walks")]
    pub steps: Option<usize>,
    /// Random seed; the same seed gives the same walks [default: 1]
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, requires = "walks")]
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
    /// Number of threads [default: one per core]
    #[arg(long, value_name = "N", value_parser = amount::threads, allow_hyphen_values = true)]
    pub threads: Option<NonZeroUsize>,
    /// Maximum states per search
    #[arg(long, value_name = "N", value_parser = amount::positive, allow_hyphen_values = true)]
    pub max_states: Option<u64>,
    /// Memory limit, in KiB, MiB or GiB [default: 3/4 of free memory]
    #[arg(long, value_name = "SIZE", value_parser = amount::memory, allow_hyphen_values = true)]
    pub max_memory: Option<u64>,
    /// Explore only runs of at most N steps
    #[arg(long, value_name = "N", value_parser = amount::reach, allow_hyphen_values = true)]
    #[arg(conflicts_with = "max_depth")]
    pub max_steps: Option<usize>,
    /// The former name of --max-steps, which is one less: this counts states, the initial one too
    #[arg(long, value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, hide = true)]
    pub max_depth: Option<usize>,
    /// Time limit per search, in ms, s (the default unit), min or h
    #[arg(long, value_name = "TIME", value_parser = amount::time, allow_hyphen_values = true)]
    pub max_time: Option<Duration>,
}

#[cfg(test)]
mod tests;
