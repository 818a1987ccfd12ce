//! How long, and up to which size, this replica asks the cluster to keep keys and outputs.

pub(crate) use crate::service::idempotency::Retention;
