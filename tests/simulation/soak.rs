//! Soak runs require progress once the faults have ended, and step assertions fail like a panic.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use synod::check::check;
use synod::event::Module;
use synod::link::fair_loss::FairLossLinks;
use synod::link::perfect::PerfectLinks;
use synod::link::{Deliver, Send};
use synod::runtime::simulation::Simulation;
use synod::system::{AnySystem, NO_PANIC, Network, Observation, Script, System};
use synod_tests::Toy;

const ARRIVAL: &str = "all messages arrive";

fn sending<A: Module<Request = Send<u8>, Indication = Deliver<u8>> + Clone>(link: A) -> Simulation<A, u8> {
    let system = System::new(vec![link; 2])
        .network(Network::unordered().fair_loss())
        .script(0, Script::at_any_time((0..30).map(|message| Send { to: 1.into(), message })))
        .observing(0, |count, seen| *count += u8::from(matches!(seen, Observation::Indication { .. })))
        .eventually_always(ARRIVAL)
        .history(|count| *count == 30);
    Simulation::new(system.soak()).unwrap()
}

#[test]
fn a_workload_completes_only_with_retransmission() {
    let summary = sending(PerfectLinks::new()).search(1, 10_000).unwrap();
    assert!(summary.runs > 10 && summary.rests + 1 >= summary.runs, "{summary:?}");

    let [first, second] = [(); 2].map(|()| sending(FairLossLinks::new()).search(1, 10_000).unwrap_err());
    assert_eq!(first.property, ARRIVAL);
    let trace = first.shrink().trace.unwrap();
    assert!(trace.steps.len() > 30);
    assert_eq!(second.shrink().trace, Some(trace));
}

#[test]
fn endless_retransmission_is_no_progress() {
    let system = System::new(vec![PerfectLinks::new(); 2])
        .network(Network::unordered().fair_loss().copies(1))
        .crash_stop(1)
        .script(0, Script::at_any_time((0..30_u8).map(|message| Send { to: 1.into(), message })))
        .eventually_always("silence")
        .processes(|all| all.iter().all(|(_, process)| process.timers.is_empty()));
    let failure = Simulation::new(system.soak()).unwrap().search(1, 100_000).unwrap_err();
    assert_eq!(failure.property, "silence");
}

#[test]
fn the_duplicate_of_a_rare_message_can_outlast_many_periods() {
    let messages = (0..400_u16).map(|number| Send { to: 1.into(), message: (number != 50).then_some(number) });
    let system = System::new(vec![FairLossLinks::new(); 2])
        .network(Network::unordered().duplication(u8::MAX))
        .script(0, Script::at_any_time(messages))
        .observing((None, 0), |(since_rare, longest): &mut (Option<u16>, u16), seen| match seen {
            Observation::Indication { indication: Deliver { message: None, .. }, .. } => {
                *longest = since_rare.replace(0).unwrap_or(0).max(*longest);
            }
            Observation::Request { .. } => *since_rare = since_rare.map(|count| count + 1),
            _ => {}
        })
        .always("duplicates are prompt")
        .history(|(_, longest)| *longest < 250);
    let failure = Simulation::new(system.soak()).unwrap().search(1, 1_000_000).unwrap_err();
    assert_eq!(failure.property, "duplicates are prompt");
}

#[test]
fn a_step_assertion_has_a_counterexample_in_a_search_and_in_a_simulation() {
    let system = System::new([Toy::new().on_request(|it, request| it.state.push(request))])
        .script(0, Script::at_any_time([1, 3, 2, 4]))
        .sometimes("a request")
        .processes(|all| all.states().any(|(_, state)| !state.is_empty()))
        .assert_steps(|step| {
            assert_eq!(step.after().last(), step.request());
            assert!(step.before().and_then(|state| state.last()) <= step.request(), "requests must grow");
        });
    assert!(check(&system).run().to_string().contains("requests must grow"));
    let typed = Simulation::new(system.clone().soak()).unwrap().search(1, 100).unwrap_err().shrink();
    let erased = AnySystem::from(system.soak()).simulation().unwrap().search(1, 100).unwrap_err().shrink();
    for shrunk in [typed, erased] {
        assert_eq!((shrunk.property, shrunk.trace.unwrap().steps.len()), (NO_PANIC, 3));
    }
}

#[test]
fn a_step_assertion_sees_the_timers_after_the_step() {
    let toy = Toy::with_timers([(1, 1..2), (2, 5..5)]).on_timeout(|it, timer| {
        it.state.push(timer);
        if timer == 1 {
            it.arm(2, 7..7);
            it.arm(3, 1..1);
            it.out.cancel_timer(3);
        }
    });
    let system = System::new([toy]).assert_steps(|step| {
        let set = [1, 2, 3].map(|timer| step.timer_set(&timer).map(|range| range.end.as_secs()));
        let pending = [1, 2, 3].map(|timer| step.is_timer_pending(&timer));
        let expected = match step.timeout() {
            None => ([Some(2), Some(5), None], [true, true, false]),
            Some(1) => ([None, Some(7), None], [false, true, false]),
            Some(_) => ([None; 3], [!step.after().contains(&1), false, false]),
        };
        assert_eq!((set, pending), expected);
    });
    let system = system.sometimes("a timer fires twice").processes(|all| all.states().any(|(_, it)| it == &[2, 1, 2]));
    check(&system).verified();
}

#[test]
fn shrinking_the_panic_of_a_process_evaluates_no_property() {
    let evaluations = Arc::new(AtomicUsize::new(0));
    let counter = evaluations.clone();
    let system = System::new([Toy::new().on_request(|it, request| it.state.push(request))])
        .script(0, Script::at_any_time(0..20))
        .always("counted")
        .processes(move |_| counter.fetch_add(1, Relaxed) < usize::MAX)
        .assert_steps(|step| assert!(step.after().len() < 20));
    let failure = Simulation::new(system.soak()).unwrap().search(1, 100).unwrap_err();
    let before = evaluations.load(Relaxed);
    assert_eq!(failure.shrink().trace.unwrap().steps.len(), 20);
    // Only the final trace evaluates it.
    assert!(evaluations.load(Relaxed) <= before + 1);
}
