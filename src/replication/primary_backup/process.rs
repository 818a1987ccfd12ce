//! View changes: a client retries its pending calls, and a member receives the state of the first member.

use super::{Body, Call, Member, Message, MessageOf, Replica, Scheme};
use crate::consensus::replicated_log::{StateMachine, Turn};
use crate::event::processes;
use crate::link::{Deliver, Send};
use crate::link_model::Links;
use crate::replication::view::{BadView, Indication, Request, View};
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The default of [`InViews::max_pending_requests`].
pub const WINDOW: usize = 1024;

/// The layer that replicates the machine `M` by the scheme `S`.
#[derive(Clone, Debug)]
pub struct InViews<M, S> {
    processes: usize,
    first: View,
    machine: M,
    window: usize,
    scheme: PhantomData<fn() -> S>,
}

impl<M, S> InViews<M, S> {
    /// Creates the layer for one of `processes` processes. All must start with the same view and state machine.
    ///
    /// # Errors
    ///
    /// Returns [`BadView::Members`] unless the view is non-empty and its members are distinct IDs below `processes`.
    pub fn new(processes: usize, first: View, machine: M) -> Result<Self, BadView> {
        first
            .is_among(processes)
            .then_some(InViews { processes, first, machine, window: WINDOW, scheme: PhantomData })
            .ok_or(BadView::Members)
    }

    /// Sets how many requests may be pending at this process. Further requests get [`Indication::Busy`].
    pub fn max_pending_requests(self, limit: usize) -> Self {
        InViews { window: limit, ..self }
    }
}

/// The role of a process in its current view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phase<M: StateMachine, S> {
    /// The process is not a member, or has restarted since the view began.
    Outside,
    /// The process is waiting for the state transfer. It holds the chunks and the queries received so far.
    Joining(Vec<M::Part>, Vec<Call<M::Command>>),
    /// The process has its replica.
    Serving(S),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<M: StateMachine, S> {
    /// The latest view that the process knows.
    pub view: View,
    /// The role of the process in that view.
    pub phase: Phase<M, S>,
    /// The replica. That of an earlier view is kept until the state transfer completes.
    pub replica: Option<Replica<M>>,
    /// The sequence number of the next call.
    pub next: Turn,
    /// The application's pending requests.
    pub waiting: BTreeMap<Turn, Request<M::Command>>,
}

impl<M: StateMachine, S: Scheme<M>> Layer for InViews<M, S> {
    type Request = Request<M::Command>;
    type Indication = Indication<M::Output>;
    type RequestBelow = Send<MessageOf<M>>;
    type IndicationBelow = Deliver<MessageOf<M>>;
    type State = State<M, S>;
    /// The incarnation, and the view.
    type Storage = (u64, View);
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, stored: Option<&(u64, View)>, out: &mut Outputs<Self>) -> State<M, S> {
        let (incarnation, view) = stored.map_or((u64::MIN, &self.first), |(last, view)| (last + 1, view));
        out.save((incarnation, view.clone()));
        out.assume_links(S::NAME, Links::FIFO);
        let (phase, replica) = match stored.is_none() && view.members.contains(&me) {
            true => (
                Phase::Serving(S::first(me, view)),
                Some(Replica { machine: self.machine.clone(), outputs: BTreeMap::new() }),
            ),
            false => (Phase::Outside, None),
        };
        State {
            view: view.clone(),
            phase,
            replica,
            next: Turn { incarnation, serial: u64::MIN },
            waiting: BTreeMap::new(),
        }
    }

    fn on_request(&self, me: Id, state: &mut State<M, S>, request: Self::Request, out: &mut Outputs<Self>) {
        match request {
            Request::View(view) if !view.is_among(self.processes) => {
                out.indicate(Indication::BadView(view.number, BadView::Members))
            }
            Request::View(view) if view.number <= state.view.number && view != state.view => {
                out.indicate(Indication::BadView(view.number, BadView::Number))
            }
            Request::View(view) => {
                if view == state.view
                    && let Phase::Serving(_) = state.phase
                {
                    out.indicate(Indication::Joined(view.number));
                }
                processes(self.processes)
                    .for_each(|to| out.request(Send { to, message: Message(view.clone(), Body::News) }));
            }
            Request::Apply { number, .. } | Request::Read { number, .. } if state.waiting.len() == self.window => {
                out.indicate(Indication::Busy(number))
            }
            request => {
                state.waiting.insert(state.next, request);
                state.call(me, state.next, out);
                state.next.serial += 1;
            }
        }
    }

    fn on_indication(&self, me: Id, state: &mut State<M, S>, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let Deliver { from, message: Message(view, body) } = below;
        // Without this: mutant stale_view_accepted.
        if view.number < state.view.number {
            return;
        }
        if view.number > state.view.number {
            state.change_view(me, view, out);
        }
        match (body, &mut state.phase) {
            (Body::Answer(turn, output), _) => {
                if let Some(Request::Apply { number, .. } | Request::Read { number, .. }) = state.waiting.remove(&turn)
                {
                    out.indicate(Indication::Answered(number, output));
                }
            }
            (Body::Part(part), Phase::Joining(parts, _)) => parts.push(part),
            (Body::Install(last, outputs), Phase::Joining(parts, _)) => {
                let mut machine = self.machine.clone();
                machine.restore(parts.iter().chain(&last));
                state.replica = Some(Replica { machine, outputs: outputs.into_iter().collect() });
                state.join(me, out);
            }
            (Body::Read(call), _) => state.read(me, call, out),
            (Body::Apply(call), _) => state.serve(me, out, |scheme, member| scheme.on_command(call, member)),
            (Body::Has(commands), _) => state.serve(me, out, |scheme, member| scheme.on_has(from, commands, member)),
            (Body::News | Body::Part(_) | Body::Install(..), _) => {}
        }
    }

    fn name(&self) -> String {
        S::NAME.to_string()
    }
}

impl<M: StateMachine, S: Scheme<M>> State<M, S> {
    fn call(&self, client: Id, turn: Turn, out: &mut Outputs<InViews<M, S>>) {
        let oldest = *self.waiting.keys().next().expect("the call waits");
        let (to, body) = match self.waiting[&turn].clone() {
            Request::Apply { command, .. } => {
                (self.view.members[0], Body::Apply(Call { client, turn, oldest, command }))
            }
            Request::Read { query: command, .. } => {
                (S::reader(&self.view), Body::Read(Call { client, turn, oldest, command }))
            }
            Request::View(_) => return,
        };
        out.request(Send { to, message: Message(self.view.clone(), body) });
    }

    fn change_view(&mut self, me: Id, view: View, out: &mut Outputs<InViews<M, S>>) {
        out.save((self.next.incarnation, view.clone()));
        (self.view, self.phase) = (view, Phase::Outside);
        match self.view.members.iter().position(|member| *member == me) {
            None => self.replica = None,
            Some(0) if self.replica.is_none() => out.indicate(Indication::BadView(self.view.number, BadView::NoCopy)),
            Some(0) => self.join(me, out),
            Some(_) => self.phase = Phase::Joining(Vec::new(), Vec::new()),
        }
        self.waiting.keys().for_each(|turn| self.call(me, *turn, out));
    }

    fn join(&mut self, me: Id, out: &mut Outputs<InViews<M, S>>) {
        let before = std::mem::replace(&mut self.phase, Phase::Serving(S::first(me, &self.view)));
        out.indicate(Indication::Joined(self.view.number));
        self.serve(me, out, S::on_joined);
        if let Phase::Joining(_, reads) = before {
            reads.into_iter().for_each(|call| self.read(me, call, out));
        }
    }

    /// Answers a query, or relays it.
    ///
    /// A reader that has restarted may have been left out of a later view while it was down, and may have joined this
    /// one from a retransmission. So it first sends each query through all other members, which drop it if they have
    /// left the view. No later view can begin without one of them.
    fn read(&mut self, me: Id, call: Call<M::Command>, out: &mut Outputs<InViews<M, S>>) {
        let has_restarted = self.next.incarnation > 0;
        // Without this: mutants read_relayed_forever, reads_in_stale_view_after_restart.
        let must_relay = if call.is_relayed() { me != S::reader(&self.view) } else { has_restarted };
        if must_relay {
            let to = member_after(&self.view, me);
            out.request(Send { to, message: Message(self.view.clone(), Body::Read(call.relayed())) });
        } else if let Phase::Joining(_, reads) = &mut self.phase {
            reads.push(call);
        } else {
            self.serve(me, out, |scheme, member| scheme.on_read(call, member));
        }
    }

    fn serve(&mut self, me: Id, out: &mut Outputs<InViews<M, S>>, handler: impl FnOnce(&mut S, &mut Member<'_, M, S>)) {
        if let (Phase::Serving(scheme), Some(replica)) = (&mut self.phase, &mut self.replica) {
            handler(scheme, &mut Member { me, view: &self.view, replica, out });
        }
    }
}

/// Returns the member that follows `me` in the view; after the last comes the first.
fn member_after(view: &View, me: Id) -> Id {
    view.members.iter().copied().skip_while(|member| *member != me).nth(1).unwrap_or(view.members[0])
}
