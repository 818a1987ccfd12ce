//! The layout of a diagram: the positions and sizes of its parts, without styling.

use super::geometry::{Point, Rect};
use super::text;

/// A diagram, ready to be drawn.
pub(super) struct Layout {
    pub(super) width: f64,
    pub(super) height: f64,
    /// The lines of the processes, from left to right.
    pub(super) columns: Vec<Column>,
    /// The band of each row, which keeps words and marks together for the eye.
    pub(super) rows: Vec<Rect>,
    pub(super) lifelines: Vec<Stretch>,
    /// Lines across all processes, where something happens to the whole system.
    pub(super) fronts: Vec<(Point, Point)>,
    pub(super) arrows: Vec<Arrow>,
    pub(super) glyphs: Vec<Glyph>,
    pub(super) labels: Vec<Label>,
    /// Areas that show a text when the reader points at them.
    pub(super) tooltips: Vec<(Rect, String)>,
    /// For a run that repeats itself: the middles of the last row and of the row to which it goes back.
    pub(super) bracket: Option<(Point, Point)>,
}

impl Layout {
    /// Returns a layout that has only its columns.
    pub(super) fn empty(width: f64, columns: Vec<Column>) -> Self {
        Layout {
            width,
            height: 0.0,
            columns,
            rows: Vec::new(),
            lifelines: Vec::new(),
            fronts: Vec::new(),
            arrows: Vec::new(),
            glyphs: Vec::new(),
            labels: Vec::new(),
            tooltips: Vec::new(),
            bracket: None,
        }
    }
}

/// The column of one process. Its marks stay within `half` of its line, and only arrows run between columns.
#[derive(Clone, Copy, Debug)]
pub(super) struct Column {
    pub(super) x: f64,
    pub(super) half: f64,
    /// The largest width of the text of a box, in letters.
    pub(super) room: usize,
}

/// A part of the line of a process, during which nothing changes about it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Stretch {
    pub(super) process: usize,
    pub(super) top: f64,
    pub(super) bottom: f64,
    pub(super) standing: Standing,
}

/// Whether a process takes part, as far as a diagram shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    Up,
    Down,
    Byzantine,
}

/// A message, drawn as an arrow.
#[derive(Clone, Debug)]
pub(super) struct Arrow {
    pub(super) from: usize,
    pub(super) to: usize,
    /// The arrow's path: two points if nothing obstructs it.
    pub(super) way: Vec<Point>,
    pub(super) fate: Fate,
    /// The content of the message, shown when the reader points at the arrow.
    pub(super) title: String,
}

/// The fate of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Delivered,
    Lost,
    InFlight,
    /// A Byzantine message, which is fabricated in the step that receives it.
    Lie,
}

/// A small sign on the line of a process, or beside it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Glyph {
    pub(super) area: Rect,
    pub(super) sign: Sign,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    Departure,
    Crash,
    Recovery,
    Loss,
    InFlight,
}

impl Sign {
    /// Returns the width of the sign, which is also its height.
    pub(super) fn size(self) -> f64 {
        match self {
            Sign::Departure => 6.0,
            Sign::Crash | Sign::Recovery => 14.0,
            Sign::Loss | Sign::InFlight => 9.0,
        }
    }
}

/// Lines of text, some of them in a box.
#[derive(Clone, Debug)]
pub(super) struct Label {
    pub(super) area: Rect,
    pub(super) lines: Vec<String>,
    pub(super) style: Style,
}

/// The subject of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// The name of a process.
    Head,
    /// The number of a step.
    Number,
    /// The action of a step.
    Sentence,
    /// An event that concerns the whole system.
    Front,
    /// An additional remark.
    Aside,
    /// A message at the head of its arrow.
    Message,
    /// A message that has not arrived.
    Undelivered,
    Request,
    Indication,
    Timer,
    Choice,
    Corruption,
}

impl Style {
    /// The space between the left edge and the text, where a box has its icon.
    pub(super) fn indent(self) -> f64 {
        match self {
            Style::Number | Style::Sentence | Style::Front | Style::Aside => 0.0,
            Style::Head | Style::Message | Style::Undelivered => 7.0,
            _ => 20.0,
        }
    }

    /// The size of a label with these lines.
    pub(super) fn size(self, lines: &[String]) -> (f64, f64) {
        let (right, edges) = match self {
            Style::Number | Style::Sentence | Style::Front | Style::Aside => (0.0, 0.0),
            _ => (7.0, 6.0),
        };
        (self.indent() + text::width(lines) + right, text::height(lines) + edges)
    }
}
