//! Embeds the files that lessons link to, because an installed tool has no checkout.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?).join("../..");
    let rows = include_str!("../lessons/course.txt").lines().filter(|line| line.starts_with(' '));
    let paths = BTreeSet::from_iter(rows.flat_map(|row| row.split_whitespace().skip(1)));
    let entries = Vec::from_iter(paths.iter().map(|path| format!("({path:?}, include_str!({:?}))", root.join(path))));
    fs::write(PathBuf::from(env::var("OUT_DIR")?).join("sources.rs"), format!("&[{}]", entries.join(", ")))?;
    println!("cargo::rerun-if-changed=build.rs");
    Ok(())
}
