//! The liveness pitfalls of `tla/system/Litmus.tla`, built from actors. The expected verdicts and state counts are
//! TLC's, read from the manifest in that directory.

use std::collections::{BTreeMap, BTreeSet};
use synod::check::{Verdict, check};
use synod::system::{Fair, Fairness, Faults, Limit, Network, Script, System};
use synod_tests::found::in_every_order;
use synod_tests::{Toy, is_in, keeps, processes};

/// The result of a TLC run: whether it passes and, if so, its state count.
struct Pinned {
    ends_well: bool,
    distinct: Option<u64>,
}

/// The runs of `Litmus` in the manifest, by their names without "MCLitmus".
fn pinned() -> BTreeMap<String, Pinned> {
    let manifest: toml::Table = include_str!("../../tla/system/manifest.toml").parse().expect("it is TOML");
    let runs = manifest["Litmus"]["run"].as_table().expect("a table for each run");
    let named = runs.iter().map(|(name, run)| {
        let name = name.strip_prefix("MCLitmus").expect("it is named after its spec").to_string();
        let distinct = run.get("distinct").map(|distinct| distinct.as_integer().expect("a number").unsigned_abs());
        (name, Pinned { ends_well: run.get("violates").is_none(), distinct })
    });
    named.collect()
}

fn arrives(system: System<Toy>) -> System<Toy> {
    system.eventually("Arrives").that(keeps(1, 7))
}

/// A process that sends `messages` to process 1 and arms `timers` on start. The caller adds the timeout handler.
fn starting(messages: &'static [u8], timers: &'static [u8]) -> Toy {
    Toy::new().on_start(|it, _| {
        messages.iter().for_each(|message| it.send(1, *message));
        timers.iter().for_each(|timer| it.arm(*timer, 1..1));
    })
}

/// Toggles between 0 and 1 whenever timer 1 fires, forever. State 0 is the empty list.
fn flipping(messages: &'static [u8]) -> Toy {
    starting(messages, &[1]).on_timeout(|it, timer| {
        flip(it.state);
        it.arm(timer, 1..1);
    })
}

fn flip(state: &mut Vec<u8>) {
    *state = if state.is_empty() { vec![1] } else { vec![] };
}

fn join() -> System<Toy> {
    let process = Toy::new()
        .on_request(|it, request| {
            it.state.push(request);
            it.arm(1, 1..1);
        })
        .on_timeout(|it, timer| {
            *it.state = vec![if *it.state == [3] { 4 } else { 3 }];
            it.arm(timer, 1..1);
        });
    System::new([process]).script(0, Script::choosing([[1, 2]]))
}

fn starved() -> System<Toy> {
    arrives(System::new([flipping(&[7]), Toy::keeping_each_once()]))
}

fn strong_only() -> System<Toy> {
    let process = starting(&[], &[1, 2]).on_timeout(|it, timer| {
        if timer == 2 {
            *it.state = vec![9];
            it.out.cancel_timer(1);
            return;
        }
        flip(it.state);
        it.arm(1, 1..1);
        if it.state.is_empty() { it.arm(2, 1..1) } else { it.out.cancel_timer(2) }
    });
    System::new([process]).eventually("Nine").that(is_in(0, [9]))
}

fn self_loop() -> System<Toy> {
    let process = starting(&[7], &[1]).on_timeout(|it, timer| it.arm(timer, 1..1));
    arrives(System::new([process, Toy::keeping_each_once()]))
}

fn stutter() -> System<Toy> {
    arrives(System::new([starting(&[7], &[]), Toy::keeping_each_once()]))
}

fn never_repeats() -> System<Toy> {
    System::new([starting(&[7], &[]), Toy::keeping_each_once()]).network(Network::unordered().fair_loss())
}

fn repeats() -> System<Toy> {
    let process = Toy::periodic(|it| it.send(1, 7));
    let network = Network::unordered().fair_loss().copies(1);
    arrives(System::new([process, Toy::keeping_each_once()]).network(network))
}

/// Timer 2, if it is in `timers`, leads into the trap.
fn trap(timers: &'static [u8]) -> System<Toy> {
    let process = starting(&[], timers).on_timeout(|it, timer| {
        if timer == 2 {
            *it.state = vec![9];
            it.out.cancel_timer(1);
        } else {
            flip(it.state);
            it.arm(1, 1..1);
        }
    });
    System::new([process]).fairness(Fair::Timers, Fairness::None)
}

fn fifo_head() -> System<Toy> {
    alternating(Network::fifo().loss(Limit::Unlimited)).fairness(Fair::Deliveries, Fairness::Strong)
}

fn alternating(network: Network) -> System<Toy> {
    let process = Toy::periodic(|it| {
        it.send(1, if it.state.is_empty() { 1 } else { 2 });
        flip(it.state);
    });
    let receiver = Toy::new().on_message(|it, _, message| {
        if !it.state.contains(&message) {
            it.state.push(message);
        }
    });
    System::new([process, receiver]).network(network.copies(1))
}

fn crashed_sender() -> System<Toy> {
    let system = System::new([starting(&[7], &[]), Toy::keeping_each_once()]);
    system.crash_stop(Faults::at_most(1).among([0]))
}

fn ignored_early() -> System<Toy> {
    let receiver = starting(&[], &[1]).on_timeout(|it, _| it.state.push(1)).on_message(|it, _, message| {
        if !it.state.is_empty() {
            it.state.push(message);
        }
    });
    System::new([starting(&[7], &[]), receiver]).fairness(Fair::Deliveries, Fairness::Strong)
}

/// Returns each system with the name of its TLC run.
fn systems() -> Vec<(&'static str, System<Toy>)> {
    let unfair = |system: System<Toy>| system.fairness(Fair::Deliveries, Fairness::None);
    let anything = || processes(|_| true);
    let first_is_up = |view: synod::system::View<'_, Toy, ()>| view.processes.get(0.into()).is_up();
    let has = |view: synod::system::View<'_, Toy, ()>| view.processes.states().any(|(_, kept)| kept.contains(&7));
    vec![
        ("Join", join().eventually("EventuallyThree").that(is_in(0, [3]))),
        ("JoinAround", join().eventually("EventuallyOne").that(is_in(0, [1]))),
        ("Starved", starved()),
        ("StarvedUnfair", unfair(starved())),
        ("StrongOnly", strong_only().fairness(Fair::Timers, Fairness::Strong)),
        ("StrongOnlyWeak", strong_only()),
        ("SelfLoop", self_loop()),
        ("SelfLoopUnfair", unfair(self_loop())),
        ("Stutter", stutter()),
        ("StutterUnfair", unfair(stutter())),
        ("NeverRepeats", {
            never_repeats().eventually("ArrivesOrLost").everything(move |view| has(view) || view.messages.count() == 0)
        }),
        ("NeverRepeatsLost", arrives(never_repeats())),
        ("Repeats", repeats()),
        ("RepeatsWeak", repeats().fairness(Fair::Deliveries, Fairness::Weak)),
        ("Flips", System::new([flipping(&[])]).leads_to("Recurs", anything(), is_in(0, [1]))),
        ("FlipsStays", System::new([flipping(&[])]).eventually_always("Stays").that(is_in(0, [1]))),
        ("Trap", trap(&[1, 2]).always_possibly("OneIsPossible").that(is_in(0, [1]))),
        ("TrapUnfair", trap(&[1, 2]).eventually("EventuallyTrapped").that(is_in(0, [9]))),
        ("TrapNone", trap(&[1]).always_possibly("OneIsPossible").that(is_in(0, [1]))),
        ("FifoHead", {
            fifo_head()
                .eventually("SomeArrive")
                .processes(|p| p.get(1.into()).state().is_some_and(|kept| !kept.is_empty()))
        }),
        ("FifoHeadTwo", fifo_head().eventually("TwoArrives").that(keeps(1, 2))),
        ("FifoFairLoss", alternating(Network::fifo().fair_loss()).eventually("TwoArrives").that(keeps(1, 2))),
        ("CrashedSender", {
            crashed_sender().eventually("ArrivesOrCrashed").everything(move |view| has(view) || !first_is_up(view))
        }),
        ("CrashedSenderOwed", arrives(crashed_sender())),
        ("IgnoredEarly", {
            let ready = processes(|p| p.get(1.into()).state().is_some_and(|kept| kept.first() == Some(&1)));
            ignored_early().eventually("Ready").that(ready)
        }),
        ("IgnoredEarlyGone", arrives(ignored_early())),
    ]
}

/// Asserts that the check agrees with TLC for every thread count and search order.
fn hold(name: &str, system: &System<Toy>, pinned: &Pinned) {
    let alone = check(system).threads(1).run();
    let expected = if pinned.ends_well { Verdict::Verified } else { Verdict::Violated };
    assert_eq!(alone.verdict, expected, "{name}: {alone}");
    if let Some(distinct) = pinned.distinct {
        assert_eq!(alone.unique, distinct, "{name}: {alone}");
    }
    in_every_order(name, system.properties()[0].name, |options| check(system).options(options).run());
}

#[test]
fn liveness_verdicts_match_tlc() {
    let (systems, pinned) = (systems(), pinned());
    let names: BTreeSet<_> = systems.iter().map(|(name, _)| name.to_string()).collect();
    assert_eq!(names, pinned.keys().cloned().collect(), "the manifest's runs of Litmus (right) are all here");
    for (name, system) in &systems {
        hold(name, system, &pinned[*name]);
    }
}
