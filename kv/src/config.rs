//! The configuration of a node.

use super::backend::{Engine, KEY_MAX, VALUE_MAX};
use super::refusal;
use crate::exit::Refusal;
use serde::Deserialize;
use std::num::{NonZeroU64, NonZeroUsize};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::quorum::Majority;
use synod::runtime::Config;
use synod::runtime::node::ConfigError;
use synod::runtime::store::Owner;
use synod::runtime::store::disk::{Fault, owner_of};
use synod::service::idempotency::Retention;
use synod::service::key_value::keyspace::HISTORY;
use synod::stateright::actor::Id;
use synod_platform::files::check_path;
use synod_platform::memory;

/// The settings of a node of the service.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The configuration of the underlying runtime node.
    pub node: Config,
    /// The data directory.
    pub data: PathBuf,
    /// The HTTP address, `host:port`.
    pub http: String,
    pub limits: Limits,
    /// The replication engine.
    pub engine: Engine,
    /// The maximum size of the store, in bytes.
    pub quota: u64,
    /// The size of the retained changes, in bytes.
    pub history: u64,
    /// How long idempotency keys are kept, and their maximum size.
    pub retention: Retention,
    /// The access rules.
    pub security: Security,
}

/// The overflow connections of a node that may open enough files.
const OVERFLOW: usize = 64;

/// The limits on clients.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The maximum number of connections.
    pub connections: NonZeroUsize,
    /// The number of further connections, which are accepted only to answer health checks or to explain a rejection.
    pub overflow: usize,
    /// The timeout for each of these: sending the request headers, sending the body, and reading more of the response.
    pub client_timeout: Duration,
    /// The request timeout.
    pub timeout: Duration,
    /// The memory that all connections share for large requests and responses, in bytes.
    pub buffer_bytes: u64,
}

/// The keys of `[application]` that restrict access.
#[derive(Clone, Debug, Default)]
pub struct Security {
    pub hosts: Option<Vec<String>>,
    pub origins: Vec<String>,
    pub token_file: Option<PathBuf>,
    pub admin_token_file: Option<PathBuf>,
    pub tls: Option<ClientTls>,
}

/// The table `[application.tls]`: the PEM files with which the node serves HTTPS.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientTls {
    pub certificate: PathBuf,
    pub key: PathBuf,
}

/// The table `[application]` of the file; times are in seconds.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Application {
    http: String,
    #[serde(default)]
    engine: Engine,
    #[serde(default = "timeout")]
    timeout: f64,
    #[serde(default = "connections")]
    connections: NonZeroUsize,
    #[serde(default = "client_timeout")]
    client_timeout: f64,
    quota_bytes: Option<NonZeroU64>,
    history_bytes: Option<u64>,
    buffer_bytes: Option<u64>,
    idempotency_retention: Option<f64>,
    idempotency_bytes: Option<NonZeroU64>,
    hosts: Option<Vec<String>>,
    #[serde(default)]
    origins: Vec<String>,
    token_file: Option<PathBuf>,
    admin_token_file: Option<PathBuf>,
    tls: Option<ClientTls>,
}

impl Application {
    /// Validates the retention of idempotency keys.
    fn retention(&self, memory: u64) -> Result<Retention, String> {
        let default = retention(memory);
        let seconds = self.idempotency_retention.unwrap_or(default.time.as_secs_f64());
        if !RETENTIONS.contains(&seconds) {
            let (least, most) = RETENTIONS.into_inner();
            let rule = format!("must be from {least} to {most} seconds");
            return Err(format!("application.idempotency_retention: {rule}, not {seconds:?}"));
        }
        let bytes = self.idempotency_bytes.map_or(default.bytes, NonZeroU64::get);
        Ok(Retention::new(Duration::from_secs_f64(seconds), bytes))
    }

    /// Validates the access settings, and resolves their paths beside the configuration `file`.
    fn security(&self, file: &Path) -> Result<Security, String> {
        if let Some(host) = self.hosts.iter().flatten().find(|host| *host != "*" && host.contains([':', '/', '*'])) {
            return Err(format!("application.hosts: {host:?} must be a DNS name without scheme or port, or \"*\""));
        }
        let is_origin = |origin: &str| origin.split_once("://").is_some_and(|(_, host)| !host.contains(['/', '*']));
        if let Some(origin) = self.origins.iter().find(|origin| !is_origin(origin)) {
            return Err(format!("application.origins: {origin:?} must have the form https://HOST[:PORT]"));
        }
        for (key, path) in [
            ("token_file", self.token_file.as_ref()),
            ("admin_token_file", self.admin_token_file.as_ref()),
            ("tls.certificate", self.tls.as_ref().map(|tls| &tls.certificate)),
            ("tls.key", self.tls.as_ref().map(|tls| &tls.key)),
        ] {
            path.map_or(Ok(()), |path| check_path(path, Some(file)))
                .map_err(|reason| format!("application.{key}: {reason}"))?;
        }
        let path = |path: &PathBuf| beside(file, path);
        Ok(Security {
            hosts: self.hosts.clone(),
            origins: self.origins.clone(),
            token_file: self.token_file.as_ref().map(path),
            admin_token_file: self.admin_token_file.as_ref().map(path),
            tls: self.tls.as_ref().map(|tls| ClientTls { certificate: path(&tls.certificate), key: path(&tls.key) }),
        })
    }
}

/// Resolves a path of the configuration `file`, relative to that file.
fn beside(file: &Path, path: &Path) -> PathBuf {
    let path = file.parent().unwrap_or(Path::new("")).join(path);
    std::path::absolute(&path).unwrap_or(path)
}

/// Resolves the data directory. Fails if it does not exist, while the same path leads from the working directory to the
/// node's store: `init` would otherwise create an empty store that hides it.
fn data_directory(file: &Path, path: &Path, node: &Config) -> Result<PathBuf, String> {
    let data = beside(file, path);
    let has_store = || match owner_of(path) {
        Ok(owner) => owner.cluster == node.cluster && usize::from(owner.node) == node.id,
        // A store whose owner cannot be read may be this node's.
        Err(error) => path.is_dir() && !matches!(error.fault, Fault::Vanished),
    };
    if data.exists() || !has_store() {
        return Ok(data);
    }
    Err(format!(
        "data: {path:?} is relative to this file, and {} does not exist, but the working directory has the node's \
         store under that name; move the store, or write its full path",
        data.display()
    ))
}

/// The default quota of a node with this much memory. The rest is for overwritten values, the log, the history, and a
/// second copy of the store while the node receives a snapshot. The engine `abd` needs more, because it sometimes
/// encodes all registers at once.
fn quota(memory: u64, engine: Engine) -> u64 {
    memory / if engine == Engine::Abd { 16 } else { 4 }
}

/// The default history of a node with this much memory.
fn history(memory: u64) -> u64 {
    (memory / 16).clamp(HISTORY, 64 << 20)
}

/// The default retention of idempotency keys on a node with this much memory.
fn retention(memory: u64) -> Retention {
    Retention::new(Retention::DEFAULT_TIME, Retention::default_bytes(memory))
}

/// The range of `idempotency_retention`, in seconds.
const RETENTIONS: RangeInclusive<f64> = 1.0..=1e9;

/// The default size of the connections' shared buffers on a node with this much memory.
fn buffers(memory: u64) -> u64 {
    (memory / 8).max(BUFFERS_MIN)
}

/// The smallest size of the shared buffers, of which each part must hold the largest request.
const BUFFERS_MIN: u64 = 8 << 20;

/// The range of timeouts, in seconds: from the resolution of timers to about 30 years.
const TIMEOUTS: RangeInclusive<f64> = 0.001..=1e9;

/// The range of `timers.scale`, which gives election timeouts from a millisecond to hours.
const SCALES: RangeInclusive<f64> = 0.001..=10_000.0;

/// The smallest history, which holds the keys of any lease when it expires.
const HISTORY_MIN: u64 = 4 << 20;

/// The longest value, with its key and metadata, must fit into one frame between nodes.
const FRAME_MIN: usize = VALUE_MAX + KEY_MAX + 7 * 1024;

/// The default request timeout, in seconds.
fn timeout() -> f64 {
    5.0
}

/// The default connection limit, which fits within the common limit of 1,024 open files.
fn connections() -> NonZeroUsize {
    NonZeroUsize::new(768).expect("a positive number")
}

/// The default client timeout, in seconds.
fn client_timeout() -> f64 {
    30.0
}

impl Settings {
    /// Reads the file.
    pub fn load(file: &Path) -> Result<Self, Refusal> {
        let wrong = |reason: String| Refusal(format!("{}: {reason}", file.display()));
        let mut node = Config::load(file).map_err(refusal)?;
        node.record.directory = node.record.directory.map(|directory| beside(file, &directory));
        node.transport.secret_file = node.transport.secret_file.map(|secret| beside(file, &secret));
        if let Some(tls) = &mut node.transport.tls {
            for pem in [&mut tls.ca, &mut tls.certificate, &mut tls.key] {
                *pem = beside(file, pem);
            }
        }
        let application: Application = node.of_application().map_err(|error| match error {
            ConfigError::Invalid { key: Some(key), reason, .. } => wrong(format!("{key}: {reason}")),
            error => wrong(error.to_string()),
        })?;
        let time = |key: &str, seconds: f64| {
            let time = TIMEOUTS.contains(&seconds).then(|| Duration::from_secs_f64(seconds));
            let (least, most) = TIMEOUTS.into_inner();
            let rule = format!("must be a positive number of seconds, from {least} to {most}");
            time.ok_or_else(|| wrong(format!("application.{key}: {rule}, not {seconds:?}")))
        };
        let timeout = time("timeout", application.timeout)?;
        let client_timeout = time("client_timeout", application.client_timeout)?;
        let data =
            node.data.clone().ok_or_else(|| wrong("data: missing; set it to the node's data directory".to_string()))?;
        let data = data_directory(file, &data, &node).map_err(wrong)?;
        if node.transport.frame_limit < FRAME_MIN {
            let limit = node.transport.frame_limit;
            return Err(wrong(format!(
                "transport.frame_limit: must be at least {FRAME_MIN} to fit the largest value, not {limit}"
            )));
        }
        if !SCALES.contains(&node.timers.scale) {
            let (least, most) = SCALES.into_inner();
            return Err(wrong(format!("timers.scale: must be from {least} to {most}, not {:?}", node.timers.scale)));
        }
        let security = application.security(file).map_err(wrong)?;
        let memory = memory::limit();
        let quota = application.quota_bytes.map_or(quota(memory, application.engine), NonZeroU64::get);
        let history = application.history_bytes.unwrap_or(history(memory));
        if history < HISTORY_MIN {
            return Err(wrong(format!("application.history_bytes: must be at least {HISTORY_MIN}, not {history}")));
        }
        let buffer_bytes = application.buffer_bytes.unwrap_or(buffers(memory));
        if buffer_bytes < BUFFERS_MIN {
            return Err(wrong(format!("application.buffer_bytes: must be at least {BUFFERS_MIN}, not {buffer_bytes}")));
        }
        let retention = application.retention(memory).map_err(wrong)?;
        let limits =
            Limits { connections: application.connections, overflow: OVERFLOW, client_timeout, timeout, buffer_bytes };
        let defaults = Settings::new(node, data, application.http, application.engine)?;
        Ok(Settings { limits, quota, history, retention, security, ..defaults })
    }

    /// Returns the defaults, for a node that shares its process with the other nodes.
    pub fn new(node: Config, data: PathBuf, http: String, engine: Engine) -> Result<Self, Refusal> {
        Majority::try_from(node.addresses.len()).map_err(refusal)?;
        let [client_timeout, timeout] = [client_timeout(), timeout()].map(Duration::from_secs_f64);
        let memory = memory::limit() / node.addresses.len() as u64;
        let limits = Limits {
            connections: connections(),
            overflow: OVERFLOW,
            client_timeout,
            timeout,
            buffer_bytes: buffers(memory),
        };
        let (quota, history, security) = (quota(memory, engine), history(memory), Security::default());
        Ok(Settings { node, data, http, limits, engine, quota, history, retention: retention(memory), security })
    }

    /// Returns the scheme of the node's URL.
    pub fn scheme(&self) -> &'static str {
        if self.security.tls.is_some() { "https" } else { "http" }
    }

    /// Returns the owner of the node's storage.
    pub fn owner(&self) -> Owner {
        let (cluster, algorithm) = (self.node.cluster.clone(), self.engine.algorithm().to_string());
        Owner { cluster, node: Id::from(self.node.id), algorithm }
    }

    /// Where the node listens for its peers.
    pub fn own_address(&self) -> &str {
        let own = self.node.addresses.get(self.node.id);
        self.node.listen.as_ref().or(own).map_or("", String::as_str)
    }
}
