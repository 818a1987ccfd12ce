//! Mutants that use correct servers, but allow too many kinds of message to be sent before state is persisted.

use super::super::early::{a_change_is_sent_early, a_voter_learns_early, one_of_three, votes_wait};
use super::*;

pub(super) fn mutants() -> Vec<Mutant> {
    vec![
        Mutant {
            name: "votes_before_it_saves",
            about: "sends votes before persisting them",
            alters: "votes_wait",
            property: "one vote per term",
            steps: 8,
            last: ("deliver", Some(1)),
            system: votes_wait(servers(3), |_, message| matches!(message.body, Body::VoteGranted)).into(),
        },
        Mutant {
            name: "commits_before_it_saves",
            about: "announces a commit index before persisting the entries that it covers",
            alters: "a_change_is_sent_early",
            property: "committed entries are on a majority",
            steps: 6,
            last: ("deliver", Some(1)),
            system: a_change_is_sent_early(one_of_three(), |durable, message| {
                is_append(message) && durable.is_some_and(|durable| durable.ballot.term == message.term)
            })
            .into(),
        },
        Mutant {
            name: "leads_before_its_vote",
            about: "sends entries of a new term before persisting its vote for itself",
            alters: "a_voter_learns_early",
            property: "election safety",
            steps: 18,
            last: ("deliver", Some(1)),
            system: a_voter_learns_early(servers(2), |durable, message| {
                let Body::AppendEntries { commit, .. } = message.body else { return false };
                durable.is_some_and(|durable| commit <= durable.log.last().index)
            })
            .into(),
        },
    ]
}

fn is_append(message: &MessageOf<Journal>) -> bool {
    matches!(message.body, Body::AppendEntries { .. })
}
