//! An application's own types in Dynamo and in CRDTs.

use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::crdt::or_set::OrSet;
use synod::crdt::{Splice, text::Text};
use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::node::{CallError, Error};
use synod::runtime::{Config, Encoding, crdt, dynamo, replica::Sandbox};
use tokio::time::sleep;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(tag = "type")]
enum Item {
    User {
        #[serde(skip_serializing_if = "Option::is_none")]
        email: Option<String>,
    },
    Unreadable {
        #[serde(skip_deserializing)]
        id: u8,
    },
}

const USER: Item = Item::User { email: None };
const UNREADABLE: Item = Item::Unreadable { id: 1 };

fn config(sandbox: &Sandbox, id: usize, encoding: Option<Encoding>) -> Config {
    let mut config = Config::new(id, (0..3).map(|id| sandbox.address(id)));
    config.encoding = encoding;
    config
}

async fn set<T>(sandbox: &Sandbox, id: usize, encoding: Option<Encoding>) -> Result<crdt::Replica<OrSet<T>>, Error>
where
    T: synod::event::Data + Serialize + serde::de::DeserializeOwned,
{
    sandbox.run(id, crdt::Replica::open(OrSet::default(), config(sandbox, id, encoding), sandbox.directory(id))).await
}

#[tokio::test(start_paused = true)]
async fn dynamo_stores_any_readable_value_and_refuses_the_others() {
    let sandbox = Sandbox::new(3);
    let open = |id, encoding| {
        let dynamo = Dynamo::<usize, Item>::new(3, 0..3, (3, 2, 2)).unwrap();
        sandbox.run(id, dynamo::Client::open(dynamo, config(&sandbox, id, encoding), sandbox.directory(id)))
    };
    assert!(matches!(open(0, Some(Encoding::Postcard)).await, Err(Error::Encoding(_))));
    for key in 0..2 {
        let nodes = <[_; 3]>::from(tokio::try_join!(open(0, None), open(1, None), open(2, None)).unwrap());
        nodes[0].put(key, USER, Context::default()).await.unwrap();
        let refused = nodes[0].put(0, UNREADABLE, Context::default()).await;
        assert!(matches!(refused, Err(CallError::Node(Error::Encoding(_)))));
        assert_eq!(nodes[2].get(0).await.unwrap().0, [USER]);
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

/// Only a value shows that this type needs CBOR, so a cluster can be founded with postcard.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Note {
    #[serde(default = "rare", skip_serializing_if = "is_rare")]
    text: String,
    number: u8,
}

fn rare() -> String {
    "rare".into()
}

fn is_rare(text: &str) -> bool {
    text == rare()
}

fn needs_cbor() -> Note {
    Note { text: rare(), number: 7 }
}

#[tokio::test(start_paused = true)]
async fn nodes_on_postcard_refuse_a_value_that_needs_cbor_but_keep_that_of_a_converted_peer() {
    let sandbox = Sandbox::new(3);
    let open = async |encodings: [Encoding; 3]| {
        let mut nodes = Vec::new();
        for (id, encoding) in encodings.into_iter().enumerate() {
            let dynamo = Dynamo::<usize, Note>::new(3, 0..3, (3, 1, 3)).unwrap();
            let open = dynamo::Client::open(dynamo, config(&sandbox, id, Some(encoding)), sandbox.directory(id));
            nodes.push(sandbox.run(id, open).await.unwrap());
        }
        nodes
    };
    let half_converted = [Encoding::Cbor, Encoding::Postcard, Encoding::Postcard];
    let plain = Note { text: "plain".into(), number: 1 };
    for (start, encodings) in [[Encoding::Postcard; 3], half_converted, half_converted].into_iter().enumerate() {
        let nodes = open(encodings).await;
        sleep(Duration::from_secs(10)).await;
        nodes[1].put(start, plain.clone(), Context::default()).await.unwrap();
        let refused = nodes[1].put(9, needs_cbor(), Context::default()).await;
        assert!(matches!(refused, Err(CallError::Node(Error::Encoding(_)))), "{refused:?}");
        if start == 1 {
            nodes[0].put(9, needs_cbor(), Context::default()).await.unwrap();
        }
        assert_eq!(nodes[2].get(0).await.unwrap().0, std::slice::from_ref(&plain));
        assert_eq!(nodes[2].get(9).await.unwrap().0, Vec::from_iter((start > 0).then(needs_cbor)));
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_the_application_adds_uses_cbor_too() {
    let sandbox = Sandbox::new(2);
    let open = |id| {
        let config = Config::new(id, (0..=id).map(|id| sandbox.address(id)));
        let dynamo = Dynamo::<usize, Item>::new(2, 0..1, (1, 1, 1)).unwrap();
        sandbox.run(id, dynamo::Client::open(dynamo, config, sandbox.directory(id)))
    };
    let (first, second) = tokio::try_join!(open(0), open(1)).unwrap();
    first.peers().add(1, sandbox.address(1)).unwrap();
    first.join(1).await.unwrap();
    sleep(Duration::from_secs(10)).await;
    first.put(0, USER, Context::default()).await.unwrap();
    assert_eq!(second.get(0).await.unwrap().0, [USER]);
}

#[tokio::test(start_paused = true)]
async fn a_late_unreadable_edit_is_refused_and_stops_no_node() {
    let sandbox = Sandbox::new(3);
    let first = set(&sandbox, 0, None).await.unwrap();
    for _ in 0..150 {
        first.add(USER).await.unwrap();
    }
    let refused = first.add(UNREADABLE).await;
    assert!(matches!(refused, Err(CallError::Node(Error::Encoding(_)))), "{refused:?}");
    first.add(USER).await.unwrap();
    first.shutdown().await.unwrap();
    let replicas = [set::<Item>(&sandbox, 0, None).await.unwrap(), set(&sandbox, 1, None).await.unwrap()];
    sleep(Duration::from_secs(10)).await;
    assert!(replicas[1].read().await.unwrap().iter().eq(&[USER]));
}

/// In postcard, the bytes of 7 would be read as -4.
#[tokio::test(start_paused = true)]
async fn another_type_is_refused_or_gets_the_same_value() {
    for encoding in [Encoding::Postcard, Encoding::Cbor] {
        let sandbox = Sandbox::new(3);
        let unsigned = set(&sandbox, 0, Some(encoding)).await.unwrap();
        unsigned.add(7_u64).await.unwrap();
        let signed = set::<i64>(&sandbox, 1, None).await.unwrap();
        sleep(Duration::from_secs(10)).await;
        match signed.read().await {
            Ok(read) => assert!(encoding == Encoding::Cbor && read.iter().eq(&[7])),
            Err(error) => assert!(encoding == Encoding::Postcard && error.to_string().contains("other types")),
        }
        unsigned.shutdown().await.unwrap();
        assert!(set::<Item>(&sandbox, 0, None).await.is_err());
        match set::<i64>(&sandbox, 0, Some(Encoding::Cbor)).await {
            Ok(reopened) => assert!(reopened.read().await.unwrap().iter().eq(&[7])),
            Err(error) => {
                assert!(error.to_string().contains("from u64 to i64"), "{error}");
                assert!(set::<u64>(&sandbox, 0, Some(encoding)).await.unwrap().read().await.unwrap().contains(&7));
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_large_text_survives_a_restart_and_reaches_a_later_replica() {
    let (sandbox, text) = (Sandbox::new(3), "é".repeat(32 << 10));
    let open =
        |id| sandbox.run(id, crdt::Replica::open(Text::default(), config(&sandbox, id, None), sandbox.directory(id)));
    let first = open(0).await.unwrap();
    first.splice(&first.read().await.unwrap(), Splice::insert(0, format!("ab{text}"))).await.unwrap();
    first.splice(&first.read().await.unwrap(), Splice::delete(0, 2)).await.unwrap();
    first.shutdown().await.unwrap();
    let replicas = [open(0).await.unwrap(), open(1).await.unwrap()];
    sleep(Duration::from_secs(10)).await;
    assert!(replicas[1].read().await.unwrap().to_string() == text);
}
