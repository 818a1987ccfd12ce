//! Classes of states that have the same normal form.

use super::classes::sort_messages;
use crate::check::hash::{Map, Set};
use crate::check::interned::Interned;
use crate::check::source::{Normalises, Numbers};
use crate::system::Rules;

/// The largest number of normal forms that a thread remembers. Each is asked for several times within a short while.
const REMEMBERED: usize = 1 << 16;

/// Finds normal forms, for one thread.
pub(super) struct NormalForms<'a> {
    pub normalises: &'a dyn Normalises,
    fifo: bool,
    set: bool,
    /// The states met that differ from their normal forms, each once, for the guard.
    met: Set<Numbers>,
    /// The states among them that the guard has not examined.
    unwatched: Vec<Numbers>,
    /// States with their normal forms.
    forms: Map<Numbers, Numbers>,
}

impl<'a> NormalForms<'a> {
    pub fn new(rules: &Rules, normalises: &'a dyn Normalises) -> Self {
        let (fifo, set) = (rules.network.is_fifo(), rules.network.is_set());
        NormalForms { normalises, fifo, set, met: Set::default(), unwatched: Vec::new(), forms: Map::default() }
    }

    /// Replaces a state by its normal form.
    pub fn represent(&mut self, cells: &mut Interned<'_>, state: &mut Numbers) {
        let form = self.form(cells, state);
        if form != *state {
            let original = std::mem::replace(state, form);
            if self.met.insert(original.clone()) {
                self.unwatched.push(original);
            }
        }
    }

    /// Returns the normal form of a state.
    pub fn form(&mut self, cells: &mut Interned<'_>, state: &Numbers) -> Numbers {
        if let Some(form) = self.forms.get(state) {
            return form.clone();
        }
        let mut form = self.normalises.normalize(state);
        sort_messages(&mut form.network, self.fifo, cells);
        if self.set {
            form.network.dedup();
        }
        if self.forms.len() == REMEMBERED {
            self.forms.clear();
        }
        self.forms.insert(state.clone(), form.clone());
        form
    }

    /// Returns a state that was met, differs from its normal form, and has not been returned before.
    pub fn next_unwatched(&mut self) -> Option<Numbers> {
        self.unwatched.pop()
    }
}
