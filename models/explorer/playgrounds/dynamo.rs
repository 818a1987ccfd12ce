//! Dynamo: every write first reads its key, to get the context. A value is a set of words, such as a shopping cart.

use super::{SPARES, playground, process};
use crate::host::{self, Application, Context, Hint, IndicationOf, StateOf};
use std::collections::BTreeSet;
use synod::merkle::digest;
use synod::replication::dynamo::{Dynamo, Indication, Request, Versions};
use synod::stateright::actor::Id;
use synod::system::Parameter;
use synod_models::Case;
use synod_models::run::Playground;
use synod_models::view::{Field, Picture, Process};

pub fn case() -> Case {
    let system = |[nodes, copies]: [usize; 2]| {
        let dynamo = Dynamo::new(nodes + SPARES, 0..nodes, (copies, copies / 2 + 1, copies / 2 + 1));
        let dynamo = dynamo.expect("there are enough nodes").tokens(|id| vec![token(id)]);
        host::system(nodes + SPARES, |_| Node(dynamo.clone()))
    };
    let parameters = [Parameter::new("nodes", 4, 3..=6), Parameter::new("replicas", 3, 1..=3)];
    playground("a leaderless store, with one token per node so that the ring is legible", parameters, system, view)
}

/// Each token halves one of the largest ranges between the earlier ones.
fn token(node: usize) -> u64 {
    (node as u64).reverse_bits()
}

fn members(state: Field<'_>) -> Vec<usize> {
    state.get("layout").items().iter().filter_map(Field::number).collect()
}

fn view(p: &Process<'_>, state: &StateOf<Node>) -> Picture {
    let (members, storage) = (members(**p), state.actor.storage());
    let role = if members.contains(&p.id()) { "node" } else { "non-member" };
    let mut points = Vec::from_iter(members.iter().map(|id| (token(*id), format!("p{id}"), false)));
    points.extend(storage.data.iter().take(4).map(|(key, _)| (digest(key), key.chars().take(4).collect(), true)));
    points.sort();
    let cells = |versions: &Versions<String>| {
        versions.siblings().iter().map(|(dot, value)| (shown(value), usize::from(dot.author) + 1)).collect()
    };
    let mut picture = Picture::new(role).ring(points.into_iter().map(|(_, name, is_key)| (name, is_key)).collect());
    for (key, versions) in storage.data.iter() {
        picture = picture.log(key, cells(versions), &[]);
    }
    for ((owner, key), versions) in storage.hints.iter() {
        let name = format!("hint for p{}: {}", usize::from(*owner), key.as_deref().unwrap_or_default());
        picture = picture.log(&name, cells(versions), &[]);
    }
    picture.rows(p, &["suspects=suspected"])
}

fn shown(value: &str) -> String {
    if value.is_empty() { "empty".to_string() } else { value.replace(' ', ", ") }
}

struct Node(Dynamo<String, String>);

impl Application for Node {
    type Actor = Dynamo<String, String>;
    type Memory = ();
    type Packet = ();

    const PLAYGROUND: Playground = Playground::new(
        60,
        &[
            ("put x 1", "replaces the values that a read finds"),
            ("get x", "returns all siblings"),
            ("add cart milk", "adds an item to the union of the siblings"),
            ("remove cart milk", "removes an item from it"),
            ("join", "adds a node"),
            ("leave p1", "removes a node"),
        ],
    )
    .background(&["Gossip", "Alive", "AntiEntropy", "Compare", "Diverged", "Release"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn is_spare(&self, id: Id) -> bool {
        usize::from(id) >= self.0.founders().len()
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        context.request(match words {
            ["get", key] | ["put" | "add" | "remove", key, _] => Request::Get { number, key: key.to_string() },
            ["join"] => {
                let members = Field::read(context.actor(), members);
                let spare = (0..self.0.processes()).find(|id| !members.contains(id));
                Request::Join { number, node: spare.ok_or(Hint::Because("No spare node is left."))?.into() }
            }
            ["leave", node] => Request::Leave { number, node: process(node, self.0.processes())? },
            _ => return Err(Hint::Usage),
        });
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        let number = indication.number();
        match (indication, &context.words(number)[..]) {
            (Indication::Values(_, siblings, read), [verb, key, item]) => {
                let mut items = BTreeSet::from_iter(siblings.iter().flat_map(|value| value.split_whitespace()));
                items.retain(|known| verb != "put" && known != item);
                items.extend((verb != "remove").then_some(item.as_str()));
                let value = Vec::from_iter(items).join(" ");
                context.request(Request::Put { number, key: key.clone(), value, context: read });
            }
            (Indication::Values(_, siblings, _), _) if siblings.is_empty() => context.reply(number, "no value"),
            (Indication::Values(_, siblings, _), _) => {
                context.reply(number, Vec::from_iter(siblings.iter().map(|value| shown(value))).join(" | "));
            }
            (Indication::Failed(_, error), _) => context.reply(number, error),
            _ => context.reply(number, "ok"),
        }
    }
}
