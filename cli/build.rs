//! Lists the names of the mutants (`ALGORITHM/VARIANT.diff`), whether or not they are built in.

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

fn main() -> Result<(), Box<dyn Error>> {
    let directory = PathBuf::from(std::env::var("CARGO_MANIFEST_DIR")?).join("../models/mutants");
    println!("cargo::rerun-if-changed={}", directory.display());
    let mut names = Vec::new();
    for algorithm in entries(&directory)?.iter().filter(|path| path.is_dir()) {
        for diff in entries(algorithm)?.iter().filter(|path| path.extension().is_some_and(|ending| ending == "diff")) {
            names.push((stem(algorithm), stem(diff)));
        }
    }
    fs::write(PathBuf::from(std::env::var("OUT_DIR")?).join("variants.rs"), format!("&{names:?}"))?;
    Ok(())
}

fn entries(directory: &Path) -> Result<Vec<PathBuf>, Box<dyn Error>> {
    let mut entries =
        fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>, Box<dyn Error>>>()?;
    entries.sort();
    Ok(entries)
}

fn stem(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}
