//! Log replication with [Multi-Paxos](synod::consensus::multi_paxos), using majority quorums.

use super::log::Consensus;
use super::{Engine, Replicated, Standing};
use synod::consensus::multi_paxos::{Role, State};
use synod::runtime::node::RoundRules;
use synod::service::key_value::keyspace::Keyspace;
use synod::service::key_value::{PaxosServer, paxos_server_with_history};

impl Consensus for PaxosServer {
    const ENGINE: Engine = Engine::Paxos;
    const CHANGES_MEMBERS: bool = false;

    fn actor(founders: usize, history: u64) -> PaxosServer {
        paxos_server_with_history(founders, history)
    }

    fn round_rules() -> RoundRules<PaxosServer> {
        RoundRules::multi_paxos()
    }

    fn standing_in(state: &State<Keyspace>) -> Standing {
        let (role, leads) = match &state.role {
            Role::Follower => ("follower", false),
            Role::Candidate(_) | Role::Recovering(_) => ("candidate", false),
            Role::Leader(leader) => ("leader", state.decided() >= leader.recovered),
        };
        Standing {
            role,
            term: Some(state.acceptor.promised()),
            leader: state.leader.map(usize::from),
            commit: Some(state.decided()),
            applied: Some(state.decided()),
            compacted: Some(state.acceptor.durable.log.base().index),
            lagging: state.transfers.keys().copied().map(usize::from).collect(),
            replicated: Some(Replicated {
                configuration: state.members,
                is_committed: true,
                leads,
                machine: state.machine.clone(),
                // No release waits for an announcement under this engine.
                announced: state.members.members(),
                matched: Vec::new(),
            }),
        }
    }
}
