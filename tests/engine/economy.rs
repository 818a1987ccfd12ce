//! The engine memoizes handlers, observers and properties.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use synod::check::check;
use synod::consensus::paxos::Paxos;
use synod::event::Data;
use synod::quorum::Majority;
use synod::system::{Messages, Observation, ObservationOf, System, messages};
use synod_tests::counted;
use synod_tests::sample::{self, Decided};

/// A shared call counter.
#[derive(Clone, Default)]
struct Count(Arc<AtomicU64>);

impl Count {
    fn one_more(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns a function that counts its calls, and returns `true`.
    fn counter(&self) -> impl Fn() -> bool + use<> {
        let count = self.clone();
        move || {
            count.one_more();
            true
        }
    }

    fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// An actor whose handlers are counted.
#[derive(Clone)]
struct Counted<A> {
    actor: A,
    calls: Count,
}

impl<A: Actor> Counted<A> {
    /// Counts the call and forwards the outputs of the inner actor's handler.
    fn forward<T>(&self, out: &mut Out<Self>, handle: impl FnOnce(&A, &mut Out<A>) -> T) -> T {
        self.calls.one_more();
        let mut inner = Out::new();
        let result = handle(&self.actor, &mut inner);
        out.append(&mut inner);
        result
    }
}

impl<A: Actor> Actor for Counted<A> {
    type Msg = A::Msg;
    type State = A::State;
    type Storage = A::Storage;
    type Timer = A::Timer;
    type Random = A::Random;

    fn on_start(&self, id: Id, storage: &Option<A::Storage>, out: &mut Out<Self>) -> A::State {
        self.forward(out, |actor, out| actor.on_start(id, storage, out))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<A::State>, from: Id, event: A::Msg, out: &mut Out<Self>) {
        self.forward(out, |actor, out| actor.on_msg(id, state, from, event, out));
    }
}

#[test]
fn on_paxos_a_handler_runs_less_than_once_in_twenty_generated_states() {
    for threads in [1, 2] {
        let calls = Count::default();
        let actor = Counted { actor: Paxos::<u8, _>::new(Majority::new(3)), calls: calls.clone() };
        let system = sample::ballots(vec![actor; 3], &[1, 1], &[2], 1)
            .always("agreement")
            .history(|decided: &Decided| decided.len() <= 1)
            .sometimes("decided")
            .history(|decided: &Decided| !decided.is_empty())
            .without_reduction();
        let report = check(&system).threads(threads).verified();
        assert!(report.handler_calls * 20 < report.generated, "{} calls: {report}", report.handler_calls);
        // `calls` also counts messages to self.
        assert!(calls.get() >= report.handler_calls);
        assert!(calls.get() * 20 < report.generated, "{} calls: {report}", calls.get());
    }
}

#[test]
fn a_property_is_evaluated_once_per_value_of_what_it_reads() {
    // A reduced search may start again.
    let system = || sample::ballots(sample::acceptors(), &[1], &[2], 1).without_reduction();
    for threads in [1, 3] {
        let counts = <[Count; 4]>::default();
        let [histories, process_lists, networks, states] = &counts;
        let [h, p, m, e] = counts.each_ref().map(Count::counter);
        let system = system().always("h").history(move |_| h()).always("p").processes(move |_| p());
        let system =
            system.always("m").that(messages(move |_: Messages<'_, _>| m())).always("e").everything(move |_| e());
        let report = check(&system).threads(threads).verified();
        // Nothing, 1 or 2 is decided. Each thread evaluates separately.
        assert_eq!(report.cells[2], 3);
        let (one, all) = (3, 3 * threads as u64);
        assert!((one..=all).contains(&histories.get()), "{}", histories.get());
        assert_eq!(states.get(), report.unique);
        if threads == 1 {
            // Each of the three parts has more than one value, but fewer than there are states.
            assert!(histories.get() < networks.get() && networks.get() < process_lists.get());
            assert!(process_lists.get() < report.unique);
        }
    }
}

#[test]
fn a_decided_property_is_not_evaluated_again() {
    // Once a state satisfies a `sometimes`, it is evaluated only to the end of that level. Here the initial state
    // satisfies it.
    let count = Count::default();
    let counter = count.counter();
    let system =
        sample::ballots(sample::acceptors(), &[1], &[2], 1).sometimes("anything").everything(move |_| counter());
    check(&system.without_reduction()).threads(1).verified();
    assert_eq!(count.get(), 1);
}

#[test]
fn finally_is_evaluated_only_in_quiescent_states() {
    // Two broadcasts on lossless links, each not yet requested, sent or received. One state is quiescent.
    use synod::broadcast::{Broadcast, best_effort::BestEffort};
    let count = Count::default();
    let counter = count.counter();
    let system = System::new(vec![BestEffort::<u8>::new(2); 2])
        .script(0, synod::system::Script::at_any_time([Broadcast(1)]))
        .script(1, synod::system::Script::at_any_time([Broadcast(2)]))
        .finally("in the end")
        .everything(move |_| counter());
    // Steps: 2x3 + 3x2.
    counted(&system, 9, 13);
    let before = count.get();
    check(&system).threads(1).verified();
    assert_eq!(count.get() - before, 1);
}

#[test]
fn an_observer_runs_twice_per_observation_and_history() {
    let count = Count::default();
    let counter = count.clone();
    let observer = move |decided: &mut Decided, seen: &ObservationOf<Paxos<u8, Majority>>| {
        counter.one_more();
        if let Observation::Indication { indication, .. } = seen {
            decided.insert(indication.0);
        }
    };
    let system = System::new(sample::acceptors()).observing(Decided::new(), observer);
    let system = two_proposers(system);
    let report = check(&system).threads(1).verified();
    // Two requests and 3 * 2 decisions can be observed, in three histories. The second call tests determinism.
    assert!(count.get() <= 2 * 3 * (2 + 6), "{}", count.get());
    assert!(report.generated > 1000, "{report}");
}

fn two_proposers<H: Data>(system: System<Paxos<u8, Majority>, H>) -> System<Paxos<u8, Majority>, H> {
    use synod::consensus::Propose;
    use synod::system::Script;
    system.script(0, Script::at_any_time([Propose(1)])).script(1, Script::at_any_time([Propose(2)]))
}
