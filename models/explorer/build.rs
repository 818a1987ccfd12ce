//! Embeds the files that lessons link to, because an installed tool has no checkout.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

/// Where each package is in the project, and the variable that has its directory. The first match counts.
const PACKAGES: [(&str, &str); 4] = [
    ("models/mutants/", "DEP_SYNOD_MUTANTS_DIRECTORY"),
    ("models/broadcast/", "DEP_SYNOD_MODELS_BROADCAST"),
    ("models/", "DEP_SYNOD_MODELS_DIRECTORY"),
    ("", "DEP_SYNOD_MODELS_LIBRARY"),
];

fn main() -> Result<(), Box<dyn Error>> {
    let course = locate("models/lessons/course.txt")?;
    println!("cargo::rerun-if-changed={}", course.display());
    let course = fs::read_to_string(course)?;
    let rows = course.lines().filter(|line| line.starts_with(' '));
    let mut entries = Vec::new();
    for path in BTreeSet::from_iter(rows.flat_map(|row| row.split_whitespace().skip(1))) {
        entries.push(format!("({path:?}, include_str!({:?}))", locate(path)?));
    }
    fs::write(PathBuf::from(env::var("OUT_DIR")?).join("sources.rs"), format!("&[{}]", entries.join(", ")))?;
    // The puzzles and the topics include further files.
    println!("cargo::rustc-env=LIBRARY={}", env::var("DEP_SYNOD_MODELS_LIBRARY")?);
    println!("cargo::rustc-env=MUTANTS={}", env::var("DEP_SYNOD_MUTANTS_DIRECTORY")?);
    Ok(())
}

fn locate(path: &str) -> Result<PathBuf, Box<dyn Error>> {
    let found = PACKAGES.iter().find_map(|(package, variable)| Some((variable, path.strip_prefix(package)?)));
    let (variable, rest) = found.expect("the last package matches every path");
    Ok(PathBuf::from(env::var(variable)?).join(rest))
}
