//! Mutants that allow two leaders, keep a leader for too long, or disrupt a working leader.

use super::*;
use synod::consensus::raft::Tally;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "lets_its_timer_run",
            about: "does not reset its election timer on a message from the current leader, as in a literal reading \
                    of the slides",
            alters: "two_eventually",
            property: "one leads for good, and all others follow",
            steps: 57,
            last: ("deliver", Some(1)),
            system: live::two_eventually(tampered(live::first_leads(servers(2)), LETS_ITS_TIMER_RUN)).into(),
        },
        Mutant {
            name: "never_looks_around",
            about: "remains leader after losing contact with a quorum (no CheckQuorum)",
            alters: "a_majority_stops",
            property: "who leads alone steps down",
            steps: 8,
            last: ("timeout", Some(0)),
            system: check_quorum::a_majority_stops(tampered(live::servers(), Tamper::NONE)).into(),
        },
        Mutant {
            name: "leads_when_it_is_told_to",
            about: "becomes leader on receiving TimeoutNow, in the same term and without an election",
            alters: "transfer",
            property: "election safety",
            steps: 9,
            last: ("deliver", Some(1)),
            system: transfer::transfer(three(LEADS_WHEN_IT_IS_TOLD_TO)).into(),
        },
    ]
}

const LETS_ITS_TIMER_RUN: Tamper = Tamper {
    ends: |_, before, after, effects| {
        if !after.is_leader() && after.leader.is_some() && before.term() == after.term() {
            effects.retain(|effect| !matches!(effect, Command::SetTimer(Timer::Election, _)));
        }
    },
    ..Tamper::NONE
};

const LEADS_WHEN_IT_IS_TOLD_TO: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::TimeoutNow = message.body
            && message.term == state.term()
        {
            let mut tally = Tally::default();
            state.configurations.current().voters().iter().for_each(|voter| tally.count(voter));
            state.role = Role::Candidate { tally };
            message.body = Body::VoteGranted;
        }
    },
    ..Tamper::NONE
};
