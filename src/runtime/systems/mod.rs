//! The handles for study and experiments. They survive the faults of their algorithms' headers, but have none of the
//! features of a service, such as backups and monitoring.

pub mod commit;
pub mod dynamo;
pub mod gfs;
pub mod map_reduce;
pub mod pbft;
pub mod spanner;
