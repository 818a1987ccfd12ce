//! The public interface of some crates, and the changes to it that break programs.
//!
//! The comparison is strict: a changed signature counts as a break even where every caller would still compile.

use crate::Result;
use crate::merge::MERGED;
use rustdoc_types::{Attribute, Crate, Id, Item, ItemEnum, ItemKind, StructKind, VariantKind};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The names of the members of an item that cannot grow, because programs match, construct or implement all of them.
type Members = BTreeSet<String>;

/// The public items of some crates.
#[derive(Default, Serialize, Deserialize)]
pub struct Interface {
    /// The items, by their signatures.
    items: BTreeMap<String, Option<Members>>,
    /// The path at which each public type or trait is defined, by each of its public paths.
    definitions: BTreeMap<String, String>,
    /// The paths at which all types and traits of the crates are defined, including those that programs cannot name.
    defined: Vec<String>,
}

impl Interface {
    /// Lists the items of merged crates. `public-api` reads only files, so they pass through `scratch`.
    pub fn of(whole: &Crate, scratch: &Path) -> Result<Self> {
        fs::write(scratch, serde_json::to_vec(whole)?)?;
        let items = public_api::Builder::from_rustdoc_json(scratch).sorted(false).build()?;
        let implied = methods_of_trait_impls(whole);
        let described = items.items().filter(|item| !implied.contains(&item.id())).map(|item| {
            let members = whole.index.get(&item.id()).and_then(|item| closed_members(whole, item));
            (without_details(item.to_string()), members)
        });
        let definitions = items.items().filter_map(|item| {
            Some((declared_type(&item.to_string())?.to_string(), whole.paths.get(&item.id())?.path.join("::")))
        });
        let is_type = |kind| matches!(kind, ItemKind::Struct | ItemKind::Enum | ItemKind::Trait | ItemKind::TypeAlias);
        let defined = whole.paths.values().filter(|item| item.crate_id == MERGED && is_type(item.kind));
        Ok(Interface {
            defined: defined.map(|item| item.path.join("::")).collect(),
            items: described.filter(|(signature, _)| is_promise(signature)).collect(),
            definitions: definitions.collect(),
        })
    }

    /// Returns the number of items.
    pub fn len(&self) -> usize {
        self.items.len()
    }

    /// Returns a line for each change that breaks a program written against `before`.
    pub fn breaks_of(&self, before: &Interface) -> Vec<String> {
        let items = self.in_terms_of(before);
        let broken = |(signature, old): (String, &Option<Members>)| match (old, items.get(&signature)) {
            (_, None) => Some(format!("removed or changed: {signature}")),
            (Some(_), Some(None)) => Some(format!("has gained a private member: {signature}")),
            (Some(old), Some(Some(new))) if !new.is_subset(old) => {
                Some(format!("has gained {:?}: {signature}", Vec::from_iter(new.difference(old))))
            }
            _ => None,
        };
        before.in_terms_of(before).into_iter().filter_map(broken).chain(self.split_types(before)).collect()
    }

    /// Returns the definitions of the structs that none of `releases` has, and that could never gain a field because
    /// they are exhaustive and all their fields are public.
    pub fn new_closed_structs(&self, releases: &[&Interface]) -> BTreeSet<&String> {
        let closed = self.items.iter().filter(|(signature, fields)| {
            signature.contains("pub struct ") && fields.as_ref().is_some_and(|fields| !fields.is_empty())
        });
        let mut new = BTreeSet::from_iter(closed.filter_map(|(it, _)| self.definitions.get(declared_type(it)?)));
        let released = releases.iter().flat_map(|release| release.definitions.keys());
        for definition in released.filter_map(|path| self.definitions.get(path)) {
            new.remove(definition);
        }
        new
    }

    /// Returns a line for each public path that no longer names the same type as another one.
    fn split_types(&self, before: &Interface) -> impl Iterator<Item = String> {
        let mut first = BTreeMap::new();
        before.definitions.iter().filter_map(move |(public, old)| {
            let new = self.definitions.get(public)?;
            let (other, expected) = *first.entry(old).or_insert((public, new));
            (new != expected).then(|| format!("no longer the same type: {other} and {public}"))
        })
    }

    /// Returns the items, with each type that they refer to named by its definition in `before`. So a type may move,
    /// as long as it keeps its public paths.
    fn in_terms_of(&self, before: &Interface) -> BTreeMap<String, &Option<Members>> {
        let last_segments = self.defined.iter().filter_map(|path| Some((&**path, path.rsplit("::").next()?)));
        let mut names = BTreeMap::from_iter(last_segments);
        for (public, definition) in &self.definitions {
            names.extend(before.definitions.get(public).map(|old| (&**definition, &**old)));
        }
        for (public, definition) in &self.definitions {
            names.extend(names.get(&**definition).copied().map(|name| (&**public, name)));
        }
        let renamed = |signature: &str| {
            // A declaration keeps its own path, because each public path is a promise.
            // An associated type is listed under the definition of its type instead, which may move.
            let is_associated = signature.split_once(" = ").is_some_and(|(head, _)| head.contains(">::"));
            let own = declared_type(signature).filter(|path| !is_associated && self.definitions.contains_key(*path));
            let (head, rest) =
                signature.split_at(own.and_then(|own| Some(signature.find(own)? + own.len())).unwrap_or(0));
            with_sorted_bounds(format!("{head}{}", with_names(rest, &names)))
        };
        self.items.iter().map(|(signature, members)| (renamed(signature), members)).collect()
    }
}

fn is_in_path(letter: char) -> bool {
    letter.is_alphanumeric() || "_:".contains(letter)
}

/// Returns the path of the type or trait that a signature declares.
fn declared_type(signature: &str) -> Option<&str> {
    let kinds = ["pub struct ", "pub enum ", "pub trait ", "pub type "];
    let (_, rest) = kinds.iter().find_map(|kind| signature.split_once(kind))?;
    Some(rest.split(|letter| !is_in_path(letter)).next()?.trim_end_matches(':'))
}

/// Replaces the paths of types in a signature, also where a member or a variant's field follows.
fn with_names(signature: &str, names: &BTreeMap<&str, &str>) -> String {
    let pieces = signature.split_inclusive(|letter| !is_in_path(letter)).flat_map(|piece| {
        let whole = piece.trim_end_matches(|letter| letter == ':' || !is_in_path(letter));
        let mut prefixes = std::iter::successors(Some(whole), |path| Some(path.rsplit_once("::")?.0));
        prefixes.find_map(|path| Some([*names.get(path)?, &piece[path.len()..]])).unwrap_or([piece, ""])
    });
    pieces.collect()
}

/// Returns the methods whose signatures their traits fix.
fn methods_of_trait_impls(whole: &Crate) -> BTreeSet<Id> {
    let items = whole.index.values().flat_map(|item| match &item.inner {
        ItemEnum::Impl(it) if it.trait_.is_some() => &it.items[..],
        _ => &[],
    });
    let is_method = |id: &Id| whole.index.get(id).is_some_and(|item| matches!(item.inner, ItemEnum::Function(_)));
    items.copied().filter(is_method).collect()
}

/// Removes what programs cannot see: the private fields of a tuple struct, and the name of serde's lifetime.
fn without_details(signature: String) -> String {
    let private = signature.split_once("(_").and_then(|(head, rest)| {
        let rest = rest.trim_start_matches(", _").strip_prefix(')')?;
        head.contains("pub struct ").then(|| [head, rest].concat())
    });
    private.unwrap_or(signature).replace("'de", "'d")
}

/// Sorts the bounds of an impl. For an auto trait, their order depends on that of private fields.
fn with_sorted_bounds(signature: String) -> String {
    let Some((head, clauses)) = signature.split_once(" where ").filter(|_| signature.starts_with("impl")) else {
        return signature;
    };
    let sorted = |clause: &str| match clause.split_once(": ") {
        Some((subject, bounds)) => {
            format!("{subject}: {}", Vec::from_iter(BTreeSet::from_iter(bounds.split(" + "))).join(" + "))
        }
        None => clause.to_string(),
    };
    format!("{head} where {}", Vec::from_iter(BTreeSet::from_iter(clauses.split(", ").map(sorted))).join(", "))
}

/// Returns `false` for what no program can rely on: the absence of an auto trait, and unstable auto traits.
fn is_promise(signature: &str) -> bool {
    let unreliable = [" !core::", " core::marker::Freeze for ", " core::marker::UnsafeUnpin for "];
    !(signature.starts_with("impl") && unreliable.iter().any(|part| signature.contains(part)))
}

fn closed_members(whole: &Crate, item: &Item) -> Option<Members> {
    if item.attrs.contains(&Attribute::NonExhaustive) {
        return None;
    }
    let all_public = |fields: &[Option<Id>]| fields.iter().copied().collect::<Option<Vec<Id>>>();
    let members = match &item.inner {
        ItemEnum::Enum(it) => it.variants.clone(),
        ItemEnum::Struct(it) => match &it.kind {
            StructKind::Unit => Vec::new(),
            StructKind::Tuple(fields) => all_public(fields)?,
            StructKind::Plain { fields, has_stripped_fields } => (!has_stripped_fields).then(|| fields.clone())?,
        },
        ItemEnum::Variant(it) => match &it.kind {
            VariantKind::Plain => Vec::new(),
            VariantKind::Tuple(fields) => all_public(fields)?,
            VariantKind::Struct { fields, .. } => fields.clone(),
        },
        ItemEnum::Trait(it) => it.items.iter().copied().filter(|id| is_required(&whole.index[id])).collect(),
        _ => return None,
    };
    members.iter().map(|id| whole.index[id].name.clone()).collect()
}

fn is_required(item: &Item) -> bool {
    match &item.inner {
        ItemEnum::Function(function) => !function.has_body,
        ItemEnum::AssocConst { value, .. } => value.is_none(),
        _ => true,
    }
}
