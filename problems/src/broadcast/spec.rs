//! Conformance to `Delivery.tla`, the abstract specification of broadcast.
//!
//! One step of a process is one step of the specification, however many messages it delivers. The order of deliveries
//! within a step shows only in runs where the process crashes mid-step, so the system should allow a crash. Crashes
//! must be permanent.

use super::{BroadcastActor, Deliveries, DeliveryOrder, Payload};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use synod::broadcast::{Broadcast, Deliver};
use synod::event::{Data, processes};
use synod::system::{Network, Observation, ObservationOf, Script, SmallMap, System};
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::{State, Value};

/// The source of `Delivery.tla`.
pub const SOURCE: &str = include_str!("../../tla/Delivery.tla");

type Message = (Id, Payload);

/// Creates a conformance check for a system that has no history yet. Each process must broadcast its payloads in
/// increasing order.
pub fn conformance<A: BroadcastActor>(order: DeliveryOrder, system: System<A>) -> Conformance {
    let first = Ordered { deliveries: Deliveries::among(system.process_count()), before: BTreeSet::new() };
    let system = system.observing(first, move |ordered: &mut Ordered, seen| ordered.observe::<A>(order, seen));
    mapped(order, system, |ordered| state(&ordered.deliveries, &ordered.before))
}

/// Creates a conformance check for a system from [`system`](super::system). Each process must broadcast its payloads in
/// non-decreasing order.
///
/// # Panics
///
/// Panics if `order` is causal or total, which [`Deliveries`] does not record. Use [`conformance`] for those.
pub fn conformance_of<A: BroadcastActor>(order: DeliveryOrder, system: System<A, Deliveries>) -> Conformance {
    let is_recorded = matches!(order, DeliveryOrder::Any | DeliveryOrder::Fifo);
    assert!(is_recorded, "the check needs {order:?} order, which `Deliveries` does not record");
    mapped(order, system, |deliveries| state(deliveries, &BTreeSet::new()))
}

/// Builds a system on `network` in which process `p` broadcasts the payloads in `scripts[p]`.
pub fn scripted<A: BroadcastActor>(actors: Vec<A>, network: Network, scripts: &[&[Payload]]) -> System<A> {
    let system = System::new(actors).network(network);
    scripts.iter().enumerate().fold(system, |system, (process, payloads)| {
        system.script(process, Script::at_any_time(payloads.iter().copied().map(Broadcast)))
    })
}

fn mapped<A: BroadcastActor, H: Data>(
    order: DeliveryOrder,
    system: System<A, H>,
    state: fn(&H) -> State,
) -> Conformance {
    let (run, order) = match order {
        DeliveryOrder::Any => ("MCDelivery", "none"),
        DeliveryOrder::Fifo => ("MCDeliverySender", "sender"),
        DeliveryOrder::Causal => ("MCDeliveryCausal", "causal"),
        DeliveryOrder::Total => ("MCDeliveryTotal", "total"),
    };
    let processes = system.process_count();
    Conformance::from_modules("Delivery", &[("Delivery", SOURCE)], system, move |view| state(view.history))
        .named(run)
        .constant("N", number(processes))
        .constant("Receivers", set([everybody(processes)]))
        .constant("Messages", by_process(vec![number(u8::MAX); processes]))
        .constant("Order", string(order))
        .constant("Recovery", Value::Bool(false))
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
    fn observe<A: BroadcastActor>(&mut self, order: DeliveryOrder, seen: &ObservationOf<A>) {
        let Deliveries { broadcast, delivered, .. } = &self.deliveries;
        match (order, seen) {
            (DeliveryOrder::Causal, Observation::Request { process, request: Broadcast(payload) }) => {
                let own = broadcast.keys().filter(|(sender, _)| sender == process);
                let known = own.chain(delivered[usize::from(*process)].keys());
                self.before.extend(known.map(|earlier| (*earlier, (*process, *payload))));
            }
            (DeliveryOrder::Total, Observation::Indication { indication: Deliver { sender, payload }, .. }) => {
                let message = (*sender, *payload);
                if !delivered.iter().any(|messages| messages.contains_key(&message)) {
                    self.before.extend(delivered.iter().flat_map(SmallMap::keys).map(|earlier| (*earlier, message)));
                }
            }
            _ => {}
        }
        self.deliveries.observe::<A>(seen);
    }
}

/// The sequence numbers by which the specification identifies messages, given that each sender sends its messages in
/// ascending order. Equal messages have a range of numbers. Mappings of point-to-point links use this too.
pub struct Numbers<'a, M>(BTreeMap<&'a (Id, M), Range<usize>>);

impl<'a, M: Ord> Numbers<'a, M> {
    /// Numbers the messages in `sent`, which maps each to the number of times that it was sent.
    pub fn new(sent: &'a SmallMap<(Id, M), u8>) -> Self {
        let mut next = BTreeMap::<Id, usize>::new();
        let numbered = sent.iter().map(|(message, copies)| {
            let next = next.entry(message.0).or_insert(1);
            let first = *next;
            *next += usize::from(*copies);
            (message, first..*next)
        });
        Numbers(numbered.collect())
    }

    /// Returns the variable `sent` for `count` processes.
    pub fn sent(&self, count: usize, receivers: impl Fn(&M) -> Value) -> Value {
        by_process(processes(count).map(|sender| {
            let messages = self.0.iter().filter(|((by, _), _)| *by == sender);
            tuple(messages.flat_map(|((_, said), numbers)| numbers.clone().map(|_| receivers(said))))
        }))
    }

    /// Returns the identifiers of the messages in `delivered`, which maps each to its number of deliveries.
    pub fn names(&self, delivered: &SmallMap<(Id, M), u8>) -> Value {
        set(delivered.iter().flat_map(|(message, copies)| {
            let copies = 0..usize::from(*copies);
            copies.map(move |copy| self.name(message, copy))
        }))
    }

    /// Returns the identifier of a copy of a message, or an invalid one if fewer copies were sent.
    fn name(&self, message: &(Id, M), copy: usize) -> Value {
        let number_of_copy = self.0.get(message).and_then(|numbers| numbers.clone().nth(copy));
        tuple([process(message.0), number_of_copy.map_or_else(|| string("never sent"), number)])
    }
}

#[cfg(test)]
mod tests {
    use super::super::{script, system};
    use super::*;
    use synod::broadcast::best_effort::BestEffort;
    use synod::broadcast::causal::{Causal, Clocked};
    use synod::broadcast::eager::Eager;
    use synod::broadcast::uniform::Uniform;
    use synod::quorum::Majority;
    use synod::stack::{Layer, Outputs, Stack};
    use synod_testkit::conformance::Report;

    /// Of three processes, one broadcasts twice and another once. Any one process may crash.
    fn three_messages<A: BroadcastActor>(actors: Vec<A>) -> System<A, Deliveries> {
        script(script(system(actors).crash_stop(1), 0, [1, 3]), 1, [2])
    }

    /// Like `three_messages`, but without a history.
    fn unobserved<A: BroadcastActor>(actors: Vec<A>) -> System<A> {
        let requests = |payloads: &[Payload]| Script::at_any_time(payloads.iter().copied().map(Broadcast));
        System::new(actors).crash_stop(1).script(0, requests(&[1, 3])).script(1, requests(&[2]))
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
        let best_effort = conformance_of(DeliveryOrder::Any, three_messages(vec![BestEffort::new(3); 3])).explore();
        let eager = conformance_of(DeliveryOrder::Any, three_messages(vec![Eager::new(3); 3])).explore();
        let uniform =
            conformance_of(DeliveryOrder::Any, three_messages(vec![Uniform::new(Majority::new(3)); 3])).explore();
        // With k broadcasts, each of the two other processes may have delivered each one: 4^k states, or 105 over all
        // script prefixes. The other terms count a crash: of the process that only receives, or of a sender, possibly
        // before it delivered its own last broadcast.
        let expected = 105 + 105 + (105 + 100) + (105 + 84);
        assert_eq!([best_effort, eager].map(counts), [(expected, 1_707); 2]);
        // In uniform broadcast, a sender waits for acknowledgements before it delivers.
        assert_eq!(counts(uniform), (2_178, 7_809));
    }

    #[test]
    fn causal_order_conforms() {
        let fifo = conformance_of(DeliveryOrder::Fifo, three_messages(causal())).explore();
        assert_eq!(counts(fifo), (388, 1_222));
        let causal = conformance(DeliveryOrder::Causal, unobserved(causal())).explore();
        assert_eq!(counts(causal), (741, 2_061));
    }

    #[test]
    fn one_sender_on_fifo_channels_is_in_total_order() {
        let requests = Script::at_any_time([Broadcast(1), Broadcast(2)]);
        let system = System::new(vec![Eager::new(3); 3]).network(Network::fifo()).crash_stop(1).script(0, requests);
        // After a broadcasts, the two receivers have (a + 1)² combinations of deliveries, 14 in total. The sender may
        // also crash before it delivers its last broadcast.
        assert_eq!(counts(conformance(DeliveryOrder::Total, system).explore()), (3 * 14 + 14 + 13, 126));
    }

    #[test]
    fn an_order_violation_is_rejected() {
        let eager = || vec![Eager::new(3); 3];
        let fifo = conformance_of(DeliveryOrder::Fifo, three_messages(eager())).explore();
        assert!(fifo.is_refused("deliver", "Deliver"), "{fifo}");
        let causal_order = conformance(DeliveryOrder::Causal, unobserved(eager())).explore();
        assert!(causal_order.is_refused("deliver", "Deliver"), "{causal_order}");
        let total = conformance(DeliveryOrder::Total, unobserved(causal())).explore();
        assert!(total.is_refused("request", "Send"), "{total}");
    }

    #[test]
    fn a_duplicate_delivery_is_rejected() {
        let duplicating = three_messages(vec![BestEffort::new(3); 3]).network(Network::unordered().duplication(1));
        let report = conformance_of(DeliveryOrder::Any, duplicating).explore();
        assert!(report.is_refused("deliver", "Deliver"), "{report}");
        assert!(report.to_string().contains("gains <<0, \"never sent\">>"), "{report}");
    }

    #[test]
    fn equal_payloads_are_distinguished_by_sequence_number() {
        let system = script(system(vec![Eager::new(2); 2]).crash_stop(1), 0, [1, 1]);
        // After 0, 1 or 2 broadcasts, the receiver has 1 + 2 + 3 states. The other terms count a crash of either
        // process; the sender may crash before it delivers its last broadcast.
        assert_eq!(counts(conformance_of(DeliveryOrder::Any, system).explore()), (6 + 6 + (6 + 5), 30));
    }

    #[test]
    #[should_panic = "which `Deliveries` does not record"]
    fn causal_order_needs_more_than_deliveries() {
        conformance_of(DeliveryOrder::Causal, three_messages(causal()));
    }

    /// Buffers a message from another process until the next one arrives, then delivers the two in reverse order.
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
    fn a_mid_step_crash_exposes_the_delivery_order_within_a_step() {
        let backwards = vec![Stack::new(Backwards, BestEffort::new(2)); 2];
        let system = script(system(backwards).network(Network::fifo()), 0, [1, 2]);
        conformance_of(DeliveryOrder::Fifo, system.clone()).explore().is_not_refused();
        let report = conformance_of(DeliveryOrder::Fifo, system.crash_stop(1)).explore();
        assert!(report.is_refused("deliver", "Deliver"), "{report}");
    }
}
