//! The reductions that a system declares, applied to its values.

use crate::check::ledger::Ledgers;
use crate::check::pools::Pools;
use crate::check::refused::{refuse, unless_panics};
use crate::check::source::{Drops, Item, Normalises, Numbers, Renames, Source, Values};
use crate::check::treatment::Treatments;
use crate::rename::Renaming;
use crate::system::{Cause, Global, Reduced, Standing, caught};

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

impl Drops for Pools {
    fn is_dead(&self, process: u32, message: u32) -> bool {
        let declared = self.rules().dead.as_ref().expect("only a system with dead messages is asked about them");
        let (mut process, envelope) = (self.processes.get(process), self.envelopes.get(message));
        if self.system.standing(&process) == Standing::Down {
            let id = self.system.ends(&envelope).1.into();
            let (recover, _) = self.system.offers(id, &process).remove(0);
            process = self.system.react(id, &process, Cause::Local(&recover)).remove(0).process;
        }
        if self.system.standing(&process) != Standing::Up {
            return true;
        }
        caught(|| (declared.is_dead)(&*process, &*envelope)).unwrap_or_else(|panic| {
            let state = self.system.process_in_words(&process).state;
            let message = self.system.envelope_in_words(&envelope).message;
            refuse(format!("`dead_messages` panicked: {panic}"), format!("the message: {message}\nthe state: {state}"))
        })
    }

    fn ignores(&self, process: u32, message: u32) -> bool {
        let (process, envelope) = (self.processes.get(process), self.envelopes.get(message));
        let id = self.system.ends(&envelope).1.into();
        self.system.standing(&process) != Standing::Up
            || self.system.react(id, &process, Cause::Message(&envelope))[0].ignored
    }

    fn ledgers(&self) -> &Ledgers {
        &self.ledgers
    }

    fn treatments(&self) -> &Treatments {
        &self.treatments
    }
}
