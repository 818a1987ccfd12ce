//! A directory stays bound to the settings that 11b429ca has recorded in it. An older one adopts the next ones.

use super::fixtures::{Case, Fixture, clock};
use super::{pbft, spanner};
use crate::cluster::{free_address, simulated};
use std::fmt::Display;
use std::time::Duration;
use synod::crdt::or_set::OrSet;
use synod::crdt::text::Text;
use synod::replication::dynamo::Dynamo;
use synod::runtime::crdt::Replica;
use synod::runtime::spanner::{Options, Server};
use synod::runtime::{commit, dynamo};

fn copy(handle: &'static str, name: &'static str, nodes: usize) -> Fixture {
    Case { release: "11b429ca", handle, name }.copy(nodes)
}

#[track_caller]
fn assert_refused<T>(opened: Result<T, impl Display>, setting: &str) {
    let error = opened.err().expect("the start is refused").to_string();
    assert!(error.contains(setting), "{error}");
}

#[tokio::test]
async fn a_crdt_refuses_another_initial_value() {
    let fixture = copy("crdt", "initial_text", 2);
    assert_refused(Replica::open(Text::from("tea"), fixture.config(0, None), fixture.path(0)).await, "initial value");
}

#[tokio::test]
async fn dynamo_refuses_other_quorums() {
    for name in ["cbor", "unconverted"] {
        let fixture = copy("dynamo", name, 3);
        let dynamo = Dynamo::<u64, String>::new(3, 0..3, (3, 1, 3)).unwrap();
        assert_refused(dynamo::Client::open(dynamo, fixture.config(0, None), fixture.path(0)).await, "quorums");
    }
}

#[tokio::test]
async fn spanner_refuses_another_lifetime() {
    for name in ["three_keys", "unconverted"] {
        let fixture = copy("spanner", name, 4);
        let layout = spanner::layout(3).expiry(Duration::from_secs(777), Duration::from_secs(777)).unwrap();
        let options = Options::new(fixture.config(0, None), clock());
        assert_refused(Server::open::<u8, u32>(layout, options, fixture.path(0)).await, "lifetime");
    }
}

#[tokio::test]
async fn pbft_refuses_another_signing_context() {
    assert_refused(pbft::open(&copy("pbft", "checkpoint", 4), 0, "other").await, "signing context");
}

#[tokio::test]
async fn paxos_commit_refuses_another_number_of_addresses() {
    let fixture = copy("commit", "paxos_commit", 2);
    let mut config = fixture.config(0, None);
    config.addresses.push(free_address());
    assert_refused(commit::open_paxos_commit(config, fixture.path(0)).await, "number of addresses");
}

#[tokio::test(start_paused = true)]
async fn a_directory_adopts_its_initial_value_and_forgets_a_wrong_one_that_a_peer_disputes() {
    simulated(async {
        let fixture = Case { release: "d3515266", handle: "crdt", name: "set" }.copy(2);
        let open = async |id, initial: &[&str]| {
            let initial = OrSet::from_iter(initial.iter().map(|element| element.to_string()));
            Replica::open(initial, fixture.config(id, None), fixture.path(id)).await
        };
        let is_refused = async |id| open(id, &["cake"]).await.is_err_and(|it| it.to_string().contains("initial value"));
        open(0, &[]).await.unwrap().shutdown().await.unwrap();
        assert!(is_refused(0).await);

        let first = open(0, &[]).await.unwrap();
        first.add("jam".into()).await.unwrap();
        for (initial, is_accepted) in [(&["cake"][..], false), (&[], true)] {
            let second = open(1, initial).await.unwrap();
            tokio::time::sleep(Duration::from_secs(5)).await;
            assert_eq!(second.read().await.unwrap().contains(&"jam".into()), is_accepted);
            second.shutdown().await.unwrap();
        }
        first.shutdown().await.unwrap();
        assert!(is_refused(0).await && is_refused(1).await);
    })
    .await
}
