//! Failure detectors, checked against `tla/detector/Detector.tla`.

use super::{Entry, Mapped, numbers, numbers_by_process, step};
use std::collections::BTreeSet;
use synod::detector::{Indication, Request};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, variables};
use tla_eval::Value;

/// Maps a history without restarts.
pub fn map(n: usize, perfect: bool, history: &[Entry<Request, Indication>]) -> Mapped {
    let state = |suspected: &[BTreeSet<usize>], crashed: &BTreeSet<usize>| {
        variables([("suspected", numbers_by_process(suspected)), ("crashed", numbers(crashed.iter().copied()))])
    };
    let (mut suspected, mut crashed) = (vec![BTreeSet::new(); n], BTreeSet::new());
    let mut trace = Trace::new("Detector", state(&suspected, &crashed));
    for entry in history {
        let own = &mut suspected[entry.node];
        match entry.event {
            Observed::Indication(Indication::Suspect(other)) => _ = own.insert(other.into()),
            Observed::Indication(Indication::Restore(other)) => _ = own.remove(&other.into()),
            _ => {
                own.clear();
                crashed.insert(entry.node);
            }
        }
        step(&mut trace, entry, state(&suspected, &crashed));
    }
    Mapped::whole(trace.constant("N", number(n)).constant("Perfect", Value::Bool(perfect)))
}
