//! Digital signatures: any process can verify who signed a message, even if another process relayed it.
//!
//! Algorithms are generic over [`Signatures`]. Model checking uses [`Ideal`] signatures; nodes use `Ed25519`, which
//! requires the `tls` feature.
//!
//! Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §2.2.

#[cfg(feature = "hosting-tls")]
pub(crate) mod canonical;
mod digest;
#[cfg(feature = "hosting-tls")]
mod ed25519;
#[cfg(feature = "hosting")]
pub(crate) mod map_order;

pub use digest::{Digest, Digests};
#[cfg(feature = "hosting-tls")]
pub use ed25519::Ed25519;
#[doc(inline)]
pub use synod_core::signature::*;

/// Serde's data model has no sets, but a container passes itself to `collect_seq` or `collect_map`, so its type is
/// known. A set that this misses counts as a list, and a map is sorted anyway, only in another stored form. A test
/// fails if a compiler names these types differently.
#[cfg(feature = "hosting")]
pub(crate) fn is_hash_container<T>() -> bool {
    let path = std::any::type_name::<T>().split('<').next().unwrap_or_default();
    path.ends_with("::HashSet") || path.ends_with("::HashMap")
}
