//! Unit tests that state every effect of each step. Public only because mutants are compiled outside their crate.

use super::Process;
use crate::event::Module;
use crate::step::{self, Change, Effects, Input};
use std::time::Duration;

/// A cluster that follows a transcript. Each line has a step, and optionally `=>` and its effects.
///
/// | step | meaning |
/// | --- | --- |
/// | `0>1 Kind` | delivers the last such message from 0 to 1, even again; `Kind@2` selects the second ever sent |
/// | `0 Timer` | fires a timer, which must be set |
/// | `0 request 7`, `0 restart` | makes a request, or restarts the process |
/// | `settle 013` | delivers all new messages among these processes, and skips the others |
///
/// The effects are `save`, `Kind>12` for a message to 1 and 2, `+Timer`, `-Timer`, and `!` for each indication.
pub struct Transcript<A: Module> {
    pub processes: Vec<Process<A>>,
    pub indications: Vec<Vec<A::Indication>>,
    /// The timers that are set, with their processes and shortest durations.
    pub timers: Vec<(usize, A::Timer, Duration)>,
    /// All messages, each with its sender, its receiver and whether it is new.
    messages: Vec<(usize, usize, A::Wire, bool)>,
    request: fn(u8) -> A::Request,
    /// Returns a text that starts with the message's kind.
    describe: fn(&A::Wire) -> String,
}

impl<A: Module> Transcript<A> {
    pub fn new(actors: Vec<A>, request: fn(u8) -> A::Request, describe: fn(&A::Wire) -> String) -> Self {
        let (n, (processes, timers, messages)) = (actors.len(), Default::default());
        let mut all = Transcript { processes, indications: vec![Vec::new(); n], timers, messages, request, describe };
        for (id, actor) in actors.into_iter().enumerate() {
            let (_, effects) = step::start(&actor, id.into(), n, &None).expect(super::CONTRACT);
            all.processes.push(Process::new(actor, id, n));
            all.record(id, effects);
        }
        all
    }

    /// # Panics
    ///
    /// Panics if a step is impossible, or has other effects.
    #[track_caller]
    pub fn run(&mut self, lines: &[&str]) -> &mut Self {
        let mut differences = String::new();
        for line in lines {
            let (step, expected) =
                line.split_once("=>").map_or((*line, None), |(step, rest)| (step, Some(rest.trim())));
            let effects = self.step(step).unwrap_or_else(|| panic!("{differences}`{line}` is impossible"));
            if expected.is_some_and(|expected| expected != effects) {
                differences += &format!("`{line}` has the effects `{effects}`\n");
            }
        }
        assert!(differences.is_empty(), "{differences}");
        self
    }

    /// Returns the message that the step `from>to kind` would deliver.
    pub fn sent(&self, from: usize, to: usize, kind: &str) -> A::Wire {
        self.messages[self.find(from, to, kind).expect("the message was sent")].2.clone()
    }

    /// Delivers any message, and returns the effects.
    pub fn receive(&mut self, from: usize, to: usize, message: A::Wire) -> String {
        let effects = self.processes[to].receive(from, message);
        self.record(to, effects)
    }

    fn step(&mut self, step: &str) -> Option<String> {
        let words = Vec::from_iter(step.split([' ', '>']).filter(|word| !word.is_empty()));
        if let ["settle", among] = words[..] {
            while let Some(place) = self.messages.iter().position(|message| message.3) {
                let (from, to, _, is_new) = &mut self.messages[place];
                *is_new = false;
                if among.contains(&from.to_string()) && among.contains(&to.to_string()) {
                    self.deliver(place);
                }
            }
            return Some(String::new());
        }
        let id: usize = words[0].parse().ok()?;
        let effects = match words[1..] {
            ["request", value] => self.processes[id].request((self.request)(value.parse().ok()?)),
            ["restart"] => {
                self.timers.retain(|timer| timer.0 != id);
                self.processes[id].restart()
            }
            [name] => {
                let place = self.timers.iter().position(|timer| timer.0 == id && format!("{:?}", timer.1) == name)?;
                self.processes[id].step(Input::Timeout(self.timers.remove(place).1))
            }
            [to, kind] => return Some(self.deliver(self.find(id, to.parse().ok()?, kind)?)),
            _ => return None,
        };
        Some(self.record(id, effects))
    }

    fn kind(&self, message: &A::Wire) -> String {
        (self.describe)(message).chars().take_while(char::is_ascii_alphabetic).collect()
    }

    fn find(&self, from: usize, to: usize, pattern: &str) -> Option<usize> {
        let (kind, number) = pattern.split_once('@').unwrap_or((pattern, ""));
        let mut found =
            self.messages.iter().enumerate().filter(|(_, it)| (it.0, it.1) == (from, to) && self.kind(&it.2) == kind);
        match number.parse::<usize>() {
            Ok(number) => Some(found.nth(number - 1)?.0),
            Err(_) => Some(found.next_back()?.0),
        }
    }

    fn deliver(&mut self, place: usize) -> String {
        self.messages[place].3 = false;
        let (from, to, message, _) = self.messages[place].clone();
        self.receive(from, to, message)
    }

    fn record(&mut self, id: usize, effects: Effects<A>) -> String {
        let mut words = Vec::from_iter(effects.saved.map(|_| "save".to_string()));
        for copies in effects.sent.chunk_by(|one, next| one.1 == next.1) {
            let receivers = String::from_iter(copies.iter().map(|(to, _)| usize::from(*to).to_string()));
            words.push(format!("{}>{receivers}", self.kind(&copies[0].1)));
        }
        self.messages.extend(effects.sent.into_iter().map(|(to, message)| (id, to.into(), message, true)));
        let (before, mut changes) = (self.timers.clone(), Vec::<String>::new());
        for change in effects.changes {
            let (Change::SetTimer(timer, _) | Change::CancelTimer(timer)) = &change else { continue };
            self.timers.retain(|other| (other.0, &other.1) != (id, timer));
            changes.retain(|word| word[1..] != format!("{timer:?}"));
            if let Change::SetTimer(_, range) = &change {
                self.timers.push((id, timer.clone(), range.start));
                changes.push(format!("+{timer:?}"));
            } else if before.iter().any(|other| (other.0, &other.1) == (id, timer)) {
                changes.push(format!("-{timer:?}"));
            }
        }
        changes.sort();
        let marks = "!".repeat(effects.indications.len());
        self.indications[id].extend(effects.indications);
        [words, changes, vec![marks]].concat().join(" ").trim().to_string()
    }
}
