//! Replicated state machines, and calls to a single one.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{HashMap, HashSet};
use synod::consensus::raft;
use synod::link::rpc::Call;
use synod::replication::view::{self, View};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::application::Head;
use synod_nodes::problem::{Machine, SERVER};
use synod_nodes::{Payload, value};
use synod_replay::problem::Entry;
use synod_replay::problem::machine::{self, Answer, Command, Outcome};

pub struct Commands {
    machine: Machine,
    /// The number and the members of the last view.
    view: (u64, Vec<usize>),
}

impl Commands {
    pub fn new(machine: Machine) -> Self {
        Commands { machine, view: (0, (0..NODES).collect()) }
    }

    fn announce(&mut self, clients: &mut Clients) {
        if self.machine == Machine::Views {
            let (number, members) = &mut self.view;
            *number += 1;
            clients.request(members[0], view::Request::<Payload>::View(View::new(*number, members.clone())));
        }
    }
}

impl Workload for Commands {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, [node]);
        let is_query = clients.random.below(4) == 0;
        let command = if is_query { Payload::default() } else { clients.payload(number) };
        match (self.machine, is_query) {
            (Machine::Log, false) => clients.request(node, raft::Request::Propose { number, command }),
            (Machine::Log, true) => clients.request(node, raft::Request::Read { number, query: command }),
            (Machine::Views, false) => clients.request(node, view::Request::Apply { number, command }),
            (Machine::Views, true) => clients.request(node, view::Request::Read { number, query: command }),
            (Machine::Calls, _) => clients.request(node, Call { to: SERVER.into(), number, command }),
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match machine::answer(self.machine, indication) {
            Some(Answer(number, Outcome::Output(_))) => clients.reach(number, node),
            Some(Answer(number, _)) => clients.refuse(number),
            None => {}
        }
    }

    fn on_stop(&mut self, clients: &mut Clients, node: usize) {
        self.view.1.retain(|member| *member != node);
        self.announce(clients);
    }

    fn on_restart(&mut self, clients: &mut Clients, node: usize) {
        self.view.1.push(node);
        self.announce(clients);
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&machine::history(self.machine, history))
    }
}

/// Each output names a position in the order of all commands, so linearizability needs no search.
fn check(history: &[Entry<Command, Answer>]) -> Result<(), String> {
    // For each request, whether it is a command, and the number of commands that were known to be applied before it.
    let mut requests = HashMap::new();
    let (mut commands, mut positions, mut refused) = (HashMap::new(), HashMap::new(), HashSet::new());
    let (mut applied, mut submitted) = (0, 0);
    for entry in history {
        match &entry.event {
            Request(Command(number, command)) => {
                let is_command = *command != Payload::default();
                submitted += u64::from(is_command);
                requests.insert(*number, (is_command, applied));
            }
            Indication(Answer(number, outcome)) => {
                let Some(&(is_command, earlier)) = requests.get(number) else {
                    return Err(super::violated("no answer without a request", entry));
                };
                match *outcome {
                    Outcome::Output(Head { commands: before, last }) => {
                        require!(before >= earlier, entry, "real-time order");
                        let known = [(before > 0, before, last), (is_command, before + 1, *number)];
                        for (_, position, command) in known.into_iter().filter(|(is_known, ..)| *is_known) {
                            let request = requests.get(&command).filter(|_| !refused.contains(&command));
                            require!(request.is_some_and(|(is_command, _)| *is_command), entry, "validity");
                            require!(request.is_some_and(|(_, earlier)| *earlier < position), entry, "real-time order");
                            require!(*commands.entry(position).or_insert(command) == command, entry, "agreement");
                            require!(*positions.entry(command).or_insert(position) == position, entry, "exactly once");
                            require!(position <= submitted, entry, "exactly once");
                            applied = applied.max(position);
                        }
                    }
                    Outcome::Refused => {
                        require!(!positions.contains_key(number), entry, "validity");
                        submitted -= u64::from(refused.insert(*number) && is_command);
                    }
                    Outcome::Unknown => {}
                }
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(machine::map(history))) };
    let submit = |number| (0, Request(Command(number, value(number))));
    let query = |number| (0, Request(Command(number, Payload::default())));
    let output = |number, commands, last| (0, Indication(Answer(number, Outcome::Output(Head { commands, last }))));
    let refuse = |number| (0, Indication(Answer(number, Outcome::Refused)));
    checks.reject("real-time order", &[submit(1), output(1, 0, 0), query(2), output(2, 0, 0)]);
    checks.reject("validity", &[submit(1), refuse(1), query(2), output(2, 1, 1)]);
    // To the specification a command is a write, which has no output.
    checks.oracle().reject("agreement", &[submit(1), submit(2), output(1, 0, 0), output(2, 0, 0)]);
    checks.oracle().reject("exactly once", &[submit(1), output(1, 0, 0), query(2), output(2, 2, 1)]);
}
