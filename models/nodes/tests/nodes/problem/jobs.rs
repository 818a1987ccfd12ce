//! Job handlers. The result of a job is the job itself.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::HashMap;
use synod::runtime::replay::Observed::{Indication, Request};
use synod::service::job_handler::{self, Handle, Indication::*};
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, jobs, typed};

pub struct Jobs;

impl Workload for Jobs {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, [node]);
        clients.request(node, Handle { number, job: clients.payload(number) });
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match indication.get::<job_handler::Indication<Payload>>() {
            Processed(number, _) => clients.reach(*number, node),
            Refused(number) => clients.refuse(*number),
            _ => {}
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[jobs::Event]) -> Result<(), String> {
    let mut waiting = HashMap::new();
    for entry in history {
        match &entry.event {
            Request(Handle { number, job }) => _ = waiting.insert(number, job),
            Indication(Refused(number)) => _ = waiting.remove(number),
            Indication(Processed(number, result)) => {
                require!(waiting.remove(number) == Some(result), entry, "only accepted jobs, once");
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| jobs::map(NODES, history)) };
    let (handle, process) = (Request(Handle { number: 1, job: value(1) }), Indication(Processed(1, value(1))));
    for earlier in [process.clone(), Indication(Refused(1))] {
        checks.reject("only accepted jobs, once", &[(0, handle.clone()), (0, earlier), (0, process.clone())]);
    }
}
