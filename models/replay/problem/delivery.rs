//! Links and broadcasts, checked against `tla/broadcast/Delivery.tla`.

use super::{Entry, Mapped, Unmapped, description, numbers, translated};
use std::collections::{BTreeMap, BTreeSet};
use synod::broadcast::{self, Broadcast, durable_causal};
use synod::link;
use synod::runtime::replay::Observed;
use synod_models::conformance::value::{by_process, number, set, string, tuple, variables};
use synod_models::conformance::{Follower, Trace};
use synod_nodes::Payload;
use synod_nodes::problem::Order;
use synod_nodes::value::Indication;
use tla_eval::State;

/// A request to send a payload to a node, or to all.
#[derive(Clone, Debug)]
pub struct Sent(pub Option<usize>, pub Payload);

/// The delivery of a payload from a node.
#[derive(Clone, Debug)]
pub struct Delivered(pub usize, pub Payload);

type Logged = durable_causal::Indication<Payload, Payload>;

/// Returns the history of links.
pub fn of_links(history: &[Entry]) -> Vec<Entry<Sent, Delivered>> {
    translated(
        history,
        |_, request| {
            let link::Send::<Payload> { to, message } = request.get();
            Some(Sent(Some(usize::from(*to)), message.clone()))
        },
        |indication| {
            let link::Deliver::<Payload> { from, message } = indication.get();
            [Delivered(usize::from(*from), message.clone())]
        },
    )
}

/// Returns the history of a broadcast.
pub fn of_broadcast(logged: bool, history: &[Entry]) -> Vec<Entry<Sent, Delivered>> {
    translated(
        history,
        |_, request| match logged.then(|| request.get::<durable_causal::Request<Payload, Payload>>()) {
            None => Some(Sent(None, request.get::<Broadcast<Payload>>().0.clone())),
            Some(durable_causal::Request::Broadcast(payload)) => Some(Sent(None, payload.clone())),
            Some(_) => None,
        },
        |indication| deliveries(logged, indication),
    )
}

/// Returns the deliveries in an indication of a broadcast.
pub fn deliveries(logged: bool, indication: &Indication) -> Vec<Delivered> {
    let all: &[broadcast::Deliver<Payload>] = match logged.then(|| indication.get::<Logged>()) {
        None => std::slice::from_ref(indication.get()),
        Some(Logged::Deliver(all)) => all,
        Some(_) => &[],
    };
    all.iter().map(|delivery| Delivered(delivery.sender.into(), delivery.payload.clone())).collect()
}

pub(super) fn is_merge(entry: &Entry) -> bool {
    matches!(&entry.event, Observed::Indication(indication) if matches!(indication.get(), Logged::Merge(_)))
}

const TRACED: &str = r"
TracedSend == \E p \in Correct : sent'[p] # sent[p] /\ \E receivers \in Receivers : Send(p, receivers, {})
TracedDeliver == \E p \in Correct : \E new \in {delivered'[p] \ delivered[p]} :
    new # {} /\ new \subseteq Awaited(p) /\ Deliver(p, new)
Traced == TracedSend \/ TracedDeliver \/ NextCrash";

/// The most messages that some receiver awaits, and the most pairs of them that are ordered.
const MESSAGES_MAX: usize = 255;
const PAIRS_MAX: usize = 2_048;

/// Maps a history without restarts. Unless messages are delivered `once`, repeated deliveries are ignored.
///
/// A message leaves the state when each of its receivers has delivered it or has stopped. No later step can violate an
/// order with it, so the check takes linear time. It ends if more than 255 messages remain, or if more than 2,048 pairs
/// of them are in a causal or total order.
///
/// # Errors
///
/// When a delivery matches no message.
pub fn map(n: usize, once: bool, order: Order, history: &[Entry<Sent, Delivered>]) -> Result<Mapped, Unmapped> {
    let orders: &[&str] = match order {
        Order::None => &["none"],
        Order::Fifo => &["sender"],
        Order::Causal => &["causal"],
        Order::Total => &["total"],
        Order::TotalCausal => &["total", "causal"],
    };
    let mut reports = Vec::new();
    let mut ends = Vec::new();
    for order in orders {
        let mut delivery = Delivery::new(n, once, order);
        let mut end = Ok(None);
        reports.push(delivery.trace(history).follow(|follower| end = delivery.follow(history, follower)));
        ends.extend(end?);
    }
    Ok(Mapped::of_reports(reports.into_iter(), ends.into_iter().min()))
}

/// A sender, and the index in the history at which it has sent the message.
type Message = (usize, usize);

/// The variables of the specification, without the messages that no receiver awaits.
struct Delivery<'h> {
    once: bool,
    order: &'static str,
    sent: BTreeMap<Message, &'h Sent>,
    delivered: Vec<BTreeSet<Message>>,
    before: BTreeSet<(Message, Message)>,
    crashed: BTreeSet<usize>,
    /// The sender, receiver and payload of every message, also of a forgotten one.
    ever_sent: BTreeSet<(usize, Option<usize>, &'h Payload)>,
}

impl<'h> Delivery<'h> {
    fn new(n: usize, once: bool, order: &'static str) -> Self {
        Delivery {
            once,
            order,
            sent: BTreeMap::new(),
            delivered: vec![BTreeSet::new(); n],
            before: BTreeSet::new(),
            crashed: BTreeSet::new(),
            ever_sent: BTreeSet::new(),
        }
    }

    /// Returns a trace without steps, whose constants allow the messages of `history`.
    fn trace(&self, history: &[Entry<Sent, Delivered>]) -> Trace {
        let n = self.delivered.len();
        let receivers = history.iter().filter_map(|entry| match &entry.event {
            Observed::Request(sent) => Some(numbers(self.receivers(sent))),
            _ => None,
        });
        Trace::new("Delivery", self.state())
            .traced_by(TRACED)
            .constant("N", number(n))
            .constant("Receivers", set(receivers.chain([numbers(0..n)])))
            .constant("Messages", by_process((0..n).map(|_| number(MESSAGES_MAX))))
            .constant("Order", string(self.order))
            .constant("Recovery", tla_eval::Value::Bool(false))
    }

    /// Checks the events. Returns the index of the first one that exceeds a limit.
    fn follow(
        &mut self,
        history: &'h [Entry<Sent, Delivered>],
        follower: &mut Follower<'_>,
    ) -> Result<Option<usize>, Unmapped> {
        for (index, entry) in history.iter().enumerate() {
            match &entry.event {
                Observed::Request(sent) => self.send((entry.node, index), sent),
                Observed::Indication(delivered) => match self.identify(entry, delivered)? {
                    Some(message) => self.deliver(entry.node, message),
                    None => continue,
                },
                _ => _ = self.crashed.insert(entry.node),
            }
            if self.sent.len() > MESSAGES_MAX || self.before.len() > PAIRS_MAX {
                return Ok(Some(entry.at));
            }
            follower.step(entry.at, &description(entry), &self.state());
            if follower.is_refused() {
                break;
            }
            if self.forget() {
                follower.continue_from(&self.state());
            }
        }
        Ok(None)
    }

    fn send(&mut self, new: Message, sent: &'h Sent) {
        let (sender, _) = new;
        if self.order == "causal" {
            let own = self.sent.keys().filter(|(from, _)| *from == sender);
            self.before.extend(own.chain(&self.delivered[sender]).map(|earlier| (*earlier, new)));
        }
        self.sent.insert(new, sent);
        let Sent(to, payload) = sent;
        self.ever_sent.insert((sender, *to, payload));
    }

    /// Returns the earliest message that a delivery can be of, or `None` if it repeats one and may do so.
    fn identify(&self, entry: &Entry<Sent, Delivered>, delivered: &Delivered) -> Result<Option<Message>, Unmapped> {
        let Delivered(from, payload) = delivered;
        let node = entry.node;
        let is_awaited = |(message, sent): &(&Message, &&Sent)| {
            sent.1 == *payload && self.receivers(sent).contains(&node) && !self.delivered[node].contains(message)
        };
        if let Some((message, _)) = self.sent.range((*from, 0)..=(*from, usize::MAX)).find(is_awaited) {
            return Ok(Some(*message));
        }
        if ![None, Some(node)].iter().any(|to| self.ever_sent.contains(&(*from, *to, payload))) {
            return Err(Unmapped::Impossible(entry.at, "a message is delivered but was never sent"));
        }
        if self.once { Err(Unmapped::Impossible(entry.at, "a message is delivered twice")) } else { Ok(None) }
    }

    fn deliver(&mut self, node: usize, new: Message) {
        if self.order == "total" && !self.delivered.iter().any(|delivered| delivered.contains(&new)) {
            self.before.extend(self.delivered.iter().flatten().map(|earlier| (*earlier, new)));
        }
        self.delivered[node].insert(new);
    }

    /// Removes the messages that no running receiver awaits. Returns whether there were any.
    fn forget(&mut self) -> bool {
        let is_settled = |message: &Message, sent: &Sent| {
            let has_delivered = |node: usize| self.delivered.get(node).is_some_and(|own| own.contains(message));
            self.receivers(sent).all(|node| has_delivered(node) || self.crashed.contains(&node))
        };
        let settled = self.sent.iter().filter(|(message, sent)| is_settled(message, sent));
        let settled = BTreeSet::from_iter(settled.map(|(message, _)| *message));
        self.sent.retain(|message, _| !settled.contains(message));
        self.delivered.iter_mut().for_each(|own| own.retain(|message| !settled.contains(message)));
        self.before.retain(|(first, second)| !settled.contains(first) && !settled.contains(second));
        !settled.is_empty()
    }

    fn receivers(&self, Sent(to, _): &Sent) -> std::ops::Range<usize> {
        to.map_or(0..self.delivered.len(), |to| to..to + 1)
    }

    /// The specification numbers each sender's messages from 1.
    fn state(&self) -> State {
        let mut sent = vec![Vec::new(); self.delivered.len()];
        let mut places = BTreeMap::new();
        for (message @ (sender, _), request) in &self.sent {
            sent[*sender].push(numbers(self.receivers(request)));
            places.insert(message, sent[*sender].len());
        }
        let message = |message: &Message| tuple([number(message.0), number(places[message])]);
        variables([
            ("sent", by_process(sent.into_iter().map(tuple))),
            ("delivered", by_process(self.delivered.iter().map(|delivered| set(delivered.iter().map(message))))),
            ("before", set(self.before.iter().map(|(first, second)| tuple([message(first), message(second)])))),
            ("crashed", numbers(self.crashed.iter().copied())),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    type Event = (usize, Observed<Sent, Delivered>);

    fn send(node: usize, number: u64) -> Event {
        (node, Observed::Request(Sent(None, Payload::numbered(number, 0))))
    }

    fn deliver(node: usize, from: usize, number: u64) -> Event {
        (node, Observed::Indication(Delivered(from, Payload::numbered(number, 0))))
    }

    /// Maps a history of two nodes, in which both deliver 300 messages before `events`. Returns the indices among
    /// `events` of the one that is refused, and of the first that is left out.
    fn after_a_long_run(order: Order, events: &[Event]) -> (Option<usize>, Option<usize>) {
        let mut all = Vec::from_iter((0..300).flat_map(|number| {
            let sender = number as usize % 2;
            [send(sender, number), deliver(0, sender, number), deliver(1, sender, number)]
        }));
        let start = all.len();
        all.extend_from_slice(events);
        let history = Vec::from_iter(all.into_iter().enumerate().map(|(at, (node, event))| Entry { at, node, event }));
        match map(2, true, order, &history) {
            Ok(Mapped { report, end }) => {
                let refused = report.expect("there is a trace").refusal.map(|refusal| refusal.place - start);
                (refused, end.map(|end| end - start))
            }
            Err(Unmapped::Impossible(at, _)) => (Some(at - start), None),
            Err(unknown) => panic!("{unknown:?}"),
        }
    }

    #[test]
    fn a_long_run_is_checked_to_its_end() {
        for order in [Order::None, Order::Fifo, Order::TotalCausal] {
            assert_eq!(after_a_long_run(order, &[]), (None, None));
        }
    }

    #[test]
    fn each_order_is_still_checked_after_messages_were_forgotten() {
        let fifo = [send(0, 501), send(0, 502), deliver(1, 0, 502)];
        assert_eq!(after_a_long_run(Order::Fifo, &fifo), (Some(2), None));
        let causal = [send(0, 501), deliver(1, 0, 501), send(1, 502), deliver(0, 1, 502)];
        assert_eq!(after_a_long_run(Order::Causal, &causal), (Some(3), None));
        let total = [send(0, 501), send(1, 502), deliver(0, 0, 501), deliver(1, 1, 502)];
        assert_eq!(after_a_long_run(Order::Total, &total), (Some(3), None));
    }

    #[test]
    fn a_forgotten_message_cannot_be_delivered_again() {
        assert_eq!(after_a_long_run(Order::None, &[deliver(1, 0, 0)]), (Some(0), None));
    }

    #[test]
    fn a_backlog_ends_the_check_unless_its_receiver_has_stopped() {
        let mut events = Vec::from_iter((501..800).flat_map(|number| [send(0, number), deliver(0, 0, number)]));
        assert_eq!(after_a_long_run(Order::None, &events), (None, Some(2 * MESSAGES_MAX)));
        events.insert(0, (1, Observed::Stop));
        assert_eq!(after_a_long_run(Order::None, &events), (None, None));
    }
}
