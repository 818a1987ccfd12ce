//! Workloads for view-based replication. The state machine is a register; the last process is a client and issues the
//! views.

use stateright::actor::Id;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::consistency::Operation::{Read, Write};
use synod::detector::{
    self,
    oracle::{CrashNotification, Oracle},
};
use synod::event::Module;
use synod::register::{Indication, Request};
use synod::replication::view::{self, View};
use synod::stack::{Both, Either, Layer, Outputs, Stack};
use synod::system::{Faults, Network, System};
use synod_models_common::register::journal::Journal;
use synod_models_common::register::runs::{Scripts, doing};
use synod_models_common::register::{Atomic, Value, atomic};

/// An actor that replicates a [journal](synod_models_common::register::journal).
pub trait Replicating:
    Module<Request = view::Request<Option<Value>>, Indication = view::Indication<Option<Value>>> + Clone
{
}
impl<A: Module<Request = view::Request<Option<Value>>, Indication = view::Indication<Option<Value>>> + Clone>
    Replicating for A
{
}

/// A process that contains the replication layer.
pub trait Host: Module {
    /// The state of that layer.
    type Member;

    /// Returns the layer's state.
    fn member(state: &Self::State) -> &Self::Member;
    /// Returns the layer's storage.
    fn saved(storage: &Self::Storage) -> Option<&(u64, View)>;
}

impl<L, X, P, B> Host for Stack<L, Both<X, Stack<P, B>>>
where
    L: Layer<RequestBelow = Either<X::Request, P::Request>, IndicationBelow = Either<X::Indication, P::Indication>>,
    X: Module,
    P: Layer<Storage = (u64, View)>,
    B: Module<Request = P::RequestBelow, Indication = P::IndicationBelow>,
{
    type Member = P::State;

    fn member(state: &Self::State) -> &P::State {
        &state.below.second.layer
    }

    fn saved(storage: &Self::Storage) -> Option<&(u64, View)> {
        storage.below.as_ref()?.1.as_ref()?.layer.as_deref()
    }
}

/// An actor with its application.
pub type Used<A> = Stack<User, Both<Oracle, A>>;

/// A constructor for a process, given the number of processes and the initial view.
pub type Make<A> = fn(usize, View) -> A;

/// An application. On the last process it removes crashed members from the view, and issues the planned views at any
/// time.
#[derive(Clone)]
pub struct User {
    members: usize,
    planned: &'static [&'static [usize]],
}

impl User {
    fn plan(&self, view: &View, out: &mut Outputs<Self>) {
        if (view.number as usize) < self.planned.len() {
            out.set_timer((), Duration::ZERO..Duration::from_millis(10));
        }
    }
}

impl Layer for User {
    type Request = Request<Value>;
    type Indication = Indication<Value>;
    type RequestBelow = Either<detector::Request, view::Request<Option<Value>>>;
    type IndicationBelow = Either<detector::Indication, view::Indication<Option<Value>>>;
    /// The pending request, and the last view that was issued.
    type State = (Option<Request<Value>>, View);
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> Self::State {
        let view = View::new(0, 0..self.members);
        if usize::from(me) == self.members {
            self.plan(&view, out);
        }
        (None, view)
    }

    fn on_request(&self, _me: Id, (asked, _): &mut Self::State, request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(Either::Second(as_command(asked.insert(request))));
    }

    fn on_indication(
        &self,
        me: Id,
        (asked, view): &mut Self::State,
        below: Self::IndicationBelow,
        out: &mut Outputs<Self>,
    ) {
        match below {
            Either::First(detector::Indication::Suspect(stopped)) if usize::from(me) == self.members => {
                view.number += 1;
                view.members.retain(|member| *member != stopped);
                out.request(Either::Second(view::Request::View(view.clone())));
            }
            Either::Second(view::Indication::Answered(_, value)) => {
                out.indicate(asked.take().expect("an answer has a request").answer(value))
            }
            _ => {}
        }
    }

    fn on_timeout(&self, _me: Id, (_, view): &mut Self::State, (): &(), out: &mut Outputs<Self>) {
        *view = View::new(view.number + 1, self.planned[view.number as usize].iter().copied());
        out.request(Either::Second(view::Request::View(view.clone())));
        self.plan(view, out);
    }
}

/// Translates an operation of the register to a request for the journal.
pub fn as_command(request: &Request<Value>) -> view::Request<Option<Value>> {
    match *request {
        Request::Read { number } => view::Request::Read { number, query: None },
        Request::Write { number, value } => view::Request::Apply { number, command: Some(value) },
    }
}

/// Returns `members` members, and the process that issues the `planned` views.
pub fn group<A: Replicating>(make: Make<A>, members: usize, planned: &'static [&'static [usize]]) -> Vec<Used<A>> {
    vec![
        Stack::new(User { members, planned }, Both::new(Oracle::new(), make(members + 1, View::new(0, 0..members))));
        members + 1
    ]
}

/// No process crashes, and the views change as planned.
pub fn changing<A: Replicating>(
    make: Make<A>,
    planned: &'static [&'static [usize]],
    scripts: Scripts,
) -> System<Used<A>, Atomic> {
    doing(atomic(group(make, scripts.len() - 1, planned)), scripts).network(Network::fifo())
}

/// All members but one may crash.
pub fn stopping<A: Replicating>(
    make: Make<A>,
    copy: fn(&A::State) -> Option<&Journal>,
    scripts: Scripts,
) -> System<Used<A>, Atomic> {
    let members = scripts.len() - 1;
    changing(make, &[], scripts)
        .crash_stop(Faults::at_most(members as u8 - 1).among(0..members))
        .crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
        .finally("replicas are equal, with no duplicate command")
        .processes(move |p| {
            let copies = || p.states().filter_map(|(_, state)| copy(&state.below.second));
            copies().min() == copies().max()
                && copies().all(|Journal(commands)| BTreeSet::from_iter(commands).len() == commands.len())
        })
}

/// Two members and the client: two of these processes write, and two read.
pub const TWO: Scripts = &[&[Read], &[Write(2)], &[Write(1), Read]];
/// The first of three members writes, and the client reads twice.
pub const THREE: Scripts = &[&[Write(1)], &[], &[], &[Read, Read]];
/// The client writes, and both members read.
pub const READERS: Scripts = &[&[Read], &[Read], &[Write(1)]];
