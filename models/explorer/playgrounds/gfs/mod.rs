//! GFS: a master, chunk servers and clients, which append records to files of one chunk.

mod client;
mod disk;

use super::playground;
use crate::host::{self, Application, Context, Hint, IndicationOf, StateOf};
use std::collections::BTreeMap;
use std::time::Duration;
use synod::replication::gfs::{Attempt, ChunkServer, Client, Handle, Master, Settings, Version, chunk_server};
use synod::stack::Either::{First, Second};
use synod::stack::Role;
use synod::stateright::actor::Id;
use synod::system::Parameter;
use synod::time::clock::Reading;
use synod_models::Case;
use synod_models::run::Playground;
use synod_models::view::{Field, Picture, Process};
use synod_models_common::pictures::each;

pub fn case() -> Case {
    let system = |[servers, clients]: [usize; 2]| {
        let (master, settings) = (Id::from(0), Settings::default());
        let role = |id| match id {
            0 => Master::new(settings).map(Role::First),
            _ if id <= servers => ChunkServer::new(master, settings).map(Role::First).map(Role::Second),
            _ => Client::new(master, 0, settings).map(Role::Second).map(Role::Second),
        };
        host::system(1 + servers + clients, |id| Node(role(id).expect("the default settings are valid")))
    };
    let parameters = [Parameter::new("servers", 4, 2..=6), Parameter::new("clients", 1, 1..=3)];
    playground(
        "a file system; after the crash of a primary, its lease of one minute must expire",
        parameters,
        system,
        view,
    )
}

fn view(p: &Process<'_>, state: &StateOf<Node>) -> Picture {
    match &state.actor {
        First(master) => {
            let mut rows = Vec::new();
            for (handle, chunk) in master.saved.chunks.iter() {
                let holders = Vec::from_iter(master.holders(*handle).iter().map(|id| format!("p{}", usize::from(*id))));
                let lease = chunk.primary().map(|(id, it)| {
                    format!("p{} until {}", usize::from(id), Field::read(&it, |it| it.item(0).to_string()))
                });
                rows.push(vec![
                    handle.to_string(),
                    chunk.version.to_string(),
                    holders.join(", "),
                    lease.unwrap_or_default(),
                ]);
            }
            let files = each(p.get("names"), &|it| it.key().to_string()).join(", ");
            Picture::new("master").row("files", files).table(&["chunk", "version", "replicas", "lease"], rows)
        }
        Second(First(server)) => state.durable.memory.disk.chunks.iter().fold(
            Picture::new("chunk server"),
            |picture, (handle, (version, records))| {
                let cells = records.iter().map(|(offset, text)| (format!("{offset}: {text}"), 1)).collect();
                let picture = picture.log(&format!("chunk {handle}, version {version}"), cells, &[]);
                picture.badge(if server.is_primary(*handle) { "primary" } else { "" })
            },
        ),
        Second(Second(_)) => Picture::new("client").row("cached locations", p.get("cache").items().len()),
    }
}

/// The records of a chunk, by offset.
type Records = BTreeMap<u32, String>;

/// The data, which the algorithm leaves to the applications. A fetch without an attempt copies a replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Packet {
    Push(Attempt, String),
    Pushed(Attempt),
    Fetch(Option<Attempt>, Handle, Version),
    Content(Option<Attempt>, Handle, Version, Option<Records>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Memory {
    disk: disk::Disk,
    transfers: BTreeMap<u64, client::Transfer>,
}

struct Node(<Node as Application>::Actor);

impl Application for Node {
    type Actor = Role<Master, Role<ChunkServer, Client>>;
    type Memory = Memory;
    type Packet = Packet;

    const PLAYGROUND: Playground = Playground::new(
        200,
        &[
            ("append /log hello", "appends a record, and creates the file if necessary"),
            ("read /log", "reads it from one replica"),
            ("list", "lists the files"),
            ("delete /log", "deletes a file"),
        ],
    )
    .clocks()
    .background(&["Heartbeat", "Tick", "()"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        let Second(Second(_)) = context.actor() else { return Err(Hint::Because("Choose a client.")) };
        client::on_line(context, number, words)
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        match indication {
            First(()) => {}
            Second(First(task)) => disk::on_task(context, task),
            Second(Second(indication)) => client::on_indication(context, indication),
        }
    }

    fn on_start(&self, context: &mut Context<'_, Self>) {
        match context.actor() {
            First(_) => {}
            Second(First(_)) => disk::on_start(context),
            Second(Second(_)) => return context.memory().transfers.clear(),
        }
        context.wake_after(Duration::ZERO);
    }

    fn on_wake(&self, context: &mut Context<'_, Self>) {
        let now = Reading::around(context.now(), Duration::ZERO);
        let is_master = matches!(context.actor(), First(_));
        context.request(if is_master { First(now) } else { Second(First(chunk_server::Request::Clock(now))) });
        disk::expire_copy(context);
        context.wake_after(Duration::from_secs(2));
    }

    fn on_packet(&self, context: &mut Context<'_, Self>, from: Id, packet: Packet) {
        match packet {
            Packet::Push(attempt, record) => disk::on_push(context, attempt, record),
            Packet::Pushed(attempt) => client::on_pushed(context, from, attempt),
            Packet::Fetch(attempt, handle, version) => {
                let records = context.memory().disk.read(handle, version);
                context.send(from, Packet::Content(attempt, handle, version, records));
            }
            Packet::Content(Some(attempt), _, _, records) => client::on_fetched(context, attempt, records),
            Packet::Content(None, handle, version, Some(records)) => disk::on_copied(context, handle, version, records),
            Packet::Content(None, ..) => {}
        }
    }
}
