//! Mutants that overwrite, commit, apply or acknowledge entries when they must not.

use super::*;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "entries_saved_in_part",
            about: "acknowledges two entries after persisting only the first",
            alters: "replication",
            property: "committed entries are on a majority",
            steps: 9,
            last: ("deliver", Some(0)),
            system: replication(three(ENTRIES_SAVED_IN_PART)).into(),
        },
        Mutant {
            name: "replaces_its_own_entry",
            about: "overwrites its last entry with a new one if the last entry is not yet committed",
            alters: "replication",
            property: "leader append-only",
            steps: 6,
            last: ("request", Some(0)),
            system: replication(three(REPLACES_ITS_OWN_ENTRY)).into(),
        },
        Mutant {
            name: "commits_the_middle",
            about: "commits the middle match index without sorting the match indexes first",
            alters: "first_term",
            property: "committed entries are on a majority",
            steps: 5,
            last: ("deliver", Some(1)),
            system: first_term(three(COMMITS_THE_MIDDLE)).into(),
        },
        Mutant {
            name: "applies_what_arrives",
            about: "applies entries as soon as they are appended, before they are committed",
            alters: "replication",
            property: "state machine safety",
            steps: 6,
            last: ("request", Some(0)),
            system: replication(three(APPLIES_WHAT_ARRIVES)).into(),
        },
        Mutant {
            name: "takes_proposals_again",
            about: "appends a retransmitted proposal each time it arrives",
            alters: "forwarding",
            property: "no command is applied twice",
            steps: 12,
            last: ("deliver", Some(0)),
            system: forwarding(three(TAKES_PROPOSALS_AGAIN)).into(),
        },
        Mutant {
            name: "answers_before_it_commits",
            about: "reports a command as applied as soon as it is appended",
            alters: "succession",
            property: "what is answered is applied, in order",
            steps: 14,
            last: ("deliver", Some(1)),
            system: succession(three(ANSWERS_BEFORE_IT_COMMITS)).into(),
        },
        Mutant {
            name: "answers_twice",
            about: "sends every indication to its application twice",
            alters: "replication",
            property: "each request is answered once",
            steps: 1,
            last: ("request", Some(0)),
            system: replication(three(ANSWERS_TWICE)).into(),
        },
        Mutant {
            name: "answers_for_the_last_entry",
            about: "reports the last log index as the index of every applied command",
            alters: "together",
            property: "one command at an index",
            steps: 12,
            last: ("deliver", Some(1)),
            system: together(three(ANSWERS_FOR_THE_LAST_ENTRY)).into(),
        },
    ]
}

const ENTRIES_SAVED_IN_PART: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let last = after.durable.log.last().index;
        if !after.is_leader() && last > before.durable.log.last().index + 1 {
            saved(effects).for_each(|durable| durable.log.truncate(last - 1));
        }
    },
    ..Tamper::NONE
};

const REPLACES_ITS_OWN_ENTRY: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let (old, new) = (before.durable.log.last().index, after.durable.log.last().index);
        if !before.is_leader() || new <= old || after.commit >= old {
            return;
        }
        let entry = after.durable.log.get(new).expect("it was appended").clone();
        after.durable.log.truncate(old - 1);
        after.durable.log.append([entry].into());
        saved(effects).for_each(|durable| *durable = after.durable.clone());
    },
    ..Tamper::NONE
};

const COMMITS_THE_MIDDLE: Tamper = Tamper {
    ends: |id, _, after, _| {
        if let Role::Leader { followers, .. } = &after.role {
            let end = after.durable.log.last().index;
            let all: BTreeMap<Id, u64> =
                followers.iter().map(|(id, progress)| (*id, progress.matched)).chain([(id, end)]).collect();
            let middle = all.values().nth(all.len() / 2).copied();
            commit(after, middle.unwrap_or(0));
        }
    },
    ..Tamper::NONE
};

const APPLIES_WHAT_ARRIVES: Tamper = Tamper {
    ends: |_, _, after, _| {
        let commands = after.durable.log.iter().filter_map(|entry| match &entry.payload {
            Payload::Command(proposal) => proposal.operation.command().copied(),
            _ => None,
        });
        after.machine = Journal(commands.collect());
    },
    ..Tamper::NONE
};

pub(super) const TAKES_PROPOSALS_AGAIN: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::Propose { .. } = message.body
            && let Role::Leader { sessions, .. } = &mut state.role
        {
            *sessions = Default::default();
        }
    },
    ..Tamper::NONE
};

pub(super) const ANSWERS_BEFORE_IT_COMMITS: Tamper = Tamper {
    ends: |id, _, after, effects| {
        if !after.is_leader() {
            return;
        }
        while let Some(waiting) = after.proposals.take_up_to(u64::MAX) {
            let (index, output) = (after.durable.log.last().index, after.machine.0.len() + 1);
            let applied = Indication::Applied { number: waiting.number, index, output };
            effects.push(Command::Send(id, Event::Indication(applied)));
        }
    },
    ..Tamper::NONE
};

const ANSWERS_TWICE: Tamper = Tamper {
    ends: |_, _, _, effects| {
        let answer = |effect: &Effect| match effect {
            Command::Send(to, Event::Indication(answer)) => Some(Command::Send(*to, Event::Indication(answer.clone()))),
            _ => None,
        };
        let answers: Vec<_> = effects.iter().filter_map(answer).collect();
        effects.extend(answers);
    },
    ..Tamper::NONE
};

const ANSWERS_FOR_THE_LAST_ENTRY: Tamper = Tamper {
    ends: |_, _, after, effects| {
        for effect in effects {
            if let Command::Send(_, Event::Indication(Indication::Applied { index, .. })) = effect {
                *index = after.durable.log.last().index;
            }
        }
    },
    ..Tamper::NONE
};
