//! Raft mutants: the library's server with an injected bug. Each bug is one that the sources warn about or contain, or
//! that others have made. This file has the basic election and replication mutants. The rest are grouped by topic in
//! submodules.

mod again;
mod early;
mod leadership;
mod limits;
mod membership;
mod reads;
mod replication;
mod sessions;
mod snapshots;
mod stable;

use super::tampered::{Effect, Tamper, Tampered, tampered};
use super::*;
use crate::Mutant;
use stateright::actor::Command;
use synod::consensus::raft::{Body, Payload, Position, Progress};
use synod::event::Event;

pub(super) fn mutants() -> Vec<Mutant> {
    let mut mutants = elections_and_replication();
    mutants.extend(leadership::mutants());
    mutants.extend(replication::mutants());
    mutants.extend(reads::mutants());
    mutants.extend(sessions::mutants());
    mutants.extend(snapshots::mutants());
    mutants.extend(membership::mutants());
    mutants.extend(again::mutants());
    mutants.extend(stable::mutants());
    mutants.extend(limits::mutants());
    mutants.extend(early::mutants());
    mutants
}

fn elections_and_replication() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "vote_not_saved",
            about: "grants a vote without persisting it",
            alters: "votes_with_a_crash",
            property: "one vote per term",
            steps: 9,
            last: ("deliver", Some(0)),
            system: votes_with_a_crash(three(VOTE_NOT_SAVED)).into(),
        },
        Mutant {
            name: "votes_for_any_log",
            about: "votes for a candidate whose log is less up to date than its own",
            alters: "leaders",
            property: "leader completeness",
            steps: 12,
            last: ("deliver", Some(1)),
            system: leaders(three(VOTES_FOR_ANY_LOG), IN_TURN).into(),
        },
        Mutant {
            name: "votes_of_any_term",
            about: "counts votes of earlier terms",
            alters: "split_votes",
            property: "election safety",
            steps: 13,
            last: ("deliver", Some(1)),
            system: split_votes(three(VOTES_OF_ANY_TERM), ANYONE_TWICE).into(),
        },
        Mutant {
            name: "previous_not_compared",
            about: "appends entries without checking that the previous entry matches the leader's",
            alters: "leaders_in_three_terms",
            property: "log matching",
            steps: 17,
            last: ("deliver", Some(1)),
            system: without_earlier_terms(leaders(three(PREVIOUS_NOT_COMPARED), THREE_TURNS)).into(),
        },
        Mutant {
            name: "truncates_always",
            about: "always truncates its log after the previous entry before appending, even without a conflict",
            alters: "replication",
            property: "committed entries are on a majority",
            steps: 10,
            last: ("deliver", Some(0)),
            system: replication(three(TRUNCATES_ALWAYS)).into(),
        },
        Mutant {
            name: "entries_not_saved",
            about: "acknowledges entries without persisting them",
            alters: "replication",
            property: "committed entries are on a majority",
            steps: 7,
            last: ("deliver", Some(0)),
            system: replication(three(ENTRIES_NOT_SAVED)).into(),
        },
        Mutant {
            name: "commits_alone",
            about: "commits every entry in its own log without waiting for a quorum",
            alters: "replication",
            property: "committed entries are on a majority",
            steps: 5,
            last: ("deliver", Some(0)),
            system: replication(three(COMMITS_ALONE)).into(),
        },
        Mutant {
            name: "takes_proposals_out_of_turn",
            about: "accepts a server's proposals in arrival order, as in a literal reading of the slides",
            alters: "in_order",
            property: "in the order of the proposals",
            steps: 12,
            last: ("deliver", Some(0)),
            system: in_order(three(OUT_OF_TURN)).into(),
        },
        Mutant {
            name: "commits_by_counting",
            about: "commits entries from earlier terms by counting replicas (Figure 8 of the Raft paper)",
            alters: "figure_8",
            property: "leader completeness",
            steps: 26,
            last: ("deliver", Some(1)),
            system: figure_8(tampered(one_at_a_time(), COMMITS_BY_COUNTING)).into(),
        },
        Mutant {
            name: "waits_for_an_answer",
            about: "commits only when a response arrives, even in a single-server cluster, as in a literal reading of \
                    the slides",
            alters: "one_server_eventually",
            property: "what is asked is answered",
            steps: 3,
            last: ("timeout", Some(0)),
            system: live::one_server(tampered(servers(1), WAITS_FOR_AN_ANSWER)).into(),
        },
        Mutant {
            name: "begins_without_an_entry",
            about: "starts its term without a no-op entry, so entries from earlier terms commit only after a new \
                    proposal, as in a literal reading of the slides",
            alters: "eventually",
            property: "what a leader has is applied everywhere",
            steps: 19,
            last: ("deliver", Some(2)),
            system: live::eventually(tampered(live::servers(), BEGINS_WITHOUT_AN_ENTRY)).into(),
        },
    ]
}

/// Errors of every kind that a [storm](super::storm) finds soon.
#[cfg(test)]
pub(super) fn found_in_storms() -> Vec<(&'static str, Tamper)> {
    vec![
        ("votes_for_any_log", VOTES_FOR_ANY_LOG),
        ("previous_not_compared", PREVIOUS_NOT_COMPARED),
        ("entries_not_saved", ENTRIES_NOT_SAVED),
        ("commits_alone", COMMITS_ALONE),
        ("commits_by_counting", COMMITS_BY_COUNTING),
        ("takes_proposals_again", replication::TAKES_PROPOSALS_AGAIN),
        ("answers_before_it_commits", replication::ANSWERS_BEFORE_IT_COMMITS),
        ("reads_alone", reads::READS_ALONE),
        ("reads_before_its_term", reads::READS_BEFORE_ITS_TERM),
        ("serials_not_compared", sessions::SERIALS_NOT_COMPARED),
        ("snapshot_without_sessions", sessions::SNAPSHOT_WITHOUT_SESSIONS),
    ]
}

fn three(tamper: Tamper) -> Vec<Tampered> {
    tampered(servers(3), tamper)
}

/// Whatever is saved in the step.
fn saved(effects: &mut [Effect]) -> impl Iterator<Item = &mut DurableOf<Journal>> {
    effects.iter_mut().filter_map(|effect| match effect {
        Command::Save(durable) => Some(durable),
        _ => None,
    })
}

/// The messages that are sent in the step.
fn sent(effects: &mut [Effect]) -> impl Iterator<Item = &mut MessageOf<Journal>> {
    effects.iter_mut().filter_map(|effect| match effect {
        Command::Send(_, Event::Wire(message)) => Some(message),
        _ => None,
    })
}

pub(super) const VOTE_NOT_SAVED: Tamper =
    Tamper { ends: |_, _, _, effects| saved(effects).for_each(|durable| durable.ballot.vote = None), ..Tamper::NONE };

const VOTES_FOR_ANY_LOG: Tamper = Tamper {
    arrives: |_, _, message| {
        if let Body::PreVote { last } | Body::RequestVote { last } = &mut message.body {
            *last = Position { term: u64::MAX, index: u64::MAX };
        }
    },
    ..Tamper::NONE
};

const VOTES_OF_ANY_TERM: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::VoteGranted = message.body {
            message.term = message.term.max(state.term());
        }
    },
    ..Tamper::NONE
};

const PREVIOUS_NOT_COMPARED: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::AppendEntries { previous, .. } = &mut message.body {
            *previous = state.durable.log.position_at(previous.index).unwrap_or(*previous);
        }
    },
    ..Tamper::NONE
};

const TRUNCATES_ALWAYS: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::AppendEntries { previous, .. } = &message.body
            && message.term >= state.term()
            && state.durable.log.conflict(*previous).is_none()
        {
            state.durable.log.truncate(previous.index);
        }
    },
    ends: |_, before, after, effects| {
        if before.durable != after.durable && saved(effects).next().is_none() {
            effects.push(Command::Save(after.durable.clone()));
        }
    },
    ..Tamper::NONE
};

const ENTRIES_NOT_SAVED: Tamper = Tamper {
    ends: |_, before, after, effects| {
        if !after.is_leader() {
            saved(effects).for_each(|durable| durable.log = before.durable.log.clone());
        }
    },
    ..Tamper::NONE
};

/// A leader commits up to this index, whatever speaks against it.
fn commit(state: &mut Known, index: u64) {
    let new = state.durable.log.entries(state.commit + 1..=index).filter_map(|entry| match &entry.payload {
        Payload::Command(proposal) => proposal.operation.command().copied(),
        _ => None,
    });
    state.machine.0.extend(new);
    state.commit = state.commit.max(index);
}

pub(super) const COMMITS_ALONE: Tamper = Tamper {
    ends: |_, _, after, _| {
        if after.is_leader() {
            commit(after, after.durable.log.last().index);
        }
    },
    ..Tamper::NONE
};

const COMMITS_BY_COUNTING: Tamper = Tamper {
    ends: |_, _, after, _| {
        if let Role::Leader { followers, .. } = &after.role {
            let most = followers.values().map(|progress| progress.matched).max();
            commit(after, most.unwrap_or(0));
        }
    },
    ..Tamper::NONE
};

const OUT_OF_TURN: Tamper = Tamper {
    arrives: |state, from, message| {
        if let Body::Propose { first, .. } = message.body
            && let Role::Leader { sessions, .. } = &mut state.role
        {
            for serial in 1..first.serial {
                sessions.admit(from, synod::consensus::raft::Turn { serial, ..first });
            }
        }
    },
    ..Tamper::NONE
};

const WAITS_FOR_AN_ANSWER: Tamper = Tamper {
    ends: |_, before, after, effects| {
        after.commit = before.commit;
        after.machine = before.machine.clone();
        effects.retain(|effect| {
            let Command::Send(_, Event::Indication(Indication::Applied { number, index, .. })) = effect else {
                return true;
            };
            if let Some(Payload::Command(proposal)) = after.durable.log.get(*index).map(|entry| &entry.payload) {
                after.proposals = before.proposals.clone();
                after.proposals.add(*number, proposal.operation.clone());
            }
            false
        });
    },
    ..Tamper::NONE
};

const BEGINS_WITHOUT_AN_ENTRY: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let last = after.durable.log.last().index;
        let is_empty = |entry: &synod::consensus::raft::Entry<Payload<u8>>| entry.payload == Payload::Nothing;
        if before.is_leader() || !after.is_leader() || !after.durable.log.get(last).is_some_and(is_empty) {
            return;
        }
        after.durable.log.truncate(last - 1);
        if let Role::Leader { followers, .. } = &mut after.role {
            followers.values_mut().for_each(|progress| *progress = Progress::new(last));
        }
        saved(effects).for_each(|durable| durable.log = after.durable.log.clone());
        effects.retain(|effect| !matches!(effect, Command::Send(..)));
    },
    ..Tamper::NONE
};
