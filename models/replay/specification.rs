//! The specifications that are compiled into this package.

/// Makes conformance checks use the specifications that are compiled into this package.
pub fn embed_specifications() {
    synod_models::conformance::embed(include!(concat!(env!("OUT_DIR"), "/tla.rs")));
}
