//! The recording checker for one type of actor.

use super::limit::{within_a_system, within_requests};
use super::oracle::{self, Oracle};
use super::rerun::{Ordinal, rerun};
use super::specification::{FollowSpec, SpecError, SpecResult, follow_on_either_network};
use super::{Checker, Outcome, ReplayError, Report, Verdict};
use crate::conformance::Conformance;
use std::path::Path;
use std::sync::Arc;
use synod::event::Module;
use synod::patch::Patch;
use synod::runtime::Runnable;
use synod::runtime::record::Saving;
use synod::runtime::replay::{
    Comparison, Error, History, Merged, Record, Records, Replayed, Unmerged, history_with, merge, replay_with,
};
use synod::system::System;

/// With more processes, there are too many quorums to enumerate.
const PROCESSES_MAX: usize = 9;

/// Checks recordings by replaying them with one type of actor.
///
/// The number of processes comes from the recording. Every other setting of the actor must match the one that was
/// recorded.
pub struct Replayer<A: Runnable> {
    algorithm: &'static str,
    make: Arc<dyn Fn(usize) -> A + Send + Sync>,
    comparison: Comparison<A::Storage>,
    /// Whether processes may have joined after the actor was created.
    grows: bool,
    spec: Option<FollowSpec<A>>,
    /// Returns how many steps at the start of a run the specification checks.
    spec_limit: fn(&Merged<A>) -> usize,
    oracles: Vec<Box<dyn Oracle<A::Request, A::Indication>>>,
}

impl<A: Runnable> Replayer<A> {
    /// Creates a checker for nodes that were recorded as `algorithm`. `make` creates the actor for a given number of
    /// processes.
    pub fn new(algorithm: &'static str, make: impl Fn(usize) -> A + Send + Sync + 'static) -> Self {
        Replayer {
            algorithm,
            make: Arc::new(make),
            comparison: Saving::whole().into(),
            grows: false,
            spec: None,
            spec_limit: |run| run.steps.len(),
            oracles: Vec::new(),
        }
    }

    /// Expects the recording to contain patches to the actor's storage instead of whole values.
    pub fn by_changes(self) -> Self
    where
        A::Storage: Patch,
    {
        Replayer { comparison: Saving::changes().into(), ..self }
    }

    /// Allows for processes that joined after the actor was created. A recording does not say how many did, so a replay
    /// that differs is retried with smaller initial clusters.
    pub fn with_newcomers(self) -> Self {
        Replayer { grows: true, ..self }
    }

    /// Ignores timer durations, which each application may configure differently.
    pub fn with_any_durations(self) -> Self {
        Replayer { comparison: self.comparison.without_durations(), ..self }
    }

    /// Ignores indications, for actors whose output depends on the application.
    pub fn with_any_indications(self) -> Self {
        Replayer { comparison: self.comparison.without_indications(), ..self }
    }

    /// Also checks the requests and indications of all nodes with `oracle`. A replayer may have several oracles.
    pub fn with_oracle(mut self, oracle: impl Oracle<A::Request, A::Indication> + 'static) -> Self {
        self.oracles.push(Box::new(oracle));
        self
    }

    /// Also checks the merged run of all nodes against a TLA+ specification.
    ///
    /// `conformance` receives a system of the actors that allows the recorded run, and adds the history and the
    /// refinement mapping, as for model checking. The specification's constants must cover the recorded values.
    ///
    /// A delivery removes its message, unless the recording delivers it again. If the specification rejects that, the
    /// run is checked on a [system](super::system_of) in which every message stays in flight. Each step then takes
    /// longer than the previous one, unless the check is [`forgetting`](Conformance::forgetting).
    ///
    /// The check ends after 65,535 requests or 255 restarts.
    pub fn with_conformance(self, conformance: impl Fn(System<A>) -> Conformance + Send + Sync + 'static) -> Self {
        let make = self.make.clone();
        self.with_spec(move |run| {
            let processes = run.requests.len();
            follow_on_either_network(System::new((0..processes).map(|_| make(processes))), &conformance, run)
        })
    }

    /// Also checks the merged run of all nodes with `spec`, which usually ends by calling [`follow`](super::follow).
    /// This is the general form of [`with_conformance`](Self::with_conformance).
    pub fn with_spec(self, spec: impl Fn(&Merged<A>) -> Result<SpecResult, SpecError> + Send + Sync + 'static) -> Self {
        Replayer { spec: Some(Arc::new(spec)), ..self }
    }

    /// Like [`with_spec`](Self::with_spec), for a specification whose values are small numbers. `make` creates the
    /// actor for numeric values, and `number` converts each request.
    ///
    /// The check ends after 255 requests, so that a `u8` can number them. For wider numbers, call
    /// [`with_spec_limit`](Self::with_spec_limit) afterwards.
    pub fn with_numbered_spec<B: Module<Timer = A::Timer, Random = A::Random>>(
        self,
        make: impl Fn(usize) -> B + Send + Sync + 'static,
        number: fn(Ordinal, &A::Request) -> Result<B::Request, SpecError>,
        spec: impl Fn(&Merged<B>) -> Result<SpecResult, SpecError> + Send + Sync + 'static,
    ) -> Self {
        let numbered = self.with_spec(move |run| spec(&rerun(run, &make, number)?));
        numbered.with_spec_limit(|run| within_requests(run, u8::MAX.into()))
    }

    /// Checks only the start of a long run against the specification, whose state may grow with every request. `limit`
    /// returns the number of steps, usually from [`within_requests`]. The report of a longer run is incomplete.
    pub fn with_spec_limit(self, limit: fn(&Merged<A>) -> usize) -> Self {
        Replayer { spec_limit: limit, ..self }
    }

    /// Erases the type of the actor, for a list of checkers.
    pub fn boxed(self) -> Box<dyn Checker> {
        Box::new(self)
    }

    /// Checks the recordings in `paths`, which are files or directories. To limit the steps that the specification
    /// checks, call [`replay`](super::replay).
    ///
    /// # Errors
    ///
    /// Fails if the recordings cannot be read, or are those of another algorithm.
    pub fn replay(&self, paths: impl IntoIterator<Item = impl AsRef<Path>>) -> Result<Report, ReplayError> {
        super::replay(self, paths, usize::MAX)
    }

    fn replay_node(&self, record: &Record) -> Result<Replayed, Error> {
        let replayed = replay_with(record, |processes| (self.make)(processes), self.comparison)?;
        if self.grows && replayed.difference.is_some() {
            for founders in 1..PROCESSES_MAX {
                let other = replay_with(record, |processes| (self.make)(processes.min(founders)), self.comparison)?;
                if other.difference.is_none() {
                    return Ok(other);
                }
            }
        }
        Ok(replayed)
    }

    fn by_the_spec(&self, nodes: &[Replayed], histories: &[History<A>], steps: usize) -> Verdict {
        if nodes.iter().any(|node| node.difference.is_some()) {
            return Verdict::NotJudged("a recording differs from the actor's behavior".to_string());
        }
        let Some(spec) = &self.spec else {
            return Verdict::NotJudged(format!("recordings of {} have no mapping to a specification", self.algorithm));
        };
        let merged = match merge(histories) {
            Ok(merged) => merged,
            Err(Unmerged::Incomplete(missing)) => return Verdict::NotJudged(missing),
            Err(impossible) => return Verdict::Impossible(impossible.to_string()),
        };
        let taken = merged.steps.len();
        let steps = steps.min(within_a_system(&merged)).min((self.spec_limit)(&merged));
        let merged = merged.first(steps);
        if merged.requests.len() > PROCESSES_MAX {
            return Verdict::NotJudged(format!("the specification check supports at most {PROCESSES_MAX} processes"));
        }
        match spec(&merged) {
            Ok(SpecResult { report, refused }) => {
                let (steps, crashes) = (merged.steps.len(), merged.crashes);
                Verdict::Judged { steps, taken, crashes, report: Box::new(report), refused }
            }
            Err(SpecError::Unknown(why)) => Verdict::NotJudged(why),
            Err(SpecError::Impossible { place, step }) => {
                Verdict::Impossible(format!("{place}: this step is not enabled in any system of these actors: {step}"))
            }
        }
    }
}

impl<A: Runnable> Checker for Replayer<A> {
    fn algorithm(&self) -> &'static str {
        self.algorithm
    }

    fn judge(&self, records: &Records, steps: usize) -> Result<Outcome, Error> {
        let mut nodes = Vec::new();
        let mut histories = Vec::new();
        for record in &records.nodes {
            // Only a specification needs the history, and a recording may not fit in memory.
            if self.spec.is_none() {
                nodes.push(self.replay_node(record)?);
                continue;
            }
            let (replayed, past) = history_with(record, |processes| (self.make)(processes), self.comparison)?;
            nodes.push(replayed);
            histories.push(past);
        }
        let spec = self.by_the_spec(&nodes, &histories, steps);
        Ok(Outcome { nodes, spec })
    }

    fn check(&self, records: &Records, steps: usize) -> Result<Report, Error> {
        let outcome = self.judge(records, steps)?;
        Ok(Report { outcome, oracles: oracle::consult(&self.oracles, records), needs_spec: self.spec.is_some() })
    }
}
