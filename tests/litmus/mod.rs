//! Litmus tests of the checker: tiny systems, whose counts and verdicts are derived independently. Each is checked with
//! one, two and four threads and several shuffle seeds. Every report must match the expected results. `system` has the
//! basic case of each option.

mod case;
mod claims;
mod faults;
mod laws;
mod liveness;
mod network;
mod odds;
mod reductions;
mod ticks;
mod timing;
mod tlc;

/// A test for each table: `cases` gives its rows.
macro_rules! tables {
    ($($table:ident)*) => { $(
        mod $table {
            #[test]
            fn every_case_matches_in_every_exploration_order() {
                crate::litmus::case::hold_all(super::super::$table::cases());
            }
        }
    )* };
}

mod rows {
    tables! { network faults timing ticks claims liveness odds reductions }
}
