//! Servers of Spanner keep their values. The names of its own fields and variants are part of its format in CBOR.

use super::fixtures::{Case, MIGRATION, clock};
use synod::runtime::spanner::{Client, Error, Options, Server, Storable};
use synod::transaction::spanner::Config;

pub fn layout(servers: usize) -> Config<u8> {
    Config::new(1, servers, |_: &u8| 0).unwrap()
}

/// The servers of one shard got writes of the `stored` keys, and only those of 5302dc45 were shut down. On their
/// directories, 11b429ca wrote key 2 before the restarts of its conversion, and key 3 after. The commit a2f933f3, two
/// days before d3515266, wrote `strings`.
pub async fn shard<V: Storable>(case: Case, servers: usize, mut stored: Vec<(u8, V)>) {
    let fixture = case.copy(servers + 1);
    let options = |id, encoding| Options::new(fixture.config(id, encoding), clock());
    let client = Client::<u8, V>::start(layout(servers), options(servers, None)).await.unwrap();
    for (next, encoding) in (10..).zip(MIGRATION) {
        let mut running = Vec::new();
        for id in 0..servers {
            let server = Server::open::<u8, V>(layout(servers), options(id, encoding), fixture.path(id));
            running.push(server.await.unwrap());
        }
        let value = stored[0].1.clone();
        let check_and_write = client.run(async |transaction| {
            for (key, expected) in &stored {
                assert_eq!(transaction.read(*key).await?.as_ref(), Some(expected), "key {key}");
            }
            transaction.write(next, value.clone()).await?;
            Ok::<_, Error>(())
        });
        check_and_write.await.unwrap();
        stored.push((next, value));
        for server in running {
            server.shutdown().await.unwrap();
        }
    }
}

/// This is why only an operator converts a cluster to CBOR. The fixture has a `u32` of 300, and no record of its type.
#[tokio::test]
async fn postcard_without_a_record_of_types_is_misread_by_another_type() {
    let case = Case { release: "5302dc45", handle: "spanner", name: "postcard" };
    crate::cluster::bounded(shard::<i32>(case, 3, vec![(1, 150)])).await;
}
