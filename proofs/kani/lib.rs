//! A substitute for Kani, the model checker for Rust, that runs Kani harnesses under `cargo test`.
//!
//! A harness requests arbitrary values with [`any`] and asserts properties of them. Kani translates it to a formula and
//! has a solver search for values that violate an assertion. This crate instead runs the harness once for every
//! sequence of values, which answers the same question exhaustively for the small domains that it accepts. It
//! implements the part of Kani's interface that this workspace uses, with the same semantics:
//!
//! - [`any`], [`any_where`], [`assume`], [`cover!`], the trait [`Arbitrary`];
//! - the attributes [`#[kani::proof]`](macro@proof), which makes a harness a test, and
//!   [`#[kani::unwind(N)]`](macro@unwind).
//!
//! Extensions that Kani lacks are [`#[kani::enumerate]`](macro@enumerate) and [`stand_in`].
//!
//! A harness passes if its assertions held in every run, and each of its covers in some run. It fails
//!
//! - on the first failing assertion, with the choices that led there;
//! - when no run reaches a cover, or none satisfies one that is reached (*vacuous*). Kani only reports that;
//! - when it chooses from a domain too large to enumerate, such as `u64`, or needs too many runs: it must bound its
//!   choices, and the bounds are printed with the result;
//! - when it is not deterministic, because then it cannot be replayed.
//!
//! # Examples
//!
//! ```
//! #[kani::proof]
//! #[kani::unwind(1)]
//! fn the_middle_lies_between() {
//!     let low: u8 = kani::any();
//!     let high: u8 = kani::any_where(|high| *high >= low);
//!     let middle = low + (high - low) / 2;
//!     assert!(low <= middle && middle <= high);
//!     kani::cover!(low.checked_add(high).is_none(), "the sum overflows");
//! }
//! # the_middle_lies_between();
//! ```
//!
//! # Limits
//!
//! Kani also checks for undefined behavior and arithmetic overflow. Here, overflow is detected because the tests are
//! built with overflow checks; undefined behavior is not detected.
//!
//! Kani reports every cover that is unreachable. Here, a cover is known only once a run reaches it, so an unreachable
//! one goes unnoticed if the harness satisfies another. Put the condition into the cover, rather than the cover into a
//! branch.

mod arbitrary;
mod domain;
mod outcome;
mod search;
pub mod stand_in;

pub use arbitrary::Arbitrary;
/// Marks a harness that only this crate runs, because it uses data structures on which Kani is unlikely to finish. Kani
/// has no such attribute, so `#[cfg(not(kani))]` must precede it.
pub use kani_macros::enumerate;
/// Marks a function as a harness, which `cargo test` runs with every sequence of choices. The function must have no
/// parameters and no return value, and [`#[kani::unwind(N)]`](macro@unwind) must follow this attribute.
///
/// ```compile_fail
/// #[kani::proof]
/// #[kani::unwind(1)]
/// fn a_harness_has_no_parameters(_: u8) {}
/// ```
///
/// ```compile_fail
/// #[kani::proof]
/// fn a_harness_bounds_its_loops() {}
/// ```
pub use kani_macros::proof;
/// Sets Kani's loop unwinding bound for a harness. This crate runs loops to completion.
///
/// ```compile_fail
/// #[kani::proof]
/// #[kani::unwind(often)]
/// fn the_bound_is_a_number() {}
/// ```
pub use kani_macros::unwind;

/// Returns an arbitrary value of `T`. The harness runs once for each value.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn any<T: Arbitrary>() -> T {
    T::any()
}

/// Returns an arbitrary value of `T` that satisfies `condition`. The harness runs once for each such value.
///
/// The condition must depend only on the value and on earlier choices. Kani accepts any `FnOnce`, but this crate calls
/// the condition on each value in turn, which is far cheaper than calling [`assume`] afterwards.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn any_where<T: Arbitrary, F: Fn(&T) -> bool>(condition: F) -> T {
    search::any_such(T::any, condition)
}

/// Assumes that `condition` holds. If it does not, the current run ends and is discarded.
///
/// # Panics
///
/// Panics if called outside a harness.
pub fn assume(condition: bool) {
    if !condition {
        search::prune();
    }
}

/// Requires that some run reaches this point with a true condition. Every harness must have a cover, to show that its
/// assumptions and bounds leave the case that it is about.
///
/// # Panics
///
/// Panics if called outside a harness.
#[macro_export]
macro_rules! cover {
    ($condition:expr, $message:literal) => {
        $crate::stand_in::cover(concat!("\"", $message, "\" at ", file!(), ":", line!()), $condition)
    };
}
