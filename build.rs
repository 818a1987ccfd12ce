//! Sets `cfg(checkers)` if the library has its checkers. `synod-check` is empty by the same rule.
//!
//! A plain default feature would remove the checkers from existing users of `default-features = false`.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(checkers, fuzzing)");
    // `default-features = false` alone has always included the checkers, so leaving them out takes a feature.
    // Making the features additive would break those manifests.
    let is_selected = |feature| env::var_os(format!("CARGO_FEATURE_{feature}")).is_some();
    if is_selected("CHECK") || !is_selected("ALGORITHMS") {
        println!("cargo::rustc-cfg=checkers");
    }
}
