//! The systems of [`synod::snapshot::chandy_lamport`].

use crate::purse::{Coin, Purse};
use crate::{Snapshots, late, system};
use synod::link::fair_loss::FairLossLinks;
use synod::snapshot::Request;
use synod::snapshot::chandy_lamport::{ChandyLamport, Message};
use synod::stack::Stack;
use synod::stateright::actor::Id;
use synod::system::{Network, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::view::Picture;

pub mod spec;
mod transparency;

/// Returns the registry entry for the Chandy-Lamport snapshot.
pub fn algorithm() -> Algorithm {
    Algorithm::new("chandy_lamport")
        .family("snapshot")
        .summary("Chandy-Lamport snapshot: markers record a consistent global state without pausing the system")
        .cases(Systems::all())
        .conformance("Snapshot.tla", spec::suite)
        .known_as("Chandy-Lamport distributed snapshot", &["distributed-snapshot"])
        .view(|p| {
            let mut picture = Picture::new(if p.get("begun").number() > Some(0) { "initiator" } else { "peer" })
                .rows(p, &["coins=actor"]);
            for recording in p.get("recordings").items() {
                let open = Vec::from_iter(recording.get("open").items().iter().map(|id| format!("p{id}")));
                picture = picture
                    .cut(&recording.key().replace(['{', '}', ':'], ""))
                    .rows(&recording, &["recorded coins=state"])
                    .row("in transit", recording.get("under_way").items().len())
                    .row("awaits markers from", open.join(", "));
            }
            picture
        })
}

systems! {
    /// a single process, whose snapshot is its own state
    one_process: verified(2, checked([1], [0]));
    /// two processes without coins exchange only markers
    markers_only: verified(4, checked([0, 0], [0]));
    /// two processes with one coin each, and one snapshot
    two_processes: verified(155, late(checked([1, 1], [0])));
    /// three processes and two coins
    three_processes: verified(7_324, late(checked([1, 1, 0], [0])));
    /// both processes start a snapshot
    two_initiators: verified(304, late(checked([1, 0], [0, 1])));
    /// two of three processes start a snapshot, so that their markers overlap on every link
    three_processes_two_initiators: verified(60_220, checked([1, 0, 0], [0, 1]));
    /// one process starts two snapshots
    two_snapshots: verified(172, late(checked([1, 0], [0, 0])));
    /// a process is asked to pay, and chooses the recipient
    application_request: verified(2_602, paying(checked([1, 0, 0], [1])));
    /// links reorder messages: expects that a coin and a marker overtake each other
    reordering_breaks_consistency: violated(82, "consistency", 4, system(group([1, 1]), 2, [0]));
    /// five processes pass seven coins, while four of them start eight overlapping snapshots
    soak: soak(soaked());
}

/// Returns processes with these `coins` on FIFO links. Each entry of `asked` requests a snapshot from that process.
fn checked<const N: usize, const M: usize>(coins: [u8; N], asked: [usize; M]) -> System<Process, Snapshots> {
    transparent(system(group(coins), coins.iter().sum(), asked).network(Network::fifo()), group(coins), coins.into())
}

fn transparent(system: System<Process, Snapshots>, group: Vec<Process>, coins: Vec<u8>) -> System<Process, Snapshots> {
    system.always("transparency").each_process(move |id, process| {
        let purse = Purse { processes: group.len(), coins: coins[usize::from(id)] };
        process.state().is_none_or(|state| transparency::is_transparent(&group[usize::from(id)], &purse, id, state))
    })
}

/// Process 0 is asked to pay. On its own it pays only the next process, so only this request can pay process 2.
fn paying(system: System<Process, Snapshots>) -> System<Process, Snapshots> {
    system.script(0, Script::at_any_time([Request::Actor(())])).sometimes("process 2 is paid by process 0").messages(
        |messages| {
            messages.iter().any(|sent| {
                (sent.from, sent.to) == (Id::from(0), Id::from(2)) && matches!(sent.message, Message::Actor(Coin))
            })
        },
    )
}

/// A process that holds a purse and takes part in snapshots.
pub type Process = Stack<ChandyLamport<Purse>, FairLossLinks<Message<Coin>>>;

/// Returns one process for each entry of `coins`, which is its initial number of coins.
pub fn group<const N: usize>(coins: [u8; N]) -> Vec<Process> {
    let process = |coins| Stack::new(ChandyLamport::new(N, Purse { processes: N, coins }), FairLossLinks::new());
    coins.map(process).into()
}

fn soaked() -> System<Process, Snapshots> {
    let system = system(group([3, 0, 1, 2, 1]), 7, [1, 1, 1, 2, 2, 3, 4, 4]).network(Network::fifo());
    late(system.script(0, Script::at_any_time(vec![Request::Actor(()); 10])))
}
