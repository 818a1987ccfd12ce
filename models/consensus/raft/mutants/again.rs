//! Mutants that mistake the result of a request from before a crash for the response to a later one.

use super::super::again::*;
use super::super::catching_up::{beside_a_learner, with_a_learner};
use super::*;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "numbers_as_before",
            about: "does not increment its incarnation on restart, so new proposals reuse the IDs of earlier ones",
            alters: "commands_after_a_crash",
            property: "what is answered is applied, in order",
            steps: 10,
            last: ("deliver", Some(1)),
            system: commands_after_a_crash(tampered(beside_a_learner(), NUMBERS_AS_BEFORE)).into(),
        },
        Mutant {
            name: "answers_for_an_earlier_command",
            about: "mistakes a command that it proposed before a crash for the pending one",
            alters: "commands_after_a_crash",
            property: "what is answered is applied, in order",
            steps: 10,
            last: ("deliver", Some(1)),
            system: commands_after_a_crash(tampered(beside_a_learner(), ANSWERS_FOR_AN_EARLIER_COMMAND)).into(),
        },
        Mutant {
            name: "knows_no_incarnations",
            about: "ignores proposals from a restarted server as duplicates of its proposals from before the crash",
            alters: "answered_after_a_crash",
            property: "what is asked is answered",
            steps: 35,
            last: ("deliver", Some(1)),
            system: answered_after_a_crash(tampered(live::first_leads(beside_a_learner()), KNOWS_NO_INCARNATIONS))
                .into(),
        },
        Mutant {
            name: "covered_by_an_earlier_command",
            about: "reports a pending command as applied when a snapshot covers a command from before a crash",
            alters: "commands_after_a_snapshot",
            property: "what is answered is applied, in order",
            steps: 10,
            last: ("deliver", Some(1)),
            system: commands_after_a_snapshot(tampered(with_a_learner(), COVERED_BY_AN_EARLIER_COMMAND)).into(),
        },
        Mutant {
            name: "reads_as_it_might_have",
            about: "serves a read with a read index that the leader granted before the reader crashed",
            alters: "reads_after_a_crash",
            property: "linearizable reads and writes",
            steps: 11,
            last: ("deliver", Some(1)),
            system: reads_after_a_crash(tampered(beside_a_learner(), READS_AS_IT_MIGHT_HAVE)).into(),
        },
    ]
}

const NUMBERS_AS_BEFORE: Tamper = Tamper {
    starts: |state, effects| {
        state.durable.incarnation = 1;
        saved(effects).for_each(|durable| durable.incarnation = 1);
    },
    ..Tamper::NONE
};

const ANSWERS_FOR_AN_EARLIER_COMMAND: Tamper = Tamper {
    ends: |id, before, after, effects| {
        let log = after.durable.log.clone();
        for (index, entry) in (before.commit + 1..).zip(log.entries(before.commit + 1..=after.commit)) {
            if let Payload::Command(proposal) = &entry.payload
                && proposal.process == id
                && let Some(number) = after.proposals.applied(proposal.turn.serial)
            {
                let applied = Indication::Applied { number, index, output: after.machine.0.len() };
                effects.push(Command::Send(id, Event::Indication(applied)));
            }
        }
    },
    ..Tamper::NONE
};

const KNOWS_NO_INCARNATIONS: Tamper = Tamper {
    arrives: |_, _, message| {
        if let Body::Propose { first, .. } = &mut message.body {
            first.incarnation = 1;
        }
    },
    ..Tamper::NONE
};

const COVERED_BY_AN_EARLIER_COMMAND: Tamper = Tamper {
    ends: |id, before, after, effects| {
        let covered = after.applied.last(id).filter(|_| before.durable.snapshot != after.durable.snapshot);
        while let Some(waiting) = covered.and_then(|turn| after.proposals.take_up_to(turn.serial)) {
            let covered = Indication::Covered { number: waiting.number };
            effects.push(Command::Send(id, Event::Indication(covered)));
        }
    },
    ..Tamper::NONE
};

const READS_AS_IT_MIGHT_HAVE: Tamper = Tamper {
    arrives: |state, _, message| {
        if let Body::MayRead { turn, .. } = &mut message.body {
            turn.incarnation = state.durable.incarnation;
        }
    },
    ..Tamper::NONE
};
