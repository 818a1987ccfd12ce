//! Describes the result of `synod check-history`, as text and JSON.

use super::args::Judge;
use crate::text::{counted, grouped};
use serde_json::{Value as Json, json};
use synod_history::{History, Ignored, Limit, Model, Violation};

const TIMED_OUT: &str = "the time limit was reached; raise --max-time";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Satisfied,
    Violated,
    Unknown(Limit),
    TimedOut,
}

/// What is known so far.
pub struct Report {
    model: Model,
    operations: usize,
    answered: usize,
    clients: usize,
    ignored: Vec<(&'static str, Ignored)>,
    pub status: Status,
    pub violation: Option<Violation>,
    /// An initial value with which the history satisfies the model.
    pub initial: Option<String>,
    /// Whether the history satisfies the model without its reads of `nil`.
    pub rests_on_nil_reads: bool,
}

impl Report {
    pub fn new(model: Model) -> Self {
        Report {
            model,
            operations: 0,
            answered: 0,
            clients: 0,
            ignored: Vec::new(),
            status: Status::TimedOut,
            violation: None,
            initial: None,
            rests_on_nil_reads: false,
        }
    }

    pub fn of(model: Model, history: &History) -> Self {
        Report {
            operations: history.operation_count(),
            answered: history.answered_count(),
            clients: history.client_count(),
            ignored: history.ignored().collect(),
            ..Report::new(model)
        }
    }

    pub fn headline(&self, args: &Judge) -> String {
        let model = self.model.name();
        let answered = grouped(self.answered as u64);
        match self.status {
            Status::Satisfied => format!("{model}: {}, {answered} answered", self.size()),
            Status::Violated => format!("not {model}: {}, {answered} answered", self.size()),
            Status::Unknown(limit) => format!("unknown whether {model}: {}", self.reason(limit, args)),
            Status::TimedOut => format!("unknown whether {model}: {TIMED_OUT}"),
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
            Limit::Memory => format!("the search of {size} would need too much memory; write each value only once"),
            limit => limit.to_string(),
        }
    }

    /// Returns the lines for standard error.
    pub fn remarks(&self) -> Vec<String> {
        let ignored = self.ignored.iter().map(|(what, Ignored { count, first_line, .. })| {
            format!("ignored {what}: {} (the first on line {first_line})", grouped(*count))
        });
        let is_unexplained = self.status == Status::Violated && self.violation.is_none();
        let unexplained = is_unexplained.then(|| "the time limit was reached before an explanation was found".into());
        let initial = self.initial.iter().map(|value| {
            let is_plain = value.parse::<i64>().is_ok();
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
            Status::TimedOut => ("undecided", Some(TIMED_OUT.to_string())),
        };
        let violation = self.violation.as_ref().map_or(json!({"concerned": [], "cycle": []}), |found| json!(found));
        let ignored = self.ignored.iter().map(
            |(reason, Ignored { count, first_line, .. })| json!({"reason": reason, "count": count, "line": first_line}),
        );
        json!({
            "model": self.model.name(),
            "verdict": verdict,
            "reason": reason,
            "operations": self.operations,
            "answered": self.answered,
            "clients": self.clients,
            "line": violation["line"],
            "anomaly": violation["anomaly"],
            "concerned": violation["concerned"],
            "cycle": violation["cycle"],
            "ignored": Vec::from_iter(ignored),
            "initial": self.initial,
        })
    }
}
