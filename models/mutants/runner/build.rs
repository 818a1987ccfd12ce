//! Selects the algorithm to compile in: the one whose root file `SYNOD_MUTATED` names, or none.

fn main() {
    println!("cargo::rerun-if-env-changed=SYNOD_MUTATED");
    println!("cargo::rerun-if-changed=build.rs");
    let none = concat!(env!("CARGO_MANIFEST_DIR"), "/none.rs").to_string();
    println!("cargo::rustc-env=SYNOD_MUTATED_ROOT={}", std::env::var("SYNOD_MUTATED").unwrap_or(none));
}
