//! The exchange of digests with the releases that let the order in a `Vec` count.

use super::sample::{Publication, Sample};
use crate::runtime::codec::Digest;
use crate::runtime::transport::tcp::Fingerprints;

/// Such a release has published these for `vec![1_u8, 2, 3]`, for `vec![3_u8, 2, 1]`, and for a set of those numbers.
const EARLIER: [&[u8]; 3] = [
    b"\x07\x01\xac\x02\x09\x00\xc8\x87\x8d\xc6\xde\xcd\xfa\xc8\xa8\x01\xb3\xc5\x8d\xef\x8f\xea\xd1\xb9\xd0\x01\x03",
    b"\x07\x01\xac\x02\x09\x00\xc8\x87\x8d\xc6\xde\xcd\xfa\xc8\xa8\x01\xe4\xde\xff\xc8\xe2\xed\x9f\x95\xd6\x01\x03",
    b"\x07\x01\xac\x02\x09\x00\xc8\x87\x8d\xc6\xde\xcd\xfa\xc8\xa8\x01\x00\x00",
];

fn sample(state: &[u8]) -> Sample {
    Sample::new(300, 9, false, Digest::of(&state).unwrap())
}

/// Parses and compares two publications as those releases do.
fn matched_earlier(one: &[u8], other: &[u8]) -> bool {
    let parse = |bytes| {
        let (generation, sample) = postcard::from_bytes::<(u32, Option<(u64, u32, bool, [u64; 3])>)>(bytes).unwrap();
        let (index, format, is_on_trial, digest) = sample.unwrap();
        assert_eq!((generation, index, format, is_on_trial), (7, 300, 9, false));
        digest
    };
    let [content, order, ordered] = parse(one);
    let theirs = parse(other);
    content == theirs[0] && (order == theirs[1] || ordered != theirs[2])
}

#[test]
fn only_the_content_of_an_earlier_release_counts() {
    for bytes in EARLIER {
        let theirs = postcard::from_bytes::<Publication>(bytes).unwrap().1.unwrap();
        assert_eq!((theirs.index, theirs.format, theirs.is_on_trial), (300, 9, false));
        assert!(sample(&[2, 1, 3]).matches(&theirs) && !sample(&[1, 2, 4]).matches(&theirs));
        assert_eq!(sample(&[2, 1, 3]).has_other_order(&theirs), Some(false));
    }
}

#[test]
fn an_earlier_release_compares_only_our_content() {
    let published = |state: &[u8]| {
        let mut sample = sample(state);
        sample.set_order(Some(5));
        postcard::to_stdvec::<Publication>(&(7, Some(sample))).unwrap()
    };
    assert!(!matched_earlier(EARLIER[0], EARLIER[1]));
    for theirs in EARLIER {
        assert!(matched_earlier(theirs, &published(&[2, 1, 3])) && !matched_earlier(theirs, &published(&[1, 2, 4])));
    }
}

#[test]
fn the_longest_publication_fits_into_a_keepalive() {
    let digest = Digest { content: u64::MAX, layout: u64::MAX, application: Some(u64::MAX) };
    let mut sample = Sample::new(u64::MAX, u32::MAX, true, digest);
    sample.set_order(Some(u64::MAX));
    assert!(postcard::to_stdvec::<Publication>(&(u32::MAX, Some(sample))).unwrap().len() <= Fingerprints::DIGEST_LIMIT);
}
