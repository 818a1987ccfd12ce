//! Embeds the TLA+ specifications and their manifests, so that replay works without a source checkout.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    let tla = PathBuf::from(env::var("DEP_SYNOD_MODELS_LIBRARY")?).join("tla");
    println!("cargo::rerun-if-changed={}", tla.display());
    let mut files = Vec::new();
    for family in fs::read_dir(&tla)? {
        let family = family?.path();
        if !family.join("manifest.toml").is_file() {
            continue;
        }
        for file in fs::read_dir(family)? {
            let file = file?.path();
            if file.extension().is_some_and(|extension| extension == "tla" || extension == "toml") {
                files.push((file.strip_prefix(&tla)?.to_path_buf(), fs::read_to_string(&file)?));
            }
        }
    }
    files.sort();
    fs::write(PathBuf::from(env::var("OUT_DIR")?).join("tla.rs"), format!("&{files:?}"))?;
    Ok(())
}
