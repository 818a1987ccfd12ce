//! Mutants that fail under synchrony: they disrupt a working leader or leave requests without a correct response.

use super::super::membership::{members, three_become_two};
use super::super::stable::*;
use super::super::transfer::{transfer, transfers_refused, two_and_a_learner};
use super::*;
use synod::consensus::raft::{Refusal, Rounds};

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "would_vote_against_a_leader",
            about: "grants a pre-vote while it is still in contact with a leader",
            alters: "one_is_cut_off",
            property: "nobody deposes a leader whom a majority hears",
            steps: 34,
            last: ("deliver", Some(2)),
            system: one_is_cut_off(tampered(live::in_turn(servers(3)), WOULD_VOTE_AGAINST_A_LEADER)).into(),
        },
        Mutant {
            name: "leads_without_its_reads",
            about: "becomes leader and does not restart the reads that it had forwarded to the previous leader",
            alters: "asked_before_an_election",
            property: "what is asked is answered",
            steps: 24,
            last: ("deliver", Some(2)),
            system: asked_before_an_election(tampered(live::in_turn(servers(3)), LEADS_WITHOUT_ITS_READS)).into(),
        },
        Mutant {
            name: "asks_to_read_once",
            about: "requests a read index from the leader only once over a lossy link",
            alters: "one_message_is_lost",
            property: "what is asked is answered",
            steps: 17,
            last: ("deliver", Some(1)),
            system: one_message_is_lost(tampered(live::in_turn(servers(2)), ASKS_TO_READ_ONCE)).into(),
        },
        Mutant {
            name: "never_gives_a_transfer_up",
            about: "never times out a leadership transfer, although the target may have crashed",
            alters: "handed_over_or_not",
            property: "what is asked is answered",
            steps: 15,
            last: ("deliver", Some(2)),
            system: handed_over_or_not(tampered(live::in_turn(servers(3)), NEVER_GIVES_A_TRANSFER_UP)).into(),
        },
        Mutant {
            name: "never_hands_over_in_vain",
            about: "reports a leadership transfer as successful when it times out",
            alters: "handed_over_or_not",
            property: "who is said to lead has stood for election",
            steps: 13,
            last: ("timeout", Some(0)),
            system: handed_over_or_not(tampered(live::in_turn(servers(3)), NEVER_HANDS_OVER_IN_VAIN)).into(),
        },
        Mutant {
            name: "refuses_in_silence",
            about: "does not respond to a leadership transfer request while another transfer is in progress",
            alters: "transfers_refused",
            property: "what is not answered waits",
            steps: 9,
            last: ("request", Some(0)),
            system: transfers_refused(tampered(two_and_a_learner(), REFUSES_IN_SILENCE)).into(),
        },
        Mutant {
            name: "hands_over_by_word",
            about: "reports a leadership transfer as complete as soon as it is requested",
            alters: "transfer",
            property: "who is said to lead was elected",
            steps: 6,
            last: ("request", Some(0)),
            system: transfer(three(HANDS_OVER_BY_WORD)).into(),
        },
        Mutant {
            name: "changes_in_silence",
            about: "does not report that a membership change is complete",
            alters: "three_become_two",
            property: "what is not answered waits",
            steps: 15,
            last: ("deliver", Some(0)),
            system: three_become_two(tampered(members(3, &[0, 1, 2]), CHANGES_IN_SILENCE)).into(),
        },
    ]
}

const WOULD_VOTE_AGAINST_A_LEADER: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::PreVote { .. } = message.body
            && !state.is_leader()
        {
            state.leader = None;
        }
    },
    ..Tamper::NONE
};

const LEADS_WITHOUT_ITS_READS: Tamper = Tamper {
    ends: |_, before, after, _| {
        if let Role::Leader { rounds, .. } = &mut after.role
            && !before.is_leader()
        {
            *rounds = Rounds::default();
        }
    },
    ..Tamper::NONE
};

const ASKS_TO_READ_ONCE: Tamper = Tamper {
    ends: |_, _, _, effects| effects.retain(|effect| !matches!(effect, Command::SetTimer(Timer::Read, _))),
    ..Tamper::NONE
};

const NEVER_GIVES_A_TRANSFER_UP: Tamper = Tamper {
    ends: |_, before, after, effects| {
        if before.is_leader() && after.is_leader() {
            effects.retain(|effect| !matches!(effect, Command::SetTimer(Timer::Election, _)));
        }
    },
    ..Tamper::NONE
};

const NEVER_HANDS_OVER_IN_VAIN: Tamper = Tamper {
    ends: |_, _, _, effects| {
        for effect in effects {
            if let Command::Send(_, Event::Indication(told)) = effect
                && let Indication::Refused { number, reason: Refusal::InVain } = *told
            {
                *told = Indication::Transferred { number };
            }
        }
    },
    ..Tamper::NONE
};

const REFUSES_IN_SILENCE: Tamper = Tamper {
    ends: |_, _, _, effects| {
        effects.retain(|effect| {
            let Command::Send(_, Event::Indication(told)) = effect else { return true };
            !matches!(told, Indication::Refused { reason: Refusal::Changing, .. })
        });
    },
    ..Tamper::NONE
};

const HANDS_OVER_BY_WORD: Tamper = Tamper {
    ends: |id, _, after, effects| {
        if let Some(handover) = after.handover.take() {
            let transferred = Indication::Transferred { number: handover.number };
            effects.push(Command::Send(id, Event::Indication(transferred)));
        }
    },
    ..Tamper::NONE
};

const CHANGES_IN_SILENCE: Tamper = Tamper {
    ends: |_, _, _, effects| {
        effects
            .retain(|effect| !matches!(effect, Command::Send(_, Event::Indication(Indication::Reconfigured { .. }))));
    },
    ..Tamper::NONE
};
