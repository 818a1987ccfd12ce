//! Announces this package's directory. `models/build.rs` says why.

fn main() {
    println!("cargo::metadata=directory={}", std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    println!("cargo::rerun-if-changed=build.rs");
}
