//! The arguments of `synod check-history`.

use crate::amount;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use std::path::PathBuf;
use std::time::Duration;
use synod_history::{Error, Format, Model, Options};

/// `synod check-history`.
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = "\
Examples:
  synod check-history history.edn                               a history recorded by Jepsen
  synod check-history history.edn --model snapshot-isolation    under a weaker model
  synod check-history jepsen.log --initial 0                    a register that starts at 0
  synod check-history history.edn --svg why.svg                 draw the conflicting operations

A history is a list of events in EDN or JSON, or Jepsen's history.txt or jepsen.log:
  {:process 0, :type :invoke, :f :write, :value 3}
  {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"value\": 3}
An operation starts with type invoke. It ends with ok, with fail if it certainly had no effect, or
with info if the outcome is unknown. A key is given under :key or as the first of two values. The
history must be complete from its first event.

The functions determine the object: read, write, delete and cas for a register, append for a list,
txn for a transaction, add and remove for a set, add for a counter, enqueue, dequeue and drain for a
queue, and acquire and release for a mutex.

The models are linearizable, strict-serializable, sequential, serializable, snapshot-isolation
(also with the prefix strong- or strong-session-), read-committed, read-uncommitted, causal, fifo,
read-your-writes, regular, safe and eventual. For eventual, the history must end with reads of every
key from every replica, made after the updates have stopped and the replicas have settled.

The exit code is 0 if the history satisfies the model, 1 if it does not, and 3 if that is unknown.")]
pub struct Judge {
    /// History file, or - for standard input
    pub file: PathBuf,
    /// Consistency model
    #[arg(long, value_parser = model(), default_value = "linearizable", hide_possible_values = true)]
    pub model: Model,
    /// Input format: edn, json, txt or log [default: detected]
    #[arg(long, value_parser = one_of(&FORMATS), hide_possible_values = true)]
    pub format: Option<Format>,
    /// Initial value of every key, in EDN [default: nil]
    #[arg(long, value_name = "VALUE", value_parser = value, allow_hyphen_values = true)]
    pub initial: Option<String>,
    /// A cas that fails without an error found another value
    #[arg(long)]
    pub failed_cas_is_mismatch: bool,
    /// Do not check reads of a register that return nil, like Knossos
    #[arg(long)]
    pub ignore_nil_reads: bool,
    /// Maximum states per search
    #[arg(value_name = "N", value_parser = amount::positive, allow_hyphen_values = true, default_value = "10000000")]
    #[arg(long = "max-states")]
    pub positions: u64,
    /// Time limit, in ms, s (the default unit), min or h
    #[arg(long, value_name = "TIME", value_parser = amount::time, allow_hyphen_values = true)]
    pub max_time: Option<Duration>,
    /// Write the conflicting operations to this SVG file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Print one line of JSON
    #[arg(long)]
    pub json: bool,
}

const FORMATS: [(&str, Format); 4] =
    [("edn", Format::Edn), ("json", Format::Json), ("txt", Format::Text), ("log", Format::Log)];

fn one_of<T: Copy + Send + Sync>(names: &'static [(&'static str, T)]) -> impl TypedValueParser<Value = T> {
    let named = |name: String| names.iter().find(|(known, _)| *known == name).expect("it is one of these").1;
    PossibleValuesParser::new(names.iter().map(|(name, _)| *name)).map(named)
}

fn model() -> impl TypedValueParser<Value = Model> {
    PossibleValuesParser::new(Model::names()).try_map(|name| name.parse::<Model>())
}

/// Validates a value in EDN. An empty argument stands for the empty string.
fn value(text: &str) -> Result<String, Error> {
    let text = if text.is_empty() { r#""""# } else { text };
    Options::default().initial(text).map(|_| text.to_string())
}
