//! A random workload for any replicated log of a [`Journal`], and the check that each response is true.

use super::Journal;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use synod::consensus::raft::snapshot::Arrival;
use synod::consensus::raft::{Configuration, Indication, PieceOf, Refusal, Request};
use synod::event::{Module, processes};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{Observation, Script, System};
use synod_testkit::soak;
use synod_testkit::view::Field;

/// The number of rounds of a script. Each has four requests.
const ROUNDS: u8 = 16;
/// The session IDs that clients try. An ID is a log index, so many of them name no session.
const SESSIONS: Range<u8> = 2..12;
/// The commands from this one on belong to sessions, and are retried at several servers.
pub const FIRST_IN_SESSION: u8 = 200;

fn script(servers: usize, id: usize, administers: bool) -> Script<Request<u8>, Indication<usize>> {
    let mut places = Vec::new();
    for round in 0..ROUNDS {
        let (first, command) = (10 * u64::from(round), 2 * (id as u8 * ROUNDS + round));
        let read = |number| Request::Read { number, query: 0 };
        // Without administration there are few elections, so the first sessions have small IDs.
        let sessions = if administers { SESSIONS } else { SESSIONS.start..SESSIONS.start + 3 };
        let retry = |session: u8| Request::ProposeOnce {
            number: first + 3,
            session: session.into(),
            serial: u64::from(round / 4 + 1),
            command: FIRST_IN_SESSION + 4 * session + round / 4,
        };
        let number = first + 4;
        let changes = configurations(servers).map(|configuration| Request::Reconfigure { number, configuration });
        places.extend([
            // Later sessions evict the first ones, which clients must have time to use.
            match round {
                0 => vec![Request::Open { number: first }],
                3 => vec![Request::ProposeAll { number: first, commands: Vec::new() }],
                1 | 2 | 12.. => vec![Request::Open { number: first }, read(first)],
                _ => vec![read(first)],
            },
            vec![
                Request::Propose { number: first + 1, command },
                Request::ProposeAll { number: first + 1, commands: vec![command, command + 1] },
                read(first + 1),
            ],
            sessions.map(retry).collect(),
        ]);
        let transfers = processes(servers).map(|to| Request::Transfer { number, to });
        places.push(if administers { changes.chain(transfers).collect() } else { vec![read(number)] });
    }
    Script::choosing(places)
}

/// Returns all servers as voters, each choice of three consecutive voters with and without learners, and a joint
/// configuration, which must be refused.
fn configurations(servers: usize) -> impl Iterator<Item = Configuration> {
    let (all, none) = (ProcessSet::all(servers), ProcessSet::new());
    let mut members = BTreeSet::from([(all, none)]);
    for first in 0..servers {
        let voters: ProcessSet = (first..first + 3).map(|id| Id::from(id % servers)).collect();
        members.extend([(voters, none), (voters, all.difference(voters))]);
    }
    let configuration = |(voters, learners)| Configuration::with_learners(voters, learners).expect("it has voters");
    let joint = configuration((all, none)).towards(configuration((all, none))).expect("neither is joint");
    members.into_iter().map(configuration).chain([joint])
}

/// What the responses so far say about the journal.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Responses {
    /// The greatest length of the journal that a response has shown.
    length: usize,
    /// The command of each pending request, if it has one, and `length` when the request was made.
    pending: BTreeMap<(Id, u64), (Option<u8>, usize)>,
    /// The command at each reported position, from 1.
    positions: BTreeMap<usize, u8>,
    /// The commands outside sessions that were refused.
    refused: BTreeSet<u8>,
    /// The commands that each running server has reported as applied, in order.
    applied: BTreeMap<Id, Vec<u8>>,
    is_stale: bool,
    is_contradictory: bool,
}

impl Responses {
    /// Returns the number of requests to which `server` has not responded.
    pub fn pending_at(&self, server: Id) -> usize {
        self.pending.range((server, 0)..(server, u64::MAX)).count()
    }

    fn observe(&mut self, seen: &Observation<Request<u8>, Indication<usize>>) {
        match seen {
            Observation::Request { process, request } => {
                let commands = match request {
                    Request::Propose { command, .. } | Request::ProposeOnce { command, .. } => vec![Some(*command)],
                    Request::ProposeAll { commands, .. } => commands.iter().copied().map(Some).collect(),
                    _ => vec![None],
                };
                for (number, command) in (request.number()..).zip(commands) {
                    self.pending.insert((*process, number), (command, self.length));
                }
            }
            Observation::Indication { process, indication } => self.on_response(*process, indication),
            Observation::Crash { process } => {
                self.pending.retain(|(server, _), _| server != process);
                self.applied.remove(process);
            }
            _ => {}
        }
    }

    fn on_response(&mut self, server: Id, response: &Indication<usize>) {
        let (command, before) = self.pending.remove(&(server, response.number())).expect("a response needs a request");
        match (response, command) {
            (&Indication::Applied { output, .. }, Some(command)) => {
                self.is_contradictory |= *self.positions.entry(output).or_insert(command) != command;
                self.is_stale |= command < FIRST_IN_SESSION && output <= before;
                self.length = self.length.max(output);
                self.applied.entry(server).or_default().push(command);
            }
            (Indication::Covered { .. }, Some(command)) => self.applied.entry(server).or_default().push(command),
            (&Indication::Answered { output, .. }, None) => {
                self.is_stale |= output <= before;
                self.length = self.length.max(output - 1);
            }
            (Indication::Refused { reason, .. }, Some(command)) if command < FIRST_IN_SESSION => {
                self.is_contradictory |= !matches!(reason, Refusal::NoLeader | Refusal::Full);
                self.refused.insert(command);
            }
            (Indication::Refused { .. }, _) => {}
            (Indication::Applied { .. }, None) | (_, Some(_)) => self.is_contradictory = true,
            (_, None) => {}
        }
    }

    fn agrees_with(&self, server: Id, Journal(commands): &Journal) -> bool {
        let mut positions = [None; 256];
        for (position, command) in (1..).zip(commands) {
            if positions[usize::from(*command)].replace(position).is_some() {
                return false;
            }
        }
        let (position, applied) = (|command: &u8| positions[usize::from(*command)], self.applied.get(&server));
        self.positions.range(..=commands.len()).all(|(at, command)| position(command) == Some(*at))
            && self.refused.iter().all(|command| position(command).is_none())
            && applied.is_none_or(|all| {
                all.iter().all(|command| position(command).is_some())
                    && all.iter().filter(|command| **command < FIRST_IN_SESSION).map(position).is_sorted()
            })
    }
}

/// Asserts that no parts remain of an earlier snapshot, or from the leader of an earlier term.
pub fn check_arrival(before: &Arrival<PieceOf<Journal>>, after: &Arrival<PieceOf<Journal>>, is_new_term: bool) {
    if is_new_term || before != after {
        let counts = |arrival: Field<'_>| {
            let snapshot = arrival.get("snapshot");
            let parts = if snapshot.is_empty() { 0 } else { snapshot.get("parts").items().len() };
            (parts, arrival.items().iter().any(|field| field.key() == "early"))
        };
        // The sender's window has one part until two are acknowledged.
        let is_fresh =
            |arrival: Field<'_>| matches!(counts(arrival), (0..2, false)) || counts(arrival).0 > 1 && !is_new_term;
        assert!(Field::inspect(after, &is_fresh), "the parts of an abandoned snapshot must be discarded");
    }
}

/// Returns a system of at most six `servers` with the workload, all faults, and the properties of responses. `view`
/// returns a server's state machine and the number of its pending requests. With `administers`, the workload has
/// membership changes and leadership transfers.
pub fn system<A: Module<Request = Request<u8>, Indication = Indication<usize>>>(
    servers: Vec<A>,
    administers: bool,
    view: fn(&A::State) -> (&Journal, usize),
) -> System<A, Responses> {
    let count = servers.len();
    let system = System::new(servers).observing(Responses::default(), Responses::observe);
    soak::scripted(soak::restarting(system).crash_stop(1), |id| script(count, id, administers))
        .always("linearizability")
        .history(|responses| !responses.is_stale && !responses.is_contradictory)
        .always("responses agree with the applied commands")
        .each_process_with_history(move |id, process, history| {
            process.state().is_none_or(|state| history.agrees_with(id, view(state).0))
        })
        .always("a request without a response is pending")
        .each_process_with_history(move |id, process, history| {
            process.state().is_none_or(|state| history.pending_at(id) == view(state).1)
        })
        .sometimes("a command of a session is applied")
        .history(|responses| responses.positions.values().any(|command| *command >= FIRST_IN_SESSION))
        .sometimes("twenty commands are applied")
        .history(|responses| responses.length >= 20)
}
