//! Conformance of any broadcast to the problem specification `tla/broadcast/Delivery.tla`.
//!
//! An algorithm only has to provide a system, which determines the number of processes. The TLC configuration of
//! `Delivery` (a run in the manifest) determines the required delivery order.
//!
//! ```
//! use synod::broadcast::eager::Eager;
//! use synod_models::broadcast::{broadcasting, delivery, system};
//! use synod_models::conformance::Report;
//!
//! let system = broadcasting(system(vec![Eager::new(2); 2]).crash_stop(1), 0, [1, 2]);
//! Report::conform(&[delivery::conformance("MCDelivery", system.clone()).explore()]);
//! // A later message may overtake an earlier one of the same sender.
//! assert!(delivery::conformance("MCDeliverySender", system).explore().is_refused("deliver", "Deliver"));
//! ```
//!
//! One step of a process is one step of the specification, however many messages it delivers. The order of deliveries
//! within a step shows only in runs where the process crashes mid-step, so the system should allow a crash.

use super::{Broadcasting, Deliveries, Payload};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Manifest};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Data, Module, processes};
use synod::system::{Network, Observation, ObservationOf, Script, System, View};
use tla_eval::{State, Value};

type Message = (Id, Payload);

/// Returns a check that `system` conforms to `Delivery`, with the delivery order of the TLC configuration `run`: "none"
/// or "sender". Each process must broadcast its payloads in non-decreasing order.
///
/// # Panics
///
/// Panics if `run` has another order, which [`Deliveries`] does not record. Use [`ordered`] for those.
pub fn conformance<A: Broadcasting>(run: &'static str, system: System<A, Deliveries>) -> Conformance {
    let order = order_of(run);
    assert!(["none", "sender"].contains(&&*order), "{run} has {order} order, which `Deliveries` does not record");
    held(run, system, |deliveries| state(deliveries, &BTreeSet::new()))
}

/// Returns a check that `system`, which has no history yet, conforms to `Delivery`. The TLC configuration `run` may
/// have any delivery order. Each process must broadcast its payloads in increasing order.
pub fn ordered<A: Broadcasting>(run: &'static str, system: System<A>) -> Conformance {
    let order = order_of(run);
    let first = Ordered { deliveries: Deliveries::among(system.process_count()), before: BTreeSet::new() };
    let system = system.observing(first, move |ordered: &mut Ordered, seen| ordered.observe::<A>(&order, seen));
    held(run, system, |ordered| state(&ordered.deliveries, &ordered.before))
}

/// Builds a system on `network` in which process `p` broadcasts the payloads in `scripts[p]`.
pub fn asking<A: Broadcasting>(actors: Vec<A>, network: Network, scripts: &[&[Payload]]) -> System<A> {
    let system = System::new(actors).network(network);
    scripts.iter().enumerate().fold(system, |system, (process, payloads)| {
        system.script(process, Script::at_any_time(payloads.iter().copied().map(Broadcast)))
    })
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
    ordered(run, asking(actors, crate::live::any_network(), scripts).crash_stop(stops))
}

/// Returns the check of [`broadcasting`] for a total order broadcast.
pub fn in_total_order<A: Broadcasting>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    broadcasting("MCDeliveryTotal", actors, stops, scripts)
}

fn order_of(run: &str) -> String {
    let manifest = Manifest::read();
    let order = manifest.run(run).constants.get("Order");
    order.unwrap_or_else(|| panic!("{run} is not a run of Delivery.tla")).trim_matches('"').to_string()
}

fn held<A: Broadcasting, H: Data>(
    run: &'static str,
    system: System<A, H>,
    state: impl Fn(&H) -> State + Send + Sync + 'static,
) -> Conformance {
    let everybody = everybody(system.process_count());
    problem(run, system, [everybody], move |view| state(view.history))
}

/// A system, held against `Delivery`: its messages go to these sets of processes.
pub(crate) fn problem<A: Module, H: Data>(
    run: &'static str,
    system: System<A, H>,
    receivers: impl IntoIterator<Item = Value>,
    state: impl Fn(View<'_, A, H>) -> State + Send + Sync + 'static,
) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Delivery", run, system, state)
        .constant("N", number(processes))
        .constant("Receivers", set(receivers))
        .constant("Messages", by_process(vec![number(u8::MAX); processes]))
}

fn everybody(processes: usize) -> Value {
    set((0..processes).map(number))
}

fn state(deliveries: &Deliveries, before: &BTreeSet<(Message, Message)>) -> State {
    let processes = deliveries.delivered.len();
    let numbers = Numbers::new(&deliveries.broadcast);
    let pair = |(earlier, later): &(Message, Message)| tuple([earlier, later].map(|message| numbers.name(message, 0)));
    variables([
        ("sent", numbers.sent(processes, |_| everybody(processes))),
        ("delivered", by_process(deliveries.delivered.iter().map(|messages| numbers.names(messages)))),
        ("before", set(before.iter().map(pair))),
        ("crashed", set(deliveries.crashed.iter().map(process))),
    ])
}

/// The history that `Delivery` refers to: [`Deliveries`], and the required order between messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ordered {
    deliveries: Deliveries,
    before: BTreeSet<(Message, Message)>,
}

impl Ordered {
    fn observe<A: Broadcasting>(&mut self, order: &str, seen: &ObservationOf<A>) {
        let Deliveries { broadcast, delivered, .. } = &self.deliveries;
        match (order, seen) {
            ("causal", Observation::Request { process, request: Broadcast(payload) }) => {
                let own = broadcast.keys().filter(|(sender, _)| sender == process);
                let known = own.chain(delivered[usize::from(*process)].keys());
                self.before.extend(known.map(|earlier| (*earlier, (*process, *payload))));
            }
            ("total", Observation::Indication { indication: Deliver { sender, payload }, .. }) => {
                let message = (*sender, *payload);
                if !delivered.iter().any(|messages| messages.contains_key(&message)) {
                    self.before.extend(delivered.iter().flat_map(BTreeMap::keys).map(|earlier| (*earlier, message)));
                }
            }
            _ => {}
        }
        self.deliveries.observe::<A>(seen);
    }
}

/// Which numbers the messages of each sender have, if it has sent them in the order of what they say. Equal ones have
/// several.
pub(crate) struct Numbers<'a, M>(BTreeMap<&'a (Id, M), Range<usize>>);

impl<'a, M: Ord> Numbers<'a, M> {
    /// Of messages that were sent so often.
    pub(crate) fn new(sent: &'a BTreeMap<(Id, M), u8>) -> Self {
        let mut next = BTreeMap::<Id, usize>::new();
        let numbered = sent.iter().map(|(message, copies)| {
            let next = next.entry(message.0).or_insert(1);
            let first = *next;
            *next += usize::from(*copies);
            (message, first..*next)
        });
        Numbers(numbered.collect())
    }

    /// `sent` of the spec.
    pub(crate) fn sent(&self, count: usize, receivers: impl Fn(&M) -> Value) -> Value {
        by_process(processes(count).map(|sender| {
            let messages = self.0.iter().filter(|((by, _), _)| *by == sender);
            tuple(messages.flat_map(|((_, said), numbers)| numbers.clone().map(|_| receivers(said))))
        }))
    }

    /// What the spec calls messages that were delivered so often.
    pub(crate) fn names(&self, delivered: &BTreeMap<(Id, M), u8>) -> Value {
        set(delivered.iter().flat_map(|(message, copies)| {
            let copies = 0..usize::from(*copies);
            copies.map(move |copy| self.name(message, copy))
        }))
    }

    /// What the spec calls a copy of a message: if it was not sent, or not so often, as it calls no message.
    fn name(&self, message: &(Id, M), copy: usize) -> Value {
        let number_of_copy = self.0.get(message).and_then(|numbers| numbers.clone().nth(copy));
        tuple([process(message.0), number_of_copy.map_or_else(|| string("never sent"), number)])
    }
}

#[cfg(test)]
mod tests {
    use super::super::{broadcasting, system};
    use super::*;
    use crate::conformance::Report;
    use synod::broadcast::best_effort::BestEffort;
    use synod::broadcast::causal::{Causal, Clocked};
    use synod::broadcast::eager::Eager;
    use synod::broadcast::uniform::Uniform;
    use synod::quorum::Majority;
    use synod::stack::{Layer, Outputs, Stack};

    /// One of three processes broadcasts twice and another once, and any one stops.
    fn three_messages<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
        broadcasting(broadcasting(system(actors).crash_stop(1), 0, [1, 3]), 1, [2])
    }

    /// The same, without a history.
    fn unobserved<A: Broadcasting>(actors: Vec<A>) -> System<A> {
        let script = |payloads: &[Payload]| Script::at_any_time(payloads.iter().copied().map(Broadcast));
        System::new(actors).crash_stop(1).script(0, script(&[1, 3])).script(1, script(&[2]))
    }

    fn causal() -> Vec<Stack<Causal<Payload>, Eager<Clocked<Payload>>>> {
        vec![Stack::new(Causal::new(), Eager::new(3)); 3]
    }

    fn counts(report: Report) -> (u64, u64) {
        println!("{report}");
        Report::conform(std::slice::from_ref(&report));
        (report.mapped, report.pairs)
    }

    #[test]
    fn broadcasts_without_an_order_conform() {
        let best_effort = conformance("MCDelivery", three_messages(vec![BestEffort::new(3); 3])).explore();
        let eager = conformance("MCDelivery", three_messages(vec![Eager::new(3); 3])).explore();
        let uniform = conformance("MCDelivery", three_messages(vec![Uniform::new(Majority::new(3)); 3])).explore();
        // Of k messages, those of others are delivered or not: 4^k, over all that may have been broadcast so far 105.
        // Or somebody has stopped: the one who only listens, or a sender, perhaps before it delivered what it broadcast
        // last.
        let expected = 105 + 105 + (105 + 100) + (105 + 84);
        assert_eq!([best_effort, eager].map(counts), [(expected, 1_707); 2]);
        // Senders wait for others.
        assert_eq!(counts(uniform), (2_178, 7_809));
    }

    #[test]
    fn causal_order_conforms() {
        let fifo = conformance("MCDeliverySender", three_messages(causal())).explore();
        assert_eq!(counts(fifo), (388, 1_222));
        let causal = ordered("MCDeliveryCausal", unobserved(causal())).explore();
        assert_eq!(counts(causal), (741, 2_061));
    }

    #[test]
    fn one_sender_on_fifo_channels_is_in_total_order() {
        let script = Script::at_any_time([Broadcast(1), Broadcast(2)]);
        let system = System::new(vec![Eager::new(3); 3]).network(Network::fifo()).crash_stop(1).script(0, script);
        // How many of a messages the two others have delivered: (a + 1)², which makes 14. The sender may have stopped
        // before it delivered the last.
        assert_eq!(counts(ordered("MCDeliveryTotal", system).explore()), (3 * 14 + 14 + 13, 126));
    }

    #[test]
    fn an_order_that_is_not_kept_is_refused() {
        let eager = || vec![Eager::new(3); 3];
        let fifo = conformance("MCDeliverySender", three_messages(eager())).explore();
        assert!(fifo.is_refused("deliver", "Deliver"), "{fifo}");
        let causal_order = ordered("MCDeliveryCausal", unobserved(eager())).explore();
        assert!(causal_order.is_refused("deliver", "Deliver"), "{causal_order}");
        let total = ordered("MCDeliveryTotal", unobserved(causal())).explore();
        assert!(total.is_refused("request", "Send"), "{total}");
    }

    #[test]
    fn a_message_that_is_delivered_again_is_refused() {
        let duplicating = three_messages(vec![BestEffort::new(3); 3]).network(Network::unordered().duplication(1));
        let report = conformance("MCDelivery", duplicating).explore();
        assert!(report.is_refused("deliver", "Deliver"), "{report}");
        assert!(report.to_string().contains("gains <<0, \"never sent\">>"), "{report}");
    }

    #[test]
    fn equal_payloads_are_told_apart_by_their_numbers() {
        let system = broadcasting(system(vec![Eager::new(2); 2]).crash_stop(1), 0, [1, 1]);
        // The receiver has none, one or two: 1 + 2 + 3. Or one of them has stopped, the sender perhaps before it
        // delivered the last.
        assert_eq!(counts(conformance("MCDelivery", system).explore()), (6 + 6 + (6 + 5), 30));
    }

    #[test]
    #[should_panic = "which `Deliveries` does not record"]
    fn causal_order_needs_more_than_deliveries() {
        conformance("MCDeliveryCausal", three_messages(causal()));
    }

    /// Keeps what comes first from others, and delivers it with what comes next: the later message before the earlier
    /// one.
    #[derive(Clone)]
    struct Backwards;

    impl Layer for Backwards {
        type Request = Broadcast<Payload>;
        type Indication = Deliver<Payload>;
        type RequestBelow = Broadcast<Payload>;
        type IndicationBelow = Deliver<Payload>;
        type State = Vec<Deliver<Payload>>;
        type Storage = ();
        type Timer = ();
        type Random = ();

        fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) -> Self::State {
            Vec::new()
        }

        fn on_request(&self, _: Id, _: &mut Self::State, request: Broadcast<Payload>, out: &mut Outputs<Self>) {
            out.request(request);
        }

        fn on_indication(&self, me: Id, kept: &mut Self::State, news: Deliver<Payload>, out: &mut Outputs<Self>) {
            if news.sender == me {
                out.indicate(news);
            } else if kept.is_empty() {
                kept.push(news);
            } else {
                out.indicate(news);
                kept.drain(..).for_each(|earlier| out.indicate(earlier));
            }
        }
    }

    #[test]
    fn the_order_within_a_step_shows_when_a_process_dies_in_it() {
        let backwards = vec![Stack::new(Backwards, BestEffort::new(2)); 2];
        let system = broadcasting(system(backwards).network(Network::fifo()), 0, [1, 2]);
        conformance("MCDeliverySender", system.clone()).explore().is_not_refused();
        let report = conformance("MCDeliverySender", system.crash_stop(1)).explore();
        assert!(report.is_refused("deliver", "Deliver"), "{report}");
    }
}
