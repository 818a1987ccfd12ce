//! The TOML file beside a proof module. `docs/assurance/proofs.md` describes its keys.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::error::{Error, Result};

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Plan {
    #[serde(skip)]
    pub module: PathBuf,
    pub theorems: Vec<String>,
    pub lemmas: Vec<String>,
    pub model_values: Vec<String>,
    pub trusted: Vec<String>,
    pub opaque: Vec<String>,
    pub constant_lemmas: Vec<String>,
    pub hook: Option<String>,
    pub disabled: Vec<String>,
    pub violated: Vec<String>,
    /// For a formula, the names of the formulas that its proof may use.
    pub uses: BTreeMap<String, String>,
    pub steps: BTreeMap<String, StepLemmas>,
    pub errors: BTreeMap<String, SeededError>,
    pub instances: BTreeMap<String, Instance>,
}

/// Formulas about each step of an action, which are proved and then used for all invariants.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepLemmas {
    pub lemmas: Vec<String>,
    /// The invariants whose proofs ignore the action's quantified facts.
    #[serde(default)]
    pub replaces_action_for: Vec<String>,
}

/// An edit after which a goal must not be proved.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SeededError {
    pub old: String,
    pub new: String,
    pub goal: String,
}

/// A small instance for TLC.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Instance {
    /// TLA+ expressions.
    pub constants: BTreeMap<String, String>,
    /// The largest member of `Nat`.
    pub largest: u32,
    /// Constant formulas that TLC must find true.
    #[serde(default)]
    pub facts: Vec<String>,
}

impl Plan {
    pub fn read(module: &Path) -> Result<Self> {
        let path = module.with_extension("toml");
        let text = synod_platform::text::read(&path)
            .map_err(|e| Error::new(e.to_string()).at(|| path.display().to_string()))?;
        let plan: Self = toml::from_str(&text).map_err(|error| {
            let offset = error.span().map_or(0, |span| span.start);
            let line = text[..offset].matches('\n').count() + 1;
            Error::new(error.message()).at(|| format!("{}:{line}", path.display()))
        })?;
        let plan = Self { module: module.into(), ..plan };
        if plan.theorems.is_empty() { plan.fail("`theorems` must name at least one formula") } else { Ok(plan) }
    }

    pub fn name(&self) -> String {
        self.module.file_stem().unwrap_or_default().to_string_lossy().into()
    }

    pub fn fail<T>(&self, message: impl Into<String>) -> Result<T> {
        Err(Error::new(message).at(|| self.module.with_extension("toml").display().to_string()))
    }
}
