//! HTTP error responses for failed store operations.

use super::{Refused, refuse};
use crate::backend::Failure;
use axum::http::StatusCode;

/// Converts a failure to an HTTP error.
pub fn refused(failure: Failure) -> Refused {
    match failure {
        Failure::NothingDone(why) => refuse(StatusCode::SERVICE_UNAVAILABLE, &format!("{why}; nothing was done")),
        Failure::Impossible(why) => refuse(StatusCode::NOT_IMPLEMENTED, why),
        Failure::Senseless(why) => refuse(StatusCode::CONFLICT, &why),
        Failure::Unknown => refuse(
            StatusCode::GATEWAY_TIMEOUT,
            "timed out waiting for a majority; the request may or may not take effect",
        ),
    }
}
