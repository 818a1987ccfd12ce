//! [Conformance](synod_problems::consensus::spec) of consensus to `tla/consensus/Consensus.tla`.

pub use synod_problems::consensus::spec::*;
