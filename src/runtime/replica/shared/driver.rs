//! What the driver writes.

use super::locks::LockView;
use super::settings::Settings;
use super::status::{Reporter, Status};
use super::stopwatch::Stopwatch;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::packs::intake::Intake;
use crate::runtime::replica::versions::program::{Program, Restrictions};
use crate::runtime::{env, node};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use tokio::sync::watch;

pub(crate) struct DriverState {
    pub status: watch::Receiver<Status>,
    /// The version in which commands are written.
    pub version: watch::Receiver<u32>,
    pub restrictions: watch::Receiver<Restrictions>,
    /// Whether all members were last seen with this program's version, which has not taken effect and is not held.
    pub is_deployed: AtomicBool,
    /// Whether a linearizable read has shown a machine without a state that the cluster has no commands.
    pub is_cluster_empty: AtomicBool,
    pub locks: LockView,
    pub stopwatch: Stopwatch,
    /// The reason why the replica has stopped, once it has.
    pub end: watch::Receiver<Option<Error>>,
}

/// The driver's ends of those channels.
pub(crate) struct Senders {
    pub status: Reporter,
    pub version: watch::Sender<u32>,
    pub restrictions: watch::Sender<Restrictions>,
    end: watch::Sender<Option<Error>>,
    intake: Arc<Intake>,
}

impl DriverState {
    pub(super) fn new(id: usize, settings: &Settings, program: &Program, intake: Arc<Intake>) -> (Self, Senders) {
        let status = watch::Sender::new(Status::default());
        let version = watch::Sender::new(program.common_version);
        let restrictions = watch::Sender::new(program.restrictions(&settings.upgrades));
        let end = watch::Sender::new(None);
        let state = DriverState {
            status: status.subscribe(),
            version: version.subscribe(),
            restrictions: restrictions.subscribe(),
            is_deployed: AtomicBool::new(false),
            is_cluster_empty: AtomicBool::new(false),
            locks: LockView::new(),
            stopwatch: Stopwatch::new(),
            end: end.subscribe(),
        };
        let status = Reporter::new(status, &settings.cluster, id);
        (state, Senders { status, version, restrictions, end, intake })
    }
}

impl Senders {
    /// Publishes the reason for a stop. A caller that sees it may open the directory again at once.
    pub fn report_stop(&self, reason: Error) {
        self.status.report_stop();
        self.end.send_replace(Some(reason.clone()));
        self.intake.close(reason);
    }
}

/// The handles of a replica outlive its runtime, and its simulated process.
impl Drop for Senders {
    fn drop(&mut self) {
        if env::is_killed() {
            self.report_stop(node::Error::ShutDown.into());
        } else {
            self.intake.close(node::Error::RuntimeEnded.into());
        }
    }
}
