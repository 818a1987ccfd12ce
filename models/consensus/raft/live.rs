//! Liveness under synchrony: eventually there is a leader, every request gets a response, and the leader's entries are
//! applied everywhere.

use super::asked::{Asking, answered_eventually};
use super::*;
use std::ops::Range;
use std::time::Duration;
use synod::system::{Fair, Fairness, Processes, Timing, history, processes};
use synod_testkit::live::over_unfair_links;

/// The maximum message delay.
pub(super) const DELAY: Duration = Duration::from_millis(1);

systems! {
    /// a single server eventually leads and applies the commands that it receives (candidates: 0)
    one_server_liveness: verified(5, properties::applies(one_server(super::servers(1))));
    /// synchronous, two servers, no crashes; eventually there is a stable leader and every proposal is applied
    /// everywhere (candidates: any)
    two_servers_liveness: verified(232, two_eventually(first_leads(super::servers(2))));
    /// `two_servers_liveness` with three servers, one of which may crash (candidates: any)
    liveness: verified(553_668, eventually(servers())).slow();
    /// links may lose every retransmission; expected violation: a leader may never be elected (candidates: any)
    no_leader_if_pre_votes_lost: violated(10_893, "a leader is elected (liveness)", 8, pre_votes_lost());
    /// leaders may stop sending heartbeats; expected violation: some servers never apply a committed entry (candidates:
    /// any)
    stalls_without_heartbeats: violated(
        104_226, "a leader's entries are applied on all servers", 13, heartbeats_stop(),
    );
}

/// Returns three servers whose timeouts are long compared with the message delay.
pub(super) fn servers() -> Vec<Server> {
    super::servers(3).into_iter().map(|server| patient(server, 8..16)).collect()
}

/// The first of these servers times out before any other does.
pub(super) fn first_leads(servers: Vec<Server>) -> Vec<Server> {
    let timeout = |id| if id == 0 { 8..8 } else { 16..24 };
    (0..).zip(servers).map(|(id, server)| patient(server, timeout(id))).collect()
}

/// Gives the servers fixed, staggered election timeouts. All timers are aligned, so few states differ only in time.
pub(super) fn in_turn(servers: Vec<Server>) -> Vec<Server> {
    let in_turn = |(turn, server): (u32, Server)| patient(server, 8 * turn..8 * turn).heartbeat_interval(4 * DELAY);
    (1..).zip(servers).map(in_turn).collect()
}

/// Sets the election timeout, in message delays.
fn patient(server: Server, delays: Range<u32>) -> Server {
    server.election_timeout(delays.start * DELAY..delays.end * DELAY).heartbeat_interval(3 * DELAY)
}

/// A single server elects itself, and then applies the commands that it receives.
fn one_server(servers: Vec<Server>) -> System<Server, Answers> {
    let system = proposing(answered(servers), 0, [1]).explore_while("one term").processes(first_terms(1));
    // A single leader responds in the step of the request. So the premise is that a request was made, not that one is
    // pending, which might never hold.
    eventually_a_leader(properties::safe(system)).leads_to(
        "every request gets a response",
        processes(|p: Processes<'_, Server>| p.iter().any(|(_, server)| server.asked > 0)),
        history(|history: &Answers| history.asked().is_answered()),
    )
}

/// Two servers, without crashes.
fn two_eventually(servers: Vec<Server>) -> System<Server, Answers> {
    all_is_well(two_asked(servers))
}

/// One of three servers may crash.
fn eventually(servers: Vec<Server>) -> System<Server, Answers> {
    all_is_well(two_asked(servers).crash_stop(1))
}

fn all_is_well(system: System<Server, Answers>) -> System<Server, Answers> {
    everyone_applies(one_leads(answered_eventually(eventually_a_leader(system))))
        .sometimes("all servers have applied both commands")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.len() == 2))
}

/// Synchronous. Two of three servers receive one command each.
fn two_asked(servers: Vec<Server>) -> System<Server, Answers> {
    in_step(proposing(proposing(answered(servers), 0, [1]), 1, [2]))
}

/// Makes the system synchronous, and adds the safety properties.
pub(super) fn in_step<H: Data>(system: System<Server, H>) -> System<Server, H> {
    properties::safe(system.timing(Timing::Synchronous { unit: DELAY }))
}

/// No server campaigns while pre-votes are lost.
fn pre_votes_lost() -> System<Server, Answers> {
    let system = over_unfair_links(answered(super::servers(2))).explore_while("two terms").processes(first_terms(1));
    eventually_a_leader(properties::safe(system))
}

/// Followers learn the commit index only if the leader sends heartbeats.
fn heartbeats_stop() -> System<Server, Answers> {
    everyone_applies(two_asked(servers())).fairness(Fair::Timers, Fairness::None)
}

fn first_terms(terms: u64) -> impl Fn(Processes<'_, Server>) -> bool {
    move |p| p.states().all(|(_, state)| state.term() <= terms)
}

fn eventually_a_leader(system: System<Server, Answers>) -> System<Server, Answers> {
    system.eventually("a leader is elected (liveness)").processes(|p| p.states().any(|(_, state)| state.is_leader()))
}

fn one_leads(system: System<Server, Answers>) -> System<Server, Answers> {
    system.eventually_always("all servers follow one stable leader").processes(|p| {
        let leaders: Vec<_> = p.states().filter(|(_, state)| state.is_leader()).map(|(id, _)| id).collect();
        leaders.len() == 1 && p.states().all(|(_, state)| state.leader == Some(leaders[0]))
    })
}

/// Asserts that once a leader has an entry, every live server eventually applies its whole log, with equal results.
pub(super) fn everyone_applies<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system.leads_to(
        "a leader's entries are applied on all servers",
        processes(|p: Processes<'_, Server>| {
            p.states().any(|(_, state)| state.is_leader() && state.durable.log.last().index > 0)
        }),
        processes(|p: Processes<'_, Server>| {
            let has_applied_all = |state: &Known| state.durable.log.last().index == state.commit;
            let mut machines = p.states().map(|(_, state)| &state.machine);
            let first = machines.next();
            machines.all(|other| Some(other) == first) && p.states().all(|(_, state)| has_applied_all(state))
        }),
    )
}
