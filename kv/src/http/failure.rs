//! What clients are told when the store does not do what they ask for.

use super::{Refused, refuse};
use crate::keeper::Failure;
use axum::http::StatusCode;

/// The answer to a request that has failed.
pub fn refused(failure: Failure) -> Refused {
    match failure {
        Failure::NothingDone(why) => refuse(StatusCode::SERVICE_UNAVAILABLE, &format!("{why}; nothing was done")),
        Failure::Impossible(why) => refuse(StatusCode::NOT_IMPLEMENTED, why),
        Failure::Senseless(why) => refuse(StatusCode::CONFLICT, &why),
        Failure::Unready(node) => refuse(
            StatusCode::SERVICE_UNAVAILABLE,
            &format!(
                "node {node} is not known to understand this: start it, with this version of synod; nothing was done"
            ),
        ),
        Failure::Unknown => refuse(
            StatusCode::GATEWAY_TIMEOUT,
            "no majority of the nodes has answered in time; it is unknown whether it was done, or will be",
        ),
    }
}
