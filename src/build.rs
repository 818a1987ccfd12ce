//! Announces this package's directory to the tool, which compiles mutants of the algorithms and shows their source.

fn main() {
    println!("cargo::metadata=directory={}", std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    println!("cargo::rerun-if-changed=src/build.rs");
}
