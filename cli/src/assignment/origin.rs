//! Where an assignment's crate gets Synod from.

use serde::Deserialize;
use std::collections::BTreeMap;
use std::env;
use std::path::PathBuf;
use synod_tool::{Refusal, complete};

#[derive(Debug, PartialEq, Eq)]
pub enum Origin {
    Checkout(PathBuf),
    Git {
        url: String,
        revision: Option<String>,
    },
    /// The release that has this program's version.
    Registry,
}

/// `.crates.toml`, which `cargo install` keeps beside the directory of its programs.
#[derive(Deserialize)]
struct Installed {
    /// The programs of each package, which is written as `NAME VERSION (SOURCE)`.
    v1: BTreeMap<String, Vec<String>>,
}

impl Origin {
    /// Returns the user's checkout, or else the source from which this program was installed.
    pub fn of_this_program() -> Result<Self, Refusal> {
        // Cargo marks the copies in its cache, which it may delete at any time.
        if let Some(checkout) = complete::project().filter(|checkout| !checkout.join(".cargo-ok").exists()) {
            return Ok(Origin::Checkout(checkout));
        }
        let record = env::current_exe().ok().and_then(|program| Some(program.parent()?.parent()?.join(".crates.toml")));
        let Some(record) = record.filter(|record| record.exists()) else { return Ok(Origin::Registry) };
        Origin::recorded(&super::read(&record)?).map_err(|error| {
            Refusal(format!("cannot read {record:?}: {}; name a repository with --git", error.message()))
        })
    }

    fn recorded(record: &str) -> Result<Self, toml::de::Error> {
        let installed: Installed = toml::from_str(record)?;
        let start = concat!(env!("CARGO_PKG_NAME"), " ", env!("CARGO_PKG_VERSION"), " (git+");
        let source = installed.v1.keys().find_map(|package| package.strip_prefix(start)?.strip_suffix(')'));
        let Some((url, revision)) = source.and_then(|source| source.rsplit_once('#')) else {
            return Ok(Origin::Registry);
        };
        // The query names a branch or a tag, which may have moved since.
        let url = url.split('?').next().unwrap_or(url);
        Ok(Origin::Git { url: url.to_string(), revision: Some(revision.to_string()) })
    }

    /// Returns the keys with which a manifest depends on the package in this directory of the repository.
    pub fn dependency(&self, package: &str) -> Result<String, Refusal> {
        // A JSON string is a TOML string too.
        let quoted = |text: &str| serde_json::Value::from(text);
        Ok(match self {
            Origin::Checkout(checkout) => {
                let path = checkout.join(package);
                let refusal = || Refusal(format!("cannot depend on {checkout:?}: the path is not UTF-8"));
                format!("path = {}", quoted(path.to_str().ok_or_else(refusal)?))
            }
            Origin::Git { url, revision: None } => format!("git = {}", quoted(url)),
            Origin::Git { url, revision: Some(revision) } => {
                format!("git = {}, rev = {}", quoted(url), quoted(revision))
            }
            Origin::Registry => concat!("version = \"=", env!("CARGO_PKG_VERSION"), "\"").to_string(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION: &str = env!("CARGO_PKG_VERSION");

    fn dependency(source: &str) -> String {
        let other = format!("\"other {VERSION} (git+https://example.org/other#99)\" = [\"other\"]");
        let record = format!("[v1]\n{other}\n\"synod-cli {VERSION} ({source})\" = [\"synod\"]\n");
        Origin::recorded(&record).unwrap().dependency("tool").unwrap()
    }

    #[test]
    fn a_tool_from_a_repository_names_its_commit() {
        let expected = r#"git = "https://example.org/synod", rev = "12ab""#;
        assert_eq!(dependency("git+https://example.org/synod#12ab"), expected);
        assert_eq!(dependency("git+https://example.org/synod?branch=main#12ab"), expected);
    }

    #[test]
    fn a_tool_from_a_registry_names_its_version() {
        assert_eq!(dependency("registry+https://example.org/index"), format!("version = \"={VERSION}\""));
    }
}
