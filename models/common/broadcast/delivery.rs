//! Conformance of any broadcast to `tla/broadcast/Delivery.tla`, by way of [`synod_problems::broadcast::spec`].
//!
//! An algorithm only has to provide a system, which determines the number of processes. The TLC configuration of
//! `Delivery` (a run in the manifest) determines the required delivery order.
//!
//! ```
//! use synod::broadcast::eager::Eager;
//! use synod_models_common::broadcast::{broadcasting, delivery, system};
//! use synod_testkit::conformance::Report;
//!
//! let system = broadcasting(system(vec![Eager::new(2); 2]).crash_stop(1), 0, [1, 2]);
//! Report::conform(&[delivery::conformance("MCDelivery", system.clone()).explore()]);
//! // A later message may overtake an earlier one of the same sender.
//! assert!(delivery::conformance("MCDeliverySender", system).explore().is_refused("deliver", "Deliver"));
//! ```

use super::{Broadcasting, Deliveries, Payload};
use synod::system::{Faults, Network, System};
use synod_problems::broadcast::{DeliveryOrder, spec};
use synod_testkit::conformance::{Conformance, Manifest, Suite};

pub use spec::{Ordered, scripted as asking};

/// Returns a check that `system` conforms to `Delivery`, with the delivery order of the TLC configuration `run`: "none"
/// or "sender". Each process must broadcast its payloads in non-decreasing order.
///
/// # Panics
///
/// Panics if `run` has another order, which [`Deliveries`] does not record. Use [`ordered`] for those.
pub fn conformance<A: Broadcasting>(run: &'static str, system: System<A, Deliveries>) -> Conformance {
    spec::conformance_of(order_of(run), system)
}

/// Returns a check that `system`, which has no history yet, conforms to `Delivery`. The TLC configuration `run` may
/// have any delivery order. Each process must broadcast its payloads in increasing order.
pub fn ordered<A: Broadcasting>(run: &'static str, system: System<A>) -> Conformance {
    spec::conformance(order_of(run), system)
}

/// Returns a check that `actors` conform to `Delivery` under unlimited loss, duplication and reordering, with the
/// delivery order of the TLC configuration `run`. Process `p` broadcasts the payloads in `scripts[p]`, and any `stops`
/// processes may crash.
pub fn broadcasting<A: Broadcasting>(
    run: &'static str,
    actors: Vec<A>,
    stops: u8,
    scripts: &[&[Payload]],
) -> Conformance {
    ordered(run, asking(actors, synod_testkit::live::any_network(), scripts).crash_stop(stops))
}

/// Returns the check of [`broadcasting`] for a total order broadcast.
pub fn in_total_order<A: Broadcasting>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    broadcasting("MCDeliveryTotal", actors, stops, scripts)
}

/// Returns the conformance suite for a broadcast in which process 0 determines the order. `group` creates a given
/// number of processes.
pub fn sequenced<A: Broadcasting>(group: fn(usize) -> Vec<A>) -> Suite {
    let asked = |processes, scripts| {
        let system = asking(group(processes), Network::fifo(), scripts);
        ordered("MCDeliveryTotal", system.crash_stop(Faults::at_most(1).among(1..processes)))
    };
    Suite::in_full_view(asked(3, &[&[1, 3], &[2], &[]]).taking(626), asked(4, &[&[1, 3], &[2], &[], &[4]]))
}

fn order_of(run: &str) -> DeliveryOrder {
    match Manifest::read().run(run).constants.get("Order").map(|order| order.trim_matches('"')) {
        Some("none") => DeliveryOrder::Any,
        Some("sender") => DeliveryOrder::Fifo,
        Some("causal") => DeliveryOrder::Causal,
        Some("total") => DeliveryOrder::Total,
        _ => panic!("{run} is not a run of Delivery.tla"),
    }
}
