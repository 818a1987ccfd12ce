//! The outcomes that the fixed seeds need not bring about. The reasons are model-labelled.

use std::collections::BTreeMap;
use synod::runtime::scenario::Report;

/// Each reason, with its outcomes.
const EXCUSED: [(&str, &[&str]); 7] = [
    (
        "The machine of the locks has no code of the application, which could be made to differ.",
        &[
            "Campaign: Diverged",
            "TryAcquire: Diverged",
            "Holder: Diverged",
            "NextHolder: Diverged",
            "List: Diverged",
            "Revoke: Diverged",
            "SetTokenFloor: Diverged",
            "Watch: Diverged",
        ],
    ),
    (
        "A gap: only a disk error in its journal stops the machine of the locks, which few seeds have.",
        &[
            "Campaign: Machine",
            "TryAcquire: Machine",
            "Holder: Machine",
            "NextHolder: Machine",
            "List: Machine",
            "Revoke: Machine",
            "SetTokenFloor: Machine",
            "Watch: Machine",
        ],
    ),
    ("The queries of a scenario can always be encoded.", &["Read: Invalid", "ReadStale: Invalid"]),
    ("A gap: it needs rings that differ for 20 s, while all nodes answer.", &["Keys: RingChanging"]),
    ("A gap: no release of the tests changes the type of its outputs.", &["ProposeWithKey: OutputLost"]),
    (
        "A gap: the call is rare, and so is a fault during it. Any change of the runtime can make the seeds miss it.",
        &[
            "AddLearner: Unavailable",
            "AddLearner: Unknown",
            "Backup: Unavailable",
            "ProposeOnce: TooLarge",
            "Revoke: Unknown",
            "Snapshot: Unavailable",
        ],
    ),
    (
        "A gap: only founders with `replace_if_wiped` have this step, and few seeds aim at their founding.",
        &["fault at FoundersConfirmed"],
    ),
];

/// Returns the outcomes that none of these runs has had, and that have no excuse.
pub fn missing(reports: &[Report]) -> Vec<String> {
    let mut counts = BTreeMap::<String, u64>::new();
    for (outcome, count) in reports.iter().flat_map(Report::outcomes) {
        *counts.entry(outcome).or_default() += count;
    }
    for excused in EXCUSED.iter().flat_map(|(_, outcomes)| *outcomes) {
        assert!(counts.remove(*excused).is_some(), "there is no outcome {excused:?}");
    }
    counts.into_iter().filter(|(_, count)| *count == 0).map(|(outcome, _)| outcome).collect()
}
