//! Descriptions of encoded types. Postcard has neither names nor types, so bytes of one type often decode as
//! another: an inserted enum variant turns every later one into its neighbor. Comparing descriptions detects that.

use crate::runtime::codec::type_trace::{ACCEPTED, FIELDS, Naming, VARIANTS, trace};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

/// The types of an application's commands and snapshot parts, or of its keys and values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Format {
    pub command: Shape,
    pub part: Shape,
}

/// A type, as a tree. A key is the path to a node, such as `/2/0`. A value is the node's kind, followed by a comma and
/// a name for each child. A part of the type that could not be traced has no node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Shape {
    nodes: BTreeMap<String, String>,
    /// The names of enums are in no encoding, so they are neither stored nor compared.
    #[serde(skip)]
    enums: BTreeMap<String, Naming>,
}

impl PartialEq for Shape {
    fn eq(&self, other: &Self) -> bool {
        self.nodes == other.nodes
    }
}

impl Eq for Shape {}

impl Hash for Shape {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.nodes.hash(hasher);
    }
}

impl Format {
    pub fn of<C: DeserializeOwned, P: DeserializeOwned>() -> Self {
        Format { command: Shape::of::<C>(), part: Shape::of::<P>() }
    }

    /// Returns a difference by which this program could misread data of the `written` format. With `may_append`, it
    /// may have more fields at the very end of a value, which [default](super::decode).
    pub fn difference(&self, written: &Format, may_append: bool) -> Option<String> {
        let command = self.command.difference(&written.command, may_append).map(|it| format!("in commands, {it}"));
        command.or_else(|| self.part.difference(&written.part, may_append).map(|it| format!("in snapshots, {it}")))
    }

    /// Returns a field or variant that has another name in `written`, which matters in CBOR. Aliases hide the names of
    /// their type. They help to read old data, but a peer without them cannot read new data.
    pub fn renaming(&self, written: &Format, is_peer: bool) -> Option<String> {
        let mut nodes = [(&self.command, &written.command), (&self.part, &written.part)]
            .into_iter()
            .flat_map(|(new, old)| {
                old.nodes.keys().filter_map(|path| new.node(path.clone()).zip(old.node(path.clone())))
            })
            .filter(|(new, _)| new.kind != ACCEPTED);
        nodes.find_map(|(new, old)| {
            if new.kind != old.kind {
                return Some(format!("a type has changed from {} to {}", old.kind, new.kind));
            }
            new.names.iter().zip(&old.names).filter(|(new, old)| new != old).find_map(|names| match names {
                (&"", name) | (name, &"") => is_peer.then(|| format!("the names or aliases beside `{name}` differ")),
                (new, old) => Some(format!("`{old}` is now `{new}`, without an alias")),
            })
        })
    }
}

impl Shape {
    pub fn of<T: DeserializeOwned>() -> Self {
        let trace = trace::<T>(drop);
        Shape { nodes: trace.shape, enums: trace.enums }
    }

    /// Returns whether nothing is known about the type.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Returns whether every part of the type was traced.
    pub fn is_complete(&self) -> bool {
        let has_children =
            |node: Node<'_>| node.kind == ACCEPTED || (0..node.names.len()).all(|index| node.child(index).is_some());
        !self.is_empty() && self.nodes.keys().filter_map(|path| self.node(path.clone())).all(has_children)
    }

    /// Renamed fields and variants, and enum variants at the end, make no difference.
    pub fn difference(&self, old: &Shape, may_append: bool) -> Option<String> {
        compare(old.node(String::new())?, self.node(String::new())?, "the type", may_append)
    }

    /// Returns the shape of a field or a variant, as a peer would announce it.
    pub fn child(&self, index: usize) -> Shape {
        let prefix = format!("/{index}");
        let within = |path: &str| {
            path.strip_prefix(&prefix).filter(|rest| rest.is_empty() || rest.starts_with('/')).map(String::from)
        };
        let nodes = self.nodes.iter().filter_map(|(path, node)| Some((within(path)?, node.clone()))).collect();
        Shape { nodes, ..Shape::default() }
    }

    pub(super) fn root(&self) -> Option<Node<'_>> {
        self.node(String::new())
    }

    fn node(&self, path: String) -> Option<Node<'_>> {
        let mut words = self.nodes.get(&path)?.split(',');
        Some(Node { shape: self, kind: words.next()?, names: words.collect(), path })
    }
}

pub(super) struct Node<'s> {
    shape: &'s Shape,
    path: String,
    pub kind: &'s str,
    /// They are all empty if the type has aliases.
    pub names: Vec<&'s str>,
}

impl<'s> Node<'s> {
    pub fn named(&self, name: &str) -> Option<Node<'s>> {
        self.child(self.names.iter().position(|known| !name.is_empty() && *known == name)?)
    }

    /// Returns whether the names are known, and this is none of them.
    pub fn lacks(&self, name: &str) -> bool {
        self.has_names() && !self.names.contains(&name)
    }

    pub fn has_names(&self) -> bool {
        !self.names.contains(&"")
    }

    /// Returns the names of an enum's variants and their aliases, if they are known.
    pub fn accepted_names(&self) -> Option<Vec<&'s str>> {
        if self.has_names() {
            return Some(self.names.clone());
        }
        self.shape.node(format!("{}/{ACCEPTED}", self.path)).map(|node| node.names)
    }

    pub fn naming(&self) -> Option<&'s Naming> {
        self.shape.enums.get(&self.path)
    }

    pub fn child(&self, index: usize) -> Option<Node<'s>> {
        self.shape.node(format!("{}/{index}", self.path))
    }

    /// A struct with one field is encoded like that field.
    fn is_wrapper(&self) -> bool {
        self.kind == FIELDS && self.names.len() == 1
    }
}

fn compare(old: Node<'_>, new: Node<'_>, name: &str, is_at_end: bool) -> Option<String> {
    if old.kind != new.kind {
        return match (old.is_wrapper(), new.is_wrapper()) {
            (true, _) => compare(old.child(0)?, new, name, is_at_end),
            (_, true) => compare(old, new.child(0)?, name, is_at_end),
            _ => Some(format!("{name} has changed from {} to {}", old.kind, new.kind)),
        };
    }
    let named = old.names.iter().enumerate().filter(|(index, it)| !it.is_empty() && new.names.get(*index) != Some(it));
    for (before, child) in named {
        if let Some(after) = new.names.iter().position(|it| it == child) {
            return Some(format!("`{child}` has moved from position {} to {}", before + 1, after + 1));
        }
    }
    let (before, after) = (old.names.len(), new.names.len());
    let is_appended = is_at_end && after > before && new.names.iter().all(|name| !name.is_empty());
    if old.kind == FIELDS && before != after && !is_appended {
        return Some(format!("the number of fields of {name} has changed from {before} to {after}"));
    }
    (0..before.min(after)).find_map(|index| {
        let child = if new.names[index].is_empty() { name.to_string() } else { format!("`{}`", new.names[index]) };
        let is_last = old.kind == VARIANTS || old.kind == FIELDS && index + 1 == before && !new.names[index].is_empty();
        compare(old.child(index)?, new.child(index)?, &child, is_at_end && is_last)
    })
}

#[cfg(test)]
#[allow(dead_code)]
mod tests {
    use super::*;
    use std::collections::HashMap;

    macro_rules! versions {
        ($($name:ident $variants:tt)*) => {$(#[derive(Deserialize)] enum $name $variants)*};
    }

    versions! {
        First { Balance, Deposit { amount: i64 }, Withdraw { amount: i64 } }
        Appended { Balance, Deposit { amount: i64 }, Withdraw { amount: i64 }, Close(String) }
        Renamed { Total, Deposit(i64), Withdraw { sum: i64 } }
        Aliased { #[serde(alias = "Total")] Balance, Deposit { #[serde(alias = "a")] amount: i64 }, Withdraw(i64) }
        Inserted { Balance, Deposit { amount: i64 }, Refund { amount: i64 }, Withdraw { amount: i64 } }
        Removed { Balance, Withdraw { amount: i64 } }
        Unsigned { Balance, Deposit { amount: u64 }, Withdraw { amount: i64 } }
        Extended { Balance, Deposit { amount: i64 }, Withdraw { amount: i64, fee: Option<i64> } }
        Tree { Node(Box<Tree>, Box<Tree>), Leaf(First) }
        OtherTree { Node(Box<OtherTree>, Box<OtherTree>), Leaf(Inserted) }
        Picky { Address(std::net::IpAddr), Letter(Invalid, First), Plain(First) }
        OtherPicky { Address(std::net::IpAddr), Letter(Invalid, First), Plain(Removed) }
    }

    #[test]
    fn a_shape_is_complete_only_without_an_untraced_part() {
        #[derive(Deserialize)]
        #[serde(tag = "kind")]
        enum Tagged {
            Unit,
        }

        assert!(Shape::of::<HashMap<String, (Vec<Extended>, Option<std::time::SystemTime>, Aliased)>>().is_complete());
        for shape in [Shape::of::<Picky>(), Shape::of::<Vec<Tagged>>(), Shape::of::<serde_json::Value>()] {
            assert!(!shape.is_complete(), "{shape:?}");
        }
    }

    struct Invalid;

    impl<'d> Deserialize<'d> for Invalid {
        fn deserialize<D: serde::Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
            String::deserialize(deserializer).and(Err(serde::de::Error::custom("no sample is valid")))
        }
    }

    fn difference<Old: DeserializeOwned, New: DeserializeOwned>(may_append: bool) -> Option<String> {
        Shape::of::<New>().difference(&Shape::of::<Old>(), may_append)
    }

    #[test]
    fn changes_that_keep_the_encoding_are_no_difference() {
        assert_eq!(difference::<First, Appended>(false), None);
        assert_eq!(difference::<Appended, First>(false), None);
        assert_eq!(difference::<First, Renamed>(false), None);
        assert_eq!(difference::<First, Aliased>(false), None);
        assert_eq!(difference::<HashMap<String, First>, BTreeMap<String, Box<First>>>(false), None);
        assert_eq!(difference::<First, Extended>(true), None);
    }

    #[test]
    fn changes_of_the_encoding_are_found_at_any_depth() {
        let moved = Some("`Withdraw` has moved from position 3 to 4".to_string());
        assert_eq!(difference::<First, Inserted>(true), moved);
        assert_eq!(
            difference::<(u8, HashMap<u8, Option<Vec<First>>>), (u8, HashMap<u8, Option<Vec<Inserted>>>)>(true),
            moved
        );
        assert_eq!(difference::<Tree, OtherTree>(true), moved);
        assert_eq!(difference::<(Tree, First), (Tree, Inserted)>(true), moved);
        assert_eq!(difference::<Picky, OtherPicky>(true).unwrap(), "`Withdraw` has moved from position 3 to 2");
        assert_eq!(difference::<First, Unsigned>(true).unwrap(), "`amount` has changed from i64 to u64");
        let appended = Some("the number of fields of `Withdraw` has changed from 1 to 2".to_string());
        assert_eq!(difference::<First, Extended>(false), appended);
        assert_eq!(difference::<Vec<First>, Vec<Extended>>(true), appended);
        assert_eq!(difference::<(First, u8), (Extended, u8)>(true), appended);
        assert!(difference::<Extended, First>(true).is_some());
    }

    #[test]
    fn a_change_behind_a_parsed_string_is_found() {
        struct Date;
        impl<'d> Deserialize<'d> for Date {
            fn deserialize<D: serde::Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
                (String::deserialize(deserializer)?.len() == 10)
                    .then_some(Date)
                    .ok_or(serde::de::Error::custom("no date"))
            }
        }
        assert!(difference::<(Date, String, Date, First), (Date, String, Date, Inserted)>(true).is_some());
    }

    #[test]
    fn a_renaming_needs_an_alias_which_does_not_help_a_peer() {
        let first = Format::of::<Result<(), Vec<First>>, ()>();
        let renamed = Format::of::<Result<(), Vec<Renamed>>, ()>().renaming(&first, false);
        assert_eq!(renamed.unwrap(), "`Balance` is now `Total`, without an alias");
        versions! { Old { Balance } New { #[serde(alias = "Balance")] Total } }
        let renaming = |is_peer| Format::of::<New, ()>().renaming(&Format::of::<Old, ()>(), is_peer);
        assert!(renaming(false).is_none() && renaming(true).is_some());
    }

    #[test]
    fn appended_variants_are_found_in_tagged_enums_and_behind_json() {
        #[derive(Deserialize)]
        #[serde(tag = "type")]
        enum Old {
            Open,
        }
        #[derive(Deserialize)]
        #[serde(tag = "type")]
        enum New {
            Open,
            Reset,
        }
        let old = Shape::of::<(serde_json::Value, Option<First>, Old)>();
        let new = Shape::of::<(serde_json::Value, Option<Appended>, New)>();
        for by_name in [false, true] {
            let close = if by_name { "Appended::Close" } else { "Appended::#3" };
            assert!(new.added_variants(&old, by_name).iter().eq([close, "type=Reset"]));
            assert!(old.added_variants(&new, by_name).is_empty());
        }
    }
}
