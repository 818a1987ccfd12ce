//! Equivalence classes of states: states that differ by a permutation of interchangeable processes, or that have the
//! same normal form. The search visits one state per class.
//!
//! `classes` and `normal` compute a canonical representative, which is the same for all states of a class. The system
//! declares that equivalent states have equivalent futures. `guard` and `equivariance` test this on the states that the
//! search reaches, and reject the system if it is false. With many permutations they test a sample, and `orbits`
//! completes the validation of a small system after its search.
//!
//! States that differ only in dead messages are a class too. `check::dead` drops those messages, `audit` validates
//! that they are dead, and `unsound` explains why a declaration is false.
//!
//! Under a symmetry or hidden dead messages, `replay` confirms on the states themselves that a reported run ends in a
//! state that decides its property. It does not confirm runs for liveness, livelocks or "no panic".

mod audit;
mod classes;
mod equivariance;
mod guard;
mod images;
mod normal;
mod orbits;
mod parts;
mod permutation;
mod replay;
mod unsound;
mod values;

pub(super) use audit::Auditor;
pub(super) use guard::Ground;
pub(super) use orbits::validate_orbits;
pub(super) use replay::confirm;

use super::interned::Interned;
use super::source::{Numbers, Reduction, Source};
use classes::Classes;
use equivariance::Equivariance;
use guard::Guard;
use normal::NormalForms;

/// Finds representatives for one thread, and tests the declaration.
pub(super) struct Quotient<'a> {
    classes: Kinds<'a>,
    guard: Guard,
    equivariance: Equivariance<'a>,
}

enum Kinds<'a> {
    Symmetry(Classes<'a>),
    NormalForms(NormalForms<'a>),
}

impl<'a> Quotient<'a> {
    /// Returns the quotient of a source, if the source declares a reduction.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        let classes = match source.reduction() {
            Reduction::None => return None,
            Reduction::Symmetry(renames) => Kinds::Symmetry(Classes::new(source.rules(), renames)),
            Reduction::NormalForm(normalises) => Kinds::NormalForms(NormalForms::new(source.rules(), normalises)),
        };
        Some(Quotient { classes, guard: Guard::new(source), equivariance: Equivariance::new(source.rules()) })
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
                self.equivariance.validate(classes, ground.cells, state);
                Some(classes.represent(ground.cells, &mut state.clone()))
            }
            Kinds::NormalForms(forms) => {
                self.guard.originals(forms, ground);
                None
            }
        }
    }
}
