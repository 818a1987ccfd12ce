//! Carries what an actor declares about its model to the driver that runs it.
//!
//! A declaration travels among the outputs of `on_start`, as the withdrawal of a random choice under a reserved key.
//! So it passes through every composition of actors, and has no effect on a driver that does not know it. The checker
//! ignores it: a system may still break an assumption, to show what goes wrong.
//!
//! It is not a method of `Module`, because that trait has a blanket implementation.

use crate::link_model::Links;
use stateright::actor::{Actor, Command, Id, Out};

/// Begins a declaration in a key. Compositions put their own prefixes before it, which form the declaration's path.
const MARK: &str = "\0declares\0";

/// The prefix that a stack gives the keys of its layer.
pub(crate) const LAYER: &str = "layer: ";

/// The prefix that a stack gives the keys of the module below.
pub(crate) const BELOW: &str = "below: ";

/// One statement of an actor about itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Declaration<'a> {
    /// The algorithm with this name is incorrect if a process restarts.
    CrashStop(&'a str),
    /// The algorithm with this name needs these links.
    AssumesLinks(&'a str, Links),
    /// The algorithm with this name needs these links, and runs where no enclosing module can provide them.
    LacksLinks(&'a str, Links),
    /// The module offers these links. A layer offers them in addition to the properties of the links below it.
    ProvidesLinks(Links),
    /// All nodes that have the setting with this name must have this value, at every start.
    Setting(&'a str, &'a str),
    /// The setting with this name allows messages of this many bytes.
    MessageLimit(&'a str, u64),
}

impl<'a> Declaration<'a> {
    /// Adds the declaration to the outputs of `on_start`.
    pub fn send<A: Actor>(self, out: &mut Out<A>) {
        out.choose_random(self.key(), Vec::new());
    }

    pub(crate) fn key(self) -> String {
        match self {
            Declaration::CrashStop(algorithm) => format!("{MARK}crash-stop\0\0{algorithm}"),
            Declaration::AssumesLinks(algorithm, links) => format!("{MARK}assumes\0{}\0{algorithm}", links.0),
            Declaration::LacksLinks(algorithm, links) => format!("{MARK}lacks\0{}\0{algorithm}", links.0),
            Declaration::ProvidesLinks(links) => format!("{MARK}provides\0{}\0", links.0),
            Declaration::Setting(name, value) => format!("{MARK}setting\0{value}\0{name}"),
            Declaration::MessageLimit(name, bytes) => format!("{MARK}message limit\0{bytes}\0{name}"),
        }
    }

    /// Returns the path and the declaration in this key of a random choice, if it is one.
    fn parse(key: &'a str) -> Option<(&'a str, Self)> {
        let (path, fields) = key.split_once(MARK)?;
        let (kind, fields) = fields.split_once('\0')?;
        let (value, name) = fields.split_once('\0')?;
        let links = || value.parse().ok().map(Links);
        let declaration = match kind {
            "crash-stop" => Declaration::CrashStop(name),
            "assumes" => Declaration::AssumesLinks(name, links()?),
            "lacks" => Declaration::LacksLinks(name, links()?),
            "provides" => Declaration::ProvidesLinks(links()?),
            "setting" => Declaration::Setting(name, value),
            "message limit" => Declaration::MessageLimit(name, value.parse().ok()?),
            _ => return None,
        };
        Some((path, declaration))
    }
}

/// Returns `true` if this key of a random choice is a declaration.
pub fn is_declaration(key: &str) -> bool {
    key.contains(MARK)
}

/// The declarations of an actor and of all modules in it.
#[derive(Clone, Debug, Default)]
pub struct Declarations {
    keys: Vec<String>,
}

impl Declarations {
    /// Collects the declarations of process `id`, from a start whose other outputs are dropped.
    pub fn of<A: Actor>(actor: &A, id: Id) -> Self {
        let mut out = Out::new();
        actor.on_start(id, &None, &mut out);
        let mut keys = Vec::new();
        for command in out {
            if let Command::ChooseRandom(key, _) = command
                && is_declaration(&key)
            {
                keys.push(key);
            }
        }
        Declarations { keys }
    }

    /// Repeats the declarations in the outputs of an actor that starts their author later.
    pub fn send<A: Actor>(self, out: &mut Out<A>) {
        for key in self.keys {
            out.choose_random(key, Vec::new());
        }
    }

    /// Returns the declarations, in the order in which they were made.
    pub fn iter(&self) -> impl Iterator<Item = Declaration<'_>> {
        self.with_paths().map(|(_, declaration)| declaration)
    }

    /// Returns the name of a crash-stop algorithm, if there is one.
    pub fn crash_stop(&self) -> Option<&str> {
        self.iter().find_map(|declaration| match declaration {
            Declaration::CrashStop(algorithm) => Some(algorithm),
            _ => None,
        })
    }

    /// Returns an algorithm that does not get the links that it needs on `network`, and those links.
    pub fn missing_links(&self, network: Links) -> Option<(&str, Links)> {
        self.with_paths().find_map(|(path, declaration)| match declaration {
            Declaration::AssumesLinks(algorithm, links) if !self.carrying(path, network).includes(links) => {
                Some((algorithm, links))
            }
            Declaration::LacksLinks(algorithm, links) => Some((algorithm, links)),
            _ => None,
        })
    }

    fn with_paths(&self) -> impl Iterator<Item = (&str, Declaration<'_>)> {
        self.keys.iter().filter_map(|key| Declaration::parse(key))
    }

    /// Returns the links that carry the messages of the module at `path`: those below the innermost layer that is or
    /// contains the module, or else the network.
    fn carrying(&self, path: &str, network: Links) -> Links {
        path.rsplit_once(LAYER).map_or(network, |(stack, _)| self.below(stack, network))
    }

    /// Returns the links that the layer of the stack at this path gets.
    fn below(&self, stack: &str, network: Links) -> Links {
        let module = [stack, BELOW].concat();
        let provided = self.with_paths().filter_map(|(path, declaration)| {
            let Declaration::ProvidesLinks(links) = declaration else { return None };
            let inner_stack = path.strip_suffix(LAYER);
            let between = inner_stack.unwrap_or(path).strip_prefix(&module)?;
            // Links inside a further stack serve that stack's layer.
            if between.contains(LAYER) || between.contains(BELOW) {
                return None;
            }
            Some(inner_stack.map_or(links, |inner_stack| links.and(self.below(inner_stack, network))))
        });
        // A module that is built from another repeats that one's declaration.
        provided.reduce(Links::and).unwrap_or_else(|| self.carrying(&module, network))
    }
}
