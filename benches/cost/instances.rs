//! Algorithms whose processes reach one outcome. An operation starts new processes, and runs until all that are up have
//! reached it.

use crate::cluster::Cluster;
use crate::workloads::{Clients, Workload};
use crate::{Counts, Load, PROCESSES, Run, whole};
use serde::Serialize;
use synod::detector::Indication::{self, Suspect};
use synod::election::Leads;
use synod::event::Module;

const LAST: usize = PROCESSES - 1;

/// An operation makes each process's `request`, and ends when all have decided.
pub(crate) fn decisions<A: Module<Storage: Serialize>>(
    actor: fn(usize) -> A,
    request: fn(usize) -> Option<A::Request>,
) -> Box<dyn Run> {
    Box::new(Instances { actor, request, is_outcome: |_| true, peer_down: false })
}

/// An operation ends when the others suspect the process that is down.
pub(crate) fn detections<A: Module<Indication = Indication, Storage: Serialize>>(
    actor: fn(usize) -> A,
) -> Box<dyn Run> {
    Box::new(Instances { actor, request: |_| None, is_outcome: |it| it == Suspect(LAST.into()), peer_down: true })
}

/// The process with the highest ID is down, and an operation ends when the others follow the next one.
pub(crate) fn elections<A: Module<Indication = Leads, Storage: Serialize>>(actor: fn(usize) -> A) -> Box<dyn Run> {
    Box::new(Instances { actor, request: |_| None, is_outcome: |it| it == Leads((LAST - 1).into()), peer_down: true })
}

struct Instances<A: Module> {
    actor: fn(usize) -> A,
    request: fn(usize) -> Option<A::Request>,
    is_outcome: fn(A::Indication) -> bool,
    peer_down: bool,
}

impl<A: Module<Storage: Serialize>> Run for Instances<A> {
    fn operate(&mut self, operations: u64) -> Option<Counts> {
        let load = Load { peer_down: self.peer_down, ..Load::LIGHT };
        let mut counts = Counts::default();
        for _ in 0..operations {
            let instance = Instance { request: self.request, is_outcome: self.is_outcome, reached: [false; PROCESSES] };
            // The counts carry over, because one instance has too few saves for a sample.
            counts = Cluster::start(&self.actor, Box::new(instance), whole, load, counts).finish(1)?;
        }
        Some(counts)
    }
}

struct Instance<R, I> {
    request: fn(usize) -> Option<R>,
    is_outcome: fn(I) -> bool,
    reached: [bool; PROCESSES],
}

impl<R, I> Workload<R, I> for Instance<R, I> {
    fn start(&mut self, _number: u64, clients: &mut Clients<R>) {
        clients.requests.extend((0..clients.up).filter_map(|id| Some((id, (self.request)(id)?))));
    }

    fn indicated(&mut self, id: usize, indication: I, clients: &mut Clients<R>) {
        self.reached[id] |= (self.is_outcome)(indication);
        clients.finished = u64::from(!self.reached[..clients.up].contains(&false));
    }
}
