//! The checker's interface to a [`System`](crate::system::System): maps interned IDs to values.
//!
//! Each process, message and history has an ID, in pools that all threads share. The engine passes IDs to this module,
//! which calls handlers, observers and properties with the values, and returns IDs. Only the system knows the value
//! types, so the engine is compiled once instead of once per type of system.

use super::conditions::Conditions;
use super::determinism::Calls;
use super::ledger::{Fact, Ledgers};
use super::pool::Pool;
use super::refused::{refuse, unless_panics};
use super::selection::Scope;
use super::source::{Drops, Evaluator, NOTHING_SEEN, NumberedStep, Numbers, Part, Promise, Reduction, Source, Values};
use super::treatment::Treatments;
use super::{trace, unread};
use crate::system::{
    Behaviour, Cause, Chosen, Content, DeadMessages, Envelope, EnvelopeInWords, FairAction, Fairness, Global, Kind,
    Local, LocalInWords, Mark, Outcome, Reads, Reduced, Rules, Seen, Sort, Standing, Step, Tick, Trace, Untyped,
    caught, in_words, readable, reads_messages,
};
use std::cmp::Ordering;
use std::sync::Arc;

/// The values of a system, by number.
pub(super) struct Pools {
    pub(super) system: Arc<dyn Behaviour>,
    pub(super) processes: Pool<dyn Content>,
    pub(super) envelopes: Pool<dyn Content>,
    pub(super) histories: Pool<dyn Content>,
    pub(super) locals: Pool<dyn Content>,
    seen: Pool<dyn Content>,
    fair_actions: Pool<FairAction>,
    calls: Calls,
    pub(super) ledgers: Ledgers,
    pub(super) treatments: Treatments,
    records_history: bool,
}

impl Pools {
    pub fn new(system: Arc<dyn Behaviour>) -> Self {
        let has_finally = system.claims().iter().any(|claimed| claimed.kind == Kind::Finally);
        let pools = Pools {
            system,
            processes: Pool::new(),
            envelopes: Pool::new(),
            histories: Pool::new(),
            locals: Pool::new(),
            seen: Pool::new(),
            fair_actions: Pool::new(),
            calls: Calls::default(),
            ledgers: Ledgers::default(),
            treatments: Treatments::new(has_finally),
            records_history: true,
        };
        let nothing = pools.seen.number_shared(pools.system.nothing_seen());
        assert_eq!(nothing, NOTHING_SEEN);
        pools
    }

    fn fair_envelope(&self, number: u32) -> Envelope<u32> {
        let (from, to) = self.system.ends(&self.envelopes.get(number));
        Envelope { from, to, message: number }
    }

    fn fair_local(&self, number: u32) -> Local<(), u32, ()> {
        match self.system.local_kind(&self.locals.get(number)) {
            Local::Request(()) => Local::Request(()),
            Local::Timeout(()) => Local::Timeout(number),
            Local::Random(key, ()) => Local::Random(key, ()),
            Local::Recover => Local::Recover,
        }
    }

    /// Returns a state in values.
    pub(super) fn lift_state(&self, state: &Numbers) -> Untyped {
        Global {
            processes: self.processes.get_all(&state.processes),
            network: self.envelopes.get_all(&state.network),
            aged: state.aged,
            history: self.histories.get(state.history),
            spent: state.spent,
        }
    }

    /// Records that a condition reads the messages in flight. Refuses the system if it could miss a declared dead one.
    fn note_read(&self, condition: usize) {
        let conditions = self.conditions();
        if let Some(DeadMessages { is_hidden: false, .. }) = self.rules().dead {
            let name = conditions.name(condition);
            let remedy = "remove .dead_messages, or add .hide_dead_messages() to let it see only the remaining ones";
            refuse(format!("{name} reads the messages in flight, but dead messages are dropped: {remedy}"), "");
        }
        self.treatments.note_read(&conditions, condition);
    }
}

impl Source for Pools {
    fn rules(&self) -> &Rules {
        self.system.rules()
    }

    fn unborn(&self) -> u32 {
        self.processes.number_shared(self.system.unborn())
    }

    fn first_history(&self) -> u32 {
        self.histories.number_shared(self.system.first_history())
    }

    fn reduction(&self) -> Reduction<'_> {
        match self.system.reduction() {
            Reduced::None => Reduction::None,
            Reduced::Symmetry(_) => Reduction::Symmetry(self),
            Reduced::NormalForm(_) => Reduction::NormalForm(self),
        }
    }

    fn dead_messages(&self) -> Option<&dyn Drops> {
        Some(self)
    }

    fn standings(&self, known: &mut Vec<Standing>) {
        self.processes.tell(known, |process| self.system.standing(process));
    }

    fn ends(&self, known: &mut Vec<(u8, u8)>) {
        let id = |id| usize::from(id) as u8;
        self.envelopes.tell(known, |envelope| {
            let (from, to) = self.system.ends(envelope);
            (id(from), id(to))
        });
    }

    fn offers(&self, id: usize, process: u32) -> Vec<(u32, Sort)> {
        let offers = unless_panics("a filter of requests", || self.system.offers(id, &self.processes.get(process)));
        offers.into_iter().map(|(local, sort)| (self.locals.number_shared(local), sort)).collect()
    }

    fn react(&self, id: usize, process: u32, cause: Cause<u32, u32>) -> Vec<Outcome<u32, u32, u32>> {
        let (before, process) = (process, self.processes.get(process));
        let outcomes = match cause {
            Cause::Message(envelope) => self.system.react(id, &process, Cause::Message(&self.envelopes.get(envelope))),
            Cause::Local(local) => self.system.react(id, &process, Cause::Local(&self.locals.get(local))),
            Cause::Start => self.system.react(id, &process, Cause::Start),
            Cause::Crash(kind) => self.system.react(id, &process, Cause::Crash(kind)),
            Cause::Corrupt => self.system.react(id, &process, Cause::Corrupt),
        };
        let numbered = |Outcome { process, sent, seen, death, ignored }| Outcome {
            sent: sent.into_iter().map(|envelope| self.envelopes.number_shared(envelope)).collect(),
            process: if ignored { before } else { self.processes.number_shared(process) },
            seen: self.seen.number_shared(seen),
            death,
            ignored,
        };
        let outcomes: Vec<_> = outcomes.into_iter().map(numbered).collect();
        for outcome in outcomes.iter().filter(|outcome| outcome.process != before) {
            let step = Fact::Step { id, process: before, next: outcome.process };
            if self.rules().dead.is_some() {
                self.ledgers.declared.report(step);
            }
            if self.treatments.current().infers {
                self.ledgers.inferred.report(step);
            }
        }
        outcomes
    }

    fn tick(&self, process: u32, time: Tick) -> u32 {
        self.processes.number_shared(self.system.tick(&self.processes.get(process), time))
    }

    fn observe(&self, history: u32, seen: u32) -> Option<u32> {
        let kept = self.system.observe(&self.histories.get(history), &self.seen.get(seen))?;
        Some(self.histories.number_shared(kept))
    }

    fn observes_again(&self, history: u32, seen: u32, expected: Option<u32>) -> bool {
        // A comparison with the expected value saves hashing the result.
        let next = self.system.observe(&self.histories.get(history), &self.seen.get(seen));
        next == expected.map(|number| self.histories.get(number))
    }

    fn lies(&self, id: usize, history: u32) -> Vec<u32> {
        let lies =
            unless_panics("the list of Byzantine messages", || self.system.lies(id, &self.histories.get(history)));
        lies.into_iter().map(|lie| self.envelopes.number_shared(lie)).collect()
    }

    fn conditions(&self) -> Conditions {
        let (claims, cuts) = (self.system.claims(), self.system.cuts());
        let mut conditions = Conditions::default();
        for (index, claimed) in claims.iter().enumerate() {
            conditions.add_property(claimed.name, claimed.kind);
            conditions.conjunctions.extend(claimed.each.map(|each| (index, each)));
        }
        for _ in &cuts {
            conditions.add_cut();
        }
        for (index, _) in claims.iter().enumerate().filter(|(_, claimed)| claimed.premise.is_some()) {
            conditions.add_premise(index);
        }
        conditions.reads.extend(claims.iter().map(|claimed| claimed.reads));
        conditions.reads.extend(cuts);
        conditions.reads.extend(claims.iter().filter_map(|claimed| claimed.premise));
        conditions
    }

    fn evaluator(&self) -> Evaluator<'_> {
        let (mut processes, mut envelopes, mut histories) = (Vec::new(), Vec::new(), Vec::new());
        let mut has_read = vec![false; self.conditions().reads.len()];
        Box::new(move |condition, reads, state| {
            let (read_processes, read_messages): (&[u32], &[u32]) = match reads {
                Reads::History => (&[], &[]),
                Reads::Processes => (&state.processes, &[]),
                Reads::Messages => (&[], &state.network),
                Reads::Everything => (&state.processes, &state.network),
            };
            self.processes.copy_up_to(read_processes, &mut processes, Content::any);
            self.envelopes.copy_up_to(read_messages, &mut envelopes, Content::any);
            self.histories.copy_up_to(&[state.history], &mut histories, |history| history);
            let seen = Seen {
                processes: Chosen::Typed(&processes, read_processes),
                messages: Chosen::Typed(&envelopes, read_messages),
                history: &*histories[state.history as usize],
                spent: &state.spent,
            };
            let (result, reads_now) = reads_messages(|| caught(|| self.system.holds(condition, seen)));
            if reads_now && !std::mem::replace(&mut has_read[condition], true) {
                self.note_read(condition);
            }
            result
        })
    }

    fn choice(&self, step: &NumberedStep) -> Option<u32> {
        let Step::Act { process, local, .. } = step else { return None };
        let Local::Random(key, ()) = self.system.local_kind(&self.locals.get(*local)) else { return None };
        Some(self.fair_actions.number(FairAction::Choose(*process, key)))
    }

    fn fair_action(&self, step: &NumberedStep, from_up: bool) -> Option<Promise> {
        let step = step.map(&|envelope| self.fair_envelope(*envelope), &|local| self.fair_local(*local));
        let (action, fairness) = self.rules().fair_action(&step, from_up)?;
        let (strong, by_data) = (fairness == Fairness::Strong, action.is_told_by_data());
        Some(Promise { action: self.fair_actions.number(action), strong, by_data })
    }

    fn compare(&self, one: &NumberedStep, other: &NumberedStep) -> Ordering {
        // Each value is replaced by the result of its comparison with the value in the other step.
        let equal = other.map(&|_| Ordering::Equal, &|_| Ordering::Equal);
        let envelopes = |one, other| self.envelopes.get(one).cmp(&self.envelopes.get(other));
        let locals = |one, other| self.locals.get(one).cmp(&self.locals.get(other));
        let compared = one.map(
            &|envelope| other.envelope().map_or(Ordering::Equal, |other| envelopes(*envelope, *other)),
            &|local| other.local().map_or(Ordering::Equal, |other| locals(*local, *other)),
        );
        compared.cmp(&equal)
    }

    fn trace(&self, run: &[NumberedStep]) -> Trace {
        trace::build(self, self, run)
    }

    fn skip_unread_history(&mut self, scope: &Scope) {
        // A system without a history has nothing to gain.
        let has_history = !(*self.system.first_history()).typed().is::<()>();
        self.records_history = !(has_history && unread::is_history_unread(self, scope));
    }

    fn records_history(&self) -> bool {
        self.records_history
    }

    fn assumptions(&self) -> Vec<String> {
        self.system.assumptions()
    }

    fn calls(&self) -> &Calls {
        &self.calls
    }

    fn renew_values(&self) -> bool {
        self.processes.renew() | self.envelopes.renew()
    }

    fn sizes(&self) -> [usize; 3] {
        [self.processes.read().values.len(), self.envelopes.read().values.len(), self.histories.read().values.len()]
    }

    fn shown_local(&self, local: u32) -> LocalInWords {
        Values::local(self, local)
    }

    fn shown(&self, part: Part, number: u32) -> String {
        match part {
            Part::Process => self.system.process_in_words(&self.processes.get(number)).state,
            Part::Message => self.system.envelope_in_words(&self.envelopes.get(number)).message,
            Part::History => readable(&self.histories.get(number)),
        }
    }
}

impl Values for Pools {
    fn process(&self, process: u32) -> crate::system::ProcessInWords {
        self.system.process_in_words(&self.processes.get(process))
    }

    fn envelope(&self, envelope: u32) -> EnvelopeInWords {
        self.system.envelope_in_words(&self.envelopes.get(envelope))
    }

    fn local(&self, local: u32) -> LocalInWords {
        self.system.local_in_words(&self.locals.get(local))
    }

    fn seen(&self, seen: u32) -> Vec<Mark> {
        self.system.seen_in_words(&self.seen.get(seen))
    }

    fn state(&self, state: &Numbers) -> String {
        in_words(&*self.system, &self.lift_state(&self.sorted(state)))
    }

    fn in_order(&self, state: &Numbers) -> Vec<u32> {
        self.sorted(state).network
    }
}

impl Pools {
    /// Returns a state whose messages are in the order of their values, and not in that in which they were first seen.
    fn sorted(&self, state: &Numbers) -> Numbers {
        let mut state = state.clone();
        if !self.rules().network.is_fifo() {
            let envelopes = self.envelopes.read();
            let value = |number: &u32| &envelopes.values[*number as usize];
            state.sort_messages(|one, other| value(one).cmp(value(other)));
        }
        state
    }
}
