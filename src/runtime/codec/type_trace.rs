//! Finds the shape of a type by deserializing sample values, one for each enum variant and each collection.
//!
//! The crate serde-reflection does the same, but must be given each nested enum, and fails altogether at a type that
//! rejects its sample. Here only the rest of that sample stays unknown.

use serde::de::value::MapDeserializer;
use serde::de::{self, DeserializeOwned, DeserializeSeed, IntoDeserializer, Visitor};
use std::any::type_name;
use std::collections::{BTreeMap, VecDeque};
use std::fmt::{self, Display};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The limits on the size and the depth of a shape. A larger type is traced breadth-first, as far as they allow.
const NODES: usize = 2000;
const DEPTH: usize = 32;

/// The kinds of node whose children are fields and variants.
pub(in crate::runtime) const FIELDS: &str = "struct";
pub(in crate::runtime) const VARIANTS: &str = "enum";

/// The kind and the place of the extra child of an enum with aliases, which lists all names that the enum accepts.
pub(in crate::runtime) const ACCEPTED: &str = "accepted";

/// The strings that are tried in turn, for types that parse one.
const STRINGS: [&str; 9] = [
    "1",
    "2000-01-01T00:00:00Z",
    "2000-01-01T00:00:00",
    "2000-01-01",
    "00:00:00",
    "https://example.org/",
    "user@example.org",
    "1.0.0",
    "00000000-0000-4000-8000-000000000000",
];

pub(in crate::runtime) struct Trace {
    /// The nodes of the type by their paths.
    pub shape: BTreeMap<String, String>,
    /// How serde names the enum at each path.
    pub enums: BTreeMap<String, Naming>,
    /// Whether a part of the type needs a self-describing encoding.
    pub needs_names: bool,
}

/// What a serializer learns about the enum of a variant.
#[derive(Clone, Debug)]
pub(in crate::runtime) enum Naming {
    Enum(&'static str),
    /// An internally tagged enum shows only the name of its tag.
    Tag(String),
}

/// The reason why a sample is rejected.
#[derive(Debug)]
enum Error {
    MissingField(&'static str),
    /// It has the names that the enum accepts.
    UnknownVariant(&'static [&'static str]),
    Other,
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the type rejects the sample")
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: Display>(_: T) -> Self {
        Error::Other
    }

    fn missing_field(field: &'static str) -> Self {
        Error::MissingField(field)
    }

    fn unknown_variant(_: &str, expected: &'static [&'static str]) -> Self {
        Error::UnknownVariant(expected)
    }
}

/// Passes each sample to `visit`.
pub(in crate::runtime) fn trace<T: DeserializeOwned>(mut visit: impl FnMut(T)) -> Trace {
    let mut tracer = Tracer { targets: VecDeque::from([String::new()]), ..Tracer::default() };
    while tracer.shape.len() < NODES
        && let Some(target) = tracer.targets.pop_front()
    {
        (tracer.target, tracer.path, tracer.ancestors) = (target, String::new(), Vec::new());
        // What was seen before a failure is recorded.
        let sample = catch_unwind(AssertUnwindSafe(|| T::deserialize(&mut tracer).map(&mut visit)));
        if let Some(path) = tracer.last_string.take().filter(|_| !matches!(sample, Ok(Ok(())))) {
            let rejected = tracer.rejected.entry(path).or_default();
            *rejected += 1;
            if *rejected < STRINGS.len() {
                tracer.targets.push_front(tracer.target.clone());
            }
        }
    }
    Trace { shape: tracer.shape, enums: tracer.enums, needs_names: tracer.needs_names }
}

#[derive(Default)]
struct Tracer {
    shape: BTreeMap<String, String>,
    /// The paths that later samples must reach.
    targets: VecDeque<String>,
    target: String,
    path: String,
    /// The types of the enums and collections above `path`.
    ancestors: Vec<&'static str>,
    /// The path of the last node, if that is a string.
    last_string: Option<String>,
    last_struct: &'static str,
    /// The number of strings that were rejected at each path.
    rejected: BTreeMap<String, usize>,
    /// The first field that the self-describing type at each path has missed. An enum misses its tag.
    tags: BTreeMap<String, &'static str>,
    enums: BTreeMap<String, Naming>,
    needs_names: bool,
}

impl Tracer {
    fn record(&mut self, kind: &str, names: &[&str]) {
        if self.shape.len() < NODES {
            self.shape.entry(self.path.clone()).or_insert_with(|| node(kind, names));
        }
    }

    /// Records an enum or a collection of type `T`, and returns the child that leads to the target, if one does.
    fn choose<T>(&mut self, kind: &str, names: &[&str], choices: usize) -> Option<usize> {
        if !self.shape.contains_key(&self.path) && !self.ancestors.contains(&type_name::<T>()) {
            self.targets.extend((0..choices).map(|choice| format!("{}/{choice}", self.path)));
            self.record(kind, names);
        }
        self.target.strip_prefix(&self.path)?.strip_prefix('/')?.split('/').next()?.parse().ok()
    }

    fn child<T>(&mut self, index: usize, visit: impl FnOnce(&mut Self) -> Result<T, Error>) -> Result<T, Error> {
        self.last_string = None;
        if self.path.matches('/').count() >= DEPTH {
            return Err(Error::Other);
        }
        let length = self.path.len();
        self.path += &format!("/{index}");
        let value = visit(self);
        self.path.truncate(length);
        value
    }

    fn within<T>(&mut self, visit: impl FnOnce(&mut Self) -> Result<T, Error>) -> Result<T, Error> {
        self.ancestors.push(type_name::<T>());
        let value = visit(self);
        self.ancestors.pop();
        value
    }

    /// serde lists aliases among the names, which then say nothing about positions.
    fn forget_names(&mut self, kind: &str, count: usize) {
        if let Some(node) = self.shape.get_mut(&self.path) {
            *node = kind.to_string() + &",".repeat(count);
        }
    }

    /// Each alias leads to one position that the enum rejects. The first of those is the number of its variants.
    fn forget_variants(&mut self, names: &[&str], rejected: usize) {
        let place = format!("{}/{ACCEPTED}", self.path);
        if self.shape.contains_key(&self.path) && !self.shape.contains_key(&place) {
            self.shape.insert(place, node(ACCEPTED, names));
            self.forget_names(VARIANTS, rejected);
        }
    }

    fn fields<'d, V: Visitor<'d>>(&mut self, names: &[&str], visitor: V) -> Result<V::Value, Error> {
        self.record(FIELDS, names);
        let mut fields = Children { tracer: self, next: 0, count: names.len() };
        let (value, count) = (visitor.visit_seq(&mut fields)?, fields.next);
        if count < names.len() {
            self.forget_names(FIELDS, count);
        }
        Ok(value)
    }
}

fn node(kind: &str, names: &[&str]) -> String {
    names.iter().fold(kind.to_string(), |node, name| node + "," + &name.replace(',', " "))
}

macro_rules! samples {
    ($($method:ident $kind:literal $visit:ident $sample:expr;)*) => {$(
        fn $method<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
            self.record($kind, &[]);
            visitor.$visit($sample)
        }
    )*};
}

impl<'d> de::Deserializer<'d> for &mut Tracer {
    type Error = Error;

    // Numbers may have to be positive, and bytes a UUID.
    samples! {
        deserialize_bool "bool" visit_bool false;
        deserialize_i8 "i8" visit_i8 1;
        deserialize_i16 "i16" visit_i16 1;
        deserialize_i32 "i32" visit_i32 1;
        deserialize_i64 "i64" visit_i64 1;
        deserialize_i128 "i128" visit_i128 1;
        deserialize_u8 "u8" visit_u8 1;
        deserialize_u16 "u16" visit_u16 1;
        deserialize_u32 "u32" visit_u32 1;
        deserialize_u64 "u64" visit_u64 1;
        deserialize_u128 "u128" visit_u128 1;
        deserialize_f32 "f32" visit_f32 1.0;
        deserialize_f64 "f64" visit_f64 1.0;
        deserialize_char "char" visit_char '1';
        deserialize_bytes "bytes" visit_bytes &[1; 16];
        deserialize_byte_buf "bytes" visit_bytes &[1; 16];
    }

    serde::forward_to_deserialize_any!(<V: Visitor<'d>> ignored_any);

    /// An adjacently tagged enum poses as a struct, whose first field is the name of the variant.
    fn deserialize_identifier<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.needs_names = true;
        if let Err(Error::UnknownVariant(variants)) = visitor.visit_str("") {
            self.record(VARIANTS, variants);
            self.enums.insert(self.path.clone(), Naming::Enum(self.last_struct));
        }
        Err(Error::Other)
    }

    /// An internally tagged enum names its tag in one error, and its variants in the next.
    fn deserialize_any<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.needs_names = true;
        let tag = self.tags.get(&self.path).copied();
        let probe = MapDeserializer::<_, Error>::new(tag.map(|tag| (tag, "")).into_iter());
        match (visitor.visit_map(probe), tag) {
            (Ok(value), _) => return Ok(value),
            (Err(Error::MissingField(tag)), None) => {
                self.tags.insert(self.path.clone(), tag);
                self.targets.push_front(self.target.clone());
            }
            (Err(Error::UnknownVariant(variants)), Some(tag)) => {
                self.record(VARIANTS, variants);
                self.enums.insert(self.path.clone(), Naming::Tag(tag.into()));
            }
            _ => {}
        }
        Err(Error::Other)
    }

    fn deserialize_str<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.record("string", &[]);
        self.last_string = Some(self.path.clone());
        visitor
            .visit_borrowed_str(STRINGS.get(self.rejected.get(&self.path).map_or(0, |it| *it)).unwrap_or(&STRINGS[0]))
    }

    fn deserialize_string<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_unit<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        self.record(FIELDS, &[]);
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'d>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'d>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_option<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.choose::<V::Value>("option", &[""], 1) {
            Some(_) => self.within(|tracer| tracer.child(0, |tracer| visitor.visit_some(tracer))),
            None => visitor.visit_none(),
        }
    }

    fn deserialize_seq<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        let count = self.choose::<V::Value>("sequence", &[""], 1).map_or(0, |_| 1);
        self.within(|tracer| visitor.visit_seq(Children { tracer, next: 0, count }))
    }

    fn deserialize_map<V: Visitor<'d>>(self, visitor: V) -> Result<V::Value, Error> {
        let count = self.choose::<V::Value>("map", &["", ""], 1).map_or(0, |_| 2);
        self.within(|tracer| visitor.visit_map(Children { tracer, next: 0, count }))
    }

    fn deserialize_tuple<V: Visitor<'d>>(self, count: usize, visitor: V) -> Result<V::Value, Error> {
        self.fields(&vec![""; count], visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'d>>(self, _: &str, count: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_tuple(count, visitor)
    }

    fn deserialize_struct<V: Visitor<'d>>(
        self,
        name: &'static str,
        names: &[&str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.last_struct = name;
        self.fields(names, visitor)
    }

    fn deserialize_enum<V: Visitor<'d>>(
        self,
        name: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.enums.insert(self.path.clone(), Naming::Enum(name));
        // Within itself, an enum tries its variants in turn, since one of them ends the recursion.
        let nesting = self.ancestors.iter().filter(|name| **name == type_name::<V::Value>()).count();
        let index = self.choose::<V::Value>(VARIANTS, names, names.len()).unwrap_or(nesting % names.len().max(1));
        self.within(|tracer| visitor.visit_enum(Variant { tracer, index, names }))
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

struct Children<'t> {
    tracer: &'t mut Tracer,
    next: usize,
    count: usize,
}

impl<'d> de::SeqAccess<'d> for Children<'_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        if self.next == self.count {
            return Ok(None);
        }
        self.next += 1;
        self.tracer.child(self.next - 1, |tracer| seed.deserialize(tracer)).map(Some)
    }
}

impl<'d> de::MapAccess<'d> for Children<'_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'d>>(&mut self, seed: S) -> Result<S::Value, Error> {
        de::SeqAccess::next_element_seed(self, seed)?.ok_or(Error::Other)
    }
}

struct Variant<'t> {
    tracer: &'t mut Tracer,
    index: usize,
    names: &'static [&'static str],
}

impl<'d> de::EnumAccess<'d> for Variant<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<(S::Value, Self), Error> {
        let variant = seed.deserialize((self.index as u32).into_deserializer());
        if variant.is_err() {
            self.tracer.forget_variants(self.names, self.index);
        }
        Ok((variant?, self))
    }
}

impl<'d> de::VariantAccess<'d> for Variant<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        self.tracer.child(self.index, |tracer| de::Deserialize::deserialize(tracer))
    }

    fn newtype_variant_seed<S: DeserializeSeed<'d>>(self, seed: S) -> Result<S::Value, Error> {
        self.tracer.child(self.index, |tracer| seed.deserialize(tracer))
    }

    fn tuple_variant<V: Visitor<'d>>(self, count: usize, visitor: V) -> Result<V::Value, Error> {
        self.tracer.child(self.index, |tracer| tracer.fields(&vec![""; count], visitor))
    }

    fn struct_variant<V: Visitor<'d>>(self, names: &[&str], visitor: V) -> Result<V::Value, Error> {
        self.tracer.child(self.index, |tracer| tracer.fields(names, visitor))
    }
}
