//! Query string parsing. Each parameter must be known to the route and appear at most once.

use super::{Refused, refuse};
use axum::http::{StatusCode, Uri};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// Returns the values of the parameters `names`, in that order.
pub fn said<const N: usize>(uri: &Uri, names: [&str; N]) -> Result<[Option<String>; N], Refused> {
    let wrong = |why: String| refuse(StatusCode::BAD_REQUEST, &why);
    let mut said = [const { None }; N];
    for pair in uri.query().unwrap_or("").split('&').filter(|pair| !pair.is_empty()) {
        let (name, text) = pair.split_once('=').unwrap_or((pair, ""));
        let Some(place) = names.iter().position(|known| *known == name) else {
            return Err(wrong(format!("unknown query parameter {name:?}; expected one of {}", names.join(", "))));
        };
        // Forms and browsers encode a space as `+`.
        let text = text.replace('+', " ");
        let text = percent_decode_str(&text).decode_utf8().map_err(|_| wrong(format!("{name} must be valid UTF-8")))?;
        if said[place].replace(text.into_owned()).is_some() {
            return Err(wrong(format!("{name} must appear only once")));
        }
    }
    Ok(said)
}

/// Parses a version or a lease ID, with or without the quotes of an `ETag`.
pub fn number(name: &str, text: &str) -> Result<u64, Refused> {
    let bare = text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(text);
    let is_number = !bare.is_empty() && bare.bytes().all(|byte| byte.is_ascii_digit());
    let number = bare.parse().ok().filter(|_| is_number);
    number
        .ok_or_else(|| refuse(StatusCode::BAD_REQUEST, &format!("{name} must be a non-negative integer, not {text:?}")))
}

/// Percent-encodes the value of a parameter.
pub fn encoded(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_are_validated_and_decoded() {
        let of = |query: &str| said(&format!("/kv?{query}").parse().expect("a path"), ["prefix", "at"]);
        let text = "a/ä+b c&d=\"1\"";
        assert_eq!(of(&format!("at=1&&prefix={}", encoded(text))), Ok([Some(text.to_string()), Some("1".to_string())]));
        assert_eq!(of("prefix=a+b"), Ok([Some("a b".to_string()), None]));
        assert_eq!(of(""), Ok([None, None]));
        for wrong in ["Prefix=a", "at=1&at=2", "prefix=%FF"] {
            assert!(of(wrong).is_err_and(|(status, text)| status == 400 && text.lines().count() == 1), "{wrong}");
        }
        assert_eq!(["17", "\"17\""].map(|text| number("at", text)), [Ok(17), Ok(17)]);
        for wrong in ["", "+17", "-1", "\"17", "17 ", "99999999999999999999"] {
            assert!(number("at", wrong).is_err(), "{wrong}");
        }
    }
}
