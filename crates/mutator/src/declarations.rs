//! The types that the mutated files declare, as far as their syntax shows.

use crate::modules::{Source, has_tests_alone, one_line};
use std::collections::{BTreeMap, BTreeSet};
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Attribute, Fields, ItemEnum, ItemMod, ItemStruct, ItemType, Meta, TypeParam};

/// The name and the type of each field, in source order. The name of a tuple's field is its index.
type FieldList = Vec<(String, String)>;

/// The structs, enums, aliases and type parameters of some files. Types are compared as they are written.
#[derive(Default)]
pub struct Declarations {
    /// Several modules may each have a struct of one name.
    structs: Vec<(String, FieldList)>,
    variants: Vec<(String, FieldList)>,
    aliases: BTreeMap<String, String>,
    /// Type parameters, and types that do not derive `Copy`.
    moved: BTreeSet<String>,
}

impl Declarations {
    /// Collects the declarations in `sources`, except those of tests.
    pub fn of(sources: &[Source]) -> Self {
        let mut declarations = Declarations::default();
        for source in sources.iter().filter(|source| !source.is_for_tests) {
            Reader { text: &source.text, declarations: &mut declarations }.visit_file(&source.syntax);
        }
        declarations
    }

    /// Returns whether a type is probably `Copy`. A wrong guess only makes a mutant unviable.
    pub fn is_scalar(&self, kind: &str) -> bool {
        let kind = self.aliases.get(kind).map_or(kind, String::as_str);
        let kind = kind.strip_prefix("Option<").and_then(|inner| inner.strip_suffix('>')).unwrap_or(kind);
        let is_name = kind.chars().all(|letter| letter.is_alphanumeric() || letter == '_');
        is_name && kind != "String" && !self.moved.contains(kind)
    }

    /// Returns the type of `field` in the struct or variant called `name`, unless that is ambiguous.
    pub fn in_pattern(&self, name: &str, field: &str) -> Option<&str> {
        let named = self.structs.iter().chain(&self.variants).filter(|(known, _)| known == name);
        only(named.filter_map(|(_, fields)| type_in(fields, field)))
    }

    /// Returns the type of `field` in a value whose type is `owner`, if known, unless that is ambiguous.
    pub fn field_type(&self, owner: Option<&str>, field: &str) -> Option<&str> {
        only(self.owners(owner, field).into_iter().filter_map(|fields| type_in(fields, field)))
    }

    /// Returns the next field that has the same scalar type as `field`, in a value whose type is `owner`, if known.
    pub fn sibling(&self, owner: Option<&str>, field: &str) -> Option<&str> {
        let (owners, kind) = (self.owners(owner, field), self.field_type(owner, field)?);
        let first = owners.first().filter(|_| self.is_scalar(kind))?;
        let after = first.iter().cycle().skip_while(|(name, _)| name != field).skip(1).take(first.len() - 1);
        let is_in_all = |name: &&str| owners.iter().all(|fields| type_in(fields, name) == Some(kind));
        after.map(|(name, _)| name.as_str()).find(is_in_all)
    }

    /// Returns the structs with this field that the type `owner` mentions, or all of them if it mentions none.
    fn owners(&self, owner: Option<&str>, field: &str) -> Vec<&FieldList> {
        let words: Vec<&str> = owner.unwrap_or_default().split(|it: char| !it.is_alphanumeric() && it != '_').collect();
        let all = self.structs.iter().filter(|(_, fields)| type_in(fields, field).is_some());
        let (named, others): (Vec<_>, Vec<_>) = all.partition(|(name, _)| words.contains(&name.as_str()));
        if named.is_empty() { others } else { named }.into_iter().map(|(_, fields)| fields).collect()
    }
}

fn type_in<'a>(fields: &'a FieldList, field: &str) -> Option<&'a str> {
    fields.iter().find(|(name, _)| name == field).map(|(_, kind)| kind.as_str())
}

/// Returns the type if all are the same.
fn only<'a>(mut kinds: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let first = kinds.next()?;
    kinds.all(|kind| kind == first).then_some(first)
}

struct Reader<'a> {
    text: &'a str,
    declarations: &'a mut Declarations,
}

impl Reader<'_> {
    fn text(&self, node: &impl Spanned) -> String {
        one_line(&self.text[node.span().byte_range()])
    }

    fn fields(&self, fields: &Fields) -> FieldList {
        let name =
            |index: usize, field: &syn::Field| field.ident.as_ref().map_or(index.to_string(), |it| it.to_string());
        fields.iter().enumerate().map(|(index, field)| (name(index, field), self.text(&field.ty))).collect()
    }

    fn declare(&mut self, name: String, attributes: &[Attribute]) {
        let derives_copy = |attribute: &Attribute| match &attribute.meta {
            Meta::List(list) => list.path.is_ident("derive") && list.tokens.to_string().contains("Copy"),
            _ => false,
        };
        if !attributes.iter().any(derives_copy) {
            self.declarations.moved.insert(name);
        }
    }
}

impl<'ast> Visit<'ast> for Reader<'_> {
    fn visit_item_mod(&mut self, module: &'ast ItemMod) {
        if !has_tests_alone(&module.attrs) {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_item_struct(&mut self, item: &'ast ItemStruct) {
        self.declare(item.ident.to_string(), &item.attrs);
        self.declarations.structs.push((item.ident.to_string(), self.fields(&item.fields)));
        visit::visit_item_struct(self, item);
    }

    fn visit_item_enum(&mut self, item: &'ast ItemEnum) {
        self.declare(item.ident.to_string(), &item.attrs);
        for variant in &item.variants {
            self.declarations.variants.push((variant.ident.to_string(), self.fields(&variant.fields)));
        }
        visit::visit_item_enum(self, item);
    }

    fn visit_item_type(&mut self, item: &'ast ItemType) {
        self.declarations.aliases.insert(item.ident.to_string(), self.text(&item.ty));
    }

    fn visit_type_param(&mut self, parameter: &'ast TypeParam) {
        self.declarations.moved.insert(parameter.ident.to_string());
    }
}
