//! Explains an unsound declaration of dead messages with a run.
//!
//! The ledger knows only which message is affected. A second search keeps that message in flight, and finds a shortest
//! run in which it is dead and then either has an effect or is no longer dead.

use super::classes::Classes;
use crate::check::hash::Set;
use crate::check::interned::Interned;
use crate::check::judge::Judge;
use crate::check::ledger::Breach;
use crate::check::refused::{refuse, refuse_after};
use crate::check::source::{Drops, Item, NumberedStep, Numbers, Part, Reduction, Source};
use crate::sort::sort_by;
use crate::system::{Cells, Standing, Step};
use std::collections::VecDeque;

/// The second search runs on one thread and stores whole states, so it gives up after this many.
const STATES_MAX: usize = 1 << 20;

/// The way in which a run shows that the declaration is unsound.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Flaw {
    /// The last step delivers a dead message, which has an effect.
    NotIgnored,
    /// A message in flight is dead before the last step, and not after it.
    Revived,
    /// As `Revived`, where the last two steps are a crash and the recovery.
    RevivedByRestart,
    /// As `Revived`, but the message is in flight only in other runs.
    RevivedElsewhere,
}

struct Witness {
    flaw: Flaw,
    message: u32,
    run: Vec<NumberedStep>,
}

/// Refuses the system because of `breach`.
pub(super) fn explain(source: &dyn Source, breach: Breach) -> ! {
    let drops = source.dead_messages().expect("there is a ledger");
    let mut search = Search::new(source, drops, breach.message);
    let witness = search.witness();
    let message = witness.as_ref().map_or(breach.message, |witness| witness.message);
    let (from, to) = search.cells.ends(&message);
    let dead = format!("{} from p{from} to p{to} is declared dead", source.shown(Part::Message, message));
    let Some(Witness { flaw, run, .. }) = witness else {
        let what = if drops.is_dead(breach.process, message) { "does not ignore it" } else { "has it alive again" };
        let state = source.shown(Part::Process, breach.process);
        let shown = format!("no run was found within {STATES_MAX} states; the later state of p{to}:\n{state}");
        refuse(format!("`dead_messages` is unsound: {dead}, but a later state of p{to} {what}"), shown);
    };
    let (what, last) = match flaw {
        Flaw::NotIgnored => (format!("p{to} does not ignore it"), "the last step delivers it"),
        Flaw::Revived => (format!("a later step of p{to} makes it alive again"), "the last step revives it"),
        Flaw::RevivedByRestart => (format!("it is alive again after p{to} restarts"), "the last two steps revive it"),
        Flaw::RevivedElsewhere => (
            format!("a step of p{to} makes it alive again; the receiver's state alone must show that it stays dead"),
            "the last step revives it, and another run drops it in the same state of the receiver",
        ),
    };
    refuse_after(format!("`dead_messages` is unsound: {dead}, but {what}"), &format!("{last}:"), source.trace(&run));
}

/// A breadth-first search through states themselves, of which it visits one per class.
struct Search<'a> {
    source: &'a dyn Source,
    drops: &'a dyn Drops,
    cells: Interned<'a>,
    classes: Option<Classes<'a>>,
    /// The affected message and its renamings.
    suspects: Vec<u32>,
    /// For each state after the first: the index of its predecessor, and the step from there.
    steps: Vec<(usize, NumberedStep)>,
}

impl<'a> Search<'a> {
    fn new(source: &'a dyn Source, drops: &'a dyn Drops, message: u32) -> Self {
        let mut classes = match source.reduction() {
            Reduction::Symmetry(renames) => Some(Classes::new(source.rules(), renames)),
            _ => None,
        };
        let suspects = classes.as_mut().map_or(vec![message], |classes| renamings(classes, message));
        let mut cells = Interned::new(source).reduced();
        let dead = cells.dead.as_mut().expect("there is a ledger");
        dead.kept.clone_from(&suspects);
        // Nothing would validate an inference here.
        dead.treatment.infers = false;
        Search { source, drops, cells, classes, suspects, steps: Vec::new() }
    }

    fn witness(&mut self) -> Option<Witness> {
        let (source, conditions) = (self.source, self.source.conditions());
        let (rules, mut judge) = (source.rules(), Judge::new(source, &conditions));
        let initial = rules.initial(&mut self.cells);
        let mut seen = Set::from_iter([self.class(&initial)]);
        let (mut open, mut elsewhere) = (VecDeque::from([(0, initial)]), None);
        while let Some((index, state)) = open.pop_front().filter(|_| seen.len() < STATES_MAX) {
            if let Some(message) = self.not_ignored(&state) {
                let run = self.run(index, Step::Deliver { envelope: message, kept: false, death: None });
                return Some(Witness { flaw: Flaw::NotIgnored, message, run });
            }
            let mut steps = Vec::new();
            rules.enabled(&mut self.cells, &state, &mut steps);
            sort_by(&mut steps, |one, other| source.compare(&one.step, &other.step));
            for enabled in steps {
                let mut next = state.clone();
                rules.perform_enabled(&mut self.cells, &mut next, &enabled);
                if conditions.cuts.clone().any(|cut| judge.holds(cut, &next) == Ok(false)) {
                    continue;
                }
                for message in self.revived(&state, &next) {
                    let run = self.run(index, enabled.step.clone());
                    if state.network.contains(&message) {
                        return Some(self.revival(&next, message, run));
                    }
                    elsewhere.get_or_insert(Witness { flaw: Flaw::RevivedElsewhere, message, run });
                }
                if seen.insert(self.class(&next)) {
                    self.steps.push((index, enabled.step));
                    open.push_back((self.steps.len(), next));
                }
            }
        }
        elsewhere
    }

    fn class(&mut self, state: &Numbers) -> Numbers {
        let mut state = state.clone();
        if let Some(classes) = &mut self.classes {
            classes.represent(&mut self.cells, &mut state);
        }
        state
    }

    /// Returns whether a message is dead in a state, and the state of its receiver.
    fn is_dead(&mut self, state: &Numbers, message: u32) -> (bool, u32) {
        let process = state.processes[self.cells.ends(&message).1];
        let declared = self.cells.dead.as_mut().and_then(|dead| dead.declared.as_mut());
        (declared.expect("there is a declaration").is_dead(process, message), process)
    }

    fn not_ignored(&mut self, state: &Numbers) -> Option<u32> {
        self.suspects.clone().into_iter().filter(|message| state.network.contains(message)).find(|message| {
            let (is_dead, process) = self.is_dead(state, *message);
            let (from, to) = self.cells.ends(message);
            let can_arrive = !self.source.rules().network.severed(state.spent.cut, from.into(), to.into());
            is_dead && can_arrive && !self.drops.ignores(process, *message)
        })
    }

    fn revived(&mut self, state: &Numbers, next: &Numbers) -> Vec<u32> {
        let mut revived = self.suspects.clone();
        revived.retain(|message| self.is_dead(state, *message).0 && !self.is_dead(next, *message).0);
        revived
    }

    /// Returns the witness of a run that revives a message. If the receiver is down then, its recovery is added.
    fn revival(&mut self, last: &Numbers, message: u32, mut run: Vec<NumberedStep>) -> Witness {
        let id = self.cells.ends(&message).1;
        if self.cells.standing(&last.processes[id]) != Standing::Down {
            return Witness { flaw: Flaw::Revived, message, run };
        }
        let (local, _) = self.source.offers(id, last.processes[id])[0];
        run.push(Step::Act { process: id.into(), local, death: None });
        Witness { flaw: Flaw::RevivedByRestart, message, run }
    }

    /// Returns the run to the state with this index, followed by `last`.
    fn run(&self, mut index: usize, last: NumberedStep) -> Vec<NumberedStep> {
        let mut run = vec![last];
        while index > 0 {
            let (before, step) = &self.steps[index - 1];
            run.push(step.clone());
            index = *before;
        }
        run.reverse();
        run
    }
}

/// Returns a message and all its renamings.
fn renamings(classes: &mut Classes<'_>, message: u32) -> Vec<u32> {
    let (mut all, mut done) = (vec![message], 0);
    while let Some(message) = all.get(done).copied() {
        for swap in classes.members.adjacent_pairs() {
            let image = classes.item(Item::Message(message), &[swap]);
            if !all.contains(&image) {
                all.push(image);
            }
        }
        done += 1;
    }
    all
}
