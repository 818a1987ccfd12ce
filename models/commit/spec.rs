//! [Conformance](synod_problems::commit::spec) of atomic commit to `tla/commit/Commit.tla`.

pub use synod_problems::commit::spec::*;
