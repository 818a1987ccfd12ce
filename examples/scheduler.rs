//! Model-checks Go's work-stealing scheduler, and shows what goes wrong without each of its steps. With a scenario's
//! name as the argument, this also prints a shortest counterexample.
//!
//! The scheduler follows Rudder, *Distributed Systems* (BU CS351, 2025), definition 2.11. Each processor (P) has one
//! thread (M), and searches for a goroutine (G) in one atomic step. The source leaves some points open. Here the first
//! goroutines start in the global queue, a spawned or yielding one joins the local queue, and a thief takes half of a
//! queue. There is no preemption, and no blocking system call.

use std::collections::VecDeque;
use std::process::ExitCode;
use std::sync::mpsc;
use synod::stateright::{Checker, Model, Path, Property};
use {Instruction::*, Source::*};

/// The places where an idle processor looks for a goroutine.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Source {
    GlobalPeriodically,
    Local,
    Steal,
    Global,
    Network,
}

/// Steps a to e of the definition.
const SEARCH: [Source; 5] = [GlobalPeriodically, Local, Steal, Global, Network];

#[derive(Clone, Copy)]
enum Instruction {
    Spawn(usize),
    /// Parks the goroutine until the network has data for it.
    Read,
    /// Yields the processor, and executes this instruction again when resumed.
    YieldForever,
}

/// G0 spawns three goroutines, one of which waits for the network.
const FINITE: &[&[Instruction]] = &[&[Spawn(2), Spawn(3), Spawn(4)], &[], &[Read], &[], &[]];
/// One goroutine that keeps its local queue busy, and one behind it in the global queue.
const BUSY: &[&[Instruction]] = &[&[YieldForever], &[]];

#[derive(Clone, Copy)]
struct Scheduler {
    processors: usize,
    /// A processor checks the global queue first in one of this many rounds.
    period: u8,
    omitted: Option<Source>,
    /// The code of each goroutine. The first two start in the global queue.
    code: &'static [&'static [Instruction]],
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct Processor {
    running: Option<usize>,
    local: VecDeque<usize>,
    round: u8,
    /// For the properties: the rounds in which this processor has passed over the head of the global queue.
    passed_over: u8,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    processors: Vec<Processor>,
    global: VecDeque<usize>,
    parked: Vec<usize>,
    /// The parked goroutines whose data has arrived.
    ready: VecDeque<usize>,
    /// The next instruction of each goroutine, or `None` before it is spawned and after it has returned.
    next: Vec<Option<usize>>,
}

type Step = (String, State);

impl Scheduler {
    /// Returns the ways in which idle processor `id` can get a goroutine from the first source that has one.
    fn schedule(&self, state: &State, id: usize) -> Vec<Step> {
        let take = |source: Source, victim: usize| {
            let mut after = state.clone();
            let goroutine = match source {
                GlobalPeriodically if state.processors[id].round > 0 => None,
                GlobalPeriodically | Global => after.global.pop_front(),
                Local => after.processors[id].local.pop_front(),
                Steal => {
                    let queue = &mut after.processors[victim].local;
                    let mut stolen = VecDeque::from_iter(queue.drain(..queue.len().div_ceil(2)));
                    let first = stolen.pop_front();
                    after.processors[id].local.extend(stolen);
                    first
                }
                Network => after.ready.pop_front(),
            }?;
            let own = &mut after.processors[id];
            (own.running, own.round) = (Some(goroutine), (own.round + 1) % self.period);
            own.passed_over = self.period.min(own.passed_over + 1);
            if after.global.len() < state.global.len() || after.global.is_empty() {
                after.processors.iter_mut().for_each(|processor| processor.passed_over = 0);
            }
            Some((format!("P{id} schedules G{goroutine} ({source:?})"), after))
        };
        let from = |source| {
            let victims = (0..self.processors).filter(|victim| (*victim != id) == (source == Steal));
            Vec::from_iter(victims.filter_map(|victim| take(source, victim)))
        };
        let sources = SEARCH.into_iter().filter(|source| Some(*source) != self.omitted);
        sources.map(from).find(|steps| !steps.is_empty()).unwrap_or_default()
    }

    fn run(&self, state: &State, id: usize, goroutine: usize) -> Step {
        let (mut after, next) = (state.clone(), state.next[goroutine].expect("a running goroutine is live"));
        let own = &mut after.processors[id];
        let what = match self.code[goroutine].get(next) {
            Some(Spawn(child)) => {
                own.local.push_back(*child);
                (after.next[goroutine], after.next[*child]) = (Some(next + 1), Some(0));
                format!("spawns G{child}")
            }
            Some(Read) => {
                after.parked.extend(own.running.take());
                after.next[goroutine] = Some(next + 1);
                "waits for the network".to_string()
            }
            Some(YieldForever) => {
                own.local.extend(own.running.take());
                "yields".to_string()
            }
            None => {
                (own.running, after.next[goroutine]) = (None, None);
                "returns".to_string()
            }
        };
        (format!("G{goroutine} on P{id} {what}"), after)
    }
}

impl State {
    fn runnable(&self) -> impl Iterator<Item = &usize> {
        self.processors.iter().flat_map(|processor| &processor.local).chain(&self.global).chain(&self.ready)
    }
}

impl Model for Scheduler {
    type State = State;
    type Action = Step;

    fn init_states(&self) -> Vec<State> {
        let processors = vec![Processor::default(); self.processors];
        let next = (0..self.code.len()).map(|goroutine| (goroutine < 2).then_some(0)).collect();
        vec![State { processors, global: [0, 1].into(), next, ..State::default() }]
    }

    fn actions(&self, state: &State, steps: &mut Vec<Step>) {
        for (id, processor) in state.processors.iter().enumerate() {
            match processor.running {
                Some(goroutine) => steps.push(self.run(state, id, goroutine)),
                None => steps.extend(self.schedule(state, id)),
            }
        }
        for (index, goroutine) in state.parked.iter().enumerate() {
            let mut after = state.clone();
            after.ready.push_back(after.parked.remove(index));
            steps.push((format!("data arrives for G{goroutine}"), after));
        }
    }

    fn next_state(&self, _state: &State, (_, after): Step) -> Option<State> {
        Some(after)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("each live goroutine is in exactly one place", |_, state: &State| {
                let running = state.processors.iter().flat_map(|processor| &processor.running);
                let mut placed = Vec::from_iter(state.runnable().chain(running).chain(&state.parked).copied());
                placed.sort_unstable();
                placed.into_iter().eq((0..state.next.len()).filter(|goroutine| state.next[*goroutine].is_some()))
            }),
            Property::always("an idle processor finds any runnable goroutine", |model: &Scheduler, state: &State| {
                let is_stuck =
                    |id: usize| state.processors[id].running.is_none() && model.schedule(state, id).is_empty();
                state.runnable().next().is_none() || !(0..model.processors).any(is_stuck)
            }),
            Property::always("the global queue is served within one period", |model: &Scheduler, state: &State| {
                state.processors.iter().all(|processor| processor.passed_over < model.period)
            }),
        ]
    }
}

/// The checker reports the last counterexample that it finds, so this takes the first in breadth-first order.
fn shortest_counterexample(scheduler: Scheduler, property: &Property<Scheduler>) -> Vec<Step> {
    let (sender, paths) = mpsc::channel();
    let visitor = move |path| sender.send(path).expect("the receiver outlives the search");
    scheduler.checker().visitor(visitor).spawn_bfs().join();
    let violates = |path: &Path<_, _>| !(property.condition)(&scheduler, path.last_state());
    paths.try_iter().find(violates).expect("the property is violated").into_actions()
}

fn main() -> ExitCode {
    let go = Scheduler { processors: 2, period: 61, omitted: None, code: FINITE };
    let scenarios = [
        ("one_processor", Scheduler { processors: 1, ..go }),
        ("two_processors", go),
        ("three_processors", Scheduler { processors: 3, ..go }),
        ("busy", Scheduler { processors: 1, code: BUSY, ..go }),
        ("no_periodic_check", Scheduler { processors: 1, code: BUSY, omitted: Some(GlobalPeriodically), ..go }),
        ("no_local_queue", Scheduler { omitted: Some(Local), ..go }),
        ("no_stealing", Scheduler { omitted: Some(Steal), ..go }),
        ("no_second_check", Scheduler { omitted: Some(Global), ..go }),
        ("no_network_poll", Scheduler { omitted: Some(Network), ..go }),
    ];
    let wanted = std::env::args().nth(1);
    if let Some(name) = wanted.as_ref().filter(|name| scenarios.iter().all(|(known, _)| known != name)) {
        eprintln!("unknown scenario {name:?}; run without arguments to list the scenarios");
        return ExitCode::from(2);
    }
    for (name, scheduler) in scenarios.into_iter().filter(|(name, _)| wanted.as_ref().is_none_or(|it| it == name)) {
        let checker = scheduler.checker().spawn_bfs().join();
        let Some(property) = scheduler.properties().into_iter().find(|it| checker.discovery(it.name).is_some()) else {
            println!("{name}: verified in {} states", checker.unique_state_count());
            continue;
        };
        let steps = shortest_counterexample(scheduler, &property);
        println!("{name}: \"{}\" is violated in {} steps", property.name, steps.len());
        if wanted.is_some() {
            (1..).zip(steps).for_each(|(number, (step, _))| println!("{number:>4}  {step}"));
        }
    }
    ExitCode::SUCCESS
}
