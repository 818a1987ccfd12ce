//! Rolls `Replicated`, while clients append numbers to its list, with and without keys, and take a lock.

use crate::cluster::{Build, Cluster};
use crate::load::{Client, OnError};
use std::collections::BTreeSet;
use synod_test_support::blocking::until;

/// Enough commands to fill the nodes' log several times.
const COMPACTED: usize = 500;

#[test]
#[ignore = "needs a build of the last release"]
fn a_cluster_of_the_last_release_is_upgraded_after_a_rollback() {
    let mut cluster = Cluster::new("replica", 3);
    cluster.start(&[0, 1, 2], Build::Old);
    roll(cluster, &[]);
}

#[test]
#[ignore = "needs a build of the last release"]
fn a_cluster_in_postcard_is_upgraded_after_a_rollback() {
    let mut cluster = Cluster::in_postcard("replica", "replica/postcard");
    cluster.start(&[0, 1, 2], Build::Old);
    assert_eq!(cluster.must(0, "encoding-is-cbor"), [0]);
    roll(cluster, &Vec::from_iter(0..42));
}

/// Rolls three running nodes of the old build, whose list is `initial`.
fn roll(cluster: Cluster, initial: &[u64]) {
    let mut trial = Trial::start(cluster);
    trial.check_service();

    trial.replace(0, Build::New, Cluster::stop);
    trial.join(3, Build::New, 1);
    trial.replace(1, Build::New, Cluster::kill);
    trial.join(4, Build::Old, 0);

    // A rollback is possible while one member has never run the new build.
    trial.replace(1, Build::Old, Cluster::kill);
    trial.replace(0, Build::Old, Cluster::stop);
    trial.replace(0, Build::New, Cluster::kill);
    trial.replace(1, Build::New, Cluster::stop);

    // From here on, the log has packs and a clock of the keys, which the old build cannot decode.
    trial.replace(2, Build::New, Cluster::stop);
    trial.replace(0, Build::New, Cluster::kill);
    trial.finish(initial);
}

struct Trial {
    cluster: Cluster,
    keyed: Client,
    plain: Client,
    locking: Client,
}

impl Trial {
    fn start(cluster: Cluster) -> Self {
        let endpoints = &cluster.endpoints;
        Trial {
            keyed: Client::start(endpoints, 1_000_000, |number| format!("push-once {number}"), OnError::Retry),
            plain: Client::start(endpoints, 2_000_000, |number| format!("push {number}"), OnError::Skip),
            locking: Client::start(endpoints, 0, |_| "lock-and-release".into(), OnError::Skip),
            cluster,
        }
    }

    /// Ends the leader `node` with `end`, and starts it on `build`. Another node holds a lock meanwhile.
    fn replace(&mut self, node: usize, build: Build, end: fn(&mut Cluster, usize)) {
        let holder = (node + 1) % 3;
        self.elect(node);
        let token = self.lock(holder);
        end(&mut self.cluster, node);
        self.keyed.await_progress(&self.cluster.endpoints.nodes());
        self.cluster.start(&[node], build);

        assert_eq!(self.cluster.must(node, "holder"), [token]);
        assert_eq!(self.cluster.must(node, "try-lock"), [0; 0], "two nodes hold the lock");
        self.release(holder);
        assert!(self.lock(node) > token);
        self.release(node);
        self.check_retries(node);
        self.check_service();
    }

    /// Adds a node on `build`, which must get a snapshot while `leader` leads, and removes it again.
    fn join(&mut self, node: usize, build: Build, leader: usize) {
        self.elect(leader);
        self.cluster.await_response(leader, "list", |list| list.len() >= COMPACTED);
        self.cluster.start(&[node], build);
        // In this order, commands that arrive between the two requests can only raise the second number.
        let listed = self.cluster.must(node, "list").len() as u64;
        let applied = self.cluster.must(node, "applied")[0];
        assert!(applied < listed, "node {node} has applied {applied} of {listed} commands, so it had no snapshot");
        self.check_retries(node);
        self.check_service();

        self.elect(leader);
        let id = self.cluster.must(node, "ready")[0];
        self.cluster.must(leader, &format!("remove {id}"));
        self.cluster.kill(node);
        self.cluster.await_response(leader, "members", |count| count == [3]);
    }

    /// Checks that every node serves all clients, whichever node leads.
    fn check_service(&mut self) {
        let nodes = self.cluster.endpoints.nodes();
        for &leader in &nodes {
            self.elect(leader);
            for client in [&self.keyed, &self.plain, &self.locking] {
                client.await_progress(&nodes);
            }
        }
    }

    /// Checks that `node` returns the first output for keys from all stages so far.
    fn check_retries(&mut self, node: usize) {
        let acknowledged = self.keyed.acknowledged();
        for first in acknowledged.iter().rev().step_by(acknowledged.len().div_ceil(20)) {
            assert_eq!(self.cluster.must(node, &format!("push-once {}", first.number)), first.response, "{first:?}");
        }
    }

    fn elect(&mut self, node: usize) {
        let id = self.cluster.must(node, "ready")[0];
        let endpoints = &self.cluster.endpoints;
        until(&format!("node {node} leads"), || {
            if endpoints.ask(node, "leader").is_ok_and(|leader| leader == [id]) {
                return Some(());
            }
            // Only the leader accepts it.
            endpoints.nodes().into_iter().for_each(|other| _ = endpoints.ask(other, &format!("transfer {id}")));
            None
        });
    }

    /// Takes the lock, and returns the fencing token.
    fn lock(&mut self, node: usize) -> u64 {
        self.cluster.await_response(node, "try-lock", |token| !token.is_empty())[0]
    }

    fn release(&mut self, node: usize) {
        assert_eq!(self.cluster.must(node, "release"), [1], "node {node} has lost the lock");
    }

    fn finish(mut self, initial: &[u64]) {
        let tokens = Vec::from_iter(self.locking.finish().into_iter().map(|it| it.response[0]));
        assert!(tokens.is_sorted_by(|earlier, later| earlier < later), "the tokens must grow: {tokens:?}");

        let mut writes = [self.keyed.finish(), self.plain.finish()].concat();
        println!("{} writes and {} locks were acknowledged", writes.len(), tokens.len());
        for node in 0..3 {
            let list = self.cluster.must(node, "list");
            assert_eq!(list[..initial.len()], *initial);
            assert_eq!(BTreeSet::from_iter(&list).len(), list.len(), "node {node} has applied a command twice");
            for write in &writes {
                assert_eq!(list.get(write.response[0] as usize), Some(&write.number), "node {node} lacks {write:?}");
            }
        }
        writes.sort_by_key(|write| write.response[0]);
        assert!(writes.is_sorted_by_key(|write| write.response[1]), "the replicated time has decreased");
        assert!(writes[0].response[1] < writes[writes.len() - 1].response[1], "the replicated time stands still");
    }
}
