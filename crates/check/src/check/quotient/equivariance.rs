//! Validates that the steps of interchangeable processes commute with renaming.
//!
//! A step depends on one process, at most one message, and the history if the step is observed. Each such combination
//! is compared once with its image under each swap of two adjacent processes, and so are those images in turn. Swaps
//! generate all permutations, so this covers every step of the unreduced system.

use super::classes::{Classes, sort_messages};
use super::images::PERMUTATIONS_MAX;
use crate::check::hash::{Map, Set};
use crate::check::interned::Interned;
use crate::check::refused::refuse;
use crate::check::source::{Item, NOTHING_SEEN, Numbers, Part};
use crate::system::{Cause, Cells, CrashKind, Death, Rules, Sort, Standing};

/// With more than [`PERMUTATIONS_MAX`] permutations, the images of images are compared only until a thread has compared
/// this many combinations during the search. [`orbits`](super::orbits) compares the rest, or reports an assumption.
const COMPARED_MAX: usize = 1 << 16;

/// The part of a state on which some steps depend.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Situation {
    id: u8,
    process: u32,
    /// The message that arrives; `None` for the steps that the process takes by itself.
    message: Option<u32>,
    /// `None` where nothing is observed.
    history: Option<u32>,
}

/// The effect of a step.
#[derive(Clone, PartialEq)]
struct Effect {
    sort: Option<Sort>,
    death: Option<Death>,
    ignored: bool,
    /// `None` after a panic, whose message may name processes.
    process: Option<u32>,
    sent: Vec<u32>,
    history: Option<u32>,
}

/// Compares steps with their images, for one thread.
pub(super) struct Equivariance<'a> {
    rules: &'a Rules,
    /// Whether the steps in a situation without a history depend on the history.
    is_observed: Map<Situation, bool>,
    compared: Set<Situation>,
    /// Whether whole orbits are compared, however large they are.
    is_exhaustive: bool,
}

impl<'a> Equivariance<'a> {
    pub fn new(rules: &'a Rules) -> Self {
        Equivariance { rules, is_observed: Map::default(), compared: Set::default(), is_exhaustive: false }
    }

    /// Creates a comparison to which [`COMPARED_MAX`] does not apply.
    pub fn exhaustive(rules: &'a Rules) -> Self {
        Equivariance { is_exhaustive: true, ..Equivariance::new(rules) }
    }

    /// Compares the steps of a state that are new. Refuses the system if one differs from its image.
    pub fn validate(&mut self, classes: &mut Classes<'_>, cells: &mut Interned<'_>, state: &Numbers) {
        let mut messages = state.network.clone();
        if self.rules.network.is_fifo() {
            messages.dedup_by_key(|message| cells.ends(message));
        }
        for (id, process) in (0..).zip(&state.processes) {
            self.meet(classes, cells, Situation { id, process: *process, message: None, history: None }, state.history);
            if cells.standing(process) == Standing::Byzantine {
                messages.extend(cells.lies(id.into(), &state.history).iter());
            }
        }
        for message in messages {
            let id = cells.ends(&message).1;
            if let Some(process) = state.processes.get(id).filter(|process| cells.standing(process) == Standing::Up) {
                let situation = Situation { id: id as u8, process: *process, message: Some(message), history: None };
                self.meet(classes, cells, situation, state.history);
            }
        }
    }

    fn meet(&mut self, classes: &mut Classes<'_>, cells: &mut Interned<'_>, situation: Situation, history: u32) {
        let is_observed = match self.is_observed.get(&situation) {
            Some(false) => return,
            Some(true) => true,
            None => self.depends_on_history(cells, situation),
        };
        if !is_observed || !self.is_observed.contains_key(&situation) {
            self.is_observed.insert(situation, is_observed);
        }
        self.compare_orbit(classes, cells, Situation { history: is_observed.then_some(history), ..situation });
    }

    fn depends_on_history(&self, cells: &mut Interned<'_>, situation: Situation) -> bool {
        let mut outcomes = self.outcomes(cells, situation).into_iter();
        outcomes.any(|(_, reaction, which)| cells.seen(reaction, which) != NOTHING_SEEN)
            || cells.standing(&situation.process) == Standing::Byzantine
    }

    fn compare_orbit(&mut self, classes: &mut Classes<'_>, cells: &mut Interned<'_>, first: Situation) {
        if !self.compared.insert(first) {
            return;
        }
        let is_complete = self.is_exhaustive || classes.members.permutations() <= PERMUTATIONS_MAX;
        let mut open = vec![first];
        while let Some(situation) = open.pop() {
            let effects = self.effects(cells, situation);
            for swap in classes.members.adjacent_pairs() {
                let image = situation.swapped(classes, swap);
                let expected: Vec<_> =
                    effects.iter().map(|effect| self.swapped(classes, cells, effect, swap)).collect();
                let found = self.effects(cells, image);
                let is_among = |some: &[Effect], all: &[Effect]| some.iter().all(|effect| all.contains(effect));
                if !is_among(&expected, &found) || !is_among(&found, &expected) {
                    not_interchangeable(classes, cells, [situation, image], swap);
                }
                if (is_complete || self.compared.len() < COMPARED_MAX) && self.compared.insert(image) {
                    open.push(image);
                }
            }
        }
    }

    /// Returns the outcomes of all steps in a situation, each as the sort of its event, its reaction and its index.
    fn outcomes(&self, cells: &mut Interned<'_>, situation: Situation) -> Vec<(Option<Sort>, u32, usize)> {
        let (id, process) = (usize::from(situation.id), &situation.process);
        let mut reactions = Vec::new();
        match (situation.message, cells.standing(process)) {
            (Some(message), _) => reactions.push((None, cells.react(id, process, Cause::Message(&message)))),
            (None, standing @ (Standing::Up | Standing::Down)) => {
                let offers = cells.offers(id, process);
                let offers: Vec<_> = (0..).map_while(|place| cells.offer(&offers, place)).collect();
                for (local, sort) in offers {
                    reactions.push((Some(sort), cells.react(id, process, Cause::Local(&local))));
                }
                let crashes =
                    [CrashKind::Stop, CrashKind::Recovery].map(|kind| (self.rules.crashes(kind), Cause::Crash(kind)));
                for (faults, cause) in crashes.into_iter().chain([(&self.rules.byzantine, Cause::Corrupt)]) {
                    if standing == Standing::Up && faults.total.allows(0) && faults.may_strike(id) {
                        reactions.push((None, cells.react(id, process, cause)));
                    }
                }
            }
            (None, _) => {}
        }
        let cells = &*cells;
        let each = |(sort, reaction): (Option<Sort>, u32)| {
            (0..).map_while(move |which| cells.outcome(&reaction, which).map(|_| (sort, reaction, which)))
        };
        reactions.into_iter().flat_map(each).collect()
    }

    fn effects(&self, cells: &mut Interned<'_>, situation: Situation) -> Vec<Effect> {
        let mut effects = Vec::new();
        for (sort, reaction, which) in self.outcomes(cells, situation) {
            let outcome = cells.outcome(&reaction, which).expect("it was listed");
            let mut sent: Vec<_> = (0..).map_while(|place| cells.sent(&reaction, which, place)).collect();
            sort_messages(&mut sent, self.rules.network.is_fifo(), cells);
            let history = match situation.history {
                Some(history) => cells.observe(&history, &reaction, which),
                // Only an image can be observed here. Any history distinguishes it.
                None => (cells.seen(reaction, which) != NOTHING_SEEN).then(|| cells.first_history()),
            };
            let process = Some(outcome.process).filter(|process| cells.standing(process) != Standing::Panicked);
            effects.push(Effect { sort, death: outcome.death, ignored: outcome.ignored, process, sent, history });
        }
        if let (None, Some(history)) = (situation.message, situation.history)
            && cells.standing(&situation.process) == Standing::Byzantine
        {
            let lie = Effect { sort: None, death: None, ignored: false, process: None, sent: vec![], history: None };
            let lies = cells.lies(situation.id.into(), &history);
            effects.extend(lies.iter().map(|message| Effect { sent: vec![*message], ..lie.clone() }));
        }
        effects
    }

    fn swapped(
        &self,
        classes: &mut Classes<'_>,
        cells: &mut Interned<'_>,
        effect: &Effect,
        swap: (usize, usize),
    ) -> Effect {
        let mut image = |item| classes.item(item, &[swap]);
        let mut sent: Vec<_> = effect.sent.iter().map(|message| image(Item::Message(*message))).collect();
        sort_messages(&mut sent, self.rules.network.is_fifo(), cells);
        let process = effect.process.map(|process| image(Item::Process(process)));
        Effect { process, sent, history: effect.history.map(|history| image(Item::History(history))), ..*effect }
    }
}

impl Situation {
    fn swapped(self, classes: &mut Classes<'_>, swap: (usize, usize)) -> Situation {
        Situation {
            id: classes.members.swapped_id(self.id.into(), swap) as u8,
            process: classes.item(Item::Process(self.process), &[swap]),
            message: self.message.map(|message| classes.item(Item::Message(message), &[swap])),
            history: self.history.map(|history| classes.item(Item::History(history), &[swap])),
        }
    }
}

fn not_interchangeable(
    classes: &Classes<'_>,
    cells: &mut Interned<'_>,
    both: [Situation; 2],
    swap: (usize, usize),
) -> ! {
    let values = classes.renames;
    let [one, other] = both.map(|Situation { id, process, message, .. }| {
        let event = message.map_or("acts by itself".to_string(), |message| {
            format!("receives {} from p{}", values.shown(Part::Message, message), cells.ends(&message).0)
        });
        format!("p{id} {event} in the state {}", values.shown(Part::Process, process))
    });
    let (groups, ids) = (values.groups(), &classes.members.ids);
    let (first, second) = (ids[swap.0], ids[swap.1]);
    refuse(
        format!(
            "the processes {groups:?} are not interchangeable: the successors differ if p{first} and p{second} swap"
        ),
        format!("the step: {one}\nrenamed:  {other}"),
    )
}
