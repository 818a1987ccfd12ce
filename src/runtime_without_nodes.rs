//! Deterministic simulation, and replay of recordings. The feature `runtime` adds the nodes.

// The simulation is under `runtime` with and without nodes, so that module needs this second definition.

#[doc(inline)]
pub use synod_check::runtime::{replay, simulation};
#[doc(inline)]
pub use synod_core::runtime::{Batch, Core, Departure, DepartureOf, Runnable, batch, core, round_trip};

/// The format of node recordings.
pub mod record {
    #[doc(inline)]
    pub use synod_core::runtime::record::{Saving, form};
}
