//! Conditional requests: `If-Match` and `If-None-Match`, as defined in RFC 9110, section 13. Versions are compared as
//! exact strings.
//!
//! A write in the store can atomically require one specific version, any version, or an absent key. That is enough to
//! implement any precondition: a failed write returns the key's current version, so the caller can evaluate the
//! precondition again and retry.

use super::{Refused, refuse};
use axum::http::header::{HeaderName, IF_MATCH, IF_NONE_MATCH};
use axum::http::{HeaderMap, StatusCode};
use synod::service::key_value::Condition;
use synod::service::key_value::keyspace::Requirement;

/// What is wanted of the version that a key holds, if it holds any.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Of `If-Match`.
    one_of: Option<Tags>,
    /// Of `If-None-Match`.
    none_of: Option<Tags>,
}

/// What a header names.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Tags {
    /// `*`: any version there is.
    Any,
    /// These.
    Listed(Vec<Tag>),
}

/// The name of a version.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Tag {
    /// Whether it stands for all that are equivalent, `W/"17"`. This store gives none of these.
    weak: bool,
    name: String,
}

/// A condition that no key meets, for no value has the number 0.
const NEVER: Condition = Condition::Version(0);

impl Wanted {
    /// What a request wants; where that cannot be understood, why not.
    pub fn by(headers: &HeaderMap) -> Result<Self, Refused> {
        Ok(Wanted {
            one_of: tags(headers, IF_MATCH, "If-Match")?,
            none_of: tags(headers, IF_NONE_MATCH, "If-None-Match")?,
        })
    }

    /// Whether `If-Match` has nothing against a key that holds this version, or nothing.
    pub fn matches(&self, version: Option<&str>) -> bool {
        match &self.one_of {
            None => true,
            Some(Tags::Any) => version.is_some(),
            // A weak tag does not say that the bytes are the same.
            Some(Tags::Listed(tags)) => tags.iter().any(|tag| !tag.weak && version == Some(&tag.name)),
        }
    }

    /// Whether `If-None-Match` has nothing against it.
    pub fn differs(&self, version: Option<&str>) -> bool {
        match &self.none_of {
            None => true,
            Some(Tags::Any) => version.is_none(),
            Some(Tags::Listed(tags)) => tags.iter().all(|tag| version != Some(&tag.name)),
        }
    }

    /// Whether a key that holds this version, or nothing, may be changed.
    pub fn allows(&self, version: Option<&str>) -> bool {
        self.matches(version) && self.differs(version)
    }

    /// All of it, as a transaction compares.
    pub fn requirement(&self) -> Requirement {
        // Nobody can name this one, so it stands for all that are not named.
        let others = self.allows(Some("\""));
        let named = [&self.one_of, &self.none_of].into_iter().flatten().flat_map(|tags| match tags {
            Tags::Any => &[][..],
            Tags::Listed(tags) => &tags[..],
        });
        let versions = named.map(|tag| Some(tag.name.as_str())).chain([None]);
        let versions = versions.filter(|version| self.allows(*version) != others);
        let versions = versions.filter_map(|version| version.map_or(Some(None), |name| number(name).map(Some)));
        if others { Requirement::NoneOf(versions.collect()) } else { Requirement::OneOf(versions.collect()) }
    }

    /// The condition to write under first. Whatever meets it is wanted; what does not may be wanted all the same.
    pub fn guess(&self) -> Condition {
        match (&self.one_of, &self.none_of) {
            (None, None) => Condition::Always,
            (Some(Tags::Any), None) => Condition::Present,
            (Some(Tags::Listed(tags)), _) => {
                let wanted = tags.iter().map(|tag| tag.name.as_str()).find(|name| self.allows(Some(name)));
                wanted.map_or(NEVER, |name| exactly(Some(name)))
            }
            (_, Some(_)) if self.allows(None) => Condition::Absent,
            _ => NEVER,
        }
    }
}

/// That a key holds this very version, or nothing.
pub fn exactly(version: Option<&str>) -> Condition {
    version.map_or(Condition::Absent, |name| number(name).map_or(NEVER, Condition::Version))
}

/// The number that a version is, if it can be one of this store.
fn number(name: &str) -> Option<u64> {
    name.parse().ok().filter(|number: &u64| number.to_string() == name)
}

/// What a header names; several with the same name are one list.
fn tags(headers: &HeaderMap, header: HeaderName, name: &str) -> Result<Option<Tags>, Refused> {
    let lines: Vec<_> = headers.get_all(header).iter().map(|line| String::from_utf8_lossy(line.as_bytes())).collect();
    if lines.is_empty() {
        return Ok(None);
    }
    let why = || format!("{name} must be a quoted version as in ETag (\"17\"), a comma-separated list of them, or *");
    parse(&lines.join(",")).map(Some).ok_or_else(|| refuse(StatusCode::BAD_REQUEST, &why()))
}

fn parse(text: &str) -> Option<Tags> {
    const SPACE: [char; 2] = [' ', '\t'];
    if text.trim_matches(SPACE) == "*" {
        return Some(Tags::Any);
    }
    let (mut rest, mut tags) = (text, Vec::new());
    loop {
        rest = rest.trim_start_matches([' ', '\t', ',']);
        if rest.is_empty() {
            return (!tags.is_empty()).then_some(Tags::Listed(tags));
        }
        let strong = rest.strip_prefix("W/");
        let (name, after) = strong.unwrap_or(rest).strip_prefix('"')?.split_once('"')?;
        tags.push(Tag { weak: strong.is_some(), name: name.to_string() });
        rest = after.trim_start_matches(SPACE);
        if !rest.is_empty() && !rest.starts_with(',') {
            return None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderValue;
    use synod::service::key_value::Held;

    fn of(headers: &[(HeaderName, &'static str)]) -> Result<Wanted, StatusCode> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(name, HeaderValue::from_static(value));
        }
        Wanted::by(&map).map_err(|(status, _)| status)
    }

    /// Which of no version, 1, 2 and 3 may be changed.
    fn allowed(headers: &[(HeaderName, &'static str)]) -> [bool; 4] {
        let wanted = of(headers).expect("it can be understood");
        [None, Some("1"), Some("2"), Some("3")].map(|version| wanted.allows(version))
    }

    #[test]
    fn both_headers_mean_what_http_says() {
        assert_eq!(allowed(&[]), [true; 4]);
        assert_eq!(allowed(&[(IF_MATCH, " * ")]), [false, true, true, true]);
        assert_eq!(allowed(&[(IF_NONE_MATCH, "*")]), [true, false, false, false]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\"")]), [false, true, false, false]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\" , ,\"3\"")]), [false, true, false, true]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\""), (IF_MATCH, "\"3\"")]), [false, true, false, true]);
        assert_eq!(allowed(&[(IF_NONE_MATCH, "\"1\",\"3\"")]), [true, false, true, false]);
        assert_eq!(allowed(&[(IF_MATCH, "W/\"1\", \"2\"")]), [false, false, true, false], "weak tags prove nothing");
        assert_eq!(allowed(&[(IF_NONE_MATCH, "W/\"1\"")]), [true, false, true, true], "weak tags are enough");
        assert_eq!(allowed(&[(IF_MATCH, "*"), (IF_NONE_MATCH, "\"1\"")]), [false, false, true, true]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\",\"2\""), (IF_NONE_MATCH, "\"1\"")]), [false, false, true, false]);
        assert_eq!(allowed(&[(IF_MATCH, "*"), (IF_NONE_MATCH, "*")]), [false; 4]);
        assert_eq!(allowed(&[(IF_MATCH, "\"+1\", \"01\", \"1 \", \"a,1\"")]), [false; 4], "they are text");
    }

    #[test]
    fn what_is_no_list_of_tags_is_refused() {
        for text in ["17", "", " ,", "\"17", "17\"", "w/\"17\"", "\"17\" \"18\"", "\"17\"18", "*, \"17\"", "\"17\", *"]
        {
            for name in [IF_MATCH, IF_NONE_MATCH] {
                assert_eq!(of(&[(name, text)]), Err(StatusCode::BAD_REQUEST), "{text}");
            }
        }
    }

    /// Otherwise a write could be done that is not wanted.
    #[test]
    fn what_meets_the_guess_is_wanted() {
        let texts = ["*", "\"1\"", "\"2\"", "\"1\", \"2\"", "W/\"1\"", "\"+1\"", "\"0\""];
        let lists = || texts.iter().map(|text| Some(parse(text).expect("a list"))).chain([None]);
        let mut met = 0;
        for (one_of, none_of) in lists().flat_map(|one_of| lists().map(move |none_of| (one_of.clone(), none_of))) {
            let wanted = Wanted { one_of, none_of };
            for version in [None, Some("1"), Some("2"), Some("3")] {
                let meets = match wanted.guess() {
                    Condition::Always => true,
                    Condition::Absent => version.is_none(),
                    Condition::Present => version.is_some(),
                    Condition::Version(number) => version == Some(&number.to_string()),
                };
                assert!(!meets || wanted.allows(version), "{wanted:?}: {version:?}");
                let held =
                    version.map(|version| Held { version: number(version).expect("a number"), value: "".into() });
                let is_met = wanted.requirement().is_met(held.as_ref());
                assert_eq!(is_met, wanted.allows(version), "{wanted:?}: {version:?}");
                met += usize::from(meets);
            }
        }
        assert!(met > 0, "some do");
        assert_eq!(exactly(Some("17")), Condition::Version(17));
        assert_eq!((exactly(None), exactly(Some("+17"))), (Condition::Absent, NEVER));
    }
}
