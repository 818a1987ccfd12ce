//! The properties of Byzantine agreement that both algorithms share, and their mapping to `tla/generals/Generals.tla`.

#[macro_use]
extern crate synod_testkit;

use std::time::Duration;
use synod::event::{Module, processes};
use synod::generals::{Obey, Order, commander};
use synod::quorum::ProcessSet;
use synod::system::{Observation, Script, System, Timing};
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;

pub mod oral_messages;
mod pictures;
pub mod signed_messages;
pub mod two_generals;

/// Returns the family's algorithms.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        oral_messages::algorithm().view(pictures::byzantine),
        signed_messages::algorithm().view(pictures::byzantine),
        two_generals::algorithm(),
    ]
}

/// The maximum message delay.
pub const DELAY: Duration = Duration::from_secs(1);
/// The shortest round duration within which every message arrives.
pub const ROUND: Duration = Duration::from_secs(2);

/// An actor that implements Byzantine agreement on small integer orders. The default order is 0.
pub trait General: Module<Request = Order<u8>, Indication = Obey<u8>> {}
impl<A: Module<Request = Order<u8>, Indication = Obey<u8>>> General for A {}

/// The history that the properties of Byzantine agreement are checked against.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Campaign {
    /// The order that the commander received before it decided, if any.
    pub ordered: Option<u8>,
    /// The orders that each loyal general has decided on, indexed by ID.
    pub obeyed: Vec<Vec<u8>>,
    /// The traitors: the generals that have become Byzantine.
    pub traitors: ProcessSet,
}

impl Campaign {
    fn observe(&mut self, seen: &Observation<Order<u8>, Obey<u8>>) {
        match *seen {
            Observation::Request { request: Order(order), .. } if self.obeyed[0].is_empty() => {
                self.ordered = Some(order)
            }
            Observation::Indication { process, indication: Obey(order) } => {
                self.obeyed[usize::from(process)].push(order)
            }
            Observation::Corruption { process } => {
                self.traitors.insert(process);
                self.obeyed[usize::from(process)].clear();
            }
            _ => {}
        }
    }

    fn only(&self, order: u8) -> bool {
        self.obeyed.iter().flatten().all(|obeyed| *obeyed == order)
    }

    fn is_over(&self) -> bool {
        processes(self.obeyed.len())
            .zip(&self.obeyed)
            .all(|(id, obeyed)| self.traitors.contains(id) || obeyed.len() == 1)
    }
}

/// Builds a system of `generals` with the agreement, validity and termination properties. The commander is given the
/// order 1, either in time or too late.
pub fn system<A: General>(generals: Vec<A>) -> System<A, Campaign> {
    let first = Campaign { ordered: None, obeyed: vec![Vec::new(); generals.len()], traitors: ProcessSet::new() };
    System::new(generals)
        .timing(Timing::Ticks { unit: DELAY })
        .script(0, Script::at_any_time([Order(1)]))
        .observing(first, Campaign::observe)
        .always("agreement")
        .history(|campaign| campaign.obeyed.iter().flatten().all(|order| campaign.only(*order)))
        .always("validity")
        .history(|campaign| campaign.traitors.contains(commander()) || campaign.only(campaign.ordered.unwrap_or(0)))
        .always("the commander obeys at once")
        .history(|campaign| {
            campaign.traitors.contains(commander()) || campaign.obeyed[0].starts_with(campaign.ordered.as_slice())
        })
        .finally("termination")
        .history(Campaign::is_over)
        .sometimes("loyal generals obey the order despite a traitor")
        .history(|campaign| campaign.is_over() && campaign.only(1) && !campaign.traitors.is_empty())
}

/// Replaces termination in the final states with termination in every fair run.
pub fn eventually_terminating<A: General>(system: System<A, Campaign>) -> System<A, Campaign> {
    system.without_property("termination").eventually("every loyal general decides").history(Campaign::is_over)
}

/// Returns a check that `system` conforms to the specification.
pub fn held<A: General>(system: System<A, Campaign>) -> Conformance {
    let generals = system.process_count();
    Conformance::new("Generals", "MCGenerals", system, |view| observed(view.history)).constant("N", number(generals))
}

/// Returns the variables of `Generals.tla`, which the specifications of both protocols include.
pub fn observed(Campaign { ordered, obeyed, traitors }: &Campaign) -> tla_eval::State {
    variables([
        ("ordered", set(ordered.map(number))),
        ("obeyed", by_process(obeyed.iter().map(|orders| set(orders.iter().copied().map(number))))),
        ("traitors", set(traitors.iter().map(process))),
    ])
}
