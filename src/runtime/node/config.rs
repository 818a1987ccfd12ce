//! The configuration of a node: its identity, its peers, and its limits.
//!
//! ```toml
//! cluster = "orders"              # nodes of different clusters never talk
//! id = 0                          # this node's place among the addresses
//! addresses = ["10.0.0.1:7000", "10.0.0.2:7000", "orders-3.example:7000"]
//!
//! # All that follows may be left out; these are the values that it has then, but for `data`,
//! # `seed`, `listen`, the folder of the record and the files of `transport.tls`.
//! data = "/var/lib/orders"        # the folder of the store; none, unless it is named
//! seed = 7                        # of random choices and durations; another at each start, unless it is named
//! batch = 256                     # steps that are made durable at once, at most
//! listen = "0.0.0.0:7000"         # where the node listens; at its own address, unless it is named
//!
//! [queues]                        # how much may wait
//! messages = 1024                 # that have arrived
//! requests = 1024                 # of the application
//! indications = 1024              # to the application
//!
//! [timers]
//! scale = 1.0                     # how many real seconds a second of the actor's timers is
//!
//! [record]                        # of what goes in and out; there is none, unless its folder is named
//! folder = "/var/log/orders"
//! part_bytes = 67108864           # of one file, before the next is begun
//! parts = 16                      # files that are kept; beyond that, the oldest are removed
//!
//! [transport]                     # all nodes of a cluster should have the same; times are in milliseconds
//! frame_limit = 4194304           # bytes of one frame; messages up to 256 times as long are fragmented
//! queue_messages = 16384          # that wait for a peer; beyond that, the oldest is dropped
//! queue_bytes = 16777216          # that wait for a peer; beyond that, the oldest message is dropped
//! handshake = 5000                # that a connection may take to be made
//! half_open = 64                  # connections that may be in their handshake at a time
//! keep_alive = 1000               # after which a sign of life is sent
//! silence = 5000                  # after which a connection without a sign of life is given up
//! stall = 10000                   # after which a connection is given up whose peer takes nothing
//! backoff = 50                    # before a connection is made again, the first time; it doubles each time
//! backoff_limit = 2000            # before a connection is made again, at most
//!
//! [transport.tls]                 # files of PEM; without this table, nodes talk in the clear
//! authorities = "/etc/orders/authorities.pem"   # who signs for the cluster
//! certificate = "/etc/orders/node-0.pem"        # this node's, for the name node-0.orders, and those that lead to it
//! key = "/etc/orders/node-0.key"
//!
//! [application]                   # whatever the application wants to know; the node does not read it
//! ```

mod doubts;
mod text;

use crate::runtime::one_line::OneLine;
use crate::runtime::record;
use crate::runtime::transport::tcp::{self, Settings};
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;
use std::net::SocketAddrV6;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use toml::de::DeTable;

/// The configuration of a node; the [module](self) shows its form in a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The name of the cluster. Nodes of different clusters never talk.
    pub cluster: String,
    /// The node's own id, its place among the addresses.
    pub id: usize,
    /// The address of each process, `host:port`, at the place of its id. A process that was removed leaves its place
    /// empty, because ids are never used again.
    #[serde(deserialize_with = "addresses")]
    pub addresses: Vec<String>,
    /// The folder of the node's store, for programs that open one.
    #[serde(default)]
    pub data: Option<PathBuf>,
    /// The seed of random choices and of the durations of timers; if there is none, each start has another.
    #[serde(default)]
    pub seed: Option<u64>,
    /// The largest number of steps that are made durable at once.
    #[serde(default = "batch")]
    pub batch: NonZeroUsize,
    /// The address at which the node listens, `host:port`, if that is not its own among the addresses.
    #[serde(default, deserialize_with = "listen")]
    pub listen: Option<String>,
    /// The numbers of messages, requests and indications that may wait.
    #[serde(default)]
    pub queues: Bounds,
    /// The durations of timers.
    #[serde(default)]
    pub timers: TimerConfig,
    /// The folder and the size of the record of events and effects, for programs that
    /// [can](super::Builder::recorded_as) make one.
    #[serde(default)]
    pub record: record::Settings,
    /// Limits and times of the transport, where that is TCP.
    #[serde(default)]
    pub transport: Settings,
    /// The settings of the application, which the node does not read.
    #[serde(default)]
    pub application: toml::Table,
}

/// The bounds of a node's queues.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Bounds {
    /// The number of arrived messages that may wait; while it is reached, the transport takes in no more.
    pub messages: NonZeroUsize,
    /// The number of requests that may wait; while it is reached, further ones wait at their callers.
    pub requests: NonZeroUsize,
    /// The number of indications that may wait for the application; while it is reached, the node takes nothing in. The
    /// indications of one batch come on top.
    pub indications: NonZeroUsize,
}

impl Default for Bounds {
    fn default() -> Self {
        let bound = positive(1024);
        Bounds { messages: bound, requests: bound, indications: bound }
    }
}

/// The durations of a node's timers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct TimerConfig {
    /// The number of real seconds in a second of the actor's timers.
    #[serde(deserialize_with = "scale")]
    pub scale: f64,
}

impl Default for TimerConfig {
    fn default() -> Self {
        TimerConfig { scale: 1.0 }
    }
}

impl Config {
    /// Creates the configuration of process `id` of the cluster `synod`, whose processes have these addresses; all else
    /// has the default of a file that does not mention it.
    pub fn new(id: usize, addresses: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Config {
            cluster: "synod".to_string(),
            id,
            addresses: addresses.into_iter().map(Into::into).collect(),
            data: None,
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

    /// Reads a configuration from a TOML file, of 1 MiB at most.
    ///
    /// # Errors
    ///
    /// [`ConfigError`], with file, line and key, when the file cannot be read or something in it is wrong, unknown or missing.
    pub fn load(file: impl AsRef<Path>) -> Result<Self, ConfigError> {
        let file = file.as_ref();
        let unreadable = |error| ConfigError::Unreadable { file: file.to_path_buf(), reason: format!("{error}") };
        let text = text::read(file).map_err(unreadable)?;
        Self::parse(&text, Some(file))
    }

    /// Reads a configuration from the text of a TOML file.
    ///
    /// # Errors
    ///
    /// [`ConfigError`], with line and key, when something in it is wrong, unknown or missing.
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
        let config: Config = serde_path_to_error::deserialize(document).map_err(|error| {
            let path = error.path().to_string();
            invalid((path != ".").then_some(path), error.inner())
        })?;
        config.consistent().and_then(|()| doubts::none(&config)).map_err(|error| match error {
            ConfigError::Invalid { key, reason, .. } => {
                let line = key.as_deref().and_then(|key| line_of(text, key));
                ConfigError::Invalid { file: file.map(Path::to_path_buf), line, key, reason }
            }
            other => other,
        })?;
        Ok(config)
    }

    /// Returns the settings of the application, as a type of its own.
    ///
    /// # Errors
    ///
    /// [`ConfigError`], with the key, when something in it is wrong, unknown or missing.
    pub fn of_application<T: DeserializeOwned>(&self) -> Result<T, ConfigError> {
        serde_path_to_error::deserialize(toml::Value::Table(self.application.clone())).map_err(|error| {
            let path = error.path().to_string();
            let key = if path == "." { "application".to_string() } else { format!("application.{path}") };
            wrong(&key, in_words(&error.inner().message().lines().collect::<Vec<_>>().join(", ")))
        })
    }

    /// Checks that the parts of the configuration fit together, those that were set by hand included.
    pub(super) fn consistent(&self) -> Result<(), ConfigError> {
        let wrong = |key: &str, reason: String| Err(wrong(key, reason));
        match self.addresses.get(self.id) {
            None => {
                wrong("id", format!("{} is not the place of one of the {} addresses", self.id, self.addresses.len()))
            }
            Some(own) if own.is_empty() => {
                wrong("id", format!("process {} was removed: its address is empty", self.id))
            }
            Some(_) if !sensible(self.timers.scale) => wrong("timers.scale", not_sensible(self.timers.scale)),
            Some(_) => match self.transport.check() {
                Err(tcp::Error::Settings { rule }) => wrong("transport", rule.to_string()),
                _ => Ok(()),
            },
        }
    }

    /// Returns the address at which the node listens.
    pub(super) fn port(&self) -> &str {
        self.listen.as_deref().unwrap_or(&self.addresses[self.id])
    }
}

/// An error in a configuration: one line, with the key and, of a file, the line.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigError {
    /// The file cannot be read.
    Unreadable {
        /// The file.
        file: PathBuf,
        /// The error of the operating system.
        reason: String,
    },
    /// A setting is wrong, unknown or missing.
    Invalid {
        /// The file, if it was read from one.
        file: Option<PathBuf>,
        /// The line, counted from 1, if it is known.
        line: Option<usize>,
        /// The key, with those of the tables around it, if it is about one.
        key: Option<String>,
        /// The reason.
        reason: String,
    },
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConfigError::Unreadable { file, reason } => write!(f, "{} cannot be read: {reason}", file.display()),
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

/// Returns the line of this place, counted from 1.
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
        "a string" => "a text in quotes",
        "a sequence" => "a list in brackets",
        "a map" => "a table",
        other if other.starts_with("struct ") => "a table",
        other => other,
    };
    format!("{value}, expected {expected}")
}

/// Returns whether a text is `host:port`; the host is not looked up.
pub(super) fn is_address(text: &str) -> bool {
    let Some((host, port)) = text.rsplit_once(':') else { return false };
    let is_host = match host.starts_with('[') {
        true => text.parse::<SocketAddrV6>().is_ok(),
        false => !host.is_empty() && !host.contains(|char: char| char.is_whitespace() || ":/[]@".contains(char)),
    };
    is_host && port.parse::<u16>().is_ok()
}

/// Returns the reason why a text is not the address of a node, `host:port`, if it is not.
pub fn no_address(text: &str) -> Option<String> {
    if is_address(text) {
        return None;
    }
    let hint = match text.split_once("://") {
        Some((scheme, _)) => format!(": leave out {scheme}://"),
        None if text.matches(':').count() > 1 => ": an address of IPv6 stands in brackets, [::1]:7000".to_string(),
        None => String::new(),
    };
    Some(format!("\"{text}\" is not of the form host:port{hint}"))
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
    format!("{scale} is not a positive number")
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
