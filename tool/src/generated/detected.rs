//! Remembers which mutants a property or a test has detected, for `--iterate`.

use super::run::Outcome;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use synod_mutator::Mutation;

/// The detected mutants of one target, by name.
pub struct Detected {
    file: PathBuf,
    outcomes: BTreeMap<String, Outcome>,
}

impl Detected {
    /// Reads the results of earlier runs. If they are missing or damaged, every mutant runs again.
    pub fn read(directory: &Path) -> Self {
        let file = directory.join("detected.json");
        let outcomes = fs::read(&file).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default();
        Detected { file, outcomes }
    }

    /// With `tests_last`, a failed test settles nothing: a system that is new, or was not tried, may catch the mutant.
    pub fn outcome(&self, mutant: &Mutation, tests_last: bool) -> Option<&Outcome> {
        self.outcomes.get(&mutant.name).filter(|outcome| !tests_last || matches!(outcome, Outcome::Caught(_)))
    }

    /// Saves an outcome at once, so that an interrupted run can be continued. A failed write only costs time later.
    pub fn record(&mut self, mutant: &Mutation, outcome: &Outcome) {
        match outcome {
            Outcome::Caught(_) | Outcome::Tested(_) => self.outcomes.insert(mutant.name.clone(), outcome.clone()),
            Outcome::Counted(_) | Outcome::Missed | Outcome::Unmet => self.outcomes.remove(&mutant.name),
        };
        let _ = serde_json::to_vec(&self.outcomes).map(|bytes| fs::write(&self.file, bytes));
    }
}

#[cfg(test)]
mod tests {
    use super::super::run::Seen;
    use super::*;

    #[test]
    fn a_mutant_is_remembered_until_it_survives() {
        let directory = tempfile::tempdir().unwrap();
        let (read, mutant) = (|| Detected::read(directory.path()), Mutation::default());
        let seen = Seen { system: None, why: "the test a fails".to_string() };
        read().record(&mutant, &Outcome::Tested(seen.clone()));
        assert_eq!(read().outcome(&mutant, false), Some(&Outcome::Tested(seen.clone())));
        read().record(&mutant, &Outcome::Counted(seen));
        assert_eq!(read().outcome(&mutant, false), None);
        fs::write(directory.path().join("detected.json"), "{").unwrap();
        assert_eq!(read().outcome(&mutant, false), None);
    }

    #[test]
    fn with_tests_last_only_caught_mutants_are_skipped() {
        let directory = tempfile::tempdir().unwrap();
        let (mut detected, mutant) = (Detected::read(directory.path()), Mutation::default());
        let seen = Seen { system: None, why: String::new() };
        detected.record(&mutant, &Outcome::Tested(seen.clone()));
        assert_eq!(detected.outcome(&mutant, true), None);
        detected.record(&mutant, &Outcome::Caught(seen.clone()));
        assert_eq!(detected.outcome(&mutant, true), Some(&Outcome::Caught(seen)));
    }
}
