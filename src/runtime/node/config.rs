//! Node configuration: identity, peers and limits.
//!
//! ```toml
//! cluster = "orders"              # nodes of different clusters refuse each other's connections
//! id = 0                          # this node's index in `addresses`
//! addresses = ["10.0.0.1:7400", "10.0.0.2:7400", "orders-3.example:7400"]
//!
//! # Everything below is optional. The values shown are the defaults, except for
//! # `data`, `encoding`, `seed`, `listen`, `record.directory` and `transport.secret_file`.
//! data = "/var/lib/orders"        # directory of the node storage; default: none
//! encoding = "cbor"               # or "postcard", for the application's values; default: that of the cluster
//! seed = 7                        # for random choices and timer durations; default: new at each start
//! batch = 256                     # maximum steps that are made durable together
//! listen = "0.0.0.0:7400"         # address to bind; default: this node's entry in `addresses`
//!
//! [queues]                        # capacities
//! messages = 1024                 # received messages
//! requests = 1024                 # requests from the application
//! indications = 1024              # indications to the application
//!
//! [timers]
//! scale = 1.0                     # multiplies the durations of the actor's timers
//!
//! [record]                        # recording of inputs and outputs; off without `directory`
//! directory = "/var/log/orders"
//! max_file_bytes = 67108864       # size at which the next file is started
//! max_files = 16                  # files to keep; the oldest are deleted
//!
//! [transport]                     # should match on all nodes; times are in milliseconds
//! secret_file = "/etc/orders/secret"  # the same on all nodes, for mutual TLS; `openssl rand -hex 32` creates one
//! insecure = false                # whether addresses other than loopback are allowed without TLS
//! frame_limit = 4194304           # bytes per frame; messages up to 256 times as large are fragmented
//! queue_messages = 16384          # messages queued per peer; beyond this, the oldest is dropped
//! queue_bytes = 16777216          # bytes queued per peer; beyond this, the oldest message is dropped
//! handshake_timeout = 5000        # for establishing a connection
//! max_handshakes = 64             # concurrent incoming handshakes
//! keep_alive = 1000               # interval between keepalives
//! idle_timeout = 5000             # closes a connection on which nothing is received
//! write_timeout = 10000           # closes a connection whose peer reads nothing
//! backoff = 50                    # first delay before reconnecting; doubles with each attempt
//! backoff_limit = 2000            # maximum delay before reconnecting
//!
//! # [transport.tls]               # PEM files from your own CA, instead of `secret_file`
//! # ca = "/etc/orders/ca.pem"                 # the cluster's certificate authorities
//! # certificate = "/etc/orders/node-0.pem"    # this node's certificate for node-0.orders, and its chain
//! # key = "/etc/orders/node-0.key"
//!
//! [application]                   # the application's own settings; the node ignores them
//! ```

mod text;
mod validate;

pub(super) use crate::runtime::transport::address::is_address;
pub use crate::runtime::transport::address::no_address;

use crate::runtime::record;
use crate::runtime::transport::tcp::Settings;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use synod_core::runtime::one_line::OneLine;
use toml::de::DeTable;

/// The configuration of a node. The [module documentation](self) shows the file format.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The cluster name. Nodes of different clusters refuse each other's connections.
    pub cluster: String,
    /// The node's ID, which is its index in `addresses`.
    pub id: usize,
    /// The address (`host:port`) of each process, indexed by ID. A removed process keeps an empty entry, because IDs
    /// are never reused.
    #[serde(deserialize_with = "addresses")]
    pub addresses: Vec<String>,
    /// The directory of the node storage, for programs that open one.
    #[serde(default)]
    pub data: Option<PathBuf>,
    /// The encoding of the application's values in a [replica](crate::runtime::replica), a CRDT, Dynamo or Spanner.
    /// All other nodes use postcard.
    ///
    /// By default a new cluster uses CBOR, and a node of an existing cluster uses the encoding of that cluster. To
    /// convert a cluster, restart its nodes with `Cbor`, one at a time. That cannot be undone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encoding: Option<crate::runtime::codec::Encoding>,
    /// The seed for random choices and timer durations. Without it, each start uses a new seed.
    #[serde(default)]
    pub seed: Option<u64>,
    /// The maximum number of steps that are made durable together.
    #[serde(default = "batch")]
    pub batch: NonZeroUsize,
    /// The address (`host:port`) to bind, if it differs from the node's entry in `addresses`.
    #[serde(default, deserialize_with = "listen")]
    pub listen: Option<String>,
    /// The capacities of the message, request and indication queues.
    #[serde(default)]
    pub queues: Bounds,
    /// The timer settings.
    #[serde(default)]
    pub timers: TimerConfig,
    /// The directory and size limits of the recording, for programs that [enable](super::Builder::recorded_as) it.
    #[serde(default)]
    pub record: record::Settings,
    /// The limits, timeouts and credentials of the TCP transport.
    #[serde(default)]
    pub transport: Settings,
    /// The application's own settings, which the node ignores.
    #[serde(default)]
    pub application: toml::Table,
}

/// The capacities of a node's queues.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Bounds {
    /// The capacity for received messages. While the queue is full, the transport stops reading.
    pub messages: NonZeroUsize,
    /// The capacity for requests. While the queue is full, callers wait.
    pub requests: NonZeroUsize,
    /// The capacity for unread indications. While the queue is full, the node handles no input. The last batch of steps
    /// may exceed the capacity.
    pub indications: NonZeroUsize,
}

impl Default for Bounds {
    fn default() -> Self {
        let bound = positive(1024);
        Bounds { messages: bound, requests: bound, indications: bound }
    }
}

/// The timer settings of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct TimerConfig {
    /// The factor by which the durations of the actor's timers are multiplied.
    #[serde(deserialize_with = "scale")]
    pub scale: f64,
}

impl Default for TimerConfig {
    fn default() -> Self {
        TimerConfig { scale: 1.0 }
    }
}

impl Config {
    /// Creates a configuration for process `id` of a cluster named `synod` with these addresses. All other settings
    /// have their defaults.
    pub fn new(id: usize, addresses: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Config {
            cluster: "synod".to_string(),
            id,
            addresses: addresses.into_iter().map(Into::into).collect(),
            data: None,
            encoding: None,
            seed: None,
            batch: batch(),
            listen: None,
            queues: Bounds::default(),
            timers: TimerConfig::default(),
            record: record::Settings::default(),
            transport: Settings::default(),
            application: toml::Table::new(),
        }
    }

    /// Sets the file with the [secret](Settings::secret_file) that all nodes share, for mutual TLS. A cluster needs it
    /// unless all its addresses are loopback.
    #[must_use]
    pub fn secret_file(mut self, file: impl Into<PathBuf>) -> Self {
        self.transport.secret_file = Some(file.into());
        self
    }

    /// Allows [unauthenticated](Settings::insecure) peers on other machines.
    #[must_use]
    pub fn insecure(mut self) -> Self {
        self.transport.insecure = true;
        self
    }

    /// Reads a configuration from a TOML file of at most 1 MiB.
    ///
    /// # Errors
    ///
    /// Returns a [`ConfigError`] if the file cannot be read, or if a setting is invalid, unknown or missing. The error
    /// names the file, line and key.
    pub fn load(file: impl AsRef<Path>) -> Result<Self, ConfigError> {
        let file = file.as_ref();
        let unreadable = |error| ConfigError::Unreadable { file: file.to_path_buf(), reason: format!("{error}") };
        let text = text::read(file).map_err(unreadable)?;
        Self::parse(&text, Some(file))
    }

    /// Parses a configuration from TOML text.
    ///
    /// # Errors
    ///
    /// Returns a [`ConfigError`] with the line and key if a setting is invalid, unknown or missing.
    pub fn from_toml(text: &str) -> Result<Self, ConfigError> {
        Self::parse(text, None)
    }

    fn parse(text: &str, file: Option<&Path>) -> Result<Self, ConfigError> {
        let invalid = |key: Option<String>, error: &toml::de::Error| ConfigError::Invalid {
            file: file.map(Path::to_path_buf),
            line: error.span().map(|span| line(text, span.start)),
            key,
            reason: in_words(&error.message().lines().collect::<Vec<_>>().join(", ")),
        };
        let document = toml::Deserializer::parse(text).map_err(|error| invalid(None, &error))?;
        if let Some(line) = line_of(text, "found") {
            let reason = "remove this setting: an empty directory founds a cluster only after init".to_string();
            let file = file.map(Path::to_path_buf);
            return Err(ConfigError::Invalid { file, line: Some(line), key: Some("found".into()), reason });
        }
        let config: Config = serde_path_to_error::deserialize(document).map_err(|error| {
            let path = error.path().to_string();
            invalid((path != ".").then_some(path), error.inner())
        })?;
        config.consistent().and_then(|()| validate::none(&config, file)).map_err(|error| match error {
            ConfigError::Invalid { key, reason, .. } => {
                let line = key.as_deref().and_then(|key| line_of(text, key));
                ConfigError::Invalid { file: file.map(Path::to_path_buf), line, key, reason }
            }
            other => other,
        })?;
        Ok(config)
    }

    /// Deserializes the `application` table into `T`.
    ///
    /// # Errors
    ///
    /// Returns a [`ConfigError`] with the key if a setting is invalid, unknown or missing.
    pub fn of_application<T: DeserializeOwned>(&self) -> Result<T, ConfigError> {
        serde_path_to_error::deserialize(toml::Value::Table(self.application.clone())).map_err(|error| {
            let path = error.path().to_string();
            let key = if path == "." { "application".to_string() } else { format!("application.{path}") };
            wrong(&key, in_words(&error.inner().message().lines().collect::<Vec<_>>().join(", ")))
        })
    }

    /// Checks that the settings are consistent, including those that were set in code.
    pub(in crate::runtime) fn consistent(&self) -> Result<(), ConfigError> {
        let wrong = |key: &str, reason: String| Err(wrong(key, reason));
        match self.addresses.get(self.id) {
            None => {
                let (id, count) = (self.id, self.addresses.len());
                wrong("id", format!("{id} must be less than the number of addresses ({count}); IDs start at 0"))
            }
            Some(own) if own.is_empty() => {
                wrong("id", format!("{} has an empty address, which marks a removed process; use another ID", self.id))
            }
            Some(_) if !sensible(self.timers.scale) => wrong("timers.scale", not_sensible(self.timers.scale)),
            Some(_) => self.transport.violation().map_or(Ok(()), |(rule, found)| {
                wrong("transport", format!("{rule}, found {found}; correct the setting, or remove it for the default"))
            }),
        }
    }

    /// Returns the address at which the node listens.
    pub(in crate::runtime) fn port(&self) -> &str {
        self.listen.as_deref().unwrap_or(&self.addresses[self.id])
    }
}

/// A configuration error. It is displayed on one line, with the key and, where known, the file and line number.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigError {
    /// The file cannot be read.
    Unreadable {
        /// The file.
        file: PathBuf,
        /// The operating system's error message.
        reason: String,
    },
    /// A setting is invalid, unknown or missing.
    Invalid {
        /// The file, if the configuration was read from one.
        file: Option<PathBuf>,
        /// The line number, from 1, if known.
        line: Option<usize>,
        /// The dotted path of the key, if the error concerns one.
        key: Option<String>,
        /// The reason.
        reason: String,
    },
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConfigError::Unreadable { file, reason } => write!(f, "cannot read {}: {reason}", file.display()),
            ConfigError::Invalid { file, line, key, reason } => {
                match file {
                    Some(file) => write!(f, "{}", file.display())?,
                    None => write!(f, "configuration")?,
                }
                line.map_or(Ok(()), |line| write!(f, ", line {line}"))?;
                key.as_ref().map_or(Ok(()), |key| write!(f, ", {}", OneLine(key)))?;
                write!(f, ": {}", OneLine(reason))
            }
        }
    }
}

impl std::error::Error for ConfigError {}

/// Returns the error about a key.
fn wrong(key: &str, reason: String) -> ConfigError {
    ConfigError::Invalid { file: None, line: None, key: Some(key.to_string()), reason }
}

/// Returns the line number, from 1, of this offset.
fn line(text: &str, place: usize) -> usize {
    1 + text.as_bytes().iter().take(place).filter(|byte| **byte == b'\n').count()
}

/// Returns the line in which a key has its value.
fn line_of(text: &str, key: &str) -> Option<usize> {
    let document = DeTable::parse(text).ok()?;
    let mut names = key.split('.');
    let first = document.get_ref().get(names.next()?)?;
    let value = names.try_fold(first, |table, name| table.get_ref().as_table()?.get(name))?;
    Some(line(text, value.span().start))
}

/// Returns serde's message about a value, without the names of Rust's types.
fn in_words(reason: &str) -> String {
    let Some((value, expected)) = reason.rsplit_once(", expected ") else { return reason.to_string() };
    let expected = match expected {
        "usize" | "u64" => "a whole number, 0 or more",
        "a nonzero usize" | "a nonzero u64" => "a whole number, 1 or more",
        "f64" => "a number",
        "path string" => "a path in quotes",
        "a string" => "a string in quotes",
        "a sequence" => "a list in brackets",
        "a map" => "a table",
        other if other.starts_with("struct ") => "a table",
        other => other,
    };
    format!("{value}, expected {expected}")
}

fn positive(number: usize) -> NonZeroUsize {
    NonZeroUsize::new(number).expect("a positive number")
}

fn batch() -> NonZeroUsize {
    positive(256)
}

fn sensible(scale: f64) -> bool {
    scale.is_finite() && scale > 0.0
}

fn not_sensible(scale: f64) -> String {
    format!("{scale} must be a finite number greater than 0; the default is 1.0")
}

fn scale<'d, D: Deserializer<'d>>(deserializer: D) -> Result<f64, D::Error> {
    let scale = f64::deserialize(deserializer)?;
    if sensible(scale) { Ok(scale) } else { Err(D::Error::custom(not_sensible(scale))) }
}

fn addresses<'d, D: Deserializer<'d>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let addresses = Vec::<String>::deserialize(deserializer)?;
    let wrong = addresses.iter().filter(|address| !address.is_empty()).find_map(|address| no_address(address));
    wrong.map_or(Ok(addresses), |reason| Err(D::Error::custom(reason)))
}

fn listen<'d, D: Deserializer<'d>>(deserializer: D) -> Result<Option<String>, D::Error> {
    let address = Option::<String>::deserialize(deserializer)?;
    let wrong = address.as_deref().and_then(no_address);
    wrong.map_or(Ok(address), |reason| Err(D::Error::custom(reason)))
}
