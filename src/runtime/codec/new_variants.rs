//! Finds an enum variant in a value that an older program lacks.
//!
//! The [shapes](Shape) of the two programs say which variants those are. A variant is known by the names that serde
//! gives to it and to its enum, so neither a field, nor data, nor a variant of another enum is taken for it.

use super::input::{Input, Token};
use super::item::{Item, recode_edited};
use super::ser::Writer;
use super::shape::Node;
use super::type_trace::{Naming, VARIANTS};
use super::{Error, Shape, recode};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, BTreeSet};

/// The CBOR of a string that takes the place of a tag's value.
const NO_VARIANT: &[u8] = b"\x61?";

/// A variant in a value.
pub(crate) struct Variant {
    pub name: String,
    /// Its entry in the [added variants](Shape::added_variants).
    pub key: String,
}

impl Shape {
    /// Returns a key for each variant that `old` lacks. This shape must have been traced by this process.
    ///
    /// Fields and variants are matched `by_name` in CBOR, where they may move, and otherwise by their positions.
    pub fn added_variants(&self, old: &Shape, by_name: bool) -> BTreeSet<String> {
        let mut added = BTreeSet::new();
        let mut pending = Vec::from_iter(self.root().zip(old.root()));
        while let Some((new, old)) = pending.pop() {
            if new.kind != old.kind {
                continue;
            }
            if let Some(naming) = new.naming().filter(|_| new.kind == VARIANTS) {
                added.extend(keys_of_added(naming, &new, &old, by_name));
            }
            for (index, name) in new.names.iter().enumerate() {
                let is_named = by_name && !name.is_empty() && old.has_names();
                let counterpart = if is_named { old.named(name) } else { old.child(index) };
                pending.extend(new.child(index).zip(counterpart));
            }
        }
        added
    }
}

fn keys_of_added(naming: &Naming, new: &Node<'_>, old: &Node<'_>, by_name: bool) -> Vec<String> {
    let has_positions = matches!(naming, Naming::Enum(_));
    // Synod 0.1.1 does not list the names of an enum with aliases.
    match new.accepted_names().zip(old.accepted_names()).filter(|_| by_name || !has_positions) {
        Some((new, old)) => new.iter().filter(|name| !old.contains(name)).map(|name| key(naming, name)).collect(),
        None => (old.names.len()..new.names.len()).map(|position| key(naming, &format!("#{position}"))).collect(),
    }
}

/// A member's record stores these keys.
fn key(naming: &Naming, variant: &str) -> String {
    // A shape has no commas in its names.
    let variant = variant.replace(',', " ");
    match naming {
        Naming::Enum(name) => format!("{name}::{variant}"),
        Naming::Tag(tag) => format!("{tag}={variant}"),
    }
}

/// Returns a variant in the value that is one of the `added` ones.
pub(in crate::runtime) fn new_variant<T: Serialize + DeserializeOwned>(
    value: &T,
    added: &BTreeSet<String>,
) -> Result<Option<Variant>, Error> {
    if added.is_empty() {
        return Ok(None);
    }
    let mut found = None;
    let mut observe = |enumeration: &'static str, position: u32, name: &str| {
        let naming = Naming::Enum(enumeration);
        // A record of Synod 0.1.1 has only the name of the variant.
        let keys = [key(&naming, name), key(&naming, &format!("#{position}")), name.into()];
        if let Some(key) = keys.into_iter().find(|key| added.contains(key)) {
            found.get_or_insert(Variant { name: name.into(), key });
        }
    };
    let (document, _) = Writer::new(Vec::new(), None).observing_variants(&mut observe).write(value)?;
    if found.is_some() {
        return Ok(found);
    }
    // serde writes an internally tagged variant like a field with a string. If that is only data, any string fits.
    for (key, (name, places)) in possible_tags(&document, added)? {
        let edits = places.into_iter().map(|place| (place, NO_VARIANT)).collect();
        if recode_edited(&document, edits, &recode::<T>).is_none() {
            return Ok(Some(Variant { name, key }));
        }
    }
    Ok(None)
}

/// The name of a variant, and the places where it stands.
type Occurrences<'d> = (String, Vec<Item<'d>>);

/// Finds the maps whose first entry is that of an added variant of an internally tagged enum.
fn possible_tags<'d>(document: &'d [u8], added: &BTreeSet<String>) -> Result<BTreeMap<String, Occurrences<'d>>, Error> {
    let mut tags = BTreeMap::<String, Occurrences<'d>>::new();
    let mut input = Input::new(document);
    while !input.is_finished() {
        if !matches!(input.next()?, Token::Map(length) if length != Some(0)) {
            continue;
        }
        let mut entry = minicbor::Decoder::new(document);
        entry.set_position(input.offset());
        let Ok(tag) = entry.str() else { continue };
        let start = entry.position();
        let Ok(name) = entry.str() else { continue };
        let key = key(&Naming::Tag(tag.into()), name);
        if added.contains(&key) {
            let (_, places) = tags.entry(key).or_insert_with(|| (name.into(), Vec::new()));
            places.push(Item { start, bytes: &document[start..entry.position()] });
        }
    }
    Ok(tags)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;
    use serde_json::{Value, json};

    /// Declares the types of a release, with the variants that it adds.
    macro_rules! release {
        ($release:ident { $($color:ident, $tree:ident, $note:ident, $status:ident)? }) => {
            #[allow(dead_code)]
            mod $release {
                use super::*;

                #[derive(Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
                pub enum Color { Red, $($color,)? Green }
                #[derive(Serialize, Deserialize)]
                pub enum Size { Small, Other }
                #[derive(Serialize, Deserialize)]
                pub enum Tree { Leaf(String), Node(Box<Tree>), $($tree(u8))? }
                #[derive(Serialize, Deserialize)]
                #[serde(tag = "kind")]
                pub enum Note { Plain { body: Value }, $($note { question: String })? }
                #[derive(Serialize, Deserialize)]
                #[serde(tag = "kind", content = "value")]
                pub enum Adjacent { Plain(u8), $($note(u8))? }
                #[derive(Serialize, Deserialize)]
                pub enum Aliased { Open, $($status,)? #[serde(alias = "Closed")] Done }
                #[derive(Serialize, Deserialize)]
                pub enum AliasedAtEnd { #[serde(alias = "Closed", alias = "Over")] Done, $($status)? }
                #[derive(Serialize, Deserialize)]
                pub enum Lenient { Open, $($status,)? #[serde(other)] Unknown }
                pub type All = (BTreeMap<Color, Size>, Vec<Tree>, Option<Note>);
            }
        };
    }

    release!(old {});
    release!(new { Other, Stump, Poll, Blocked });

    fn found_against<New: Serialize + DeserializeOwned>(old: &Shape, value: New, by_name: bool) -> Option<String> {
        let added = Shape::of::<New>().added_variants(old, by_name);
        new_variant(&value, &added).unwrap().map(|variant| variant.name)
    }

    fn found<Old: DeserializeOwned>(value: impl Serialize + DeserializeOwned) -> Option<String> {
        found_against(&Shape::of::<Old>(), value, true)
    }

    fn in_all(value: new::All) -> Option<String> {
        found::<old::All>(value)
    }

    #[test]
    fn a_new_variant_is_found_in_keys_in_recursive_types_and_in_tags() {
        let colors = BTreeMap::from([(new::Color::Red, new::Size::Other), (new::Color::Other, new::Size::Small)]);
        assert_eq!(in_all((colors, vec![], None)).unwrap(), "Other");
        let deep = new::Tree::Node(new::Tree::Node(new::Tree::Stump(1).into()).into());
        assert_eq!(in_all((BTreeMap::new(), vec![new::Tree::Leaf("Stump".into()), deep], None)).unwrap(), "Stump");
        let poll = new::Note::Poll { question: "tea?".into() };
        assert_eq!(in_all((BTreeMap::new(), vec![], Some(poll))).unwrap(), "Poll");
        assert_eq!(found::<old::Adjacent>(new::Adjacent::Poll(1)).unwrap(), "Poll");
    }

    #[test]
    fn the_same_name_as_data_or_as_a_variant_of_another_enum_is_not() {
        let colors = BTreeMap::from([(new::Color::Red, new::Size::Other)]);
        let note = new::Note::Plain { body: json!([{ "kind": "Poll" }, { "Stump": 1 }, "Poll"]) };
        assert_eq!(in_all((colors, vec![new::Tree::Leaf("Stump".into())], Some(note))), None);
    }

    #[test]
    fn aliases_and_a_catch_all_hide_no_variant() {
        assert_eq!(found::<old::Aliased>(new::Aliased::Blocked).unwrap(), "Blocked");
        assert_eq!(found::<old::Aliased>(new::Aliased::Done), None);
        assert_eq!(found::<old::Lenient>(new::Lenient::Blocked).unwrap(), "Blocked");
        assert_eq!(found::<old::Lenient>(new::Lenient::Unknown), None);
    }

    #[test]
    fn without_names_a_variant_is_new_by_its_position() {
        let released: Shape = serde_json::from_value(json!({ "": "enum,", "/0": "struct" })).unwrap();
        for (old, by_name) in [(released, true), (Shape::of::<old::AliasedAtEnd>(), false)] {
            assert_eq!(found_against(&old, new::AliasedAtEnd::Blocked, by_name).unwrap(), "Blocked");
            assert_eq!(found_against(&old, new::AliasedAtEnd::Done, by_name), None);
        }
    }

    #[test]
    fn a_name_in_a_record_of_the_last_release_matches_only_variants() {
        let added = BTreeSet::from(["Stump".to_string()]);
        assert!(new_variant(&new::Tree::Stump(1), &added).unwrap().is_some());
        assert!(new_variant(&new::Tree::Leaf("Stump".into()), &added).unwrap().is_none());
    }
}
