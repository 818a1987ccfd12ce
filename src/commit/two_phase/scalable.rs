//! Two-phase commit for many open transactions and long outages: see [`TwoPhase::scalable`].
//!
//! Every event concerns one transaction. So the handlers of [`TwoPhase`] run on a view that holds only this
//! transaction, and the others stay in maps that successive saves share.

// This cannot replace the reference version without a break: the types of its state and storage are public.

use super::backlog::Backlog;
use super::{Begun, Joined, Message, Round, Timer, TwoPhase, exactly};
use crate::commit::{Indication, Request, Transaction};
use crate::event::Event;
use crate::patch::{MapChange, Patch};
use crate::quorum::ProcessSet;
use crate::received::Received;
use crate::rename::Rename;
use crate::shared_map::SharedMap;
use crate::stack::inner;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

/// The default of [`Scalable::max_inflight_decisions`].
pub const WINDOW: usize = 64;

/// A two-phase commit process whose steps take time logarithmic in the number of open transactions.
#[derive(Clone, Debug)]
pub struct Scalable {
    process: TwoPhase,
    window: usize,
}

impl TwoPhase {
    /// Returns a variant of this process in which a step and its save take time logarithmic in the number of open
    /// transactions, and retransmission to an unreachable participant is bounded by a
    /// [window](Scalable::max_inflight_decisions).
    ///
    /// Requests, indications and messages are unchanged, and it opens the stores of [`TwoPhase`], so a node can switch
    /// to it at any restart. It saves [changes](crate::patch) where the store supports them; `TwoPhase` cannot read
    /// those.
    pub fn scalable(self) -> Scalable {
        Scalable { process: self, window: WINDOW }
    }
}

impl Scalable {
    /// Sets how many of a participant's oldest unacknowledged decisions are retransmitted. Each acknowledgement
    /// releases one more, so the cost of an unreachable participant does not grow with its backlog.
    ///
    /// # Panics
    ///
    /// Panics if `decisions` is 0.
    pub fn max_inflight_decisions(self, decisions: usize) -> Self {
        assert!(decisions > 0, "the retransmission window must be at least 1");
        Scalable { window: decisions, ..self }
    }
}

/// The content of a [`Log`](super::Log), in a form whose clones share their transactions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub struct Log {
    begun: SharedMap<Transaction, Begun>,
    last: Option<Transaction>,
    joined: SharedMap<Transaction, Joined>,
    over: BTreeMap<Id, Received>,
}

impl From<&Log> for super::Log {
    fn from(log: &Log) -> Self {
        let begun = log.begun.iter().map(|(transaction, begun)| (*transaction, begun.clone())).collect();
        let joined = log.joined.iter().map(|(transaction, joined)| (*transaction, *joined)).collect();
        super::Log { begun, last: log.last, joined, over: log.over.clone() }
    }
}

/// The state of a process.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct State {
    log: Log,
    rounds: BTreeMap<Transaction, Round>,
    backlog: Backlog,
    /// What the handlers see. Between steps its `rounds`, `log.begun` and `log.joined` are empty.
    view: super::State,
}

impl From<&State> for super::State {
    fn from(State { log, rounds, view, .. }: &State) -> Self {
        let log = super::Log { last: view.log.last, over: view.log.over.clone(), ..log.into() };
        super::State { log, rounds: rounds.clone(), unvoted: view.unvoted.clone() }
    }
}

/// Leaves out what only indexes or repeats the other fields.
impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = f.debug_struct("State");
        shown.field("log", &self.log).field("rounds", &self.rounds).field("unvoted", &self.view.unvoted);
        shown.field("parked", &self.backlog.parked).finish()
    }
}

impl Actor for Scalable {
    type Msg = Event<Request, Indication, Message>;
    type State = State;
    type Storage = Log;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Log>, out: &mut Out<Self>) -> State {
        let log = storage.clone().unwrap_or_default();
        let view = super::Log { last: log.last, over: log.over.clone(), ..Default::default() };
        let view = self.process.on_start(id, &Some(view), &mut Out::new());
        let mut state = State { log: log.clone(), rounds: BTreeMap::new(), backlog: Backlog::default(), view };
        let mut resumed = Vec::new();
        for &transaction in log.begun.keys() {
            let mut commands = Out::new();
            self.step(&mut state, transaction, &mut commands, |view, out| {
                self.process.resume_as_coordinator(id, view.to_mut(), out);
            });
            // One save for all, so that recovery does not hold a version of the log for each transaction.
            resumed.extend(commands.into_iter().filter(|command| !matches!(command, Command::Save(_))));
        }
        if !log.begun.is_empty() {
            out.save(state.log.clone());
        }
        out.append(&mut Out::<Self>::from_iter(resumed));
        for &transaction in log.joined.keys() {
            self.step(&mut state, transaction, out, |view, out| self.process.resume_as_participant(id, view, out));
        }
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let transaction = match event {
            Event::Request(Request::Commit { number, .. }) => Transaction { coordinator: id, number },
            Event::Request(Request::Vote { transaction, .. } | Request::Applied { transaction })
            | Event::Wire(
                Message::Prepare { transaction }
                | Message::Vote { transaction, .. }
                | Message::Decision { transaction, .. }
                | Message::Acknowledge { transaction }
                | Message::Ask { transaction },
            ) => transaction,
            Event::Indication(_) => return,
        };
        self.step(state.to_mut(), transaction, out, |view, out| self.process.on_msg(id, view, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        match *timer {
            Timer::Acknowledgements(transaction) => {
                for process in state.awaited(transaction).iter() {
                    if !state.backlog.park(process, transaction.number, self.window) {
                        self.retransmit(state, process, transaction, out);
                    }
                }
            }
            Timer::Votes(transaction) | Timer::Unvoted(transaction) | Timer::Doubt(transaction) => {
                self.step(state, transaction, out, |view, out| self.process.on_timeout(id, view, timer, out));
            }
        }
    }

    fn name(&self) -> String {
        self.process.name()
    }
}

impl Scalable {
    /// Runs a handler on the view of one transaction.
    fn step(
        &self,
        state: &mut State,
        transaction: Transaction,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<super::State>, &mut Out<TwoPhase>),
    ) {
        let awaited = state.awaited(transaction);
        let commands = state.with_view(transaction, handler);
        let still_awaited = state.awaited(transaction);
        state.backlog.add(still_awaited.difference(awaited), transaction.number);
        for command in commands {
            match command {
                Command::Save(view) => {
                    state.log.take_over(transaction, view);
                    out.save(state.log.clone());
                }
                Command::Send(to, mut event) => {
                    // The view has no earlier transactions.
                    if let Event::Wire(Message::Decision { oldest, .. }) = &mut event {
                        *oldest = state.backlog.oldest(to, transaction.number);
                    }
                    out.send(to, event);
                }
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::ChooseRandom(key, values) => out.choose_random(key, values),
            }
        }
        for process in awaited.difference(still_awaited).iter() {
            if let Some(number) = state.backlog.acknowledge(process, transaction.number) {
                self.retransmit(state, process, Transaction { number, ..transaction }, out);
            }
        }
    }

    fn retransmit(&self, state: &mut State, to: Id, transaction: Transaction, out: &mut Out<Self>) {
        self.step(state, transaction, out, |view, out| self.process.answer(view, to, transaction, out));
        out.set_timer(Timer::Acknowledgements(transaction), exactly(self.process.interval));
    }
}

impl State {
    /// Returns the durable part of the state.
    pub fn log(&self) -> &Log {
        &self.log
    }

    fn awaited(&self, transaction: Transaction) -> ProcessSet {
        self.rounds.get(&transaction).map(|round| round.awaited(transaction)).unwrap_or_default()
    }

    fn with_view(
        &mut self,
        transaction: Transaction,
        handler: impl FnOnce(&mut Cow<super::State>, &mut Out<TwoPhase>),
    ) -> Out<TwoPhase> {
        let State { log, rounds, view, .. } = self;
        view.log.begun.extend(log.begun.get(&transaction).map(|begun| (transaction, begun.clone())));
        view.log.joined.extend(log.joined.get(&transaction).map(|joined| (transaction, *joined)));
        view.rounds.extend(rounds.remove_entry(&transaction));
        let commands = inner::handle(view, handler);
        rounds.extend(view.rounds.pop_first());
        view.log.begun.pop_first();
        view.log.joined.pop_first();
        commands
    }
}

impl Log {
    /// Returns what the process has logged of a transaction as its participant.
    pub fn joined(&self, transaction: Transaction) -> Option<Joined> {
        self.joined.get(&transaction).copied()
    }

    /// Merges the view that a handler has saved into the full log.
    fn take_over(&mut self, transaction: Transaction, mut view: super::Log) {
        self.begun.set(transaction, view.begun.remove(&transaction));
        self.joined.set(transaction, view.joined.remove(&transaction));
        (self.last, self.over) = (view.last, view.over);
    }
}

/// A save writes the transactions that have changed.
impl Patch for Log {
    type Change = (
        MapChange<Transaction, Begun>,
        Option<Transaction>,
        MapChange<Transaction, Joined>,
        Vec<(Id, <Received as Patch>::Change)>,
    );

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        if !before.over.keys().all(|coordinator| self.over.contains_key(coordinator)) {
            return None;
        }
        let mut over = Vec::new();
        for (coordinator, numbers) in &self.over {
            let earlier = before.over.get(coordinator);
            if earlier != Some(numbers) {
                over.push((*coordinator, numbers.change_since(earlier.unwrap_or(&Received::default()))?));
            }
        }
        Some((self.begun.change_since(&before.begun)?, self.last, self.joined.change_since(&before.joined)?, over))
    }

    fn apply(&mut self, (begun, last, joined, over): Self::Change) {
        self.begun.apply(begun);
        self.last = last;
        self.joined.apply(joined);
        for (coordinator, change) in over {
            self.over.entry(coordinator).or_default().apply(change);
        }
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}
