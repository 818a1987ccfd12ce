//! Go-style threads on one machine: locks, wait groups, channels and select, with a lost update and deadlocks.
//!
//! There are no messages, so this is a plain stateright model: in each step, any runnable thread executes its next
//! instruction. The programs follow Rudder, *Distributed Systems* (BU CS351, 2025), §1.2. Each has fewer than 100
//! states.

use Instruction::*;
use std::collections::{BTreeSet, VecDeque};
use synod::stateright::{Checker, Model, Property, StateRecorder};

#[derive(Clone, Copy, PartialEq)]
enum Instruction {
    /// Reads the counter.
    Load,
    /// Writes the value read, plus one.
    Increment,
    Lock(usize),
    Unlock(usize),
    /// Notifies the wait group that a thread is done.
    Done,
    /// Waits until this many threads are done.
    Wait(u8),
    /// Sends a value on a channel.
    Send(usize, u8),
    /// Receives from any of these channels that is ready. With one, that is a plain receive.
    Select(&'static [usize]),
    /// A select with a default case: reads 0 if no channel is ready.
    Poll(&'static [usize]),
}

/// Threads, and two channels of this capacity. With capacity 0, a send blocks until it is received.
#[derive(Clone, Copy)]
struct Program(&'static [&'static [Instruction]], usize);

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    next: [usize; 3],
    read: [Vec<u8>; 3],
    counter: u8,
    done: u8,
    locked: [bool; 2],
    buffers: [VecDeque<u8>; 2],
}

impl Program {
    fn instruction(&self, state: &State, thread: usize) -> Option<Instruction> {
        self.0[thread].get(state.next[thread]).copied()
    }

    /// Returns the states after a step of a thread: none if it is blocked or has ended.
    fn steps(&self, state: &State, thread: usize) -> Vec<State> {
        let mut after = state.clone();
        after.next[thread] += 1;
        match self.instruction(state, thread) {
            Some(Load) => after.read[thread].push(state.counter),
            Some(Increment) => after.counter = after.read[thread].pop().unwrap_or(0) + 1,
            Some(Lock(lock)) if !state.locked[lock] => after.locked[lock] = true,
            Some(Unlock(lock)) => after.locked[lock] = false,
            Some(Done) => after.done += 1,
            Some(Wait(threads)) if state.done == threads => {}
            Some(Send(channel, value)) if state.buffers[channel].len() < self.1 => {
                after.buffers[channel].push_back(value)
            }
            Some(Select(channels)) => return self.receipts(&after, thread, channels),
            Some(Poll(channels)) => match self.receipts(&after, thread, channels) {
                ready if ready.is_empty() => after.read[thread].push(0),
                ready => return ready,
            },
            _ => return Vec::new(),
        }
        vec![after]
    }

    fn receipts(&self, state: &State, thread: usize, channels: &[usize]) -> Vec<State> {
        let buffered = channels.iter().filter_map(|channel| {
            let mut after = state.clone();
            after.read[thread].push(after.buffers[*channel].pop_front()?);
            Some(after)
        });
        let met = (0..self.0.len()).filter(|sender| self.1 == 0 && *sender != thread).filter_map(|sender| {
            let Send(channel, value) = self.instruction(state, sender)? else { return None };
            let mut after = state.clone();
            after.next[sender] += 1;
            after.read[thread].push(value);
            channels.contains(&channel).then_some(after)
        });
        buffered.chain(met).collect()
    }

    /// Returns the possible outcomes of the program: the values that the first thread has read, or a deadlock.
    fn ends(self) -> BTreeSet<String> {
        let (recorder, states) = StateRecorder::new_with_accessor();
        let checker = self.checker().visitor(recorder).spawn_bfs().join();
        checker.assert_properties();
        assert!(checker.unique_state_count() < 100);
        let end = |state: State| match (0..self.0.len()).all(|thread| self.instruction(&state, thread).is_none()) {
            true => format!("{:?}", state.read[0]),
            false => "deadlock".to_string(),
        };
        states().into_iter().filter(|state| self.next_states(state).is_empty()).map(end).collect()
    }
}

impl Model for Program {
    type State = State;
    type Action = State;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, next: &mut Vec<State>) {
        next.extend((0..self.0.len()).flat_map(|thread| self.steps(state, thread)));
    }

    fn next_state(&self, _state: &State, next: State) -> Option<State> {
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("no buffer overflows", |program: &Program, state: &State| {
            state.buffers.iter().all(|buffer| buffer.len() <= program.1)
        })]
    }
}

fn main() {
    const RACING: &[Instruction] = &[Load, Increment, Done];
    const LOCKING: &[Instruction] = &[Lock(0), Load, Increment, Unlock(0), Done];
    const BOTH: &[Instruction] = &[Lock(0), Lock(1), Unlock(1), Unlock(0)];
    const EXCHANGE: &[&[Instruction]] = &[&[Send(0, 1), Select(&[1])], &[Send(1, 2), Select(&[0])]];
    for (name, program) in [
        ("two increments", Program(&[&[Wait(2), Load], RACING, RACING], 0)),
        ("with a lock", Program(&[&[Wait(2), Load], LOCKING, LOCKING], 0)),
        ("without the wait group", Program(&[&[Load], LOCKING, LOCKING], 0)),
        ("two locks in two orders", Program(&[BOTH, &[Lock(1), Lock(0), Unlock(0), Unlock(1)]], 0)),
        ("in one order", Program(&[BOTH, BOTH], 0)),
        ("a send waits for its receiver", Program(&[&[Send(0, 1), Load], &[Increment, Select(&[0])]], 0)),
        ("both send first", Program(EXCHANGE, 0)),
        ("with buffers", Program(EXCHANGE, 1)),
        ("select", Program(&[&[Select(&[0, 1]); 3], &[Send(0, 1), Send(0, 2)], &[Send(1, 9)]], 2)),
        ("with a default", Program(&[&[Poll(&[0]), Wait(1), Poll(&[0])], &[Send(0, 1), Done]], 1)),
    ] {
        println!("{name}: {}", Vec::from_iter(program.ends()).join(" or "));
    }
}
