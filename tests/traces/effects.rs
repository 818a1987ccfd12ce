//! The effects that a text trace shows under each step.

use synod::check::check;
use synod::runtime::simulation::Simulation;
use synod::system::{Limit, Network, Script, System, Trace, svg};
use synod_tests::{Toy, is_in, processes};

fn counterexample(system: &System<Toy>) -> Trace {
    let report = check(system).run();
    report.first_violation().and_then(|property| property.trace.clone()).unwrap_or_else(|| panic!("{report}"))
}

/// Process 0 logs a request and forwards it. After a crash, it truncates its log.
fn truncating() -> System<Toy> {
    let leader = Toy::new()
        .on_start(|it, saved| {
            if saved.is_some() {
                it.save(&[]);
            }
        })
        .on_request(|it, entry| {
            it.state.push(entry);
            it.save(&[entry]);
            it.arm(9, 1..1);
            it.send(1, entry);
            it.send(2, entry);
            it.indicate(entry);
        });
    System::new([leader, Toy::new(), Toy::new()])
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(1)
        .script(0, Script::at_any_time([7]))
        .always("the log is kept")
        .that(processes(|p| p.stored().all(|(_, log)| !log.is_empty())))
}

#[test]
fn steps_show_changes_saves_timers_and_messages() {
    let system = truncating().without_property("the log is kept").always("nothing is logged").that(is_in(0, []));
    let system = system.explore_while("all are up").processes(|p| p.states().count() == 3);
    let expected = "   1  request   p0 is asked to 7
                  state   [] → [7]
                  saves   [7]
                  timers  sets 9
                  sends   7 to p1, p2
                ⇒ indicates 7
      final state:
";
    let trace = counterexample(&system);
    assert!(trace.to_string().starts_with(expected), "{trace}");
    assert!(!svg(&trace).contains('Δ'), "effects are not drawn as timers");
}

#[test]
fn a_recovery_shows_what_it_truncates() {
    let trace = counterexample(&truncating());
    let recovery = trace.steps.last().expect("a step");
    assert_eq!(recovery.kind, "recover");
    assert!(recovery.effects().contains(&("saves", "[7] → []".to_string())), "{trace}");
}

#[test]
fn a_shrunk_simulation_shows_the_same() {
    let simulation = Simulation::new(truncating()).expect("a supported system");
    let shrunk = simulation.search(1, 100_000).expect_err("the truncation").shrink();
    assert!(shrunk.to_string().contains("saves   [7] → []"), "{shrunk}");
}

#[test]
fn an_ignored_message_is_marked() {
    let receiver = Toy::new().on_message(|it, _, message| it.state.extend((message == 2).then_some(message)));
    let system = System::new([Toy::sending([(1, 1), (1, 2)]), receiver]).network(Network::fifo());
    let trace = counterexample(&system.always("nothing arrives").that(is_in(1, [])));
    let effects: Vec<_> = trace.steps.iter().map(|step| step.effects()).collect();
    assert_eq!(effects, [[("ignored", "the message has no effect".to_string())], [("state", "[] → [2]".to_string())]]);
}

#[test]
fn long_values_are_elided_only_in_the_text() {
    let process = Toy::new().on_request(|it, byte| it.state.extend([byte; 65_536]));
    let system = System::new([process]).script(0, Script::at_any_time([1])).always("empty").that(is_in(0, []));
    let trace = counterexample(&system);
    let text = trace.to_string();
    assert!(text.contains("state   [0..65536]: added [1, 1, ") && text.contains(" 65496 more]"), "{text}");
    assert!(text.lines().count() < 40 && text.trim_end().ends_with(" more lines"), "{text}");
    assert_eq!(trace.state.matches('1').count(), 65_536);
}
