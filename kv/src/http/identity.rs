//! The `Idempotency-Key` header, which identifies a retried request.
//!
//! The value is a string, quoted or unquoted. It may be followed by `;since=17`: a version that the client had seen
//! before its first attempt.

use super::query::number;
use super::{Refused, refuse};
use axum::http::{HeaderMap, StatusCode};
use serde::Serialize;
use synod::service::key_value::keyspace::Identity;

/// The maximum length of an idempotency key, in bytes.
const NAME_MAX: usize = 255;

const HEADER: &str = "Idempotency-Key";

/// The parsed header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    name: String,
    since: Option<u64>,
}

impl Named {
    /// Parses the header, if it is present.
    pub fn by(headers: &HeaderMap) -> Result<Option<Self>, Refused> {
        let wrong = |why: &str| refuse(StatusCode::BAD_REQUEST, &format!("{HEADER}: {why}"));
        let mut lines = headers.get_all(HEADER).iter();
        let Some(line) = lines.next() else { return Ok(None) };
        if lines.next().is_some() {
            return Err(wrong("must appear only once"));
        }
        let text = std::str::from_utf8(line.as_bytes()).map_err(|_| wrong("must be valid UTF-8"))?.trim();
        let (name, rest) = match text.strip_prefix('"') {
            Some(quoted) => unquoted(quoted).ok_or_else(|| wrong("missing closing quote"))?,
            None => {
                let parameter = text.rfind(';').filter(|start| text[start + 1..].trim_start().starts_with("since="));
                let (name, rest) = text.split_at(parameter.unwrap_or(text.len()));
                (name.trim_end().to_string(), rest)
            }
        };
        if name.is_empty() || name.len() > NAME_MAX {
            return Err(wrong(&format!("must be 1 to {NAME_MAX} bytes long")));
        }
        let since = match rest.trim() {
            "" => None,
            more => {
                let since = more.strip_prefix(';').and_then(|more| more.trim().strip_prefix("since="));
                let since = since.ok_or_else(|| wrong("only ;since=VERSION may follow the closing quote"))?;
                Some(number("since", since)?)
            }
        };
        Ok(Some(Named { name, since }))
    }

    /// Combines the idempotency key with a checksum of the request.
    pub fn of(self, asked: &impl Serialize) -> Identity {
        let asked = postcard::to_vec(asked).expect("it is written as it is in the log");
        Identity { name: self.name.into(), checksum: crc32fast::hash(&asked), since: self.since }
    }
}

/// Splits at the closing quote, and returns the string's content and the rest.
fn unquoted(text: &str) -> Option<(String, &str)> {
    let (mut name, mut characters) = (String::new(), text.char_indices());
    while let Some((place, character)) = characters.next() {
        match character {
            '"' => return Some((name, &text[place + 1..])),
            '\\' => name.push(characters.next()?.1),
            other => name.push(other),
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderValue;

    fn by(lines: &[&str]) -> Result<Option<(String, Option<u64>)>, StatusCode> {
        let mut headers = HeaderMap::new();
        for line in lines {
            headers.append(HEADER, HeaderValue::from_str(line).expect("it can be sent"));
        }
        Named::by(&headers).map(|named| named.map(|named| (named.name, named.since))).map_err(|(status, _)| status)
    }

    #[test]
    fn an_idempotency_key_may_be_quoted_or_unquoted() {
        let named = |name: &str, since| Ok(Some((name.to_string(), since)));
        assert_eq!(by(&[]), Ok(None));
        assert_eq!([by(&["a-1"]), by(&[" \"a-1\" "])], [named("a-1", None), named("a-1", None)]);
        assert_eq!([by(&["a;since=1"]), by(&["a ; since=\"1\""])], [named("a", Some(1)), named("a", Some(1))]);
        assert_eq!(by(&["a;b"]), named("a;b", None));
        assert_eq!(by(&[r#""a\"\\b"; since="17""#]), named(r#"a"\b"#, Some(17)));
        let long = "x".repeat(NAME_MAX + 1);
        for wrong in [
            &["a", "b"][..],
            &[""],
            &["\"\""],
            &["\"a"],
            &["\"a\" b"],
            &["\"a\";since=x"],
            &["a;since=x"],
            &[";since=1"],
            &[&long],
        ] {
            assert_eq!(by(wrong), Err(StatusCode::BAD_REQUEST), "{wrong:?}");
        }
    }
}
