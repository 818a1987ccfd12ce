//! A false symmetry is refused even if it shows in one state of a large search.

use synod::check::check;
use synod::system::System;
use synod_tests::{Toy, Turn, processes};

const LAST: u8 = 255;

/// Counts to [`LAST`], and then calls `finish`. Two of them have 32,896 classes of states.
fn counter(finish: impl Fn(&mut Turn<'_>) + Send + Sync + 'static) -> Toy {
    Toy::with_timers([(1, 1..1)]).on_timeout(move |it, _| {
        *it.state = vec![it.state.first().map_or(1, |count| count + 1)];
        if it.state[0] < LAST { it.arm(1, 1..1) } else { finish(it) }
    })
}

#[track_caller]
fn refused(system: System<Toy>) {
    for threads in [1, 2] {
        let refused = check(&system.clone().interchangeable([0, 1])).threads(threads).try_run().unwrap_err();
        assert!(refused.why.contains("not interchangeable"), "{refused}");
    }
}

#[test]
fn a_handler_that_treats_one_sender_differently_is_refused() {
    for favorite in [0, 1] {
        // The second message leads to no new local state, so only the step itself shows the difference.
        let server = Toy::new().on_message(move |it, from, _| {
            if it.state.is_empty() || from == favorite {
                *it.state = if it.state.is_empty() { vec![1] } else { vec![] };
            }
        });
        refused(System::new([counter(|it| it.send(2, 0)), counter(|it| it.send(2, 0)), server]));
    }
}

#[test]
fn a_property_that_distinguishes_two_known_local_states_is_refused() {
    for pair in [[LAST - 1, LAST], [LAST, LAST - 1]] {
        let differs = processes(move |all| all.states().filter_map(|(_, count)| count.first().copied()).ne(pair));
        refused(System::new([counter(|_| {}), counter(|_| {})]).always("not this pair").that(differs));
    }
}
