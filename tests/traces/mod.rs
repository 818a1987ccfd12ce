//! Traces: what their steps show, their export in the Informal Trace Format, and failures that have none.

mod effects;
mod export;
mod one_way;
mod register;
mod vacuity;
