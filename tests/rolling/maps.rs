//! Rolls the handle of a CRDT, while a client inserts new keys into its map.

use crate::cluster::{Build, Cluster};
use crate::load::{Client, OnError};
use std::collections::BTreeMap;
use synod::broadcast::durable_causal::PERIOD;

/// The key that is overwritten to fill the log. The client's keys follow it.
const FILLER: u64 = 1_000;

/// The number of concurrent edits that fill the log.
const BATCH: u64 = 512;

#[test]
#[ignore = "needs a build of the last release"]
fn a_cluster_of_the_last_release_is_upgraded_and_rolled_back() {
    // The last two addresses are spares.
    let mut trial = Trial::start(Cluster::new("map", 5));
    trial.replace(0, Build::New, Cluster::stop);
    trial.fill_log(0);

    // The new spare can get its snapshot only from the old build.
    trial.cluster.stop(0);
    trial.add(3, Build::New);
    trial.add(0, Build::New);
    trial.replace(1, Build::New, Cluster::kill);
    trial.replace(2, Build::New, Cluster::stop);

    // The old spare can get its snapshot only from the new build.
    trial.add(4, Build::Old);
    trial.replace(0, Build::Old, Cluster::kill);
    trial.replace(3, Build::Old, Cluster::stop);
    trial.finish(&[]);
}

#[test]
#[ignore = "needs a build of the last release"]
fn a_cluster_in_postcard_is_upgraded_and_rolled_back() {
    let mut trial = Trial::start(Cluster::in_postcard("map", "crdt/map"));
    for build in [Build::New, Build::Old] {
        trial.replace(0, build, Cluster::stop);
        trial.replace(1, build, Cluster::kill);
        trial.replace(2, build, Cluster::stop);
    }
    trial.finish(&[(0, 7), (1, 7), (2, 7)]);
}

struct Trial {
    cluster: Cluster,
    client: Client,
    /// The number of edits that have replaced the value of a key.
    overwrites: u64,
}

impl Trial {
    /// Starts three nodes of the old build, and the client.
    fn start(mut cluster: Cluster) -> Self {
        cluster.start(&[0, 1, 2], Build::Old);
        let client = Client::start(&cluster.endpoints, FILLER + 1, |key| format!("insert {key} {key}"), OnError::Skip);
        let mut trial = Trial { cluster, client, overwrites: 0 };
        trial.check_service();
        trial
    }

    /// Ends `node` with `end`, lets it miss some edits, and starts it on `build`.
    fn replace(&mut self, node: usize, build: Build, end: fn(&mut Cluster, usize)) {
        end(&mut self.cluster, node);
        self.client.await_progress(&self.cluster.endpoints.nodes());
        self.add(node, build);
    }

    fn add(&mut self, node: usize, build: Build) {
        self.cluster.start(&[node], build);
        self.check_service();
    }

    /// Makes more edits than a log holds, which is two periods. A node that starts empty then needs a snapshot.
    fn fill_log(&mut self, node: usize) {
        let batches = 2 * PERIOD / BATCH + 2;
        for _ in 0..batches {
            self.cluster.endpoints.ask(node, &format!("insert-repeatedly {FILLER} {FILLER} {BATCH}")).unwrap();
        }
        self.overwrites += batches * BATCH - 1;
        self.check_service();
    }

    /// Checks that every node accepts an edit, which reaches all others.
    fn check_service(&mut self) {
        let nodes = self.cluster.endpoints.nodes();
        self.client.await_progress(&nodes);
        let acknowledged = self.client.acknowledged();
        for &author in &nodes {
            let key = acknowledged.iter().rfind(|edit| edit.node == author).unwrap().number;
            for &node in &nodes {
                self.cluster.await_response(node, &format!("get {key}"), |value| value == [key]);
            }
        }
    }

    /// Checks that all nodes converge on the entries `initial` and all acknowledged ones.
    fn finish(mut self, initial: &[(u64, u64)]) {
        let acknowledged = self.client.finish();
        println!("{} edits were acknowledged", acknowledged.len());
        let nodes = self.cluster.endpoints.nodes();
        // An edit without an acknowledgement may have taken effect too. All nodes must then get it.
        let mut union = BTreeMap::new();
        for &node in &nodes {
            union.extend(self.cluster.must(node, "entries").chunks(2).map(|entry| (entry[0], entry[1])));
        }
        for (key, value) in initial.iter().copied().chain(acknowledged.iter().map(|edit| (edit.number, edit.number))) {
            assert_eq!(union.get(&key), Some(&value), "key {key} is lost");
        }
        let entries = Vec::from_iter(union.iter().flat_map(|(key, value)| [*key, *value]));
        for &node in &nodes {
            self.cluster.await_response(node, "entries", |found| found == entries);
            // The map would hide an edit that was made twice, but this count would not.
            self.cluster.await_response(node, "edits", |edits| edits == [union.len() as u64 + self.overwrites]);
        }
    }
}
