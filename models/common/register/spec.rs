//! [Conformance](synod_problems::register::spec) of registers and snapshot objects to `tla/register/Histories.tla`.

use super::Keeping;
use super::runs::Scripts;
use synod::event::Module;
use synod::system::System;
use synod_problems::register::{Consistency, spec};
use synod_testkit::conformance::{Conformance, Manifest};

pub use spec::History;

/// The TLC run for an atomic register.
pub const ATOMIC: &str = "MCHistoriesAtomic";
/// The TLC run for a regular register.
pub const REGULAR: &str = "MCHistoriesRegular";
/// The TLC run for a safe register.
pub const SAFE: &str = "MCHistoriesSafe";

/// Creates a system in which the processes of a register run `scripts`, and which records their history.
pub fn recording<A: Keeping>(actors: Vec<A>, scripts: Scripts) -> System<A, History> {
    spec::observed(System::new(actors), scripts)
}

/// Creates a conformance check of `system` against the guarantee of a TLC run: [`ATOMIC`], [`REGULAR`] or [`SAFE`].
pub fn held<A: Module>(promise: &'static str, system: System<A, History>) -> Conformance {
    let consistency = match Manifest::read().run(promise).constants.get("Promise").map(|it| it.trim_matches('"')) {
        Some("atomic") => Consistency::Atomic,
        Some("regular") => Consistency::Regular,
        Some("safe") => Consistency::Safe,
        _ => panic!("{promise} is not a run of Histories.tla"),
    };
    spec::conformance_of(consistency, 3, system)
}
