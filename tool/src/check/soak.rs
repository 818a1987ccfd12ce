//! The brief simulation of soak systems in `synod check`. It samples runs, so it verifies nothing.

use crate::exit::Exit;
use crate::interrupt::Interrupt;
use crate::output::program;
use crate::select::Chosen;
use crate::simulate::{unchecked, words};
use crate::text::counted;
use std::time::{Duration, Instant};
use synod_testkit::Explorable;
use synod_testkit::soak::BRIEF_EVENTS;

/// The result for one soak system.
pub struct Soak {
    pub name: String,
    pub exit: Exit,
    pub verdict: String,
    pub time: Duration,
}

impl Soak {
    pub fn run(chosen: &Chosen<'_>, interrupt: &Interrupt) -> Self {
        let (started, case) = (Instant::now(), chosen.case);
        let (exit, verdict) = match case.system.simulate(1, BRIEF_EVENTS, &interrupt.flag()) {
            Err(why) => (Exit::Usage, why.to_string()),
            Ok(simulated) => match &simulated.fallen {
                Some(violation) => {
                    let sizes = case.system.resized_to().map(|values| format!(" --set {values}")).unwrap_or_default();
                    let command = format!("{} simulate {}{sizes} --seed {}", program(), chosen.name(), violation.seed);
                    let exit = if case.foresees(violation) { Exit::Fine } else { Exit::NotSo };
                    (exit, format!("{}; '{command}' shows the run", words(&simulated, case)))
                }
                None if interrupt.has_come() => (Exit::Incomplete, "the simulation was interrupted".to_string()),
                None => {
                    let (runs, finished) = (counted(simulated.runs, "run"), simulated.rests);
                    let sampled =
                        format!("sampled: no violation in {runs}, of which {finished} completed the workload");
                    (Exit::Fine, sampled + &unchecked(&simulated))
                }
            },
        };
        Soak { name: chosen.title(), exit, verdict, time: started.elapsed() }
    }
}

/// Returns the line that sums up these results.
pub fn summary(soaks: &[Soak]) -> String {
    let mut line = format!("{} sampled", counted(soaks.len() as u64, "soak system"));
    match soaks.iter().filter(|soak| soak.exit != Exit::Fine).count() {
        0 => line += &format!(": as expected ('{} simulate' samples more runs)", program()),
        failed => line += &format!(": {failed} NOT AS EXPECTED"),
    }
    line
}
