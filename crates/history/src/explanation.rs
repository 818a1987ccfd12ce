//! Describes the evidence for a violation, as text, JSON and SVG.

use super::model::Consistency;
use super::operation::{History, NEVER, Outcome};
use super::picture::{self, Bar};
use super::value::Value;
use super::witness::{Dependency, Step, Witness};
use serde_json::{Value as Json, json};
use std::collections::BTreeSet;
use std::fmt::Write;

/// The most operations that are listed outside a cycle. JSON has all.
const LISTED: usize = 20;

/// A witness, with everything that is needed to show it.
pub struct Explanation {
    summary: String,
    pub anomaly: Option<String>,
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

    pub fn json(&self) -> Json {
        let concerned = self.concerned.iter().map(|Blamed { bar, lines, .. }| {
            let client = bar.client.parse::<i64>().map_or_else(|_| json!(bar.client), Json::from);
            json!({"client": client, "operation": bar.label, "called": lines.0, "answered": bar.to.and(lines.1)})
        });
        let cycle = self
            .cycle
            .iter()
            .map(|link| json!({"called": self.concerned[link.from].lines.0, "dependency": link.kind, "key": link.key}));
        json!({
            "line": self.line,
            "anomaly": self.anomaly,
            "concerned": Vec::from_iter(concerned),
            "cycle": Vec::from_iter(cycle),
        })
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
    match operations.saturating_sub(LISTED) {
        0 => None,
        1 => Some("1 operation omitted; --json lists all".to_string()),
        omitted => Some(format!("{} operations omitted; --json lists all", grouped(omitted))),
    }
}

/// Returns a number with its digits in groups of three.
fn grouped(number: usize) -> String {
    if number < 1000 { number.to_string() } else { format!("{},{:03}", grouped(number / 1000), number % 1000) }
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
