//! Finds an enum variant in a value that an older program lacks.
//!
//! In CBOR a variant is a string like any other, so the type itself is asked: a string is a variant of an enum exactly
//! if the type, given another string in its place, reports an unknown variant and expects those of that enum.

use super::input::{Input, Token};
use super::item::Recode;
use super::ser::Writer;
use super::{Error, Shape, recode};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Overwrites each byte of a string. It is no backtick, with which serde's messages quote a name.
const FILLER: u8 = b'?';

/// Returns a variant in the value that has one of the `names`, and that the shape `old` lacks. `new` is that of `T`.
pub(in crate::runtime) fn new_variant<T: Serialize + DeserializeOwned>(
    value: &T,
    new: &Shape,
    old: &Shape,
    names: &BTreeSet<String>,
) -> Result<Option<String>, Error> {
    if names.is_empty() {
        return Ok(None);
    }
    let (document, _) = Writer::new(Vec::new(), None).write(value)?;
    for (variants, added) in new.extended_enums(old) {
        for name in added.into_iter().filter(|name| names.contains(*name)) {
            if has_variant(&document, name, &variants, &recode::<T>)? {
                return Ok(Some(name.into()));
            }
        }
    }
    Ok(None)
}

fn has_variant(document: &[u8], name: &str, variants: &BTreeSet<&str>, recode: Recode<'_>) -> Result<bool, Error> {
    let places = occurrences(document, name)?;
    // Where the name is only data, one attempt shows that for all of its places.
    if places.is_empty() || objection(document, &places, recode).is_none() {
        return Ok(false);
    }
    let expects_variants = |message: String| {
        let quoted = |rest: &str| BTreeSet::from_iter(rest.split('`').skip(3).step_by(2)) == *variants;
        message.split_once("unknown variant").is_some_and(|(_, rest)| quoted(rest))
    };
    Ok(places.chunks(1).filter_map(|place| objection(document, place, recode)).any(expects_variants))
}

fn occurrences(document: &[u8], name: &str) -> Result<Vec<Range<usize>>, Error> {
    let mut input = Input::new(document);
    let mut places = Vec::new();
    while !input.is_finished() {
        if let Token::Text(length) = input.next()?
            && input.last(length) == name.as_bytes()
        {
            places.push(input.offset() - length..input.offset());
        }
    }
    Ok(places)
}

/// Returns the type's error for the document with other strings in these places.
fn objection(document: &[u8], places: &[Range<usize>], recode: Recode<'_>) -> Option<String> {
    let mut edited = document.to_vec();
    for place in places {
        edited[place.clone()].fill(FILLER);
    }
    // No program has written this document, so a handwritten `Deserialize` may well reject it with an assertion.
    match catch_unwind(AssertUnwindSafe(|| recode(&edited))) {
        Ok(result) => result.err().map(|error| error.to_string()),
        Err(_) => Some(String::new()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;
    use std::collections::BTreeMap;

    macro_rules! release {
        ($release:ident { $($color:ident)? $(, $tree:ident, $note:ident)? }) => {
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
                pub enum Note { Plain { body: String }, $($note { question: String })? }
                pub type All = (BTreeMap<Color, Size>, Vec<Tree>, Option<Note>);
            }
        };
    }

    release!(old {});
    release!(new { Other, Stump, Poll });

    fn found(value: new::All) -> Option<String> {
        let new = Shape::of::<new::All>();
        let old = Shape::of::<old::All>();
        new_variant(&value, &new, &old, &new.added_variants(&old)).unwrap()
    }

    #[test]
    fn a_new_variant_is_found_in_keys_in_recursive_types_and_in_tags() {
        let colors = BTreeMap::from([(new::Color::Red, new::Size::Other), (new::Color::Other, new::Size::Small)]);
        assert_eq!(found((colors, vec![], None)).unwrap(), "Other");
        let deep = new::Tree::Node(new::Tree::Node(new::Tree::Stump(1).into()).into());
        assert_eq!(found((BTreeMap::new(), vec![new::Tree::Leaf("Stump".into()), deep], None)).unwrap(), "Stump");
        let poll = new::Note::Poll { question: "tea?".into() };
        assert_eq!(found((BTreeMap::new(), vec![], Some(poll))).unwrap(), "Poll");
    }

    #[test]
    fn the_same_name_as_data_or_as_a_variant_of_another_enum_is_not() {
        let colors = BTreeMap::from([(new::Color::Red, new::Size::Other)]);
        let note = new::Note::Plain { body: "Poll".into() };
        assert_eq!(found((colors, vec![new::Tree::Leaf("Stump".into())], Some(note))), None);
    }
}
