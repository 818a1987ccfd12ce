//! The data that any release has stored opens whole. [`table`] names each fixture, and the function that tests it.
//!
//! A test of a directory reads all that is stored, writes, restarts, and reads again. So it also covers what the first
//! start has made of the directory. Each function says how its fixtures were made.

mod cbor;
mod commit;
mod crdts;
mod dynamo;
mod files;
mod fixtures;
mod keys;
mod layers;
mod ledger;
mod lists;
mod locks;
mod maps;
mod office;
mod pbft;
mod recordings;
mod replicas;
mod settings;
mod spanner;
mod storage;
mod table;
mod values;
mod wire;
mod zab;
