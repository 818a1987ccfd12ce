//! Links.

mod perfect;
mod tcp;
