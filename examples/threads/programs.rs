//! The programs of Rudder, *Distributed Systems* (BU CS351, 2025), §1.2. Most buggy ones are followed by their fix.

use crate::machine::Instruction::{self, *};
use crate::machine::Program;

type Claim = (&'static str, fn(&[u32]) -> bool);

fn program(name: &'static str, claim: Claim, capacity: usize, goroutines: &[&[Instruction]]) -> Program {
    let goroutines = goroutines.iter().map(|code| code.to_vec()).collect();
    Program { name, claim, capacity, goroutines, time_limit: u32::MAX }
}

pub fn all() -> Vec<Program> {
    [goroutines(), locks(), channels(), parallelism(), timers()].concat()
}

/// Examples 2.1, 2.2 and 2.5.
fn goroutines() -> Vec<Program> {
    let count_up = |name, main: &[Instruction]| {
        let mut program = program(name, ("five numbers are printed", |output| output.len() == 5), 0, &[main]);
        program.goroutines.extend((1..=5).map(|number| vec![PrintNumber(number)]));
        program
    };
    let (main, first): (_, Claim) =
        ([Increment, Store, Receive(0), Print], ("batch 0 is used", |output| output == [0]));
    vec![
        count_up("main_exits", &[]),
        count_up("main_sleeps", &[Sleep(2000)]),
        program("closure", first, 0, &[&main, &[Load, Send(0)]]),
        program("argument", first, 0, &[&main, &[Set(0), Send(0)]]),
    ]
}

/// Examples 2.3, 2.4 and 2.6, with two goroutines instead of a thousand.
fn locks() -> Vec<Program> {
    let (counts, ends): (Claim, Claim) = (("the counter is 2", |output| output == [2]), ("main returns", |_| true));
    let (racing, locking) = ([Load, Increment, Store, Done], [Lock(0), Load, Increment, Store, Unlock(0), Done]);
    let task = |first, second| [Lock(first), Lock(second), Unlock(second), Unlock(first), Done];
    vec![
        program("data_race", counts, 0, &[&[Wait(2), Load, Print], &racing, &racing]),
        program("no_wait_group", counts, 0, &[&[Load, Print], &locking, &locking]),
        program("mutex", counts, 0, &[&[Wait(2), Load, Print], &locking, &locking]),
        program("deadlock", ends, 0, &[&[Wait(2)], &task(0, 1), &task(1, 0)]),
        program("lock_order", ends, 0, &[&[Wait(2)], &task(0, 1), &task(0, 1)]),
    ]
}

/// Theorem 2.5, definition 2.30, and examples 2.8 and 2.9 with two resources instead of five.
fn channels() -> Vec<Program> {
    let waits: Claim = ("a send waits for its receiver", |output| output == [1]);
    let handshake: [&[_]; 2] = [&[Send(0), Load, Print], &[Increment, Store, Receive(0)]];
    let swaps: Claim = ("main receives 2", |output| output == [2]);
    let exchange: [&[_]; 2] = [&[Send(0), Receive(1), Print], &[Set(2), Send(1), Receive(0)]];
    let once: Claim = ("each resource is processed once", |output| matches!(output, [1, 2] | [2, 1]));
    let (download, process) = (|id| [Set(id), Sleep(5000), Send(0)], [Receive(0), Sleep(1000), Print, Done]);
    let downloads: [&[_]; 5] = [&[Wait(2)], &download(1), &process, &download(2), &process];
    let in_order: Claim = ("each channel is FIFO", |output| output.iter().filter(|value| **value < 9).eq(&[1, 2]));
    let select: [&[_]; 3] = [&[Select, Print].repeat(3), &[Set(1), Send(0), Set(2), Send(0)], &[Set(9), Send(1)]];
    vec![
        program("buffered_send", waits, 1, &handshake),
        program("unbuffered_send", waits, 0, &handshake),
        program("both_send_first", swaps, 0, &exchange),
        program("buffered_exchange", swaps, 1, &exchange),
        program("downloads", once, 0, &downloads),
        program("buffered_downloads", once, 2, &downloads),
        program("select", in_order, 2, &select),
    ]
}

/// Definitions 2.24 to 2.26. Searching for a flight takes one second, and so does booking it.
fn parallelism() -> Vec<Program> {
    let (search, book) = (Sleep(1000), Sleep(1000));
    let three_flights = |steps: &[Instruction]| [steps.repeat(3), vec![Done]].concat();
    let (searches, bookings) = (three_flights(&[search, Send(0)]), three_flights(&[Receive(0), book]));
    let sequential: [&[_]; 2] = [&[Wait(1), PrintTime], &three_flights(&[search, book])];
    let pipeline: [&[_]; 3] = [&[Wait(2), PrintTime], &searches, &bookings];
    let flight = [search, book, Done];
    let by_flight: [&[_]; 4] = [&[Wait(3), PrintTime], &flight, &flight, &flight];
    let by_task: [&[_]; 3] = [&[Wait(2), PrintTime], &[Load, Sleep(1000), Done], &[Load, Sleep(2000), Done]];
    vec![
        program("sequential", ("three flights take 6 s", |output| output == [6000]), 0, &sequential),
        program("pipeline", ("three flights take 4 s", |output| output == [4000]), 0, &pipeline),
        program("data_parallel", ("three flights take 2 s", |output| output == [2000]), 0, &by_flight),
        program("task_parallel", ("tasks of 1 s and 2 s take 2 s", |output| output == [2000]), 0, &by_task),
    ]
}

/// Example 2.11 with three goroutines instead of five, and example 2.12 with numbered statuses.
fn timers() -> Vec<Program> {
    let (ticker, waiter) = ([Sleep(1000), TrySend(0), Goto(0)], [Receive(0), PrintTime, Done]);
    let waiters: [&[_]; 5] = [&[Wait(3)], &ticker, &waiter, &waiter, &waiter];
    let late: [&[_]; 2] = [&[Sleep(3500), Receive(0), PrintTime, Receive(0), PrintTime], &ticker];
    let poll = |name, main: &[Instruction]| {
        let status = [Increment, Send(0), Sleep(1000), Goto(0)];
        let claim: Claim = ("every status is printed", |output| output == [1, 2, 3, 4]);
        Program { time_limit: 4000, ..program(name, claim, 0, &[main, &status]) }
    };
    vec![
        program("ticker", ("one tick wakes every goroutine", |output| output == [1000; 3]), 1, &waiters),
        program("slow_receiver", ("missed ticks are dropped", |output| output == [3500, 4000]), 1, &late),
        poll("receives_twice", &[ReceiveOr(0, 4), Receive(0), Print, Goto(0), Sleep(351), Goto(0)]),
        poll("receives_once", &[ReceiveOr(0, 3), Print, Goto(0), Sleep(351), Goto(0)]),
    ]
}
