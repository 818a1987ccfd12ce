//! What is fixed while a replica runs.

use crate::runtime::codec::Format;
use crate::runtime::env::simulated::Process;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::log::engine::Engine;
use crate::runtime::replica::machine::application::Declared;
use crate::runtime::replica::members::healing::Declaration;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::replica::versions::activation::Participant;
use crate::runtime::transport::tcp;
use crate::service::idempotency::Retention;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

pub(crate) struct Settings {
    pub cluster: String,
    pub directory: PathBuf,
    pub transport: tcp::Settings,
    pub engine: Engine,
    pub timeout: Duration,
    pub limits: Limits,
    pub upgrades: Upgrades,
    pub compares_states: bool,
    pub retention: Retention,
    pub declared: Declared,
    pub healing: Option<Declaration>,
    pub formats: BTreeMap<u32, Format>,
    /// The replica's part in activations, as it was at the start.
    pub participant: Participant,
    /// The replica's process, in a sandbox.
    pub process: Option<Process>,
}
