//! Builds the state of the HTTP API from a node's settings, and keeps it current.

use super::access::Access;
use super::quota::{Quota, RegisterSize};
use super::retention::KeyRetention;
use super::watchers::Watchers;
use crate::backend::{Backend, Standing};
use crate::config::{ClientTls, Limits, Security, Settings};
use crate::endpoint::{certificates, read_pem};
use crate::exit::Refusal;
use std::path::Path;
use std::sync::Arc;
use synod::consensus::raft::StateMachine;
use synod::runtime::Config;
use synod::runtime::transport::tcp::tls::{Reloading, crypto_provider, export_expiry};
use synod::stateright::actor::Actor;
use synod_platform::text;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

/// The state of the HTTP API that exists before the node starts.
pub struct Api {
    pub(super) config: Arc<Config>,
    pub(super) limits: Limits,
    pub(super) access: Access,
    pub(super) tls: Option<Reloading<TlsAcceptor>>,
    pub(super) quota: Arc<Quota>,
    pub(super) retention: Arc<KeyRetention>,
    pub(super) watchers: Arc<Watchers>,
}

/// Passes each state of the node to the quota, the retention and the watchers.
pub struct Observer {
    quota: Arc<Quota>,
    retention: Arc<KeyRetention>,
    watchers: Arc<Watchers>,
    version: Option<u64>,
    registers: RegisterSize,
}

impl Api {
    /// Reads the tokens and the certificate that the settings name.
    pub fn load(settings: &Settings) -> Result<Self, Refusal> {
        let Security { hosts, origins, token_file, admin_token_file, tls } = settings.security.clone();
        let (cluster, node) = (settings.node.cluster.clone(), settings.node.id);
        let quota = Arc::new(Quota::new(&cluster, node, settings.quota));
        let retention = Arc::new(KeyRetention::new(&cluster, node, settings.retention));
        let access = Access {
            addresses: settings.node.addresses.iter().chain([&settings.http]).cloned().collect(),
            hosts,
            origins,
            tokens: tokens("token_file", token_file.as_deref())?,
            admin_tokens: tokens("admin_token_file", admin_token_file.as_deref())?,
            is_tls: tls.is_some(),
        };
        let tls = tls.map(|tls| {
            Reloading::start(vec![tls.certificate.clone(), tls.key.clone()], move || acceptor(&tls, &cluster, node))
        });
        let tls = tls.transpose().map_err(|why| Refusal(format!("application.tls: {why}")))?;
        Ok(Api {
            config: Arc::new(settings.node.clone()),
            limits: settings.limits,
            access,
            tls,
            quota,
            retention,
            watchers: Arc::default(),
        })
    }

    pub fn observer(&self) -> Observer {
        Observer {
            quota: self.quota.clone(),
            retention: self.retention.clone(),
            watchers: self.watchers.clone(),
            version: None,
            registers: RegisterSize::default(),
        }
    }
}

impl Observer {
    /// Must be called before clients can see the state.
    pub fn observe<K: Backend>(&mut self, state: &<K::Actor as Actor>::State, standing: &Standing) {
        if let Some(registers) = K::registers(state) {
            self.quota.set_held(self.registers.update(registers));
        } else if let Some(store) = standing.replicated.as_ref().map(|replicated| &replicated.machine) {
            // Idempotency keys come and go without a new version.
            self.retention.set_used(store.key_bytes());
            if self.version != Some(store.map().version()) {
                self.version = Some(store.map().version());
                self.quota.set_held(store.map().size());
                self.watchers.publish(store);
            }
        }
    }
}

/// Reads a file with one token per line.
fn tokens(setting: &str, file: Option<&Path>) -> Result<Vec<String>, Refusal> {
    let Some(file) = file else { return Ok(Vec::new()) };
    let wrong = |why: &str| Refusal(format!("application.{setting}: {}: {why}", file.display()));
    let text = text::read(file).map_err(|error| wrong(&error.to_string()))?;
    let tokens: Vec<_> = text.lines().map(str::trim).filter(|line| !line.is_empty()).map(String::from).collect();
    if tokens.is_empty() || !tokens.iter().all(|token| token.bytes().all(|byte| byte.is_ascii_graphic())) {
        return Err(wrong("must contain one token per line, in printable ASCII without spaces"));
    }
    Ok(tokens)
}

fn acceptor(tls: &ClientTls, cluster: &str, node: usize) -> Result<TlsAcceptor, String> {
    let chain = certificates(&tls.certificate)?;
    let key = PrivateKeyDer::from_pem_slice(read_pem(&tls.key)?.as_bytes())
        .map_err(|error| format!("{}: {error}", tls.key.display()))?;
    let config = ServerConfig::builder_with_provider(crypto_provider())
        .with_safe_default_protocol_versions()
        .and_then(|config| config.with_no_client_auth().with_single_cert(chain.clone(), key))
        .map_err(|error| format!("{} with {}: {error}", tls.certificate.display(), tls.key.display()))?;
    export_expiry(cluster, node, "client", &chain);
    Ok(TlsAcceptor::from(Arc::new(config)))
}
