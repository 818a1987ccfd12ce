//! The systems of [`synod::broadcast::zab`].

pub mod spec;
mod steps;

use crate::Payload;
use crate::line::Line;
use crate::primary_log::{
    self, HEARTBEAT, LIVENESS, Private, SLOW_SENDER, SYNCHRONOUS, live, timeout, without_total_order,
};
use synod::broadcast::zab::{Body, State, Timer, Zab};
use synod::system::{Faults, Network, Parameter, Processes, System};
use synod_testkit::live::any_network;
use synod_testkit::view::Picture;
use synod_testkit::{Algorithm, soak};

/// Returns the registry entry for Zab.
pub fn algorithm() -> Algorithm {
    Algorithm::new("zab")
        .family("broadcast")
        .summary("total order broadcast with primary order: a new leader synchronizes a majority first")
        .cases(Systems::all())
        .conformance("Zab.tla", spec::suite)
        .known_as("ZooKeeper atomic broadcast (Zab)", &["zookeeper"])
        .view(|p| {
            let role = match p.get("role").name() {
                "Leading" if !p.get("leader").is_empty() => "leader",
                "Leading" | "Discovering" => "prospective leader",
                "Following" => "follower",
                _ => "looking",
            };
            let rows = ["promised epoch=durable.promised", "accepted epoch=durable.accepted"];
            crate::pictures::primary_log(Picture::new(role).rows(p, &rows), p, p.get("durable.history"))
        })
}

const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

systems! {
    /// the leader and a follower broadcast in one epoch, with loss and duplication
    two_senders: resizable(2_866, [PROCESSES], |[n]| first_epoch(safe(n, &[&[1], &[2]])));
    /// as `two_senders`, and one process restarts
    two_senders_with_restart: verified(34_308, first_epoch(safe(3, &[&[1], &[2]])).crash_recovery(1));
    /// as `two_senders`, checking no creation and causal order instead of total order
    causal_order: verified(3_771, without_total_order(first_epoch(causal(3, &[&[1], &[2]]))));
    /// two processes that cannot reach each other compete for the third, and each broadcasts
    two_leaders: verified(1_560, two_leaders());
    /// the first leader makes two proposals that reach no follower, and leads again after a second leader
    three_epochs: verified(98_580, three_epochs());
    /// a proposal of epoch 1 is committed in epoch 3, and must then outrank one of epoch 2, as in Raft's figure 8
    four_epochs: verified(94_677, four_epochs());
    /// two processes broadcast, either restarts, and either may lead
    recovers: verified(12_172, elections(causal(2, &[&[1], &[2]])).crash_recovery(1));
    /// liveness: a follower broadcasts, and the leader may crash; messages are timely
    crash_liveness: verified(8_247, timely(3, &[&[], &[1]]).crash_stop(Faults::at_most(1).among([0])));
    /// liveness: a single process broadcasts before and after it restarts
    one_process: verified(
        113, timely(1, &[&[1, 2]]).network(Network::fifo().fair_loss()).crash_recovery(1).fair_recovery(),
    );
    /// one of two processes crashes, leaving no majority: expects that delivery stops
    quorum_loss_blocks_delivery: violated(
        270, LIVENESS, 7, timely(2, &[&[1]]).crash_stop(Faults::at_most(1).among([1])),
    );
    /// five processes broadcast four messages each, with all faults
    soak: soak(soaked(5, &[1, 2, 3, 4]));
    /// three processes broadcast ten messages each, with all faults
    soak_three_processes: soak(soaked(3, &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]));
}

type Actor = Zab<Payload>;
type Model = System<Actor, Line>;

fn first_epoch(system: Model) -> Model {
    system.filter_timers("only the election timer of p0 fires", |id, timer| (id, *timer) == (0, Timer::Election))
}

fn elections(system: Model) -> Model {
    system.filter_timers("only election timers fire", |_, timer| *timer == Timer::Election)
}

fn rivals(system: Model) -> Model {
    elections(system).filter_messages("p0 and p1 reach only p2, which never leads", |from, to, message| {
        to == 2 || from == 2 && message.body != Body::Elect
    })
}

fn group(n: usize) -> Vec<Actor> {
    let process = |id| {
        Zab::new(n).timeouts(HEARTBEAT, timeout(id)).max_message_bytes(if id == SLOW_SENDER { 60 } else { 1 << 20 })
    };
    (0..n).map(process).collect()
}

fn guarantees(n: usize, scripts: &[&[Payload]]) -> Model {
    observed(Line::new(n), scripts)
}

fn observed(first: Line, scripts: &[&[Payload]]) -> Model {
    primary_log::system(group(first.places.len()), first, scripts, |process| {
        process.storage.as_ref().map(|saved| (saved.accepted, &saved.history))
    })
    .durable(|state, saved| saved == Some(&state.durable))
    // A leader only appends, so a history that contains one of its proposals has all earlier ones. Epochs never
    // decrease in a `Log`, which is global primary order.
    .always("primary order")
    .processes(|all| {
        let histories = Vec::from_iter(all.stored().map(|(_, saved)| &saved.history));
        histories.iter().all(|one| {
            histories.iter().all(|other| {
                (one.agrees_up_to(other) + 1..=one.last().index).all(|at| one.term_at(at) != other.term_at(at))
            })
        })
    })
    .always("primary integrity")
    .processes(has_primary_integrity)
}

/// Returns `true` if each leader that has proposed has delivered all proposals of earlier epochs that are in its
/// history or that any process has delivered. A later delivery of another one violates this in a later state.
fn has_primary_integrity(all: Processes<'_, Actor>) -> bool {
    all.states().filter(|(_, state)| has_current_proposal(state)).all(|(_, state)| {
        let history = &state.durable.history;
        let is_earlier = |epoch: Option<u64>| epoch.is_some_and(|epoch| epoch < state.durable.promised);
        // Epochs never decrease in a history, so the first proposal that the leader lacks is the earliest.
        let is_behind = |other: &State<Payload>| {
            let shared = history.agrees_up_to(&other.durable.history).min(state.delivered());
            other.delivered() > shared && is_earlier(other.durable.history.term_at(shared + 1))
        };
        let lacks_one = is_earlier(history.term_at(state.delivered() + 1)) || all.states().any(|(_, it)| is_behind(it));
        // The role comes last, because reading it is slow.
        !(lacks_one && is_leader(state))
    })
}

fn has_current_proposal(state: &State<Payload>) -> bool {
    let last = state.durable.history.last();
    last.index > 0 && last.term == state.durable.promised
}

fn is_leader(state: &State<Payload>) -> bool {
    Private::of(state, "role").role == "Leading"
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

fn two_leaders() -> Model {
    rivals(safe(3, &[&[1], &[2]])).sometimes("a leader proposes after an inherited proposal").processes(|all| {
        all.states().any(|(_, state)| {
            let is_inherited = state.durable.history.term_at(1) < Some(state.durable.promised);
            has_current_proposal(state) && is_inherited && is_leader(state)
        })
    })
}

fn three_epochs() -> Model {
    rivals(guarantees(3, &[&[1, 2], &[3]]))
        .filter_messages("no Propose of p0 arrives", |from, _, it| {
            from != 0 || !matches!(it.body, Body::Propose { .. })
        })
        .filter_messages("p1 leads only epoch 2, and no Elect after epoch 1 arrives", |from, _, it| match it.body {
            Body::NewEpoch => (from == 1) == (it.epoch == 2),
            Body::Elect => it.epoch <= 1,
            _ => true,
        })
        .network(Network::fifo())
        .firings(2)
        .sometimes("the first leader replaces its history")
        .processes(|all| all.get(0.into()).state().is_some_and(|state| state.durable.history.term_at(1) == Some(2)))
}

fn four_epochs() -> Model {
    rivals(guarantees(3, &[&[1], &[2]]))
        .filter_messages("no Propose or Commit arrives", |_, _, message| {
            !matches!(message.body, Body::Propose { .. } | Body::Commit(_))
        })
        .filter_messages("p0 and p1 lead in turn", |_, to, message| match message.body {
            // Duplicates of the first `Elect` serve the later elections.
            Body::Elect => message.epoch == 0,
            Body::CurrentEpoch => message.epoch < 4 && to as u64 == message.epoch % 2,
            _ => true,
        })
        .network(any_network())
        .firings(3)
        .sometimes("the older proposal reaches the author of the newer one")
        .processes(|all| all.stored().any(|(_, saved)| saved.accepted == 4 && saved.history.term_at(1) == Some(1)))
        .explore_while("there are four epochs, and both leaders broadcast first")
        .processes(|all| {
            let last = if all.iter().take(2).all(|(_, it)| it.asked > 0) { 4 } else { 0 };
            all.stored().all(|(_, saved)| saved.promised <= last)
        })
}

fn soaked(n: usize, script: &[Payload]) -> Model {
    soak::patching(soak::restarting(live(observed(Line::with_causality(n), &vec![script; n]))))
        .crash_stop(n as u8 / 2)
        .assert_steps(move |step| steps::check(step, n))
        .sometimes("a history has several epochs")
        .processes(|all| {
            all.stored().any(|(_, it)| it.history.term_at(1).is_some_and(|first| first < it.history.last().term))
        })
        .eventually_always("no request or transfer is left")
        .processes(|all| all.states().all(|(_, state)| soak::has_released(state, &["pending.waiting", "transfer"])))
}
