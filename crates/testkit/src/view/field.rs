//! Finds the parts of a state by their names in its `Debug` output.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::fmt::{self, Display, Formatter};
use synod::system::structure::{Part, Value};

/// The paths that a view has looked up, each with whether it was found.
pub(super) type Lookups = Vec<(&'static str, bool)>;

/// A part of a state, as `Debug` prints it. `Some` is transparent. A field that does not exist has no text or items.
#[derive(Clone, Copy)]
pub struct Field<'a> {
    key: &'a str,
    value: Option<&'a Value<'a>>,
    lookups: &'a RefCell<Lookups>,
}

impl<'a> Field<'a> {
    pub(super) fn new(value: &'a Value<'a>, lookups: &'a RefCell<Lookups>) -> Self {
        Field { key: "", value: Some(value), lookups }
    }

    /// Calls `read` with the whole of `state`. A property can use this to read private fields.
    ///
    /// # Panics
    ///
    /// Panics if `read` looks up a path that does not exist, because the property would hold vacuously.
    pub fn inspect(state: &dyn fmt::Debug, read: &dyn Fn(Field<'_>) -> bool) -> bool {
        let (text, lookups) = (format!("{state:?}"), RefCell::default());
        let result = read(Field::new(&Value::of(&text), &lookups));
        if let Some((path, _)) = lookups.take().into_iter().find(|(_, exists)| !exists) {
            panic!("the state has no field {path}");
        }
        result
    }

    /// Like [`inspect`](Self::inspect), but returns any value, so that an assertion can compare two states.
    ///
    /// # Panics
    ///
    /// Panics if `read` looks up a path that does not exist.
    pub fn read<T>(state: &dyn fmt::Debug, read: impl Fn(Field<'_>) -> T) -> T {
        let result = Cell::new(None);
        Field::inspect(state, &|field| result.replace(Some(read(field))).is_none());
        result.into_inner().expect("`inspect` calls its closure")
    }

    /// Returns the field at a path such as `ballot.term`. Each name selects the least deeply nested field with that
    /// name, so the path need not mention the layers around an actor.
    pub fn get(&self, path: &'static str) -> Self {
        let found = path.split('.').fold(*self, |field, name| field.with(field.nearest(name)));
        self.lookups.borrow_mut().push((path, found.exists()));
        found
    }

    /// Returns the elements of a collection or tuple, the entries of a map, or the fields of a struct.
    pub fn items(&self) -> Vec<Self> {
        self.parts().iter().map(|part| self.with(Some(part))).collect()
    }

    /// Returns one of the [items](Self::items).
    pub fn item(&self, index: usize) -> Self {
        self.with(self.parts().get(index))
    }

    /// Returns the key of a map entry, or the name of a struct field.
    pub fn key(&self) -> &'a str {
        self.key
    }

    /// Returns the name of the variant or type, or the whole text of a value without items.
    pub fn name(&self) -> &'a str {
        self.value.map_or("", |value| value.head)
    }

    /// Returns the `Debug` text.
    pub fn text(&self) -> &'a str {
        self.value.map_or("", |value| value.text)
    }

    /// Returns `true` if the state has this field.
    pub fn exists(&self) -> bool {
        self.value.is_some()
    }

    /// Returns `true` if the field is missing, `None`, `()` or an empty collection.
    pub fn is_empty(&self) -> bool {
        matches!(self.text(), "" | "None" | "()" | "[]" | "{}")
    }

    /// Returns the value of an unsigned integer, or of a process ID.
    pub fn number(&self) -> Option<usize> {
        let digits = if self.name() == "Id" { self.item(0) } else { *self };
        digits.text().trim_start_matches('p').parse().ok()
    }

    /// Returns the value of a `Duration` in seconds.
    pub fn seconds(&self) -> Option<f64> {
        let units = [("ns", 1e9), ("µs", 1e6), ("ms", 1e3), ("s", 1.0)];
        units.into_iter().find_map(|(unit, scale)| Some(self.text().strip_suffix(unit)?.parse::<f64>().ok()? / scale))
    }

    fn parts(&self) -> &'a [Part<'a>] {
        self.value.map_or(&[], |value| &value.parts)
    }

    fn nearest(&self, name: &str) -> Option<&'a Part<'a>> {
        let mut queue = VecDeque::from_iter(self.parts());
        while let Some(part) = queue.pop_front() {
            if part.label == Some(name) {
                return Some(part);
            }
            queue.extend(&part.value.parts);
        }
        None
    }

    fn with(&self, part: Option<&'a Part<'a>>) -> Self {
        let value = part.map(|part| match (part.value.head, &part.value.parts[..]) {
            ("Some", [inner]) => &inner.value,
            _ => &part.value,
        });
        Field { key: part.and_then(|part| part.label).unwrap_or_default(), value, ..*self }
    }
}

/// Formats briefly: without `Some` and the names of structs, and with a dash for `None` or an empty collection.
impl Display for Field<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Some(value) = self.value else { return Ok(()) };
        if value.parts.is_empty() {
            return f.write_str(if self.is_empty() { "–" } else { value.text });
        }
        let (name, open, close) = match value.bracket {
            Some('[') => ("", '[', ']'),
            Some('{') if value.head.is_empty() => ("", '{', '}'),
            Some('{') => ("", '(', ')'),
            _ => (value.head, '(', ')'),
        };
        let item =
            |item: Field<'_>| if item.key.is_empty() { item.to_string() } else { format!("{}: {item}", item.key) };
        write!(f, "{name}{open}{}{close}", Vec::from_iter(self.items().into_iter().map(item)).join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_id_is_read_from_a_state() {
        let state = (stateright::actor::Id::from(3), Some(4));
        assert_eq!(Field::read(&state, |state| [0, 1].map(|index| state.item(index).number())), [Some(3), Some(4)]);
    }

    #[test]
    fn a_path_selects_the_nearest_fields() {
        let value = Value::of("S { a: A { term: 1, vote: Some(p2) }, term: 7, at: 1.5ms, map: {p0: [None, Put(3)]} }");
        let lookups = RefCell::default();
        let state = Field::new(&value, &lookups);
        let numbers = ["term", "a.term", "vote", "a.at"].map(|path| state.get(path).number());
        assert_eq!(numbers, [Some(7), Some(1), Some(2), None]);
        assert_eq!(lookups.borrow()[2..], [("vote", true), ("a.at", false)]);
        assert_eq!((state.get("at").seconds(), state.get("map").item(0).key()), (Some(0.0015), "p0"));
        assert_eq!(format!("{} {}", state.get("a"), state.get("map")), "(term: 1, vote: p2) {p0: [–, Put(3)]}");
    }
}
