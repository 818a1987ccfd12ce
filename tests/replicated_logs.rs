//! Takes the counts of `docs/learn/replicated-logs.md` from the code.

use synod::broadcast::raft_broadcast::Order;
use synod::broadcast::{Broadcast, Deliver, viewstamped::Viewstamped, zab};
use synod::by_hand::{Cluster, Process};
use synod::consensus::{multi_paxos, pbft::Pbft, raft};
use synod::event::Module;
use synod::quorum::{Byzantine, Majority, ProcessSet};
use synod::signature::Ideal;
use synod::step::{Input, InputOf};

/// Returns the messages, the delays until the response, and the saves of one request at process 0, once it leads.
fn cost<A: Module>(actors: Vec<A>, election: Option<A::Timer>, request: A::Request) -> [usize; 3] {
    let mut cluster = Cluster::new(actors);
    election.into_iter().for_each(|timer| cluster.timeout(0, timer));
    cluster.settle();
    // A client of PBFT reserves its timestamps before its first command.
    cluster.request(0, request.clone());
    cluster.settle();
    cluster.told[0].clear();
    let (mut inputs, [mut messages, mut delays, mut saves]): (Vec<(usize, InputOf<A>)>, _) =
        (vec![(0, Input::Request(request))], [0; 3]);
    while !inputs.is_empty() {
        for (id, input) in inputs {
            cluster.act(id, |process: &mut Process<A>| {
                let effects = process.step(input);
                saves += usize::from(effects.saved.is_some());
                effects
            });
        }
        inputs = Vec::from_iter(
            cluster.in_flight.drain(..).map(|(from, to, message)| (to, Input::Wire { from: from.into(), message })),
        );
        messages += inputs.len();
        delays += usize::from(cluster.told[0].is_empty());
    }
    assert_eq!(cluster.told[0].len(), 1);
    [messages, delays, saves]
}

fn costs(faulty: usize) -> [[usize; 3]; 5] {
    let (n, machine) = (2 * faulty + 1, || Order { committed: 0, news: Vec::new() });
    let propose = || raft::Request::Propose { number: 1, command: Deliver { sender: 0.into(), payload: 7 } };
    let raft = raft::Raft::new(raft::Configuration::new(ProcessSet::all(n)).unwrap(), machine());
    let paxos = multi_paxos::MultiPaxos::new(Majority::new(n), machine());
    let pbft =
        |id: usize| Pbft::new(Byzantine::new(n + faulty, faulty).unwrap(), machine(), Ideal(id.into())).durable();
    [
        cost(vec![raft; n], Some(raft::Timer::Election), propose()),
        cost(vec![paxos; n], Some(multi_paxos::Timer::Election), propose()),
        cost(vec![Viewstamped::new(n); n], None, Broadcast(7)),
        cost(vec![zab::Zab::new(n); n], Some(zab::Timer::Election), Broadcast(7)),
        cost((0..n + faulty).map(pbft).collect(), None, propose()),
    ]
}

#[test]
fn the_page_has_the_measured_counts() {
    let rows = [("messages, f = 1", 1, 0), ("messages, f = 2", 2, 0), ("message delays", 2, 1), ("saves, f = 1", 1, 2)];
    let rows =
        rows.map(|(name, f, column)| format!("| {name} | {} |", costs(f).map(|it| it[column].to_string()).join(" | ")));
    assert!(rows.iter().all(|row| include_str!("../docs/learn/replicated-logs.md").contains(row)), "{rows:#?}");
}
