//! A bounded cache of recent results.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, DefaultHasher, Hash};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The maximum number of cached results.
const ROOM: usize = 1 << 15;

/// Caches the results of a pure function. The cache is cleared when it is full, so its size is bounded.
pub(super) struct Recent<Q, A>(Mutex<Answers<Q, A>>);

type Answers<Q, A> = HashMap<Q, A, BuildHasherDefault<DefaultHasher>>;

impl<Q: Eq + Hash, A: Clone> Recent<Q, A> {
    pub fn new() -> Self {
        Recent(Mutex::default())
    }

    /// Returns the answer to a question, which `ask` finds when it is not remembered. Other threads can ask meanwhile.
    pub fn answer(&self, question: Q, ask: impl FnOnce(&Q) -> A) -> A {
        if let Some(known) = self.answers().get(&question) {
            return known.clone();
        }
        let answer = ask(&question);
        let mut answers = self.answers();
        if answers.len() == ROOM {
            answers.clear();
        }
        answers.insert(question, answer.clone());
        answer
    }

    fn answers(&self) -> MutexGuard<'_, Answers<Q, A>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_results_are_not_recomputed() {
        let recent = Recent::new();
        let asked = Mutex::new(Vec::new());
        let square = |number: u64| {
            recent.answer(number, |number| {
                asked.lock().unwrap().push(*number);
                number * number
            })
        };
        assert_eq!([3, 4, 3, 4].map(square), [9, 16, 9, 16]);
        assert_eq!(*asked.lock().unwrap(), [3, 4]);
    }

    #[test]
    fn the_cache_stays_within_its_capacity() {
        let recent = Recent::new();
        for number in 0..3 * ROOM {
            assert_eq!(recent.answer(number, |number| number + 1), number + 1);
            assert!(recent.answers().len() <= ROOM);
        }
    }
}
