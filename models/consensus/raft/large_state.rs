//! Compaction when the state machine is so large that its size, and not the configured interval, decides.

use super::catching_up::beside_a_learner;
use super::live::{in_step, in_turn};
use super::{Answers, Known, LARGE, LARGE_SIZE, Server, answered, servers};
use synod::consensus::raft::{Request, Role};
use synod::system::{Network, Processes, Script, System};

/// The configured interval between two snapshots.
const AFTER: u64 = 16;

systems! {
    /// synchronous; the size of the state machine spaces and staggers background snapshots (candidates: 0)
    large_state_background_snapshots: verified(506, background_snapshots());
    /// synchronous; the leader keeps a long log until a learner has nearly all of it (candidates: 0)
    large_state_catch_up: verified(8_165, catch_up());
}

fn system(servers: Vec<Server>) -> System<Server, Answers> {
    in_step(answered(in_turn(servers)).network(Network::fifo()))
        .explore_while("no command is proposed before the election")
        .processes(|all| all.get(0.into()).asked == 0 || leader(all).is_some())
}

fn leader(all: Processes<'_, Server>) -> Option<&Known> {
    all.get(0.into()).state().filter(|state| state.is_leader())
}

fn snapshot_index(state: &Known) -> u64 {
    state.durable.snapshot.as_ref().map_or(0, |snapshot| snapshot.header.last.index)
}

/// Two voters apply one command at a time.
fn background_snapshots() -> System<Server, Answers> {
    /// The first snapshot is due after a sixteenth of the interval.
    const FIRST: u64 = AFTER / 16;
    /// The second is due after a seventh of the size, and an eighth of that later on the second server.
    const SECOND: [u64; 2] = [FIRST + LARGE_SIZE / 7, FIRST + LARGE_SIZE / 7 + LARGE_SIZE / 7 / 8];
    /// It takes effect after a further twelfth of the size.
    const WRITING: u64 = LARGE_SIZE / 12;

    let servers = servers(2).into_iter().map(|server| server.snapshots(AFTER, 0).snapshots_ahead(1)).collect();
    // The term's no-op entry comes first.
    let commands = (1..(SECOND[1] + WRITING) as u8).map(|place| LARGE - (place - 1));
    let proposals = commands.map(|command| Request::Propose { number: command.into(), command });
    system(servers)
        .script(0, Script::in_turn(proposals, |_, _| true))
        .always("the size of the state machine determines when a snapshot takes effect")
        .processes(|all| {
            all.states().zip(SECOND).all(|((_, state), second)| {
                let expected = if state.commit >= second + WRITING { second } else { FIRST.min(state.commit) };
                snapshot_index(state) == expected
            })
        })
        .sometimes("both servers have their second snapshot")
        .processes(|all| all.states().map(|(_, state)| snapshot_index(state)).eq(SECOND))
}

/// Each of two batches makes a snapshot due. If the learner is fetching the first snapshot, the second has to wait, and
/// is taken with the last command if the learner then lacks at most a 64th of the log.
fn catch_up() -> System<Server, Answers> {
    const BATCH: u8 = (LARGE_SIZE / 2) as u8;
    /// The index of the last command, after the term's no-op entry and the batches.
    const LAST: u64 = 1 + 2 * BATCH as u64 + 1;

    let mut servers = beside_a_learner();
    servers[0] = servers[0].clone().snapshots(AFTER, 0).max_inflight_bytes(1);
    // The history requires that the number of each request is its command, and the numbers of a batch ascend.
    let batch = |first: u8| Request::ProposeAll { number: first.into(), commands: (first..first + BATCH).collect() };
    let requests = [batch(LARGE + 1 - BATCH), batch(2), Request::Propose { number: 1, command: 1 }];
    let has_resumed = |all: Processes<'_, Server>| leader(all).is_some_and(|state| snapshot_index(state) == LAST);
    system(servers)
        .script(0, Script::at_any_time(requests))
        .always("compaction resumes only when the learner has nearly the whole log")
        .processes(move |all| !has_resumed(all) || matched(all) >= Some(LAST - 1))
        .sometimes("the last command leaves compaction postponed")
        .processes(|all| leader(all).is_some_and(|state| state.uncompacted > BATCH.into() && state.commit == LAST))
        .sometimes("compaction resumes while the learner lacks an entry")
        .processes(move |all| has_resumed(all) && matched(all) == Some(LAST - 1))
}

/// Returns the last index that the learner has acknowledged.
fn matched(all: Processes<'_, Server>) -> Option<u64> {
    let Role::Leader { followers, .. } = &leader(all)?.role else { return None };
    followers.get(&1.into()).map(|progress| progress.matched)
}
