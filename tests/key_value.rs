//! Model-checks a transactional store on two servers. A client gets no response from one server and retries on the
//! other, while a second client competes for the same lock.

use std::collections::BTreeMap;
use synod::check::check;
use synod::consensus::raft::{Configuration, Indication, Raft, Request, Role};
use synod::quorum::ProcessSet;
use synod::service::key_value::Key;
use synod::service::key_value::keyspace::{
    Action, Branch, Change, Identity, Keyspace, Reply, Requirement, Transacted, Transaction,
};
use synod::system::{Limit, Network, Observation, Script, System};

/// The replies to the requests, by their numbers.
type Replies = BTreeMap<u64, Reply>;

/// Request numbers: Ann's request, her retry on the other server, and Bob's request.
const ANN: u64 = 1;
const ANN_AGAIN: u64 = 2;
const BOB: u64 = 3;

/// Returns a request that takes the lock if it is free.
fn lock(number: u64, client: &str) -> Request<Action> {
    let key = Key::from("lock");
    let transaction = Transaction {
        identity: Some(Identity { name: client.into(), checksum: 0, since: None }),
        conditions: vec![(key.clone(), Requirement::OneOf(vec![None]))],
        then: Branch { changes: vec![Change { key, value: Some(client.into()), lease: None }], gets: vec![] },
        otherwise: Branch::default(),
    };
    Request::Propose { number, command: Action::Transact(transaction) }
}

fn has_it(reply: Option<&Reply>) -> bool {
    matches!(reply, Some(Reply::Transacted(Transacted { unmet: None, .. })))
}

#[test]
fn a_request_that_is_sent_to_two_servers_is_executed_once() {
    let voters = Configuration::new(ProcessSet::all(2)).expect("there are voters");
    let servers = vec![Raft::new(voters, Keyspace::default()).max_message_entries(2).max_inflight_messages(1); 2];
    let system = System::new(servers)
        .observing(Replies::new(), |replies: &mut Replies, seen| {
            if let Observation::Indication { indication: Indication::Applied { number, output, .. }, .. } = seen {
                replies.insert(*number, output.clone());
            }
        })
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .explore_while("the first server stands in the first term, and nobody else")
        .processes(|p| {
            let stands = |id: usize, term| id == 0 && term == 0;
            p.states()
                .all(|(id, state)| !matches!(state.role, Role::PreCandidate { .. }) || stands(id.into(), state.term()))
        })
        .script(0, Script::at_any_time([lock(BOB, "Bob"), lock(ANN_AGAIN, "Ann")]))
        .script(1, Script::at_any_time([lock(ANN, "Ann")]))
        .always("the lock is taken once")
        .processes(|p| p.states().all(|(_, state)| state.machine.map().version() <= 1))
        .always("a retry gets the first reply")
        .history(|replies: &Replies| match (replies.get(&ANN), replies.get(&ANN_AGAIN)) {
            (Some(first), Some(second)) => first == second,
            _ => true,
        })
        .always("one client has the lock")
        .history(|replies: &Replies| {
            !has_it(replies.get(&BOB)) || ![ANN, ANN_AGAIN].iter().any(|ann| has_it(replies.get(ann)))
        })
        .sometimes("Ann has it, and knows it twice")
        .history(|replies: &Replies| [ANN, ANN_AGAIN].iter().all(|ann| has_it(replies.get(ann))))
        .sometimes("Bob has it, and Ann knows that twice")
        .history(|replies: &Replies| replies.len() == 3 && has_it(replies.get(&BOB)));
    check(&system).unique_states(2_838).verified();
}
