//! Describes a verdict and its evidence, as text, JSON and SVG.

use super::args::Judge;
use super::model::Consistency;
use super::operation::{History, Ignored, NEVER, Outcome};
use super::picture::{self, Bar};
use super::value::Value;
use super::verdict::Limit;
use super::witness::{Dependency, Step, Witness};
use crate::text::{counted, grouped};
use serde_json::{Value as Json, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// The most operations that are listed outside a cycle. JSON has all.
const LISTED: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Satisfied,
    Violated,
    Unknown(Limit),
}

/// What is known so far.
pub struct Report {
    model: Consistency,
    operations: usize,
    clients: usize,
    ignored: BTreeMap<&'static str, Ignored>,
    pub status: Status,
    pub explanation: Option<Explanation>,
    /// An initial value with which the history satisfies the model.
    pub initial: Option<Value>,
    /// Whether the history satisfies the model without its reads of `nil`.
    pub rests_on_nil_reads: bool,
}

impl Report {
    pub fn new(model: Consistency) -> Self {
        Report::of(model, &History::default())
    }

    pub fn of(model: Consistency, history: &History) -> Self {
        let clients = BTreeSet::from_iter(history.effective().map(|index| history.operations[index].client)).len();
        let (operations, ignored) = (history.effective().count(), history.ignored.clone());
        let status = Status::Unknown(Limit::Time);
        Report {
            model,
            operations,
            clients,
            ignored,
            status,
            explanation: None,
            initial: None,
            rests_on_nil_reads: false,
        }
    }

    pub fn headline(&self, args: &Judge) -> String {
        let model = self.model.name();
        match self.status {
            Status::Satisfied => format!("{model}: {}", self.size()),
            Status::Violated => format!("not {model}: {}", self.size()),
            Status::Unknown(limit) => format!("unknown whether {model}: {}", self.reason(limit, args)),
        }
    }

    fn size(&self) -> String {
        format!("{} by {}", counted(self.operations as u64, "operation"), counted(self.clients as u64, "client"))
    }

    fn reason(&self, limit: Limit, args: &Judge) -> String {
        let size = self.size();
        match limit {
            Limit::States => {
                format!("the search of {size} exceeds {}; raise --max-states", counted(args.positions, "state"))
            }
            Limit::Time => "the time limit was reached; raise --max-time".to_string(),
            Limit::Memory => format!("the search of {size} would need too much memory; write each value only once"),
            Limit::Ambiguity => "this model needs registers, lists or sets to which each value is written once".into(),
        }
    }

    /// Returns the lines for standard error.
    pub fn remarks(&self) -> Vec<String> {
        let ignored = self.ignored.iter().map(|(what, Ignored { count, first_line })| {
            format!("ignored {what}: {} (the first on line {first_line})", grouped(*count))
        });
        let is_unexplained = self.status == Status::Violated && self.explanation.is_none();
        let unexplained = is_unexplained.then(|| "the time limit was reached before an explanation was found".into());
        let initial = self.initial.iter().map(|value| {
            let is_plain = matches!(value, Value::Integer(_));
            let argument = if is_plain { value.to_string() } else { format!("'{value}'") };
            format!("the history is valid if every key starts at {value}; if so, pass --initial {argument}")
        });
        let nil_reads = "only reads of nil violate the model; to ignore them as Knossos does, pass --ignore-nil-reads";
        let nil_reads = self.rests_on_nil_reads.then(|| nil_reads.into());
        ignored.chain(unexplained).chain(initial).chain(nil_reads).collect()
    }

    pub fn row(&self, args: &Judge) -> Json {
        let (verdict, reason) = match self.status {
            Status::Satisfied => ("satisfied", None),
            Status::Violated => ("violated", None),
            Status::Unknown(limit) => ("undecided", Some(self.reason(limit, args))),
        };
        let none = Explanation::default();
        let explanation = self.explanation.as_ref().unwrap_or(&none);
        let concerned = explanation.concerned.iter().map(|Blamed { bar, lines, .. }| {
            let client = bar.client.parse::<i64>().map_or_else(|_| json!(bar.client), Json::from);
            json!({"client": client, "operation": bar.label, "called": lines.0, "answered": bar.to.and(lines.1)})
        });
        let cycle = explanation.cycle.iter().map(|link| {
            json!({"called": explanation.concerned[link.from].lines.0, "dependency": link.kind, "key": link.key})
        });
        let ignored = self.ignored.iter().map(
            |(reason, Ignored { count, first_line })| json!({"reason": reason, "count": count, "line": first_line}),
        );
        json!({
            "model": self.model.name(),
            "verdict": verdict,
            "reason": reason,
            "operations": self.operations,
            "clients": self.clients,
            "line": explanation.line,
            "anomaly": explanation.anomaly,
            "concerned": Vec::from_iter(concerned),
            "cycle": Vec::from_iter(cycle),
            "ignored": Vec::from_iter(ignored),
            "initial": self.initial.as_ref().map(Value::to_string),
        })
    }
}

/// A witness, with everything that is needed to show it.
#[derive(Default)]
pub struct Explanation {
    summary: String,
    anomaly: Option<String>,
    /// The line of the last response that the violation needs.
    line: Option<usize>,
    concerned: Vec<Blamed>,
    cycle: Vec<Link>,
    assumes_order: bool,
    /// Whether the operations are single accesses, whose timing says more than a cycle.
    is_timeline: bool,
}

struct Blamed {
    bar: Bar,
    lines: (usize, Option<usize>),
    outcome: Outcome,
}

/// An edge of a cycle, which leads from one of the concerned operations to that of the next edge.
struct Link {
    from: usize,
    kind: &'static str,
    key: Option<String>,
    meaning: String,
}

impl Explanation {
    pub fn new(history: &History, witness: &Witness, model: Consistency) -> Self {
        let end = witness.until.map_or(NEVER, |until| history.operations[until].answered);
        let concerned = Vec::from_iter(witness.concerned.iter().map(|index| {
            let operation = &history.operations[*index];
            let to = (operation.is_ok() && operation.answered <= end).then_some(operation.answered);
            let client = history.clients[operation.client as usize].clone();
            let bar = Bar { client, from: operation.called, to, label: history.describe(*index) };
            Blamed { bar, lines: operation.lines, outcome: operation.outcome }
        }));
        let link = |Step { operation, dependency }: &Step| {
            let (kind, key, meaning) = match *dependency {
                Dependency::WriteWrite(key) => ("ww", Some(key), "the next one updates KEY later"),
                Dependency::WriteRead(key) => ("wr", Some(key), "the next one reads this update of KEY"),
                Dependency::ReadWrite(key) => ("rw", Some(key), "this read of KEY misses the update by the next one"),
                Dependency::Process => ("process", None, "the same client invokes the next one later"),
                Dependency::RealTime => ("realtime", None, "the next one is invoked after this one completes"),
            };
            let key = key.map(|key| &history.keys[key as usize]).filter(|key| **key != Value::Nil).map(Value::brief);
            let meaning = meaning.replace("KEY", &key.as_ref().map_or("the object".into(), |key| format!("key {key}")));
            Link { from: witness.concerned.partition_point(|other| other < operation), kind, key, meaning }
        };
        let is_single = |index: &usize| history.operations[*index].accesses.len() == 1;
        let is_timeline = witness.cycle.is_empty()
            || witness.concerned.iter().all(is_single) && !matches!(model, Consistency::Isolated(..));
        let summary = match (witness.name(), witness.anomaly) {
            (Some(name), Some(anomaly)) if witness.cycle.is_empty() || !is_timeline => {
                format!("{name}: {}", anomaly.name_and_meaning().1)
            }
            _ if model == Consistency::Eventual => "no order of the updates gives these final reads".to_string(),
            _ => "no valid order exists for these operations".to_string(),
        };
        Explanation {
            summary,
            anomaly: witness.name(),
            line: concerned.iter().filter_map(|blamed| blamed.bar.to.and(blamed.lines.1)).max(),
            concerned,
            cycle: witness.cycle.iter().map(link).collect(),
            assumes_order: witness.assumes_order,
            is_timeline,
        }
    }

    /// Returns the last operations, which are closest to the violation.
    fn listed(&self) -> &[Blamed] {
        &self.concerned[self.concerned.len().saturating_sub(LISTED)..]
    }

    fn bars(&self) -> Vec<Bar> {
        self.listed().iter().map(|blamed| blamed.bar.clone()).collect()
    }

    pub fn text(&self) -> String {
        let line = self.line.map_or(String::new(), |line| format!(" (as of line {line})"));
        let mut text = format!("{}{line}\n\n", self.summary);
        if self.is_timeline {
            if let Some(timeline) = picture::text(&self.bars()) {
                let _ = writeln!(text, "{timeline}");
            }
            return text + &list(&Vec::from_iter(&self.concerned));
        }
        for Link { from, kind, meaning, .. } in &self.cycle {
            let _ = writeln!(text, "{}\n    {kind}: {meaning}", self.concerned[*from].text());
        }
        let _ = writeln!(text, "back to line {}", self.concerned[self.cycle[0].from].lines.0);
        if self.assumes_order {
            text.push_str("\nThe history does not show the order of these updates; any other order has a cycle too.\n");
        }
        let in_cycle = BTreeSet::from_iter(self.cycle.iter().map(|link| link.from));
        let others = (0..self.concerned.len()).filter(|index| !in_cycle.contains(index));
        match &Vec::from_iter(others.map(|index| &self.concerned[index]))[..] {
            [] => text,
            others => format!("{text}\nAlso involved:\n{}", list(others)),
        }
    }

    pub fn svg(&self) -> String {
        if self.is_timeline {
            return picture::svg(&self.bars(), omission(self.concerned.len()).as_deref());
        }
        let step = |link: &Link| (self.concerned[link.from].text(), format!("{}: {}", link.kind, link.meaning));
        picture::cycle(&self.summary, &Vec::from_iter(self.cycle.iter().map(step)))
    }
}

fn list(operations: &[&Blamed]) -> String {
    let listed = operations[operations.len().saturating_sub(LISTED)..].iter().map(|blamed| blamed.text());
    omission(operations.len()).into_iter().chain(listed).map(|line| line + "\n").collect()
}

/// Returns a note if `operations` are too many to show.
fn omission(operations: usize) -> Option<String> {
    let omitted = operations.saturating_sub(LISTED) as u64;
    (omitted > 0).then(|| format!("{} omitted; --json lists all", counted(omitted, "operation")))
}

impl Blamed {
    fn text(&self) -> String {
        let end = match (self.outcome, self.lines.1) {
            (Outcome::Ok, Some(line)) if line == self.lines.0 => String::new(),
            (Outcome::Ok, Some(line)) => format!(" to line {line}"),
            (Outcome::Failed, Some(line)) => format!(", failed on line {line}"),
            _ => ", outcome unknown".to_string(),
        };
        format!("line {}{end}, client {}: {}", self.lines.0, self.bar.client, self.bar.label)
    }
}
