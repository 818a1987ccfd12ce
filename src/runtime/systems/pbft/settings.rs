//! The settings of a process that are part of its cluster's identity.

use crate::consensus::pbft::{Keys, Machine, Pbft};
use crate::quorum::Quorums;
use crate::runtime::codec;
use crate::runtime::codec::Encoding;
use crate::runtime::host::{InitialValue, Setting};
use crate::runtime::node::Error;
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// What a replica signs to identify its key. It is no message of the protocol, and must never change.
const STATEMENT: &str = "This is the key of a replica.";

pub(super) fn of_process<M: Machine<Part: DeserializeOwned>, K>(
    process: &Pbft<M, K>,
    is_replica: bool,
) -> Result<Vec<Setting>, Error> {
    let quorums = format!("({}, {})", process.quorums().processes(), process.quorums().faulty());
    let mut settings = vec![Setting::fixed("quorums (replicas, faulty)", quorums)];
    // A client has no state machine.
    if is_replica {
        let (initial, checkpoint_interval) = process.recorded_settings();
        let initial = InitialValue::new(&initial.snapshot(), |one, other| {
            let decode = |bytes| codec::decode::<Vec<M::Part>>(bytes).ok();
            Some(decode(one) == decode(other))
        });
        let initial = initial.map_err(Error::Encoding)?;
        settings.push(Setting::initial_value(initial));
        // With a shorter one, saved votes would lie beyond the high watermark.
        settings.push(Setting::rising("checkpoint_interval", checkpoint_interval));
    }
    Ok(settings)
}

/// Saved certificates have the replicas' signatures, so a view change cannot complete under other keys.
pub(super) fn of_keys<K: Keys<Signature: DeserializeOwned>>(keys: K, own: usize, replicas: usize) -> Vec<Setting> {
    let statement = keys.digest(&STATEMENT);
    // A process with the secret key of another fails to start, and must not record that key.
    let signature = Some(keys.sign(&statement)).filter(|signature| keys.verify(own.into(), &statement, signature));
    let signature = signature.and_then(|signature| Encoding::Cbor.encode(&signature).ok());
    let keys = Arc::new(keys);
    let mut settings = Vec::new();
    for replica in 0..replicas {
        let keys = keys.clone();
        let verifies = move |bytes: &[u8]| {
            codec::decode(bytes).is_ok_and(|signature| keys.verify(replica.into(), &statement, &signature))
        };
        settings.push(Setting::key(replica, signature.clone().filter(|_| replica == own), Arc::new(verifies)));
    }
    settings
}
