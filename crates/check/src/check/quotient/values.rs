//! The reductions that a system declares, applied to its values.

use crate::check::pools::Pools;
use crate::check::refused::{refuse, unless_panics};
use crate::check::source::{Item, Normalises, Numbers, Renames, Values};
use crate::rename::Renaming;
use crate::system::{Global, Reduced};

impl Renames for Pools {
    fn groups(&self) -> &[Vec<usize>] {
        match self.system.reduction() {
            Reduced::Symmetry(groups) => groups,
            _ => &[],
        }
    }

    fn rename(&self, item: Item, to: &Renaming) -> u32 {
        let pool = match item {
            Item::Process(_) => &self.processes,
            Item::Message(_) => &self.envelopes,
            Item::History(_) => &self.histories,
        };
        let (Item::Process(number) | Item::Message(number) | Item::History(number)) = item;
        pool.number_shared(unless_panics("`Rename`", || self.system.rename(item.map(|_| pool.get(number)), to)))
    }

    fn different_scripts(&self) -> Option<(usize, usize)> {
        self.system.different_scripts()
    }
}

impl Normalises for Pools {
    fn name(&self) -> &'static str {
        match self.system.reduction() {
            Reduced::NormalForm(name) => name,
            _ => "none",
        }
    }

    fn normalize(&self, state: &Numbers) -> Numbers {
        let expected = state.processes.len();
        let normal = unless_panics("the normal form", || self.system.normalize(self.lift_state(state)));
        let found = normal.processes.len();
        if found != expected {
            let why = format!("the normal form \"{}\" has {found} processes instead of {expected}", self.name());
            refuse(why, self.state(state));
        }
        Global {
            processes: self.processes.number_among(normal.processes, &state.processes),
            network: self.envelopes.number_among(normal.network, &state.network),
            aged: state.aged,
            history: self.histories.number_among(vec![normal.history], &[state.history])[0],
            spent: state.spent,
        }
    }
}
