//! A group that runs a ledger, with the interface of a replicated log.

use crate::Payload;
use crate::application::{Head, Ledger};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use synod::consensus::replicated_log::{Indication, Refusal, Request, StateMachine};
use synod::event::{Emit, Event};
use synod::replication::group::{self, Group, Layout, Log};
use synod::stack::{Layer, Outputs, Stack};

/// Returns node `id` of a group of `n`.
pub fn replicated<L: Log<Bookkeeper>>(
    n: usize,
    id: usize,
    create: fn(Bookkeeper, &Layout, Id) -> Group<Bookkeeper, L>,
) -> Stack<Responses, Group<Bookkeeper, L>> {
    Stack::new(Responses, create(Bookkeeper, &Layout::new().group(n), Id::from(id)))
}

/// Applies each numbered command to a [`Ledger`], and indicates the output under that number.
#[derive(Clone, Debug)]
pub struct Bookkeeper;

impl Actor for Bookkeeper {
    type Msg = Event<(u64, Payload), (u64, Head), ()>;
    type State = Ledger;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Ledger {
        Ledger::default()
    }

    fn on_msg(&self, id: Id, ledger: &mut Cow<Ledger>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request((number, command)) = event {
            out.indicate(id, (number, ledger.to_mut().apply(&command)));
        }
    }
}

/// Picks the responses to this node's requests from the indications of the group. Request IDs must be unique among all
/// nodes.
#[derive(Clone, Debug)]
pub struct Responses;

impl Layer for Responses {
    type Request = Request<Payload>;
    type Indication = Indication<Head>;
    type RequestBelow = (u64, Payload);
    type IndicationBelow = group::Indication<(u64, Payload), (u64, Head)>;
    /// The open requests.
    type State = BTreeSet<u64>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) -> BTreeSet<u64> {
        BTreeSet::new()
    }

    fn on_request(&self, _: Id, open: &mut BTreeSet<u64>, request: Request<Payload>, out: &mut Outputs<Self>) {
        match request {
            Request::Propose { number, command } | Request::Read { number, query: command } => {
                open.insert(number);
                out.request((number, command));
            }
            other => out.indicate(Indication::Refused { number: other.number(), reason: Refusal::Unsupported }),
        }
    }

    fn on_indication(&self, _: Id, open: &mut BTreeSet<u64>, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            group::Indication::Replicated { number: index, indication: (number, output) } if open.remove(&number) => {
                out.indicate(Indication::Applied { number, index, output });
            }
            group::Indication::Refused { request: (number, _), .. } => {
                open.remove(&number);
                out.indicate(Indication::Refused { number, reason: Refusal::Full });
            }
            // The snapshot may cover any open request, so their outcomes are unknown.
            group::Indication::Skipped { .. } => {
                std::mem::take(open).into_iter().for_each(|number| out.indicate(Indication::Covered { number }));
            }
            _ => {}
        }
    }
}
