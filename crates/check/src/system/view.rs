//! The parts of a state, as properties read them.

use super::any::Chosen;
use super::dead::note_messages_read;
use super::fault::Spent;
use super::process::{EnvelopeOf, Process};
use crate::event::Module;
use stateright::actor::Id;
use std::panic::AssertUnwindSafe;

/// Implements `all` and `any` as plain loops. Without optimization, the default ones make several calls per item, and
/// compile several functions per call site.
macro_rules! quantifiers {
    () => {
        #[inline]
        fn all<F: FnMut(Self::Item) -> bool>(&mut self, mut test: F) -> bool {
            loop {
                let Some(item) = self.next() else { return true };
                if !test(item) {
                    return false;
                }
            }
        }

        #[inline]
        fn any<F: FnMut(Self::Item) -> bool>(&mut self, mut test: F) -> bool {
            loop {
                let Some(item) = self.next() else { return false };
                if test(item) {
                    return true;
                }
            }
        }
    };
}

/// The processes of a state, by id.
pub struct Processes<'a, A: Module>(pub(crate) &'a [&'a Process<A>]);

impl<A: Module> Clone for Processes<'_, A> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<A: Module> Copy for Processes<'_, A> {}

impl<'a, A: Module> Processes<'a, A> {
    /// Returns the number of processes, including crashed ones.
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Returns process `id`.
    ///
    /// # Panics
    ///
    /// Panics if the process does not exist.
    pub fn get(&self, id: Id) -> &'a Process<A> {
        self.0[usize::from(id)]
    }

    /// Returns all processes, in ID order.
    pub fn iter(&self) -> impl Iterator<Item = (Id, &'a Process<A>)> + use<'a, A> {
        self.parts(Some)
    }

    /// Returns the volatile states of the processes that are up.
    pub fn states(&self) -> impl Iterator<Item = (Id, &'a A::State)> + use<'a, A> {
        self.parts(|process| process.state())
    }

    /// Returns the stored states of all processes that have one, up or down.
    pub fn stored(&self) -> impl Iterator<Item = (Id, &'a A::Storage)> + use<'a, A> {
        self.parts(|process| process.storage.as_ref())
    }

    fn parts<T>(&self, part: fn(&'a Process<A>) -> Option<&'a T>) -> Parts<'a, Process<A>, T> {
        Parts { rest: self.0, next: 0, part }
    }
}

/// One part of each process that has it. Properties are often unoptimized, and a chain of iterator adapters then costs
/// more than the property itself.
struct Parts<'a, P, T> {
    rest: &'a [&'a P],
    next: usize,
    part: fn(&'a P) -> Option<&'a T>,
}

impl<'a, P, T> Iterator for Parts<'a, P, T> {
    type Item = (Id, &'a T);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        while let [process, rest @ ..] = self.rest {
            let id = self.next;
            (self.rest, self.next) = (rest, id + 1);
            if let Some(part) = (self.part)(process) {
                return Some((Id::from(id), part));
            }
        }
        None
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (0, Some(self.rest.len()))
    }

    quantifiers!();
}

/// The messages in flight. Identical messages are adjacent; on a FIFO network, each channel is in send order.
pub struct Messages<'a, A: Module>(Envelopes<'a, EnvelopeOf<A>>);

impl<A: Module> Clone for Messages<'_, A> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<A: Module> Copy for Messages<'_, A> {}

impl<'a, A: Module> Messages<'a, A> {
    pub(super) fn typed(envelopes: &'a [&'a EnvelopeOf<A>]) -> Self {
        Messages(Envelopes::Typed(envelopes))
    }

    pub(super) fn erased(envelopes: &'a AssertUnwindSafe<Chosen<'a>>) -> Self {
        Messages(Envelopes::Erased(envelopes, 0))
    }

    /// Like [`Messages::iter`], but does not count as a read by the property.
    pub(super) fn untracked(&self) -> impl Iterator<Item = &'a EnvelopeOf<A>> + use<'a, A> {
        self.0
    }

    /// Returns the number of messages.
    pub fn count(&self) -> usize {
        note_messages_read();
        self.0.size_hint().0
    }

    /// Returns an iterator over the messages.
    pub fn iter(&self) -> impl Iterator<Item = &'a EnvelopeOf<A>> + use<'a, A> {
        note_messages_read();
        self.0
    }
}

/// The remaining messages. Most properties of a whole state read no message, so each is downcast only when it is read.
enum Envelopes<'a, T> {
    Typed(&'a [&'a T]),
    /// All messages, and the position of the next one. They are as unwind-safe as `T`.
    Erased(&'a AssertUnwindSafe<Chosen<'a>>, usize),
}

impl<T> Clone for Envelopes<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<T> Copy for Envelopes<'_, T> {}

impl<'a, T: 'static> Iterator for Envelopes<'a, T> {
    type Item = &'a T;

    #[inline]
    fn next(&mut self) -> Option<&'a T> {
        match self {
            Envelopes::Typed([]) => None,
            Envelopes::Typed([first, rest @ ..]) => {
                *self = Envelopes::Typed(rest);
                Some(first)
            }
            Envelopes::Erased(all, position) => {
                *position += 1;
                all.0.get(*position - 1)
            }
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let count = match self {
            Envelopes::Typed(rest) => rest.len(),
            Envelopes::Erased(all, position) => all.0.len().saturating_sub(*position),
        };
        (count, Some(count))
    }

    quantifiers!();
}

/// A view of a whole state.
pub struct View<'a, A: Module, H> {
    /// The processes.
    pub processes: Processes<'a, A>,
    /// The messages in flight.
    pub messages: Messages<'a, A>,
    /// The history that the observer has recorded.
    pub history: &'a H,
    /// The fault budgets used so far.
    pub spent: &'a Spent,
}

impl<A: Module, H> Clone for View<'_, A, H> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<A: Module, H> Copy for View<'_, A, H> {}
