//! The refinement mapping to `tla/replication/Gfs.tla`.
//!
//! The specification leaves the choice of servers to the master, so the actors take only some of its steps.

use super::disk::{Cell, Replica, ServerInput};
use super::hosts::{MasterInput, Wire};
use super::properties::{History, disks, master, server};
use super::{APPEND, Gfs, Process, Setup, at_master, at_server, damaged, suspect};
use synod::replication::gfs::{Answer, Chunk, Message, Mutation};
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::{Limit, Network, Processes, View};
use synod::time::lease::Lease;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that explores two appends, two faults and a lease's end, and samples a larger system.
pub fn suite() -> Suite {
    const UNSEEN: &str = "queries, refusals and repeated messages";
    let setup = |servers| Setup { chunk_bytes: 1_000, ..Setup::new(servers) };
    // Each duplicate of a client's request appends another record, so the searches need bounds.
    let appends = setup(2).system(&[&[APPEND], &[APPEND]]);
    let expiring = at_server(2, &[ServerInput::Heartbeat, ServerInput::Clock(1)], setup(2).system(&[&[APPEND]]));
    let expiring = two_records(at_master(&[MasterInput::Tick], expiring));
    let expiring = expiring.explore_while("one round").processes(|all| chunk(&all).proposed <= 1);
    let loss = before_writing(damaged(setup(2).system(&[&[APPEND]])));
    let loss = loss.explore_while("at most two rounds").processes(|all| chunk(&all).proposed <= 2);
    let stale = Setup { replicas: 1, ..setup(2).degraded() }.system(&[&[APPEND]]);
    let stale = before_writing(at_master(&[suspect(1)], at_server(1, &[ServerInput::Heartbeat], stale)));
    let instance = |config, system, steps| conformance(config, system).taking(steps).besides(UNSEEN);
    let faulty = setup(3).degraded().system(&[&[APPEND, APPEND], &[APPEND, APPEND]]);
    let faulty = at_server(1, &[ServerInput::Heartbeat, ServerInput::Restart, ServerInput::Heartbeat], faulty);
    let sampled = conformance("MCGfs", at_master(&[suspect(3), suspect(1)], damaged(faulty)));
    let constants = [("N", 3), ("MaxVersion", 40), ("MaxWrites", 40), ("MaxLosses", 2), ("MaxTime", 40)];
    Suite {
        instances: vec![
            instance("MCGfsOrder", two_records(appends), 60),
            instance("MCGfsLoss", loss, 48),
            instance("MCGfs", stale, 17),
            instance("MCGfsLease", expiring, 239),
        ],
        walks: 20,
        sampled: vec![constants.into_iter().fold(sampled, |check, (name, value)| check.constant(name, number(value)))],
        mutants: Vec::new(),
    }
}

fn two_records(system: Gfs) -> Gfs {
    system.explore_while("at most two records").processes(|all| {
        disks(&all).flat_map(|(_, disk)| disk.replicas.values()).all(|replica| replica.cells.len() <= 2)
    })
}

fn before_writing(system: Gfs) -> Gfs {
    system.explore_while("until a client writes, or waits for a second lease").everything(|view| {
        let waits = master(&view.processes).is_some_and(|master| !master.waiting.is_empty());
        let writes = view.messages.iter().any(|sent| matches!(sent.message, Wire::Control(Message::Write { .. })));
        !(writes || waits && chunk(&view.processes).version > 0)
    })
}

/// The master may read its clock, grant a lease and start the next round in one step.
fn conformance(config: &'static str, system: Gfs) -> Conformance {
    let system = system.network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited));
    Conformance::new("Gfs", config, system, |view| state(&view)).between(|step| {
        let (before, mut granted) = (step.before(), step.after().clone());
        let does_both = ["version", "proposed"].iter().all(|name| before[*name] != granted[*name]);
        granted.extend(["proposed", "commands"].map(|name| (name.to_string(), before[name].clone())));
        granted.insert("members".to_string(), set([]));
        let mut ticked = before.clone();
        ticked.insert("now".to_string(), granted["now"].clone());
        let ticked = Some(ticked).filter(|ticked| ticked != before && ticked != step.after());
        Vec::from_iter(ticked.into_iter().chain(does_both.then_some(granted)))
    })
}

/// Saved values are mapped from the storage, so a missing save is rejected.
fn chunk(processes: &Processes<'_, Process>) -> Chunk {
    match &processes.get(Id::from(0)).storage {
        Some(Either::First((namespace, _))) => namespace.chunks.get(&1).cloned().unwrap_or_default(),
        _ => Chunk::default(),
    }
}

/// The records of two consecutive clients are 1 and 2.
fn client_record(client: Id) -> Value {
    number(1 + usize::from(client) % 2)
}

fn data(cells: &[Cell]) -> Value {
    tuple(cells.iter().map(|cell| cell.map_or(number(0), |(client, ..)| client_record(client))))
}

fn order(Mutation { version, serial, data, extent, .. }: &Mutation) -> Value {
    let (offset, written) = (number(extent.offset), client_record(data.client));
    record([("version", number(*version)), ("serial", number(*serial)), ("offset", offset), ("record", written)])
}

fn state(view: &View<'_, Process, History>) -> State {
    let chunk = chunk(&view.processes);
    let round = master(&view.processes).and_then(|master| master.rounds.get(&1));
    let [mut commands, mut reports, mut contents, mut grants, mut orders, mut applied, mut acknowledged] =
        [const { Vec::new() }; 7];
    let mut leases = std::collections::BTreeMap::new();
    for sent in view.messages.iter() {
        if let Wire::Control(Message::Write { data, location, .. }) = &sent.message {
            leases.insert(*data, location.version);
        }
    }
    for sent in view.messages.iter() {
        let command = |kind, epoch: u64, base: u64, version: u64| {
            let (kind, to) = (("kind", string(kind)), ("to", process(sent.to)));
            record([kind, to, ("epoch", number(epoch)), ("base", number(base)), ("version", number(version))])
        };
        match &sent.message {
            &Wire::Control(Message::Advance { epoch, base, version, .. }) => {
                commands.push(command("advance", epoch, base, version));
            }
            &Wire::Control(Message::Copy { epoch, version, .. }) => commands.push(command("copy", epoch, 0, version)),
            Wire::Control(Message::Stored { version, .. } | Message::Copied { version, .. }) => {
                reports.push(record([("from", process(sent.from)), ("version", number(*version))]));
            }
            Wire::Content(None, _, version, Some(replica)) => {
                contents.push(record([("version", number(*version)), ("data", data(&replica.cells))]));
            }
            Wire::Control(Message::Reply(_, Ok(Answer::Chunk(grant)))) => grants.push(record([
                ("version", number(grant.version)),
                ("primary", process(grant.replicas[0])),
                ("others", set(grant.replicas[1..].iter().copied().map(process))),
            ])),
            Wire::Control(Message::Apply(mutation)) => orders.push(order(mutation)),
            Wire::Control(Message::Applied(Mutation { version, serial, .. }, Ok(()))) => applied.push(record([
                ("from", process(sent.from)),
                ("version", number(*version)),
                ("serial", number(*serial)),
            ])),
            Wire::Control(Message::Written(data, Ok(extent))) => acknowledged.push(record([
                ("version", number(leases[data])),
                ("offset", number(extent.offset)),
                ("record", client_record(data.client)),
            ])),
            _ => {}
        }
    }
    let replica = |replica: Option<&Replica>| {
        let Replica { version, cells } = replica.cloned().unwrap_or_default();
        record([("version", number(version)), ("data", data(&cells))])
    };
    let session = |id| {
        let (version, next) =
            server(&view.processes, id).and_then(|host| host.writes.get(&1).copied()).unwrap_or((0, 0));
        record([("version", number(version)), ("next", number(next))])
    };
    let deleted = |id| server(&view.processes, id)?.server.deleted.get(&1).copied();
    let mut state = variables([
        ("version", number(chunk.version)),
        ("proposed", number(chunk.proposed)),
        ("members", set(round.into_iter().flat_map(|round| &round.members).copied().map(process))),
        ("replica", tuple(disks(&view.processes).map(|(_, disk)| replica(disk.replicas.get(&1))))),
        ("epoch", tuple(disks(&view.processes).map(|(_, disk)| number(disk.epoch)))),
        ("session", tuple(disks(&view.processes).map(|(id, _)| session(id)))),
        ("deleted", tuple(disks(&view.processes).map(|(id, _)| number(deleted(id).unwrap_or(0))))),
        ("commands", set(commands)),
        ("reports", set(reports)),
        ("contents", set(contents)),
        ("grants", set(grants)),
        ("orders", set(orders)),
        ("applied", set(applied)),
        ("acknowledged", set(acknowledged)),
    ]);
    state.extend(time(view, &chunk));
    state
}

/// A lease's term is one second.
fn time(view: &View<'_, Process, History>, chunk: &Chunk) -> State {
    let ends = |lease: Option<Lease>| ("ends", number(lease.unwrap_or_default().expires().as_secs()));
    let terms = view.messages.iter().filter_map(|sent| match &sent.message {
        Wire::Control(Message::Reply(_, Ok(Answer::Chunk(grant)))) => Some((grant.version, grant.lease)),
        Wire::Control(Message::Extend(_, version, lease)) => Some((*version, Some(*lease))),
        _ => None,
    });
    let (version, primary, lease) =
        chunk.grant.as_ref().map_or((0, 0.into(), None), |it| (it.version, it.replicas[0], it.lease));
    let clock = |id| number(server(&view.processes, id).map_or(0, |host| host.server.now.latest.as_secs()));
    variables([
        ("now", number(master(&view.processes).map_or(0, |master| master.now.earliest.as_secs()))),
        ("lease", record([("version", number(version)), ("primary", process(primary)), ends(lease)])),
        ("terms", set(terms.map(|(version, lease)| record([("version", number(version)), ends(lease)])))),
        ("clock", tuple(disks(&view.processes).map(|(id, _)| clock(id)))),
    ])
}
