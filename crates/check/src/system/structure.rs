//! Parses the `Debug` output of a value into its parts, and matches the parts of two versions of a value.
//!
//! Text traces, the ITF export and the Explorer share this code. Output that is not in the format of `derive(Debug)`
//! has no parts. This is not a stable interface.

use std::collections::HashMap;
use std::ops::Range;

/// The width below which a long value is shown without its parts.
const NARROW: usize = 20;

/// The text of a value, and its parts.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Value<'a> {
    /// The whole text.
    pub text: &'a str,
    /// The text before the parts: the name of a type or of a variant.
    pub head: &'a str,
    /// The bracket that opens the parts, or `None` if the value has no structure.
    pub bracket: Option<char>,
    /// The parts, in order.
    pub parts: Vec<Part<'a>>,
}

/// A field, an entry or an element of a value.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Part<'a> {
    /// The name of a field, or the key of an entry.
    pub label: Option<&'a str>,
    /// The value of the part.
    pub value: Value<'a>,
}

/// How the parts of a value correspond to those of an earlier version.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Matching {
    /// For each part, its index in the earlier version, or `None` if it is new.
    pub origins: Vec<Option<usize>>,
    /// The indices of the earlier version's parts that were removed.
    pub removed: Vec<usize>,
}

impl<'a> Value<'a> {
    /// Parses a text.
    pub fn of(text: &'a str) -> Self {
        let text = text.trim();
        marks(text).map_or(Value::atom(text), |marks| parsed(text, 0..text.len(), &marks))
    }

    fn atom(text: &'a str) -> Self {
        Value { text, head: text, bracket: None, parts: Vec::new() }
    }

    /// Returns `true` for a list, a set or a map.
    pub(crate) fn is_collection(&self) -> bool {
        self.head.is_empty() && matches!(self.bracket, Some('[' | '{'))
    }

    /// Matches the parts with those of `before`: fields by name, entries by key, and members of a set by value.
    /// Elements of a list are matched by position, except that an unchanged end of the list may move.
    pub fn matching(&self, before: &Value<'_>) -> Matching {
        let origins = if self.bracket == Some('{') { self.by_key(before) } else { self.by_position(before) };
        let mut kept = vec![false; before.parts.len()];
        origins.iter().flatten().for_each(|origin| kept[*origin] = true);
        Matching { origins, removed: (0..kept.len()).filter(|index| !kept[*index]).collect() }
    }

    fn by_key(&self, before: &Value<'_>) -> Vec<Option<usize>> {
        // Keys that differ can have the same text, so each index is used once.
        let mut indices: HashMap<&str, Vec<usize>> = HashMap::new();
        for (index, part) in before.parts.iter().enumerate().rev() {
            indices.entry(part.key()).or_default().push(index);
        }
        self.parts.iter().map(|part| indices.get_mut(part.key())?.pop()).collect()
    }

    fn by_position(&self, before: &Value<'_>) -> Vec<Option<usize>> {
        let (new, old) = (&self.parts, &before.parts);
        let same = |(one, other): &(&Part<'_>, &Part<'_>)| one.value.text == other.value.text;
        let prefix = new.iter().zip(old).take_while(same).count();
        let suffix = new[prefix..].iter().rev().zip(old[prefix..].iter().rev()).take_while(same).count();
        let origin = |index: usize| match new.len() - index {
            from_end if from_end <= suffix => Some(old.len() - from_end),
            _ => (index < old.len() - suffix).then_some(index),
        };
        (0..new.len()).map(origin).collect()
    }

    /// Returns the text in about `width` characters. A long collection keeps its first elements, and a long record
    /// keeps all of its field names.
    pub fn elided(&self, width: usize) -> String {
        let Some((end, _)) = self.text.char_indices().nth(width) else { return self.text.to_string() };
        let Some(open) = self.bracket.and_then(|bracket| self.text.find(bracket)) else {
            return format!("{}…", &self.text[..end]);
        };
        let parts = match self.is_collection() {
            _ if width <= NARROW => vec!["…".to_string()],
            true => self.first_parts(width),
            false => self.all_parts(width),
        };
        let space = if self.text[open + 1..].starts_with(' ') { " " } else { "" };
        format!("{}{space}{}{space}{}", &self.text[..=open], parts.join(", "), &self.text[self.text.len() - 1..])
    }

    fn first_parts(&self, width: usize) -> Vec<String> {
        let (mut shown, mut used) = (Vec::new(), 0);
        for part in &self.parts {
            let text = part.elided(width - 2);
            used += text.chars().count() + 2;
            if used > width && !shown.is_empty() {
                shown.push(format!("… {} more", self.parts.len() - shown.len()));
                break;
            }
            shown.push(text);
        }
        shown
    }

    /// Returns all parts. The long ones share the width that the short ones leave.
    fn all_parts(&self, width: usize) -> Vec<String> {
        let lengths = self.parts.iter().map(|part| part.value.text.chars().count());
        let (short, long): (Vec<usize>, Vec<usize>) = lengths.partition(|length| *length <= NARROW);
        let labels: usize = self.parts.iter().map(|part| part.label.map_or(2, |label| label.len() + 4)).sum();
        let left = width.saturating_sub(self.head.len() + labels + short.iter().sum::<usize>());
        self.parts.iter().map(|part| part.elided((left / long.len().max(1)).max(NARROW))).collect()
    }
}

impl<'a> Part<'a> {
    fn key(&self) -> &'a str {
        self.label.unwrap_or(self.value.text)
    }

    fn elided(&self, width: usize) -> String {
        let value = self.value.elided(width);
        self.label.map_or(value.clone(), |label| format!("{}: {value}", Value::of(label).elided(width)))
    }
}

/// Parses `text[range]`, which has these `marks`.
fn parsed<'a>(text: &'a str, range: Range<usize>, marks: &[Mark]) -> Value<'a> {
    let own = text[range.clone()].trim_end();
    let (end, own) = (range.start + own.len(), own.trim_start());
    let Some(open) = marks.iter().position(|mark| mark.span > 0) else { return Value::atom(own) };
    let close = open + marks[open].span;
    if marks[close].place + 1 != end {
        return Value::atom(own);
    }
    let (mut parts, mut label, mut from, mut index) = (Vec::new(), None, open, open + 1);
    while index <= close {
        let Mark { place, sign, span } = marks[index];
        if span == 0 && (sign != b':' || label.is_none()) {
            let piece = marks[from].place + 1..place;
            if sign == b':' {
                label = Some(text[piece].trim());
            } else {
                let value = parsed(text, piece, &marks[from + 1..index]);
                // Otherwise it is an empty collection, or the end of a tuple of one element.
                if !value.text.is_empty() || label.is_some() {
                    parts.push(Part { label: label.take(), value });
                }
            }
            from = index;
        }
        index += span + 1;
    }
    let head = text[end - own.len()..marks[open].place].trim_end();
    Value { text: own, head, bracket: Some(marks[open].sign.into()), parts }
}

/// A character that separates something.
#[derive(Clone, Copy)]
struct Mark {
    place: usize,
    sign: u8,
    /// For an opening bracket, the number of marks up to its closing one. Otherwise 0.
    span: usize,
}

/// The brackets, commas and colons before blanks outside of quotations; `None` if the brackets do not match.
fn marks(text: &str) -> Option<Vec<Mark>> {
    let (mut marks, mut open) = (Vec::<Mark>::with_capacity(text.len() / 4), Vec::new());
    let (bytes, mut place) = (text.as_bytes(), 0);
    while let Some(&sign) = bytes.get(place) {
        let mark = Mark { place, sign, span: 0 };
        match sign {
            b'"' | b'\'' => place += quoted(&text[place..], sign.into()).map_or(0, |length| length - 1),
            b'(' | b'[' | b'{' => {
                open.push(marks.len());
                marks.push(mark);
            }
            b')' | b']' | b'}' => {
                let opened = open.pop()?;
                if !matches!((marks[opened].sign, sign), (b'(', b')') | (b'[', b']') | (b'{', b'}')) {
                    return None;
                }
                marks[opened].span = marks.len() - opened;
                marks.push(mark);
            }
            b',' => marks.push(mark),
            b':' if bytes.get(place + 1) == Some(&b' ') => marks.push(mark),
            _ => {}
        }
        place += 1;
    }
    open.is_empty().then_some(marks)
}

/// The length in bytes of the quotation at the start of the text. An apostrophe begins a quotation only before a single
/// character.
pub(super) fn quoted(text: &str, quote: char) -> Option<usize> {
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
    fn unparsable_text_becomes_an_atom() {
        for text in ["", "7", "p0 → p1", "(1) and (2)", "(]", "}{", "don't (", "\"", "'", "a: b, c", "[, {"] {
            assert_eq!(Value::of(text), Value::atom(text), "{text}");
        }
        assert_eq!(Value::of("it isn't (1, 2)").parts.len(), 2);
    }

    #[test]
    fn a_part_is_parsed_like_a_whole_text() {
        for part in ["7", "é (1) and (2)", "A { b: [], c: (1,) }", "{(1, 2): x: [y]}", "it isn't ( 1 , \"(\" )"] {
            let text = format!("Outer {{ first:  {part} , second: ({part}) }}");
            let [first, second] = &Value::of(&text).parts[..] else { panic!("{text}") };
            assert_eq!([&first.value, &second.value.parts[0].value], [&Value::of(part); 2]);
        }
    }

    #[test]
    fn parts_are_matched_with_their_earlier_versions() {
        let matching = |before: &str, now: &str| {
            let Matching { origins, removed } = Value::of(now).matching(&Value::of(before));
            (origins, removed)
        };
        assert_eq!(matching("A { c: 1 }", "A { b: 2, c: 3 }"), (vec![None, Some(0)], vec![]));
        assert_eq!(matching("{1, 2}", "{2, 3}"), (vec![Some(1), None], vec![0]));
        assert_eq!(matching("[1]", "[2, 3]"), (vec![Some(0), None], vec![]));
        assert_eq!(matching("[1, 2, 3]", "[2, 3]"), (vec![Some(1), Some(2)], vec![0]));
        assert_eq!(matching("[1, 1, 1]", "[1]"), (vec![Some(0)], vec![1, 2]));
        assert_eq!(matching("{}", "{1: 2}"), (vec![None], vec![]));
    }

    #[test]
    fn long_values_keep_their_structure() {
        let text = format!("Put {{ value: {:?}, key: {:?}, version: 7 }}", vec![0; 65_536], "é".repeat(999));
        let expected =
            "Put { value: [0, 0, 0, 0, 0, 0, 0, 0, … 65528 more], key: \"ééééééééééééééééééééééé…, version: 7 }";
        assert_eq!(Value::of(&text).elided(80), expected);
        assert_eq!(Value::of(&text).elided(NARROW), "Put { … }");
    }
}
