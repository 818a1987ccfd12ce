//! The commands and options of the command line, with their help.
//!
//! In the help, `synod` stands for the name of the running program.

use crate::amount;
use crate::resize::WithSet;
use crate::shard::Sharding;
use clap::Subcommand;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;
use synod::check::Walks;

/// What can be done.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the algorithms and their systems
    List(List),
    /// Model-check systems and compare each result with the expected one
    Check(WithSet<Check>),
    /// Run mutation tests
    Mutants(Mutants),
    /// Explore the algorithms and their states in a browser
    Explore(WithSet<Explore>),
    /// Print a shortest run that violates or reaches a property
    Trace(WithSet<Trace>),
    /// Simulate systems with random faults, checking every step
    Simulate(WithSet<Simulate>),
    /// Check that the actors conform to their TLA+ specification
    Conform(crate::conform::Args),
    /// Model-check TLA+ specifications with TLC
    Tlc(crate::tlc::Args),
    /// Merge the results of sharded runs
    Join(Join),
}

/// `synod list`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod list         the algorithms
  synod list NAME    the systems of one algorithm
  synod list --all   every system

A state count is shown if it is pinned: 'synod check' fails if it finds a different number.")]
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
  synod check NAME/SYSTEM                       one system, with its properties
  synod check NAME --max-memory 2GiB --json     with a memory limit, as JSON
  synod check NAME --set servers=5,terms=2      the systems with these parameters, at that size
  synod check NAME/SYSTEM --keep-going          every violated property, not only the first
  synod check NAME --property P                 one property, in the systems that have it
  synod check NAME/SYSTEM --walks 50 --seed 7   reproducible random walks
  synod check NAME/SYSTEM --swarm 4096          look for bugs that are too deep for a full search

A system is as expected if all its properties hold, or if the violation it declares is found first,
at the declared number of steps. If its number of states is pinned, that must match too.
A search that reaches a limit is incomplete: it proves nothing, and the exit code is 3. Random walks
and swarms are always incomplete, but can find bugs in systems too large to check exhaustively.")]
pub struct Check {
    /// Algorithms, families, systems or topics [default: all]
    #[arg(value_name = "NAME[/SYSTEM]")]
    pub names: Vec<String>,
    /// Include slow systems, which are otherwise checked only when named
    #[arg(long)]
    pub slow: bool,
    /// Continue after a violation until every property is decided
    #[arg(long, conflicts_with = "sampling")]
    pub keep_going: bool,
    /// Check only this property, in the systems that have it; may be repeated
    #[arg(long = "property", value_name = "P", conflicts_with = "sampling")]
    pub properties: Vec<String>,
    /// Print one row per system on a terminal too, instead of one per algorithm
    #[arg(long)]
    pub verbose: bool,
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
  synod mutants                           every hand-written mutant
  synod mutants NAME/MUTANT               one hand-written mutant
  synod mutants --generated               mutate the files that implement Actor or Layer
  synod mutants --generated src/log.rs    mutate a file, a directory or a module
  synod mutants --generated NAME          use only the systems of one algorithm
--generated needs cargo and this program's source, which it never changes. It reads harmless.txt
from the directory of the program's Cargo.toml.

A mutant is caught if its property is violated first, with the pinned number of steps and last step
if it has them. To see the run: synod trace NAME/SYSTEM --mutant MUTANT

--generated mutates the source automatically: it makes a condition always true or false, shifts a
comparison by one, deletes a statement, swaps two arguments or min and max, or reads the wrong
variable or field. It then checks the algorithm's systems, except slow ones. Each mutant has one of
these outcomes:

  caught     a property is violated, which is the goal
  tested     a unit test fails, and no system of up to 10,000 states catches it
  harmless   harmless.txt explains why it may survive
  open       harmless.txt describes the check that would detect it
  counted    only a state count differs from that of the original code
  missed     nothing detects it

The exit code is 1 if a mutant is counted or missed, because a system or property is missing. It is
also 1 if harmless.txt lists a mutant that is caught or does not exist.")]
pub struct Mutants {
    /// Algorithms or mutants, or what --generated mutates [default: all]
    #[arg(value_name = "NAME[/MUTANT]")]
    pub names: Vec<String>,
    /// Generate mutants from the source and report survivors
    #[arg(long, conflicts_with_all = ["max_memory", "max_steps", "max_time"])]
    pub generated: bool,
    /// With --generated: skip the mutants that an earlier run has detected
    #[arg(long, requires = "generated")]
    pub iterate: bool,
    /// With --generated: run unit tests last, to count the mutants that no system detects
    #[arg(long, requires = "generated")]
    pub tests_last: bool,
    /// With --generated: if no mutant survives, write the counts to this Markdown table
    #[arg(long, value_name = "FILE", requires = "generated", conflicts_with = "shard")]
    pub scores: Option<PathBuf>,
    /// Simulate the safety mutants instead, for --max-time each [default: 10s]
    #[arg(long, conflicts_with_all = ["generated", "threads", "max_states", "max_memory", "max_steps"])]
    pub simulate: bool,
    /// With --simulate: the first random seed [default: 1]
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, requires = "simulate")]
    pub seed: Option<u64>,
    /// With --simulate: set each system's first parameter to N, and skip systems without one
    #[arg(long, value_name = "N", requires = "simulate")]
    pub processes: Option<usize>,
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
  synod explore                         all algorithms
  synod explore NAME/SYSTEM             start at this system
  synod explore --addr 127.0.0.1:8080   another port; port 0 picks a free one

Prints the URL once the server is ready; press Ctrl-C to stop. There is no authentication, so keep
the address on 127.0.0.1 unless others should have access.")]
pub struct Explore {
    /// System or lessons/NAME to start at; an algorithm opens its playground, or a small system
    #[arg(value_name = "NAME[/SYSTEM]")]
    pub name: Option<String>,
    /// Serve stateright's own Explorer instead, where an algorithm opens a small system
    #[arg(long, requires = "name")]
    pub stateright: bool,
    /// Write the lessons and counterexamples as a static site, and exit
    #[arg(long, value_name = "DIRECTORY", conflicts_with_all = ["stateright", "addr"])]
    pub export: Option<PathBuf>,
    /// Build the mutants that some lessons run, if the program lacks them
    #[arg(long)]
    pub mutants: bool,
    /// Address to listen on
    #[arg(long, value_name = "HOST:PORT", default_value = crate::explore::ADDRESS)]
    pub addr: String,
}

/// `synod trace`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod trace NAME/SYSTEM                 a counterexample
  synod trace NAME/SYSTEM --property P    a run that violates or reaches this property
  synod trace NAME/SYSTEM --svg run.svg   with a sequence diagram
  synod trace NAME/SYSTEM --itf run.json  with a copy in the Informal Trace Format
  synod trace NAME/SYSTEM --cover runs    ITF files that together take every kind of step

The default is the first violated property, or else the first 'sometimes' property. The run is a
shortest one.")]
pub struct Trace {
    /// System to trace, a topic, or lessons/NAME
    #[arg(value_name = "NAME/SYSTEM")]
    pub name: String,
    /// Property to violate or, for a 'sometimes' property, to reach
    #[arg(long, value_name = "P", conflicts_with = "mutant")]
    pub property: Option<String>,
    /// Trace this mutant's counterexample
    #[arg(long, value_name = "M")]
    pub mutant: Option<String>,
    /// Also write a sequence diagram to this SVG file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Also write the run to this file, in the Informal Trace Format (ITF)
    #[arg(long, value_name = "FILE")]
    pub itf: Option<PathBuf>,
    /// Also write the run to this file, as a web page that plays it
    #[arg(long, value_name = "FILE")]
    pub html: Option<PathBuf>,
    /// Write runs that cover every kind of step to DIR/run-N.itf.json
    #[arg(long, value_name = "DIR", conflicts_with_all = ["property", "mutant", "svg", "itf", "html"])]
    pub cover: Option<PathBuf>,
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
  synod simulate NAME                                    all its systems
  synod simulate NAME/SYSTEM --seed 7 --events 5000000   one system, for longer
  synod simulate NAME/SYSTEM --svg run.svg               with a diagram of the violation
  synod simulate NAME --runs 1000 --shard 3/8 --json     the third of eight shards

Runs the model-checked actors on one thread. Each run has its own seed, which determines its time
scale, its mix of faults and the messages that are held back, within the system's fault model. A run
that violates a property is shrunk and printed, and its seed reproduces it. Simulation can find
violations, but it cannot prove their absence.

By default, the selected systems share 2,000,000 events, and each gets 100,000 to 1,000,000.
A system that gets more than 100,000 stops after 30 seconds, unless --events or --runs is given.")]
pub struct Simulate {
    /// Algorithms, systems or topics [default: all]
    #[arg(value_name = "NAME[/SYSTEM]")]
    pub names: Vec<String>,
    /// Random seed; the same seed gives the same runs
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, default_value = "1")]
    pub seed: u64,
    /// Events (deliveries, timers, requests, faults) per system [default: see below]
    #[arg(long, value_name = "N", value_parser = amount::positive, allow_hyphen_values = true)]
    pub events: Option<u64>,
    /// Runs per system, of 10,000 events at most; replaces --events
    #[arg(long, value_name = "COUNT", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(conflicts_with = "events")]
    pub runs: Option<u64>,
    /// Write a sequence diagram of the violation to this SVG file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Write the violation to this file, in the Informal Trace Format (ITF)
    #[arg(long, value_name = "FILE")]
    pub itf: Option<PathBuf>,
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

/// Random walks instead of a search.
#[derive(Debug, Default, clap::Args)]
#[command(next_help_heading = "Random walks")]
pub struct Walking {
    /// Run COUNT random walks per system instead of an exhaustive search
    #[arg(long, value_name = "COUNT", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(group = "sampling", conflicts_with = "threads")]
    pub walks: Option<u64>,
    /// Look for deep bugs with COUNT bounded searches per system, on all cores; 4096 is thorough
    #[arg(long, value_name = "COUNT", value_parser = amount::positive, allow_hyphen_values = true)]
    #[arg(group = "sampling")]
    pub swarm: Option<u64>,
    /// Maximum steps per random walk or bounded search [default: 1000]
    #[arg(long, value_name = "N", value_parser = amount::depth, allow_hyphen_values = true, requires = "sampling")]
    pub steps: Option<usize>,
    /// Random seed; the same seed gives the same walks or searches [default: 1]
    #[arg(long, value_name = "S", value_parser = amount::whole, allow_hyphen_values = true, requires = "sampling")]
    pub seed: Option<u64>,
    /// Which of the walks are to be made here.
    #[command(flatten)]
    pub sharding: Sharding,
}

impl Walking {
    /// The walks, or the searches of the swarm, that are to be made here.
    pub fn walks(&self) -> Option<Walks> {
        let part = self.sharding.part(self.count()?);
        let seed = self.first_seed().wrapping_add(part.start);
        Some(Walks { seed, count: part.end - part.start, steps: self.most_steps() })
    }

    /// The options that ask for all of them.
    pub fn whole(&self) -> String {
        let (count, steps, seed) = (self.count().unwrap_or_default(), self.most_steps(), self.first_seed());
        let option = if self.swarm.is_some() { "--swarm" } else { "--walks" };
        format!("{option} {count} --steps {steps} --seed {seed}")
    }

    fn count(&self) -> Option<u64> {
        self.walks.or(self.swarm)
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
    pub max_steps: Option<usize>,
    /// Time limit per search, in ms, s (the default unit), min or h
    #[arg(long, value_name = "TIME", value_parser = amount::time, allow_hyphen_values = true)]
    pub max_time: Option<Duration>,
}
