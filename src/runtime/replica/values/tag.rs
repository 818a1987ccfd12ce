//! Says how to read a command or a snapshot.

use crate::runtime::codec::Encoding;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

/// The bit of a stored tag that stands for CBOR. Releases without CBOR take it for a version that they lack.
const CBOR: u32 = 1 << 31;

/// The application's version and the encoding. The log, files and transfers store both in one number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "u32", into = "u32")]
pub(crate) struct Tag {
    pub version: u32,
    pub encoding: Encoding,
}

impl Tag {
    /// The tag of data that has none, because it is older than versions and CBOR.
    pub const PLAIN: Tag = Tag::new(0, Encoding::Postcard);

    /// All versions are below this.
    pub const VERSION_LIMIT: u32 = CBOR;

    pub const fn new(version: u32, encoding: Encoding) -> Self {
        Tag { version, encoding }
    }
}

impl From<u32> for Tag {
    fn from(stored: u32) -> Self {
        let encoding = if stored & CBOR == 0 { Encoding::Postcard } else { Encoding::Cbor };
        Tag::new(stored & !CBOR, encoding)
    }
}

impl From<Tag> for u32 {
    fn from(tag: Tag) -> Self {
        if tag.encoding == Encoding::Cbor { tag.version | CBOR } else { tag.version }
    }
}

impl Ord for Tag {
    fn cmp(&self, other: &Self) -> Ordering {
        u32::from(*self).cmp(&u32::from(*other))
    }
}

impl PartialOrd for Tag {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cbor_is_the_top_bit_of_the_version() {
        for (tag, bytes) in [
            (Tag::PLAIN, &[0][..]),
            (Tag::new(3, Encoding::Postcard), &[3]),
            (Tag::new(3, Encoding::Cbor), &[0x83, 0x80, 0x80, 0x80, 0x08]),
        ] {
            assert_eq!(postcard::to_vec(&tag).unwrap(), bytes);
            assert_eq!(postcard::from_bytes::<Tag>(bytes).unwrap(), tag);
        }
    }
}
