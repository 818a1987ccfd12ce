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

/// How many servers there are, of which any may vote eventually.
const SERVERS: usize = 5;
/// How many commands each process proposes.
const OWN: u64 = 40;
/// The sessions are the entries of the log with these indices, if clients have opened any there.
const SESSIONS: Range<u64> = 2..7;
/// How many commands there are in a session.
const SERIALS: u64 = 10;
/// How many requests of each process are to open a session, before all others: so that the first entries of the log are
/// such.
const OPENING: u64 = 12;
/// Numbers of requests tell which command they are for: it is the quotient by this.
const COMMAND: u64 = 1_000_000;

/// The responses that applications have received, reduced to what is needed to check them.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Told {
    /// How many commands the machine has, as far as anybody was told.
    applied: usize,
    /// Of each request that waits: by process and number, how many were applied when it was made.
    waiting: BTreeMap<(Id, u64), usize>,
    /// Which command is the first, the second and so on, as far as anybody was told.
    order: BTreeMap<usize, u8>,
    /// The place of the last command of its own that each process was told of.
    last: BTreeMap<Id, usize>,
    /// What was not right.
    wrong: Option<&'static str>,
    /// How many requests were answered.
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
                    // The machine says how many it would have.
                    Indication::Answered { output, .. } if *output <= before => self.object("a read is out of date"),
                    Indication::Answered { output, .. } => self.applied = self.applied.max(output - 1),
                    _ => {}
                }
            }
            // What it was asked for, nobody hears of any more.
            Observation::Crash { process } => {
                self.waiting.retain(|(other, _), _| other != process);
                self.last.remove(process);
            }
            _ => {}
        }
    }

    /// A command stands at this place.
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

/// Whether one process alone asks for it.
fn is_own(command: u8) -> bool {
    u64::from(command) < OWN * SERVERS as u64
}

/// What a process is asked for, the `count`-th time.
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
            // All clients of a session get on about as quickly.
            let serial = (count_since / 16).min(SERIALS - 1);
            let command = (OWN * SERVERS as u64 + (session - SESSIONS.start) * SERIALS + serial) as u8;
            Request::ProposeOnce { number: of(command), session, serial: serial + 1, command }
        }
        3 if below(2) == 0 => Request::Reconfigure { number: count, configuration: any_configuration(&mut random) },
        7 if below(2) == 0 => Request::Transfer { number: count, to: Id::from(random.below(SERVERS)) },
        _ => Request::Read { number: count, query: 0 },
    }
}

/// Voters, so many that one of them can fail (one alone would soon be left, whom nobody contradicts), and perhaps one
/// who learns.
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
    // Those that look for a quorum notice that they are alone; the others lead on, and must not believe it.
    servers.enumerate().map(|(id, server)| if id % 2 == 0 { server } else { server.check_quorum() }).collect()
}

/// Cuts and crashes last as long as an election takes, and longer, so that leaders are deposed without knowing it.
/// Between crashes there is time for something to be done: a leader has hundreds of batches in a second.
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

/// That it is a storm, and that servers live in it.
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
