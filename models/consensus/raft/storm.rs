//! Randomized simulation of Raft in virtual time. Runs have thousands of events and combine commands, reads, sessions,
//! membership changes, leadership transfers, snapshots, message loss, partitions and crashes in the middle of a step,
//! including a step whose entries have already been sent.
//!
//! The model-checked systems cover all runs of a few requests. This simulation covers a few runs with unbounded
//! requests. Servers 0, 1 and 2 are the initial voters. Each ordinary command is proposed by only one process. Session
//! commands are proposed by every process, and must still be applied once.

use super::membership::members;
use super::properties;
use super::{Journal, Known, Server};
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use synod::consensus::raft::{Configuration, Indication, Request};
use synod::quorum::ProcessSet;
use synod::random::Random;
use synod::runtime::simulation::{Conditions, Judging, Partitions, Simulation};
use synod::stateright::actor::Id;
use synod::system::{Faults, Limit, Network, Observation, ObservationOf, Processes, System};

/// The number of servers. Any of them may become a voter.
const SERVERS: usize = 5;
/// The number of commands that each process proposes.
const OWN: u64 = 40;
/// The log indexes that serve as session IDs, if clients have opened sessions there.
const SESSIONS: Range<u64> = 2..7;
/// The number of commands per session.
const SERIALS: u64 = 10;
/// The number of initial requests of each process that open a session, so that the log begins with such entries.
const OPENING: u64 = 12;
/// A request number divided by this gives the request's command.
const COMMAND: u64 = 1_000_000;

/// The responses that applications have received, reduced to what is needed to check them.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Told {
    /// The highest number of applied commands that any response has reported.
    applied: usize,
    /// For each pending request, by process and number, the value of `applied` when it was made.
    waiting: BTreeMap<(Id, u64), usize>,
    /// The command at each position, according to the responses.
    order: BTreeMap<usize, u8>,
    /// The position of each process's last acknowledged command.
    last: BTreeMap<Id, usize>,
    /// The violation, if any.
    wrong: Option<&'static str>,
    /// The number of responses.
    answers: usize,
}

impl Told {
    fn observe(&mut self, seen: &ObservationOf<Server>) {
        match seen {
            Observation::Request { process, request } => {
                let waits = self.waiting.insert((*process, request.number()), self.applied);
                assert!(waits.is_none(), "each request has a number of its own");
            }
            Observation::Indication { process, indication } => {
                let Some(before) = self.waiting.remove(&(*process, indication.number())) else {
                    return self.object("a request is answered twice, or was never made");
                };
                self.answers += 1;
                match indication {
                    Indication::Applied { number, output, .. } => {
                        self.hear_of((number / COMMAND) as u8, *output, *process, before)
                    }
                    // The output is the count that the machine would have after one more command.
                    Indication::Answered { output, .. } if *output <= before => self.object("a read is out of date"),
                    Indication::Answered { output, .. } => self.applied = self.applied.max(output - 1),
                    _ => {}
                }
            }
            // The pending requests of a crashed process never get a response.
            Observation::Crash { process } => {
                self.waiting.retain(|(other, _), _| other != process);
                self.last.remove(process);
            }
            _ => {}
        }
    }

    /// Records that `command` was applied at position `place`.
    fn hear_of(&mut self, command: u8, place: usize, process: Id, before: usize) {
        if self.order.insert(place, command).is_some_and(|other| other != command) {
            self.object("two commands are at one place");
        }
        if is_own(command) {
            if place <= before {
                self.object("a command is before one that was answered before it was proposed");
            }
            if self.last.insert(process, place).is_some_and(|last| last >= place) {
                self.object("the commands of a process are out of order");
            }
        }
        self.applied = self.applied.max(place);
    }

    fn object(&mut self, wrong: &'static str) {
        self.wrong = self.wrong.or(Some(wrong));
    }
}

/// Returns `true` if only one process proposes the command.
fn is_own(command: u8) -> bool {
    u64::from(command) < OWN * SERVERS as u64
}

/// Returns request number `count` of a process.
fn request(process: Id, count: u64) -> Request<u8> {
    let mut random = Random::new(count * SERVERS as u64 + usize::from(process) as u64);
    let mut below = |bound: u64| random.below(bound as usize) as u64;
    let of = |command: u8| u64::from(command) * COMMAND + count;
    let Some(count_since) = count.checked_sub(OPENING) else { return Request::Open { number: count } };
    match count_since % 8 {
        0 if count_since / 8 < OWN => {
            let command = (usize::from(process) as u64 * OWN + count_since / 8) as u8;
            Request::Propose { number: of(command), command }
        }
        2 | 6 => {
            let session = SESSIONS.start + below(SESSIONS.end - SESSIONS.start);
            // All clients of a session advance at about the same rate.
            let serial = (count_since / 16).min(SERIALS - 1);
            let command = (OWN * SERVERS as u64 + (session - SESSIONS.start) * SERIALS + serial) as u8;
            Request::ProposeOnce { number: of(command), session, serial: serial + 1, command }
        }
        3 if below(2) == 0 => Request::Reconfigure { number: count, configuration: any_configuration(&mut random) },
        7 if below(2) == 0 => Request::Transfer { number: count, to: Id::from(random.below(SERVERS)) },
        _ => Request::Read { number: count, query: 0 },
    }
}

/// Picks enough voters to tolerate one crash, and perhaps a learner. (Otherwise a sole voter would soon remain, and no
/// server could conflict with it.)
fn any_configuration(random: &mut Random) -> Configuration {
    let mut all: Vec<Id> = (0..SERVERS).map(Id::from).collect();
    random.shuffle(&mut all);
    let (voters, others) = all.split_at(3 + random.below(SERVERS - 2));
    let learners: ProcessSet = others.iter().copied().take(random.below(2)).collect();
    Configuration::with_learners(voters.iter().copied().collect(), learners)
        .expect("there are voters, who do not learn")
}

fn servers() -> Vec<Server> {
    let servers = members(SERVERS, &[0, 1, 2])
        .into_iter()
        .map(|server| server.max_inflight_messages(2).max_pending_requests(64).snapshots(5, 2));
    // Isolated leaders step down with CheckQuorum. The others keep leading, and must not rely on it.
    servers.enumerate().map(|(id, server)| if id % 2 == 0 { server } else { server.check_quorum() }).collect()
}

/// Partitions and crashes last as long as an election or longer, so leaders are deposed without knowing it. There is
/// time for progress between crashes: a leader handles hundreds of batches per second.
fn conditions() -> Conditions {
    let milliseconds = |range: Range<u64>| Duration::from_millis(range.start)..Duration::from_millis(range.end);
    let partitions = Partitions { after: milliseconds(100..1500), lasts: milliseconds(50..3000), one_way: 0.3 };
    let (downtime, think) = (milliseconds(5..1000), milliseconds(5..100));
    Conditions { crash: 0.002, downtime, think, partitions: Some(partitions), ..Conditions::default() }
}

/// Returns the simulation.
pub fn storm() -> Simulation<Server, Told> {
    let system = System::new(servers())
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(Faults::unlimited())
        .sending_early(Server::may_precede_save)
        .observing(Told::default(), |told: &mut Told, seen| told.observe(seen));
    let system = properties::safe(system)
        .always("responses are linearizable and in client order")
        .history(|told: &Told| told.wrong.is_none());
    let simulation = Simulation::new(happening(system)).expect("nothing is left out");
    let simulation = simulation.conditions(conditions()).check_properties(Judging::Every(20));
    simulation.requests(|process, count| Some(request(process, count)))
}

/// Requires that the simulation exercises faults and features, and that the servers still make progress.
fn happening(system: System<Server, Told>) -> System<Server, Told> {
    let somebody =
        |is_so: fn(&Known) -> bool| move |p: Processes<'_, Server>| p.states().any(|(_, state)| is_so(state));
    system
        .sometimes("a hundred requests are answered")
        .history(|told: &Told| told.answers >= 100)
        .sometimes("a command of a session is applied")
        .processes(somebody(|state| state.machine.0.iter().any(|command| !is_own(*command))))
        .sometimes("a joint configuration is in force")
        .processes(somebody(|state| state.configurations.current().is_joint()))
        .sometimes("an initial voter is removed")
        .processes(somebody(|state| {
            let first: ProcessSet = (0..3).map(Id::from).collect();
            !first.is_subset(state.configurations.current().voters())
        }))
        .sometimes("a snapshot arrives in parts")
        .processes(somebody(|state| state.arrival != Default::default()))
        .sometimes("a leader is elected in term 10 or later")
        .processes(somebody(|state| state.term() >= 10 && state.is_leader()))
        .sometimes("fifty commands are applied")
        .processes(somebody(|state| state.machine.0.len() >= 50))
        .sometimes("three servers have applied the same fifty commands")
        .processes(|p| {
            let machines: Vec<&Journal> = p.states().map(|(_, state)| &state.machine).collect();
            let alike = |machine: &Journal| machines.iter().filter(|other| **other == machine).count();
            machines.iter().any(|machine| machine.0.len() >= 50 && alike(machine) >= 3)
        })
}
