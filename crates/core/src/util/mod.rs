//! Data structures and arithmetic that the algorithms share.

pub mod bytes;
pub mod copies;
#[doc(hidden)]
pub mod encoding;
pub mod hasher;
pub mod in_order;
pub mod merkle;
pub mod patch;
pub mod quorum;
pub mod random;
pub mod received;
pub mod rename;
pub mod sharding;
pub mod shared_map;
pub mod signature;
pub mod size;
