//! Generates histories in EDN, from stores that are correct or have a known weakness.

use super::super::operation::{Access, Action};
use super::super::store::Store;
use super::super::value::Value;
use std::fmt::Write;
use synod::consistency::Object;
use synod::random::Random;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    Registers,
    /// Registers with compare-and-set, and with unique values or only three.
    Swaps,
    FewValues,
    RegisterTransactions,
    ListTransactions,
    Strings,
    Set,
    Counter,
    Queue,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Server {
    Atomic,
    /// Serves read-only operations from a replica that is never behind the client.
    Lagging,
    /// Reads at the invocation, and aborts a transaction if another has written one of its keys since.
    Snapshot,
    /// Returns any earlier state for each read, and sometimes applies an operation that fails.
    Broken,
}

struct Pending {
    accesses: Vec<Access>,
    snapshot: usize,
    completion: Option<(&'static str, Vec<Value>)>,
}

struct Simulator {
    random: Random,
    workload: Workload,
    server: Server,
    /// Every state so far.
    states: Vec<Store>,
    written: i64,
}

/// Returns a history of `count` operations on two keys, of which one in `timeouts` has an unknown outcome.
pub fn simulate(
    workload: Workload,
    server: Server,
    clients: usize,
    count: usize,
    timeouts: usize,
    seed: u64,
) -> String {
    let initial = if workload == Workload::Counter { Value::Integer(0) } else { Value::Nil };
    let states = vec![Store::new(&initial)];
    let mut simulator = Simulator { random: Random::new(seed), workload, server, states, written: 0 };
    let mut slots = Vec::from_iter((0..clients).map(|process| (process, 0, None::<Pending>)));
    let (mut text, mut left) = (String::new(), count);
    while left > 0 || slots.iter().any(|(.., pending)| pending.is_some()) {
        let (process, seen, slot) = &mut slots[simulator.random.below(clients)];
        match slot.take() {
            None if left == 0 => {}
            None => {
                left -= 1;
                let accesses = simulator.accesses();
                print(&mut text, workload, *process, "invoke", &accesses, &[]);
                *slot = Some(Pending { accesses, snapshot: simulator.states.len() - 1, completion: None });
            }
            Some(Pending { accesses, completion: Some((kind, results)), .. }) => {
                print(&mut text, workload, *process, kind, &accesses, &results);
                *process += if kind == "info" { clients } else { 0 };
            }
            Some(pending) => {
                let times_out = simulator.random.below(timeouts) == 0;
                let is_lost = times_out && simulator.random.below(2) == 0;
                let results = if is_lost { None } else { simulator.execute(&pending, seen) };
                let completion = match results {
                    _ if times_out => ("info", Vec::new()),
                    Some(results) => ("ok", results),
                    None => ("fail", Vec::new()),
                };
                *slot = Some(Pending { completion: Some(completion), ..pending });
            }
        }
    }
    text
}

impl Simulator {
    fn accesses(&mut self) -> Vec<Access> {
        let is_transaction = matches!(self.workload, Workload::RegisterTransactions | Workload::ListTransactions);
        let count = if is_transaction { 1 + self.random.below(3) } else { 1 };
        (0..count).map(|_| self.access()).collect()
    }

    fn access(&mut self) -> Access {
        let has_keys = !matches!(self.workload, Workload::Queue | Workload::Counter | Workload::Set);
        let key = if has_keys { self.random.below(2) as u32 } else { 0 };
        self.written += 1;
        let (unique, few) = (Value::Integer(self.written), Value::Integer(self.random.below(3) as i64));
        let action = match (self.workload, self.random.below(4)) {
            (Workload::Queue, 0..2) => Action::Dequeue,
            (Workload::Queue, _) => Action::Enqueue(unique),
            (_, 0..2) => Action::Read,
            (Workload::Swaps | Workload::FewValues, 2) => {
                let expected = read(&self.states[self.states.len() - 1], key);
                Action::TrySwap(expected, if self.workload == Workload::Swaps { unique } else { few })
            }
            (Workload::FewValues, _) => Action::Write(few),
            (Workload::ListTransactions, _) => Action::Append(unique),
            (Workload::Strings, 2) if self.written % 2 == 0 => Action::Reset(Value::Text(format!("<{unique}>").into())),
            (Workload::Strings, _) => Action::Concat(Value::Text(format!("<{unique}>").into())),
            (Workload::Set, _) => Action::Insert(unique),
            (Workload::Counter, _) => Action::Increment([1, 1, -1, 2][self.random.below(4)]),
            _ => Action::Write(unique),
        };
        Access { key, action }
    }

    /// Returns the results, or `None` if the operation fails. `seen` is the latest state that the client knows.
    fn execute(&mut self, Pending { accesses, snapshot, .. }: &Pending, seen: &mut usize) -> Option<Vec<Value>> {
        let latest = self.states.len() - 1;
        let is_read_only = Store::changes_nothing(accesses);
        let result = |position: usize| {
            let state = match self.server {
                Server::Lagging if is_read_only => {
                    *seen += if position == 0 { self.random.below(latest - *seen + 1) / 2 } else { 0 };
                    *seen
                }
                Server::Snapshot => *snapshot,
                Server::Broken if self.random.below(3) > 0 => self.random.below(latest + 1),
                _ => latest,
            };
            self.states[state].clone().apply(&accesses[..=position].to_vec()).remove(position)
        };
        let results = Vec::from_iter((0..accesses.len()).map(result));
        let is_refused = |(access, result): (&Access, &Value)| {
            let is_overwritten = || read(&self.states[*snapshot], access.key) != read(&self.states[latest], access.key);
            matches!(access.action, Action::TrySwap(..)) && *result != Value::Nil
                || self.server == Server::Snapshot && access.action != Action::Read && is_overwritten()
        };
        if accesses.iter().zip(&results).any(is_refused) {
            return None;
        }
        if !is_read_only {
            let mut next = self.states[latest].clone();
            next.apply(accesses);
            self.states.push(next);
            *seen = latest + 1;
        }
        (self.server != Server::Broken || self.random.below(20) > 0).then_some(results)
    }
}

fn read(state: &Store, key: u32) -> Value {
    state.clone().apply(&vec![Access { key, action: Action::Read }]).remove(0)
}

fn print(text: &mut String, workload: Workload, process: usize, kind: &str, accesses: &[Access], results: &[Value]) {
    let parts = Vec::from_iter(accesses.iter().enumerate().map(|(position, Access { key, action })| {
        let result = results.get(position).cloned().unwrap_or_default();
        let (function, value) = match action.clone() {
            Action::Write(value) | Action::Reset(value) => ("w", value),
            Action::Append(value) | Action::Concat(value) => ("append", value),
            Action::TrySwap(old, new) => ("cas", Value::List([old, new].into())),
            Action::Insert(value) => ("add", value),
            Action::Increment(amount) => ("increment", Value::Integer(amount)),
            Action::Enqueue(value) => ("enqueue", value),
            Action::Dequeue => ("dequeue", result),
            _ => ("r", result),
        };
        (function, key, value)
    }));
    let fields = match (workload, &parts[0]) {
        (Workload::RegisterTransactions | Workload::ListTransactions, _) => {
            let parts =
                String::from_iter(parts.iter().map(|(function, key, value)| format!("[:{function} {key} {value}]")));
            format!(":f :txn, :value [{parts}]")
        }
        (_, (function, key, value)) => format!(":f :{function}, :key {key}, :value {value}"),
    };
    let _ = writeln!(text, "{{:process {process}, :type :{kind}, {fields}}}");
}
