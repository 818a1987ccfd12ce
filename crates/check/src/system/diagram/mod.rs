//! Space-time diagrams: a line for each process, a row for each step and an arrow for each message. Time runs downward.
//!
//! A diagram has two columns: each row describes a step on the left and draws it on the right. Arrows have no labels,
//! so they never cross text. A message's content appears in the rows where it is sent and delivered.
//!
//! [`words`] and [`frame`] choose and measure the text, [`place`] computes all positions, [`route`] routes the arrows
//! around obstacles, and [`draw`] writes the result. The intermediate [`layout`] is plain positions and sizes, so tests
//! can check that nothing overlaps.
//!
//! stateright's web UI has no room for the column of text. Its [`panel`] shows another layout of the same run, in
//! [`lanes`] of a fixed width with a short [`label`] at each arrow.

mod draw;
mod frame;
mod geometry;
mod label;
mod lanes;
mod layout;
mod panel;
mod place;
mod route;
mod text;
mod words;

#[cfg(test)]
mod tests;

pub(super) use label::{cause_label, default_label};
pub(super) use panel::panel;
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
