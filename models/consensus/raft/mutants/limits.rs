//! Mutants that ignore configured limits.

use super::super::limits::*;
use super::*;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "sends_whatever_it_weighs",
            about: "limits a batch by its number of entries only, and ignores the weight limit",
            alters: "limits",
            property: "messages have as much as they may",
            steps: 3,
            last: ("request", Some(1)),
            system: limits(unlimited(limited(), |server| server.batch_weight(u64::MAX))).into(),
        },
        Mutant {
            name: "keeps_nothing",
            about: "discards every entry that a snapshot covers, and keeps none for followers that lag slightly",
            alters: "limits",
            property: "a snapshot is taken when it is due, and as much of the log is kept as is to be",
            steps: 5,
            last: ("deliver", Some(0)),
            system: limits(unlimited(limited(), |server| server.snapshots(AFTER, 0))).into(),
        },
        Mutant {
            name: "lets_every_read_wait",
            about: "never rejects a read, however many are pending",
            alters: "limits_of_reads",
            property: "one read waits",
            steps: 4,
            last: ("request", Some(1)),
            system: limits_of_reads(unlimited(one_waits(), |server| server.window(usize::MAX))).into(),
        },
        Mutant {
            name: "keeps_every_session",
            about: "never evicts a client session to make room for a new one",
            alters: "sessions_make_room",
            property: "as many sessions are open as may be",
            steps: 5,
            last: ("request", Some(0)),
            system: sessions_make_room(unlimited(two_sessions(), |server| server.sessions(u64::MAX))).into(),
        },
    ]
}

fn unlimited(servers: Vec<Server>, alter: fn(Server) -> Server) -> Vec<Tampered> {
    tampered(servers.into_iter().map(alter).collect(), Tamper::NONE)
}
