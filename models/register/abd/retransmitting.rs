//! ABD with its own retransmissions, over fair-loss links that duplicate messages.

use super::invariants::{checked, checked_with, timer_is_armed};
use super::{keyed, properties, read_all_write_one, read_one_write_all};
use crate::properties::ending_eventually;
use crate::runs;
use crate::runs::{PAIR, Scripts, doing};
use crate::{Atomic, Value, atomic, operating, termination};
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::{Majority, Quorums, ReadWrite};
use synod::register::abd::{Abd, Stubborn};
use synod::system::System;
use synod_testkit::live::any_links;
use synod_testkit::soak;

systems! {
    /// a write needs two acknowledgments, which may arrive between different retransmissions: it eventually completes
    write_retransmission_liveness: verified(101, retransmitting(read_one_write_all(), &[&[Write(1)]]));
    /// a read needs two replies, which may arrive between different retransmissions: it eventually completes
    read_retransmission_liveness: verified(65, retransmitting(read_all_write_one(), &[&[], &[Read]]));
    /// a read waits for the acknowledgment of its write-back: it eventually completes
    write_back_retransmission_liveness: verified(
        399, retransmitting(ReadWrite::new(2, 1, 2).expect("they meet"), PAIR),
    );
    /// two processes write, one of them then reads, and either may restart: all later operations complete
    progress_after_restart: verified(13_485, checked(resumes()));
    /// one instance per key, with retransmissions and a restart: all later operations eventually complete
    per_key_progress_after_restart: verified(15_051, checked(keyed::resumes()));
    /// three of five retransmitting processes read and write at random, with all faults
    soak: soak(soaked(Abd::many_writers(Majority::new(5)), 5));
    /// one writer and two readers retransmit their random operations, with all faults
    soak_one_writer: soak(soaked(Abd::one_writer(Majority::new(3), Id::from(0)), 3));
}

fn retransmitting(quorums: ReadWrite, scripts: Scripts) -> System<Stubborn<Value, ReadWrite>, Atomic> {
    let processes = vec![Stubborn::new(Abd::one_writer(quorums, Id::from(0))); quorums.processes()];
    let system = doing(atomic(processes).network(any_links()), scripts);
    checked_with(quorums, timer_is_armed(ending_eventually(system)))
}

/// One of two processes writes, and ABD itself retransmits until it gets a response.
pub fn asks_again() -> System<Stubborn<Value, Majority>, Atomic> {
    properties::everything_ends(stubborn(), [(0, 1)])
}

/// Like `retransmission`, but the other process reads twice, and either process may crash and recover.
pub fn asks_whoever_recovers() -> System<Stubborn<Value, Majority>, Atomic> {
    properties::recoveries(operating(stubborn().crash_recovery(1).fair_recovery(), 1, &[Read, Read]), 1, 2)
}

fn resumes() -> System<Stubborn<Value, Majority>, Atomic> {
    let system = operating(stubborn().crash_recovery(1).fair_recovery(), 1, &[Write(2), Read]);
    properties::resumes(system)
}

fn stubborn() -> System<Stubborn<Value, Majority>, Atomic> {
    let processes = vec![Stubborn::new(Abd::many_writers(Majority::new(2))); 2];
    timer_is_armed(operating(termination(atomic(processes).network(any_links())), 0, &[Write(1)]))
}

fn soaked(process: Abd<Value, Majority>, n: usize) -> System<Stubborn<Value, Majority>, Atomic> {
    let system = runs::soak_restarts(atomic(vec![Stubborn::new(process); n]), 3).crash_stop(n as u8 / 2);
    checked(timer_is_armed(soak::responsive(system))).assert_steps(move |step| super::steps::check(step, n))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runs::long;
    use synod::runtime::simulation::Simulation;

    #[test]
    fn the_invariants_hold_in_simulated_runs_of_three_writers_that_restart() {
        let processes = vec![Stubborn::new(Abd::many_writers(Majority::new(3))); 3];
        let system = termination(atomic(processes).network(any_links()).crash_recovery(3).fair_recovery());
        let summary = Simulation::new(checked(timer_is_armed(long(system, 3, 4)))).unwrap().search(1, 10_000);
        assert!(summary.is_ok(), "{summary:?}");
    }
}
