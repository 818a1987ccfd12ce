//! Checks a system's properties during a run.

use super::obligation::{Obligation, Reach};
use crate::event::{Data, Module};
use crate::system::{Kind, Plain, Property, Reads, State, System};

/// How often a simulation checks the properties.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(alias = "check interval")]
pub enum Judging {
    /// Never: for runs that need no verdict, or for speed.
    Never,
    /// After every step.
    #[default]
    EveryStep,
    /// After each interval of this many steps, and whenever the history changes.
    Every(u32),
}

impl Judging {
    /// Returns the number of steps between two checks, or 0 for no checks.
    pub(super) fn interval(self) -> u32 {
        match self {
            Judging::Never => 0,
            Judging::EveryStep => 1,
            Judging::Every(steps) => steps.max(1),
        }
    }
}

/// How much of the system's state is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Depth {
    /// The history.
    History,
    /// The processes too.
    Processes,
    /// The messages in flight too: everything.
    Everything,
}

/// The properties to check in a run, and the results so far.
pub(super) struct Judge<'a, A: Module, H: Data> {
    system: &'a System<A, H>,
    always: Vec<&'a Property<A, H>>,
    /// The `sometimes` properties that are not reached yet.
    sometimes: Vec<&'a Property<A, H>>,
    pub reached: Vec<&'static str>,
    finally: Vec<&'a Property<A, H>>,
    obligations: Vec<(&'a Property<A, H>, Obligation)>,
    pub reach: Reach,
    every: u32,
    waited: u32,
    history_changed: bool,
    pub found: Option<&'static str>,
}

impl<'a, A: Module, H: Data> Judge<'a, A, H> {
    pub fn new(system: &'a System<A, H>, judging: Judging) -> Self {
        let every = judging.interval();
        let of = |kind| system.properties().iter().filter(move |property| every > 0 && property.kind == kind).collect();
        let obliging = |property: &'a Property<A, H>| Some((property, Obligation::of(property.kind)?));
        Judge {
            system,
            always: of(Kind::Always),
            sometimes: of(Kind::Sometimes),
            reached: Vec::new(),
            finally: of(Kind::Finally),
            obligations: system.properties().iter().filter(|_| every > 0).filter_map(obliging).collect(),
            reach: if every > 0 { Reach::States } else { Reach::Nothing },
            every,
            waited: 0,
            history_changed: false,
            found: None,
        }
    }

    /// How much of the state the properties read.
    pub fn depth(&self) -> Depth {
        let read = self.always.iter().chain(&self.sometimes).map(|property| match property.predicate.reads() {
            Reads::History => Depth::History,
            Reads::Processes => Depth::Processes,
            Reads::Messages | Reads::Everything => Depth::Everything,
        });
        // Quiescence depends on the whole state.
        let quiescence = self.needs_last_state().then_some(Depth::Everything);
        read.chain(quiescence).max().unwrap_or(Depth::History)
    }

    fn needs_last_state(&self) -> bool {
        !self.finally.is_empty() || !self.obligations.is_empty()
    }

    pub fn has_found(&self) -> bool {
        self.found.is_some()
    }

    pub fn history_changes(&mut self) {
        self.history_changed = true;
    }

    /// Checks a state, if a check is due.
    pub fn judge(&mut self, state: &State<A, H>, first: bool) {
        for (property, obligation) in &mut self.obligations {
            obligation.follow(self.system, property, state);
        }
        self.waited += 1;
        let due = self.every > 0 && (self.waited >= self.every || self.history_changed || first);
        if !due || self.has_found() {
            return;
        }
        self.waited = 0;
        let history_changed = std::mem::take(&mut self.history_changed) || first;
        let (system, always, sometimes) = (self.system, &self.always, &mut self.sometimes);
        let (found, reached) = (&mut self.found, &mut self.reached);
        system.view(state, |view| {
            let may_have_changed =
                |property: &Property<A, H>| history_changed || property.predicate.reads() != Reads::History;
            let fallen = always.iter().find(|property| may_have_changed(property) && !property.predicate.holds(view));
            *found = fallen.map(|property| property.name);
            sometimes.retain(|property| {
                let holds = may_have_changed(property) && property.predicate.holds(view);
                reached.extend(holds.then_some(property.name));
                !holds
            });
        });
    }

    /// Checks the final state of a run that has no events left.
    pub fn judge_rest(&mut self, state: &State<A, H>) {
        if !self.needs_last_state() || self.has_found() {
            return;
        }
        let system = self.system;
        if system.rules.quiescent(&mut Plain(system), state) {
            let fallen = |property: &&&Property<A, H>| !system.view(state, |view| property.predicate.holds(view));
            self.found = self.finally.iter().find(fallen).map(|property| property.name);
            self.reach = Reach::Quiescence;
        }
        if !self.has_found() && system.rules.is_terminal(&mut Plain(system), state) {
            let unmet = self.obligations.iter().find(|(_, obligation)| !obligation.is_met);
            self.found = unmet.map(|(property, _)| property.name);
            self.reach = Reach::End;
        }
    }
}
