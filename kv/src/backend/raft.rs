//! Log replication with [Raft](synod::consensus::raft).

use super::log::Consensus;
use super::{Engine, Replicated, Standing, readers};
use synod::consensus::raft::{Flow, Role, StateOf};
use synod::runtime::node::RoundRules;
use synod::service::key_value::keyspace::Keyspace;
use synod::service::key_value::{KeyspaceServer, keyspace_server_with_history};
use synod::step::MayPrecedeSave;

impl Consensus for KeyspaceServer {
    const ENGINE: Engine = Engine::Raft;
    const CHANGES_MEMBERS: bool = true;

    fn actor(founders: usize, history: u64) -> KeyspaceServer {
        keyspace_server_with_history(founders, history)
    }

    fn early() -> Option<Box<MayPrecedeSave<KeyspaceServer>>> {
        Some(Box::new(KeyspaceServer::may_precede_save))
    }

    fn round_rules() -> RoundRules<KeyspaceServer> {
        RoundRules::raft()
    }

    fn standing_in(state: &StateOf<Keyspace>) -> Standing {
        let role = match state.role {
            Role::Follower => "follower",
            Role::PreCandidate { .. } | Role::Candidate { .. } => "candidate",
            Role::Leader { .. } => "leader",
        };
        Standing {
            role,
            term: Some(state.term()),
            leader: state.leader.map(usize::from),
            // What is committed is applied in the same step.
            commit: Some(state.commit),
            applied: Some(state.commit),
            compacted: Some(state.durable.log.base().index),
            lagging: lagging(&state.role),
            replicated: Some(Replicated {
                configuration: state.configurations.current(),
                is_committed: state.configurations.index() <= state.commit,
                leads: state.is_leader() && state.durable.log.term_at(state.commit) == Some(state.term()),
                machine: state.machine.clone(),
                announced: readers::announced(&state.clients),
                matched: match &state.role {
                    Role::Leader { followers, .. } => followers.iter().map(|(id, it)| (*id, it.matched)).collect(),
                    _ => Vec::new(),
                },
            }),
        }
    }
}

/// Returns the followers to which a leader is sending a snapshot.
fn lagging(role: &Role) -> Vec<usize> {
    let Role::Leader { followers, .. } = role else { return Vec::new() };
    let lagging = followers.iter().filter(|(_, progress)| matches!(progress.flow, Flow::Snapshot { .. }));
    lagging.map(|(id, _)| usize::from(*id)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::consensus::raft::{Body, Message, Timer};
    use synod::stateright::actor::Id;
    use synod::step::{Input, react, start};

    /// Until then it may have applied less than other nodes, and mistake an old membership change for the latest.
    #[test]
    fn leads_is_set_once_an_entry_of_the_current_term_is_committed() {
        let (server, id) = (KeyspaceServer::actor(2, 0), Id::from(0));
        let (mut state, _) = start(&server, id, 2, &None).expect("no misuse");
        let said = |term, body| Input::Wire { from: Id::from(1), message: Message { term, body } };
        let steps = [
            Input::Timeout(Timer::Election),
            said(0, Body::PreVoteGranted),
            said(1, Body::VoteGranted),
            said(1, Body::Appended { matched: 1 }),
        ];
        let leads = steps.map(|step| {
            let (next, _) = react(&server, id, 2, &state, step).expect("no misuse");
            state = next.expect("each step changes something");
            let standing = KeyspaceServer::standing_in(&state);
            (standing.role, standing.replicated.expect("there is a log").leads)
        });
        assert_eq!(leads, [("candidate", false), ("candidate", false), ("leader", false), ("leader", true)]);
    }
}
