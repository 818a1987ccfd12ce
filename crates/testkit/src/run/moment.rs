//! A state of a run, and the moves from it.

use super::{HINT, Input, Move, Schedule};
use crate::view::{self, Picture};
use stateright::Model;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use synod::system::cursor::Cursor;
use synod::system::structure::Value;
use synod::system::{AnyStep, InFlight, Mark, Step, TraceStep};

/// The number of indications that are kept for each process.
const RESULTS_MAX: usize = 6;

pub(super) const NO_RUN: &str = "This system has no run with these steps.";

/// A state of a run.
pub struct Moment {
    pub cursor: Cursor,
    /// The step of the system that led here.
    pub step: Option<(AnyStep, TraceStep)>,
    /// The user's partition, if that led here instead.
    partition: Option<TraceStep>,
    pub(super) cause: Move,
    /// The picture of each process when it was last up.
    pub pictures: Vec<Option<Arc<Picture>>>,
    /// The last indications of each process, each with the number of its step.
    pub results: Vec<Arc<Vec<(usize, String)>>>,
    /// The messages in flight that were already delivered.
    pub duplicates: Vec<InFlight>,
    /// The side of the user's partition that each process is on. It only restricts deliveries, so the run remains one
    /// of the system.
    pub sides: Vec<u8>,
    pub schedule: Schedule,
    /// Why a check of the system does not cover the run up to here.
    pub outside: Option<String>,
    choices: OnceLock<(Vec<AnyStep>, usize)>,
    pub(super) scheduled: OnceLock<Option<(Duration, usize)>>,
}

impl Moment {
    pub(super) fn first(cursor: Cursor) -> Self {
        let count = cursor.system().process_count();
        let pictures = (0..count).map(|id| view::draw(&cursor, id).map(Arc::new)).collect();
        let (results, sides, schedule) = (vec![Arc::default(); count], vec![0; count], Schedule::new(&cursor));
        let cause = Move::Choice(0);
        let (step, partition, duplicates, outside, choices, scheduled) = Default::default();
        Moment {
            cursor,
            step,
            partition,
            cause,
            pictures,
            results,
            duplicates,
            sides,
            schedule,
            outside,
            choices,
            scheduled,
        }
    }

    /// Returns the steps that can follow, and how many of them the system enables. The rest are faults that it does
    /// not model.
    pub fn choices(&self) -> &(Vec<AnyStep>, usize) {
        self.choices.get_or_init(|| {
            let mut steps = Vec::new();
            self.cursor.system().actions(&self.cursor.state(), &mut steps);
            let enabled = steps.len();
            steps.extend(self.cursor.extra_faults(&steps));
            (steps, enabled)
        })
    }

    /// Returns the description of what led here.
    pub fn trace(&self) -> Option<&TraceStep> {
        self.step.as_ref().map(|(_, trace)| trace).or(self.partition.as_ref())
    }

    /// Returns `true` if a partition of the system or of the user blocks this link.
    pub fn is_blocked(&self, from: usize, to: usize) -> bool {
        self.sides.get(from) != self.sides.get(to) || self.cursor.is_severed(from, to)
    }

    /// Adds their roles to the process of a step's sentence, or to its sender and receiver.
    pub fn with_roles(&self, sentence: &str) -> String {
        let id = |word: &str| word.strip_prefix('p')?.parse::<usize>().ok();
        let mut words = Vec::from_iter(sentence.split(' ').map(str::to_string));
        let Some(first) = words.iter().position(|word| id(word).is_some()) else { return sentence.to_string() };
        let is_message = words.get(first + 1).is_some_and(|word| word == "→");
        for word in words.iter_mut().skip(first).take(if is_message { 3 } else { 1 }) {
            if let Some(role) = id(word).and_then(|id| self.role(id)) {
                *word = format!("{word} ({role})");
            }
        }
        words.join(" ")
    }

    pub(super) fn role(&self, id: usize) -> Option<&str> {
        Some(self.pictures.get(id)?.as_ref()?.role()).filter(|role| !role.is_empty())
    }

    /// Returns the state after a move, or the reason why the move is impossible.
    pub(super) fn after(&self, next: &Move) -> Result<Moment, String> {
        match next {
            Move::Choice(index) => self.choose(*index),
            Move::Next => self.choose(self.scheduled().ok_or("No event is scheduled.")?.1),
            Move::Type(id, line) => self.submit(*id, line),
            Move::Partition(sides) => Ok(self.partition(sides)),
        }
    }

    fn choose(&self, index: usize) -> Result<Moment, String> {
        let (choices, enabled) = self.choices();
        let choice = choices.get(index).ok_or(NO_RUN)?;
        // A step out of turn takes no time.
        let now = self.scheduled().filter(|(_, next)| *next == index).map_or(self.schedule.now, |(due, _)| due);
        Ok(self.take(choice, now, index < *enabled))
    }

    /// Returns the reason why a process does not accept a typed line, if there is one.
    pub fn rejection(&self, id: usize, line: &str) -> Option<String> {
        if id >= self.sides.len() || view::playground(self.cursor.system()).is_none() {
            return Some(NO_RUN.to_string());
        }
        if !self.cursor.is_up(id) {
            return Some(format!("p{id} is down. Restart it, or choose another process."));
        }
        let marks = self.cursor.preview(&Cursor::request(id, Input::Line(line.to_string())));
        let Mark::Indication(text) = marks.last()? else { return None };
        text.strip_prefix(HINT).map(str::to_string)
    }

    fn submit(&self, id: usize, line: &str) -> Result<Moment, String> {
        let step = Cursor::request(id, Input::Line(line.to_string()));
        self.rejection(id, line).map_or_else(|| Ok(self.take(&step, self.schedule.now, true)), Err)
    }

    fn partition(&self, sides: &[u8]) -> Moment {
        let mut next = Moment { sides: sides.to_vec(), ..self.unchanged() };
        next.sides.resize(self.sides.len(), 0);
        let mut groups = Vec::new();
        for side in 1..=9 {
            let members = (0..next.sides.len()).filter(|id| next.sides[*id] == side);
            groups.push(Vec::from_iter(members.map(|id| format!("p{id}"))).join(", "));
        }
        groups.retain(|group| !group.is_empty());
        let (kind, text) = match groups.is_empty() {
            true => ("heal", "the network heals".to_string()),
            false => ("cut", format!("a partition isolates {{{}}}", groups.join("} and {"))),
        };
        let (number, marks) = (next.cursor.skip(), vec![Mark::Global(text.clone())]);
        Moment { partition: Some(TraceStep { number, process: None, kind, text, sent: Vec::new(), marks }), ..next }
    }

    fn take(&self, choice: &AnyStep, now: Duration, is_modeled: bool) -> Moment {
        let mut next = self.unchanged();
        next.set_time(choice, now);
        let before = next.cursor.clone();
        let step = next.cursor.take(choice);
        next.schedule.follow(&before, choice, &step, &next.cursor);
        if let Some(id) = step.process {
            let picture = next.cursor.differs(&self.cursor, id).then(|| view::draw(&next.cursor, id)).flatten();
            next.pictures[id] = picture.map(Arc::new).or(next.pictures[id].take());
            next.record_results(id, &step);
        }
        if let Some(Mark::Arrival { from, message, .. }) =
            step.marks.first().filter(|_| before.leaves_duplicate(choice))
        {
            let is_it = |it: &&InFlight| (it.from, Some(it.to), &it.message) == (*from, step.process, message);
            next.duplicates.extend(before.in_flight().iter().find(is_it).cloned());
        }
        next.duplicates.retain(|message| next.cursor.in_flight().contains(message));
        let outside = match next.outside {
            None if !is_modeled => Some(format!("step {} is a fault that this system does not model", step.number)),
            None if !next.cursor.is_within_constraints() => {
                Some(format!("step {} exceeds a state constraint", step.number))
            }
            earlier => earlier,
        };
        Moment { step: Some((choice.clone(), step)), outside, ..next }
    }

    fn set_time(&mut self, step: &AnyStep, now: Duration) {
        self.schedule.now = now;
        if !view::playground(self.cursor.system()).is_some_and(|playground| playground.has_clocks) {
            return;
        }
        let id = match self.cursor.describe(step).step {
            Step::Deliver { envelope, .. } => envelope.to.into(),
            Step::Act { process, .. } => process.into(),
            _ => return,
        };
        if self.cursor.is_up(id) {
            self.cursor.take_silently(&Cursor::request(id, Input::Time(now)));
        }
    }

    fn record_results(&mut self, id: usize, step: &TraceStep) {
        for mark in &step.marks {
            if let Mark::Indication(text) = mark
                && view::label(self.cursor.system(), &Value::of(text)).is_none_or(|label| !label.is_empty())
            {
                let results = Arc::make_mut(&mut self.results[id]);
                results.push((step.number, text.clone()));
                results.drain(..results.len().saturating_sub(RESULTS_MAX));
            }
        }
    }

    fn unchanged(&self) -> Moment {
        Moment {
            cursor: self.cursor.clone(),
            step: None,
            partition: None,
            cause: self.cause.clone(),
            pictures: self.pictures.clone(),
            results: self.results.clone(),
            duplicates: self.duplicates.clone(),
            sides: self.sides.clone(),
            schedule: self.schedule.clone(),
            outside: self.outside.clone(),
            choices: OnceLock::new(),
            scheduled: OnceLock::new(),
        }
    }
}
