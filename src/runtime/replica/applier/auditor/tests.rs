//! The form in which digests are exchanged.

use super::sample::{Publication, Sample};
use crate::runtime::codec::Digest;
use crate::runtime::transport::tcp::Fingerprints;

#[test]
fn a_publication_keeps_its_bytes() {
    let bytes = |application| {
        let sample = Sample::new(300, 9, false, Digest { content: 5, application });
        postcard::to_vec::<Publication>(&(7, Some(sample))).unwrap()
    };
    assert_eq!(bytes(None), b"\x07\x01\xac\x02\x09\x00\x05\x00\x00\x00");
    assert_eq!(bytes(Some(4)), b"\x07\x01\xac\x02\x09\x00\x05\x00\x00\x01\x01\x04\x00\x00");
}

#[test]
fn a_publication_of_the_last_release_is_read() {
    let bytes = b"\x07\x01\xac\x02\x09\x00\x05\x00\x00\x01\x00\x06\x01\x08";
    let (_, sample) = postcard::from_bytes::<Publication>(bytes).unwrap();
    assert_eq!(sample.map(|sample| (sample.index, sample.content, sample.application())), Some((300, 5, None)));
}

#[test]
fn the_longest_publication_fits_into_a_keepalive() {
    let digest = Digest { content: u64::MAX, application: Some(u64::MAX) };
    let sample = Sample::new(u64::MAX, u32::MAX, true, digest);
    assert!(postcard::to_vec::<Publication>(&(u32::MAX, Some(sample))).unwrap().len() <= Fingerprints::DIGEST_LIMIT);
}
