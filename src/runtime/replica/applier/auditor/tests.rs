//! The form in which digests are exchanged.

use super::sample::{Publication, Sample};
use crate::runtime::codec::Digest;
use crate::runtime::transport::tcp::Fingerprints;

#[test]
fn a_publication_keeps_its_bytes() {
    let mut sample = Sample::new(300, 9, false, Digest { content: 5, layout: 6, application: None });
    sample.set_order(Some(8));
    let bytes = postcard::to_vec::<Publication>(&(7, Some(sample))).unwrap();
    assert_eq!(bytes, b"\x07\x01\xac\x02\x09\x00\x05\x00\x00\x01\x00\x06\x01\x08");
}

#[test]
fn the_longest_publication_fits_into_a_keepalive() {
    let digest = Digest { content: u64::MAX, layout: u64::MAX, application: Some(u64::MAX) };
    let mut sample = Sample::new(u64::MAX, u32::MAX, true, digest);
    sample.set_order(Some(u64::MAX));
    assert!(postcard::to_vec::<Publication>(&(u32::MAX, Some(sample))).unwrap().len() <= Fingerprints::DIGEST_LIMIT);
}
