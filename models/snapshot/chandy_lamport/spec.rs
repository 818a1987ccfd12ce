//! The refinement mapping to `tla/snapshot/Snapshot.tla`.

use super::{Process, group};
use crate::purse::Coin;
use crate::{Part, Snapshots, system};
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::snapshot::chandy_lamport::Message;
use synod::system::{Network, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that checks two processes exhaustively and samples three.
pub fn suite() -> Suite {
    let in_order = |group: Vec<Process>, coins| system(group, coins, [0]).network(Network::fifo());
    Suite::in_full_view(
        conformance(in_order(group([1, 1]), 2)).taking(294),
        conformance(in_order(group([1, 1, 1]), 3)).constant("N", number(3)),
    )
}

/// Creates a conformance check for a system of two processes.
pub fn conformance(system: System<Process, Snapshots>) -> Conformance {
    Conformance::new("Snapshot", "MCSnapshotTwo", system, |view| state(&view))
}

fn state(view: &View<'_, Process, Snapshots>) -> State {
    let all = || processes(view.processes.iter().count());
    let layers: Vec<_> = view.processes.states().map(|(_, state)| &state.layer).collect();
    let ended = |id: usize| view.history.parts.values().next().and_then(|parts| parts[id]);
    // A process's recorded state: the coins in its purse, the coins in flight, and the markers that it awaits.
    let recorded = |id: usize| {
        let ended = ended(id).map(|part| (part, ProcessSet::new()));
        ended.or_else(|| {
            let recording = layers[id].recordings.values().next()?;
            Some((Part { coins: recording.state, under_way: recording.under_way.len() as u8 }, recording.open))
        })
    };
    let by = |value: &dyn Fn(usize) -> Value| by_process((0..layers.len()).map(value));
    let channel = |from, to| {
        let sent = view.messages.iter().filter(|sent| sent.from == from && sent.to == to);
        tuple(sent.map(|sent| string(if let Message::Actor(Coin) = sent.message { "coin" } else { "marker" })))
    };
    variables([
        ("coins", by(&|id| number(layers[id].actor))),
        ("channel", by_process(all().map(|from| by_process(all().map(|to| channel(from, to)))))),
        ("recorded", by(&|id| set(recorded(id).map(|(part, _)| number(part.coins))))),
        ("late", by(&|id| number(recorded(id).map_or(0, |(part, _)| part.under_way)))),
        ("open", by(&|id| set(recorded(id).into_iter().flat_map(|(_, open)| open.iter()).map(process)))),
    ])
}
