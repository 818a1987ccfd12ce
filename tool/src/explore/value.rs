//! Parses the `Debug` output of a value into its parts.
//!
//! Output that is not in the format of `derive(Debug)` has no parts.

/// The text of a value, and its parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value<'a> {
    /// The whole text.
    pub text: &'a str,
    /// The text before the parts: the name of a type or of a variant.
    pub head: &'a str,
    /// The parts, in their order.
    pub parts: Vec<Part<'a>>,
}

/// A part of a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part<'a> {
    /// The name of a field, or the key of an entry.
    pub label: Option<&'a str>,
    /// The value of the part.
    pub value: Value<'a>,
}

impl<'a> Value<'a> {
    /// Parses a text.
    pub fn of(text: &'a str) -> Self {
        let text = text.trim();
        let (head, parts) = taken_apart(text).unwrap_or((text, Vec::new()));
        Value { text, head, parts }
    }

    /// The counterpart in another value of the part at this place: the part with the same label, in a list the part at
    /// the same place, in a set the same value.
    pub fn counterpart<'b>(&self, place: usize, before: &'b Value<'a>) -> Option<&'b Value<'a>> {
        let part = &self.parts[place];
        let is_set = self.text[self.head.len()..].starts_with('{');
        let found = match part.label {
            Some(_) => before.parts.iter().find(|other| other.label == part.label),
            None if is_set => before.parts.iter().find(|other| *other == part),
            None => before.parts.get(place).filter(|other| other.label.is_none()),
        };
        found.map(|found| &found.value)
    }
}

fn taken_apart(text: &str) -> Option<(&str, Vec<Part<'_>>)> {
    let marks = marks(text)?;
    let mut outer = marks.iter().filter(|mark| mark.depth == 0 && !matches!(mark.sign, ',' | ':'));
    let (open, close) = (outer.next()?.place, outer.next()?.place);
    if close + 1 != text.len() || text[open + 1..close].trim().is_empty() {
        return None;
    }
    let commas = marks.iter().filter(|mark| mark.depth == 1 && mark.sign == ',').map(|mark| mark.place);
    let colons: Vec<usize> = marks.iter().filter(|mark| mark.depth == 1 && mark.sign == ':').map(|m| m.place).collect();
    let mut parts = Vec::new();
    let mut from = open + 1;
    for to in commas.chain([close]) {
        let colon = colons.iter().find(|colon| (from..to).contains(colon));
        let label = colon.map(|colon| text[from..*colon].trim());
        let value = Value::of(&text[colon.map_or(from, |colon| colon + 1)..to]);
        parts.push(Part { label, value });
        from = to + 1;
    }
    Some((text[..open].trim_end(), parts))
}

/// A character that separates something.
struct Mark {
    place: usize,
    sign: char,
    /// The number of brackets that are open around it.
    depth: usize,
}

/// The brackets, commas and colons before blanks outside of quotations; `None` if the brackets do not match.
fn marks(text: &str) -> Option<Vec<Mark>> {
    let mut marks = Vec::new();
    let mut open = Vec::new();
    let mut place = 0;
    while let Some(sign) = text[place..].chars().next() {
        match sign {
            '"' | '\'' => {
                place += quoted(&text[place..], sign).unwrap_or(1);
                continue;
            }
            '(' | '[' | '{' => {
                marks.push(Mark { place, sign, depth: open.len() });
                open.push(sign);
            }
            ')' | ']' | '}' => {
                let opened = open.pop()?;
                if !matches!((opened, sign), ('(', ')') | ('[', ']') | ('{', '}')) {
                    return None;
                }
                marks.push(Mark { place, sign, depth: open.len() });
            }
            ',' => marks.push(Mark { place, sign, depth: open.len() }),
            ':' if text[place + 1..].starts_with(' ') => marks.push(Mark { place, sign, depth: open.len() }),
            _ => {}
        }
        place += sign.len_utf8();
    }
    open.is_empty().then_some(marks)
}

/// The length in bytes of the quotation at the start of the text. An apostrophe begins a quotation only before a single
/// character.
fn quoted(text: &str, quote: char) -> Option<usize> {
    let mut escaped = false;
    for (inside, (place, sign)) in text.char_indices().skip(1).enumerate() {
        match sign {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            _ if sign == quote => return Some(place + 1),
            _ if quote == '\'' && inside == 1 && !text.starts_with("'\\") => return None,
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    #[derive(Debug)]
    #[allow(dead_code)]
    struct Sample {
        name: &'static str,
        sign: char,
        nested: Option<(u8, [u8; 2])>,
        by_key: BTreeMap<(u8, char), BTreeSet<u8>>,
    }

    fn labels<'a>(value: &Value<'a>) -> Vec<&'a str> {
        value.parts.iter().map(|part| part.label.unwrap_or("")).collect()
    }

    #[test]
    fn fields_and_entries_are_found() {
        let by_key = BTreeMap::from([((1, ':'), BTreeSet::from([2, 3])), ((4, '\''), BTreeSet::new())]);
        let sample = Sample { name: "a, \"b: {", sign: '}', nested: Some((1, [2, 3])), by_key };
        let text = format!("{sample:?}");
        let value = Value::of(&text);
        assert_eq!((value.head, labels(&value)), ("Sample", vec!["name", "sign", "nested", "by_key"]));
        let texts: Vec<&str> = value.parts.iter().map(|part| part.value.text).collect();
        assert_eq!(texts[..3], [r#""a, \"b: {""#, "'}'", "Some((1, [2, 3]))"]);
        assert_eq!(labels(&value.parts[3].value), ["(1, ':')", "(4, '\\'')"]);
        assert_eq!(value.parts[2].value.parts[0].value.parts[1].value.text, "[2, 3]");
    }

    #[test]
    fn what_is_no_value_is_left_as_it_is() {
        for text in ["", "7", "{}", "p0 → p1", "(1) and (2)", "(]", "}{", "don't (", "\"", "'", "a: b, c", "[, {"] {
            assert_eq!(Value::of(text), Value { text, head: text, parts: Vec::new() }, "{text}");
        }
        assert_eq!(Value::of("it isn't (1, 2)").parts.len(), 2);
    }

    #[test]
    fn parts_are_compared_with_what_they_were() {
        let was = |now: &str, before: &str| {
            let (now, before) = (Value::of(now), Value::of(before));
            let counterpart = |place| now.counterpart(place, &before).map(|value| value.text.to_string());
            (0..now.parts.len()).map(counterpart).collect::<Vec<_>>()
        };
        let some = |text: &str| Some(text.to_string());
        assert_eq!(was("A { b: 2, c: 3 }", "A { c: 1 }"), vec![None, some("1")]);
        assert_eq!(was("{2, 3}", "{1, 2}"), vec![some("2"), None]);
        assert_eq!(was("[2, 3]", "[1]"), vec![some("1"), None]);
    }
}
