//! A workload for view-based replication in which a member restarts and is removed from the view because it crashed.

use super::views::{Replicating, as_command};
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::link::{Deliver, Send, fair_loss::FairLossLinks};
use synod::register::{Indication, Request};
use synod::replication::view::{self, View};
use synod::stack::{Both, Either, Layer, Outputs, Stack};
use synod::system::{Faults, Limit, Network, System};
use synod_models_common::register::runs::{Scripts, doing};
use synod_models_common::register::{Atomic, Value, atomic};

/// The application of two members. Process 0 issues the planned views when it starts.
///
/// Process 1 reports its restart, which proves that it had crashed. Process 0 then removes it from the view, while
/// older views may still be in flight to it.
#[derive(Clone)]
pub struct Operator {
    planned: &'static [&'static [usize]],
}

impl Layer for Operator {
    type Request = Request<Value>;
    type Indication = Indication<Value>;
    type RequestBelow = Either<Send<()>, view::Request<Option<Value>>>;
    type IndicationBelow = Either<Deliver<()>, view::Indication<Option<Value>>>;
    /// The pending request.
    type State = Option<Request<Value>>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, stored: Option<&()>, out: &mut Outputs<Self>) -> Self::State {
        out.save(());
        if stored.is_some() {
            out.request(Either::First(Send { to: Id::from(0), message: () }));
        } else if me == Id::from(0) {
            for (number, members) in (1..).zip(self.planned) {
                out.request(Either::Second(view::Request::View(View::new(number, members.iter().copied()))));
            }
        }
        None
    }

    fn on_request(&self, _me: Id, pending: &mut Self::State, request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(Either::Second(as_command(pending.insert(request))));
    }

    fn on_indication(&self, _me: Id, pending: &mut Self::State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(_) => {
                out.request(Either::Second(view::Request::View(View::new(self.planned.len() as u64 + 1, [0]))))
            }
            Either::Second(view::Indication::Answered(_, value)) => {
                out.indicate(pending.take().expect("an answer has a request").answer(value))
            }
            Either::Second(_) => {}
        }
    }
}

const SCRIPTS: Scripts = &[&[Write(1)], &[Read]];

/// Process 1 is the reader of the last planned view, and restarts once. `member` must run on ordered links.
pub fn restarting<A: Replicating>(
    member: A,
    planned: &'static [&'static [usize]],
) -> System<Stack<Operator, Both<FairLossLinks<()>, A>>, Atomic> {
    doing(atomic(vec![Stack::new(Operator { planned }, Both::new(FairLossLinks::new(), member)); 2]), SCRIPTS)
        .without_property("termination")
        .network(Network::unordered().loss(Limit::Unlimited).duplication(1))
        // A late message and a duplicate stand for the retransmissions.
        .firings(0)
        .crash_recovery(Faults::at_most(1).among([1]))
        .sometimes("the restarted member has a read pending")
        .everything(|view| {
            let mut states = view.processes.states();
            view.spent.crashes > 0 && states.any(|(id, state)| id == Id::from(1) && state.layer.is_some())
        })
}
