//! Mutants in which a snapshot rolls a server back or never reaches it.

use super::super::catching_up::*;
use super::super::snapshots::*;
use super::*;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "installs_any_snapshot",
            about: "installs a snapshot that is no newer than its applied state",
            alters: "snapshots_one_after_another",
            property: "snapshots stand for what is applied",
            steps: 15,
            last: ("deliver", Some(2)),
            system: snapshots_one_after_another(tampered(compacting(1), INSTALLS_ANY_SNAPSHOT)).into(),
        },
        Mutant {
            name: "nothing_saved_before_a_snapshot",
            about: "acknowledges entries without persisting them, and the leader compacts them once committed",
            alters: "snapshots_one_after_another",
            property: "committed entries are on a majority",
            steps: 7,
            last: ("deliver", Some(0)),
            system: snapshots_one_after_another(tampered(compacting(1), ENTRIES_NOT_SAVED)).into(),
        },
        Mutant {
            name: "sends_no_snapshot",
            about: "sends no snapshot to a follower that needs compacted entries",
            alters: "catching_up",
            property: "what a leader has is applied everywhere",
            steps: 6,
            last: ("timeout", Some(1)),
            system: catching_up(tampered(with_a_learner(), SENDS_NO_SNAPSHOT)).into(),
        },
        Mutant {
            name: "holds_on_to_its_snapshot",
            about: "resends the old snapshot to a follower that has installed it and needs a newer one",
            alters: "a_snapshot_is_overtaken",
            property: "what a leader has is applied everywhere",
            steps: 14,
            last: ("timeout", Some(0)),
            system: a_snapshot_is_overtaken(tampered(compacting_each_entry(), HOLDS_ON_TO_ITS_SNAPSHOT)).into(),
        },
        Mutant {
            name: "proposes_once",
            about: "forwards a proposal to the leader only once over a lossy link, as in a literal reading of the \
                    slides",
            alters: "asked_again",
            property: "what is asked is answered",
            steps: 13,
            last: ("deliver", Some(1)),
            system: asked_again(tampered(with_a_learner(), PROPOSES_ONCE)).into(),
        },
    ]
}

const INSTALLS_ANY_SNAPSHOT: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::InstallSnapshot(part) = &message.body
            && message.term >= state.term()
        {
            state.commit = state.commit.min(part.header.last.index - 1);
        }
    },
    ..Tamper::NONE
};

const SENDS_NO_SNAPSHOT: Tamper = Tamper {
    ends: |_, _, _, effects| {
        effects.retain(|effect| {
            let Command::Send(_, Event::Wire(message)) = effect else { return true };
            !matches!(message.body, Body::InstallSnapshot(_))
        });
    },
    ..Tamper::NONE
};

const HOLDS_ON_TO_ITS_SNAPSHOT: Tamper = Tamper {
    ends: |_, before, after, _| {
        for (follower, transfer) in &before.transfers {
            after.transfers.entry(*follower).or_insert_with(|| transfer.clone());
        }
    },
    ..Tamper::NONE
};

const PROPOSES_ONCE: Tamper = Tamper {
    ends: |_, before, after, effects| {
        let is_new = after.proposals.len() > before.proposals.len();
        effects.retain(|effect| match effect {
            Command::Send(_, Event::Wire(message)) => is_new || !matches!(message.body, Body::Propose { .. }),
            Command::SetTimer(Timer::Propose, _) => false,
            _ => true,
        });
    },
    ..Tamper::NONE
};
