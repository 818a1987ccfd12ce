//! A run that cannot be replayed because the system is not deterministic is reported as such.

use std::collections::HashSet;
use std::sync::atomic::{AtomicU64, Ordering};
use synod::runtime::simulation::{Conditions, Disk, Simulation};
use synod::system::{Limit, Network, Observation, Script, System};
use synod_tests::Toy;

type Source = Box<dyn Fn() -> bool + Send + Sync>;

/// Returns a source whose result depends on the number of earlier calls.
fn by_call(result: fn(u64) -> bool) -> Source {
    let calls = AtomicU64::new(0);
    Box::new(move || result(calls.fetch_add(1, Ordering::Relaxed)))
}

fn sources() -> [(&'static str, Source); 4] {
    [
        ("the first call", by_call(|call| call == 0)),
        ("every other call", by_call(|call| call % 2 == 0)),
        ("every seventh call", by_call(|call| call % 7 == 0)),
        ("hash order", Box::new(|| HashSet::from([false, true]).into_iter().next().unwrap())),
    ]
}

/// Returns the three places in which a system can ask a source. Each violates "good" if the answer is `true`.
fn systems() -> [fn(Source) -> System<Toy, bool>; 3] {
    fn asked(toy: Toy) -> System<Toy> {
        System::new([toy]).script(0, Script::at_any_time([1]))
    }
    [
        |source| {
            let toy = Toy::new().on_request(move |it, _| it.indicate(source().into()));
            let observer = |is_bad: &mut bool, seen: &Observation<u8, u8>| {
                *is_bad |= matches!(seen, Observation::Indication { indication: 1, .. });
            };
            asked(toy).observing(false, observer).always("good").history(|is_bad| !is_bad)
        },
        |source| {
            let system = asked(Toy::new()).observing(false, move |is_bad, _| *is_bad = source());
            system.always("good").history(|is_bad| !is_bad)
        },
        |source| {
            let system = asked(Toy::new()).observing(false, |is_asked, _| *is_asked = true);
            system.always("good").history(move |is_asked| !(*is_asked && source()))
        },
    ]
}

#[track_caller]
fn assert_names_the_cause(simulation: Simulation<Toy, bool>, case: &str) {
    // A search caches each result, so one that begins with a good answer finds nothing.
    let failure = (0..100).find_map(|seed| simulation.search(seed, 10).err()).expect(case);
    let shrunk = failure.shrink();
    assert_eq!((shrunk.property, &shrunk.trace), ("steps and properties are deterministic", &None), "{case}");
    let text = shrunk.to_string();
    assert!(text.contains("is not deterministic") && !text.contains("disk"), "{case}: {text}");
}

#[test]
fn a_handler_an_observer_or_a_property_that_varies_is_named() {
    let lying = Conditions { disk: Disk { lies: 0.5, ..Conditions::default().disk }, ..Conditions::default() };
    for (place, system) in systems().into_iter().enumerate() {
        for conditions in [None, Some(Conditions::default()), Some(lying.clone())] {
            for (name, source) in sources() {
                let mut simulation = Simulation::new(system(source)).unwrap();
                if let Some(conditions) = conditions.clone() {
                    simulation = simulation.conditions(conditions);
                }
                assert_names_the_cause(simulation, &format!("{name}, in place {place}, under {conditions:?}"));
            }
        }
    }
}

#[test]
fn a_message_that_the_replay_does_not_send_causes_no_panic() {
    let calls = AtomicU64::new(0);
    let sender = Toy::new().on_request(move |it, _| it.send(1, calls.fetch_add(1, Ordering::Relaxed) as u8));
    let system = System::new([sender, Toy::keeping()])
        .network(Network::unordered().loss(Limit::Unlimited))
        .script(0, Script::at_any_time([1]))
        .observing(false, |_, _| {})
        .always("nothing arrives")
        .processes(|all| all.states().all(|(_, received)| received.is_empty()));
    let simulation = Simulation::new(system).unwrap();
    assert_names_the_cause(simulation, "a counter in a message");
}
