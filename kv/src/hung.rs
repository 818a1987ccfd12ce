//! A node whose disk is hung or full takes no steps, so its last state goes stale. This module keeps that state from
//! being presented as current.

use super::backend::Standing;
use super::config::Settings;
use std::time::Duration;
use synod::runtime::Handle;
use tokio::sync::watch;

/// The minimum time after which a save counts as hung.
const SAVE_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the time after which a save counts as hung. A disk is not hung while clients would still wait for it.
pub fn save_timeout(settings: &Settings) -> Duration {
    SAVE_TIMEOUT.max(settings.limits.timeout)
}

/// Withdraws the node's role and its knowledge of a leader whenever it is suspended, until it stops. Without a leader,
/// it ends its watch streams. Its first batch after the suspension publishes its real state again.
pub async fn withdraw_while_suspended<R, I>(node: Handle<R, I>, standing: watch::Sender<Standing>) {
    while node.until_suspended().await {
        // Checked under the channel's lock, so that a state published after the suspension is never overwritten.
        standing.send_if_modified(|standing| {
            let is_suspended = node.suspended().is_some();
            if is_suspended {
                (standing.role, standing.leader) = ("suspended", None);
                standing.replicated.iter_mut().for_each(|replicated| replicated.leads = false);
            }
            is_suspended
        });
        node.resumed().await;
    }
}
