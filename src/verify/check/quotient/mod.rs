//! Equivalence classes of states: states that differ by a permutation of interchangeable processes, or that have the
//! same normal form. The search visits one state per class.
//!
//! `classes` and `normal` compute a canonical representative, which is the same for all states of a class. The system
//! declares that equivalent states have equivalent futures. `guard` tests this on every state that the search reaches,
//! and rejects the system if it is false.

mod classes;
mod guard;
mod normal;
mod parts;
mod permutation;
mod values;

use super::interned::Interned;
use super::judge::Judge;
use super::source::{Numbers, Reduction, Source};
use crate::system::Rules;
use classes::Classes;
use guard::Guard;
use normal::NormalForms;

/// Finds representatives for one thread, and tests the declaration.
pub(super) struct Quotient<'a> {
    classes: Kinds<'a>,
    guard: Guard<'a>,
}

enum Kinds<'a> {
    Symmetry(Classes<'a>),
    NormalForms(NormalForms<'a>),
}

/// The parts of the search that the guard uses to examine states of its own.
pub(super) struct Ground<'g, 's> {
    pub rules: &'s Rules,
    pub cells: &'g mut Interned<'s>,
    pub judge: &'g mut Judge,
}

impl<'a> Quotient<'a> {
    /// Returns the quotient of a source, if the source declares a reduction.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        let classes = match source.reduction() {
            Reduction::None => return None,
            Reduction::Symmetry(renames) => Kinds::Symmetry(Classes::new(source.rules(), renames)),
            Reduction::NormalForm(normalises) => Kinds::NormalForms(NormalForms::new(source.rules(), normalises)),
        };
        Some(Quotient { classes, guard: Guard::new(source) })
    }

    /// Replaces a state by the representative of its class.
    pub fn represent(&mut self, cells: &mut Interned<'_>, state: &mut Numbers) {
        match &mut self.classes {
            Kinds::Symmetry(classes) => {
                classes.represent(cells, state);
            }
            Kinds::NormalForms(forms) => forms.represent(cells, state),
        }
    }

    /// Tests the declaration on a representative that the search meets. Returns the size of its class, where that is
    /// known. Refuses the system when the declaration is false.
    pub fn watch(&mut self, ground: &mut Ground<'_, 'a>, state: &Numbers, quiescent: bool) -> Option<u128> {
        match &mut self.classes {
            Kinds::Symmetry(classes) => {
                self.guard.images(classes, ground, state, quiescent);
                Some(classes.represent(ground.cells, &mut state.clone()))
            }
            Kinds::NormalForms(forms) => {
                self.guard.originals(forms, ground);
                None
            }
        }
    }
}
