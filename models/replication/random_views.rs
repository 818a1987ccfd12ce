//! The soak system of view-based replication: a configuration service issues random views within its three rules.
//!
//! The last process is the service, and a client with two open calls. Process 0 is in every view and never crashes, so
//! that some replica survives.

use super::views::{Replicating, as_command};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::link::{Deliver, Send, fair_loss::FairLossLinks};
use synod::register::{Indication, Refusal, Request};
use synod::replication::view::{self, View};
use synod::stack::{Both, Either, Layer, Outputs, Stack};
use synod::system::{Faults, Script, System};
use synod_models_common::register::{Atomic, Value, atomic, runs, termination};

/// The number of processes.
pub const PROCESSES: usize = 5;
/// The number of calls that a process may have open.
pub const WINDOW: usize = 2;
const SERVICE: usize = PROCESSES - 1;
/// The number of the last random view. Restarts cause further ones.
const LAST_VIEW: u64 = 8;
const MEMBERS: [&[usize]; 10] =
    [&[0], &[0, 1], &[1, 0], &[0, 1, 2], &[1, 0, 2], &[2, 1, 0], &[0, 3, 1], &[3, 2, 0], &[2, 0, 3], &[1, 3, 0, 2]];

/// Returns the first view.
pub fn first() -> View {
    View::new(0, [0, 1, 2])
}

/// The application of a process. It periodically sends a report to the service.
#[derive(Clone)]
pub struct Application {
    /// Returns the member of a view that serves reads.
    reader: fn(&View) -> Id,
}

/// The number of a process's restarts, and the last view that it has joined since.
type Report = (u8, Option<u64>);

/// The state of an [`Application`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    pending: BTreeMap<u64, Request<Value>>,
    /// The latest report of each process, if this is the service, and the process's own.
    reports: BTreeMap<Id, Report>,
    views: Vec<View>,
    /// The refusals that the requests of the current step must get.
    refusals: Vec<view::BadView>,
}

impl Application {
    fn is_allowed(&self, state: &State, next: &View) -> bool {
        let report = |id| state.reports.get(&id).copied().unwrap_or_default();
        let since_joining = |id| &state.views[report(id).1.unwrap_or(0) as usize..];
        let may_serve_reads = |id| report(id).0 == 0 && since_joining(id).iter().any(|view| (self.reader)(view) == id);
        let first = next.members[0];
        let has_lost_its_replica = matches!(report(first), (1.., None));
        !has_lost_its_replica
            && since_joining(first).iter().all(|view| view.members.contains(&first))
            && (0..SERVICE).map(Id::from).all(|id| next.members.contains(&id) || !may_serve_reads(id))
    }

    fn issue(state: &mut State, view: View, out: &mut Outputs<Self>) {
        state.views.push(view.clone());
        out.request(Either::Second(view::Request::View(view)));
    }
}

impl Layer for Application {
    type Request = Request<Value>;
    type Indication = Indication<Value>;
    type RequestBelow = Either<Send<Report>, view::Request<Option<Value>>>;
    type IndicationBelow = Either<Deliver<Report>, view::Indication<Option<Value>>>;
    type State = State;
    type Storage = u8;
    type Timer = ();
    type Random = usize;

    fn on_start(&self, me: Id, stored: Option<&u8>, out: &mut Outputs<Self>) -> State {
        let restarts = stored.map_or(0, |restarts| restarts + 1);
        out.save(restarts);
        out.set_timer((), Duration::ZERO..Duration::from_millis(10));
        State {
            pending: BTreeMap::new(),
            reports: [(me, (restarts, None))].into(),
            views: vec![first()],
            refusals: Vec::new(),
        }
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(Either::Second(as_command(&request)));
        state.pending.insert(request.number(), request);
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            Either::First(Deliver { from, message }) => {
                let known = state.reports.entry(from).or_default();
                let has_restarted = message.0 > known.0;
                *known = message.max(*known);
                if has_restarted {
                    let mut members = state.views[state.views.len() - 1].members.clone();
                    members.sort_by_key(|member| usize::from(*member) != 0);
                    Self::issue(state, View { number: state.views.len() as u64, members }, out);
                }
            }
            Either::Second(view::Indication::Joined(number)) => state.reports.entry(me).or_default().1 = Some(number),
            Either::Second(view::Indication::Answered(number, value)) => {
                out.indicate(state.pending.remove(&number).expect("a response has a request").answer(value));
            }
            Either::Second(view::Indication::Busy(number)) => {
                state.pending.remove(&number);
                assert_eq!(state.pending.len(), WINDOW, "a process must be busy only if its window is full");
                out.indicate(Indication::Refused { number, reason: Refusal::Busy });
            }
            Either::Second(view::Indication::BadView(_, view::BadView::NoCopy)) => {}
            Either::Second(view::Indication::BadView(_, reason)) => {
                assert_eq!(state.refusals.pop(), Some(reason), "only an invalid view must be refused");
            }
        }
    }

    fn on_timeout(&self, me: Id, state: &mut State, (): &(), out: &mut Outputs<Self>) {
        out.set_timer((), Duration::ZERO..Duration::from_millis(10));
        if usize::from(me) != SERVICE {
            out.request(Either::First(Send { to: SERVICE.into(), message: state.reports[&me] }));
        } else if state.views.len() as u64 <= LAST_VIEW {
            out.choose_random("view", (0..MEMBERS.len()).collect());
        }
    }

    fn on_random(&self, _me: Id, state: &mut State, members: &usize, out: &mut Outputs<Self>) {
        let view = View::new(state.views.len() as u64, MEMBERS[*members].iter().copied());
        if self.is_allowed(state, &view) {
            Self::issue(state, view, out);
        } else {
            // A view with an unknown member must have no effect.
            out.request(Either::Second(view::Request::View(View::new(view.number, [PROCESSES]))));
            out.request(Either::Second(view::Request::View(View::new(0, [SERVICE]))));
            state.refusals = vec![view::BadView::Number, view::BadView::Members];
        }
    }
}

/// A process whose replication layer and links are `A`.
pub type Process<A> = Stack<Application, Both<FairLossLinks<Report>, A>>;

/// Returns the system. `reader` returns the member of a view that serves reads.
pub fn system<A: Replicating>(member: A, reader: fn(&View) -> Id) -> System<Process<A>, Atomic> {
    let process = Stack::new(Application { reader }, Both::new(FairLossLinks::new(), member));
    termination(runs::soak_restarts(atomic(vec![process; PROCESSES]), 2))
        .script(SERVICE, Script::choosing(runs::reads_or_writes(SERVICE)))
        .crash_recovery(Faults::at_most(4).among(1..SERVICE))
        .always("an invalid view is refused at once")
        .processes(|all| all.states().all(|(_, state)| state.layer.refusals.is_empty()))
        .sometimes("a restarted process becomes the first member")
        .processes(|all| {
            let mut restarted = all.states().filter(|(id, state)| matches!(state.layer.reports[id], (1.., Some(_))));
            let view = all.get(SERVICE.into()).state().and_then(|state| state.layer.views.last());
            restarted.any(|(id, _)| view.is_some_and(|view| view.members[0] == id))
        })
}
