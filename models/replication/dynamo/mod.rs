//! The systems of [`synod::replication::dynamo`].
//!
//! The preference list of every key is the members in the order of their IDs. Each system enables only the background
//! mechanisms that it is about, because their periodic messages multiply the states.

mod background;
pub mod client;
pub mod log;
mod picture;
pub mod properties;
mod requests;
mod soak;
pub mod spec;
mod steps;

use client::Operation::{self, AddItem, Delete, Get, Join, Leave, Put, RemoveItem};
use client::{Cart, LARGE, Node};
use properties::{Cluster, History, Properties, observe};
use std::num::NonZeroUsize;
use std::ops::Range;
use std::time::Duration;
use synod::merkle::digest;
use synod::replication::dynamo::Dynamo;
use synod::system::{Faults, Limit, Network, Parameter, Script, System, Timing};
use synod_testkit::Algorithm;

/// Returns the registry entry for Dynamo.
pub fn algorithm() -> Algorithm {
    Algorithm::new("dynamo")
        .family("replication")
        .summary("leaderless key-value store: sloppy quorums, siblings, hinted handoff, Merkle anti-entropy")
        .cases(Systems::all())
        .conformance("Dynamo.tla", spec::suite)
        .known_as("Dynamo", &["leaderless", "sloppy-quorum", "hinted-handoff"])
        .view(picture::draw)
}

systems! {
    /// strict quorums, N = 3, R = W = 2; one client writes and another reads; a message is lost and one duplicated
    strict_quorums: verified(
        43_453,
        cluster(&[&[Put('a')], &[], &[Get(0)]], nodes(3, 0..3, (3, 2, 2), 1).strict())
            .network(Network::unordered().loss(1).duplication(1))
            .fresh(),
    );
    /// strict quorums; a client writes twice and another reads; either node restarts
    restarts: verified(
        11_819,
        cluster(&[&[Put('a'), Put('b')], &[Get(0)]], nodes(2, 0..2, (2, 1, 2), 1).strict())
            .network(Network::unordered().loss(Limit::Unlimited))
            .crash_recovery(1)
            .fresh(),
    );
    /// two clients write through one coordinator, and one replaces what it reads; no timeout expires
    concurrent_writes_make_siblings: verified(
        3_775,
        cluster(&[&[Put('a'), Get(0), Put('c')], &[], &[Put('b'), Get(0)]], nodes(3, 0..2, (2, 1, 2), 1))
            .firings(0)
            .fresh()
            .without_obsolete_values()
            .with_siblings()
            .converging_on(&[0, 1]),
    );
    /// a client reads and deletes while another writes; no timeout expires
    concurrent_delete: verified(
        1_522,
        cluster(&[&[Put('a'), Get(0), Delete, Get(0)], &[Put('b')]], nodes(2, 0..2, (2, 2, 1), 1))
            .firings(0)
            .fresh()
            .without_obsolete_values()
            .converging_on(&[0, 1]),
    );
    /// strict quorums; the contact node is no replica, and may suspect either replica wrongly
    coordinator_failover: verified(
        54_895,
        cluster(&[&[], &[], &[Put('a'), Get(0)]], nodes(3, 0..3, (2, 2, 1), 2).strict()).fresh(),
    );
    /// a put fails over from a slow coordinator, and is read and deleted: the value does not return
    delete_after_failover: verified(
        11_262,
        cluster(&[&[], &[], &[Put('a'), Get(0), Delete, Get(0)]], nodes(3, 0..2, (2, 1, 2), 2).strict())
            .network(Network::fifo())
            .firings(1)
            .without_obsolete_values()
            .with_successful_read(),
    );
    /// strict quorums; a node joins and reads a key that is being transferred to it
    read_at_new_replica: verified(5_737, transferring(&[&[Join(0), Get(0)], &[Put('a')]]));
    /// strict quorums; a third node, which has not learned of the join, reads a key that is being transferred
    read_at_former_replica: verified(1_230, transferring(&[&[], &[Put('a'), Join(0)], &[Get(0)]]));
    /// strict quorums; the replica leaves, and its key moves while a third node searches for it
    read_during_leave: verified(49_110, leaving());
    /// N = 2; two of three members leave at the same time, and one of them stays in the ring
    concurrent_leaves: verified(1_402, concurrent_leaves());
    /// sloppy quorums; the replica is slow, and a fallback that lacks the key does not answer for it
    read_from_slow_replica: verified(
        840,
        mixed(&[&[Put('a')], &[Get(0)]], |id| nodes(2, 0..2, (1, 1, 1), 2).gossip(PERIOD.filter(|_| id == 1)))
            .firings(2)
            .fresh()
            .with_successful_read(),
    );
    /// sloppy quorums; one of two replicas crashes, and a fallback that lacks the key does not outrun the other
    read_after_replica_crash: verified(
        296,
        timely(cluster(&[&[], &[], &[Put('a'), Get(0), Get(0)]], nodes(3, 0..3, (2, 1, 2), 3)))
            .crash_stop(Faults::at_most(1).among([0, 1]))
            .fresh()
            .with_successful_read(),
    );
    /// sloppy quorums, N = 3, R = W = 2; any one of four nodes crashes, and a write and a read succeed
    three_replicas_on_four_nodes: resizable(4_382, [Parameter::new("nodes", 4, 4..=6)], |[n]| three_replicas(n));
    /// sloppy quorums, N = W = 2; any one of three nodes crashes, and the write succeeds and survives
    sloppy_quorum_crash: verified(
        465,
        timely(cluster(&[&[Put('a')], &[], &[Put('b')]], nodes(3, 0..3, (2, 1, 2), 3))).crash_stop(1).available(),
    );
    /// the only replica is cut off; a fallback coordinates two writes and hands them off; a message is lost
    hinted_handoff: verified(
        49_613,
        timely(cluster(&[&[], &[Put('a'), Put('b')]], nodes(2, 0..2, (1, 1, 1), 2).gossip(PERIOD)))
            .network(Network::unordered().partition([0], [1]).loss(1).copies(1))
            .available()
            .converging_on(&[0]),
    );
    /// the only replica may crash and is removed; the new replica takes over the hint
    hint_for_removed_replica: verified(
        1_785,
        timely(changing(&[&[], &[Put('a'), Leave(0)]], 0..2, 2))
            .crash_stop(Faults::at_most(1).among([0]))
            .without_property("no acknowledged write is lost")
            .converging_on(&[1]),
    );
    /// a write to one of two replicas is lost, and a later read repairs it
    read_repair: verified(
        49,
        timely(cluster(&[&[Put('a'), Get(0), Get(0)], &[]], nodes(2, 0..2, (2, 2, 1), 1)))
            .network(Network::fifo().loss(1))
            .converging_on(&[0, 1]),
    );
    /// both replicas accept writes, to two keys; a message is lost, and only anti-entropy repairs it
    anti_entropy: verified(
        34_462,
        timely(cluster(&[&[Put('a'), Put('e')], &[Put('b')]], nodes(2, 0..2, (2, 1, 1), 1).anti_entropy(PERIOD)))
            .network(Network::unordered().loss(1).copies(1))
            .converging_on(&[0, 1]),
    );
    /// one replica pulls from the other, without bounds on delays, on fair-loss links that duplicate
    fair_loss: verified(
        76_051,
        mixed(&[&[Put('a')], &[]], |id| nodes(2, 0..2, (2, 1, 1), 1).anti_entropy(PERIOD.filter(|_| id == 1)))
            .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
            .converging_on(&[0, 1]),
    ).slow();
    /// a node joins and takes over two keys that are being written
    node_joins: verified(6_853, timely(changing(&[&[Join(0)], &[Put('a'), Put('e')]], 1..2, 1)).converging_on(&[0]));
    /// a node joins and leaves again, so a key moves there and back
    node_joins_and_leaves: verified(
        25_752,
        timely(changing(&[&[Join(0), Leave(0)], &[Put('a'), Put('b')]], 1..2, 1)).converging_on(&[1]),
    );
    /// a node joins, and a delayed write reaches the former replica during the transfer; each timer fires once
    late_write_during_key_transfer: verified(
        35_122, changing(&[&[Put('b')], &[Put('a'), Join(0)]], 1..2, 1).firings(1),
    );
    /// a node joins and leaves, and each node takes the other for the replica; each timer fires twice
    nodes_disagree_on_ring: verified(
        36_482,
        mixed(&[&[Put('a'), Join(0), Leave(0)], &[]], |id| {
            nodes(2, 1..2, (1, 1, 1), 1).gossip(PERIOD.filter(|_| id == 0)).anti_entropy(PERIOD)
        })
        .network(Network::fifo())
        .firings(2),
    );
    /// one client has open writes to two keys, and another reads one of them; no timeout expires
    pipelined: verified(82, pipelined(nodes(2, 0..2, (2, 1, 2), 1)));
    /// as `pipelined`, but the second write waits for room in the window
    request_window_full: verified(
        46, pipelined(nodes(2, 0..2, (2, 1, 2), 1).max_inflight(NonZeroUsize::MIN, u64::MAX)),
    );
    /// a key may have one sibling; a client replaces the value that it has read, and no request fails
    sibling_limit: verified(
        18,
        cluster(&[&[Put('a'), Get(0), Put('b')], &[]], nodes(2, 0..2, (2, 1, 2), 1).max_siblings(NonZeroUsize::MIN))
            .firings(0)
            .available(),
    );
    /// strict quorums, N = W = 2; a replica crashes, and requests fail after their last attempt
    quorum_unavailable: verified(
        26,
        timely(cluster(&[&[Put('a'), Get(0)], &[]], nodes(2, 0..2, (2, 2, 2), 2).strict()))
            .network(Network::unordered().copies(1))
            .crash_stop(Faults::at_most(1).among([1]))
            .fresh()
            .sometimes("a request fails")
            .history(|history| history.has_failure),
    );
    /// sloppy quorums, N = W = 2; both replicas are cut off, and two different fallbacks stand in for them
    two_fallback_nodes: verified(
        160,
        timely(cluster(&[&[], &[], &[Put('a')], &[]], nodes(4, 0..4, (2, 1, 2), 4)))
            .network(Network::unordered().partition([0, 1], [2, 3]).copies(1))
            .available(),
    );
    /// on fair-loss links, a fallback restarts with a hint, and hands it off
    fallback_restarts: verified(
        472,
        restarting(1, &[&[], &[Put('a')]], |id| nodes(2, 0..2, (1, 1, 1), 2).gossip(PERIOD.filter(|_| id == 1)))
            .converging_on(&[0]),
    );
    /// on fair-loss links, a replica restarts between two writes, and the other pulls both from it
    replica_restarts: verified(
        4_949,
        restarting(0, &[&[Put('a'), Put('e')], &[]], |id| {
            nodes(2, 0..2, (2, 1, 1), 1).anti_entropy(PERIOD.filter(|_| id == 1))
        })
        .converging_on(&[0, 1]),
    );
    /// sloppy quorums, R + W > N: expects that a read misses a write that went to a fallback
    stale_read: violated(
        17,
        "a read sees every completed write",
        3,
        cluster(&[&[Get(0)], &[Put('a')]], nodes(2, 0..2, (1, 1, 1), 2)).fresh(),
    );
    /// W = 1: expects that a write is lost with the only node that holds its hint
    write_lost_with_hint: violated(
        40,
        "no acknowledged write is lost",
        4,
        timely(cluster(&[&[], &[Put('a')]], nodes(2, 0..2, (1, 1, 1), 2)))
            .network(Network::unordered().partition([0], [1]))
            .crash_stop(Faults::at_most(1).among([1])),
    );
    /// clients merge carts by union: expects that a concurrent write brings back a removed item
    removed_cart_item_reappears: violated(
        163,
        "a removed item stays removed",
        11,
        cluster(&[&[AddItem('a'), Get(0), RemoveItem('b'), Get(0)], &[Get(0), Put('c')]], nodes(2, 0..1, (1, 1, 1), 1))
            .firings(0)
            .without_removed_items(),
    );
    /// a client repeats a put that has failed: expects that its value returns after it was replaced
    duplicate_put_revives_value: violated(
        1_344,
        "a replaced value stays replaced",
        12,
        cluster(&[&[Get(0), Put('b'), Get(0)], &[Put('a'), Put('a')]], nodes(2, 0..1, (1, 1, 1), 1))
            .firings(1)
            .without_obsolete_values(),
    );
    /// sloppy quorums: expects that a node that has just joined serves a read before it has the key
    stale_read_at_new_node: violated(
        7,
        "a read sees every completed write",
        3,
        cluster(&[&[Join(0), Get(0)], &[Put('a')]], nodes(2, 1..2, (1, 1, 1), 1)).fresh(),
    );
    /// strict quorums: expects that a node that has not learned of a join misses a write to the new replica
    stale_read_under_old_membership: violated(
        7,
        "a read sees every completed write",
        3,
        cluster(&[&[Join(0), Put('a')], &[Get(0)]], nodes(2, 1..2, (1, 1, 1), 1).strict()).fresh(),
    );
    /// as `read_at_former_replica`, but a message is lost: expects that the reader misses the change, and the key
    key_absent_after_loss: violated(
        2_385,
        "an existing key is not reported as absent",
        18,
        transferring(&[&[], &[Put('a'), Join(0)], &[Get(0)]]).network(Network::fifo().loss(1)),
    );
    /// strict quorums; a former member that has the key is slow: expects that a search does without it
    key_absent_on_silent_former_member: violated(
        18_263,
        "an existing key is not reported as absent",
        15,
        mixed(&[&[], &[Put('a'), Leave(0), Get(0)]], |id| {
            nodes(2, 0..2, (1, 1, 1), 1).strict().gossip(PERIOD.filter(|_| id == 1))
        })
        .network(Network::fifo().copies(1))
        .firings(8)
        .without_false_absence(),
    );
    /// two keys with different preference lists, N = 3 and R = W = 2 on four nodes; any node may crash
    two_preference_lists: verified(1_006, two_preference_lists());
    /// N = 3, R = W = 2 on four nodes with sloppy quorums; random requests, joins and leaves; restarts, loss and
    /// duplication
    soak: soak(soak::sloppy());
    /// N = 3, R = W = 2 on four nodes with strict quorums; random requests, and all faults: reads are fresh
    soak_strict: soak(soak::strict());
    /// strict quorums on four nodes; random requests, joins and leaves; restarts, loss and duplication
    soak_strict_membership: soak(soak::strict_membership());
    /// five nodes, one of which may crash permanently and is removed while another leaves
    soak_removal: soak(soak::removal());
    /// nodes join and leave while sixty keys spread in several batches, with restarts, loss and duplication
    soak_many_keys: soak(soak::many_keys());
    /// the only replica is slow; a fallback hands off a write, which is deleted meanwhile
    hint_deleted_during_handoff: verified(1_433, deleted_hint());
    /// strict reads of a key whose only replica changes during them, on FIFO links
    soak_fast_transfers: soak(soak::fast_transfers());
    /// strict reads of a key that stays on a former member for many rounds of gossip, with bounded delays
    soak_slow_transfers: soak(soak::slow_transfers());
    /// strict reads search for an absent key while the membership keeps changing
    soak_absent_key: soak(soak::absent_key());
    /// a key has small siblings and a large one, which later saves omit; no timeout expires
    large_sibling: verified(105, large_sibling());
    /// sloppy quorums; the replica is unreachable, and after three rounds of gossip a fallback reports a key as absent
    replica_silence_timeout: verified(27, silent_peer(&[Get(0)], nodes(2, 0..2, (1, 1, 1), 6), 3).available());
    /// strict quorums; a former member is unreachable, and after eight rounds of gossip a search does without it
    former_member_silence_timeout: verified(
        69, silent_peer(&[Leave(0), Get(0)], nodes(2, 0..2, (1, 1, 1), 2).strict(), 8),
    );
}

const UNIT: Duration = Duration::from_millis(100);
const PERIOD: Option<Duration> = Some(UNIT);

/// Returns a node without gossip and anti-entropy, whose batches have one key.
fn nodes(processes: usize, founders: Range<usize>, nrw: (usize, usize, usize), attempts: usize) -> Dynamo<u8, Cart> {
    Dynamo::new(processes, founders, nrw)
        .expect("the quorums are possible")
        .tokens(|node| vec![u64::MAX - (processes - node) as u64 + 1])
        .timeout(UNIT, NonZeroUsize::new(attempts).expect("there is an attempt"))
        .gossip(None)
        .anti_entropy(None)
        .max_message_bytes(0)
}

/// Returns a node for each script.
fn cluster(scripts: &[&[Operation]], dynamo: Dynamo<u8, Cart>) -> Cluster {
    mixed(scripts, |_| dynamo.clone())
}

/// Like [`cluster`], with other settings for each node.
fn mixed(scripts: &[&[Operation]], dynamo: impl Fn(usize) -> Dynamo<u8, Cart>) -> Cluster {
    scripted(scripts, |id| Node { dynamo: dynamo(id), keeps_log: false, initial: None }).correct(dynamo(0).quorums().2)
}

fn scripted(scripts: &[&[Operation]], node: impl Fn(usize) -> Node) -> Cluster {
    let system = System::new((0..scripts.len()).map(node)).observing(History::default(), observe);
    let add = |system: Cluster, (id, script): (usize, &&[Operation])| {
        system.script(id, Script::in_turn(script.to_vec(), |_, _| true))
    };
    scripts.iter().enumerate().fold(system, add)
}

/// Returns two nodes, the first of which makes its second write without waiting for the first.
fn pipelined(dynamo: Dynamo<u8, Cart>) -> Cluster {
    let system = cluster(&[&[], &[Get(1)]], dynamo).script(0, Script::at_any_time([Put('a'), Put('e')]));
    system.firings(0).fresh().available().converging_on(&[0, 1])
}

fn restarting(node: usize, scripts: &[&[Operation]], dynamo: impl Fn(usize) -> Dynamo<u8, Cart>) -> Cluster {
    timely(mixed(scripts, dynamo))
        .network(Network::unordered().fair_loss().copies(1))
        .crash_recovery(Faults::at_most(1).among([node]))
        .fair_recovery()
}

/// Returns a strict cluster whose only founder, node 1, transfers its keys to node 0 once that has joined.
fn transferring(scripts: &[&[Operation]]) -> Cluster {
    let node = |id: usize| {
        let node = nodes(scripts.len(), 1..2, (1, 1, 1), 1).strict();
        node.gossip(PERIOD.filter(|_| id == scripts.len() - 2)).anti_entropy(PERIOD.filter(|_| id < 2))
    };
    mixed(scripts, node).network(Network::fifo()).firings(1).without_false_absence().with_successful_read()
}

/// Node 0 is the replica until it leaves. The reader has made the write, so it knows every change that the write knew.
/// It and node 1 both remove node 0, because one round of gossip would not reach all nodes.
fn leaving() -> Cluster {
    let node = |id: usize| {
        let node = nodes(3, 0..2, (1, 1, 1), 1).strict();
        node.gossip(PERIOD.filter(|_| id == 1)).anti_entropy(PERIOD.filter(|_| id < 2))
    };
    mixed(&[&[], &[Leave(0)], &[Put('a'), Leave(0), Get(0)]], node)
        .network(Network::fifo())
        .firings(1)
        .without_false_absence()
        .with_successful_read()
}

/// Each leave is valid in the ring that its node knows, but together they would leave one member.
fn concurrent_leaves() -> Cluster {
    timely(cluster(&[&[Leave(0)], &[Leave(1)], &[]], nodes(3, 0..3, (2, 1, 1), 1).gossip(PERIOD)))
        .network(Network::unordered().copies(1))
        .without_property("a write is acknowledged")
        .with_full_ring(2)
        .sometimes("every node learns of both leaves")
        .processes(|all| all.states().all(|(_, state)| state.node.storage().membership.events() == 2))
}

/// Lets timers expire only when no message can be delivered.
fn timely(system: Cluster) -> Cluster {
    system.timing(Timing::Synchronous { unit: UNIT })
}

/// Returns two nodes with one replica for each key, and with gossip and anti-entropy.
fn changing(scripts: &[&[Operation]], founders: Range<usize>, attempts: usize) -> Cluster {
    cluster(scripts, nodes(2, founders, (1, 1, 1), attempts).gossip(PERIOD).anti_entropy(PERIOD))
        .network(Network::unordered().copies(1))
}

fn three_replicas(n: usize) -> Cluster {
    let mut scripts: Vec<&[Operation]> = vec![&[Put('a')], &[], &[], &[Get(0)]];
    scripts.resize(n, &[]);
    timely(cluster(&scripts, nodes(n, 0..n, (3, 2, 2), 3))).crash_stop(1).available().with_successful_read()
}

/// Returns four nodes on which the preference list of key 0 begins at node 0, and that of key 1 at node 2.
fn on_a_ring() -> Dynamo<u8, Cart> {
    nodes(4, 0..4, (3, 2, 2), 3).tokens(|node| vec![digest(&(node as u8 / 2)) + node as u64 % 2])
}

fn two_preference_lists() -> Cluster {
    timely(cluster(&[&[], &[Put('a'), Put('e')], &[], &[]], on_a_ring())).crash_stop(1).available().placed()
}

fn deleted_hint() -> Cluster {
    let node = |id| nodes(2, 0..2, (1, 1, 1), 2).gossip(PERIOD.filter(|_| id == 1));
    mixed(&[&[], &[Put('a'), Get(0), Delete]], node).network(Network::fifo()).firings(1).assert_steps(steps::check_save)
}

/// The large cart replaces a write, so the dots that a save omits lie in the middle of the clock.
fn large_sibling() -> Cluster {
    let scripts: &[&[Operation]] = &[&[Put('a'), Get(0), Put(LARGE[0]), Put('b'), Put('c')], &[Put('d')]];
    cluster(scripts, nodes(2, 0..2, (2, 1, 2), 1))
        .network(Network::fifo())
        .firings(0)
        .assert_steps(steps::check_save)
        .sometimes("a large cart has three siblings")
        .processes(|all| {
            let mut keys = all.states().flat_map(|(_, state)| state.node.storage().data.values());
            keys.any(|versions| versions.siblings().iter().map(|(_, cart)| cart.write).eq([LARGE[0], 'b', 'c', 'd']))
        })
}

/// Node 1 reads a key that was never written, and must wait for node 0 for this many `rounds` of gossip.
fn silent_peer(script: &[Operation], dynamo: Dynamo<u8, Cart>, rounds: usize) -> Cluster {
    let requests = script.len();
    timely(mixed(&[&[], script], |id| dynamo.clone().gossip(PERIOD.filter(|_| id == 1))))
        .filter_messages("the nodes are not connected", |from, to, _| from == to)
        .without_property("a write is acknowledged")
        .assert_steps(move |step| steps::check_silence(step, rounds))
        .sometimes("the key is reported as absent")
        .everything(move |view| {
            let reader = view.processes.get(1.into());
            usize::from(reader.asked) == requests && reader.waiting.is_none() && !view.history.has_failure
        })
}
