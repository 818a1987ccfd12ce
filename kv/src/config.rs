//! The configuration of a node.

use super::backend::{Engine, KEY_MAX, VALUE_MAX};
use super::http::Limits;
use super::refusal;
use crate::exit::Refusal;
use serde::Deserialize;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::Duration;
use synod::quorum::Majority;
use synod::runtime::Config;
use synod::runtime::node::ConfigError;
use synod::runtime::store::Owner;
use synod::stateright::actor::Id;

/// What a node of the service is told.
#[derive(Clone, Debug)]
pub struct Settings {
    /// What the node itself is told.
    pub node: Config,
    /// Where its store is.
    pub data: PathBuf,
    /// Where it serves, `host:port`.
    pub http: String,
    /// What clients may take.
    pub limits: Limits,
    /// What keeps the store.
    pub engine: Engine,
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
    #[serde(default = "patience", alias = "patience")]
    client_timeout: f64,
}

/// The longest value, with its key and what else is said of it, has to fit into a message between nodes.
const FRAME_MIN: usize = VALUE_MAX + KEY_MAX + 7 * 1024;

/// How long a client waits, in seconds, unless said otherwise.
fn timeout() -> f64 {
    5.0
}

/// How many connections clients may have, unless said otherwise: with them, a program may commonly have 1,024 open
/// files.
fn connections() -> NonZeroUsize {
    NonZeroUsize::new(768).expect("a positive number")
}

/// How long a client may take for its part, in seconds, unless said otherwise.
fn patience() -> f64 {
    30.0
}

impl Settings {
    /// Reads the file.
    pub fn load(file: &Path) -> Result<Self, Refusal> {
        let wrong = |reason: String| Refusal(format!("{}: {reason}", file.display()));
        let mut node = Config::load(file).map_err(refusal)?;
        node.record.folder = node.record.folder.map(|folder| at(file, &folder));
        if let Some(tls) = &mut node.transport.tls {
            for pem in [&mut tls.authorities, &mut tls.certificate, &mut tls.key] {
                *pem = at(file, pem);
            }
        }
        let application: Application = node.of_application().map_err(|error| match error {
            ConfigError::Invalid { key: Some(key), reason, .. } => wrong(format!("{key}: {reason}")),
            error => wrong(error.to_string()),
        })?;
        let time = |key: &str, seconds: f64| {
            let time = Duration::try_from_secs_f64(seconds).ok().filter(|time| !time.is_zero());
            time.ok_or_else(|| wrong(format!("application.{key}: must be a positive number of seconds, not {seconds}")))
        };
        let timeout = time("timeout", application.timeout)?;
        let patience = time("client_timeout (alias: patience)", application.client_timeout)?;
        let limits = Limits { connections: application.connections, patience, timeout };
        let data =
            node.data.clone().ok_or_else(|| wrong("data: missing; set it to the node's data directory".to_string()))?;
        let data = at(file, &data);
        if node.transport.frame_limit < FRAME_MIN {
            let limit = node.transport.frame_limit;
            return Err(wrong(format!(
                "transport.frame_limit: must be at least {FRAME_MIN} to fit the largest value, not {limit}"
            )));
        }
        Ok(Settings { limits, ..Settings::new(node, data, application.http, application.engine)? })
    }

    /// All that is not in a file.
    pub fn new(node: Config, data: PathBuf, http: String, engine: Engine) -> Result<Self, Refusal> {
        Majority::try_from(node.addresses.len()).map_err(refusal)?;
        let [patience, timeout] = [patience(), timeout()].map(Duration::from_secs_f64);
        let limits = Limits { connections: connections(), patience, timeout };
        Ok(Settings { node, data, http, limits, engine })
    }

    /// Whose store it is.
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

/// A path in a configuration file, whole. It begins at the folder of the file; where nothing is there, but something at
/// the folder in which the program was started, that is meant.
fn at(file: &Path, path: &Path) -> PathBuf {
    let whole = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_path_buf());
    let (beside, here) = (whole(&file.parent().unwrap_or(Path::new("")).join(path)), whole(path));
    if !beside.exists() && here.exists() { here } else { beside }
}
