//! Calls: requests whose callers wait for the indication that answers them.

use super::error::Error;
use crate::runtime::env::{self, Tunable, invariant};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tokio::sync::oneshot;

/// Returns `true` if an indication answers a request.
type Answers<R, I> = Box<dyn Fn(&R, &I) -> bool + Send>;

/// Returns the number of the call that an indication answers.
type NumberOf<I> = fn(&I) -> Option<u64>;

/// The channel to the caller.
pub(super) type Answer<I> = oneshot::Sender<Result<I, Error>>;

/// How the answer to a call is recognised.
pub(super) enum Matcher<R, I> {
    Predicate(Answers<R, I>),
    Number(u64, NumberOf<I>),
}

struct Caller<I> {
    answer: Answer<I>,
    /// The number of the first indication that may be the answer: earlier ones were made before the request.
    since: u64,
}

struct Call<R, I> {
    request: R,
    answers: Answers<R, I>,
    caller: Caller<I>,
}

/// The numbered calls that share one `number_of` function.
struct Numbered<I> {
    number_of: NumberOf<I>,
    /// The callers by number and age.
    callers: BTreeMap<(u64, u64), Caller<I>>,
}

/// The pending calls. The age of a call is its position in request order.
///
/// An abandoned call is removed when an indication reaches it, or at the latest when the number of calls has doubled.
/// So there are never more than twice as many calls as waiting callers, plus [`FEW`]. While the application
/// does not read indications, more are kept, so that their responses can be recognized and do not stall the node.
pub(super) struct Calls<R, I> {
    /// The calls with a predicate, by age.
    pending: BTreeMap<u64, Call<R, I>>,
    numbered: Vec<Numbered<I>>,
    /// The age of the next call.
    made: u64,
    /// The number of calls at which abandoned ones are removed.
    limit: usize,
    /// Whether abandoned calls are kept until their response.
    pub keeps_abandoned: bool,
    /// Whether the last indication that was offered answers an abandoned call.
    pub was_abandoned: bool,
}

/// The number of calls below which a sweep is not worthwhile.
const FEW: Tunable<usize> = Tunable::new("node calls without a sweep", 64, 1..=16);

/// The number of calls up to which abandoned ones are kept: numbered ones, and those that each indication must scan.
const KEPT: (usize, usize) = (1 << 17, 1 << 12);

impl<R: Clone, I> Calls<R, I> {
    pub fn new() -> Self {
        let (pending, numbered) = (BTreeMap::new(), Vec::new());
        Calls { pending, numbered, made: 0, limit: FEW.get(), keeps_abandoned: false, was_abandoned: false }
    }

    /// Adds a call, which indication number `since` or a later one may answer.
    pub fn add(&mut self, request: &R, matcher: Matcher<R, I>, answer: Answer<I>, since: u64) {
        if self.len() >= self.limit.max(if self.keeps_abandoned { KEPT.0 } else { 0 }) {
            self.pending.retain(|_, call| !call.caller.answer.is_closed());
            self.numbered.iter_mut().for_each(|group| group.callers.retain(|_, caller| !caller.answer.is_closed()));
            self.limit = FEW.get().max(2 * self.len());
        }
        // The search for an answer ends at the first call that is too young.
        invariant!(
            self.pending.last_key_value().is_none_or(|(_, last)| last.caller.since <= since),
            "a call begins at indication {since}, before an older call"
        );
        let (age, caller) = (self.made, Caller { answer, since });
        self.made += 1;
        match matcher {
            Matcher::Predicate(answers) => {
                _ = self.pending.insert(age, Call { request: request.clone(), answers, caller })
            }
            Matcher::Number(number, number_of) => {
                // If one function has two addresses, that only creates a second group.
                match self.numbered.iter_mut().find(|group| std::ptr::fn_addr_eq(group.number_of, number_of)) {
                    Some(group) => _ = group.callers.insert((number, age), caller),
                    None => self.numbered.push(Numbered { number_of, callers: [((number, age), caller)].into() }),
                }
            }
        }
    }

    /// Gives indication `number` to the oldest call that it answers; returns it when there is none. `report` gets the
    /// number of calls that are left, before the caller can see its answer.
    pub fn offer(&mut self, number: u64, mut indication: I, report: impl Fn(usize)) -> Option<I> {
        self.was_abandoned = false;
        while let Some(caller) = self.take(number, &indication) {
            invariant!(caller.since <= number, "indication {number} answers a request that came after it");
            report(self.len());
            // If the call was abandoned, the indication is passed on as if the call had not been made.
            indication = caller.answer.send(Ok(indication)).err()?.ok()?;
            self.was_abandoned = true;
        }
        Some(indication)
    }

    /// Removes the oldest call that indication `number` answers.
    fn take(&mut self, number: u64, indication: &I) -> Option<Caller<I>> {
        let groups = self.numbered.iter_mut().filter_map(|group| Some((group.find(number, indication)?, group)));
        let numbered = groups.min_by_key(|((_, age), _)| *age);
        let older = ..numbered.as_ref().map_or(u64::MAX, |((_, age), _)| *age);
        let (mut found, mut over) = (None, Vec::new());
        let keeps_abandoned = self.keeps_abandoned && self.pending.len() <= KEPT.1;
        for (&age, call) in self.pending.range(older).take_while(|(_, call)| call.caller.since <= number) {
            if !keeps_abandoned && call.caller.answer.is_closed() {
                over.push((age, None));
                continue;
            }
            match catch_unwind(AssertUnwindSafe(|| (call.answers)(&call.request, indication))) {
                Ok(false) => {}
                Ok(true) => {
                    found = Some(age);
                    break;
                }
                Err(panic) => over.push((age, Some(env::panic_message(&*panic)))),
            }
        }
        for (age, panic) in over {
            if let (Some(call), Some(said)) = (self.pending.remove(&age), panic) {
                let _ = call.caller.answer.send(Err(Error::AnswersPanicked(said)));
            }
        }
        match found {
            Some(age) => self.pending.remove(&age).map(|call| call.caller),
            None => numbered.and_then(|(key, group)| group.callers.remove(&key)),
        }
    }

    /// Ends all pending calls with an error.
    pub fn fail(&mut self, error: &Error) {
        let numbered = self.numbered.drain(..).flat_map(|group| group.callers.into_values());
        for caller in std::mem::take(&mut self.pending).into_values().map(|call| call.caller).chain(numbered) {
            let _ = caller.answer.send(Err(error.clone()));
        }
    }

    /// Returns the number of pending calls.
    pub fn len(&self) -> usize {
        self.pending.len() + self.numbered.iter().map(|group| group.callers.len()).sum::<usize>()
    }
}

impl<I> Numbered<I> {
    /// Returns the key of the oldest call that indication `number` answers.
    fn find(&mut self, number: u64, indication: &I) -> Option<(u64, u64)> {
        if self.callers.is_empty() {
            return None;
        }
        match catch_unwind(AssertUnwindSafe(|| (self.number_of)(indication))) {
            Ok(called) => {
                let (key, caller) = self.callers.range((called?, 0)..=(called?, u64::MAX)).next()?;
                (caller.since <= number).then_some(*key)
            }
            Err(panic) => {
                for caller in std::mem::take(&mut self.callers).into_values() {
                    let _ = caller.answer.send(Err(Error::AnswersPanicked(env::panic_message(&*panic))));
                }
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(calls: &mut Calls<u8, u8>, request: u8, since: u64) -> oneshot::Receiver<Result<u8, Error>> {
        let (answer, answered) = oneshot::channel();
        calls.add(&request, Matcher::Predicate(Box::new(|request, indication| request == indication)), answer, since);
        answered
    }

    #[test]
    fn an_indication_answers_the_oldest_matching_call() {
        let mut calls = Calls::new();
        let (mut first, mut second) = (call(&mut calls, 1, 0), call(&mut calls, 1, 0));
        let mut other = call(&mut calls, 2, 0);
        assert_eq!(calls.offer(0, 3, drop), Some(3));
        assert_eq!(calls.offer(1, 1, drop), None);
        assert!(matches!(first.try_recv(), Ok(Ok(1))) && second.try_recv().is_err() && other.try_recv().is_err());
        assert_eq!((calls.offer(2, 2, drop), calls.offer(3, 1, drop), calls.offer(4, 1, drop)), (None, None, Some(1)));
        assert!(matches!((second.try_recv(), other.try_recv()), (Ok(Ok(1)), Ok(Ok(2)))));
    }

    #[test]
    fn an_indication_from_before_a_request_does_not_answer_it() {
        let mut calls = Calls::new();
        let mut answered = call(&mut calls, 1, 5);
        assert_eq!(calls.offer(4, 1, drop), Some(1));
        assert_eq!(calls.offer(5, 1, drop), None);
        assert!(matches!(answered.try_recv(), Ok(Ok(1))));
    }

    #[test]
    fn an_abandoned_call_consumes_no_indication_and_is_removed() {
        let mut calls = Calls::new();
        drop(call(&mut calls, 1, 0));
        let mut second = call(&mut calls, 1, 0);
        assert_eq!(calls.offer(0, 1, drop), None);
        assert!(matches!(second.try_recv(), Ok(Ok(1))));
        drop(call(&mut calls, 2, 0));
        assert_eq!(calls.offer(1, 2, drop), Some(2));
        assert_eq!(calls.len(), 0);
        for _ in 0..10 * FEW.get() {
            drop(call(&mut calls, 3, 0));
        }
        assert!(calls.len() <= FEW.get(), "{} calls for which nobody waits", calls.len());
    }

    #[test]
    fn the_responses_to_abandoned_calls_are_recognized_if_these_are_kept() {
        let (mut calls, of): (_, NumberOf<u8>) = (Calls::new(), |&number| Some(number.into()));
        calls.keeps_abandoned = true;
        (0..100).for_each(|number| drop((numbered(&mut calls, number, of), call(&mut calls, 100 + number as u8, 1))));
        assert!(
            (0..=u8::MAX).all(|number| calls.offer(1, number, drop).is_some() && calls.was_abandoned == (number < 200))
        );
        assert_eq!(calls.len(), 0);
    }

    #[test]
    fn a_panicking_predicate_fails_only_its_own_call() {
        let mut calls = Calls::new();
        let (answer, mut broken) = oneshot::channel();
        calls.add(&1, Matcher::Predicate(Box::new(|_: &u8, _: &u8| panic!("no idea"))), answer, 0);
        let mut sound = call(&mut calls, 1, 0);
        assert_eq!(calls.offer(0, 1, drop), None);
        assert!(matches!(broken.try_recv(), Ok(Err(Error::AnswersPanicked(said))) if said == "no idea"));
        assert!(matches!(sound.try_recv(), Ok(Ok(1))));
    }

    fn numbered<I>(calls: &mut Calls<u8, I>, number: u64, of: NumberOf<I>) -> oneshot::Receiver<Result<I, Error>> {
        let (answer, answered) = oneshot::channel();
        calls.add(&0, Matcher::Number(number, of), answer, 1);
        answered
    }

    #[test]
    fn the_oldest_call_is_answered_whether_it_is_numbered_or_not() {
        let (mut calls, of): (_, NumberOf<u8>) = (Calls::new(), |&number| Some(number.into()));
        drop(numbered(&mut calls, 1, of));
        let mut open = [numbered(&mut calls, 1, of), call(&mut calls, 1, 1), numbered(&mut calls, 1, of)];
        assert_eq!((calls.offer(0, 1, drop), calls.offer(1, 2, drop)), (Some(1), Some(2)));
        for answered in &mut open {
            assert_eq!(calls.offer(2, 1, drop), None);
            assert!(matches!(answered.try_recv(), Ok(Ok(1))));
        }
        let mut broken = numbered(&mut calls, 1, |_| panic!("no idea"));
        assert_eq!((calls.offer(3, 1, drop), calls.len()), (Some(1), 0));
        assert!(matches!(broken.try_recv(), Ok(Err(Error::AnswersPanicked(_)))));
    }

    #[test]
    fn an_indication_is_examined_once_however_many_numbered_calls_are_open() {
        thread_local!(static EXAMINED: std::cell::Cell<u64> = const { std::cell::Cell::new(0) });
        let of: NumberOf<u64> = |&number| {
            EXAMINED.set(EXAMINED.get() + 1);
            Some(number)
        };
        let mut calls = Calls::new();
        let open: Vec<_> = (0..10_000).map(|number| numbered(&mut calls, number, of)).collect();
        assert!((0..10_000).rev().all(|number| calls.offer(1, number, drop).is_none()));
        assert_eq!((EXAMINED.get(), calls.len()), (open.len() as u64, 0));
        (0..20_000).for_each(|number| drop(numbered(&mut calls, number, of)));
        assert!(calls.len() <= FEW.get(), "{} abandoned calls are kept", calls.len());
    }
}
