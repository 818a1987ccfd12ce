//! The systems of [`synod::broadcast::viewstamped`].

pub mod spec;
mod steps;

use crate::Payload;
use crate::line::Line;
use crate::primary_log::{self, HEARTBEAT, LIVENESS, SLOW_SENDER, SYNCHRONOUS, live, timeout};
use synod::broadcast::viewstamped::{Body, Timer, Viewstamped};
use synod::system::{Faults, Network, Parameter, System};
use synod_models_common::restricted::{Links, Restricted, Timers};
use synod_testkit::live::any_network;
use synod_testkit::{Algorithm, soak};

/// Returns the registry entry for Viewstamped Replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("viewstamped")
        .family("broadcast")
        .summary("total order broadcast with its log in memory: a restarted replica recovers from the others")
        .cases(Systems::all())
        .conformance("Viewstamped.tla", spec::suite)
        .known_as("Viewstamped Replication (VR)", &["vr", "vsr", "viewstamped-replication"])
}

const REPLICAS: Parameter = Parameter::new("replicas", 3, 3..=7);

systems! {
    /// two replicas broadcast in the first view, with loss and duplication; no timer fires
    two_senders: resizable(541, [REPLICAS], |[n]| safe(group(n, NONE, ALL), &[&[1], &[2]]));
    /// the old and the new primary each broadcast around a view change, with loss and duplication
    view_change: resizable(62_637, [REPLICAS], |[n]| safe(group(n, SECOND, ALL), &[&[1], &[2]]));
    /// two view changes without forwarded requests; the first primary is cut off until the last view, with a long log
    two_view_changes: verified(2_712, two_view_changes());
    /// an entry of view 0 is committed in view 2, and must then outrank an entry of view 1, as in Raft's figure 8
    three_view_changes: verified(2_046, three_view_changes());
    /// any replica restarts during a broadcast and a view change
    restart_during_view_change: verified(36_269, safe(group(3, SECOND, ALL), &[&[1]]).crash_recovery(1));
    /// a backup broadcasts, and restarts twice, so that responses to its first recovery arrive late
    two_restarts: verified(
        3_373, safe(group(3, NONE, ALL), &[&[], &[1]]).crash_recovery(Faults::at_most(2).among([1])),
    );
    /// both backups restart during a view change of which the first primary hears nothing
    forgotten_view_change: verified(39_459, forgotten_view_change());
    /// liveness: a backup broadcasts, and the primary may crash; messages are timely
    crash_liveness: verified(1_372, timely(3, &[&[], &[1]]).crash_stop(Faults::at_most(1).among([0])));
    /// liveness: a single replica broadcasts twice
    one_replica: verified(3, timely(1, &[&[1, 2]]));
    /// one of two replicas restarts: expects that no majority is left to recover from
    recovery_needs_a_majority: violated(2_916, LIVENESS, 8, no_majority());
    /// five replicas broadcast four messages each, with loss and duplication; two of them restart repeatedly
    soak: soak(live(soaked(5, &[1, 2, 3, 4])).crash_recovery(Faults::at_most(u8::MAX).among([0, 1])));
    /// three replicas broadcast ten messages each; the first primary restarts repeatedly, and may crash
    soak_three_replicas: soak(soaked_three());
}

type Actor = Viewstamped<Payload>;
type Model = System<Restricted<Actor>, Line>;

const NONE: Timers<Actor> = |_, _| false;
/// Only the primary of view 1 times out.
const SECOND: Timers<Actor> = |id, timer| (id, *timer) == (1, Timer::View);
const ALL: Links<Actor> = |_, _, _| true;

fn group(n: usize, timers: Timers<Actor>, links: Links<Actor>) -> Vec<Restricted<Actor>> {
    let replica = |id| {
        Viewstamped::new(n).timeouts(HEARTBEAT, timeout(id)).max_message_bytes(if id == SLOW_SENDER {
            60
        } else {
            1 << 20
        })
    };
    (0..n).map(|id| Restricted::new(replica(id), timers, links)).collect()
}

fn guarantees(actors: Vec<Restricted<Actor>>, scripts: &[&[Payload]]) -> Model {
    primary_log::system(actors, scripts, |process| {
        process.state().filter(|state| !state.is_recovering()).map(|state| (state.last_normal, &state.log))
    })
    .durable(|state, saved| saved == Some(&state.durable))
    .always("the logs of one view are prefixes of each other")
    .processes(|all| {
        let logs = || all.states().filter(|(_, it)| !it.is_recovering()).map(|(_, it)| (it.last_normal, &it.log));
        logs().all(|(view, log)| {
            let mut longer = logs().filter(|(other, it)| *other == view && it.last().index >= log.last().index);
            longer.all(|(_, other)| log.agrees_up_to(other) == log.last().index)
        })
    })
}

fn safe(actors: Vec<Restricted<Actor>>, scripts: &[&[Payload]]) -> Model {
    guarantees(actors, scripts).network(any_network()).firings(1)
}

fn timely(n: usize, scripts: &[&[Payload]]) -> Model {
    live(guarantees(group(n, |_, _| true, ALL), scripts)).network(Network::fifo()).timing(SYNCHRONOUS)
}

fn two_view_changes() -> Model {
    let links: Links<Actor> = |from, to, message| {
        let isolated = if message.view < 2 { 0 } else { 1 };
        from != isolated && to != isolated && !matches!(message.body, Body::Request(_))
    };
    safe(group(3, |id, timer| id > 0 && *timer == Timer::View, links), &[&[1, 2], &[3], &[4]])
        .sometimes("the first primary replaces its log")
        .processes(|all| all.get(0.into()).state().is_some_and(|state| state.log.term_at(1) == Some(1)))
}

fn three_view_changes() -> Model {
    let links: Links<Actor> = |from, to, message| {
        let isolated = (message.view as usize + 2) % 3;
        from != isolated && to != isolated && !matches!(message.body, Body::Request(_) | Body::Prepare { .. })
    };
    safe(group(3, |_, timer| *timer == Timer::View, links), &[&[1], &[2]])
        .sometimes("the older entry reaches the author of the newer one")
        .processes(|all| {
            all.get(1.into()).state().is_some_and(|it| it.last_normal == 3 && it.log.term_at(1) == Some(0))
        })
}

fn forgotten_view_change() -> Model {
    safe(group(3, SECOND, |_, to, message| to > 0 || message.view == 0), &[&[1]])
        .crash_recovery(Faults::at_most(2).at_once(1).among([1, 2]))
}

fn no_majority() -> Model {
    let system = live(guarantees(group(2, |_, timer| *timer != Timer::View, ALL), &[&[1]]));
    system
        .network(Network::unordered().fair_loss().copies(1))
        .crash_recovery(Faults::at_most(1).among([1]))
        .fair_recovery()
}

fn soaked(n: usize, script: &[Payload]) -> Model {
    soak::restarting(guarantees(group(n, |_, _| true, ALL), &vec![script; n]))
        .assert_steps(move |step| steps::check(step, n))
        .sometimes("a replica recovers into a later view")
        .processes(|all| all.states().any(|(_, it)| it.durable.incarnation > 0 && it.last_normal > 0))
        .eventually_always("no request or transfer is left")
        .processes(|all| all.states().all(|(_, state)| soak::has_released(state, &["pending.waiting", "transfer"])))
}

fn soaked_three() -> Model {
    let first = |budget| Faults::at_most(budget).among([0]);
    live(soaked(3, &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10])).crash_recovery(first(u8::MAX)).crash_stop(first(1))
}
