//! Workloads on a fixed amount of data, for the algorithms whose benchmark does not show whether memory is bounded.

use crate::algorithms::Trusting;
use crate::cluster::heap;
use crate::measure::cost;
use crate::workloads::{Clients, Workload};
use crate::{Load, PROCESSES as N, changes, spanner, start};
use std::time::Duration;
use synod::broadcast::{best_effort::BestEffort, durable_causal::DurableCausal, sequencer::Sequencer};
use synod::consensus::{Propose, arbiter::Arbiter, ben_or::BenOr, first_delivered::FirstDelivered, paxos::Paxos};
use synod::crdt::{self, Replica, Splice, counter::GCounter, text::Text, transformation::Transformed};
use synod::detector::{eventually_perfect::EventuallyPerfect, oracle::Oracle, ping::Ping};
use synod::election::{bully::Bully, monarch::Monarch, ring::Ring};
use synod::generals::{Order, oral_messages::OralMessages, signed_messages::SignedMessages};
use synod::link::authenticated::AuthenticatedLinks;
use synod::link::handshake::{Handshake, Open};
use synod::link::{Send, deduplication::Deduplication, fair_loss::FairLossLinks, stubborn::StubbornLinks};
use synod::quorum::Majority;
use synod::replication::dynamo::{Dynamo, Indication, Request};
use synod::signature::Ideal;
use synod::snapshot::{self, chandy_lamport::ChandyLamport};
use synod::stack::{Both, Stack};

const KEYS: u64 = 100;
const DELAY: Duration = Duration::from_secs(1);

/// Returns the peak of the heap during `count` operations, or `None` if the algorithm has no workload here.
pub fn peak(algorithm: &str, count: u64) -> Option<u64> {
    let send = |message| Some(Send { to: 1.into(), message });
    let (propose, order) = (|value| Some(Propose(value)), |value| Some(Order(value)));
    let replace =
        |number| Some(crdt::Request::Edit { number, edit: Splice { index: 0, delete: 1, insert: "x".into() } });
    let increment = |number| Some(crdt::Request::Edit { number, edit: 1 });
    let ping = || Ping::new(N, DELAY);
    Some(match algorithm {
        "fair_loss" => heap(|_| FairLossLinks::new(), send, count),
        "stubborn" => heap(|_| StubbornLinks::new().interval(60 * DELAY..60 * DELAY), send, count),
        "deduplication" => heap(|_| Stack::new(Deduplication::new(), FairLossLinks::new()), send, count),
        "authenticated" => heap(|_| Stack::new(AuthenticatedLinks::new(Trusting), FairLossLinks::new()), send, count),
        "handshake" => heap(|_| Handshake::new(), |_| Some(Open { to: 1.into() }), count),
        "durable_causal" => {
            heap(|_| Stack::new(Replica::on_log(GCounter::default()), DurableCausal::new(N)), increment, count)
        }
        "text" => heap(|_| Stack::new(Replica::on_log(Text::from("x")), DurableCausal::new(N)), replace, count),
        "transformation" => {
            let replica = |id: usize| Replica::on_broadcast(Transformed::new(id.into(), N, "x"));
            heap(|id| Stack::new(replica(id), Sequencer::new(N)), replace, count)
        }
        "arbiter" => heap(|_| Arbiter::new(N), propose, count),
        "first_delivered" => heap(|_| Stack::new(FirstDelivered::new(), Sequencer::new(N)), propose, count),
        "paxos" => heap(|_| Paxos::new(Majority::new(N)), propose, count),
        "ben_or" => heap(|_| BenOr::new(N), |number| Some(Propose(number % 2 == 0)), count),
        "oral_messages" => heap(|_| OralMessages::new(N, 0, DELAY).expect("there is no traitor"), order, count),
        "signed_messages" => heap(|id| SignedMessages::new(N, 1, DELAY, Ideal(id.into())), order, count),
        "ping" => heap(|_| ping(), |_| None, count),
        "eventually_perfect" => heap(|_| EventuallyPerfect::new(N, DELAY, 3 * DELAY), |_| None, count),
        "oracle" => heap(|_| Both::new(Oracle::erring([0.into()]), ping()), |_| None, count),
        "monarch" => heap(|_| Stack::new(Monarch::new(N), ping()), |_| None, count),
        "ring" => heap(|_| Stack::new(Ring::new(N), Both::new(ping(), FairLossLinks::new())), |_| None, count),
        "bully" => heap(|_| Bully::new(N, DELAY), |_| None, count),
        "chandy_lamport" => {
            let process = |_| Stack::new(ChandyLamport::new(N, BestEffort::<u8>::new(N)), FairLossLinks::new());
            heap(process, |_| Some(snapshot::Request::Record), count)
        }
        "dynamo" => {
            let node = |_| Dynamo::new(N, 0..N, (3, 2, 2)).expect("the quorums are possible");
            cost(|load| start(node, Updates, changes, load), Load::of(count)).expect("it finishes").heap
        }
        // Ten operations take 100 ms, so old versions expire after 6,000.
        "spanner" => {
            let start = |load| start(spanner::process, spanner::Commits::new(KEYS, 10), |_, _| 0, load);
            cost(start, Load::of(count)).expect("it finishes").heap
        }
        _ => return None,
    })
}

/// Reads a key of Dynamo, and replaces its value.
struct Updates;

impl Workload<Request<u64, u64>, Indication<u64>> for Updates {
    fn start(&mut self, number: u64, clients: &mut Clients<Request<u64, u64>>) {
        clients.requests.push_back((0, Request::Get { number, key: number % KEYS }));
    }

    fn indicated(&mut self, id: usize, response: Indication<u64>, clients: &mut Clients<Request<u64, u64>>) {
        match response {
            Indication::Values(number, _, context) => {
                clients.requests.push_back((id, Request::Put { number, key: number % KEYS, value: number, context }));
            }
            Indication::Done(_) => clients.finished += 1,
            other => panic!("{other:?}"),
        }
    }
}
