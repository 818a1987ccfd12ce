//! Primary-backup replication whose members obtain their views from an arbitration server. The last process is a client
//! and hosts the server.

use crate::views::as_command;
use stateright::actor::Id;
use std::time::Duration;
use synod::consensus::replicated_log::StateMachine;
use synod::consistency::Operation::{Read, Write};
use synod::detector::{self, oracle::CrashNotification, oracle::Oracle};
use synod::register::{Indication, Request};
use synod::replication::primary_backup::arbitration::{Arbitration, Command, Denial};
use synod::replication::view::{self, View};
use synod::shared_memory::single_copy::SingleCopy;
use synod::stack::Either::{First, Second};
use synod::stack::{Both, Either, Layer, Outputs, Stack};
use synod::system::{Faults, Network, System};
use synod_models_common::register::runs::{Scripts, doing};
use synod_models_common::register::{Atomic, Value, atomic};

/// For each member, the member lists that it proposes one after another, at any time.
type Plans = &'static [&'static [&'static [usize]]];

/// The response of the server to a proposed view, or `None` to a report.
type Response = Option<Result<View, Denial>>;

/// The application of a process. A backup that suspects the primary proposes itself in its place.
#[derive(Clone)]
pub struct Member {
    first: View,
    planned: &'static [&'static [usize]],
}

/// The state of a [`Member`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    pending: Option<Request<Value>>,
    /// The view in the server's last response.
    known: View,
    granted: Vec<View>,
    denials: usize,
}

impl Member {
    fn plan(&self, state: &State, out: &mut Outputs<Self>) {
        if state.granted.len() + state.denials < self.planned.len() {
            out.set_timer((), Duration::ZERO..Duration::from_millis(10));
        }
    }
}

impl Layer for Member {
    type Request = Request<Value>;
    type Indication = Indication<Value>;
    type RequestBelow = Either<Either<detector::Request, Command>, view::Request<Option<Value>>>;
    type IndicationBelow = Either<Either<detector::Indication, Response>, view::Indication<Option<Value>>>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        let state = State { pending: None, known: self.first.clone(), granted: Vec::new(), denials: 0 };
        self.plan(&state, out);
        state
    }

    fn on_request(&self, _me: Id, state: &mut State, request: Request<Value>, out: &mut Outputs<Self>) {
        out.request(Second(as_command(state.pending.insert(request))));
    }

    fn on_timeout(&self, _me: Id, state: &mut State, (): &(), out: &mut Outputs<Self>) {
        let members = self.planned[state.granted.len() + state.denials].iter().copied();
        out.request(First(Second(Command::TestAndSet(View::new(state.known.number + 1, members)))));
    }

    fn on_indication(&self, me: Id, state: &mut State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let View { number, members } = &state.known;
        match below {
            First(First(detector::Indication::Suspect(process))) if process == members[0] && members.contains(&me) => {
                let others = members[1..].iter().filter(|member| **member != me);
                let next = View { number: number + 1, members: [&me].into_iter().chain(others).copied().collect() };
                out.request(First(Second(Command::TestAndSet(next))));
            }
            First(Second(Some(Ok(view)))) => {
                out.request(Second(view::Request::View(view.clone())));
                state.granted.push(view.clone());
                state.known = view;
                self.plan(state, out);
            }
            First(Second(Some(Err(denial)))) => {
                (state.known, state.denials) = (denial.current, state.denials + 1);
                self.plan(state, out);
            }
            // Only a backup with plans can be removed and added again, so no other process needs to report.
            Second(view::Indication::Joined(number)) if me != self.first.members[0] && !self.planned.is_empty() => {
                out.request(First(Second(Command::Joined(me, number))));
            }
            Second(view::Indication::Answered(_, value)) => {
                out.indicate(state.pending.take().expect("a response has a request").answer(value));
            }
            _ => {}
        }
    }
}

type Server = SingleCopy<Arbitration, Command, Response>;
type Process = Stack<Member, Both<Both<Oracle, Server>, super::Process>>;
type Group = System<Process, Atomic>;

/// The last member uses `detector`, and all other processes a perfect one.
fn group(plans: Plans, detector: Oracle, scripts: Scripts) -> Group {
    let (members, first) = (plans.len(), View::new(0, 0..plans.len()));
    let machine = Arbitration::new(members + 1, first.clone()).expect("the members are processes");
    let server: Server = SingleCopy::new(Id::from(members), machine, |machine, command| {
        let output = machine.apply(&command);
        matches!(command, Command::TestAndSet(_)).then_some(output)
    });
    let process = |id: usize| {
        let detector = if id + 1 == members { detector.clone() } else { Oracle::new() };
        let member = Member { first: first.clone(), planned: plans.get(id).copied().unwrap_or_default() };
        Stack::new(member, Both::new(Both::new(detector, server.clone()), super::process(members + 1, first.clone())))
    };
    doing(atomic((0..=members).map(process).collect()), scripts)
        .network(Network::fifo())
        .always("no two views have the same number")
        .processes(|processes| {
            let granted = || processes.states().flat_map(|(_, state)| &state.layer.granted);
            granted().all(|one| granted().all(|other| one.number != other.number || one == other))
        })
}

/// The primary of three members crashes.
pub fn arbitrated() -> Group {
    group(&[&[], &[], &[]], Oracle::new(), &[&[], &[], &[], &[Write(1), Read]])
        .crash_stop(Faults::at_most(1).among([0]))
        .crash_notifications(|stopped| First(First(CrashNotification(stopped))))
        .sometimes("a backup loses the race")
        .processes(|processes| processes.states().any(|(_, state)| state.layer.denials > 0))
}

/// The primary removes its backup and adds it again, and the backup proposes twice to swap their roles.
pub fn readmitted() -> Group {
    group(&[&[&[0], &[0, 1]], &[&[1, 0], &[1, 0]]], Oracle::new(), &[&[Write(1)], &[Read], &[]])
        .sometimes("the readmitted backup becomes the primary")
        .processes(|processes| processes.states().any(|(_, state)| state.layer.granted == [View::new(3, [1, 0])]))
}

/// The backup suspects a live primary.
pub fn split_brain() -> Group {
    group(&[&[], &[]], Oracle::erring([Id::from(0)]), &[&[Read], &[Write(1)], &[]]).firings(1)
}
