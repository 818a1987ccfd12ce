//! Harnesses for replication.

mod dynamo;
mod group;
