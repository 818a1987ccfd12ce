//! The runtime's sources keep two invariants of the architecture page: dependencies point one way, and the operating
//! system is reached through `env`.

mod paths;

use crate::{project, read};
use paths::Module;
use std::collections::{BTreeMap, BTreeSet};

const ROOT: &str = "crate::runtime";

/// Each module may use its own layer and the earlier ones. A path belongs to the longest entry that it begins with.
const LAYERS: &[&[&str]] = &[
    &["env"],
    &["codec"],
    &["store"],
    &["transport"],
    &["record"],
    &["migrate"],
    &["host"],
    &["node"],
    &["clock"],
    &["crdt"],
    &["replica", "replica::error", "replica::limits"],
    &["replica::values"],
    &["replica::storage"],
    &["replica::machine"],
    &["replica::members"],
    &["replica::versions"],
    &["replica::log"],
    &["replica::shared", "replica::packs"],
    &["replica::applier"],
    &["replica::driver"],
    &["replica::calls"],
    &["replica::locks"],
    &["replica::start"],
    &["replica::testing"],
    &["lock"],
    &["systems::commit"],
    &["systems::dynamo"],
    &["systems::pbft"],
    &["systems::spanner"],
    &["systems::gfs"],
    &["systems::map_reduce"],
    &["init"],
    &["scenario"],
];

/// The modules whose children are in several layers. They only declare and re-export them.
const PARENTS: [&str; 2] = ["replica", "systems"];

/// What reaches the operating system.
const SYSTEM: &[&str] = &[
    "rand",
    "std::env",
    "std::fs",
    "std::hash::RandomState",
    "std::net::TcpListener",
    "std::net::TcpStream",
    "std::net::ToSocketAddrs",
    "std::net::UdpSocket",
    "std::process",
    "std::thread",
    "std::time::Instant",
    "std::time::SystemTime::now",
    "tokio::fs",
    "tokio::net",
    "tokio::process",
    "tokio::spawn",
    "tokio::task::JoinSet",
    "tokio::task::block_in_place",
    "tokio::task::spawn",
    "tokio::task::spawn_blocking",
];

/// The parts of those that have no effect.
const HARMLESS: &[&str] =
    &["std::fs::TryLockError", "std::thread::JoinHandle", "std::thread::Result", "std::thread::panicking"];

/// The methods of `Path` that read the file system.
const PATH_METHODS: &[&str] = &["canonicalize", "exists", "is_dir", "is_file", "metadata", "read_dir", "try_exists"];

/// The modules that reach the system directly. The architecture page gives the reason for each.
const EXCEPTIONS: &[&str] = &[
    "clock",
    "node::config::text",
    "record::parts",
    "scenario::run",
    "systems::gfs",
    "systems::map_reduce",
    "systems::spanner",
];

/// Returns the runtime's modules by their absolute paths, without those of tests.
fn modules() -> BTreeMap<String, Module> {
    let mut modules = BTreeMap::new();
    let mut pending = vec![ROOT.to_string()];
    while let Some(name) = pending.pop() {
        let stem = name.replacen("crate", "src", 1).replace("::", "/");
        let file = if project().join(format!("{stem}.rs")).exists() { stem + ".rs" } else { stem + "/mod.rs" };
        let module = Module::new(&name, &read(file.as_ref()));
        pending.extend(module.children.iter().map(|child| format!("{name}::{child}")));
        modules.insert(name, module);
    }
    modules
}

fn begins_with(path: &str, prefix: &str) -> bool {
    path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

fn is_within(path: &str, module: &str) -> bool {
    begins_with(path, &format!("{ROOT}::{module}"))
}

/// Returns the index of a path's layer, and the entry that puts it there.
fn layer(path: &str) -> Option<(usize, &'static str)> {
    let entries = (0..).zip(LAYERS).flat_map(|(index, entries)| entries.iter().map(move |entry| (index, *entry)));
    entries.filter(|(_, entry)| is_within(path, entry)).max_by_key(|(_, entry)| entry.len())
}

/// Returns the path behind a re-export, if `path` leads through one.
fn follow(modules: &BTreeMap<String, Module>, path: &str) -> Option<String> {
    let (name, module) = modules.iter().rfind(|(name, _)| begins_with(path, name))?;
    let rest = path[name.len()..].strip_prefix("::")?;
    let item = rest.split("::").next()?;
    Some(format!("{}{}", module.imports.get(item)?, &rest[item.len()..]))
}

#[test]
fn dependencies_point_one_way() {
    let modules = modules();
    let mut wrong = BTreeSet::new();
    let is_parent = |name: &str| name == ROOT || PARENTS.iter().any(|parent| name == format!("{ROOT}::{parent}"));
    for (name, module) in modules.iter().filter(|(name, _)| !is_parent(name)) {
        let Some((own, _)) = layer(name).filter(|(_, entry)| *entry != "replica") else {
            wrong.insert(format!("{name} is in no layer; add it to LAYERS"));
            continue;
        };
        for path in &module.paths {
            if path.strip_suffix("::*").is_some_and(is_parent) {
                wrong.insert(format!("{name} imports {path}, which hides what it uses"));
            }
            // A macro that is re-exported under the name of its module would be followed forever.
            let aliases = std::iter::successors(Some(path.clone()), |path| follow(&modules, path)).take(8);
            if let Some((_, entry)) = aliases.filter_map(|alias| layer(&alias)).find(|(used, _)| *used > own) {
                wrong.insert(format!("{name} uses {path}, but {entry} is a later layer"));
            }
        }
    }
    for entry in LAYERS.concat() {
        assert!(modules.contains_key(&format!("{ROOT}::{entry}")), "{entry} is no module; remove it from LAYERS");
    }
    assert!(wrong.is_empty(), "{}", Vec::from_iter(wrong).join("\n"));
}

/// Returns what a module does that a simulation cannot control.
fn escapes(module: &Module) -> Vec<String> {
    let is_among = |path: &str, list: &[&str]| list.iter().any(|prefix| begins_with(path, prefix));
    let direct = module.paths.iter().filter(|path| is_among(path, SYSTEM) && !is_among(path, HARMLESS));
    let mut escapes = Vec::from_iter(direct.map(|path| format!("uses {path}")));
    for tokens in module.tokens.windows(4) {
        match [0, 1, 2, 3].map(|at| tokens[at].as_str()) {
            ["select", "!", _, first] if first != "biased" => escapes.push("has a `select!` that is not biased".into()),
            ["UNIX_EPOCH", ".", "elapsed", _] => escapes.push("reads the date".into()),
            [".", method, "(", ")"] if PATH_METHODS.contains(&method) => escapes.push(format!("calls {method}")),
            _ => {}
        }
    }
    escapes
}

#[test]
fn the_system_is_reached_through_env_and_each_select_is_biased() {
    let mut wrong = Vec::new();
    let mut needed = BTreeSet::new();
    for (name, module) in modules().iter().filter(|(name, _)| !is_within(name, "env")) {
        for escape in escapes(module) {
            match EXCEPTIONS.iter().find(|exception| is_within(name, exception)) {
                Some(exception) => _ = needed.insert(*exception),
                None => wrong.push(format!("{name} {escape}")),
            }
        }
    }
    assert!(wrong.is_empty(), "a simulation cannot control this; use runtime::env:\n{}", wrong.join("\n"));
    assert_eq!(Vec::from_iter(needed), EXCEPTIONS, "an exception is no longer needed");
}

#[test]
fn the_architecture_page_names_each_exception() {
    let page = read("docs/internals/architecture.md".as_ref());
    let rule = page.split("\n- ").find(|rule| rule.contains("only through `runtime::env`")).expect("the rule");
    for exception in EXCEPTIONS {
        assert!(rule.contains(&format!("`{exception}`")), "the rule on `env` must name `{exception}`");
    }
}
