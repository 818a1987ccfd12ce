//! The oracle of a replicated state machine.
//!
//! Every command has a unique number, and every machine reports what it applies. Calls are linearizable if all replicas
//! apply one sequence, and no call takes effect before an index that a finished call has seen.

use crate::runtime::replica::observed::Output;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

type Lineage = (u32, Option<u64>);

#[derive(Default)]
pub(super) struct Ledger {
    /// The number of the command at each index, and the version that governed it.
    log: BTreeMap<u64, (u64, u32)>,
    /// The digest of the state at each index, for each [lineage](Output::lineage).
    states: BTreeMap<(u64, Lineage), u64>,
    /// The digest of the [order](Output::order) at each index, for each lineage and digest of the content.
    orders: BTreeMap<(u64, Lineage, u64), u64>,
    commands: BTreeMap<u64, Command>,
    /// The time of the command at each index.
    times: BTreeMap<u64, u64>,
    /// The instant at which each command with a key was first applied at an index, by its number and that index.
    instants: BTreeMap<(u64, u64), Instant>,
    /// The highest index that a finished call has seen.
    pub seen: u64,
    /// The member whose state is made to differ, and whether it has yet to apply the wrong command.
    diverging: Option<(usize, bool)>,
    /// Whether the state of any member was ever made to differ.
    pub has_diverged: bool,
}

#[derive(Clone, Copy)]
struct Command {
    /// The value of `seen` when it was proposed.
    after: u64,
    /// The index at which it was last applied.
    index: Option<u64>,
    is_refused: bool,
    /// Whether a former cluster has applied it, so that the survivor that this one began with may have its key.
    may_be_inherited: bool,
    /// If it has a key, the true time after which it may be applied again. No date counts for that.
    retention: Option<Duration>,
}

impl Ledger {
    /// Returns the ledger of a new cluster that must begin with the commands up to `index`. With `may_have_more`, any
    /// other proposals may follow.
    pub fn fork(&self, index: u64, may_have_more: bool) -> Self {
        let mut commands = self.commands.clone();
        let kept = BTreeMap::from_iter(self.log.range(..=index).map(|(index, (number, _))| (*number, *index)));
        commands.retain(|number, command| {
            command.after = 0;
            // A key that a survivor has brought is also in the backups of its cluster.
            command.may_be_inherited |= may_have_more && command.index.is_some();
            command.index = kept.get(number).copied();
            may_have_more || command.index.is_some() || command.may_be_inherited
        });
        // The new cluster may convert the last state at another index than the old one did.
        let states = self.states.range(..=(index, (0, None))).map(|(key, state)| (*key, *state)).collect();
        Ledger {
            states,
            orders: BTreeMap::new(),
            log: self.log.range(..=index).map(|(index, entry)| (*index, *entry)).collect(),
            commands,
            times: self.times.range(..=index).map(|(index, time)| (*index, *time)).collect(),
            // A survivor replays its last commands, with the ticks that the old cluster has measured between them.
            instants: self.instants.clone(),
            seen: index,
            diverging: None,
            has_diverged: false,
        }
    }

    /// Returns the highest index that any replica has applied.
    pub fn last_index(&self) -> u64 {
        self.log.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// Returns the time of the last command that any replica has applied, in milliseconds.
    pub fn last_time(&self) -> u64 {
        self.times.last_key_value().map_or(0, |(_, time)| *time)
    }

    /// Returns the time until which the cluster must remember the key of this request, if it was applied.
    pub fn end_of_key(&self, number: u64) -> Option<Instant> {
        let command = self.commands.get(&number)?;
        Some(*self.instants.get(&(number, command.index?))? + command.retention?)
    }

    /// Returns whether there is a first command, and this version has governed it.
    pub fn begins_in_version(&self, version: u32) -> bool {
        self.log.first_key_value().is_some_and(|(_, (_, governing))| *governing == version)
    }

    pub fn propose(&mut self, number: u64) {
        self.commands.insert(
            number,
            Command { after: self.seen, index: None, may_be_inherited: false, is_refused: false, retention: None },
        );
    }

    /// Notes the first attempt of a request with a key, or a retry.
    pub fn propose_with_key(&mut self, number: u64, retention: Duration) {
        let first = Command {
            after: self.seen,
            index: None,
            may_be_inherited: false,
            is_refused: false,
            retention: Some(retention),
        };
        self.commands.entry(number).or_insert(first);
    }

    pub fn apply(
        &mut self,
        member: usize,
        number: u64,
        output @ Output { index, version, time, .. }: Output,
    ) -> Result<(), String> {
        self.check_time(index, time)?;
        let command = self.commands.get_mut(&number).ok_or(format!("a foreign command was applied: {number}"))?;
        let is_new = !self.log.contains_key(&index);
        let (other, other_version) = *self.log.entry(index).or_insert((number, version));
        let first = command.index.unwrap_or(index);
        let has_expired = command.retention.is_some_and(|retention| {
            let applied = *self.instants.entry((number, index)).or_insert_with(Instant::now);
            let earlier = self.instants[&(number, first)];
            applied.max(earlier) - applied.min(earlier) >= retention
        });
        command.index = Some(first.max(index));
        if other != number {
            Err(format!("the logs differ: index {index} has the commands {other} and {number}"))
        } else if is_new && first != index && !has_expired {
            Err(format!("a command was applied twice: {number}, at the indices {first} and {index}"))
        } else if command.is_refused {
            Err(format!("a refused command was applied: {number}"))
        } else if index <= command.after {
            Err(format!("a write is not linearizable: {number} has index {index}, not after {}", command.after))
        } else if version != other_version {
            Err(format!("the versions differ: index {index} has {other_version} and {version}"))
        } else {
            self.compare_states(member, output)
        }
    }

    /// The caller has learned that the command was applied, and perhaps its output. Returns its index.
    pub fn acknowledge(&mut self, number: u64, output: Option<Output>) -> Result<u64, String> {
        let command = self.commands[&number];
        // The survivor may have the output of a later application of the same key, in its snapshot.
        let is_unseen = command.index.is_none() || output.is_some_and(|output| !self.log.contains_key(&output.index));
        if is_unseen && command.may_be_inherited {
            return Ok(self.seen);
        }
        let index = command.index.ok_or(format!("an acknowledged command was not applied: {number}"))?;
        // A request whose key has expired has several indices.
        let is_own = |output: &Output| self.log.get(&output.index).is_some_and(|(applied, _)| *applied == number);
        let index = output.filter(is_own).map_or(index, |output| output.index);
        if output.is_some() || command.retention.is_none() {
            self.seen = self.seen.max(index);
        }
        match output.filter(|output| output.index != index) {
            Some(output) => Err(format!("a call got another's output: that of index {}, not {index}", output.index)),
            None => Ok(index),
        }
    }

    /// The caller has learned that the command is never applied.
    pub fn refuse(&mut self, number: u64) -> Result<(), String> {
        let command = self.commands.get_mut(&number).expect("it was proposed");
        command.is_refused = true;
        command.index.map_or(Ok(()), |_| Err(format!("a refused command was applied: {number}")))
    }

    /// A read has returned, which began when `seen` had this value.
    pub fn read(&mut self, member: usize, seen: u64, output @ Output { index, .. }: Output) -> Result<(), String> {
        if index < seen {
            return Err(format!("a read misses acknowledged commands: it has index {index}, not {seen}"));
        }
        self.seen = self.seen.max(index);
        self.compare_states(member, output)
    }

    /// A stream of applied commands has shown this one.
    pub fn check_entry(&self, index: u64, number: u64) -> Result<(), String> {
        match self.log.get(&index) {
            Some((applied, _)) if *applied == number => Ok(()),
            _ => Err(format!("a stream shows a wrong command: {number} at index {index}")),
        }
    }

    /// Returns whether a command was applied between these indices. A retry with a known key leaves a gap.
    pub fn has_command_between(&self, after: u64, before: u64) -> bool {
        self.log.range(after + 1..).next().is_some_and(|(index, _)| *index < before)
    }

    fn check_time(&mut self, index: u64, time: u64) -> Result<(), String> {
        let other = *self.times.entry(index).or_insert(time);
        let earlier = self.times.range(..index).next_back().map_or(0, |(_, time)| *time);
        let later = self.times.range(index + 1..).next().map_or(u64::MAX, |(_, time)| *time);
        if other != time {
            Err(format!("the times differ: index {index} has {other} and {time}"))
        } else if !(earlier..=later).contains(&time) {
            Err(format!("the time decreases: index {index} has {time}, between {earlier} and {later}"))
        } else {
            Ok(())
        }
    }

    /// Lets a member apply a wrong command next, and ignores its state from now on.
    pub fn diverge(&mut self, member: usize) {
        self.diverging = Some((member, true));
        self.has_diverged = true;
    }

    /// Returns `true` once for the member that is to apply a wrong command.
    pub fn diverges(&mut self, member: usize) -> bool {
        let is_due = self.diverging == Some((member, true));
        if is_due {
            self.diverging = Some((member, false));
        }
        is_due
    }

    pub fn converge(&mut self) {
        self.diverging = None;
    }

    pub fn compare_states(&mut self, member: usize, output: Output) -> Result<(), String> {
        let Output { index, lineage, state, .. } = output;
        let is_exempt = self.diverging.is_some_and(|(diverging, _)| diverging == member);
        let Some(state) = state.filter(|_| !is_exempt) else { return Ok(()) };
        let other = *self.states.entry((index, lineage)).or_insert(state);
        let hint = "check that `apply` is deterministic, and that a snapshot has the whole state";
        if state != other {
            return Err(format!("the states differ: at index {index}; {hint}"));
        }
        match output.order {
            Some((content, order)) if *self.orders.entry((index, lineage, content)).or_insert(order) != order => {
                Err(format!(
                    "the states differ: at index {index}, a queue or a list has another order; check that `apply` does \
                     not depend on the order of a hash map or a hash set"
                ))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(index: u64, state: u64) -> Output {
        Output { index, state: Some(state), time: 100, ..Output::default() }
    }

    #[test]
    fn each_violation_is_reported() {
        let violations: [(&str, fn(&mut Ledger) -> Result<(), String>); 17] = [
            ("foreign", |it| it.apply(0, 9, at(6, 0))),
            ("logs differ", |it| it.apply(0, 2, at(5, 0))),
            ("twice", |it| it.apply(0, 1, at(6, 0))),
            ("refused", |it| it.refuse(1)),
            ("refused", |it| it.refuse(2).and(it.apply(0, 2, at(6, 0)))),
            ("linearizable", |it| it.apply(0, 2, at(4, 0))),
            ("states differ", |it| it.apply(0, 1, at(5, 1))),
            ("states differ", |it| it.read(0, 5, at(5, 1))),
            ("another order", |it| {
                it.read(0, 5, Output { order: Some((7, 1)), ..at(5, 0) }).unwrap();
                it.read(1, 5, Output { order: Some((7, 2)), ..at(5, 0) })
            }),
            ("versions differ", |it| it.apply(0, 1, Output { version: 1, ..at(5, 0) })),
            ("times differ", |it| it.apply(0, 1, Output { time: 101, ..at(5, 0) })),
            ("decreases", |it| it.apply(0, 2, Output { time: 99, ..at(6, 0) })),
            ("twice", |it| {
                it.propose_with_key(3, Duration::ZERO);
                it.apply(0, 3, at(6, 0)).and(it.apply(0, 3, at(7, 0))).unwrap();
                it.propose_with_key(4, Duration::from_secs(86_400));
                it.apply(0, 4, at(8, 0)).and(it.apply(0, 4, Output { time: u64::MAX, ..at(9, 0) }))
            }),
            ("misses", |it| it.read(0, 5, at(4, 0))),
            ("stream", |it| it.check_entry(5, 2)),
            ("not applied", |it| it.acknowledge(2, None).map(drop)),
            ("output", |it| it.acknowledge(1, Some(at(4, 0))).map(drop)),
        ];
        for (text, violate) in violations {
            let mut ledger = Ledger::default();
            ledger.propose(1);
            ledger.apply(0, 1, at(5, 0)).and(ledger.acknowledge(1, Some(at(5, 0)))).unwrap();
            ledger.propose(2);
            assert!(violate(&mut ledger).unwrap_err().contains(text), "{text}");
        }
    }
}
