//! The layout of the diagram in stateright's web UI: a lane for each process, and a short label at each arrowhead.
//!
//! The width depends only on the number of processes, so no step can push a process off the screen. A label may be
//! wider than its lane, because no other label stands at the same height. Arrows are straight and pass behind labels.

use super::frame::{process_of, processes};
use super::geometry::{Point, Rect, point};
use super::label::{Labels, cause_label};
use super::layout::{Arrow, Column, Fate, Glyph, Label, Layout, Sign, Standing, Stretch, Style};
use super::{text, words};
use crate::system::{InFlight, Mark, Trace, TraceStep};

/// The width that the UI's right column has for a diagram on a screen of 1440 pixels.
pub(super) const WIDTH: f64 = 800.0;
/// The room for the step numbers.
const GUTTER: f64 = 36.0;
/// The minimum width of a lane. A diagram with more lanes than fit is wider, and the browser scales it down.
const LANE_MIN: f64 = 48.0;
/// The maximum length of a line of a label, in characters.
const LINE_MAX: usize = 56;
/// The maximum number of lines of a label.
const LINES_MAX: usize = 2;
/// The space between two marks.
const GAP: f64 = 3.0;
/// The height in which an arrow ends, or a glyph stands.
const BAND: f64 = 14.0;
/// The distance from its receiver's line at which an undelivered message ends.
const BESIDE: f64 = 16.0;
/// The width of the loop of a message that a process sends to itself.
const LOOP: f64 = 34.0;

/// Returns the names and roles of the processes. They are a layout of their own, which stays in place above the steps.
pub(super) fn heads(trace: &Trace, roles: &[Vec<String>]) -> Layout {
    let mut layout = empty_lanes(trace);
    for (process, column) in layout.columns.iter().enumerate() {
        let mut lines = vec![format!("p{process}")];
        for role in roles.get(process).into_iter().flatten() {
            lines.extend(text::clipped(role, column.room, LINES_MAX));
        }
        let (width, height) = Style::Head.size(&lines);
        let area = Rect { left: column.x - width / 2.0, top: GAP, width, height };
        layout.height = layout.height.max(area.bottom() + GAP);
        layout.labels.push(Label { area, lines, style: Style::Head });
    }
    layout
}

/// Returns the steps of a run, a row for each.
pub(super) fn steps(trace: &Trace, labels: Labels<'_>) -> Layout {
    let layout = empty_lanes(trace);
    let standing = vec![(Standing::Up, 0.0); layout.columns.len()];
    let mut lanes = Lanes { labels, layout, standing, undelivered: undelivered(trace), departures: Vec::new(), y: GAP };
    for process in 0..lanes.standing.len() {
        if sends_at_start(trace, process) {
            lanes.depart(0, process);
        }
    }
    for step in &trace.steps {
        lanes.step(step);
    }
    lanes.layout.height = lanes.y + BAND;
    for process in 0..lanes.standing.len() {
        lanes.change_standing(process, Standing::Up, lanes.layout.height);
    }
    lanes.layout
}

fn empty_lanes(trace: &Trace) -> Layout {
    let count = processes(trace);
    let width = WIDTH.max(GUTTER + LANE_MIN * count as f64);
    let lane = (width - GUTTER) / count as f64;
    let room = ((lane - GAP - Style::Head.size(&[]).0) / text::CELL) as usize;
    let column = |process: usize| Column { x: GUTTER + lane * (process as f64 + 0.5), half: lane / 2.0, room };
    Layout::empty(width, (0..count).map(column).collect())
}

/// Returns the message that arrives or is lost in a step, unless a Byzantine process has made it up.
fn ended(step: &TraceStep) -> Option<InFlight> {
    let (sent_in, from, to, message) = match step.marks.first()? {
        Mark::Arrival { from, sent_in, message } => ((*sent_in)?, *from, process_of(step), message),
        Mark::Loss { from, to, sent_in, message } => (*sent_in, *from, *to, message),
        _ => return None,
    };
    Some(InFlight { sent_in, from, to, message: message.clone() })
}

/// Splits the text of a choice, `KEY: VALUE`. Both may contain a colon, so the sentence of the step decides.
fn key_and_value<'a>(step: &TraceStep, text: &'a str) -> Option<(&'a str, &'a str)> {
    let mut splits = text.match_indices(": ").map(|(index, colon)| (&text[..index], &text[index + colon.len()..]));
    splits.find(|(key, value)| step.text.contains(&format!("chooses {value} for {key}")))
}

fn sends_at_start(trace: &Trace, process: usize) -> bool {
    let is_from_start = |message: &InFlight| message.sent_in == 0 && message.from == process;
    trace.in_flight.iter().any(is_from_start) || trace.steps.iter().filter_map(ended).any(|it| is_from_start(&it))
}

/// Returns the messages that have neither arrived nor been lost.
///
/// These differ from the messages in flight: a network may keep a message that it has delivered, and a system drops
/// the messages to a process that will never receive them.
fn undelivered(trace: &Trace) -> Vec<InFlight> {
    let ended = Vec::from_iter(trace.steps.iter().filter_map(ended));
    let from_start = trace.in_flight.iter().filter(|message| message.sent_in == 0 && !ended.contains(message));
    let mut messages = Vec::from_iter(from_start.cloned());
    for step in &trace.steps {
        for (to, message) in &step.sent {
            messages.push(InFlight { sent_in: step.number, from: process_of(step), to: *to, message: message.clone() });
        }
    }
    for message in &ended {
        if let Some(index) = messages.iter().position(|other| other == message) {
            messages.remove(index);
        }
    }
    // A faulty actor can address a process that does not exist, and so has no lane.
    let count = processes(trace);
    messages.retain(|message| message.to < count);
    messages
}

/// Fills a layout from top to bottom.
struct Lanes<'a> {
    labels: Labels<'a>,
    layout: Layout,
    /// The status of each process, and the height at which that status began.
    standing: Vec<(Standing, f64)>,
    undelivered: Vec<InFlight>,
    /// The step, the process and the height at which messages leave.
    departures: Vec<(usize, usize, f64)>,
    /// The top of the next mark.
    y: f64,
}

impl Lanes<'_> {
    fn step(&mut self, step: &TraceStep) {
        let top = self.y;
        self.y += GAP;
        let lines = vec![step.number.to_string()];
        let (width, height) = Style::Number.size(&lines);
        let area = Rect { left: (GUTTER - 2.0 * GAP - width).max(0.0), top: self.y, width, height };
        self.layout.labels.push(Label { area, lines, style: Style::Number });
        // A crashed process sends nothing: its messages leave above the cross.
        let crash = step.marks.iter().position(|mark| *mark == Mark::Crash);
        let (alive, dead) = step.marks.split_at(crash.unwrap_or(step.marks.len()));
        alive.iter().for_each(|mark| self.mark(step, mark));
        if !step.sent.is_empty() {
            self.depart(step.number, process_of(step));
        }
        dead.iter().for_each(|mark| self.mark(step, mark));
        self.y = self.y.max(area.bottom() + GAP);
        self.layout.rows.push(Rect { left: 0.0, top, width: self.layout.width, height: self.y - top });
    }

    fn mark(&mut self, step: &TraceStep, mark: &Mark) {
        let process = process_of(step);
        let x = self.layout.columns[process].x;
        match mark {
            Mark::Arrival { from, sent_in, message } => {
                let end = point(x, self.band());
                let (start, fate) = match sent_in {
                    Some(sent_in) => (self.departure(*sent_in, *from), Fate::Delivered),
                    None => (point(self.layout.columns[*from].x, end.y), Fate::Lie),
                };
                self.arrow((*from, start), (process, end), fate, message);
                self.label(x, Style::Message, &cause_label(self.labels, message), &step.text);
            }
            Mark::Loss { from, to, sent_in, message } => {
                let end = point(self.beside(*to, *from), self.band());
                self.glyph(Sign::Loss, end);
                self.arrow((*from, self.departure(*sent_in, *from)), (*to, end), Fate::Lost, message);
                let label = format!("lost: {}", cause_label(self.labels, message));
                self.label(end.x, Style::Undelivered, &label, &step.text);
            }
            Mark::Request(_) | Mark::Indication(_) | Mark::Local(_) => self.event(step, mark),
            Mark::Crash => self.status(step, Sign::Crash, Standing::Down),
            Mark::Recovery => self.status(step, Sign::Recovery, Standing::Up),
            Mark::Global(text) => {
                let area = self.label((GUTTER + self.layout.width) / 2.0, Style::Message, text, &step.text);
                let y = area.centre().y;
                self.layout.fronts.push((point(GUTTER, y), point(self.layout.width, y)));
            }
        }
    }

    /// Places a request, an indication, a timeout, a choice or a corruption.
    fn event(&mut self, step: &TraceStep, mark: &Mark) {
        let Some((style, text)) = words::boxed(step, mark) else { return };
        let label = match style {
            Style::Indication => (self.labels)(text),
            // An actor with a single timer has no name for it.
            Style::Timer if text == "()" => "timeout".to_string(),
            Style::Request | Style::Timer => cause_label(self.labels, text),
            Style::Choice => match key_and_value(step, text) {
                Some((key, value)) => format!("{key}: {}", cause_label(self.labels, value)),
                None => text.to_string(),
            },
            _ => text.to_string(),
        };
        if label.is_empty() {
            return;
        }
        let process = process_of(step);
        let tooltip = if style == Style::Indication { text } else { &step.text };
        let area = self.label(self.layout.columns[process].x, style, &label, tooltip);
        if style == Style::Corruption {
            self.change_standing(process, Standing::Byzantine, area.bottom());
        }
    }

    /// Places a crash or a recovery.
    fn status(&mut self, step: &TraceStep, sign: Sign, standing: Standing) {
        let process = process_of(step);
        let at = point(self.layout.columns[process].x, self.band());
        let area = self.glyph(sign, at);
        self.layout.tooltips.push((area, step.text.clone()));
        self.change_standing(process, standing, at.y);
        self.y += GAP;
    }

    fn change_standing(&mut self, process: usize, next: Standing, y: f64) {
        let (standing, top) = std::mem::replace(&mut self.standing[process], (next, y));
        self.layout.lifelines.push(Stretch { process, top, bottom: y, standing });
    }

    /// Places the dot from which the messages of a step leave. Undelivered messages end in the same row, so that the
    /// latest step is always at the bottom.
    fn depart(&mut self, number: usize, process: usize) {
        let start = point(self.layout.columns[process].x, self.y + GAP);
        self.y = self.glyph(Sign::Departure, start).bottom();
        self.departures.push((number, process, start.y));
        let sent = self.undelivered.iter().filter(|it| it.sent_in == number && it.from == process);
        for (label, messages) in words::grouped(sent.map(|it| (cause_label(self.labels, &it.message), it.clone()))) {
            let y = self.band();
            let mut ends = Vec::new();
            for InFlight { to, message, .. } in &messages {
                let end = point(self.beside(*to, process), y);
                if !ends.contains(&end.x) {
                    ends.push(end.x);
                    self.glyph(Sign::InFlight, end);
                    self.arrow((process, start), (*to, end), Fate::InFlight, message);
                }
            }
            let tooltip = messages.iter().map(|it| format!("p{process} → p{}  {}", it.to, it.message));
            let middle = ends.iter().sum::<f64>() / ends.len() as f64;
            self.label(middle, Style::Undelivered, &label, &Vec::from_iter(tooltip).join("; "));
        }
    }

    /// Returns the point from which a message leaves. A step that a hand-built trace lacks counts as the start.
    fn departure(&self, number: usize, process: usize) -> Point {
        let found = self.departures.iter().rfind(|(step, sender, _)| (*step, *sender) == (number, process));
        point(self.layout.columns[process].x, found.map_or(0.0, |(_, _, y)| *y))
    }

    /// Reserves a band, and returns its vertical center.
    fn band(&mut self) -> f64 {
        self.y += BAND;
        self.y - BAND / 2.0
    }

    /// Returns a position beside the line of a receiver, on the side of the sender.
    fn beside(&self, receiver: usize, sender: usize) -> f64 {
        self.layout.columns[receiver].x + if sender < receiver { -BESIDE } else { BESIDE }
    }

    fn glyph(&mut self, sign: Sign, at: Point) -> Rect {
        let area = Rect::centred(at, sign.size(), sign.size());
        self.layout.glyphs.push(Glyph { area, sign });
        area
    }

    fn arrow(&mut self, (from, start): (usize, Point), (to, end): (usize, Point), fate: Fate, message: &str) {
        let mut way = vec![start];
        // A straight arrow from a process to itself would be hidden by its own line.
        if from == to {
            let x = start.x + LOOP.min(self.layout.columns[from].half);
            way.extend([point(x, start.y), point(x, end.y)]);
        }
        way.push(end);
        self.layout.arrows.push(Arrow { from, to, way, fate, title: format!("p{from} → p{to}  {message}") });
    }

    /// Places a label below all others, centered on `x` as far as the edges of the diagram allow.
    fn label(&mut self, x: f64, style: Style, label: &str, tooltip: &str) -> Rect {
        let lines = text::clipped(label, LINE_MAX, LINES_MAX);
        let (width, height) = style.size(&lines);
        let left = (x - width / 2.0).min(self.layout.width - GAP - width).max(GUTTER);
        let area = Rect { left, top: self.y, width, height };
        self.layout.labels.push(Label { area, lines, style });
        self.layout.tooltips.push((area, tooltip.to_string()));
        self.y += height + GAP;
        area
    }
}
