//! The task that compares a replica's value with those of its peers, and reports the messages that it cannot read.
//!
//! Each replica publishes a digest of its value with its keepalives, together with the version and the types that the
//! digest belongs to. Only digests for which those are equal are compared, so replicas compare once edits pause.

use super::actor::{Request, Response};
use super::status::{CANNOT_READ, Contacts};
use crate::crdt::{Mergeable, Versioned};
use crate::merkle;
use crate::runtime::codec::{Digest, Shape};
use crate::runtime::host::{Comparison, Members};
use crate::runtime::node::{Handle, hosting};
use crate::runtime::transport::counters::Refusal;
use crate::runtime::transport::tcp::Fingerprints;
use crate::time::vector::VectorClock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

const INTERVAL: Duration = Duration::from_secs(1);

/// The number of the monitor's reads. The handle counts from 0, and never reaches it.
const NUMBER: u64 = u64::MAX;

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Publication {
    /// The digest of the version and the type.
    subject: u64,
    digest: u64,
}

pub(super) struct Monitor<T: Mergeable> {
    pub node: Handle<Request<T>, Response<T>>,
    pub host: Arc<Members>,
    pub version: watch::Receiver<VectorClock>,
    pub contacts: Contacts,
    pub fingerprints: Fingerprints,
}

impl<T: Mergeable<Part: Serialize + DeserializeOwned>> Monitor<T> {
    /// Never returns, so the caller must drop it when the node stops.
    pub async fn run(&self) {
        tokio::join!(self.compare_values(), self.report_unreadable_messages());
    }

    async fn compare_values(&self) {
        let shape = Shape::of::<T::Part>();
        let subject = |version: &VectorClock| merkle::digest(&(version, &shape));
        let mut own: Option<Publication> = None;
        let mut next_digest = Instant::now();
        loop {
            let version = self.version.borrow().clone();
            sleep(INTERVAL).await;
            let has_paused = *self.version.borrow() == version;
            let is_outdated = own.is_none_or(|own| own.subject != subject(&version));
            if has_paused && is_outdated && Instant::now() >= next_digest {
                let began = Instant::now();
                if let Some((version, digest)) = self.digest().await {
                    let publication = Publication { subject: subject(&version), digest };
                    Comparison::publish(&self.fingerprints, &publication);
                    own = Some(publication);
                }
                next_digest = began + Comparison::interval(INTERVAL, began.elapsed());
            }
            if let Some(own) = own {
                self.compare(own);
            }
        }
    }

    /// A read returns only once its value is durable, so no restart can give the same version another value.
    async fn digest(&self) -> Option<(VectorClock, u64)> {
        let response = self.node.call_numbered(Request::Read(NUMBER), NUMBER, Response::number).await;
        let Ok(Response::Value(_, Versioned { version, value })) = response else { return None };
        // The sum does not depend on how the items are divided among the parts.
        let add = |sum: u64, part: &T::Part| Some(sum.wrapping_add(Digest::of(part).ok()?.content));
        let digest = hosting::blocking(move || value.parts().iter().try_fold(0, add)).await.ok()??;
        Some((version, digest))
    }

    fn compare(&self, own: Publication) {
        for (peer, bytes) in self.fingerprints.of_peers() {
            let theirs = postcard::from_bytes::<Publication>(&bytes).ok();
            if let Some(theirs) = theirs.filter(|theirs| theirs.subject == own.subject)
                && self.contacts.record(peer, theirs.digest != own.digest)
            {
                tracing::error!(
                    node = self.host.id(),
                    "replica {} has the same edits as this one, but another value; concurrent updates of the CRDT \
                     must commute, and its parts must have the whole value",
                    usize::from(peer)
                );
            }
        }
    }

    async fn report_unreadable_messages(&self) {
        while !self.node.status().traffic.refused.contains_key(&Refusal::Malformed) {
            sleep(INTERVAL).await;
        }
        self.host.announce(CANNOT_READ, true);
    }
}
