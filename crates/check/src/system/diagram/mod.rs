//! Space-time diagrams: a line for each process, a row for each step and an arrow for each message. Time runs downward.
//!
//! A diagram has two columns: each row describes a step on the left and draws it on the right. Arrows have no labels,
//! so they never cross text. A message's content appears in the rows where it is sent and delivered.
//!
//! [`words`] and [`frame`] choose and measure the text, [`place`] computes all positions, [`route`] routes the arrows
//! around obstacles, and [`draw`] writes the result. The intermediate [`layout`] is plain positions and sizes, so tests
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

pub(super) use panel::with_verdicts;
pub(super) use words::receivers;

use super::trace::Trace;

/// Returns the space-time diagram of a run as a standalone SVG document, without scripts or external references.
pub fn svg(trace: &Trace) -> String {
    svg_with_roles(trace, &[])
}

/// Like [`svg`], with lines of text under the name of each process. This is not a stable interface.
pub fn svg_with_roles(trace: &Trace, roles: &[Vec<String>]) -> String {
    draw::svg(&layout::Layout::of(trace, roles))
}
