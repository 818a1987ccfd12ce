//! Merges the JSON output of rustdoc for several crates into one crate, in which re-exports between them resolve.
//!
//! Rustdoc describes an item of another crate only by its kind and the path of its definition. That pair identifies
//! the item in the merged crate.

use crate::Result;
use rustdoc_types::{
    Crate, FORMAT_VERSION, GenericArg, GenericArgs, GenericParamDefKind, Generics, Id, Item, ItemEnum, ItemKind,
    ItemSummary, Module, StructKind, Target, Type, Use, Visibility,
};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::{HashMap, HashSet};
use std::fs;
use std::path::Path;

/// The `crate_id` of all items that the merged crates define.
pub const MERGED: u32 = 0;

/// Returns a crate whose unnamed root has the crates `public` as its modules. `directory` must have the JSON of each
/// of `crates`, which include `public`.
pub fn merge(directory: &Path, crates: &[String], public: &[String]) -> Result<Crate> {
    let mut merger = Merger::default();
    let root = merger.ids.fresh();
    let mut items = Vec::new();
    for name in crates {
        let json = directory.join(format!("{name}.json"));
        let module = merger.add(&json).map_err(|error| {
            format!("cannot read {}: {error}; a newer compiler may need a newer public-api", json.display())
        })?;
        items.extend(public.contains(name).then_some(module));
    }
    let Merger { mut index, mut paths, .. } = merger;
    for summary in paths.values_mut() {
        summary.crate_id = if crates.contains(&summary.path[0]) { MERGED } else { MERGED + 1 };
    }
    let item = Item {
        id: root,
        crate_id: MERGED,
        name: None,
        span: None,
        visibility: Visibility::Public,
        docs: None,
        links: HashMap::new(),
        attrs: Vec::new(),
        deprecation: None,
        stability: None,
        const_stability: None,
        inner: ItemEnum::Module(Module { is_crate: true, items, is_stripped: false }),
    };
    index.insert(root, item);
    let mut whole = Crate {
        root,
        crate_version: None,
        includes_private: false,
        index,
        paths,
        external_crates: HashMap::new(),
        target: Target { triple: String::new(), target_features: Vec::new() },
        format_version: FORMAT_VERSION,
    };
    attach_impls(&mut whole);
    resolve_former_names(&mut whole);
    expand_globs(&mut whole);
    require_targets_of_re_exports(&whole)?;
    Ok(whole)
}

/// The output of rustdoc for one crate, with its items still unparsed.
#[derive(Deserialize)]
struct Documented<'a> {
    root: Id,
    #[serde(borrow)]
    index: HashMap<Id, &'a RawValue>,
    paths: HashMap<Id, ItemSummary>,
}

#[derive(Default)]
struct Ids {
    count: u32,
    by_definition: HashMap<(ItemKind, Vec<String>), Id>,
}

impl Ids {
    fn fresh(&mut self) -> Id {
        self.count += 1;
        Id(self.count)
    }

    fn of(&mut self, summary: &ItemSummary) -> Id {
        let fresh = self.fresh();
        *self.by_definition.entry((summary.kind, summary.path.clone())).or_insert(fresh)
    }
}

#[derive(Default)]
struct Merger {
    ids: Ids,
    index: HashMap<Id, Item>,
    paths: HashMap<Id, ItemSummary>,
}

impl Merger {
    /// Adds the items of a crate under new IDs, and returns its root module.
    fn add(&mut self, json: &Path) -> Result<Id> {
        let json = fs::read_to_string(json)?;
        let Documented { root, index, paths } = serde_json::from_str(&json)?;
        let mut known = HashMap::new();
        for (old, summary) in paths {
            // Members of impls are not re-exported, and their paths need not be unique.
            let is_member = matches!(summary.kind, ItemKind::AssocConst | ItemKind::AssocType | ItemKind::Impl);
            let new = if is_member { self.ids.fresh() } else { self.ids.of(&summary) };
            known.insert(old, new);
            self.paths.insert(new, summary);
        }
        let mut translate = |old| *known.entry(old).or_insert_with(|| self.ids.fresh());
        // Blanket impls are most of the file, and follow from the other items.
        for (old, item) in index.into_iter().filter(|(_, item)| !item.get().contains(r#""blanket_impl":{"#)) {
            let mut item: Value = serde_json::from_str(item.get())?;
            translate_ids(&mut item["inner"], &mut translate);
            let item = Item { id: translate(old), span: None, docs: None, ..serde_json::from_value(item)? };
            if let Some(other) = self.index.insert(item.id, item) {
                return Err(format!("two items have the path {}", self.paths[&other.id].path.join("::")).into());
            }
        }
        Ok(translate(root))
    }
}

/// Replaces the IDs in the `inner` part of an item, which has no other numbers.
fn translate_ids(value: &mut Value, translate: &mut impl FnMut(Id) -> Id) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| translate_ids(value, translate)),
        Value::Object(values) => values.values_mut().for_each(|value| translate_ids(value, translate)),
        _ => {
            if let Some(id) = value.as_u64().and_then(|id| id.try_into().ok()) {
                *value = translate(Id(id)).0.into();
            }
        }
    }
}

/// Fails if a public re-export leads into a merged crate but not to an item, because the item would go unchecked.
fn require_targets_of_re_exports(whole: &Crate) -> Result<()> {
    let is_known = |id| whole.index.contains_key(&id) || whole.paths.get(&id).is_some_and(|it| it.crate_id != MERGED);
    let (mut pending, mut visited) = (vec![whole.root], HashSet::new());
    while let Some(id) = pending.pop() {
        match whole.index.get(&id).map(|item| &item.inner) {
            Some(ItemEnum::Module(module)) if visited.insert(id) => pending.extend(&module.items),
            Some(ItemEnum::Use(Use { id: Some(target), .. })) if is_known(*target) => pending.push(*target),
            Some(ItemEnum::Use(Use { id: Some(_), source, .. })) => {
                return Err(format!("cannot follow the re-export of {source}").into());
            }
            _ => {}
        }
    }
    Ok(())
}

/// Lists each impl with its type and its trait. Rustdoc does so only within one crate.
fn attach_impls(whole: &mut Crate) {
    let mut owners = Vec::new();
    for item in whole.index.values() {
        let ItemEnum::Impl(it) = &item.inner else { continue };
        let mut subject = &it.for_;
        while let Type::BorrowedRef { type_, .. } = subject {
            subject = type_;
        }
        if let Type::ResolvedPath(path) = subject {
            owners.push((path.id, item.id));
        }
        owners.extend(it.trait_.as_ref().map(|path| (path.id, item.id)));
    }
    for (owner, id) in owners {
        let impls = match whole.index.get_mut(&owner).map(|item| &mut item.inner) {
            Some(ItemEnum::Struct(it)) => &mut it.impls,
            Some(ItemEnum::Enum(it)) => &mut it.impls,
            Some(ItemEnum::Union(it)) => &mut it.impls,
            Some(ItemEnum::Trait(it)) => &mut it.implementations,
            _ => continue,
        };
        if !impls.contains(&id) {
            impls.push(id);
        }
    }
}

/// Replaces each alias that only renames a struct by a re-export, because programs can use both in the same ways.
fn resolve_former_names(whole: &mut Crate) {
    let as_re_export = |item: &Item| {
        let (name, target) = (item.name.clone()?, renamed_struct(whole, item)?);
        let inner = ItemEnum::Use(Use { source: name.clone(), name, id: Some(target), is_glob: false });
        Some((item.id, Item { name: None, inner, ..item.clone() }))
    };
    let re_exports = Vec::from_iter(whole.index.values().filter_map(as_re_export));
    whole.index.extend(re_exports);
}

/// Returns the struct of which `item` is a deprecated alias with the same parameters and defaults. Its fields must have
/// names, because an alias cannot be called as a constructor.
fn renamed_struct(whole: &Crate, item: &Item) -> Option<Id> {
    let ItemEnum::TypeAlias(alias) = &item.inner else { return None };
    let Type::ResolvedPath(path) = &alias.type_ else { return None };
    let ItemEnum::Struct(target) = &whole.index.get(&path.id)?.inner else { return None };
    let arguments = match path.args.as_deref() {
        Some(GenericArgs::AngleBracketed { args, .. }) => &args[..],
        _ => &[],
    };
    let parameters = type_parameters(&alias.generics)?;
    let forwarded =
        Vec::from_iter(parameters.iter().map(|(name, _)| GenericArg::Type(Type::Generic(name.to_string()))));
    let is_same = arguments == forwarded && parameters == type_parameters(&target.generics)?;
    (item.deprecation.is_some() && is_same && matches!(target.kind, StructKind::Plain { .. })).then_some(path.id)
}

/// Returns the name and the default of each parameter, or `None` if one is not a type.
fn type_parameters(generics: &Generics) -> Option<Vec<(&str, &Option<Type>)>> {
    let parameters = generics.params.iter().map(|parameter| match &parameter.kind {
        GenericParamDefKind::Type { default, .. } => Some((&*parameter.name, default)),
        _ => None,
    });
    parameters.collect()
}

/// Replaces each glob by the items that it imports. `public-api` would also list those that the module shadows.
fn expand_globs(whole: &mut Crate) {
    let modules = whole.index.values().filter(|item| matches!(item.inner, ItemEnum::Module(_)));
    let expanded = Vec::from_iter(modules.map(|module| (module.id, exports(whole, module.id, &[]))));
    for (id, items) in expanded {
        if let Some(Item { inner: ItemEnum::Module(module), .. }) = whole.index.get_mut(&id) {
            module.items = items;
        }
    }
}

/// Returns the items of a module or an enum. `importers` are the modules whose globs have led to it.
fn exports(whole: &Crate, parent: Id, importers: &[Id]) -> Vec<Id> {
    let children = match &whole.index[&parent].inner {
        ItemEnum::Module(it) if !importers.contains(&parent) => &it.items[..],
        ItemEnum::Enum(it) => &it.variants,
        _ => &[],
    };
    let (mut named, mut imported) = (Vec::new(), Vec::new());
    for item in children.iter().filter_map(|id| whole.index.get(id)) {
        match item.inner {
            ItemEnum::Use(Use { is_glob: true, id: Some(source), .. }) if whole.index.contains_key(&source) => {
                imported.extend(exports(whole, source, &[importers, &[parent]].concat()));
            }
            _ => named.push(item.id),
        }
    }
    let taken: HashSet<_> = named.iter().filter_map(|id| binding(whole, *id)).collect();
    named.extend(imported.into_iter().filter(|id| binding(whole, *id).is_none_or(|name| !taken.contains(&name))));
    named
}

#[derive(PartialEq, Eq, Hash)]
enum Namespace {
    Type,
    Value,
    Macro,
}

/// Returns the name that an item takes in its module.
fn binding(whole: &Crate, id: Id) -> Option<(&str, Namespace)> {
    let item = &whole.index[&id];
    let (name, target) = match &item.inner {
        ItemEnum::Use(it) if it.is_glob => return None,
        ItemEnum::Use(it) => (&it.name, it.id?),
        _ => (item.name.as_ref()?, id),
    };
    let kind = whole.index.get(&target).map(|it| it.inner.item_kind());
    let namespace = match kind.or_else(|| Some(whole.paths.get(&target)?.kind))? {
        ItemKind::Function | ItemKind::Constant | ItemKind::Static => Namespace::Value,
        ItemKind::Macro | ItemKind::ProcAttribute | ItemKind::ProcDerive => Namespace::Macro,
        _ => Namespace::Type,
    };
    Some((name, namespace))
}
