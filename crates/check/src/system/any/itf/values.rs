//! Converts `Debug` output to the values of the Informal Trace Format.

use crate::system::structure::{Part, Value};
use serde_json::{Map, Value as Json, json};
use std::collections::{HashMap, HashSet};

/// Converts values, and remembers which collections are maps.
///
/// An empty set and an empty map both print as `{}`. A value at the same position of the same type that is not empty
/// settles which it is. Failing that, the same field of the same record in another position does.
#[derive(Default)]
pub(super) struct Encoder {
    /// For each position at which a set or a map had elements, whether it is a map.
    is_map: HashMap<String, bool>,
    /// The same by [`field`].
    is_map_by_field: HashMap<String, bool>,
    /// The positions at which only `{}` was seen.
    unsettled: HashSet<String>,
    /// The values that were only looked at.
    seen: HashSet<(&'static str, String)>,
}

impl Encoder {
    /// Converts a value. `root` identifies its type.
    pub fn encode(&mut self, root: &'static str, text: &str) -> Json {
        self.value(root, &Value::of(text))
    }

    /// Learns from a value which collections are maps.
    pub fn learn(&mut self, root: &'static str, text: String) {
        if self.seen.insert((root, text.clone())) {
            self.encode(root, &text);
        }
    }

    /// Returns the positions at which only `{}` was seen so far.
    pub fn unsettled(&self) -> Vec<String> {
        self.unsettled.iter().filter(|position| !self.is_settled(position)).cloned().collect()
    }

    pub fn is_settled(&self, position: &str) -> bool {
        self.is_map.contains_key(position)
    }

    fn value(&mut self, position: &str, value: &Value<'_>) -> Json {
        let inner = format!("{position}/{}", value.head);
        match (value.head, value.bracket) {
            (_, None) => atom(value.text),
            ("", Some('[')) => self.elements(&inner, &value.parts).into(),
            ("", Some('{')) => self.set_or_map(inner, &value.parts),
            ("", _) => tuple(self.components(&inner, &value.parts)),
            (name, Some('{')) if is_name(name) => variant(name, self.record(&inner, &value.parts)),
            (name, Some('(')) if is_name(name) => {
                let components = self.components(&inner, &value.parts);
                variant(name, <[Json; 1]>::try_from(components).map_or_else(tuple, |[only]| only))
            }
            _ => value.text.into(),
        }
    }

    fn elements(&mut self, position: &str, parts: &[Part<'_>]) -> Vec<Json> {
        parts.iter().map(|part| self.value(position, &part.value)).collect()
    }

    fn components(&mut self, position: &str, parts: &[Part<'_>]) -> Vec<Json> {
        (0..).zip(parts).map(|(index, part)| self.value(&format!("{position}.{index}"), &part.value)).collect()
    }

    fn record(&mut self, position: &str, parts: &[Part<'_>]) -> Json {
        let mut fields = Map::new();
        for (index, part) in parts.iter().enumerate().filter(|(_, part)| part.value.text != "..") {
            let name = part.label.map_or(index.to_string(), str::to_string);
            let value = self.value(&format!("{position}.{name}"), &part.value);
            fields.insert(name, value);
        }
        fields.into()
    }

    fn set_or_map(&mut self, position: String, parts: &[Part<'_>]) -> Json {
        let Some(first) = parts.first() else {
            let is_map = self.is_map.get(&position).or(self.is_map_by_field.get(field(&position))) == Some(&true);
            self.unsettled.insert(position);
            return if is_map { json!({ "#map": [] }) } else { json!({ "#set": [] }) };
        };
        self.is_map.insert(position.clone(), first.label.is_some());
        self.is_map_by_field.entry(field(&position).to_string()).or_insert(first.label.is_some());
        if first.label.is_none() {
            return json!({ "#set": self.elements(&position, parts) });
        }
        let keys = format!("{position}.key");
        let entry = |part: &Part<'_>| {
            json!([self.value(&keys, &Value::of(part.label.unwrap_or("()"))), self.value(&position, &part.value)])
        };
        json!({ "#map": parts.iter().map(entry).collect::<Vec<_>>() })
    }
}

/// Returns a position from its last named field of a record on, or all of it if it has no such field.
fn field(position: &str) -> &str {
    let is_field = |start: &usize| {
        let step = position[start + 1..].split('/').next().and_then(|step| step.split_once('.'));
        step.is_some_and(|(record, field)| is_name(record) && is_name(field))
    };
    &position[position.rmatch_indices('/').map(|(start, _)| start).find(is_field).unwrap_or(0)..]
}

pub(super) fn integer(number: impl ToString) -> Json {
    json!({ "#bigint": number.to_string() })
}

pub(super) fn tuple(components: Vec<Json>) -> Json {
    json!({ "#tup": components })
}

pub(super) fn variant(tag: &str, value: Json) -> Json {
    json!({ "tag": tag, "value": value })
}

pub(super) fn option(value: Option<Json>) -> Json {
    value.map_or_else(|| variant("None", tuple(Vec::new())), |value| variant("Some", value))
}

fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || first == '_')
        && text.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
}

fn atom(text: &str) -> Json {
    let is_digits = |digits: &str| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    let between = |quote: char| text.strip_prefix(quote)?.strip_suffix(quote);
    if let Ok(truth) = text.parse::<bool>() {
        truth.into()
    } else if is_digits(text.strip_prefix('-').unwrap_or(text)) {
        integer(text)
    } else if let Some(process) = text.strip_prefix('p').filter(|id| is_digits(id)) {
        integer(process)
    } else if is_name(text) {
        variant(text, tuple(Vec::new()))
    } else {
        between('"').or(between('\'')).and_then(unescaped).unwrap_or(text.to_string()).into()
    }
}

/// Reverses the escaping of `Debug` for strings and characters.
fn unescaped(text: &str) -> Option<String> {
    let (mut plain, mut letters) = (String::new(), text.chars());
    while let Some(letter) = letters.next() {
        if letter != '\\' {
            plain.push(letter);
            continue;
        }
        plain.push(match letters.next()? {
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            '0' => '\0',
            'u' => {
                let digits: String = letters.by_ref().skip(1).take_while(|digit| *digit != '}').collect();
                char::from_u32(u32::from_str_radix(&digits, 16).ok()?)?
            }
            quoted @ ('\\' | '"' | '\'') => quoted,
            _ => return None,
        });
    }
    Some(plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_field_has_the_type_that_it_has_in_another_position() {
        let mut encoder = Encoder::default();
        encoder.encode("state", "State { page: Page { values: {1: 2}, spare: Some({3: 4}), owners: {5} } }");
        let page = encoder.encode("message", "Grant(Page { values: {}, spare: Some({}), owners: {} })");
        let fields = &page["value"]["value"];
        assert_eq!(fields["values"], json!({ "#map": [] }));
        assert_eq!(fields["spare"]["value"], json!({ "#map": [] }));
        assert_eq!(fields["owners"], json!({ "#set": [] }));
    }

    #[test]
    fn a_generic_field_keeps_the_type_of_its_own_position() {
        let mut encoder = Encoder::default();
        encoder.encode("state", "Versioned { value: {1: 2} }");
        encoder.encode("message", "Versioned { value: {1} }");
        assert_eq!(encoder.encode("message", "Versioned { value: {} }")["value"]["value"], json!({ "#set": [] }));
    }
}
