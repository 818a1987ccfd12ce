//! Exports the time at which certificates expire.

use super::tls::crypto_provider;
use metrics::{describe_gauge, gauge};
use std::sync::Arc;
use std::time::Duration;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{CertificateError, Error, RootCertStore};

const METRIC: &str = "synod_certificate_expiry_timestamp_seconds";

/// Sets the gauge `synod_certificate_expiry_timestamp_seconds` to the Unix time at which the first certificate of
/// `chain` to expire does so. Its labels are `cluster`, `node`, and `certificate`, which is set to `usage`.
pub fn export_expiry(cluster: &str, node: usize, usage: &'static str, chain: &[CertificateDer<'_>]) {
    export(cluster, node, usage, chain.iter().filter_map(expiry).min());
}

pub(super) fn export(cluster: &str, node: usize, usage: &'static str, expiry: Option<u64>) {
    describe_gauge!(METRIC, "Unix time at which the loaded certificate expires");
    if let Some(seconds) = expiry {
        gauge!(METRIC, "cluster" => cluster.to_owned(), "node" => node.to_string(), "certificate" => usage)
            .set(seconds as f64);
    }
}

/// Returns the `notAfter` field as a Unix time, or `None` if the certificate is malformed.
///
/// rustls has no accessor for the field, but reports it when a certificate has expired, which it checks first.
pub(super) fn expiry(certificate: &CertificateDer<'_>) -> Option<u64> {
    let mut roots = RootCertStore::empty();
    roots.add(certificate.clone()).ok()?;
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), crypto_provider());
    let end_of_time = UnixTime::since_unix_epoch(Duration::MAX);
    match verifier.build().ok()?.verify_client_cert(certificate, &[], end_of_time) {
        Err(Error::InvalidCertificate(CertificateError::ExpiredContext { not_after, .. })) => Some(not_after.as_secs()),
        _ => None,
    }
}
