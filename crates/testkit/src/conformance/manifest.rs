//! Reads the TLC runs and pinned counts in `manifest.toml`.

use super::error::{Error, or_panic};
use super::source::{File, Source};
use serde::Deserialize;
use std::collections::BTreeMap;
use toml::Spanned;

/// The TLC runs of all manifests.
#[derive(Clone, Debug)]
pub struct Manifest {
    pub(super) runs: Vec<Run>,
    actions: BTreeMap<String, Vec<String>>,
    problems: Vec<String>,
    /// The names of the constants of each run, as they are listed.
    orders: BTreeMap<String, Vec<String>>,
}

/// The parts of a TLC run that conformance checking needs. The rest is for TLC.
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

/// A run, and the names of its constants as they are listed. TLC reads them in that order.
pub(super) struct OrderedRun {
    pub run: Run,
    pub order: Vec<String>,
}

type Constants = BTreeMap<Spanned<String>, toml::Value>;

fn listed(constants: &Constants) -> Vec<String> {
    let mut names = BTreeMap::new();
    names.extend(constants.keys().map(|name| (name.span().start, name.get_ref().clone())));
    names.into_values().collect()
}

/// The table of a specification: what its runs have in common, and each run.
#[derive(Deserialize)]
struct SpecificationTable {
    actions: Option<Vec<String>>,
    #[serde(default)]
    problem: bool,
    #[serde(default)]
    constants: Constants,
    #[serde(default)]
    run: BTreeMap<String, RunTable>,
}

#[derive(Deserialize)]
struct RunTable {
    #[serde(default)]
    constants: Constants,
    distinct: Option<u64>,
    mapped_states: Option<u64>,
}

impl Manifest {
    /// Reads the manifests in `tla/` and its subdirectories.
    ///
    /// # Panics
    ///
    /// Panics if a manifest is malformed.
    #[track_caller]
    pub fn read() -> Self {
        or_panic(Manifest::of(&Source::Default))
    }

    fn of(source: &Source) -> Result<Self, Error> {
        Manifest::parse(source.files("manifest.toml")?)
    }

    fn parse(files: Vec<File>) -> Result<Self, Error> {
        let mut manifest =
            Manifest { runs: Vec::new(), actions: BTreeMap::new(), problems: Vec::new(), orders: BTreeMap::new() };
        for File { place, text } in files {
            let tables: BTreeMap<String, SpecificationTable> = toml::from_str(&text).map_err(|error| {
                let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
                Error::new(format!("{place}:{}: {}", before.matches('\n').count() + 1, error.message()))
            })?;
            tables.into_iter().for_each(|(spec, table)| manifest.add(&spec, table));
        }
        Ok(manifest)
    }

    /// Reads the run named `config` from the manifests of `source`.
    pub(super) fn find(source: &Source, config: &str) -> Result<OrderedRun, Error> {
        // Parsing all manifests takes longer than most checks do.
        let (likely, others) = source.files("manifest.toml")?.into_iter().partition(|file| file.text.contains(config));
        for files in [likely, others] {
            let Manifest { runs, mut orders, .. } = Manifest::parse(files)?;
            if let Some(run) = runs.into_iter().find(|run| run.config == config) {
                return Ok(OrderedRun { run, order: orders.remove(config).unwrap_or_default() });
            }
        }
        Err(Error::new(format!("no manifest has a run {config} in {}", source.place())))
    }

    fn add(&mut self, spec: &str, table: SpecificationTable) {
        let in_tla = |(name, value): (&Spanned<String>, &toml::Value)| {
            let text = match value {
                toml::Value::String(text) => text.clone(),
                toml::Value::Boolean(value) => value.to_string().to_uppercase(),
                value => value.to_string(),
            };
            (name.get_ref().clone(), text)
        };
        for (config, run) in &table.run {
            let mut order = listed(&table.constants);
            order
                .extend(listed(&run.constants).into_iter().filter(|name| !table.constants.contains_key(name.as_str())));
            self.orders.entry(config.clone()).or_insert(order);
        }
        let runs = table.run.into_iter().map(|(config, run)| Run {
            spec: spec.to_string(),
            config,
            constants: table.constants.iter().chain(&run.constants).map(in_tla).collect(),
            distinct: run.distinct,
            mapped_states: run.mapped_states,
        });
        self.runs.extend(runs);
        self.problems.extend(table.problem.then(|| spec.to_string()));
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

    /// Returns `true` if `spec` has `problem = true`: it describes only what applications may observe.
    pub fn is_problem(&self, spec: &str) -> bool {
        self.problems.iter().any(|problem| problem == spec)
    }

    /// Returns the runs that have a conformance instance.
    pub fn mapped(&self) -> impl Iterator<Item = &Run> {
        self.runs.iter().filter(|run| run.mapped_states.is_some())
    }
}
