//! ABD over lossy links. Operations complete if the links are fair, whether perfect links or ABD itself retransmits.
//!
//! Over perfect links this is checked as a liveness property of infinite runs: a sender retransmits for as long as it
//! waits for an acknowledgment, so it does not become quiescent.

use super::{owned, properties};
use crate::live;
use crate::register::{Atomic, JudgeOfRegisters, Keeping, Operations, Value, atomic, operating, termination};
use synod::consistency::Operation::{Read, Write};
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::register::abd::{Abd, Stubborn};
use synod::stack::{self, Linked};
use synod::system::{Limit, Network, System, history};

systems! {
    /// perfect links over fair-loss links: every operation eventually completes
    fair_links: verified(26_570, ending_eventually(written_and_read()));
    /// as `fair_links`, with three processes and one writer
    fair_links_of_three: verified(4_226, ending_eventually(written_by_one_of_three()));
    /// links may lose every retransmission: expects that the write never completes
    unfair_links: violated(4_226, EVENTUALLY, 4, ending_eventually(live::over_unfair_links(written(3))));
}

fn written_and_read() -> System<Linked<Abd<Value, Majority>>, Atomic> {
    let read = operating(live::over_fair_links(written(2)), 1, &[Read]);
    properties::everything_ends(read, [(0, 1), (1, 1)])
}

fn written_by_one_of_three() -> System<Linked<Abd<Value, Majority>>, Atomic> {
    properties::everything_ends(live::over_fair_links(written(3)), [(0, 1)])
}

/// Process 0 of so many writes, over perfect links.
fn written(processes: usize) -> System<Linked<Abd<Value, Majority>>, Atomic> {
    let processes = owned(Majority::new(processes)).into_iter();
    let linked = processes.map(|process| stack::linked(process, PerfectLinks::new())).collect();
    operating(atomic(linked), 0, &[Write(1)])
}

/// One of two processes writes, and ABD itself retransmits until it gets a response.
pub fn asks_again() -> System<Stubborn<Value, Majority>, Atomic> {
    properties::everything_ends(stubborn(), [(0, 1)])
}

/// Like `asks_again`, but the other process reads twice, and either process may crash and recover.
pub fn asks_whoever_recovers() -> System<Stubborn<Value, Majority>, Atomic> {
    let system = properties::what_is_believed_is_stored(stubborn().crash_recovery(1).fair_recovery());
    properties::recoveries(operating(system, 1, &[Read, Read]), 1, 2)
}

fn stubborn() -> System<Stubborn<Value, Majority>, Atomic> {
    let processes = vec![Stubborn::new(Abd::many_writers(Majority::new(2))); 2];
    let network = Network::unordered().fair_loss().duplication(Limit::Unlimited);
    operating(termination(atomic(processes).network(network)), 0, &[Write(1)])
}

const EVENTUALLY: &str = "operations end eventually";

/// Claims of whole runs: later an operation was asked for, none is open.
fn ending_eventually<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    let idle = |operations: &Operations<J>| operations.judge.is_idle();
    system.leads_to(EVENTUALLY, history(move |operations| !idle(operations)), history(idle))
}
