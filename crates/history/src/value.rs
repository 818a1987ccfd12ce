//! The values and keys of a history.

use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};

/// A value of EDN or JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Value {
    #[default]
    Nil,
    Integer(i64),
    /// A string, keyword or symbol. They are not distinguished, because JSON has only strings.
    Text(Box<str>),
    /// Any other scalar, such as `true` or `1.5`, as it is written.
    Literal(Box<str>),
    List(Box<[Value]>),
    /// Sorted, and without duplicates.
    Set(Box<[Value]>),
    Map(Box<[(Value, Value)]>),
}

impl Value {
    /// Creates a set.
    pub fn set(mut elements: Vec<Value>) -> Value {
        elements.sort_unstable();
        elements.dedup();
        Value::Set(elements.into())
    }

    /// Returns `true` if any text in the value contains `character`.
    pub fn contains(&self, character: char) -> bool {
        match self {
            Value::Nil | Value::Integer(_) => false,
            Value::Text(text) | Value::Literal(text) => text.contains(character),
            Value::List(elements) | Value::Set(elements) => elements.iter().any(|it| it.contains(character)),
            Value::Map(entries) => entries.iter().any(|(key, it)| key.contains(character) || it.contains(character)),
        }
    }

    /// Returns the elements of a list or set. `nil` has none.
    pub fn elements(&self) -> Option<&[Value]> {
        match self {
            Value::Nil => Some(&[]),
            Value::List(elements) | Value::Set(elements) => Some(elements),
            _ => None,
        }
    }

    /// Returns the elements of a list of length `N`.
    pub fn tuple<const N: usize>(&self) -> Option<&[Value; N]> {
        match self {
            Value::List(elements) => elements[..].try_into().ok(),
            _ => None,
        }
    }

    /// Returns the number of values in this one, counting each element of a collection and each 24 bytes of text.
    pub fn size(&self) -> usize {
        1 + match self {
            Value::Nil | Value::Integer(_) => 0,
            Value::Text(text) | Value::Literal(text) => text.len() / size_of::<Value>(),
            Value::List(elements) | Value::Set(elements) => elements.iter().map(Value::size).sum(),
            Value::Map(entries) => entries.iter().map(|(key, value)| key.size() + value.size()).sum(),
        }
    }

    /// Returns the value as a name: without quotation marks, but with control characters escaped.
    pub fn name(&self) -> String {
        match self {
            Value::Text(text) => text.escape_debug().to_string(),
            other => other.to_string(),
        }
    }

    /// Returns the value for a message, shortened if it is long.
    pub fn brief(&self) -> String {
        shortened(&self.to_string(), 60)
    }
}

/// Replaces the middle of a text that has more than `width` characters by an ellipsis.
pub fn shortened(text: &str, width: usize) -> String {
    let length = text.chars().count();
    if length <= width {
        return text.to_string();
    }
    let head = width / 2;
    text.chars().take(head).chain(['…']).chain(text.chars().skip(length - (width - head - 1))).collect()
}

impl Display for Value {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nil"),
            Value::Integer(number) => write!(f, "{number}"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::Literal(text) => write!(f, "{}", text.escape_debug()),
            Value::List(elements) => write_elements(f, "[", elements, "]"),
            Value::Set(elements) => write_elements(f, "#{", elements, "}"),
            Value::Map(entries) => {
                f.write_str("{")?;
                for (index, (key, value)) in entries.iter().enumerate() {
                    write!(f, "{}{key} {value}", if index == 0 { "" } else { ", " })?;
                }
                f.write_str("}")
            }
        }
    }
}

/// Writes the elements one by one, because a collection may have millions.
fn write_elements(f: &mut Formatter<'_>, open: &str, elements: &[Value], close: &str) -> fmt::Result {
    f.write_str(open)?;
    for (index, element) in elements.iter().enumerate() {
        write!(f, "{}{element}", if index == 0 { "" } else { " " })?;
    }
    f.write_str(close)
}
