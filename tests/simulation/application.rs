//! Soak runs whose requests come from an application.

use stateright::actor::Id;
use synod::runtime::simulation::{Application, End, Simulation};
use synod::system::{Faults, NO_PANIC, Observation, Script, System};
use synod_tests::Toy;

/// At process 0, requests the successor of each response, until it has reached `last`.
#[derive(Default)]
struct Counter {
    next: Option<u8>,
    last: u8,
    seen: Vec<Observation<u8, u8>>,
    stopped: Vec<Id>,
}

impl Counter {
    fn up_to(last: u8) -> Self {
        Counter { next: Some(1), last, ..Counter::default() }
    }

    fn responses(&self) -> Vec<u8> {
        let response =
            |seen: &_| if let &Observation::Indication { indication, .. } = seen { Some(indication) } else { None };
        self.seen.iter().filter_map(response).collect()
    }
}

impl Application<u8, u8> for Counter {
    fn poll(&mut self, _faults_have_ended: bool) -> bool {
        self.responses().last() != Some(&self.last)
    }

    fn next_request(&self, process: Id) -> Option<&u8> {
        self.next.as_ref().filter(|_| process == Id::from(0))
    }

    fn observe(&mut self, observation: Observation<u8, u8>) {
        match observation {
            Observation::Request { .. } => self.next = None,
            Observation::Indication { indication, .. } => self.next = Some(indication + 1),
            _ => {}
        }
        self.seen.push(observation);
    }

    fn on_permanent_crash(&mut self, process: Id) {
        assert_eq!(self.seen.last(), Some(&Observation::Crash { process }));
        self.stopped.push(process);
    }
}

/// Process 1 echoes the requests of process 0. Process 2 does nothing.
fn echoing() -> System<Toy> {
    let client =
        Toy::new().on_request(|it, request| it.send(1, request)).on_message(|it, _, message| it.indicate(message));
    let server = Toy::new().on_message(|it, from, message| {
        assert!(message < 100, "the request is too large");
        it.send(from, message);
    });
    System::new([client, server, Toy::new()]).soak()
}

#[test]
fn requests_depend_on_indications_and_a_seed_reproduces_them() {
    let simulation = Simulation::new(echoing()).unwrap();
    let [(first, one), (second, other)] = [(); 2].map(|()| {
        let mut counter = Counter::up_to(50);
        (simulation.run_application(&mut counter, 3, u64::MAX), counter)
    });
    assert_eq!((&first.end, first.counts.requests), (&End::Rest, 50));
    assert_eq!(one.responses(), Vec::from_iter(1..=50));
    assert!(first == second && one.seen == other.seen && one.stopped.is_empty());
}

#[test]
fn a_permanent_crash_is_reported() {
    let simulation = Simulation::new(echoing().crash_stop(Faults::at_most(1).among([2]))).unwrap();
    let stopped = (1..=20).flat_map(|seed| {
        let mut counter = Counter::up_to(20);
        let run = simulation.run_application(&mut counter, seed, u64::MAX);
        assert_eq!(run.counts.crashes, counter.stopped.len() as u64);
        counter.stopped
    });
    assert_eq!(stopped.max(), Some(Id::from(2)));
}

#[test]
fn properties_and_panics_end_a_run() {
    let counting =
        echoing().observing(0, |count, seen| *count += u8::from(matches!(seen, Observation::Request { .. })));
    let end = |system: System<Toy, u8>, last| {
        let run = Simulation::new(system).unwrap().run_application(&mut Counter::up_to(last), 1, u64::MAX);
        (run.violated(), run.history, run.panic)
    };
    assert_eq!(end(counting.clone().always("few").history(|count| *count < 7), 9), (Some("few"), 7, None));
    assert_eq!(end(counting.clone().finally("many").history(|count| *count > 9), 9), (Some("many"), 9, None));
    assert_eq!(end(counting, 200), (Some(NO_PANIC), 100, Some("the request is too large".to_string())));
}

#[test]
#[should_panic(expected = "an application replaces the scripts")]
fn a_system_with_scripts_is_rejected() {
    let simulation = Simulation::new(echoing().script(0, Script::at_any_time([1]))).unwrap();
    simulation.run_application(&mut Counter::up_to(1), 1, 10);
}
