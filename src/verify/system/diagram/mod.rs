//! Space-time diagrams: a line for each process, time downwards, a row for each step, an arrow for each message.
//!
//! A diagram is read in two columns. On the left stands each step in words; on the right, in the same row, its picture.
//! Arrows carry no text, so that none can lie across a word: the content of a message stands in the row where it
//! arrives, and in the row where it was sent.
//!
//! [`words`] and [`frame`] choose the text and measure it, [`place`] decides all positions, [`route`] leads the arrows
//! around obstacles, and [`draw`] writes the result. The [`layout`] between them is plain positions and sizes, so tests
//! can check that nothing overlaps.

mod draw;
mod frame;
mod geometry;
mod layout;
mod panel;
mod place;
mod route;
mod text;
mod words;

#[cfg(test)]
mod tests;

use super::trace::Trace;

/// Returns the space-time diagram of a run as a standalone SVG document, without scripts or external references.
pub fn svg(trace: &Trace) -> String {
    draw::svg(&layout::Layout::of(trace))
}

/// Returns a piece of HTML: the verdict of each property on the last state, a line each in `verdicts`, and beneath them
/// the diagram.
pub(super) fn with_verdicts(trace: &Trace, verdicts: &str) -> String {
    panel::html(verdicts, &svg(trace))
}
