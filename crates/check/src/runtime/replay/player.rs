//! Replays one node's recording through the actor, one incarnation at a time.

use super::comparison::Comparison;
use super::difference::Difference;
use super::error::{Error, Place};
use super::files::{Life, Raw, Record};
use super::history::{History, LastBatch, Past};
use super::incarnation::{Living, RawOut, Recorded, Stop, understood, wrong};
use crate::event::Module;
use crate::runtime::Runnable;
use crate::runtime::record::Saving;
use crate::runtime::record::form::Line;
use serde_json::value::RawValue;

/// The result of replaying a node's recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replayed {
    /// The node's ID.
    pub node: usize,
    /// The number of incarnations that were checked.
    pub lives: usize,
    /// The number of incarnations that were skipped because the start of their recording was deleted.
    pub unjudged: usize,
    /// The number of steps that were checked, including starts.
    pub steps: u64,
    /// The first difference. Nothing after it was checked.
    pub difference: Option<Difference>,
}

/// Replays a node's recording through the actor that `actor` constructs for a given number of processes.
///
/// Given the recorded inputs, the actor must produce the recorded outputs, and each incarnation must start from the
/// value that the previous one made durable.
///
/// # Errors
///
/// Returns an [`Error`] if the recording cannot be read.
pub fn replay<A: Runnable>(record: &Record, actor: impl Fn(usize) -> A) -> Result<Replayed, Error> {
    replay_with(record, actor, Saving::whole())
}

/// Replays a recording like [`replay`], with a [`Comparison`] or the setting that the node was recorded
/// with.
///
/// # Errors
///
/// Returns an [`Error`] if the recording cannot be read.
pub fn replay_with<A: Runnable>(
    record: &Record,
    actor: impl Fn(usize) -> A,
    comparison: impl Into<Comparison<A::Storage>>,
) -> Result<Replayed, Error> {
    play(record, actor, comparison.into(), None)
}

/// Replays a recording like [`replay`], and also returns the node's history up to the first difference.
///
/// # Errors
///
/// Returns an [`Error`] if the recording cannot be read.
pub fn history<A: Runnable>(record: &Record, actor: impl Fn(usize) -> A) -> Result<(Replayed, History<A>), Error> {
    history_with(record, actor, Saving::whole())
}

/// Returns a node's history like [`history`], with a comparison as in [`replay_with`].
///
/// # Errors
///
/// Returns an [`Error`] if the recording cannot be read.
pub fn history_with<A: Runnable>(
    record: &Record,
    actor: impl Fn(usize) -> A,
    comparison: impl Into<Comparison<A::Storage>>,
) -> Result<(Replayed, History<A>), Error> {
    let whole = record.lives.iter().all(Life::is_whole);
    let mut history = History { node: record.node, whole, lives: Vec::new() };
    let replayed = play(record, actor, comparison.into(), Some(&mut history))?;
    Ok((replayed, history))
}

fn play<A: Runnable>(
    record: &Record,
    actor: impl Fn(usize) -> A,
    comparison: Comparison<A::Storage>,
    history: Option<&mut History<A>>,
) -> Result<Replayed, Error> {
    let mut player = Player { node: record.node, actor, comparison, steps: 0, kept: None, history };
    let mut replayed = Replayed { node: record.node, lives: 0, unjudged: 0, steps: 0, difference: None };
    for life in &record.lives {
        if !life.is_whole() {
            (replayed.unjudged, player.kept) = (replayed.unjudged + 1, None);
            continue;
        }
        replayed.lives += 1;
        match player.life(life) {
            Ok(()) => {}
            Err(Stop::Error(error)) => return Err(error),
            Err(Stop::Difference(difference)) => {
                replayed.difference = Some(*difference);
                break;
            }
        }
    }
    replayed.steps = player.steps;
    Ok(replayed)
}

struct Player<'h, A: Module, F> {
    node: usize,
    actor: F,
    comparison: Comparison<A::Storage>,
    steps: u64,
    /// The storage that the previous incarnation left.
    kept: Option<Kept<A::Storage>>,
    history: Option<&'h mut History<A>>,
}

/// The storage that an incarnation leaves to the next.
struct Kept<S> {
    incarnation: u64,
    /// The durable value after the batches that are known to be released.
    released: Option<S>,
    /// The durable value after one more batch, if that batch may have been committed.
    open: Option<Option<S>>,
}

/// The recorded data of a start.
struct Started<'r> {
    processes: usize,
    storage: Option<&'r RawValue>,
    recorded: Recorded<'r>,
}

impl<A: Runnable, F: Fn(usize) -> A> Player<'_, A, F> {
    fn life(&mut self, life: &Life) -> Result<(), Stop> {
        let mut lines = life.lines();
        let Some((place, first)) = lines.next()? else { return Ok(()) };
        let Line::Start { processes, storage, out, packed, .. } = &first else {
            return Err(wrong(&place, "invalid recording: the first event is not a start"));
        };
        let recorded = Recorded { place: &place, out: out.as_ref(), packed: *packed };
        let mut living = self.start(life, &Started { processes: *processes, storage: storage.as_deref(), recorded })?;
        while let Some((place, line)) = lines.next()? {
            if living.is_over() {
                return Err(wrong(&place, "invalid recording: event after the node stopped"));
            }
            living.goes_on();
            self.line(&mut living, &place, &line)?;
        }
        self.leave(life, living);
        Ok(())
    }

    fn start(&mut self, life: &Life, started: &Started<'_>) -> Result<Living<A>, Stop> {
        let Started { processes, storage, recorded } = *started;
        let place = recorded.place;
        if self.node >= processes {
            return Err(wrong(place, &format!("node ID {} is out of range for {processes} processes", self.node)));
        }
        let storage = storage.map(|value| understood::<A::Storage>(place, value, recorded.packed)).transpose()?;
        let last = self.last_batch(life.incarnation, place, storage.as_ref())?;
        let fresh = storage.is_none();
        let actor = || (self.actor)(processes);
        let (living, act) = Living::start(actor, self.node, processes, storage, self.comparison, recorded)?;
        self.steps += 1;
        if let Some(history) = &mut self.history {
            if let (Some(before), Some(last)) = (history.lives.last_mut(), last) {
                before.last = last;
            }
            history.lives.push(Past {
                incarnation: life.incarnation,
                place: place.clone(),
                processes,
                fresh,
                admitted: false,
                acts: act.into_iter().collect(),
                released: 0,
                last: LastBatch::Lost,
            });
        }
        Ok(living)
    }

    /// Infers the fate of the previous incarnation's last batch from the storage that the node found at its restart.
    fn last_batch(
        &mut self,
        incarnation: u64,
        place: &Place,
        storage: Option<&A::Storage>,
    ) -> Result<Option<LastBatch>, Stop> {
        let Some(kept) = self.kept.take().filter(|kept| kept.incarnation + 1 == incarnation) else { return Ok(None) };
        let as_released = kept.released.as_ref() == storage;
        let as_open = kept.open.as_ref().map(|open| open.as_ref() == storage);
        match (as_released, as_open) {
            (true, Some(true)) => Ok(Some(LastBatch::Open)),
            (true, _) => Ok(Some(LastBatch::Lost)),
            (false, Some(true)) => Ok(Some(LastBatch::Durable)),
            (false, _) => Err(Stop::Difference(Box::new(Difference {
                place: place.clone(),
                input: "the start".to_string(),
                about: "the durable value".to_string(),
                recorded: shown(storage),
                came: shown(kept.open.unwrap_or(kept.released).as_ref()),
            }))),
        }
    }

    fn line(&mut self, living: &mut Living<A>, place: &Place, line: &Raw) -> Result<(), Stop> {
        match line {
            Line::Start { .. } => return Err(wrong(place, "invalid recording: second start in one incarnation")),
            Line::Step { input, out, packed, .. } => {
                let out: Option<&RawOut> = out.as_ref();
                let act = living.step(input, Recorded { place, out, packed: *packed })?;
                self.steps += 1;
                if let Some(past) = self.past() {
                    past.acts.extend(act);
                }
            }
            Line::Admit { processes, .. } => {
                living.admit(*processes, place)?;
                if let Some(past) = self.past() {
                    past.admitted = true;
                }
            }
            Line::Commit { .. } => living.commit(),
            Line::End { .. } => living.end(),
        }
        Ok(())
    }

    /// Finishes an incarnation at the end of its recording.
    fn leave(&mut self, life: &Life, living: Living<A>) {
        let open = living.at_commit;
        if let Some(past) = self.past() {
            past.released = living.batches - u64::from(open);
            past.last = if open { LastBatch::Open } else { LastBatch::Lost };
        }
        let open = open.then_some(living.committed);
        self.kept = Some(Kept { incarnation: life.incarnation, released: living.released, open });
    }

    fn past(&mut self) -> Option<&mut Past<A>> {
        self.history.as_mut()?.lives.last_mut()
    }
}

fn shown<S: std::fmt::Debug>(storage: Option<&S>) -> String {
    storage.map_or_else(|| "nothing".to_string(), |storage| format!("{storage:?}"))
}
