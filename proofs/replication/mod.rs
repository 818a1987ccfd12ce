//! Harnesses for replication.

mod dynamo;
mod gfs;
mod group;
