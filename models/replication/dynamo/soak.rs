//! The soak systems of Dynamo.

use super::client::Operation::{self, Delete, Get, Join, Leave, Put, Status};
use super::client::{Cart, Node};
use super::properties::{Cluster, Properties, has_refused_write};
use super::steps::{self, REQUESTS, SIBLINGS, UNKNOWN_NODE};
use super::{PERIOD, background, mixed, nodes, on_a_ring, requests, scripted, timely};
use std::num::{NonZeroU16, NonZeroUsize};
use std::sync::Arc;
use std::time::Duration;
use synod::crdt::Dot;
use synod::replication::dynamo::{Clock, Dynamo, Indication, Storage, Versions};
use synod::system::{Faults, Network, Processes, Script};
use synod_testkit::soak;

pub(super) fn sloppy() -> Cluster {
    system(on_a_ring(), true, &[Join(0), Leave(0), Join(3), Leave(3), Join(UNKNOWN_NODE)])
        .eventually_always("the replicas converge")
        .processes(have_converged)
        .sometimes("a node stores a hint")
        .processes(|all| all.states().any(|(_, state)| !state.node.storage().hints.is_empty()))
}

pub(super) fn strict() -> Cluster {
    system(on_a_ring(), false, &[])
        .crash_stop(1)
        .fresh()
        .without_obsolete_values()
        .placed()
        .eventually_always("the replicas converge, unless a node has crashed")
        .everything(|view| view.spent.stops > 0 || have_converged(view.processes))
}

pub(super) fn strict_membership() -> Cluster {
    system(on_a_ring(), false, &[Join(0), Leave(0), Join(3), Leave(3)])
        .eventually_always("the replicas converge")
        .processes(have_converged)
}

pub(super) fn absent_key() -> Cluster {
    let round = [vec![Leave(0), Leave(3), Join(0), Join(3)], vec![Get(0)], vec![Get(0)]];
    let script = |_| Script::choosing(round.iter().cycle().take(24).cloned()).waiting_for(|_, _| true);
    soak::responsive(soak::scripted(mixed(&[&[][..]; 4], |_| on_a_ring().strict().gossip(PERIOD)), script))
        .without_property("a write is acknowledged")
        .assert_steps(steps::check_absence)
        .sometimes("the membership changes repeatedly")
        .processes(|all| all.states().any(|(_, state)| state.node.storage().membership.events() > 2))
}

pub(super) fn removal() -> Cluster {
    let has_left =
        |all: Processes<'_, Node>| all.states().all(|(_, it)| it.node.storage().membership.get(4.into()) > 0);
    system(with_tokens(5, 2), true, &[Leave(0), Leave(4)])
        .crash_stop(Faults::at_most(1).among([4]))
        .eventually_always("the replicas converge, unless a member has crashed")
        .everything(move |view| (view.spent.stops > 0 && !has_left(view.processes)) || have_converged(view.processes))
        .sometimes("a crashed node is removed")
        .everything(move |view| view.spent.stops > 0 && has_left(view.processes))
}

/// Each key starts with one sibling on each of two nodes.
pub(super) fn many_keys() -> Cluster {
    const KEYS: u8 = 60;
    let node = |id: usize| {
        let disk = disk_with(id, (0..KEYS).filter(|key| (usize::from(*key) + id) % 4 < 2).collect());
        Node { dynamo: limited(with_tokens(4, 1), id), keeps_log: false, initial: Some(disk) }
    };
    let script = |_| Script::choosing([[Join(0), Leave(0), Join(3), Leave(3), Status]; 3]);
    soak::scripted(soak::restarting(scripted(&[&[][..]; 4], node)), script)
        .assert_steps(steps::check)
        .eventually_always("each key has three replicas with both siblings")
        .processes(|all| {
            let stored = all.states().flat_map(|(_, state)| state.node.storage().data.values());
            stored.map(|it| it.siblings().len()).eq([2; 3 * KEYS as usize]) && have_converged(all)
        })
        .sometimes("a node has transferred all of its keys")
        .processes(|all| all.states().any(|(_, state)| state.node.storage().data.is_empty()))
}

/// The only replica of a key changes often, and strict reads must still find it. Anti-entropy has this `period`.
fn moving_key(period: Option<Duration>) -> Cluster {
    let dynamo = nodes(4, 0..4, (1, 1, 1), 3).strict().gossip(PERIOD).anti_entropy(period);
    let node =
        |id| Node { dynamo: dynamo.clone(), keeps_log: false, initial: (id == 0).then(|| disk_with(0, vec![0])) };
    let round = [vec![Leave(0), Leave(1), Join(0), Join(1)], vec![Get(0)], vec![Get(0)]];
    let script = |_| Script::choosing(round.iter().cycle().take(24).cloned()).waiting_for(|_, _| true);
    soak::responsive(soak::scripted(scripted(&[&[][..]; 4], node), script))
        .network(Network::fifo())
        .assert_steps(|step| {
            let is_absent =
                step.indications().any(|it| matches!(it, Indication::Values(_, values, _) if values.is_empty()));
            assert!(!is_absent, "an existing key must not be reported as absent");
        })
        .with_successful_read()
}

/// After eight rounds of gossip without a response, a former member would count as shut down.
pub(super) fn fast_transfers() -> Cluster {
    moving_key(PERIOD)
        .firings(7)
        .sometimes("the first replica deletes the key")
        .processes(|all| all.get(0.into()).state().is_some_and(|it| it.node.storage().data.is_empty()))
}

pub(super) fn slow_transfers() -> Cluster {
    timely(moving_key(PERIOD.map(|period| 12 * period)))
}

fn disk_with(author: usize, keys: Vec<u8>) -> Storage<u8, Cart> {
    let (dot, mut disk) = (Dot { author: author.into(), number: 1 }, Storage::default());
    let write = Arc::new(Versions::put(Clock::default(), dot, Cart { write: 'a', has_item: false }));
    keys.into_iter().for_each(|key| _ = disk.data.insert(key, write.clone()));
    disk
}

fn with_tokens(count: usize, tokens: u16) -> Dynamo<u8, Cart> {
    nodes(count, 0..count, (3, 2, 2), 3).virtual_nodes(NonZeroU16::new(tokens).expect("it is positive"))
}

fn limited(node: Dynamo<u8, Cart>, id: usize) -> Dynamo<u8, Cart> {
    let limit = |limit| NonZeroUsize::new(limit).expect("it is positive");
    node.gossip(PERIOD)
        .anti_entropy(PERIOD)
        .max_siblings(limit(SIBLINGS))
        .max_requests(limit(REQUESTS))
        .max_inflight(limit(steps::window(id)), steps::WINDOW_BYTES as u64)
        .max_message_bytes(steps::message_bytes(id))
        .value_bytes(steps::value_bytes(id))
}

fn system(node: Dynamo<u8, Cart>, is_sloppy: bool, changes: &[Operation]) -> Cluster {
    let (count, node) = (node.processes(), if is_sloppy { node } else { node.strict() });
    const HELD: &[&str] = &["background", "requests.active", "requests.active_bytes", "requests.waiting"];
    let system = mixed(&vec![&[][..]; count], |id| limited(node.clone(), id));
    let system = soak::restarting(soak::patching_part(system, |(storage, _)| Some(storage)));
    soak::scripted(system, |id| if id < 4 { script(id, changes) } else { Script::silent() })
        .assert_steps(steps::check)
        .assert_steps(move |step| requests::check(step, is_sloppy))
        .assert_steps(move |step| background::check(step, count, is_sloppy))
        .with_siblings()
        .always("a refused write has no effect")
        .everything(|view| !has_refused_write(view))
        .eventually_always("an idle node holds no requests or bytes")
        .processes(|all| {
            all.iter().all(|(_, it)| it.timers.len() <= 2) && all.states().all(|(_, it)| soak::has_released(it, HELD))
        })
}

/// A client reads a key and replaces or deletes what it has read. Then it writes blindly, or makes another request.
fn script(id: usize, changes: &[Operation]) -> Script<Operation, Indication<Cart>> {
    let mut writes = [('A'..'e').skip(8 * id), ('α'..'ϒ').skip(8 * id)];
    let mut put = |key: u8| Put(writes[usize::from(key)].next().expect("a client writes a key at most eight times"));
    let mut places = Vec::new();
    for key in [0, 1, 0, 0, 1] {
        places.push(vec![Get(key)]);
        places.push([put(key)].into_iter().chain((key == 0).then_some(Delete)).collect());
        places.push([&[put(1 - key), Status], changes].concat());
    }
    Script::choosing(places).waiting_for(|_, _| true)
}

fn have_converged(all: Processes<'_, Node>) -> bool {
    let disks = Vec::from_iter(all.states().map(|(_, state)| state.node.storage()));
    let is_replicated = |key: u8| match Vec::from_iter(disks.iter().filter_map(|disk| disk.data.get(&key)))[..] {
        [first, second, third] => first == second && second == third,
        _ => false,
    };
    disks.iter().all(|disk| disk.hints.is_empty() && disk.membership == disks[0].membership)
        && disks.iter().flat_map(|disk| disk.data.keys().copied()).all(is_replicated)
        && all.states().all(|(_, state)| soak::has_released(state, &["session", "release", "handing_off"]))
}
