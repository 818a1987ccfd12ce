//! The JSON from which the script draws a state. `assets/common.js` declares the same types.

use super::labels::{label, lines};
use serde::Serialize;
use synod::system::structure::Value;
use synod::system::{AnyStep, Local, Mark, Step, TraceStep};
use synod_testkit::run::{Moment, Run};
use synod_testkit::view::Picture;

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
}

#[derive(Serialize)]
pub struct Process<'a> {
    pub status: &'static str,
    pub picture: Option<&'a Picture>,
    pub lines: Vec<String>,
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
    pub index: usize,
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
    /// Returns the state after `at` steps.
    pub fn new(run: &'a Run, at: usize, with_choices: bool) -> Self {
        let (now, before) = (&*run.moments[at], &*run.moments[at.saturating_sub(1)]);
        let mut frame = Frame {
            step: now.step.as_ref().map(|(step, trace)| taken(before, step, trace)),
            processes: Vec::new(),
            messages: Vec::new(),
            environment: Vec::new(),
            verdicts: now.cursor.verdicts(),
            outside: now.outside.as_deref(),
            choices: with_choices.then(|| choices(now)),
        };
        for id in 0..now.pictures.len() {
            frame.processes.push((at == 0 || now.cursor.differs(&before.cursor, id)).then(|| process(now, id)));
        }
        for it in now.cursor.in_flight() {
            let (text, label, duplicate) = (cut(&it.message), label(&it.message), now.duplicates.contains(it));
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
    let mut process = Process { status: text.status, picture: moment.pictures[id].as_deref(), lines: Vec::new() };
    if !text.state.is_empty() {
        lines("state", &Value::of(&text.state), &mut process.lines);
    }
    for (name, text) in &text.details {
        lines(name, &Value::of(text), &mut process.lines);
    }
    process
}

fn taken(before: &Moment, step: &AnyStep, trace: &TraceStep) -> Taken {
    let (mut arrow, mut indications) = (None, Vec::new());
    for mark in &trace.marks {
        match mark {
            Mark::Arrival { from, sent_in, .. } => {
                arrow = trace.process.map(|to| (*from, to, sent_in.unwrap_or(trace.number)));
            }
            Mark::Loss { from, to, sent_in, .. } => arrow = Some((*from, *to, *sent_in)),
            Mark::Indication(indication) => indications.push(label(indication)),
            _ => {}
        }
    }
    let (text, label) = (cut(&before.with_roles(&trace.text)), choice(before, step).label);
    Taken { kind: trace.kind, text, process: trace.process, label, arrow, effects: trace.effects(), indications }
}

fn choices(moment: &Moment) -> Vec<Choice> {
    let (steps, enabled) = moment.choices();
    let numbered = |(index, step)| Choice { index, extra: index >= *enabled, ..choice(moment, step) };
    steps.iter().enumerate().map(numbered).collect()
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
        index: 0,
        kind: text.kind,
        text: cut(&text.sentence),
        label: label(subject),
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
