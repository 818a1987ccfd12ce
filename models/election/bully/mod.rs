//! The systems of [`synod::election::bully`].

use super::{Reigns, in_ticks, one_at_a_time, orderly, succeeded, tracked};
use synod::election::bully::{Bully, Message, Role};
use synod::system::{LocalStep, System, Timing};
use synod_models_common::detector::DELAY;
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for bully leader election.
pub fn algorithm() -> Algorithm {
    Algorithm::new("bully")
        .family("election")
        .summary("bully leader election: a process becomes leader if no higher process answers in time")
        .cases(Systems::all())
        .conformance("Bully.tla", spec::suite)
        .known_as("bully leader election", &["bully-election"])
}

systems! {
    /// two processes, both of which may crash
    two_processes: verified(62, succeeded(orderly(checked(2).crash_stop(2))));
    /// three processes, any two of which may crash
    three_processes: verified(3_192, succeeded(orderly(checked(3).crash_stop(2))));
    /// delays are initially unbounded: expects two leaders, because one has not heard from the other
    slow_network_split_brain: violated(
        126, "at most one leader at a time", 5, one_at_a_time(untimely(2).timing(Timing::PartialTicks { unit: DELAY })),
    );
    /// four processes; any three may crash, also during an election; messages arrive before any timeout
    four_processes: verified(
        40_978, succeeded(orderly(checked(4).timing(Timing::Synchronous { unit: DELAY }).crash_stop(3))),
    );
    /// five processes, of which four may crash
    soak: soak(succeeded(orderly(checked(5).crash_stop(4))));
}

fn checked(n: usize) -> System<Bully, Reigns> {
    untimely(n).assert_steps(move |step| {
        let is_highest = usize::from(step.process()) + 1 == n;
        assert!(!is_highest || step.after().role == Role::Leading, "the highest process must lead at once");
    })
}

/// After a split brain, the highest process follows the other leader.
fn untimely(n: usize) -> System<Bully, Reigns> {
    tracked(in_ticks(vec![Bully::new(n, DELAY); n]), |state| state.leader)
        .assert_steps(check_step)
        .always("a process has the leader role iff it names itself")
        .processes(|all| all.states().all(|(id, state)| (state.role == Role::Leading) == (state.leader == Some(id))))
        .eventually_always("elections terminate")
        .processes(|all| all.states().all(|(_, state)| matches!(state.role, Role::Following | Role::Leading)))
}

fn check_step(step: &LocalStep<'_, Bully>) {
    let role = step.after().role;
    match (step.message(), step.before().map(|before| before.role)) {
        (Some((from, Message::Election)), Some(before)) => {
            let response = if before == Role::Leading { Message::Leader } else { Message::Answer };
            assert_eq!(step.sent().next(), Some((from, &response)), "a challenger must get a response");
            let expected = if before == Role::Following { Role::Asking } else { before };
            assert_eq!(role, expected, "a challenge must start an election exactly at a follower");
        }
        (Some((_, Message::Answer)), Some(before)) => {
            let expected = if before == Role::Asking { Role::Waiting } else { before };
            assert_eq!(role, expected, "an answer must affect only a challenger");
        }
        _ => {}
    }
}
