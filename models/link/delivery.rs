//! Conformance of any link, seen as a broadcast to one process, to `tla/broadcast/Delivery.tla`.
//!
//! ```
//! use synod::link::perfect::PerfectLinks;
//! use synod::system::Network;
//! use synod_testkit::conformance::Report;
//! use synod_models_link::{delivery, sending, system};
//!
//! // Messages are retransmitted forever. Keeping one copy of each in flight makes the state space finite.
//! let system = system([PerfectLinks::new(), PerfectLinks::new()]).network(Network::unordered().copies(1));
//! let system = sending(system.crash_stop(1), 0, [(1, 1), (1, 2)]);
//! Report::conform(&[delivery::conformance("MCDeliveryLinks", system).explore()]);
//! ```

use super::{Linking, Messages, Payload, Traffic};
use stateright::actor::Id;
use synod::event::processes;
use synod::system::{SmallMap, System};
use synod_problems::broadcast::spec::Numbers;
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::{State, Value};

/// Returns a check that `system` conforms to `Delivery`, with the delivery order of the TLC configuration `run`, in
/// which processes recover. Each process must send its payloads in non-decreasing order.
pub fn conformance<A: Linking>(run: &'static str, system: System<A, Traffic>) -> Conformance {
    let count = system.process_count();
    Conformance::new("Delivery", run, system, |view| state(view.history))
        .constant("N", number(count))
        .constant("Receivers", set(processes(count).map(only)))
        .constant("Messages", by_process(vec![number(u8::MAX); count]))
}

fn only(receiver: Id) -> Value {
    set([process(receiver)])
}

/// The payload and the receiver of a message.
type Said = (Payload, Id);

/// The specification sees a crashed process as one that takes no further steps.
fn state(traffic: &Traffic) -> State {
    let count = traffic.recoveries.len();
    let sent = messages(&traffic.sent, |_| true);
    let numbers = Numbers::new(&sent);
    let delivered = |receiver| numbers.names(&messages(&traffic.delivered, |to| to == receiver));
    variables([
        ("sent", numbers.sent(count, |(_, to)| only(*to))),
        ("delivered", by_process(processes(count).map(delivered))),
        ("before", set([])),
        ("crashed", set([])),
    ])
}

/// Returns the messages whose receivers satisfy `to_whom`.
fn messages(all: &Messages, to_whom: impl Fn(Id) -> bool) -> SmallMap<(Id, Said), u8> {
    let chosen = all.iter().filter(|((_, to, _), _)| to_whom(*to));
    chosen.map(|((from, to, payload), copies)| ((*from, (*payload, *to)), *copies)).collect()
}

#[cfg(test)]
mod tests {
    use super::super::{sending, system};
    use super::*;
    use synod::link::perfect::PerfectLinks;
    use synod::system::Network;
    use synod_testkit::conformance::Report;

    /// Each of two processes sends to the other, on links that lose without limit; one of them crashes once, and may
    /// recover.
    fn both_send() -> System<PerfectLinks<Payload>, Traffic> {
        let system =
            system([PerfectLinks::new(), PerfectLinks::new()]).network(Network::unordered().fair_loss().copies(1));
        sending(sending(system.crash_recovery(1), 0, [(1, 1), (1, 2)]), 1, [(0, 3)])
    }

    #[test]
    fn perfect_links_conform() {
        let report = conformance("MCDeliveryLinks", both_send()).explore();
        println!("{report}");
        Report::conform(std::slice::from_ref(&report));
        // In each direction, every sent message is delivered or not.
        assert_eq!((report.mapped, report.pairs), ((1 + 2 + 4) * (1 + 2), 57));
    }

    #[test]
    fn perfect_links_do_not_guarantee_fifo_order() {
        let report = conformance("MCDeliveryLinksInOrder", both_send()).explore();
        assert!(report.is_refused("deliver", "Deliver"), "{report}");
    }
}
