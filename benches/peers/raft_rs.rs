//! raft-rs, TiKV's Raft, with in-memory storage. It is driven as its documentation prescribes: the ready state is
//! persisted, and its messages are sent as soon as that is allowed.

use super::{Cluster, LEADER, SERVERS, command};
use raft::prelude::{Entry, Message};
use raft::storage::MemStorage;
use raft::{Config, GetEntriesContext, NO_LIMIT, RawNode, Storage};
use slog::{Discard, Logger, o};
use std::collections::VecDeque;
use std::ops::Range;

/// A three-server raft-rs cluster.
pub struct Servers {
    servers: Vec<RawNode<MemStorage>>,
    flying: VecDeque<Message>,
    /// How many commands the leader has committed.
    committed: u64,
}

impl Servers {
    /// Handles a server's `Ready` states until none remains.
    fn put_out(&mut self, server: usize) {
        let node = &mut self.servers[server];
        while node.has_ready() {
            let mut ready = node.ready();
            self.flying.extend(ready.take_messages());
            let mut committed = ready.take_committed_entries();
            let mut stored = node.mut_store().wl();
            stored.append(ready.entries()).expect("entries follow one another");
            if let Some(state) = ready.hs() {
                stored.set_hardstate(state.clone());
            }
            drop(stored);
            self.flying.extend(ready.take_persisted_messages());
            let mut rest = node.advance(ready);
            if let Some(commit) = rest.commit_index() {
                node.mut_store().wl().mut_hard_state().set_commit(commit);
            }
            self.flying.extend(rest.take_messages());
            committed.append(&mut rest.take_committed_entries());
            node.advance_apply();
            if server == LEADER {
                self.committed += committed.iter().filter(|entry| is_command(entry)).count() as u64;
            }
        }
    }

    fn deliver(&mut self) {
        while let Some(message) = self.flying.pop_front() {
            let server = message.to as usize - 1;
            self.servers[server].step(message).expect("servers keep to the protocol");
            self.put_out(server);
        }
    }
}

/// Returns `false` for the empty no-op entry with which a leader begins its term.
fn is_command(entry: &Entry) -> bool {
    !entry.data.is_empty()
}

impl Cluster for Servers {
    fn new() -> Self {
        let voters: Vec<u64> = (1..=SERVERS as u64).collect();
        let server = |id: &u64| {
            // Commands that are proposed together are sent in one message, as in the other implementations.
            let config = Config {
                id: *id,
                batch_append: true,
                max_size_per_msg: NO_LIMIT,
                max_inflight_msgs: 1 << 13,
                ..Config::default()
            };
            let storage = MemStorage::new_with_conf_state((voters.clone(), Vec::new()));
            RawNode::new(&config, storage, &Logger::root(Discard, o!())).expect("a configuration that is in order")
        };
        let mut cluster =
            Servers { servers: voters.iter().map(server).collect(), flying: VecDeque::new(), committed: 0 };
        cluster.servers[LEADER].campaign().expect("a voter may stand");
        cluster.put_out(LEADER);
        cluster.deliver();
        cluster
    }

    fn commit(&mut self, commands: Range<u64>) {
        let end = commands.end;
        for number in commands {
            let data = command(number).to_vec();
            self.servers[LEADER].propose(Vec::new(), data).expect("the leader takes commands");
        }
        self.put_out(LEADER);
        self.deliver();
        assert_eq!(self.committed, end, "the leader has not committed everything");
    }

    fn compare(&self, from: u64) {
        // The first entry is the leader's no-op.
        let first = from + 2;
        for server in 0..SERVERS {
            let stored = self.servers[server].store();
            let end = stored.last_index().expect("it is in memory") + 1;
            assert_eq!(end, self.committed + 2, "server {server} has another log");
            let log = stored.entries(first, end, None, GetEntriesContext::empty(false)).expect("it is in memory");
            assert!(
                (from..).zip(&log).all(|(number, entry)| entry.data[..] == command(number)),
                "server {server} has another log"
            );
        }
    }
}
