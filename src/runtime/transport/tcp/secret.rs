//! Derives certificates from the secret that all nodes of a cluster share.
//!
//! HKDF turns a secret into the Ed25519 key of a certificate authority, so all nodes compute the same authority. Each
//! then issues itself a certificate for a new key. Every holder of the secret could issue one for any ID, so a
//! certificate names neither an ID nor the cluster, and it does not expire.

use super::Error;
use super::settings::SECRET_DIGITS;
use crate::runtime::env::fs::{File, Mode};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DistinguishedName, DnType, IsCa, KeyPair, PKCS_ED25519,
    PublicKeyData, SignatureAlgorithm, SigningKey,
};
use ring::hkdf::{HKDF_SHA256, Salt};
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use std::io::{self, Read};
use std::path::Path;
use synod_platform::text;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

// These three names are part of the protocol: nodes that differ in one reject each other.
/// The DNS name in every certificate.
pub(super) const MEMBER: &str = "member.synod";
const AUTHORITY: &str = "Synod cluster";
const SALT: &[u8] = b"synod certificate authority 1";

/// The maximum size of the file, in bytes.
const LIMIT: u64 = 4096;

/// The certificates of one node.
pub(super) struct Derived {
    /// One for each secret.
    pub authorities: Vec<CertificateDer<'static>>,
    /// It is signed by the first authority.
    pub certificate: CertificateDer<'static>,
    pub key: PrivateKeyDer<'static>,
}

/// Reads a file with one secret on each line. No error quotes its contents.
pub(super) fn load(file: &Path) -> Result<Derived, Error> {
    let wrong = |reason: String| Error::Secret { file: file.into(), reason };
    let text = read(file).map_err(|error| wrong(error.to_string()))?;
    let keys = parse(&text).map_err(wrong)?;
    issue(keys).map_err(|error| Error::Certificate { source: error.into() })
}

fn read(file: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(file, Mode::Read)?.take(LIMIT + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > LIMIT {
        return Err(io::Error::other(format!("the file exceeds the limit of {LIMIT} bytes")));
    }
    Ok(text::decode_lossy(&bytes))
}

/// Returns at least one key.
fn parse(text: &str) -> Result<Vec<AuthorityKey>, String> {
    let mut keys = Vec::new();
    for (number, line) in (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.is_empty()) {
        let secret = line.to_ascii_lowercase().into_bytes();
        // Any client sees a certificate, and can test guesses against it offline. So a passphrase is too weak.
        if secret.len() < SECRET_DIGITS || !secret.iter().all(u8::is_ascii_hexdigit) {
            return Err(format!(
                "line {number} must have at least {SECRET_DIGITS} hexadecimal digits and nothing else"
            ));
        }
        if (1..=secret.len() / 2).any(|period| secret.starts_with(&secret[period..])) {
            return Err(format!("line {number} repeats a pattern, but must be random"));
        }
        keys.push(AuthorityKey::derive(&secret));
    }
    if keys.is_empty() { Err("the file is empty".into()) } else { Ok(keys) }
}

fn issue(keys: Vec<AuthorityKey>) -> Result<Derived, rcgen::Error> {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, AUTHORITY);
    let issuers = keys.into_iter().map(|key| CertifiedIssuer::self_signed(params.clone(), key));
    let issuers = issuers.collect::<Result<Vec<_>, _>>()?;
    let key = KeyPair::generate_for(&PKCS_ED25519)?;
    let certificate = CertificateParams::new([MEMBER.to_string()])?.signed_by(&key, &issuers[0])?;
    let authorities = issuers.iter().map(|issuer| issuer.der().clone()).collect();
    Ok(Derived { authorities, certificate: certificate.into(), key: key.into() })
}

/// rcgen's own key pairs cannot be made from a seed.
struct AuthorityKey(Ed25519KeyPair);

impl AuthorityKey {
    fn derive(secret: &[u8]) -> Self {
        let mut seed = [0; 32];
        let extracted = Salt::new(HKDF_SHA256, SALT).extract(secret);
        extracted.expand(&[], HKDF_SHA256).and_then(|output| output.fill(&mut seed)).expect("SHA-256 has 32 bytes");
        AuthorityKey(Ed25519KeyPair::from_seed_unchecked(&seed).expect("any 32 bytes are a seed"))
    }
}

impl PublicKeyData for AuthorityKey {
    fn der_bytes(&self) -> &[u8] {
        self.0.public_key().as_ref()
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        &PKCS_ED25519
    }
}

impl SigningKey for AuthorityKey {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, rcgen::Error> {
        Ok(self.0.sign(message).as_ref().to_vec())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// OpenSSL has computed the key. Nodes of all releases must derive the same.
    #[test]
    fn the_authority_of_a_secret_never_changes() {
        let keys = parse("3ebd20d22be1bce84f4a575d30ba0d2a5b0eb76a0cdb57dcee1140c7fb82e8c5").unwrap();
        assert_eq!(
            hex::encode(keys[0].der_bytes()),
            "359bde792794460151e2624c1d1f76e6823ee04b2fe26680a27142a3868b6d2e"
        );
    }
}
