//! The recording checker for one type of actor.

use crate::retold::{Ordinal, retold};
use crate::specification::{FollowSpec, Held, Unheld, embed_specifications};
use crate::{Judge, Judgement, Verdict};
use std::sync::Arc;
use synod::event::Module;
use synod::runtime::Runnable;
use synod::runtime::record::Saving;
use synod::runtime::replay::{
    Comparison, Error, History, Merged, Record, Records, Replayed, Unmerged, history_with, merge, replay_with,
};
use synod::runtime::store::Patch;

/// With more processes, there are too many quorums to enumerate.
const PROCESSES_MAX: usize = 9;

/// The largest crash budget that a system supports.
const CRASHES_MAX: usize = u8::MAX as usize;

/// Checks recordings by replaying them with one type of actor.
///
/// Application values are treated as opaque [`Json`](crate::Json), and the number of processes comes from the
/// recording. Every other setting of the actor must match the one that was recorded.
pub struct Actor<A: Runnable> {
    algorithm: &'static str,
    make: Arc<dyn Fn(usize) -> A + Send + Sync>,
    comparison: Comparison<A::Storage>,
    /// Whether there may be more processes by now than it was made for.
    grows: bool,
    spec: Option<FollowSpec<A>>,
}

impl<A: Runnable> Actor<A> {
    /// Creates a checker. `make` creates the actor for a given number of processes.
    pub fn new(algorithm: &'static str, make: impl Fn(usize) -> A + Send + Sync + 'static) -> Self {
        Actor { algorithm, make: Arc::new(make), comparison: Saving::whole().into(), grows: false, spec: None }
    }

    /// Expects the recording to contain patches to the actor's storage instead of whole values.
    pub fn by_changes(self) -> Self
    where
        A::Storage: Patch,
    {
        Actor { comparison: Saving::changes().into(), ..self }
    }

    /// Allows for processes that joined after the actor was created. A recording does not say how many did, so a replay
    /// that differs is retried with smaller initial clusters.
    pub fn with_newcomers(self) -> Self {
        Actor { grows: true, ..self }
    }

    /// Ignores timer durations, which each application may configure differently.
    pub fn with_any_durations(self) -> Self {
        Actor { comparison: self.comparison.without_durations(), ..self }
    }

    /// Ignores indications, for actors whose output depends on the application.
    pub fn with_any_indications(self) -> Self {
        Actor { comparison: self.comparison.without_indications(), ..self }
    }

    /// Also checks the merged run of all nodes with `spec`.
    pub fn with_spec(self, spec: impl Fn(&Merged<A>) -> Result<Held, Unheld> + Send + Sync + 'static) -> Self {
        Actor { spec: Some(Arc::new(spec)), ..self }
    }

    /// Like [`with_spec`](Self::with_spec), for a specification whose values are small numbers. `make` creates the
    /// actor for numeric values, and `number` converts each request.
    pub fn with_numbered_spec<B: Module<Timer = A::Timer, Random = A::Random>>(
        self,
        make: impl Fn(usize) -> B + Send + Sync + 'static,
        number: fn(Ordinal, &A::Request) -> Result<B::Request, Unheld>,
        spec: impl Fn(&Merged<B>) -> Result<Held, Unheld> + Send + Sync + 'static,
    ) -> Self {
        self.with_spec(move |run| spec(&retold(run, &make, number)?))
    }

    fn replay(&self, record: &Record) -> Result<Replayed, Error> {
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
        embed_specifications();
        let merged = match merge(histories) {
            Ok(merged) => merged,
            Err(Unmerged::Incomplete(missing)) => return Verdict::NotJudged(missing),
            Err(impossible) => return Verdict::Impossible(impossible.to_string()),
        };
        let taken = merged.steps.len();
        let merged = merged.first(steps);
        if merged.requests.len() > PROCESSES_MAX {
            return Verdict::NotJudged(format!("the specification check supports at most {PROCESSES_MAX} processes"));
        }
        if merged.crashes > CRASHES_MAX {
            return Verdict::NotJudged(format!("the specification check supports at most {CRASHES_MAX} crashes"));
        }
        match spec(&merged) {
            Ok(Held { report, refused }) => {
                let (steps, crashes) = (merged.steps.len(), merged.crashes);
                Verdict::Judged { steps, taken, crashes, report: Box::new(report), refused }
            }
            Err(Unheld::Unknown(why)) => Verdict::NotJudged(why),
            Err(Unheld::Impossible { place, step }) => {
                Verdict::Impossible(format!("{place}: this step is not enabled in any system of these actors: {step}"))
            }
        }
    }
}

impl<A: Runnable> Judge for Actor<A> {
    fn algorithm(&self) -> &'static str {
        self.algorithm
    }

    fn judge(&self, records: &Records, steps: usize) -> Result<Judgement, Error> {
        let mut nodes = Vec::new();
        let mut histories = Vec::new();
        for record in &records.nodes {
            // What nobody asks for is not kept: a record can be longer than the memory.
            if self.spec.is_none() {
                nodes.push(self.replay(record)?);
                continue;
            }
            let (replayed, past) = history_with(record, |processes| (self.make)(processes), self.comparison)?;
            nodes.push(replayed);
            histories.push(past);
        }
        let spec = self.by_the_spec(&nodes, &histories, steps);
        Ok(Judgement { nodes, spec })
    }
}
