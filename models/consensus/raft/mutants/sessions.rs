//! Mutants that apply a client's command twice, or give a retry a different response.

use super::super::catching_up::with_a_learner;
use super::super::sessions::*;
use super::*;
use std::sync::Arc;
use synod::consensus::raft::client_sessions::Client;
use synod::consensus::raft::{Piece, Snapshot};

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "serials_not_compared",
            about: "applies every command in a session without comparing its serial number with the last one",
            alters: "sessions",
            property: "a command of a session is applied once",
            steps: 17,
            last: ("deliver", Some(0)),
            system: sessions(tampered(servers(2), SERIALS_NOT_COMPARED)).into(),
        },
        Mutant {
            name: "answers_not_kept",
            about: "answers a retried command from its current state instead of with the cached response",
            alters: "sessions",
            property: "what comes again is answered as before",
            steps: 18,
            last: ("deliver", Some(1)),
            system: sessions(tampered(servers(2), ANSWERS_NOT_KEPT)).into(),
        },
        Mutant {
            name: "snapshot_without_sessions",
            about: "omits each client session's last serial number and response from its snapshots",
            alters: "sessions_in_a_snapshot",
            property: "a command of a session is applied once",
            steps: 6,
            last: ("timeout", Some(0)),
            system: sessions_in_a_snapshot(tampered(compacting(), SNAPSHOT_WITHOUT_SESSIONS)).into(),
        },
        Mutant {
            name: "sends_a_snapshot_without_sessions",
            about: "sends a follower a snapshot without each client session's last serial number and response",
            alters: "sessions_by_a_snapshot",
            property: "state machine safety",
            steps: 13,
            last: ("deliver", Some(1)),
            system: sessions_by_a_snapshot(tampered(with_a_learner(), SNAPSHOT_WITHOUT_SESSIONS)).into(),
        },
    ]
}

/// A session of which nothing is known but that it is open.
fn unused((session, client): (u64, &Client<usize>)) -> (u64, Client<usize>) {
    (session, Client { serial: 0, output: None, index: client.index })
}

pub(super) const SERIALS_NOT_COMPARED: Tamper =
    Tamper { ends: |_, _, after, _| after.clients = after.clients.iter().map(unused).collect(), ..Tamper::NONE };

const ANSWERS_NOT_KEPT: Tamper = Tamper {
    ends: |_, _, after, effects| {
        for effect in effects {
            if let Command::Send(_, Event::Indication(Indication::Applied { index, .. })) = effect {
                *index = after.commit;
            }
        }
    },
    ..Tamper::NONE
};

pub(super) const SNAPSHOT_WITHOUT_SESSIONS: Tamper = Tamper {
    ends: |_, _, after, effects| {
        let Some(snapshot) = &after.durable.snapshot else { return };
        let pieces = snapshot.parts().map(|piece| match piece {
            Piece::Clients(some) => Piece::Clients(some.iter().map(|(id, client)| unused((*id, client))).collect()),
            machine => machine.clone(),
        });
        after.durable.snapshot = Some(Arc::new(Snapshot::new(snapshot.header.clone(), pieces)));
        saved(effects).for_each(|durable| *durable = after.durable.clone());
    },
    ..Tamper::NONE
};
