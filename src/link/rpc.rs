//! Remote procedure calls (RPC): run a command on another process and get its result.
//!
//! ```
//! use std::time::Duration;
//! use synod::by_hand::Cluster;
//! use synod::link::rpc::{Answer, Call, Rpc};
//!
//! let deposit = |balance: &mut u32, amount: &u32| {
//!     *balance += amount;
//!     *balance
//! };
//! let mut cluster = Cluster::new(vec![Rpc::exactly_once(100, deposit); 2]);
//! cluster.request(0, Call { to: 1.into(), number: 1, command: 5 });
//! cluster.settle_but(|from, _| from == 1); // The reply is lost. The retry does not deposit again.
//! cluster.run_for(Duration::from_secs(1));
//! assert_eq!(cluster.indications(0), [Answer::Returned { number: 1, output: 105 }]);
//! ```
//!
//! **Guarantees**, which depend on the call semantics:
//!
//! - `at-most-once execution`: a command that is called [at most once](Rpc::at_most_once) or
//!   [exactly once](Rpc::exactly_once) is never applied twice. One that is called [at least once](Rpc::at_least_once)
//!   may be.
//! - `a call that returned was executed`: if the caller gets an output, the command was applied one or more times.
//! - `a call gets one response, with its own output`: the caller gets the output of one execution of its command. Under
//!   at-most-once semantics, it may instead learn that the outcome is unknown.
//! - `every call gets a response`: under at-least-once and exactly-once semantics, the command is applied and the
//!   caller gets the output, if both processes are up long enough. The callee may crash, and the call resumes when it
//!   recovers.
//!
//! A caller that crashes gets no result for its pending calls. Each of them was applied at most once, or any number of
//! times under at-least-once semantics.
//!
//! **Model**: asynchronous crash-recovery processes and fair-loss links, which may lose, duplicate and reorder
//! messages, but eventually deliver a message that is retransmitted forever.
//!
//! **Faults**: crash, restart, loss, duplication, reordering.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3, exercise 3, and section 5.1, slides
//! 88 to 90.
//!
//! **Cost** of a call without message loss: two messages, two message delays and one write of the state machine. A
//! process also writes its incarnation number at each start.
//!
//! **Bounds.** The callee caches replies from the caller's oldest pending call to it onward; each call carries that
//! call's number. Calls to other processes have no effect on this cache. Of the calls that are retransmitted, one
//! [window](Rpc::max_inflight_calls) is in flight to each process and the rest wait at the caller, so neither a step
//! nor a save grows with the number of pending calls. [`Saved`] implements [`Patch`] if the state machine does, which
//! lets a store write only what a call has changed. While a callee is silent, only the oldest call to it is
//! retransmitted; its next reply releases the others.
//!
//! **Deviations.** The source leaves call identifiers to the reader. Here each call carries the caller's incarnation
//! (its number of restarts) and a sequence number, so calls from different incarnations are never confused.
//!
//! **Bad input**: if the application gives two pending calls the same number, both answers carry that number.
//!
//! **Checked by** systems of two and three processes, with crashes, recoveries, losses and duplicates; conformance of
//! its steps to `tla/link/Rpc.tla`, and of calls, executions and answers to `tla/link/Call.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::rpc) show what it does not guarantee.

#![doc(alias("RPC", "remote procedure call"))]

use crate::event::{Data, Emit, Event};
use crate::patch::Patch;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::time::Duration;

/// The default of [`Rpc::interval`].
pub const INTERVAL: Range<Duration> = Duration::from_millis(100)..Duration::from_millis(200);

/// The default of [`Rpc::max_inflight_calls`].
pub const WINDOW: usize = 32;

/// The low bits of a key of [`State::open`], which hold the number of the call.
const COUNT_BITS: u32 = 44;

/// The bit of a key of [`State::open`] that marks a call whose retransmission waits for a reply from its callee.
const PARKED: u64 = 1 << 63;

/// An RPC client and server. It calls other processes, and serves calls on its own state machine, which has state `S`,
/// commands `C` and outputs `O`.
///
/// ```
/// use synod::check::check;
/// use synod::link::rpc::{Answer, Call, Rpc};
/// use synod::stateright::actor::Id;
/// use synod::system::{Limit, Network, Observation, Script, System};
///
/// fn add(account: &mut u32, amount: &u32) -> u32 {
///     *account += amount;
///     *account
/// }
/// let pay = Call { to: Id::from(1), number: 1, command: 10 };
/// // The network loses and duplicates as it likes, and the account crashes: 10 are added, once.
/// let system = System::new(vec![Rpc::exactly_once(0, add); 2])
///     .network(Network::unordered().fair_loss().duplication(Limit::Unlimited))
///     .crash_recovery(1)
///     .script(0, Script::at_any_time([pay]))
///     .observing(Vec::new(), |answers, seen| {
///         if let Observation::Indication { indication, .. } = seen {
///             answers.push(indication.clone());
///         }
///     })
///     .sometimes("it is paid").history(|answers| !answers.is_empty())
///     .always("once")
///     .history(|answers| answers.iter().all(|answer| *answer == Answer::Returned { number: 1, output: 10 }));
/// check(&system).verified();
/// ```
#[doc(alias("RPC", "remote procedure call"))]
pub struct Rpc<S, C, O> {
    first: S,
    apply: fn(&mut S, &C) -> O,
    retries: bool,
    remembers: bool,
    window: usize,
    interval: Range<Duration>,
}

impl<S, C, O> Rpc<S, C, O> {
    /// Creates a process with at-most-once semantics, whose state machine starts in the state `first`. Calls are not
    /// retransmitted. A call that times out ends with [`Answer::Unknown`].
    pub fn at_most_once(first: S, apply: fn(&mut S, &C) -> O) -> Self {
        Rpc { first, apply, retries: false, remembers: true, window: usize::MAX, interval: INTERVAL }
    }

    /// Creates a process with at-least-once semantics, whose state machine starts in the state `first`. A call is
    /// retransmitted until it is answered, and applied each time it arrives. Use it for idempotent commands.
    pub fn at_least_once(first: S, apply: fn(&mut S, &C) -> O) -> Self {
        Rpc { first, apply, retries: true, remembers: false, window: WINDOW, interval: INTERVAL }
    }

    /// Creates a process with exactly-once semantics, whose state machine starts in the state `first`. A call is
    /// retransmitted until it is answered, and the callee filters out duplicates.
    pub fn exactly_once(first: S, apply: fn(&mut S, &C) -> O) -> Self {
        Rpc { first, apply, retries: true, remembers: true, window: WINDOW, interval: INTERVAL }
    }

    /// Sets how long a caller waits for an answer before it retransmits the call or gives up.
    #[doc(alias = "timeout")]
    pub fn interval(self, interval: Range<Duration>) -> Self {
        Rpc { interval, ..self }
    }

    /// Sets the number of calls that may be in flight to one process. Later calls wait until earlier ones end.
    ///
    /// At most `calls` calls complete per round trip, and the callee caches about as many replies.
    /// [At-most-once](Rpc::at_most_once) calls have no window unless one is set; their timeout starts when they are
    /// sent.
    ///
    /// # Panics
    ///
    /// Panics if `calls` is 0.
    pub fn max_inflight_calls(self, calls: usize) -> Self {
        assert!(calls > 0, "the window must be at least 1 call");
        Rpc { window: calls, ..self }
    }
}

impl<S: Clone, C, O> Clone for Rpc<S, C, O> {
    fn clone(&self) -> Self {
        Rpc { first: self.first.clone(), interval: self.interval.clone(), ..*self }
    }
}

impl<S: fmt::Debug, C, O> fmt::Debug for Rpc<S, C, O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Rpc { first, retries, remembers, interval, .. } = self;
        let mut shown = f.debug_struct("Rpc");
        shown.field("first", first).field("retries", retries).field("remembers", remembers).field("interval", interval);
        shown.finish_non_exhaustive()
    }
}

/// Request: applies a command to the state machine of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Call<C> {
    /// The callee, which may be the caller itself.
    pub to: Id,
    /// The application's identifier for the call, which is returned in the answer.
    pub number: u64,
    /// The command.
    pub command: C,
}

/// Indication: the result of a call.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Answer<O> {
    /// The command was applied.
    Returned {
        /// The number of the call.
        number: u64,
        /// The output of the command.
        output: O,
    },
    /// The call timed out. The command may have been applied, or may still be applied later.
    Unknown {
        /// The number of the call.
        number: u64,
    },
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<C, O> {
    /// A request from the caller to the callee.
    Call {
        /// The number of times that the caller has restarted.
        incarnation: u64,
        /// This incarnation has no pending call to the callee with a smaller sequence number.
        #[serde(serialize_with = "crate::copies::varying")]
        base: u64,
        /// The sequence number of the call within the incarnation.
        sequence: u64,
        /// The command.
        command: C,
    },
    /// The callee's reply.
    Return {
        /// The caller's incarnation that made the call.
        incarnation: u64,
        /// The sequence number of the call.
        sequence: u64,
        /// The output of the command.
        output: O,
    },
}

/// The timer of the pending call with this sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Unanswered(pub u64);

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Saved<S, O> {
    /// The number of times that the process has restarted.
    pub incarnation: u64,
    /// The state of the state machine.
    pub machine: S,
    /// The reply cache for each caller.
    pub callers: BTreeMap<Id, Caller<O>>,
}

/// The reply cache that a callee keeps for one caller.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Caller<O> {
    /// The caller's latest known incarnation.
    pub incarnation: u64,
    /// That incarnation has no pending call to this process with a smaller sequence number.
    pub base: u64,
    /// The outputs of its calls from `base` onward, by sequence number.
    pub answers: BTreeMap<u64, O>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<S, C, O> {
    /// The number of calls that this incarnation has made.
    pub calls: u64,
    /// The pending calls, by sequence number. The upper 20 bits of a key hold the callee's ID, so that the calls to one
    /// process are adjacent. The top bit is set while the call's retransmission waits for a reply from the callee.
    pub open: BTreeMap<u64, Call<C>>,
    /// The durable state.
    pub saved: Saved<S, O>,
}

impl<S: Data, C: Data, O: Data> Actor for Rpc<S, C, O> {
    type Msg = Event<Call<C>, Answer<O>, Message<C, O>>;
    type State = State<S, C, O>;
    type Storage = Saved<S, O>;
    type Timer = Unanswered;
    type Random = ();

    fn on_start(&self, _id: Id, storage: &Option<Saved<S, O>>, out: &mut Out<Self>) -> Self::State {
        let saved = match storage {
            Some(saved) => Saved { incarnation: saved.incarnation + 1, ..saved.clone() },
            None => Saved { incarnation: 0, machine: self.first.clone(), callers: BTreeMap::new() },
        };
        // Durable before any call, so that no other incarnation ever calls under this number.
        out.save(saved.clone());
        State { calls: 0, open: BTreeMap::new(), saved }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(call) => {
                let (to, sequence) = (call.to, state.calls);
                state.calls += 1;
                let has_room = self.last_in_window(state, to).is_none();
                state.open.insert(key(to, sequence), call);
                if has_room {
                    self.call(state, key(to, sequence), out);
                }
            }
            Event::Wire(Message::Call { incarnation, base, sequence, command }) => {
                let mut answered = None;
                if self.remembers {
                    let caller = state.saved.callers.entry(from).or_insert_with(|| Caller::of(incarnation, base));
                    // Without this: mutant late_duplicate_applied.
                    if !caller.expects(incarnation, base, sequence) {
                        return;
                    }
                    answered = caller.answers.get(&sequence).cloned();
                }
                let output = answered.unwrap_or_else(|| {
                    let output = (self.apply)(&mut state.saved.machine, &command);
                    if let Some(caller) = state.saved.callers.get_mut(&from) {
                        caller.answers.insert(sequence, output.clone());
                    }
                    out.save(state.saved.clone());
                    output
                });
                out.wire(from, Message::Return { incarnation, sequence, output });
            }
            Event::Wire(Message::Return { incarnation, sequence, output }) => {
                // Without this: mutant stale_incarnation_reply_accepted.
                if incarnation == state.saved.incarnation
                    && let Some(Call { number, .. }) = state.remove(key(from, sequence))
                {
                    out.cancel_timer(Unanswered(sequence));
                    out.indicate(id, Answer::Returned { number, output });
                    self.unpark(state, from, out);
                    self.call_next(state, from, out);
                }
            }
            Event::Indication(_) => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Unanswered, out: &mut Out<Self>) {
        let (state, Unanswered(sequence)) = (state.to_mut(), *timer);
        let Some(key) = state.key_of(sequence) else { return };
        if self.retries {
            self.retransmit(state, key, out);
        } else if let Some(Call { to, number, .. }) = state.open.remove(&key) {
            out.indicate(id, Answer::Unknown { number });
            self.call_next(state, to, out);
        }
    }

    fn name(&self) -> String {
        "Calls".to_string()
    }
}

impl<S: Data, C: Data, O: Data> Rpc<S, C, O> {
    /// Sends or retransmits a pending call.
    fn call(&self, state: &State<S, C, O>, key: u64, out: &mut Out<Self>) {
        if let Some(Call { to, command, .. }) = state.open.get(&key) {
            let oldest = state.open.range(keys(*to)).next().map_or(key, |(oldest, _)| *oldest);
            let (base, sequence) = (oldest - keys(*to).start, key - keys(*to).start);
            let incarnation = state.saved.incarnation;
            out.set_timer(Unanswered(sequence), self.interval.clone());
            out.wire(*to, Message::Call { incarnation, base, sequence, command: command.clone() });
        }
    }

    /// Retransmits the oldest call to a process, and parks any other.
    fn retransmit(&self, state: &mut State<S, C, O>, key: u64, out: &mut Out<Self>) {
        if state.open.range(keys(state.open[&key].to).start..key).next().is_none() {
            self.call(state, key, out);
        } else if let Some(call) = state.open.remove(&key) {
            state.open.insert(key | PARKED, call);
        }
    }

    /// Retransmits the parked calls to a process, oldest first, so that each carries a true base.
    fn unpark(&self, state: &mut State<S, C, O>, to: Id, out: &mut Out<Self>) {
        for key in Vec::from_iter(state.parked(to)) {
            let call = state.remove(key).expect("the call is parked");
            state.open.insert(key, call);
            self.call(state, key, out);
        }
    }

    /// Sends the call that has entered the window now that an earlier call to `to` has ended.
    fn call_next(&self, state: &State<S, C, O>, to: Id, out: &mut Out<Self>) {
        if let Some(key) = self.last_in_window(state, to) {
            self.call(state, key, out);
        }
    }

    /// Returns the key of the last call in the window to a process, if that is full.
    fn last_in_window(&self, state: &State<S, C, O>, to: Id) -> Option<u64> {
        if state.open.len() < self.window {
            return None;
        }
        state.open.range(keys(to)).nth(self.window - 1 - state.parked(to).count()).map(|(key, _)| *key)
    }
}

impl<S, C, O> State<S, C, O> {
    fn remove(&mut self, key: u64) -> Option<Call<C>> {
        self.open.remove(&key).or_else(|| self.open.remove(&(key | PARKED)))
    }

    /// Returns the keys of the parked calls to a process, without their mark.
    fn parked(&self, to: Id) -> impl Iterator<Item = u64> {
        let calls = self.open.range(keys(to).start | PARKED..).take_while(move |(_, call)| call.to == to);
        calls.map(|(key, _)| key & !PARKED)
    }

    /// Returns the key of an open call, with one lookup for each process that has open calls.
    fn key_of(&self, sequence: u64) -> Option<u64> {
        let called_from = |key| self.open.range(key..PARKED).next().map(|(_, call)| call.to);
        let called = std::iter::successors(called_from(0), |to| called_from(keys(*to).end));
        called.map(|to| key(to, sequence)).find(|key| self.open.contains_key(key))
    }
}

fn key(to: Id, sequence: u64) -> u64 {
    keys(to).start | sequence & ((1 << COUNT_BITS) - 1)
}

/// Returns the keys that calls to a process can have.
fn keys(to: Id) -> Range<u64> {
    let first = (usize::from(to) as u64) << COUNT_BITS;
    first..first.saturating_add(1 << COUNT_BITS)
}

/// A save writes the change to the state machine and the newly cached replies.
impl<S, O> Patch for Saved<S, O>
where
    S: Patch + Serialize + DeserializeOwned,
    O: Clone + PartialEq + Serialize + DeserializeOwned,
{
    /// The change to the state machine (or all of it), and the callers that have changed, with their new replies.
    type Change = Saved<Result<S::Change, S>, O>;

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        let mut callers = BTreeMap::new();
        for (id, now) in self.callers.iter().filter(|(id, now)| before.callers.get(id) != Some(now)) {
            let kept = before.callers.get(id).filter(|before| before.incarnation == now.incarnation);
            let kept = || kept.into_iter().flat_map(|before| before.answers.range(now.base..));
            if kept().any(|(sequence, output)| now.answers.get(sequence) != Some(output)) {
                return None;
            }
            let mut new = now.clone();
            kept().for_each(|(sequence, _)| _ = new.answers.remove(sequence));
            callers.insert(*id, new);
        }
        let machine = self.machine.change_since(&before.machine).ok_or_else(|| self.machine.clone());
        let has_all = before.callers.keys().all(|id| self.callers.contains_key(id));
        has_all.then_some(Saved { incarnation: self.incarnation, machine, callers })
    }

    fn apply(&mut self, change: Self::Change) {
        self.incarnation = change.incarnation;
        match change.machine {
            Ok(change) => self.machine.apply(change),
            Err(whole) => self.machine = whole,
        }
        for (id, mut now) in change.callers {
            if let Some(mut before) = self.callers.remove(&id).filter(|before| before.incarnation == now.incarnation) {
                now.answers.append(&mut before.answers.split_off(&now.base));
            }
            self.callers.insert(id, now);
        }
    }
}

impl<O> Caller<O> {
    fn of(incarnation: u64, base: u64) -> Self {
        Caller { incarnation, base, answers: BTreeMap::new() }
    }

    /// Notes an incoming call, and evicts the replies that the caller has. Returns whether the call may be pending.
    fn expects(&mut self, incarnation: u64, base: u64, sequence: u64) -> bool {
        // Without this: mutant new_incarnation_not_detected.
        if incarnation > self.incarnation {
            *self = Caller::of(incarnation, base);
        }
        // Without this: mutant new_incarnation_not_detected.
        if incarnation == self.incarnation && base > self.base {
            self.base = base;
            self.answers = self.answers.split_off(&base);
        }
        incarnation == self.incarnation && sequence >= self.base
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::step::{Input, react, start};

    /// The caller has already called other processes, so its first sequence number here is not 0.
    #[test]
    fn the_first_call_to_a_server_may_have_any_sequence_number() {
        let (process, id) = (Rpc::exactly_once(0, |sum: &mut u8, by: &u8| *sum + by), Id::from(0));
        let (state, _) = start(&process, id, 2, &None).expect("it starts");
        let message = Message::Call { incarnation: 0, base: 5, sequence: 5, command: 7 };
        let (_, effects) =
            react(&process, id, 2, &state, Input::Wire { from: Id::from(1), message }).expect("it answers");
        assert_eq!(effects.sent, [(Id::from(1), Message::Return { incarnation: 0, sequence: 5, output: 7 })]);
    }

    #[test]
    fn calls_to_an_absent_process_pin_nothing_and_a_backlog_waits_at_the_caller() {
        let mut cluster = Cluster::new(vec![Rpc::exactly_once(0, |sum: &mut u64, by: &u64| add(sum, *by)); 3]);
        for number in 0..2_000 {
            cluster.request(0, Call { to: Id::from(1 + number as usize % 2), number, command: 1 });
        }
        assert_eq!(cluster.in_flight.len(), 2 * WINDOW);
        while let Some(place) = cluster.in_flight.iter().position(|(_, to, _)| *to != 1) {
            cluster.deliver(place);
            let callers = &cluster.processes[2].state.saved.callers;
            assert!(callers.values().all(|caller| caller.answers.len() <= WINDOW));
        }
        assert_eq!((cluster.processes[2].state.saved.machine, cluster.in_flight.len()), (1_000, WINDOW));
        cluster.in_flight.clear();
        cluster.request(0, Call { to: Id::from(0), number: 0, command: 1 });
        (0..WINDOW as u64).for_each(|place| cluster.timeout(0, Unanswered(2 * place)));
        cluster.request(0, Call { to: Id::from(1), number: 0, command: 0 });
        assert_eq!(cluster.in_flight.len(), 1, "a silent callee gets only the oldest call");
        cluster.settle();
        assert!(cluster.processes[1].state.saved.machine == 1_000 && cluster.processes[0].state.open.is_empty());
    }

    fn add(sum: &mut u64, by: u64) -> u64 {
        *sum += by;
        *sum
    }

    #[test]
    fn an_abandoned_call_frees_its_slot_in_the_window() {
        let mut cluster =
            Cluster::new(vec![Rpc::at_most_once(0, |sum: &mut u64, by: &u64| add(sum, *by)).max_inflight_calls(1); 2]);
        (1..=2).for_each(|number| cluster.request(1, Call { to: Id::from(0), number, command: number }));
        cluster.settle_but(|_, _| true);
        cluster.timeout(1, Unanswered(0));
        cluster.settle();
        assert_eq!(cluster.processes[0].state.saved.machine, 2);
    }

    #[test]
    fn a_change_has_only_the_new_replies_and_reproduces_the_new_state() {
        let saved = |incarnation, base, answers: &[(u64, char)]| {
            let caller = Caller { incarnation, base, answers: answers.iter().copied().collect() };
            Saved { incarnation, machine: base, callers: [(Id::from(1), caller)].into() }
        };
        let before = saved(0, 0, &[(0, 'a'), (1, 'b')]);
        for (now, new) in [(saved(0, 1, &[(1, 'b'), (2, 'c')]), 1), (saved(1, 0, &[(1, 'x')]), 1), (before.clone(), 0)]
        {
            let (mut patched, change) = (before.clone(), now.change_since(&before).expect("a call can cause it"));
            assert_eq!(change.callers.values().map(|caller| caller.answers.len()).sum::<usize>(), new);
            patched.apply(change);
            assert_eq!(patched, now);
        }
        assert!(saved(0, 0, &[(1, 'b')]).change_since(&before).is_none());
    }

    #[test]
    fn a_change_leaves_out_idle_callers_and_has_the_change_of_the_machine() {
        let callers = BTreeMap::from([(Id::from(1), Caller::<char>::of(0, 0))]);
        let mut saved = Saved { incarnation: 0, machine: BTreeMap::from([(1, 1)]), callers };
        let now = Saved { machine: BTreeMap::from([(1, 1), (2, 2)]), ..saved.clone() };
        let change = now.change_since(&saved).expect("a call can cause it");
        assert!(change.callers.is_empty());
        saved.apply(change);
        assert_eq!(saved, now);
        assert!(Saved { callers: BTreeMap::new(), ..now }.change_since(&saved).is_none());
    }

    #[test]
    fn a_timeout_retransmits_only_its_own_call() {
        let mut cluster = Cluster::new(vec![Rpc::exactly_once(0, |sum: &mut u64, by: &u64| add(sum, *by)); 3]);
        (1..3).for_each(|to| cluster.request(0, Call { to: Id::from(to), number: to as u64, command: 1 }));
        cluster.in_flight.clear();
        cluster.timeout(0, Unanswered(1));
        assert_eq!(Vec::from_iter(cluster.in_flight.iter().map(|(_, to, _)| *to)), [2]);
    }

    #[test]
    fn a_call_is_applied_although_a_later_one_with_a_higher_base_has_overtaken_it() {
        let mut cluster = Cluster::new(vec![Rpc::at_most_once(0, |sum: &mut u64, by: &u64| add(sum, *by)); 2]);
        for (base, sequence) in [(1, 2), (0, 1)] {
            cluster.processes[0].receive(1, Message::Call { incarnation: 0, base, sequence, command: 1 });
        }
        assert_eq!(cluster.processes[0].state.saved.machine, 2);
    }

    #[test]
    fn replies_that_the_caller_has_received_are_evicted() {
        let mut caller = Caller::of(1, 0);
        caller.answers.extend([(0, 'a'), (1, 'b'), (2, 'c')]);
        assert!(!caller.expects(0, 9, 9), "a late call of an earlier incarnation");
        assert!(caller.expects(1, 2, 3) && !caller.expects(1, 0, 1));
        assert_eq!(caller, Caller { incarnation: 1, base: 2, answers: [(2, 'c')].into() });
    }
}
