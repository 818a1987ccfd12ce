//! The part of a run that is the same on nodes and in a soak system: a workload, its clients and their history.

use crate::clients::{Clients, Status};
use crate::cluster::NODES;
use crate::problem::{Workload, workload};
use std::time::Duration;
use synod::runtime::replay::Observed;
use synod_nodes::problem::Problem;
use synod_nodes::value::{Indication, Request};
use synod_replay::problem::Entry;

/// The time between two calls of [`Workload::on_tick`].
pub const TICK: Duration = Duration::from_millis(10);

pub struct Driver {
    pub clients: Clients,
    workload: Box<dyn Workload>,
    history: Vec<Entry>,
    turn: usize,
}

impl Driver {
    pub fn new(problem: Problem, time_scale: u32) -> Self {
        Driver { clients: Clients::new(time_scale), workload: workload(problem), history: Vec::new(), turn: 0 }
    }

    /// Begins an operation at the next node that can; returns whether there is one.
    pub fn offer(&mut self) -> bool {
        (0..NODES).any(|_| {
            let node = self.turn;
            self.turn = (node + 1) % NODES;
            let is_ready = self.clients.status[node] == Status::Up && !self.clients.is_paused(node);
            is_ready && self.workload.offer(&mut self.clients, node)
        })
    }

    /// Begins operations until `target` would be completed, as far as the workload has any. Returns `true` once none is
    /// open, and all nodes have caught up.
    pub fn complete(&mut self, target: usize) -> bool {
        let is_paused = (0..NODES).any(|node| self.clients.is_paused(node));
        let room = |clients: &Clients| clients.in_flight.min(target.saturating_sub(clients.completed));
        while self.clients.open.len() < room(&self.clients) && self.offer() {}
        let is_over = self.clients.open.is_empty() && (self.clients.completed >= target || !is_paused);
        is_over && self.workload.lag(&self.clients).is_none()
    }

    /// Describes what [`Driver::complete`] is waiting for.
    pub fn pending(&self) -> String {
        let (open, completed) = (&self.clients.open, self.clients.completed);
        let (count, first) = (open.len(), open.iter().take(5).collect::<Vec<_>>());
        let lag = self.workload.lag(&self.clients).unwrap_or_default();
        format!("{completed} operations have completed; {count} are open, first {first:?}. {lag}")
    }

    pub fn on_tick(&mut self) {
        self.workload.on_tick(&mut self.clients);
    }

    pub fn on_request(&mut self, node: usize, request: Request) {
        self.note(node, Observed::Request(request));
    }

    pub fn on_indication(&mut self, node: usize, indication: Indication) {
        self.workload.on_indication(&mut self.clients, node, &indication);
        self.note(node, Observed::Indication(indication));
    }

    pub fn on_stop(&mut self, node: usize, status: Status) {
        self.clients.stop(node, status);
        self.note(node, Observed::Stop);
        self.workload.on_stop(&mut self.clients, node);
    }

    pub fn on_restart(&mut self, node: usize) {
        self.clients.status[node] = Status::Up;
        self.note(node, Observed::Restart);
        self.workload.on_restart(&mut self.clients, node);
    }

    /// Checks the history with the oracle.
    pub fn check(&self) -> Result<(), String> {
        self.workload.check(&self.history)
    }

    pub fn history(&self) -> &[Entry] {
        &self.history
    }

    fn note(&mut self, node: usize, event: Observed<Request, Indication>) {
        self.history.push(Entry { at: self.history.len(), node, event });
    }
}
