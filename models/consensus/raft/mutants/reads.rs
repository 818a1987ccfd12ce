//! Mutants that serve stale reads.

use super::super::check_quorum::careful;
use super::super::reads::*;
use super::*;
use synod::consensus::raft::Message;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "reads_alone",
            about: "serves reads as leader without confirming its leadership with a quorum",
            alters: "reads_of_a_deposed_leader",
            property: "linearizable reads and writes",
            steps: 19,
            last: ("request", Some(0)),
            system: reads_of_a_deposed_leader(three(READS_ALONE)).into(),
        },
        Mutant {
            name: "reads_by_lease",
            about: "serves reads on a lease from its last quorum check, although clocks may drift",
            alters: "reads_of_a_deposed_leader",
            property: "linearizable reads and writes",
            steps: 19,
            last: ("request", Some(0)),
            system: reads_of_a_deposed_leader(tampered(careful(servers(3)), READS_BY_LEASE)).into(),
        },
        Mutant {
            name: "counts_old_confirmations",
            about: "counts a leadership confirmation from an earlier ReadIndex round toward the current one",
            alters: "reads_of_a_deposed_leader",
            property: "linearizable reads and writes",
            steps: 23,
            last: ("deliver", Some(0)),
            system: reads_of_a_deposed_leader(three(COUNTS_OLD_CONFIRMATIONS)).into(),
        },
        Mutant {
            name: "reads_before_its_term",
            about: "serves reads as leader before an entry of its own term is committed",
            alters: "reads_of_the_next_leader",
            property: "linearizable reads and writes",
            steps: 19,
            last: ("deliver", Some(1)),
            system: reads_of_the_next_leader(tampered(servers(2), READS_BEFORE_ITS_TERM)).into(),
        },
    ]
}

/// Whether an entry of its own term is committed.
fn knows_what_is_committed(state: &Known) -> bool {
    state.durable.log.term_at(state.commit) == Some(state.term())
}

/// A leader answers at once whatever is asked of it.
fn answer(id: Id, state: &mut Known, effects: &mut Vec<Effect>) {
    if !state.is_leader() || !knows_what_is_committed(state) {
        return;
    }
    state.reads.confirm(u64::MAX, state.commit);
    while let Some(read) = state.reads.take(state.commit) {
        let answered = Indication::Answered { number: read.number, output: state.machine.read(&read.query) };
        effects.push(Command::Send(id, Event::Indication(answered)));
    }
}

pub(super) const READS_ALONE: Tamper =
    Tamper { ends: |id, _, after, effects| answer(id, after, effects), ..Tamper::NONE };

const READS_BY_LEASE: Tamper = Tamper {
    ends: |id, _, after, effects| {
        if let Role::Leader { heard, .. } = &after.role {
            let mut present = *heard;
            present.insert(id);
            if after.configurations.current().is_quorum(present) {
                answer(id, after, effects);
            }
        }
    },
    ..Tamper::NONE
};

pub(super) const READS_BEFORE_ITS_TERM: Tamper = Tamper {
    ends: |id, _, after, effects| {
        let (term, others) = (after.term(), after.configurations.current().voters());
        let Role::Leader { rounds, .. } = &mut after.role else { return };
        let Some(round) = rounds.begin() else { return };
        rounds.confirm(round, id);
        for other in others.iter().filter(|other| *other != id) {
            effects.push(Command::Send(other, Event::Wire(Message { term, body: Body::Confirm { round } })));
        }
    },
    ..Tamper::NONE
};

const COUNTS_OLD_CONFIRMATIONS: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::Confirmed { round } = &mut message.body
            && let Role::Leader { rounds, .. } = &state.role
        {
            *round = rounds.current().unwrap_or(*round);
        }
    },
    ..Tamper::NONE
};
