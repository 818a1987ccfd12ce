//! Where a record append goes in its chunk.

/// The bytes of a chunk that one mutation covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct Extent {
    /// The offset in the chunk.
    pub offset: u32,
    /// The number of bytes.
    pub bytes: u32,
    /// Whether the bytes are zeros that fill the chunk, instead of the client's data.
    pub is_padding: bool,
}

/// Places a record of `bytes` in a chunk that holds `length` of its `capacity` bytes. A record never spans two chunks:
/// if it does not fit, the rest of the chunk becomes padding.
pub fn place(length: u32, bytes: u32, capacity: u32) -> Extent {
    let room = capacity.saturating_sub(length);
    Extent { offset: length, bytes: bytes.min(room), is_padding: bytes > room }
}
