//! The semantics of a program, as a stateright model: in each step, any runnable goroutine executes one instruction.
//!
//! Instructions take no time, so the clock advances only when every goroutine is blocked or asleep. Memory is
//! sequentially consistent. Go promises neither, so a real program can have more outcomes.

use Instruction::*;
use std::collections::VecDeque;
use std::fmt;
use synod::stateright::{Model, Property};

/// An instruction. Each goroutine has one local variable, and all share one variable, a wait group, two locks and two
/// channels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Instruction {
    /// Sets the local variable.
    Set(u32),
    /// Adds one to the local variable.
    Increment,
    /// Copies the shared variable to the local one.
    Load,
    /// Copies the local variable to the shared one.
    Store,
    Print,
    /// Prints this number.
    PrintNumber(u32),
    /// Prints the time in milliseconds.
    PrintTime,
    Lock(usize),
    Unlock(usize),
    /// Notifies the wait group that a goroutine is done.
    Done,
    /// Blocks until this many goroutines are done.
    Wait(u8),
    /// Sends the local variable on a channel.
    Send(usize),
    /// Sends on a buffered channel unless it is full, as a ticker does.
    TrySend(usize),
    /// Receives from a channel into the local variable.
    Receive(usize),
    /// Receives from either channel, whichever is ready.
    Select,
    /// A select on one channel, with a default case that starts at the instruction with this index.
    ReceiveOr(usize, usize),
    /// Sleeps for this many milliseconds.
    Sleep(u32),
    /// Continues at the instruction with this index.
    Goto(usize),
}

#[derive(Clone)]
pub struct Program {
    pub name: &'static str,
    /// The first is `main`. The program ends when it returns.
    pub goroutines: Vec<Vec<Instruction>>,
    /// The capacity of both channels. With 0, a send blocks until it is received.
    pub capacity: usize,
    /// The time at which a program that loops forever is stopped.
    pub time_limit: u32,
    /// What the program's author expects of its output. A deadlock is never expected.
    pub claim: (&'static str, fn(&[u32]) -> bool),
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct Goroutine {
    next: usize,
    local: u32,
    wakes_at: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct State {
    goroutines: Vec<Goroutine>,
    shared: u32,
    done: u8,
    locked: [bool; 2],
    buffers: [VecDeque<u32>; 2],
    now: u32,
    output: Vec<u32>,
    has_ended: bool,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    Output(Vec<u32>),
    Deadlock,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Output(output) => write!(f, "{output:?}"),
            Outcome::Deadlock => f.write_str("deadlock"),
        }
    }
}

impl Program {
    /// Returns the outcome if no step is possible.
    pub fn outcome(&self, state: &State) -> Option<Outcome> {
        let outcome = || if state.has_ended { Outcome::Output(state.output.clone()) } else { Outcome::Deadlock };
        self.next_states(state).is_empty().then(outcome)
    }

    /// Returns the next instruction of a goroutine that is awake and has not returned.
    fn instruction(&self, state: &State, id: usize) -> Option<Instruction> {
        let Goroutine { next, wakes_at, .. } = state.goroutines[id];
        self.goroutines[id].get(next).copied().filter(|_| wakes_at <= state.now)
    }

    /// Returns the possible states after an instruction: none if it blocks.
    fn execute(&self, state: &State, id: usize, instruction: Instruction) -> Vec<State> {
        let mut after = state.clone();
        let own = &mut after.goroutines[id];
        own.next += 1;
        match instruction {
            Set(value) => own.local = value,
            Increment => own.local += 1,
            Load => own.local = state.shared,
            Store => after.shared = own.local,
            Print => after.output.push(own.local),
            PrintNumber(number) => after.output.push(number),
            PrintTime => after.output.push(state.now),
            Lock(lock) if !state.locked[lock] => after.locked[lock] = true,
            Unlock(lock) => after.locked[lock] = false,
            Done => after.done += 1,
            Wait(goroutines) if state.done == goroutines => {}
            Send(channel) | TrySend(channel) if state.buffers[channel].len() < self.capacity => {
                after.buffers[channel].push_back(own.local)
            }
            TrySend(_) => {}
            Receive(channel) => return self.receive(&after, id, channel),
            Select => return [0, 1].into_iter().flat_map(|channel| self.receive(&after, id, channel)).collect(),
            ReceiveOr(channel, default) => match self.receive(&after, id, channel) {
                ready if ready.is_empty() => after.goroutines[id].next = default,
                ready => return ready,
            },
            Sleep(milliseconds) => own.wakes_at = state.now + milliseconds,
            Goto(next) => own.next = next,
            Lock(_) | Wait(_) | Send(_) => return Vec::new(),
        }
        vec![after]
    }

    /// Receives from the buffer or, on an unbuffered channel, from any blocked sender.
    fn receive(&self, state: &State, id: usize, channel: usize) -> Vec<State> {
        let mut after = state.clone();
        if let Some(value) = after.buffers[channel].pop_front() {
            after.goroutines[id].local = value;
            return vec![after];
        }
        let is_sending = |sender: &usize| *sender != id && self.instruction(state, *sender) == Some(Send(channel));
        let hand_over = |sender: usize| {
            let mut after = state.clone();
            after.goroutines[sender].next += 1;
            after.goroutines[id].local = state.goroutines[sender].local;
            after
        };
        (0..self.goroutines.len()).filter(|_| self.capacity == 0).filter(is_sending).map(hand_over).collect()
    }
}

impl Model for Program {
    type State = State;
    /// The description of a step, and the state after it.
    type Action = (String, State);

    fn init_states(&self) -> Vec<State> {
        vec![State { goroutines: vec![Goroutine::default(); self.goroutines.len()], ..State::default() }]
    }

    fn actions(&self, state: &State, steps: &mut Vec<(String, State)>) {
        if state.has_ended {
            return;
        }
        let ended = State { has_ended: true, ..state.clone() };
        if state.goroutines[0].next == self.goroutines[0].len() && state.goroutines[0].wakes_at <= state.now {
            steps.push(("main returns".to_string(), ended.clone()));
        }
        for id in 0..self.goroutines.len() {
            let Some(instruction) = self.instruction(state, id) else { continue };
            let name = if id == 0 { "main".to_string() } else { format!("goroutine {id}") };
            for after in self.execute(state, id, instruction) {
                let (local, shared) = (after.goroutines[id].local, after.shared);
                steps.push((
                    format!("{name:<12} {:<18} local {local}, shared {shared}", format!("{instruction:?}")),
                    after,
                ));
            }
        }
        let next_wake = state.goroutines.iter().map(|goroutine| goroutine.wakes_at).filter(|at| *at > state.now).min();
        match next_wake.filter(|_| steps.is_empty()) {
            Some(now) if now > self.time_limit => steps.push(("the time limit is reached".to_string(), ended)),
            Some(now) => steps.push((format!("the clock advances to {now} ms"), State { now, ..state.clone() })),
            None => {}
        }
    }

    fn next_state(&self, _state: &State, (_, after): (String, State)) -> Option<State> {
        Some(after)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("no buffer overflows", |program: &Program, state: &State| {
            state.buffers.iter().all(|buffer| buffer.len() <= program.capacity)
        })]
    }
}
