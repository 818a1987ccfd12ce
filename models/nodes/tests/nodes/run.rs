//! A run: a workload on a cluster, through phases with faults.

use crate::clients::Status;
use crate::cluster::{Cluster, NODES};
use crate::driver::{Driver, TICK};
use crate::network::Condition;
use std::path::Path;
use std::time::{Duration, Instant};
use synod_nodes::Deployment;

/// An asynchronous algorithm makes progress only if its timeouts are long enough for the machine. So they are doubled
/// whenever no operation completes for this long, times their scale.
const TIMEOUT: Duration = Duration::from_millis(1_500);
const TIME_SCALE_MAX: u32 = 32;

/// The node that a fault of the network hits.
const REMOTE: usize = 1;

/// A part of a run. It ends when all of its operations have, and all nodes have caught up.
#[derive(Clone, Debug)]
pub struct Phase {
    pub fault: Fault,
    pub load: Load,
    /// Whether the algorithm promises progress after the fault. If not, the phase ends with the fault.
    pub live: bool,
}

#[derive(Clone, Debug)]
pub enum Fault {
    None,
    /// A node is cut off; then it catches up, over a link that may be slow.
    Cut {
        then_slow: bool,
    },
    Loss,
    Restart(Vec<usize>),
    Stop(Vec<usize>),
}

#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The number of operations that are attempted during the fault, and that must complete after it.
    pub operations: usize,
    pub in_flight: usize,
    pub bytes: usize,
    /// The duration of the fault.
    pub outage: Duration,
}

#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub time_scale: u32,
    /// The time in which no operation completes before the run fails.
    pub stall: Duration,
    pub recorded: bool,
}

struct Run {
    cluster: Cluster,
    /// A request is recorded before it is made and an indication after, so the history respects real time.
    driver: Driver,
    stall: Duration,
    is_synchronous: bool,
    ticked: Instant,
}

/// Runs the phases and checks the history.
pub fn run(row: Deployment, phases: &[Phase], settings: Settings, directory: &Path) -> Result<(), String> {
    let cluster = Cluster::start(row, directory, settings.time_scale, settings.recorded);
    let driver = Driver::new(row.problem, settings.time_scale);
    let (stall, is_synchronous) = (settings.stall, row.faults.synchronous);
    let mut run = Run { cluster, driver, stall, is_synchronous, ticked: Instant::now() };
    let progress =
        phases.iter().try_for_each(|phase| run.phase(phase).map_err(|why| format!("{why}\nin the phase {phase:?}")));
    let ended = progress.and_then(|()| run.cluster.shut_down());
    // A violation of safety may be the cause of a stall, so it comes first.
    run.driver.check().and(ended)
}

impl Run {
    fn phase(&mut self, Phase { fault, load, live }: &Phase) -> Result<(), String> {
        (self.driver.clients.bytes, self.driver.clients.in_flight) = (load.bytes, load.in_flight);
        let switch = self.cluster.network.switch.clone();
        match fault {
            Fault::None => {}
            Fault::Cut { then_slow } => {
                switch.set(Condition::Cut(REMOTE));
                self.attempt(load)?;
                switch.set(if *then_slow { Condition::Slow(REMOTE) } else { Condition::Healthy });
            }
            Fault::Loss => {
                switch.set(Condition::Lossy);
                self.attempt(load)?;
                switch.set(Condition::Healthy);
            }
            Fault::Restart(nodes) => {
                self.kill(nodes, Status::Down)?;
                self.attempt(load)?;
                self.make_requests();
                self.cluster.launch(nodes);
                nodes.iter().for_each(|node| self.driver.on_restart(*node));
            }
            Fault::Stop(nodes) => {
                self.kill(nodes, Status::Gone)?;
                self.attempt(load)?;
            }
        }
        if *live {
            self.complete(load)?;
        }
        switch.set(Condition::Healthy);
        Ok(())
    }

    /// Kills nodes in the middle of operations.
    fn kill(&mut self, nodes: &[usize], status: Status) -> Result<(), String> {
        (0..NODES).for_each(|_| _ = self.driver.offer());
        for _ in 0..NODES {
            self.poll()?;
        }
        for &node in nodes {
            self.cluster.kill(node);
            self.driver.on_stop(node, status);
            self.make_requests();
        }
        Ok(())
    }

    /// Begins operations at an even pace during a fault, whether or not they complete.
    fn attempt(&mut self, load: &Load) -> Result<(), String> {
        let (start, mut begun) = (Instant::now(), 0);
        loop {
            let part = start.elapsed().div_duration_f64(load.outage).min(1.0);
            while begun as f64 <= part * (load.operations - 1) as f64 && self.driver.offer() {
                begun += 1;
            }
            if part == 1.0 {
                return Ok(());
            }
            self.poll()?;
        }
    }

    /// Completes the open operations and further ones, as far as the workload has any, and waits for all nodes.
    fn complete(&mut self, load: &Load) -> Result<(), String> {
        let (mut completed, mut progressed) = (self.driver.clients.completed, Instant::now());
        let target = completed + self.driver.clients.open.len().min(load.in_flight) + load.operations;
        while !self.driver.complete(target) {
            if self.driver.clients.completed > completed {
                (completed, progressed) = (self.driver.clients.completed, Instant::now());
            } else if progressed.elapsed() > self.stall {
                return Err(format!("no progress for {:?}: {}", self.stall, self.driver.pending()));
            }
            let scale = self.cluster.time_scale();
            if !self.is_synchronous && scale < TIME_SCALE_MAX && progressed.elapsed() > TIMEOUT * scale {
                self.cluster.double_timeouts();
                self.driver.clients.time_scale = self.cluster.time_scale();
            }
            self.poll()?;
        }
        Ok(())
    }

    /// Handles the next indication, if one arrives within a tick. Those of a stopped node are lost with it.
    fn poll(&mut self) -> Result<(), String> {
        self.make_requests();
        while let Ok((node, incarnation, report)) = self.cluster.reports.recv_timeout(TICK) {
            let indication = report?;
            if self.driver.clients.status[node] == Status::Up && incarnation == self.cluster.incarnations[node] {
                self.driver.on_indication(node, indication);
                break;
            }
        }
        if self.ticked.elapsed() >= TICK {
            self.ticked = Instant::now();
            self.driver.on_tick();
        }
        self.make_requests();
        Ok(())
    }

    fn make_requests(&mut self) {
        for (node, request) in std::mem::take(&mut self.driver.clients.requests) {
            self.driver.on_request(node, request.clone());
            self.cluster.request(node, request);
        }
    }
}
