//! The values and keys of a history.

use std::fmt::{self, Display, Formatter};

/// A value of EDN or JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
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
        let joined = |elements: &[Value]| Vec::from_iter(elements.iter().map(Value::to_string)).join(" ");
        match self {
            Value::Nil => f.write_str("nil"),
            Value::Integer(number) => write!(f, "{number}"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::Literal(text) => write!(f, "{}", text.escape_debug()),
            Value::List(elements) => write!(f, "[{}]", joined(elements)),
            Value::Set(elements) => write!(f, "#{{{}}}", joined(elements)),
            Value::Map(entries) => {
                let entries = Vec::from_iter(entries.iter().map(|(key, value)| format!("{key} {value}")));
                write!(f, "{{{}}}", entries.join(", "))
            }
        }
    }
}
