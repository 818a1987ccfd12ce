//! Mutants of membership changes.

use super::super::membership::*;
use super::*;
use std::sync::Arc;
use synod::consensus::raft::configuration::{has_majority, reached_by_majority};
use synod::consensus::raft::{Configurations, Refusal, Snapshot};

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "uses_what_is_committed",
            about: "adopts a configuration when it is committed instead of when it is appended",
            alters: "one_of_three_is_replaced",
            property: "committed entries are on a majority",
            steps: 11,
            last: ("deliver", Some(0)),
            system: one_of_three_is_replaced(four(USES_WHAT_IS_COMMITTED)).into(),
        },
        Mutant {
            name: "old_voters_decide",
            about: "commits with a majority of the old voters only in a joint configuration",
            alters: "one_of_three_is_replaced",
            property: "committed entries are on a majority",
            steps: 11,
            last: ("deliver", Some(0)),
            system: one_of_three_is_replaced(four(OLD_VOTERS_DECIDE)).into(),
        },
        Mutant {
            name: "new_voters_decide",
            about: "commits with a majority of the new voters only in a joint configuration",
            alters: "one_of_three_is_replaced",
            property: "committed entries are on a majority",
            steps: 8,
            last: ("deliver", Some(0)),
            system: one_of_three_is_replaced(four(NEW_VOTERS_DECIDE)).into(),
        },
        Mutant {
            name: "all_voters_decide",
            about: "commits with one majority of old and new voters combined, instead of a majority of each",
            alters: "three_become_two",
            property: "committed entries are on a majority",
            steps: 9,
            last: ("deliver", Some(0)),
            system: three_become_two(three(ALL_VOTERS_DECIDE)).into(),
        },
        Mutant {
            name: "new_voters_elect",
            about: "elects a leader with a majority of the new voters only in a joint configuration",
            alters: "rivals_in_a_change",
            property: "election safety",
            steps: 19,
            last: ("deliver", Some(3)),
            system: rivals_in_a_change(four(NEW_VOTERS_ELECT)).into(),
        },
        Mutant {
            name: "old_voters_elect",
            about: "elects a leader with a majority of the old voters only in a joint configuration",
            alters: "rivals_in_a_change",
            property: "leader completeness",
            steps: 20,
            last: ("deliver", Some(2)),
            system: rivals_in_a_change(four(OLD_VOTERS_ELECT)).into(),
        },
        Mutant {
            name: "changes_one_at_a_time",
            about: "adds or removes a single server without a joint configuration, as Raft did until 2015: the new \
                    majority commits entries from before the change",
            alters: "changes_of_two_leaders",
            property: "committed entries are on a majority",
            steps: 18,
            last: ("deliver", Some(1)),
            system: changes_of_two_leaders(tampered(members(4, &[0, 1, 2, 3]), ONE_AT_A_TIME)).into(),
        },
        Mutant {
            name: "two_changes_one_at_a_time",
            about: "makes two single-server changes whose majorities do not intersect, and loses an entry",
            alters: "changes_of_two_leaders",
            property: "leader completeness",
            steps: 28,
            last: ("deliver", Some(1)),
            system: changes_of_two_leaders(tampered(members(4, &[0, 1, 2, 3]), ONE_AT_A_TIME))
                .without_property("committed entries are on a majority")
                .into(),
        },
        Mutant {
            name: "keeps_the_first_members",
            about: "copies the configuration of its first snapshot into every later snapshot",
            alters: "one_becomes_two_by_a_snapshot",
            property: "state machine safety",
            steps: 9,
            last: ("recover", Some(0)),
            system: one_becomes_two_by_a_snapshot(tampered(compacting_each_entry(), KEEPS_THE_FIRST_MEMBERS)).into(),
        },
        Mutant {
            name: "withdraws_in_silence",
            about: "does not report that a pending membership change is withdrawn when another replaces it",
            alters: "changes_refused",
            property: "what is not answered waits",
            steps: 7,
            last: ("request", Some(0)),
            system: changes_refused(tampered(live::in_turn(members(3, &[0, 1])), WITHDRAWS_IN_SILENCE)).into(),
        },
        Mutant {
            name: "stays_joint",
            about: "leaves the joint configuration only under the leader that began the change, which may have crashed",
            alters: "a_change_ends",
            property: "a change that is asked for ends",
            steps: 27,
            last: ("timeout", Some(1)),
            system: a_change_ends(tampered(live::first_leads(members(3, &[0, 1, 2])), STAYS_JOINT)).into(),
        },
        Mutant {
            name: "stands_only_as_a_voter",
            about: "does not campaign if its latest configuration excludes it, even if that is uncommitted: other \
                    servers may need its vote and cannot get it",
            alters: "a_removed_leader_is_needed",
            property: "somebody leads again",
            steps: 23,
            last: ("timeout", Some(1)),
            system: a_removed_leader_is_needed(tampered(two_of_which_one_is_removed(), STANDS_ONLY_AS_A_VOTER)).into(),
        },
    ]
}

/// Three voters, and one that is to be.
fn four(tamper: Tamper) -> Vec<Tampered> {
    tampered(members(4, &[0, 1, 2]), tamper)
}

const USES_WHAT_IS_COMMITTED: Tamper = Tamper {
    ends: |_, before, after, _| {
        let mut committed = Configurations::new(0, before.configurations.at(0));
        for (index, entry) in (1..).zip(after.durable.log.entries(1..=after.commit)) {
            if let Payload::Configuration(configuration) = &entry.payload {
                committed.add(index, *configuration);
            }
        }
        after.configurations = committed;
    },
    ..Tamper::NONE
};

/// In a joint configuration a leader commits what a majority of these voters has.
fn decide(id: Id, state: &mut Known, voters: ProcessSet) {
    let Role::Leader { followers, .. } = &state.role else { return };
    let end = state.durable.log.last().index;
    let index_of = |process| if process == id { end } else { followers.get(&process).map_or(0, |p| p.matched) };
    let reached = reached_by_majority(voters, index_of);
    if state.configurations.current().is_joint() && state.durable.log.term_at(reached) == Some(state.term()) {
        commit(state, reached);
    }
}

const OLD_VOTERS_DECIDE: Tamper = Tamper {
    ends: |id, _, after, _| {
        let old = after.configurations.at(after.configurations.index().saturating_sub(1));
        decide(id, after, old.voters());
    },
    ..Tamper::NONE
};

const NEW_VOTERS_DECIDE: Tamper = Tamper {
    ends: |id, _, after, _| decide(id, after, after.configurations.current().left().voters()),
    ..Tamper::NONE
};

const ALL_VOTERS_DECIDE: Tamper =
    Tamper { ends: |id, _, after, _| decide(id, after, after.configurations.current().voters()), ..Tamper::NONE };

/// Who has a majority of these voters takes all others for granted.
fn elect(state: &mut Known, from: Id, message: &MessageOf<Journal>, voters: ProcessSet) {
    let all = state.configurations.current().voters();
    let tally = match (&mut state.role, &message.body) {
        (Role::PreCandidate { tally }, Body::PreVoteGranted) | (Role::Candidate { tally }, Body::VoteGranted)
            if message.term == state.durable.ballot.term =>
        {
            tally
        }
        _ => return,
    };
    tally.count(from);
    if has_majority(voters, tally.granted()) {
        all.iter().for_each(|voter| tally.count(voter));
    }
}

const OLD_VOTERS_ELECT: Tamper = Tamper {
    arrives: |state, from, message| {
        let configuration = state.configurations.current();
        let voters = if configuration.is_joint() { configuration.outgoing() } else { configuration.voters() };
        elect(state, from, message, voters);
    },
    ..Tamper::NONE
};

const NEW_VOTERS_ELECT: Tamper = Tamper {
    arrives: |state, from, message| {
        elect(state, from, message, state.configurations.current().left().voters());
    },
    ..Tamper::NONE
};

/// In place of a joint configuration the leader appends that to which it leads.
const ONE_AT_A_TIME: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let simple = |payload: &mut Payload<u8>| {
            if let Payload::Configuration(configuration) = payload {
                *configuration = configuration.left();
            }
        };
        let (index, joint) = (after.configurations.index(), after.configurations.current());
        if !joint.is_joint() || before.durable.log.last().index >= index {
            return;
        }
        let mut entry = after.durable.log.get(index).expect("it was appended").clone();
        simple(&mut entry.payload);
        after.durable.log.truncate(index - 1);
        after.durable.log.append([entry].into());
        after.configurations.truncate(index);
        after.configurations.add(index, joint.left());
        saved(effects).for_each(|durable| *durable = after.durable.clone());
        for message in sent(effects) {
            if let Body::AppendEntries { entries, .. } = &mut message.body {
                Arc::make_mut(entries).iter_mut().for_each(|entry| simple(&mut entry.payload));
            }
        }
    },
    ..Tamper::NONE
};

const WITHDRAWS_IN_SILENCE: Tamper = Tamper {
    ends: |_, _, _, effects| {
        effects.retain(|effect| {
            let Command::Send(_, Event::Indication(told)) = effect else { return true };
            !matches!(told, Indication::Refused { reason: Refusal::Withdrawn, .. })
        });
    },
    ..Tamper::NONE
};

/// The new configuration is appended by nobody but the leader that was asked for it.
const STAYS_JOINT: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let (index, last) = (after.configurations.index(), before.configurations.current());
        let goes_on = after.is_leader() && last.is_joint() && after.configurations.current() == last.left();
        if !goes_on || after.reconfiguration.is_some() || before.reconfiguration.is_some() {
            return;
        }
        after.durable.log.truncate(index - 1);
        after.configurations.truncate(index);
        if let Role::Leader { followers, .. } = &mut after.role {
            followers.values_mut().for_each(|progress| progress.next = progress.next.min(index));
        }
        saved(effects).for_each(|durable| *durable = after.durable.clone());
        for message in sent(effects) {
            if let Body::AppendEntries { previous, entries, .. } = &mut message.body {
                *entries = entries.iter().take((index - 1 - previous.index) as usize).cloned().collect();
            }
        }
    },
    ..Tamper::NONE
};

const STANDS_ONLY_AS_A_VOTER: Tamper = Tamper {
    ends: |id, before, after, effects| {
        let stands = matches!(after.role, Role::PreCandidate { .. });
        if stands && !after.configurations.current().voters().contains(id) {
            after.role = before.role.clone();
            effects.retain(|effect| !matches!(effect, Command::Send(..)));
        }
    },
    ..Tamper::NONE
};

const KEEPS_THE_FIRST_MEMBERS: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let (Some(first), Some(snapshot)) = (&before.durable.snapshot, &after.durable.snapshot) else { return };
        let mut header = snapshot.header.clone();
        header.configuration = first.header.configuration;
        let pieces = snapshot.parts().cloned();
        after.durable.snapshot = Some(Arc::new(Snapshot::new(header, pieces)));
        saved(effects).for_each(|durable| *durable = after.durable.clone());
    },
    ..Tamper::NONE
};
