//! Ready-made checks for actors that implement [`broadcast`], [`consensus`], a [`register`] or atomic [`commit`].
//!
//! A problem is defined by its request and indication types, which are those of the [`synod`] module of the same name.
//! For any actor with these types, each module here provides:
//!
//! | item | purpose |
//! | --- | --- |
//! | functions such as `system` | the problem's properties, for the model checker and the simulation |
//! | `workloads` | small scripts for model checking, and `long` for simulation |
//! | `spec` | the problem's abstract TLA+ module, and a conformance check against it |
//! | `NodeWorkload` | a workload for [running nodes](nodes), which checks progress |
//! | `Oracle` | a check of the safety properties on long histories, such as [recordings](synod_testkit::replay) |
//!
//! The model checker's values are `u8`. Oracles accept any value type, and node workloads any [`nodes::Numbered`] type.
//! This package contains no systems of Synod's own algorithms, and needs no source checkout.
//!
//! The default feature `nodes` adds the driver that runs a workload on nodes. The feature `assignments` adds graders
//! for eight course assignments, in the module of that name.

#[cfg(feature = "assignments")]
pub mod assignments;
pub mod broadcast;
pub mod commit;
pub mod consensus;
pub mod nodes;
pub mod register;
// Shared with the `synod` program; not a stable interface.
#[doc(hidden)]
pub mod skeletons;
