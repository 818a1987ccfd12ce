//! The JSON of a system's verdict, and of the progress of its check.

use super::page::banner;
use super::searches::{Known, properties};
use super::standing::{self, Standing};
use crate::text;
use serde::Serialize;
use synod::system::Kind;
use synod_testkit::Case;
use synod_testkit::run::Move;

#[derive(Serialize)]
pub struct Status {
    verdict: Standing,
    detail: String,
    searching: bool,
    /// Whether the page must start the search, because the site cannot do so in the background.
    pub is_due: bool,
    /// The number of states that the last search found.
    states: Option<u64>,
    /// The cost of a check, if one can be started.
    cost: Option<String>,
    properties: Vec<Standing>,
    /// For each property whose run was searched for: its index, and the path and banner, or no path and the reason.
    runs: Vec<(usize, Vec<Move>, String)>,
}

impl Status {
    pub fn new(case: &Case, known: &Known) -> Self {
        let (report, all) = (known.report.as_deref(), properties(&case.system));
        let standings = (0..all.len()).map(|index| standing::of_property(case, report, index)).collect();
        Self::assemble(Some(case), &all, known, standing::of_system(case, known), standings)
    }

    /// Returns the status of a stateright model, which has no expected verdict.
    pub fn of_model(all: &[(&str, Kind)], known: &Known) -> Self {
        let report = known.report.as_deref();
        let standings = report.iter().flat_map(|report| &report.properties).map(standing::found).collect();
        Self::assemble(None, all, known, standing::of_model(report), standings)
    }

    fn assemble(
        case: Option<&Case>,
        all: &[(&str, Kind)],
        known: &Known,
        verdict: Standing,
        properties: Vec<Standing>,
    ) -> Self {
        let is_open = known.refused.is_none() && known.report.as_ref().is_none_or(|report| report.limit.is_some());
        let runs = known.runs.iter().map(|(index, run)| match run {
            Ok(run) => (*index, run.places.clone(), banner(all[*index], run.continuation.as_deref())),
            Err(why) => (*index, Vec::new(), format!("No run to show: {why}")),
        });
        Status {
            verdict,
            detail: detail(case, known),
            searching: known.search.is_some(),
            is_due: false,
            states: known.report.as_ref().map(|report| report.unique),
            cost: is_open.then(|| cost(case)),
            properties,
            runs: runs.collect(),
        }
    }
}

fn detail(case: Option<&Case>, known: &Known) -> String {
    match known {
        Known { search: Some(search), .. } => {
            let all = case.and_then(Case::states).map_or(String::new(), |all| format!(" of {}", text::grouped(all)));
            let (states, depth) = (text::grouped(search.progress.states()), text::steps(search.progress.depth()));
            format!("checking: {states}{all} states, {depth} deep")
        }
        Known { refused: Some(why), .. } => format!("this system cannot be checked: {why}"),
        Known { report: Some(report), .. } => {
            format!("{} checked in {:.2} s", text::counted(report.unique, "state"), report.time.as_secs_f64())
        }
        _ => String::new(),
    }
}

fn cost(case: Option<&Case>) -> String {
    match case.and_then(Case::states) {
        Some(states) => text::counted(states, "state"),
        None if case.is_none_or(|case| !case.endless) => "an unknown number of states".to_string(),
        None => "too many states to finish: it runs until you stop it, leave this page or reach the memory limit"
            .to_string(),
    }
}
