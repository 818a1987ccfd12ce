//! The encoding of intermediate values: postcard, or JSON for a value that does not survive that format.

use crate::encoding::cause;
use crate::runtime::codec::type_trace::trace;
use serde::{Serialize, de::DeserializeOwned};
use std::fmt::Display;
use std::io;
use synod_core::runtime::round_trip::compare;

/// Appends `value` to `buffer`, and returns whether it is in JSON. Fails unless it can be read back.
pub(super) fn encode<V: Serialize + DeserializeOwned>(
    value: &V,
    buffer: &mut Vec<u8>,
    scratch: &mut Vec<u8>,
) -> io::Result<bool> {
    let start = buffer.len();
    let compact = postcard::to_extend(value, buffer).is_ok().then(|| &buffer[start..]);
    let mut is_same = |read: &V, compact: &[u8]| {
        scratch.clear();
        postcard::to_extend(read, scratch).is_ok() && compare(Some(scratch), compact).is_ok()
    };
    if let Some(compact) = compact
        && matches!(postcard::take_from_bytes(compact), Ok((read, [])) if is_same(&read, compact))
    {
        return Ok(false);
    }
    let json = serde_json::to_vec(value).map_err(unreadable::<V>)?;
    let read = decode(&json, true)?;
    // JSON has only `null` for `None`, `Some(None)` and `Some(NaN)`.
    if compact.is_some_and(|compact| !is_same(&read, compact)) {
        return Err(unreadable::<V>("it would become a different value"));
    }
    buffer.truncate(start);
    buffer.extend(json);
    Ok(true)
}

pub(super) fn decode<V: DeserializeOwned>(bytes: &[u8], is_json: bool) -> io::Result<V> {
    match is_json {
        true => serde_json::from_slice(bytes).map_err(unreadable::<V>),
        false => postcard::from_bytes(bytes).map_err(|error| unreadable::<V>(cause(&error))),
    }
}

/// Fails if a sample of the type can be written but not read back. A program need not emit every variant, so one that
/// cannot be written is no error.
pub(super) fn check_type<V: Serialize + DeserializeOwned>() -> io::Result<()> {
    let mut result = Ok(());
    trace(|sample: V| {
        if result.is_ok() && postcard::to_vec(&sample).is_ok() {
            result = encode(&sample, &mut Vec::new(), &mut Vec::new()).map(drop);
        }
    });
    result
}

fn unreadable<V>(cause: impl Display) -> io::Error {
    let name = std::any::type_name::<V>();
    io::Error::other(format!("a {name} cannot be serialized and read back ({cause}): check its serde attributes"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use serde::Deserialize;

    /// Needs JSON while it has no name.
    #[derive(Serialize, Deserialize)]
    struct Sparse<T> {
        value: T,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<String>,
    }

    fn through_json<T: Serialize + DeserializeOwned>(value: T) -> io::Result<T> {
        let mut buffer = vec![7];
        assert!(encode(&Sparse { value, name: None }, &mut buffer, &mut Vec::new())?);
        Ok(decode::<Sparse<T>>(&buffer[1..], true)?.value)
    }

    #[test]
    fn floats_are_exact_in_json() {
        let mut random = Random::new(1);
        for float in (0..1_000).map(|_| f64::from_bits(random.next_number())).filter(|float| float.is_finite()) {
            assert_eq!(through_json(float).unwrap(), float);
        }
    }

    #[test]
    fn a_value_that_json_would_change_is_refused() {
        assert!(through_json(Some(f64::INFINITY)).unwrap_err().to_string().contains("a different value"));
        assert!(through_json(Some(None::<u8>)).is_err());
        assert_eq!(through_json(Some(Some(1))).unwrap(), Some(Some(1)));
    }

    #[test]
    fn a_type_is_refused_only_if_neither_format_can_read_it() {
        #[derive(Serialize, Deserialize)]
        struct NoDefault {
            #[serde(skip_serializing_if = "Vec::is_empty")]
            tags: Vec<u8>,
        }

        #[derive(Serialize, Deserialize)]
        enum Partial {
            Emitted,
            #[serde(skip_serializing)]
            Internal,
        }

        assert!(check_type::<Vec<Option<NoDefault>>>().unwrap_err().to_string().contains("missing field `tags`"));
        check_type::<Sparse<Partial>>().unwrap();
        check_type::<serde_json::Value>().unwrap();
    }
}
