//! The JSON from which the script draws a state. `assets/common.js` declares the same types.

use super::labels::{label_in, lines};
use serde::Serialize;
use std::time::Duration;
use synod::system::cursor::Cursor;
use synod::system::structure::Value;
use synod::system::{AnyStep, Local, Mark, Step, TraceStep};
use synod_testkit::run::{Input, Moment, Move, Run};
use synod_testkit::view::{self, Picture};

/// The length to which the text of a step or a message is cut.
const TEXT_MAX: usize = 1_000;

/// A state, and the step that led to it.
#[derive(Serialize)]
pub struct Frame<'a> {
    pub step: Option<Taken>,
    /// `None` for a process that is as in the previous frame.
    pub processes: Vec<Option<Process<'a>>>,
    pub messages: Vec<Message>,
    pub environment: Vec<String>,
    pub verdicts: Vec<&'static str>,
    pub outside: Option<&'a str>,
    pub choices: Option<Vec<Choice>>,
    /// `None` for a stateright model.
    pub world: Option<World<'a>>,
}

/// The simulated time in microseconds, and the partitions.
#[derive(Serialize)]
pub struct World<'a> {
    now: u64,
    /// The time that passes in a second of playback.
    pace: u64,
    /// The time of the next event.
    next: Option<u64>,
    /// The departure and the arrival of each message.
    flights: Vec<[u64; 2]>,
    /// The process and the label of each timer, and when it was set and fires.
    timers: Vec<(usize, String, u64, u64)>,
    /// The side of the user's partition that each process is on.
    sides: &'a [u8],
    /// The links that any partition blocks.
    blocked: Vec<[u64; 2]>,
}

#[derive(Serialize)]
pub struct Taken {
    pub kind: &'static str,
    pub text: String,
    pub process: Option<usize>,
    pub label: String,
    /// The sender, the receiver and the sending step of the message that arrives or is lost.
    pub arrow: Option<(usize, usize, usize)>,
    pub effects: Vec<(&'static str, String)>,
    pub indications: Vec<String>,
    /// The receivers of the messages that the step sends.
    pub receivers: Vec<usize>,
}

#[derive(Serialize)]
pub struct Process<'a> {
    pub status: &'static str,
    pub picture: Option<&'a Picture>,
    pub lines: Vec<String>,
    /// The last indications, each with the number of its step.
    pub results: Vec<(usize, String)>,
}

#[derive(Serialize)]
pub struct Message {
    pub from: usize,
    pub to: usize,
    pub sent: usize,
    pub text: String,
    pub label: String,
    pub duplicate: bool,
}

#[derive(Serialize)]
pub struct Choice {
    pub index: Move,
    pub kind: &'static str,
    pub text: String,
    pub label: String,
    pub process: Option<usize>,
    pub from: Option<usize>,
    /// The indices of the copies in flight of the step's message.
    pub messages: Vec<usize>,
    /// Whether the process crashes during the step.
    pub crashes: bool,
    /// Whether the step is a fault that the system does not model.
    pub extra: bool,
}

impl<'a> Frame<'a> {
    /// Returns the states from the one after `first` steps to the last.
    pub fn since(run: &'a Run, first: usize, with_choices: bool) -> Vec<Self> {
        let end = run.path.len();
        (first..end).map(|at| Frame::new(run, at, at == first, with_choices && at + 1 == end)).collect()
    }

    fn new(run: &'a Run, at: usize, is_first: bool, with_choices: bool) -> Self {
        let (now, before) = (&*run.moments[at], &*run.moments[at.saturating_sub(1)]);
        let mut frame = Frame {
            step: now.trace().map(|trace| taken(before, now.step.as_ref().map(|(step, _)| step), trace)),
            processes: Vec::new(),
            messages: Vec::new(),
            environment: Vec::new(),
            verdicts: now.cursor.verdicts(),
            outside: now.outside.as_deref(),
            choices: with_choices.then(|| choices(now)),
            world: Some(world(now)),
        };
        for id in 0..now.pictures.len() {
            let differs = now.cursor.differs(&before.cursor, id) || now.results[id] != before.results[id];
            frame.processes.push((is_first || differs).then(|| process(now, id)));
        }
        for it in now.cursor.in_flight() {
            let (text, label, duplicate) =
                (cut(&it.message), label_in(now.cursor.system(), &it.message), now.duplicates.contains(it));
            frame.messages.push(Message { from: it.from, to: it.to, sent: it.sent_in, text, label, duplicate });
        }
        for (name, text) in now.cursor.environment().iter().filter(|(_, text)| !matches!(&**text, "" | "()")) {
            lines(name, &Value::of(text), &mut frame.environment);
        }
        frame
    }
}

fn process(moment: &Moment, id: usize) -> Process<'_> {
    let text = moment.cursor.process(id);
    let results = moment.results[id].iter().map(|(step, text)| (*step, application_label(moment, text))).collect();
    let mut process =
        Process { status: text.status, picture: moment.pictures[id].as_deref(), lines: Vec::new(), results };
    if !text.state.is_empty() {
        lines("state", &Value::of(&text.state), &mut process.lines);
    }
    for (name, text) in &text.details {
        lines(name, &Value::of(text), &mut process.lines);
    }
    process
}

fn world(moment: &Moment) -> World<'_> {
    let micros = |time: Duration| u64::try_from(time.as_micros()).unwrap_or(u64::MAX);
    let (schedule, sides) = (&moment.schedule, &moment.sides);
    let (mut timers, mut blocked) = (Vec::new(), Vec::new());
    for it in &schedule.timers {
        let label = label_in(moment.cursor.system(), &it.name);
        timers.push((it.process, label, micros(it.span.start), micros(it.span.end)));
    }
    for from in 0..sides.len() {
        blocked.extend((0..sides.len()).filter(|to| moment.is_blocked(from, *to)).map(|to| [from as u64, to as u64]));
    }
    let flights = schedule.messages.iter().map(|span| [micros(span.start), micros(span.end)]).collect();
    World {
        now: micros(schedule.now),
        pace: micros(moment.pace()),
        next: moment.scheduled().map(|(due, _)| micros(due)),
        flights,
        timers,
        sides,
        blocked,
    }
}

/// Returns the label of a request or an indication. In a playground, these are sentences.
fn application_label(moment: &Moment, text: &str) -> String {
    let system = moment.cursor.system();
    if view::playground(system).is_some() { cut(text) } else { label_in(system, text) }
}

/// Returns the sender, the receiver and the sending step of the message that arrives or is lost.
pub fn arrow(step: &TraceStep) -> Option<(usize, usize, usize)> {
    match *step.marks.first()? {
        Mark::Arrival { from, sent_in, .. } => Some((from, step.process?, sent_in.unwrap_or(step.number))),
        Mark::Loss { from, to, sent_in, .. } => Some((from, to, sent_in)),
        _ => None,
    }
}

fn taken(before: &Moment, step: Option<&AnyStep>, trace: &TraceStep) -> Taken {
    let mut indications = Vec::new();
    for mark in &trace.marks {
        if let Mark::Indication(indication) = mark {
            indications.extend(Some(application_label(before, indication)).filter(|label| !label.is_empty()));
        }
    }
    let label = step.map_or(trace.kind.to_string(), |step| choice(before, step).label);
    let (text, arrow) = (cut(&before.with_roles(&trace.text)), arrow(trace));
    let receivers = trace.sent.iter().map(|(to, _)| *to).collect();
    Taken {
        kind: trace.kind,
        text,
        process: trace.process,
        label,
        arrow,
        effects: trace.effects(),
        indications,
        receivers,
    }
}

fn choices(moment: &Moment) -> Vec<Choice> {
    let (steps, enabled) = moment.choices();
    let numbered =
        |(index, step)| Choice { index: Move::Choice(index), extra: index >= *enabled, ..choice(moment, step) };
    let mut all = Vec::from_iter(steps.iter().enumerate().map(numbered));
    let Some(playground) = view::playground(moment.cursor.system()) else { return all };
    for (kind, line) in [("request", playground.examples.first().map(|it| it.0)), ("corrupt", playground.corruption)] {
        let Some(line) = line else { continue };
        for id in (0..moment.sides.len()).filter(|id| moment.rejection(*id, line).is_none()) {
            let step = Cursor::request(id, Input::Line(line.to_string()));
            all.push(Choice { index: Move::Type(id, line.to_string()), kind, ..choice(moment, &step) });
        }
    }
    all
}

fn choice(moment: &Moment, step: &AnyStep) -> Choice {
    let text = moment.cursor.describe(step);
    let (mut from, mut messages) = (None, Vec::new());
    let (process, subject) = match &text.step {
        Step::Deliver { envelope, .. } | Step::Lie { envelope, .. } | Step::Lose(envelope) | Step::Omit(envelope) => {
            from = Some(envelope.from.into());
            for (index, it) in moment.cursor.in_flight().iter().enumerate() {
                if (it.from.into(), it.to.into(), &it.message) == (envelope.from, envelope.to, &envelope.message) {
                    messages.push(index);
                }
            }
            (Some(envelope.to), envelope.message.as_str())
        }
        Step::Act { process, local: Local::Request(it) | Local::Timeout(it) | Local::Random(_, it), .. } => {
            (Some(*process), it.as_str())
        }
        Step::Act { process, .. } | Step::Crash(process, _) | Step::Corrupt(process) => (Some(*process), text.kind),
        Step::Cut(_) | Step::Heal | Step::Stabilise | Step::Tick => (None, text.kind),
    };
    Choice {
        index: Move::Next,
        kind: text.kind,
        text: cut(&text.sentence),
        label: if text.kind == "request" {
            application_label(moment, subject)
        } else {
            label_in(moment.cursor.system(), subject)
        },
        process: process.map(usize::from),
        from,
        messages,
        crashes: step.death().is_some(),
        extra: false,
    }
}

pub fn cut(text: &str) -> String {
    text.char_indices().nth(TEXT_MAX).map_or_else(|| text.to_string(), |(end, _)| format!("{}…", &text[..end]))
}
