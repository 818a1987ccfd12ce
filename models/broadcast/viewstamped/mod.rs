//! The systems of [`synod::broadcast::viewstamped`].

pub mod spec;
mod steps;

use crate::Payload;
use crate::line::Line;
use crate::primary_log::{self, HEARTBEAT, LIVENESS, SLOW_SENDER, SYNCHRONOUS, live, timeout, without_total_order};
use synod::broadcast::viewstamped::{Body, State, Timer, Viewstamped};
use synod::system::{Faults, Network, Parameter, System};
use synod_testkit::live::any_network;
use synod_testkit::view::{Field, Picture};
use synod_testkit::{Algorithm, soak};

/// Returns the registry entry for Viewstamped Replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("viewstamped")
        .family("broadcast")
        .summary("total order broadcast with its log in memory: a restarted replica recovers from the others")
        .cases(Systems::all())
        .conformance("Viewstamped.tla", spec::suite)
        .known_as("Viewstamped Replication (VR)", &["vr", "vsr", "viewstamped-replication"])
        .view(|p| {
            let role = p.get("status").name().replace("ViewChange", "changing view").to_lowercase();
            crate::pictures::primary_log(
                Picture::new(&role).rows(p, &["view=durable.view", "last normal view=last_normal"]),
                p,
                p.get("log"),
            )
        })
}

const REPLICAS: Parameter = Parameter::new("replicas", 3, 3..=7);

systems! {
    /// two replicas broadcast in the first view, with loss and duplication; no timer fires
    two_senders: resizable(541, [REPLICAS], |[n]| first_view(n, &[&[1], &[2]]));
    /// as `two_senders`, with one heartbeat; checks no creation and causal order instead of total order
    causal_order: verified(14_933, causal_order());
    /// the old and the new primary each broadcast around a view change, with loss and duplication
    view_change: resizable(12_868, [REPLICAS], |[n]| with_view_change(causal(n, &[&[1], &[2]])));
    /// two view changes without forwarded requests; the first primary is cut off until the last view, with a long log
    two_view_changes: verified(2_478, two_view_changes());
    /// an entry of view 0 is committed in view 2, and must then outrank an entry of view 1, as in Raft's figure 8
    three_view_changes: verified(1_800, three_view_changes());
    /// any replica restarts during a broadcast and a view change
    restart_during_view_change: verified(11_700, two_views(3, &[&[1]]).crash_recovery(1));
    /// a backup broadcasts, and restarts twice, so that responses to its first recovery arrive late
    two_restarts: verified(
        1_090, first_view(3, &[&[], &[1]]).crash_recovery(Faults::at_most(2).among([1])),
    );
    /// both backups restart during a view change of which the first primary hears nothing
    forgotten_view_change: verified(11_780, forgotten_view_change());
    /// liveness: a backup broadcasts, and the primary may crash; messages are timely
    crash_liveness: verified(4_000, timely(3, &[&[], &[1]]).crash_stop(Faults::at_most(1).among([0])));
    /// one backup cannot reach the primary, and asks the other for a view change; messages are timely
    partial_partition: verified(1_868, partial_partition());
    /// liveness: a single replica broadcasts twice
    one_replica: verified(6, timely(1, &[&[1, 2]]));
    /// a recovering backup gets no response for ten rounds, in which an old request makes the other backup look lost
    long_outage: verified(1_426, long_outage());
    /// one of two replicas restarts: expects that no majority is left to recover from
    recovery_needs_a_majority: violated(5_147, LIVENESS, 9, no_majority());
    /// five replicas broadcast four messages each, with loss and duplication; two of them restart repeatedly
    soak: soak(live(soaked(5, &[1, 2, 3, 4])).crash_recovery(Faults::at_most(u8::MAX).among([0, 1])));
    /// three replicas broadcast ten messages each; the first primary restarts repeatedly, and may crash
    soak_three_replicas: soak(soaked_three());
}

type Actor = Viewstamped<Payload>;
type Model = System<Actor, Line>;

fn first_view(n: usize, scripts: &[&[Payload]]) -> Model {
    safe(n, scripts).filter_timers("no timer fires", |_, _| false)
}

fn two_views(n: usize, scripts: &[&[Payload]]) -> Model {
    with_view_change(safe(n, scripts))
}

fn with_view_change(system: Model) -> Model {
    system.filter_timers("only the view timer of p1 fires", |id, timer| (id, *timer) == (1, Timer::View))
}

fn group(n: usize) -> Vec<Actor> {
    let replica = |id| {
        Viewstamped::new(n).timeouts(HEARTBEAT, timeout(id)).max_message_bytes(if id == SLOW_SENDER {
            60
        } else {
            1 << 20
        })
    };
    (0..n).map(replica).collect()
}

fn guarantees(n: usize, scripts: &[&[Payload]]) -> Model {
    observed(Line::new(n), scripts)
}

fn observed(first: Line, scripts: &[&[Payload]]) -> Model {
    primary_log::system(group(first.places.len()), first, scripts, |process| {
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

fn safe(n: usize, scripts: &[&[Payload]]) -> Model {
    guarantees(n, scripts).network(any_network()).firings(1)
}

/// Like [`safe`], and also checks no creation and causal order.
fn causal(n: usize, scripts: &[&[Payload]]) -> Model {
    observed(Line::with_causality(n), scripts).network(any_network()).firings(1)
}

fn timely(n: usize, scripts: &[&[Payload]]) -> Model {
    live(guarantees(n, scripts)).network(Network::fifo()).timing(SYNCHRONOUS)
}

/// Without the heartbeat, no backup would learn that a reply is committed.
fn causal_order() -> Model {
    without_total_order(causal(3, &[&[1], &[2]]))
        .filter_timers("only the heartbeat timer of p0 fires", |id, timer| (id, *timer) == (0, Timer::Heartbeat))
}

fn two_view_changes() -> Model {
    safe(3, &[&[1, 2], &[3], &[4]])
        .filter_timers("only the view timers of p1 and p2 fire", |id, timer| id > 0 && *timer == Timer::View)
        .filter_messages("no Request arrives", |_, _, message| !matches!(message.body, Body::Request(_)))
        .filter_messages("p0 is isolated before view 2, and then p1", |from, to, message| {
            ![from, to].contains(&usize::from(message.view >= 2))
        })
        .sometimes("the first primary replaces its log")
        .processes(|all| all.get(0.into()).state().is_some_and(|state| state.log.term_at(1) == Some(1)))
}

fn three_view_changes() -> Model {
    safe(3, &[&[1], &[2]])
        .filter_timers("only view timers fire", |_, timer| *timer == Timer::View)
        .filter_messages("no Request or Prepare arrives", |_, _, message| {
            !matches!(message.body, Body::Request(_) | Body::Prepare { .. })
        })
        .filter_messages("one replica is isolated in each view", |from, to, message| {
            ![from, to].contains(&((message.view as usize + 2) % 3))
        })
        .sometimes("the older entry reaches the author of the newer one")
        .processes(|all| {
            all.get(1.into()).state().is_some_and(|it| it.last_normal == 3 && it.log.term_at(1) == Some(0))
        })
}

fn forgotten_view_change() -> Model {
    two_views(3, &[&[1]])
        .filter_messages("only messages of view 0 reach p0", |_, to, message| to > 0 || message.view == 0)
        .crash_recovery(Faults::at_most(2).at_once(1).among([1, 2]))
}

fn partial_partition() -> Model {
    guarantees(3, &[&[1]])
        .network(Network::fifo())
        .timing(SYNCHRONOUS)
        .filter_messages("p0 and p2 are not connected", |from, to, _| from == 1 || to == 1)
        .always("a connected majority keeps its view")
        .processes(|all| all.states().take(2).all(|(_, state)| state.durable.view == 0))
        .sometimes("the other backup leaves the view")
        .processes(|all| all.states().any(|(_, state)| state.durable.view == 1))
}

/// Replica 2 reports an outage after ten rounds. Delayed responses can still end its recovery.
fn long_outage() -> Model {
    const FAILED_ROUNDS: usize = 10;

    let rounds = |state: &State<Payload>| {
        Field::read(
            state,
            |state| if state.get("outage").is_empty() { None } else { state.get("outage.rounds").number() },
        )
    };
    guarantees(3, &[])
        .without_property("a message is delivered")
        .network(any_network())
        .crash_recovery(Faults::at_most(2).at_once(1).among([1, 2]))
        .filter_timers("only the view timer of p2 fires", |id, timer| (id, *timer) == (2, Timer::View))
        .explore_while("no view change")
        .processes(|all| all.states().all(|(_, state)| state.durable.view == 0))
        .always("an outage counts at most ten rounds, and ends with the recovery")
        .each_process(move |_, process| {
            let outage = process.state().and_then(|state| Some((state, rounds(state)?)));
            outage.is_none_or(|(state, rounds)| state.is_recovering() && rounds <= FAILED_ROUNDS)
        })
        .sometimes("an outage is reported")
        .processes(move |all| all.get(2.into()).state().and_then(rounds) == Some(FAILED_ROUNDS))
}

fn no_majority() -> Model {
    live(guarantees(2, &[&[1]]))
        .filter_timers("no view timer fires", |_, timer| *timer != Timer::View)
        .network(Network::unordered().fair_loss().copies(1))
        .crash_recovery(Faults::at_most(1).among([1]))
        .fair_recovery()
}

fn soaked(n: usize, script: &[Payload]) -> Model {
    soak::restarting(observed(Line::with_causality(n), &vec![script; n]))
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
