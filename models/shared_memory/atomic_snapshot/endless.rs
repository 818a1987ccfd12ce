//! Wait-freedom as a liveness property: a scan completes although a writer updates forever.
//!
//! The update counts and request numbers grow without bound. A normal form makes the system finite, so that a starved
//! scan is a cycle.

use super::Process;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::register::{Indication, Request};
use synod::shared_memory::atomic_snapshot::{AtomicSnapshot, View};
use synod::shared_memory::single_copy::{Message, SingleCopy};
use synod::stack::{Keyed, Layer, Outputs, Stack};
use synod::system::{Life, Network, Parts, Script, System};
use synod_models_common::register::Value;

systems! {
    /// a writer updates forever: a scan eventually completes
    endless_updates: verified(534, endless_updates());
}

/// An application that begins a new update at process 0 whenever the previous one completes.
#[derive(Clone)]
struct Updater;

const UPDATE: Request<Value> = Request::Write { number: 0, value: 1 };

impl Layer for Updater {
    type Request = Request<Value>;
    type Indication = Indication<View<Value>>;
    type RequestBelow = Request<Value>;
    type IndicationBelow = Indication<View<Value>>;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) {
        if me == Id::from(0) {
            out.request(UPDATE);
        }
    }

    fn on_request(&self, _me: Id, (): &mut (), request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(request);
    }

    fn on_indication(&self, _me: Id, (): &mut (), response: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match response {
            Indication::Written { .. } => out.request(UPDATE),
            _ => out.indicate(response),
        }
    }
}

type Updating = Stack<Updater, Process>;

/// Process 1 scans, and process 2 hosts the base register. A channel never has two messages, so FIFO links exclude no
/// run. They make fairness a matter of channels, which the normal form preserves.
fn endless_updates() -> System<Updating> {
    let process = Stack::new(Updater, Stack::new(AtomicSnapshot::new(1), SingleCopy::cells(Id::from(2))));
    let scanner = Id::from(1);
    System::new(vec![process; 3])
        .network(Network::fifo())
        .script(1, Script::in_turn([Request::Read { number: 1 }], |_, _| true))
        .normalize("request numbers are 0, and successive update counts differ by at most 2", renumber)
        .eventually("the scan completes")
        .processes(move |p| p.get(scanner).asked == 1 && p.get(scanner).waiting.is_none())
        .sometimes("an update forces a third collect")
        .processes(move |p| {
            let scan = p.get(scanner).state().and_then(|state| state.below.layer.scan.as_ref());
            scan.is_some_and(|scan| scan.first != scan.last)
        })
}

/// The algorithm never reads a request number, and only tests whether two counts are equal or differ by 2 or more.
fn renumber(parts: &mut Parts<Updating, ()>) {
    let mut counts = Vec::new();
    for process in &mut parts.processes {
        let Life::Up(state) = &mut process.life else { continue };
        let (snapshot, cells) = (&mut state.below.layer, &mut state.below.below);
        snapshot.accesses = 0;
        counts.extend(snapshot.scan.iter_mut().flat_map(|scan| scan.first.iter_mut().chain(&mut scan.last)));
        counts.extend(cells.values_mut().map(|segment| &mut segment.updates));
    }
    for envelope in &mut parts.messages {
        let (number, segment) = match &mut envelope.message {
            Message::Invoke(Keyed { what, .. }) => match what {
                Request::Read { number } => (number, None),
                Request::Write { number, value } => (number, Some(value)),
            },
            Message::Respond(Keyed { what, .. }) => match what {
                Indication::Value { number, value } => (number, value.as_mut()),
                Indication::Written { number } | Indication::Refused { number, .. } => (number, None),
            },
        };
        *number = 0;
        counts.extend(segment.map(|segment| &mut segment.updates));
    }
    let (mut renumbered, mut previous, mut new) = (BTreeMap::new(), 0, 0);
    for count in BTreeSet::from_iter(counts.iter().map(|count| **count)) {
        (previous, new) = (count, new + (count - previous).min(2));
        renumbered.insert(count, new);
    }
    counts.into_iter().for_each(|count| *count = renumbered[count]);
}
