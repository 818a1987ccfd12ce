//! Links and broadcasts, checked against `tla/broadcast/Delivery.tla`.

use super::{Entry, Mapped, Unmapped, numbers, step, translated};
use std::collections::BTreeSet;
use synod::broadcast::{self, Broadcast, durable_causal};
use synod::link;
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, set, string, tuple, variables};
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

/// Maps a history without restarts. Unless messages are delivered `once`, repeated deliveries are ignored.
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
    let traces = orders.iter().map(|order| trace(n, once, order, history));
    Ok(Mapped { traces: traces.collect::<Result<_, _>>()?, end: None })
}

/// A sender, and the number of its message, from 1.
type Message = (usize, usize);

struct Delivery<'h> {
    sent: Vec<Vec<&'h Sent>>,
    delivered: Vec<BTreeSet<Message>>,
    before: BTreeSet<(Message, Message)>,
    crashed: BTreeSet<usize>,
}

fn trace(n: usize, once: bool, order: &str, history: &[Entry<Sent, Delivered>]) -> Result<Trace, Unmapped> {
    let (before, crashed) = Default::default();
    let mut now = Delivery { sent: vec![Vec::new(); n], delivered: vec![BTreeSet::new(); n], before, crashed };
    let mut trace = Trace::new("Delivery", now.state()).traced_by(TRACED);
    for entry in history {
        let node = entry.node;
        match &entry.event {
            Observed::Request(sent) => {
                let new = (node, now.sent[node].len() + 1);
                let earlier = (1..new.1).map(|number| (node, number)).chain(now.delivered[node].iter().copied());
                now.before.extend(earlier.filter(|_| order == "causal").map(|earlier| (earlier, new)));
                now.sent[node].push(sent);
            }
            Observed::Indication(Delivered(from, payload)) => {
                let sent = now.sent.get(*from).into_iter().flatten().zip(1..);
                let alike = sent.filter(|(Sent(to, sent), _)| sent == payload && to.is_none_or(|to| to == node));
                let mut alike = alike.map(|(_, number)| (*from, number)).peekable();
                if alike.peek().is_none() {
                    return Err(Unmapped::Impossible(entry.at, "a message is delivered but was never sent"));
                }
                match alike.find(|message| !now.delivered[node].contains(message)) {
                    Some(new) => now.deliver(node, new, order == "total"),
                    None if once => return Err(Unmapped::Impossible(entry.at, "a message is delivered twice")),
                    None => continue,
                }
            }
            _ => _ = now.crashed.insert(node),
        }
        step(&mut trace, entry, now.state());
    }
    let receivers = now.sent.iter().flatten().map(|sent| now.receivers(sent)).chain([numbers(0..n)]);
    Ok(trace
        .constant("N", number(n))
        .constant("Receivers", set(receivers))
        .constant("Messages", by_process(now.sent.iter().map(|sent| number(sent.len()))))
        .constant("Order", string(order))
        .constant("Recovery", tla_eval::Value::Bool(false)))
}

impl Delivery<'_> {
    fn deliver(&mut self, node: usize, new: Message, is_total: bool) {
        if is_total && !self.delivered.iter().any(|delivered| delivered.contains(&new)) {
            self.before.extend(self.delivered.iter().flatten().map(|earlier| (*earlier, new)));
        }
        self.delivered[node].insert(new);
    }

    fn receivers(&self, Sent(to, _): &Sent) -> tla_eval::Value {
        to.map_or_else(|| numbers(0..self.sent.len()), |to| numbers([to]))
    }

    fn state(&self) -> State {
        let message = |(sender, place): &Message| tuple([number(*sender), number(*place)]);
        variables([
            ("sent", by_process(self.sent.iter().map(|sent| tuple(sent.iter().map(|sent| self.receivers(sent)))))),
            ("delivered", by_process(self.delivered.iter().map(|delivered| set(delivered.iter().map(message))))),
            ("before", set(self.before.iter().map(|(first, second)| tuple([message(first), message(second)])))),
            ("crashed", numbers(self.crashed.iter().copied())),
        ])
    }
}
