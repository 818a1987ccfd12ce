//! First-order logic over the integers, with uninterpreted functions.

mod binding;
mod term;

pub use binding::{Definition, Substitution, exists, forall};
pub use term::{Head, Sort, Term, Variable, and, fresh_name, or};
