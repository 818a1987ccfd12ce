//! Reads the TLC runs and pinned counts in `tla/FAMILY/manifest.toml`.

use serde::Deserialize;
use std::collections::BTreeMap;

/// The TLC runs of all manifests.
#[derive(Clone, Debug)]
pub struct Manifest {
    pub(super) runs: Vec<Run>,
    actions: BTreeMap<String, Vec<String>>,
}

/// The parts of a TLC run that conformance checking needs. `tla/check` reads the rest.
#[derive(Clone, Debug)]
pub struct Run {
    /// The specification, without ".tla".
    pub spec: String,
    /// The name of the run.
    pub config: String,
    /// The constants, as TLA+ expressions.
    pub constants: BTreeMap<String, String>,
    /// The number of distinct states that TLC finds, if the run has no violation.
    pub distinct: Option<u64>,
    /// The number of specification states that the actors reach with the same constants.
    pub mapped_states: Option<u64>,
}

/// The table of a specification: what its runs have in common, and each run.
#[derive(Deserialize)]
struct SpecificationTable {
    actions: Option<Vec<String>>,
    #[serde(default)]
    constants: BTreeMap<String, toml::Value>,
    #[serde(default)]
    run: BTreeMap<String, RunTable>,
}

#[derive(Deserialize)]
struct RunTable {
    #[serde(default)]
    constants: BTreeMap<String, toml::Value>,
    distinct: Option<u64>,
    mapped_states: Option<u64>,
}

impl Manifest {
    /// Reads the manifests of all families.
    ///
    /// # Panics
    ///
    /// Panics if a manifest is malformed.
    pub fn read() -> Self {
        let mut manifest = Manifest { runs: Vec::new(), actions: BTreeMap::new() };
        for (file, text) in super::files("manifest.toml") {
            let tables: BTreeMap<String, SpecificationTable> =
                toml::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
            tables.into_iter().for_each(|(spec, table)| manifest.add(&spec, table));
        }
        manifest
    }

    fn add(&mut self, spec: &str, table: SpecificationTable) {
        let in_tla = |(name, value): (&String, &toml::Value)| {
            (name.clone(), value.as_str().map_or_else(|| value.to_string(), str::to_string))
        };
        let runs = table.run.into_iter().map(|(config, run)| Run {
            spec: spec.to_string(),
            config,
            constants: table.constants.iter().chain(&run.constants).map(in_tla).collect(),
            distinct: run.distinct,
            mapped_states: run.mapped_states,
        });
        self.runs.extend(runs);
        self.actions.extend(table.actions.map(|actions| (spec.to_string(), actions)));
    }

    /// Returns the run named `config`.
    ///
    /// # Panics
    ///
    /// Panics if there is no such run.
    pub fn run(&self, config: &str) -> &Run {
        let run = self.runs.iter().find(|run| run.config == config);
        run.unwrap_or_else(|| panic!("no manifest has a run {config}"))
    }

    /// Returns the actions of `spec`.
    ///
    /// # Panics
    ///
    /// Panics if no manifest lists them.
    pub fn actions(&self, spec: &str) -> &[String] {
        self.actions.get(spec).unwrap_or_else(|| panic!("no manifest lists the actions of {spec}"))
    }

    /// Returns the runs that have a conformance instance.
    pub fn mapped(&self) -> impl Iterator<Item = &Run> {
        self.runs.iter().filter(|run| run.mapped_states.is_some())
    }
}
