//! What a Byzantine process can send to the algorithms that tolerate one, and to their layers and links.

use serde::{Serialize, de::DeserializeOwned};
use std::time::Duration;
use synod::broadcast::bracha::{Bracha, Message};
use synod::broadcast::causal::{Causal, Clocked};
use synod::broadcast::fifo::{Fifo, Numbered};
use synod::broadcast::{self, Broadcast};
use synod::by_hand::Cluster;
use synod::event::{Data, Module};
use synod::generals::{Order, oral_messages::OralMessages, signed_messages::SignedMessages};
use synod::link::{self, deduplication::Deduplication, perfect::PerfectLinks, stubborn::StubbornLinks};
use synod::quorum::Byzantine;
use synod::random::Random;
use synod::register::{Request, masking::Masking, signed::Signed};
use synod::signature::Ideal;
use synod::stack::Stack;

fn bracha<P>() -> Bracha<P> {
    Bracha::new(Byzantine::new(4, 1).unwrap())
}

/// Process 3 makes up the layer's headers, while process 1 broadcasts correctly.
fn assert_agreement<A, P: Data>(actor: A, forge: fn(&mut Random, u64) -> P)
where
    A: Module<Request = Broadcast<u64>, Indication = broadcast::Deliver<u64>, Wire = Message<P>> + Clone,
{
    let mut longest = 0;
    for seed in 0..300 {
        let (mut cluster, mut random) = (Cluster::new(vec![actor.clone(); 4]), Random::new(seed));
        cluster.request(1, Broadcast(9));
        for sequence in 0..4 {
            let message = broadcast::Message { sender: 3.into(), sequence, payload: forge(&mut random, sequence) };
            cluster.in_flight.extend((0..3).map(|to| (3, to, Message::Initial(message.clone()))));
        }
        while !cluster.in_flight.is_empty() {
            cluster.deliver(random.below(cluster.in_flight.len()));
        }
        cluster.told.iter_mut().for_each(|delivered| delivered.sort_by_key(|message| message.sender));
        assert!(cluster.told[..3].iter().all(|it| *it == cluster.told[1]), "seed {seed}: {:?}", cluster.told);
        longest = longest.max(cluster.told[1].len());
    }
    assert_eq!(longest, 4);
}

#[test]
fn fifo_and_causal_order_keep_the_agreement_of_brachas_broadcast() {
    assert_agreement(Stack::new(Fifo::new(), bracha()), |random, payload| Numbered {
        sequence: random.below(3) as u64,
        payload,
    });
    assert_agreement(Stack::new(Causal::new(), bracha()), |random, payload| Clocked {
        dependencies: vec![0, random.below(3) as u64, 0, random.below(3) as u64].into(),
        payload,
    });
}

/// Returns a text in which about half of the numbers are extreme.
fn with_extreme_numbers(text: &str, random: &mut Random) -> Vec<u8> {
    let replace = |run: &[u8]| match [0, 64, 1 << 32, u64::MAX - 1, u64::MAX].get(random.below(10)) {
        Some(number) if run[0].is_ascii_digit() => number.to_string().into_bytes(),
        _ => run.to_vec(),
    };
    text.as_bytes().chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit()).flat_map(replace).collect()
}

/// Process 0 makes the requests. The last process sends variants of every message ahead of it.
fn assert_served<A>(n: usize, actor: impl Fn(usize) -> A, requests: &[A::Request])
where
    A: Module<Wire: Serialize + DeserializeOwned>,
{
    for seed in 0..100 {
        let (mut cluster, mut random) = (Cluster::new((0..n).map(&actor).collect()), Random::new(seed));
        for request in requests {
            cluster.request(0, request.clone());
            while let Some((_, to, message)) = cluster.in_flight.front().cloned() {
                for _ in (0..5).filter(|_| to < n - 1) {
                    let variant = with_extreme_numbers(&serde_json::to_string(&message).unwrap(), &mut random);
                    cluster.act(to, |process| process.receive(n - 1, serde_json::from_slice(&variant).unwrap()));
                }
                cluster.deliver(0);
                cluster.in_flight.retain(|(_, to, _)| *to < n - 1);
            }
        }
        assert!(cluster.told.concat().len() >= requests.len(), "seed {seed}");
    }
}

#[test]
fn no_number_from_a_faulty_process_causes_a_panic() {
    let operations = [Request::Write { number: 1, value: 7_u64 }, Request::Read { number: 2 }];
    let (operations, round) = ([operations.clone(), operations].concat(), Duration::from_secs(1));
    assert_served(4, |id| Signed::new(4, 1, 0.into(), Ideal(id.into())).unwrap(), &operations);
    assert_served(5, |_| Masking::new(5, 1, 0.into()).unwrap(), &operations);
    assert_served(4, |_| OralMessages::new(4, 1, round).unwrap(), &[Order(7_u64)]);
    assert_served(4, |id| SignedMessages::new(4, 1, round, Ideal(id.into())), &[Order(7_u64)]);
    assert_served(4, |_| Stack::new(Fifo::new(), bracha()), &[Broadcast(7_u64)]);
    let sends = [7_u64, 8].map(|message| link::Send { to: 1.into(), message });
    assert_served(3, |_| PerfectLinks::new(), &sends);
    assert_served(3, |_| PerfectLinks::new().in_order(), &sends);
    assert_served(3, |_| Stack::new(Deduplication::new(), StubbornLinks::new()), &sends);
}

#[test]
fn no_number_from_a_faulty_time_server_misleads_the_client() {
    use synod::time::ntp::{Client, Indication, Message, Origin, Request, ServerTime};
    let now = Duration::from_secs(100);
    let (extremes, mut random) = ([Duration::ZERO, now, Duration::MAX], Random::new(0));
    let mut client = synod::by_hand::Process::new(Client::new([1, 2, 3].map(Into::into)), 0, 4);
    let mut respond = |server, asked, time| {
        let arrived = client.receive(server, Message::Response(Origin::new(0, asked), time)).indications.pop();
        let Some(Indication::Arrived(arrival)) = arrived else { panic!("{arrived:?}") };
        client.request(Request::Timestamp(arrival, now)).indications.pop()
    };
    for server in [1, 2] {
        respond(server, now, ServerTime::new(now, 1));
    }
    for _ in 0..3_000 {
        let [asked, time, delay, dispersion] = [(); 4].map(|()| extremes[random.below(3)]);
        let result =
            respond(3, asked, ServerTime::new(time, [0, 1, 255][random.below(3)]).with_root(delay, dispersion));
        assert!(matches!(&result, Some(Indication::Time(Ok(time))) if time.reading.contains(now)), "{result:?}");
    }
}
