//! Kills, slow links, hung disks, membership changes and a restore, overlapping under load. The history of each cluster
//! is linearizable, and the restored cluster begins where the first one ended.
//!
//! `SYNOD_ROUNDS` sets the number of rounds before and after the restore. Each round has every kind of fault.

use crate::changes::await_voters;
use crate::http::ask;
use crate::hung::LIBRARY;
use crate::load::{KEYS, Load, Places, locked};
use crate::nodes::{Engine, Nodes, done, free_port, is_healthy, synod};
use crate::proxy::Proxy;
use crate::until;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use synod::random::Random;

const FOUNDERS: usize = 3;

/// The number of operations that clients must complete after each kill.
const OPERATIONS: usize = 100;

#[test]
#[ignore = "slow; .ci/long runs it"]
fn raft_stays_linearizable_under_mixed_faults() {
    run(Engine::Raft);
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn paxos_stays_linearizable_under_mixed_faults() {
    run(Engine::Paxos);
}

fn run(engine: Engine) {
    let rounds = std::env::var("SYNOD_ROUNDS").map_or(1, |rounds| rounds.parse().expect("SYNOD_ROUNDS is a number"));
    let (seed, directory) = (crate::seed(), tempfile::tempdir().expect("a directory"));
    let [source, library, backup] = ["hold.c", "hold.so", "backup"].map(|name| directory.path().join(name));
    fs::write(&source, LIBRARY).expect("a file");
    done(Command::new("cc").args(["-shared", "-fPIC", "-o"]).args([&library, &source]));

    let mut first = Trial::start(engine, &library, None, rounds, seed);
    first.suffer(rounds);
    let before = first.contents();
    let newest = first.write_version();
    done(synod(["backup", "--endpoint", &first.address(first.members[0]).to_string()]).arg(&backup));
    drop(first);

    let mut second = Trial::start(engine, &library, Some(&backup), rounds, seed ^ 1);
    assert_eq!(second.contents(), before);
    assert!(second.write_version() > newest);
    // The check of a history assumes that it begins with no keys.
    (0..KEYS).for_each(|key| _ = second.must("DELETE", &format!("/kv/key-{key}")));
    second.suffer(rounds);
}

struct Trial {
    engine: Engine,
    nodes: Nodes,
    /// The links to the founders.
    links: [Proxy; FOUNDERS],
    members: Vec<usize>,
    places: Places,
    random: Random,
}

impl Trial {
    fn start(engine: Engine, library: &Path, backup: Option<&Path>, rounds: usize, seed: u64) -> Self {
        let own = [(); FOUNDERS].map(|()| free_port());
        let links = own.map(Proxy::to);
        let view = |from| (0..FOUNDERS).map(|to| if to == from { own[to] } else { links[to].port }).collect();
        let mut nodes = Nodes::found_from(engine, &Vec::from_iter((0..FOUNDERS).map(view)), backup);
        nodes.preload = Some(library.into());
        (0..FOUNDERS).for_each(|id| nodes.restart(id));
        let mut places: Vec<_> = nodes.addresses().into_iter().map(Some).collect();
        places.resize(FOUNDERS + rounds, None);
        let (members, places) = ((0..FOUNDERS).collect(), Arc::new(Mutex::new(places)));
        Trial { engine, nodes, links, members, places, random: Random::new(seed) }
    }

    fn suffer(&mut self, rounds: usize) {
        let load = Load::start(self.engine, &self.places, self.random.below(1 << 30) as u64);
        load.await_operations(OPERATIONS);
        for _ in 0..rounds {
            let slow = self.random.below(FOUNDERS);
            self.links[slow].delay(Duration::from_millis(1 + self.random.below(10) as u64));
            self.kill_during_a_hang(&load);
            if self.engine == Engine::Raft {
                self.replace_a_member(&load);
            }
            self.links[slow].delay(Duration::ZERO);
        }
        for id in &self.members {
            until("every member recovers", || is_healthy(self.address(*id)).then_some(()));
        }
        let worked = load.end();
        println!("{:?}: {} operations, {} comparisons that succeeded", self.engine, worked.operations, worked.compared);
        assert!(worked.objection.is_none(), "{}", worked.objection.unwrap_or_default());
        assert!(worked.compared > 0, "no comparison has succeeded");
    }

    /// Hangs the disk of one member, and kills a member (perhaps the same) before the disk recovers.
    fn kill_during_a_hang(&mut self, load: &Load) {
        let [hung, victim] = [(); 2].map(|()| self.members[self.random.below(self.members.len())]);
        let [hold, held] = ["fdatasync", "held"].map(|name| self.nodes.working_directory(hung).join(name));
        fs::write(&hold, "").expect("a file");
        until("a sync hangs", || fs::remove_file(&held).ok());
        thread::sleep(Duration::from_millis(self.random.below(600) as u64));
        locked(&self.places)[victim] = None;
        self.nodes.kill(victim);
        fs::remove_file(hold).expect("it is there");
        let address = self.nodes.resume(victim);
        locked(&self.places)[victim] = Some(address);
        load.await_operations(OPERATIONS);
        fs::remove_file(held).ok();
    }

    /// Adds a node and removes another, with a kill and a hang while each change may be incomplete.
    fn replace_a_member(&mut self, load: &Load) {
        let gone = self.members[self.random.below(self.members.len())];
        let through = *self.members.iter().find(|id| **id != gone).expect("there are three");
        await_voters(self.address(through), &self.members);
        let new = self.nodes.join(self.address(through));
        let address = self.nodes.address(new);
        locked(&self.places)[new] = Some(address);
        self.members.push(new);
        self.kill_during_a_hang(load);
        await_voters(self.address(through), &self.members);

        until("the removal is recorded", || {
            let answer = ask(self.address(through), "DELETE", &format!("/members/{gone}"), &[], "");
            (answer.status == 200 || answer.text().contains("has already been removed")).then_some(())
        });
        self.members.retain(|id| *id != gone);
        locked(&self.places)[gone] = None;
        self.kill_during_a_hang(load);
        await_voters(self.address(through), &self.members);
        self.nodes.kill(gone);
    }

    fn address(&self, id: usize) -> SocketAddr {
        locked(&self.places)[id].expect("it is running")
    }

    /// Repeats a request until it has a definite answer.
    fn must(&self, method: &str, path: &str) -> crate::http::Answer {
        let answer = || ask(self.address(self.members[0]), method, path, &[], "");
        until(path, || Some(answer()).filter(|answer| [200, 404].contains(&answer.status)))
    }

    /// Returns the value of each of the clients' keys, once the writes that timed out have taken effect.
    fn contents(&self) -> Vec<Option<String>> {
        // A node's writes are applied in order.
        for id in &self.members {
            until("a write", || (ask(self.address(*id), "PUT", "/kv/last", &[], "").status == 200).then_some(()));
        }
        let value = |key| Some(self.must("GET", &format!("/kv/key-{key}"))).filter(|answer| answer.status == 200);
        (0..KEYS).map(|key| value(key).map(|answer| answer.text())).collect()
    }

    fn write_version(&self) -> u64 {
        self.must("PUT", "/kv/last").headers["etag"].trim_matches('"').parse().expect("a version")
    }
}
