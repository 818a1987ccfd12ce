//! Sets two `cfg`s: whether the library has its checkers, and whether it is compiled without optimization.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(checkers, unoptimised)");
    // `default-features = false` alone has always included the checkers, so leaving them out takes a feature.
    let is_selected = |feature| env::var_os(format!("CARGO_FEATURE_{feature}")).is_some();
    if is_selected("CHECK") || !is_selected("ALGORITHMS") {
        println!("cargo::rustc-cfg=checkers");
    }
    if env::var("OPT_LEVEL").is_ok_and(|level| level == "0") {
        println!("cargo::rustc-cfg=unoptimised");
    }
}
