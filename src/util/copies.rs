//! Lets the TCP transport recognize the retransmissions of a numbered message.
//!
//! A copy of a numbered message differs from the original in the progress that it reports, such as the number below
//! which everything was acknowledged. A field with `#[serde(serialize_with = "synod::copies::varying")]` declares that
//! messages which are equal but for this field are copies of one message. The field is serialized as usual. The
//! transport drops such a message while a copy is in flight, so the sender must repeat it until it is acknowledged.

use serde::Serializer;
use std::cell::Cell;

thread_local! {
    /// Serde passes nothing but bytes from a field to the buffer of a postcard serializer.
    static IS_VARYING: Cell<bool> = const { Cell::new(false) };
}

/// Serializes a number in which the copies of a message may differ. Only the first such field of a message counts.
///
/// # Errors
///
/// When the serializer fails.
pub fn varying<S: Serializer>(number: &u64, serializer: S) -> Result<S::Ok, S::Error> {
    IS_VARYING.set(true);
    let outcome = serializer.serialize_u64(*number);
    IS_VARYING.set(false);
    outcome
}

/// Returns whether the bytes that are being serialized belong to a [`varying`] field.
#[cfg(feature = "nodes")]
#[inline]
pub(crate) fn is_varying() -> bool {
    IS_VARYING.get()
}
