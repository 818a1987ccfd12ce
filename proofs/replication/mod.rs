//! Harnesses for replication.

mod dynamo;
