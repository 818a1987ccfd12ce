//! A run: a workload on a cluster, through phases with faults.

use crate::clients::{Clients, Status};
use crate::cluster::{Cluster, NODES};
use crate::network::Condition;
use crate::problem::{Workload, workload};
use std::path::Path;
use std::time::{Duration, Instant};
use synod_nodes::Deployment;

const TICK: Duration = Duration::from_millis(10);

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
    clients: Clients,
    workload: Box<dyn Workload>,
    stall: Duration,
    is_synchronous: bool,
    turn: usize,
    ticked: Instant,
}

/// Runs the phases and checks the history.
pub fn run(row: Deployment, phases: &[Phase], settings: Settings, directory: &Path) -> Result<(), String> {
    let clients = Clients::new(Cluster::start(row, directory, settings.time_scale, settings.recorded));
    let workload = workload(row.problem);
    let (stall, is_synchronous) = (settings.stall, row.faults.synchronous);
    let mut run = Run { clients, workload, stall, is_synchronous, turn: 0, ticked: Instant::now() };
    let progress =
        phases.iter().try_for_each(|phase| run.phase(phase).map_err(|why| format!("{why}\nin the phase {phase:?}")));
    let Run { clients: Clients { cluster, history, .. }, workload, .. } = run;
    let ended = progress.and_then(|()| cluster.shut_down());
    // A violation of safety may be the cause of a stall, so it comes first.
    workload.check(&history).and(ended)
}

impl Run {
    fn phase(&mut self, Phase { fault, load, live }: &Phase) -> Result<(), String> {
        (self.clients.bytes, self.clients.in_flight) = (load.bytes, load.in_flight);
        let switch = self.clients.cluster.network.switch.clone();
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
                self.clients.restart(nodes);
                nodes.iter().for_each(|node| self.workload.on_restart(&mut self.clients, *node));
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
        (0..NODES).for_each(|_| _ = self.offer());
        for _ in 0..NODES {
            self.poll()?;
        }
        for &node in nodes {
            self.clients.kill(node, status);
            self.workload.on_stop(&mut self.clients, node);
        }
        Ok(())
    }

    /// Begins operations at an even pace during a fault, whether or not they complete.
    fn attempt(&mut self, load: &Load) -> Result<(), String> {
        let (start, mut begun) = (Instant::now(), 0);
        loop {
            let part = start.elapsed().div_duration_f64(load.outage).min(1.0);
            while begun as f64 <= part * (load.operations - 1) as f64 && self.offer() {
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
        let target = self.clients.completed + self.clients.open.len().min(load.in_flight) + load.operations;
        let (mut completed, mut progressed) = (self.clients.completed, Instant::now());
        loop {
            let is_paused = (0..NODES).any(|node| self.clients.is_paused(node));
            let room =
                |clients: &Clients| clients.open.len() < load.in_flight.min(target.saturating_sub(clients.completed));
            while room(&self.clients) && self.offer() {}
            let is_over = self.clients.open.is_empty() && (self.clients.completed >= target || !is_paused);
            if is_over && self.workload.lag(&self.clients).is_none() {
                return Ok(());
            }
            if self.clients.completed > completed {
                (completed, progressed) = (self.clients.completed, Instant::now());
            } else if progressed.elapsed() > self.stall {
                let open = &self.clients.open;
                let (count, first) = (open.len(), open.iter().take(5).collect::<Vec<_>>());
                let lag = self.workload.lag(&self.clients).unwrap_or_default();
                return Err(format!(
                    "no progress for {:?} after {completed} operations; {count} are open, first {first:?}. {lag}",
                    self.stall
                ));
            }
            let scale = self.clients.cluster.time_scale();
            if !self.is_synchronous && scale < TIME_SCALE_MAX && progressed.elapsed() > TIMEOUT * scale {
                self.clients.cluster.double_timeouts();
            }
            self.poll()?;
        }
    }

    /// Begins an operation at the next node that can; returns whether there is one.
    fn offer(&mut self) -> bool {
        (0..NODES).any(|_| {
            let node = self.turn;
            self.turn = (node + 1) % NODES;
            let is_ready = self.clients.status[node] == Status::Up && !self.clients.is_paused(node);
            is_ready && self.workload.offer(&mut self.clients, node)
        })
    }

    fn poll(&mut self) -> Result<(), String> {
        if let Some((node, indication)) = self.clients.indication(TICK)? {
            self.workload.on_indication(&mut self.clients, node, &indication);
        }
        if self.ticked.elapsed() >= TICK {
            self.ticked = Instant::now();
            self.workload.on_tick(&mut self.clients);
        }
        Ok(())
    }
}
