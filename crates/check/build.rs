//! Sets `cfg(unoptimized)` and `cfg(dev_build)`, for the self-checks of a dev build and the remarks on slow searches.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(unoptimized, dev_build)");
    for (variable, value, cfg) in [("OPT_LEVEL", "0", "unoptimized"), ("PROFILE", "debug", "dev_build")] {
        if env::var(variable).is_ok_and(|actual| actual == value) {
            println!("cargo::rustc-cfg={cfg}");
        }
    }
}
