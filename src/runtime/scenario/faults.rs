//! The faults of processes, disks and the network.

use super::cluster::{DELAY, MACHINES};
use super::member::Member;
use super::operator::Target;
use super::plan::Impairment;
use super::service::Service;
use crate::runtime::env::lock;
use crate::runtime::env::simulated::{Faults, Operation};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The ends of the paths at which a fault of the disk may be aimed. Otherwise most would hit the write-ahead log.
const FILES: [&str; 10] =
    ["", "", "", "data", "log", ".new", "state.new", "replica.state", "synod.store", "synod.pieces"];

/// The time for which a pause is extended at once.
const PAUSE: Duration = Duration::from_millis(500);

impl<S: Service> Target<S> {
    pub fn kill(&self) {
        self.note("kill");
        self.member(Member::kill);
    }

    pub fn stay_down(&self) {
        self.note("take down");
        self.member(|member| {
            member.stays_down = true;
            member.kill();
        });
    }

    pub fn cut_power(&self) {
        self.note("cut the power of");
        self.faults(Faults::cut_power);
        self.member(Member::kill);
    }

    pub fn crash_at_write(&mut self) {
        let (operations, files) = self.aim();
        let loses_power = !self.one_in(3);
        self.note(&format!("after {operations} writes{files}, {}", crash(loses_power)));
        self.faults(|faults| {
            faults.crash_after_writes = Some(operations);
            faults.loses_power = loses_power;
        });
    }

    /// The packet may be a promise, which must already be durable.
    pub fn crash_at_packet(&mut self) {
        let packets = self.any_magnitude(0..=255);
        self.note(&format!("after {packets} packets, {}", crash(true)));
        self.faults(|faults| {
            faults.crash_after_packets = Some(packets);
            faults.loses_power = true;
        });
    }

    pub fn fail_disk_operation(&mut self) {
        let operation = self.pick(&[Operation::Read, Operation::Write, Operation::Sync, Operation::Sync]);
        let (operations, files) = self.aim();
        self.note(&format!("fail {operation:?} number {operations}{files} on"));
        self.faults(|faults| faults.failing = Some((operation, operations)));
    }

    /// Chooses the files that the next fault of the disk hits. Returns after how many operations, and a description.
    fn aim(&mut self) -> (usize, String) {
        // The fault then hits the recovery.
        if self.one_in(3) {
            self.kill();
        }
        let suffix = self.pick(&FILES);
        self.faults(|faults| faults.path_suffix = suffix);
        match suffix {
            "" => (self.any_magnitude(0..=255), String::new()),
            _ => (self.any_magnitude(0..=15), format!(" in *{suffix}")),
        }
    }

    pub fn reset_connections(&self) {
        self.note("reset the connections of");
        lock(&self.cluster.run.world.network).reset(|from, _| from == self.machine());
    }

    pub fn silence_connections(&mut self) {
        let [inbound, outbound] = self.pick(&[[true, true], [true, false], [false, true]]);
        self.note("silently break the connections of");
        let is_chosen = |from, to| outbound && from == self.machine() || inbound && to == self.machine();
        lock(&self.cluster.run.world.network).silence(is_chosen);
    }

    pub async fn flap_link(&mut self) {
        let cluster = self.cluster.clone();
        let world = &cluster.run.world;
        let machine = self.machine();
        self.note(&format!("for {:.1?}, keep breaking the connections of", self.duration / 3));
        let end = Instant::now() + self.duration / 3;
        while Instant::now() < end {
            lock(&world.network).reset(|from, _| from == machine);
            sleep(Duration::from_millis(self.any_magnitude(1..=255) as u64)).await;
            lock(&world.network).silence(|from, to| from == machine || to == machine);
            sleep(Duration::from_millis(self.any_magnitude(1..=255) as u64)).await;
        }
    }

    pub async fn flap_disk(&mut self) {
        self.note(&format!("for {:.1?}, keep filling the disk of", self.duration));
        let end = Instant::now() + self.duration;
        while Instant::now() < end {
            let free = self.any_magnitude(0..=64 << 10);
            let suffix = self.pick(&["", "", "synod.wal", "synod.store", "synod.pieces"]);
            self.faults(|faults| {
                faults.free_bytes = Some(free);
                faults.path_suffix = suffix;
            });
            sleep(Duration::from_millis(self.any_magnitude(16..=1000) as u64)).await;
            self.faults(|faults| faults.free_bytes = None);
            sleep(Duration::from_millis(self.any_magnitude(16..=1000) as u64)).await;
        }
    }

    pub async fn hide_name(&self) {
        let network = &self.cluster.run.world.network;
        let address = self.cluster.address(self.id);
        self.member(Member::kill);
        lock(network).unresolved.insert(address.clone());
        self.last("restart, and do not resolve the name of").await;
        lock(network).unresolved.remove(&address);
    }

    /// The name follows only after a while. Until then it may lead to the member that has taken over the old address.
    pub async fn readdress(&self) {
        let run = &self.cluster.run;
        let address = self.cluster.address(self.id);
        self.member(Member::kill);
        if let Some(process) = self.member(|member| member.process.clone()) {
            process.terminate().await;
        }
        // A new node cannot tell another cluster that dials its address from one that it has forgotten.
        lock(&run.world.network).readdress(&address, run.clusters() == 1);
        self.last("restart at a new IP address, and keep the old one in DNS for").await;
        lock(&run.world.network).publish(&address);
    }

    pub async fn impair_for_a_while(&mut self, impairment: Impairment) {
        let end = Instant::now() + self.duration;
        self.impair(impairment, format!("for {:.1?}", self.duration), tokio::time::sleep_until(end)).await;
    }

    /// Impairs the member until the future is ready.
    pub async fn impair(&mut self, impairment: Impairment, duration: String, end: impl Future<Output = ()>) {
        let mut routes = self.routes(impairment);
        let slow = DELAY * self.any_magnitude(2..=1023) as u32;
        let mut detail = String::new();
        match impairment {
            Impairment::Down if self.one_in(2) => self.cut_power(),
            Impairment::Down => self.kill(),
            Impairment::FullDisk => {
                let free = self.any_magnitude(0..=8 << 20);
                detail = format!(" after {free} bytes{}", self.aim().1);
                self.faults(|faults| faults.free_bytes = Some(free));
            }
            Impairment::SlowDisk | Impairment::SlowLink => detail = format!(" by up to {slow:?}"),
            _ => {}
        }
        let name = self.cluster.name(self.id);
        self.cluster.run.note(format!("impair {name} {duration}: {impairment:?}{detail}"));
        let network = &self.cluster.run.world.network;
        lock(network).change_cuts(|cuts| cuts.extend(&routes));
        self.switch(impairment, true, slow);
        tokio::select! {
            biased;
            () = end => {}
            () = self.keep_paused(), if impairment == Impairment::Paused => {}
        }
        self.switch(impairment, false, DELAY);
        lock(network).change_cuts(|cuts| cuts.retain(|route| !routes.contains(route)));
        // Not every connection survives a cut.
        routes.retain(|_| self.cluster.run.one_in(4));
        lock(network).silence(|from, to| routes.contains(&(from, to)));
    }

    /// Returns the routes that an impairment cuts.
    fn routes(&mut self, impairment: Impairment) -> Vec<(usize, usize)> {
        let own = self.machine();
        let peer = (self.id + 1 + self.random.below(self.cluster.size().max(2) - 1)) % self.cluster.size().max(2);
        let others = (0..MACHINES).map(|other| self.cluster.machine(other));
        match impairment {
            Impairment::Isolated => others.flat_map(|other| [(own, other), (other, own)]).collect(),
            Impairment::ReceivesNothing => others.map(|other| (other, own)).collect(),
            Impairment::SendsNothing => others.map(|other| (own, other)).collect(),
            Impairment::CutFromPeer => vec![(self.cluster.machine(peer), own)],
            _ => Vec::new(),
        }
    }

    fn switch(&self, impairment: Impairment, is_on: bool, delay: Duration) {
        match impairment {
            Impairment::Down => self.member(|member| member.stays_down = is_on),
            Impairment::SlowLink => self.faults(|faults| faults.network_delay = delay),
            Impairment::FullDisk if !is_on => self.faults(|faults| faults.free_bytes = None),
            Impairment::SlowDisk => self.faults(|faults| faults.disk_delay = delay),
            Impairment::FilesCannotGrow => self.faults(|faults| faults.cannot_grow = is_on),
            Impairment::HungDisk => self.faults(|faults| faults.is_disk_hung = is_on),
            Impairment::HungApplication => self.faults(|faults| faults.is_application_hung = is_on),
            _ => {}
        }
    }

    async fn keep_paused(&self) {
        loop {
            self.faults(|faults| faults.paused_until = Some(Instant::now() + PAUSE));
            sleep(PAUSE / 2).await;
        }
    }
}

fn crash(loses_power: bool) -> &'static str {
    if loses_power { "cut the power of" } else { "kill" }
}
