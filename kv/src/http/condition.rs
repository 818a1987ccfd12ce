//! Conditional requests: `If-Match` and `If-None-Match`, as defined in RFC 9110, section 13. Versions are compared as
//! exact strings.
//!
//! A write in the store can atomically require one specific version, any version, or an absent key. That is enough to
//! implement any precondition: a failed write returns the key's current version, so the caller can evaluate the
//! precondition again and retry.

use super::{Refused, refuse};
use axum::http::header::{HeaderName, IF_MATCH, IF_NONE_MATCH};
use axum::http::{HeaderMap, StatusCode};
use std::ops::Range;
use synod::service::key_value::Condition;
use synod::service::key_value::keyspace::Requirement;

/// A precondition on the version or absence of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// From `If-Match`.
    one_of: Option<Tags>,
    /// From `If-None-Match`.
    none_of: Option<Tags>,
}

/// The value of one of the two headers.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Tags {
    /// `*`: any version.
    Any,
    Listed(List),
}

/// A list of entity tags. A header can have 100,000, so they are compact and sorted by name. Of two tags
/// with the same name, only the stronger is kept.
#[derive(Clone, Debug, PartialEq, Eq)]
struct List {
    text: String,
    tags: Vec<Tag>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Tag {
    /// Whether the tag is weak, as in `W/"17"`. This store never issues weak tags.
    weak: bool,
    /// The position of the name in the list's text.
    name: Range<u32>,
}

impl Tag {
    fn name<'a>(&self, text: &'a str) -> &'a str {
        &text[self.name.start as usize..self.name.end as usize]
    }
}

impl List {
    fn names(&self) -> impl Iterator<Item = &str> {
        self.tags.iter().map(|tag| tag.name(&self.text))
    }

    fn find(&self, version: Option<&str>) -> Option<&Tag> {
        let version = version?;
        let index = self.tags.binary_search_by_key(&version, |tag| tag.name(&self.text)).ok()?;
        Some(&self.tags[index])
    }
}

/// A condition that always fails, since no value has version 0.
const NEVER: Condition = Condition::Version(0);

impl Wanted {
    /// Parses the preconditions of a request.
    pub fn by(headers: &HeaderMap) -> Result<Self, Refused> {
        Ok(Wanted {
            one_of: tags(headers, IF_MATCH, "If-Match")?,
            none_of: tags(headers, IF_NONE_MATCH, "If-None-Match")?,
        })
    }

    /// Returns `true` if `If-Match` accepts this version. `None` stands for an absent key.
    pub fn matches(&self, version: Option<&str>) -> bool {
        match &self.one_of {
            None => true,
            Some(Tags::Any) => version.is_some(),
            // A weak tag does not guarantee identical bytes.
            Some(Tags::Listed(tags)) => tags.find(version).is_some_and(|tag| !tag.weak),
        }
    }

    /// Returns `true` if `If-None-Match` accepts this version.
    pub fn differs(&self, version: Option<&str>) -> bool {
        match &self.none_of {
            None => true,
            Some(Tags::Any) => version.is_none(),
            Some(Tags::Listed(tags)) => tags.find(version).is_none(),
        }
    }

    /// Returns `true` if both headers accept this version.
    pub fn allows(&self, version: Option<&str>) -> bool {
        self.matches(version) && self.differs(version)
    }

    /// Converts the whole precondition to a transaction's requirement.
    pub fn requirement(&self) -> Requirement {
        // No header can contain this tag, so it represents all unlisted versions.
        let others = self.allows(Some("\""));
        let lists = [&self.one_of, &self.none_of].into_iter().flatten().filter_map(|tags| match tags {
            Tags::Any => None,
            Tags::Listed(tags) => Some(tags),
        });
        let versions = lists.flat_map(List::names).map(Some).chain([None]);
        let versions = versions.filter(|version| self.allows(*version) != others);
        let versions = versions.filter_map(|version| version.map_or(Some(None), |name| number(name).map(Some)));
        if others { Requirement::NoneOf(versions.collect()) } else { Requirement::OneOf(versions.collect()) }
    }

    /// Returns the condition for the first write attempt. It implies the precondition, but may be stricter.
    pub fn guess(&self) -> Condition {
        match (&self.one_of, &self.none_of) {
            (None, None) => Condition::Always,
            (Some(Tags::Any), None) => Condition::Present,
            (Some(Tags::Listed(tags)), _) => {
                let wanted = tags.names().find(|name| self.allows(Some(name)));
                wanted.map_or(NEVER, |name| exactly(Some(name)))
            }
            (_, Some(_)) if self.allows(None) => Condition::Absent,
            _ => NEVER,
        }
    }
}

/// Returns the condition that the key has exactly this version, or is absent for `None`.
pub fn exactly(version: Option<&str>) -> Condition {
    version.map_or(Condition::Absent, |name| number(name).map_or(NEVER, Condition::Version))
}

/// Parses a version, if it has the form that this store issues.
fn number(name: &str) -> Option<u64> {
    name.parse().ok().filter(|number: &u64| number.to_string() == name)
}

/// Parses a header. Repeated headers form one list.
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
            tags.sort_unstable_by_key(|tag: &Tag| (tag.name(text), tag.weak));
            tags.dedup_by_key(|tag| tag.name(text));
            tags.shrink_to_fit();
            return (!tags.is_empty()).then(|| Tags::Listed(List { text: text.to_string(), tags }));
        }
        let strong = rest.strip_prefix("W/");
        let (name, after) = strong.unwrap_or(rest).strip_prefix('"')?.split_once('"')?;
        let end = text.len() - after.len() - 1;
        tags.push(Tag { weak: strong.is_some(), name: (end - name.len()) as u32..end as u32 });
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

    /// Returns whether the headers allow a write to an absent key, and to versions 1, 2 and 3.
    fn allowed(headers: &[(HeaderName, &'static str)]) -> [bool; 4] {
        let wanted = of(headers).expect("it can be understood");
        [None, Some("1"), Some("2"), Some("3")].map(|version| wanted.allows(version))
    }

    #[test]
    fn if_match_and_if_none_match_follow_http_semantics() {
        assert_eq!(allowed(&[]), [true; 4]);
        assert_eq!(allowed(&[(IF_MATCH, " * ")]), [false, true, true, true]);
        assert_eq!(allowed(&[(IF_NONE_MATCH, "*")]), [true, false, false, false]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\"")]), [false, true, false, false]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\" , ,\"3\"")]), [false, true, false, true]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\""), (IF_MATCH, "\"3\"")]), [false, true, false, true]);
        assert_eq!(allowed(&[(IF_NONE_MATCH, "\"1\",\"3\"")]), [true, false, true, false]);
        assert_eq!(allowed(&[(IF_MATCH, "W/\"1\", \"2\"")]), [false, false, true, false], "weak tags prove nothing");
        assert_eq!(allowed(&[(IF_MATCH, "\"3\", W/\"1\", \"1\", W/\"3\"")]), [false, true, false, true]);
        assert_eq!(allowed(&[(IF_NONE_MATCH, "W/\"1\"")]), [true, false, true, true], "weak tags are enough");
        assert_eq!(allowed(&[(IF_MATCH, "*"), (IF_NONE_MATCH, "\"1\"")]), [false, false, true, true]);
        assert_eq!(allowed(&[(IF_MATCH, "\"1\",\"2\""), (IF_NONE_MATCH, "\"1\"")]), [false, false, true, false]);
        assert_eq!(allowed(&[(IF_MATCH, "*"), (IF_NONE_MATCH, "*")]), [false; 4]);
        assert_eq!(allowed(&[(IF_MATCH, "\"+1\", \"01\", \"1 \", \"a,1\"")]), [false; 4], "they are text");
    }

    #[test]
    fn a_malformed_tag_list_is_rejected() {
        for text in ["17", "", " ,", "\"17", "17\"", "w/\"17\"", "\"17\" \"18\"", "\"17\"18", "*, \"17\"", "\"17\", *"]
        {
            for name in [IF_MATCH, IF_NONE_MATCH] {
                assert_eq!(of(&[(name, text)]), Err(StatusCode::BAD_REQUEST), "{text}");
            }
        }
    }

    /// Otherwise a write could succeed although its precondition fails.
    #[test]
    fn the_guessed_condition_implies_the_precondition() {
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
