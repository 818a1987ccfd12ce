//! The JSON of a system's verdict, and of the progress of its check.

use super::page::banner;
use super::searches::{Known, properties};
use super::standing::{self, Standing};
use crate::text;
use serde::Serialize;
use synod_testkit::Case;

#[derive(Serialize)]
pub struct Status {
    verdict: Standing,
    detail: String,
    searching: bool,
    /// The cost of a check, if one can be started.
    cost: Option<String>,
    properties: Vec<Standing>,
    /// For each property whose run was searched for: its index, and the path and banner, or no path and the reason.
    runs: Vec<(usize, Vec<usize>, String)>,
}

impl Status {
    pub fn new(case: &Case, known: &Known) -> Self {
        let (report, all) = (known.report.as_deref(), properties(&case.system));
        let is_open = known.refused.is_none() && report.is_none_or(|report| report.limit.is_some());
        let runs = known.runs.iter().map(|(index, run)| match run {
            Ok(run) => (*index, run.places.clone(), banner(all[*index], run.continuation.as_deref())),
            Err(why) => (*index, Vec::new(), format!("No run to show: {why}")),
        });
        Status {
            verdict: standing::of_system(case, known),
            detail: detail(case, known),
            searching: known.search.is_some(),
            cost: is_open.then(|| cost(case)),
            properties: (0..all.len()).map(|index| standing::of_property(case, report, index)).collect(),
            runs: runs.collect(),
        }
    }
}

fn detail(case: &Case, known: &Known) -> String {
    match known {
        Known { search: Some(search), .. } => {
            let all = case.states().map_or(String::new(), |all| format!(" of {}", text::grouped(all)));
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

fn cost(case: &Case) -> String {
    match case.states() {
        Some(states) => text::counted(states, "state"),
        None if !case.endless => "an unknown number of states".to_string(),
        None => "too many states to finish: it runs until you stop it, leave this page or reach the memory limit"
            .to_string(),
    }
}
