//! Requests from a node that has no ID yet. A connection carries one request and its response, which the hosts encode.
//!
//! The caller sends [`Opening::Join`]. With TLS, both sides must have a certificate that is valid for every ID, as one
//! from the shared secret is. They prove that for the highest ID.

use super::channel::{Proof, Stream};
use super::handshake::{self, Failure};
use super::peers::Shared;
use super::wire::{Answer, Opening};
use super::{Settings, Tcp, introduction};
use crate::quorum::ProcessSet;
use crate::runtime::transport::Identity;
use crate::runtime::transport::counters::Refusal;
use tokio::time::timeout;

/// The maximum size of a request, in bytes.
const LIMIT: usize = 64 << 10;

/// The maximum size of a response, which may describe the application.
const RESPONSE_LIMIT: usize = 8 << 20;

const HIGHEST_ID: usize = ProcessSet::LIMIT - 1;

impl Tcp {
    /// Sends a request to the host at `address`, and returns its response.
    pub(in crate::runtime) async fn request_join(
        settings: &Settings,
        cluster: &str,
        address: &str,
        request: &[u8],
    ) -> Result<Vec<u8>, String> {
        let identity = Identity { cluster: cluster.into(), node: HIGHEST_ID.into(), incarnation: 0 };
        let protection = super::Protection::new(settings, &identity).map_err(|error| error.to_string())?;
        let exchange = async {
            let stream = &mut protection.dial(address, identity.node).await?.stream;
            if let Answer::Refused(why) = handshake::ask(stream, cluster, Opening::Join).await? {
                return Err(Failure::RefusedByPeer(why));
            }
            introduction::send(stream, request).await?;
            introduction::receive(stream, RESPONSE_LIMIT).await
        };
        timeout(settings.handshake_timeout, exchange).await.map_err(|_| "no response")?.map_err(|failure| match failure
        {
            Failure::RefusedByPeer(Refusal::Node) => "it is not a replica that can assign IDs".to_string(),
            failure => failure.to_string(),
        })
    }
}

pub(super) async fn answer<W>(shared: &Shared<W>, stream: &mut Box<dyn Stream>, proof: &Proof) -> Result<(), Failure> {
    if !proof.allows(&shared.identity, HIGHEST_ID.into()) {
        return Err(Failure::Refused(Refusal::Identity));
    }
    let handler = shared.host().and_then(|host| host.join_handler()).ok_or(Failure::Refused(Refusal::Node))?;
    handshake::answer(stream, Answer::Connected).await?;
    let response = handler.respond(introduction::receive(stream, LIMIT).await?).await;
    introduction::send(stream, &response).await
}
