//! Filters apply in every driver, and are reported.

use stateright::{Checker, Model};
use synod::check::check;
use synod::runtime::simulation::{Conditions, Simulation};
use synod::system::{AnySystem, System};
use synod_tests::Toy;

#[test]
fn filtered_messages_and_timers_never_occur() {
    let plain = System::new([Toy::sending([(1, 1), (1, 2)]), Toy::keeping(), Toy::with_timers([(1, 1..1), (2, 1..1)])])
        .always("no 2")
        .processes(|all| all.states().all(|(_, seen)| !seen.contains(&2)));
    let half =
        plain.clone().filter_messages("message 2 is lost", |from, to, message| (from, to, *message) != (0, 1, 2));
    check(&half).violates("no 2", 1);

    let system = half.filter_timers("timer 2 never fires", |id, timer| (id, *timer) != (2, 2));
    // Message 1 and timer 1 are each pending or done.
    let report = check(&system).unique_states(4).verified().to_string();
    assert!(report.contains("restriction: message 2 is lost; restriction: timer 2 never fires"), "{report}");
    assert_eq!(system.clone().checker().spawn_bfs().join().unique_state_count(), 4);
    Simulation::new(system.clone()).unwrap().search(1, 200).unwrap();
    Simulation::new(system.clone()).unwrap().conditions(Conditions::default()).search(1, 200).unwrap();
    assert!(AnySystem::from(system).is_restricted() && !AnySystem::from(plain).is_restricted());
}
