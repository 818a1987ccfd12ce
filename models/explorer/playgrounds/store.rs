//! The key-value store that Raft, Multi-Paxos and PBFT replicate.

use crate::host::Hint;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use synod::consensus::replicated_log::{Indication, Refusal, Request, StateMachine};

pub const PUT: (&str, &str) = ("put x 1", "writes a key");
pub const GET: (&str, &str) = ("get x", "reads a key");

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Store(BTreeMap<String, String>);

impl StateMachine for Store {
    /// `KEY=VALUE` writes, and `KEY` reads.
    type Command = String;
    type Output = String;
    type Part = (String, String);

    fn apply(&mut self, command: &String) -> String {
        let Some((key, value)) = command.split_once('=') else {
            return self.0.get(command).map_or("no value", String::as_str).to_string();
        };
        self.0.insert(key.to_string(), value.to_string());
        "ok".to_string()
    }

    fn snapshot(&self) -> Vec<Self::Part> {
        self.0.clone().into_iter().collect()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Self::Part>) {
        self.0 = parts.cloned().collect();
    }
}

impl Display for Store {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.0.iter().map(|(key, value)| format!("{key}={value}"))).join(" "))
    }
}

pub fn request(number: u64, words: &[&str]) -> Result<Request<String>, Hint> {
    match words {
        ["put", key, _] | ["get", key] if key.contains('=') => Err(Hint::Because("A key cannot contain =.")),
        ["put", key, value] => Ok(Request::Propose { number, command: format!("{key}={value}") }),
        ["get", key] => Ok(Request::Read { number, query: key.to_string() }),
        _ => Err(Hint::Usage),
    }
}

pub fn result(indication: Indication<String>) -> String {
    match indication {
        Indication::Applied { output, .. } | Indication::Answered { output, .. } => output,
        Indication::Refused { reason: Refusal::NotLeader { leader }, .. } => {
            format!("refused: ask the leader, p{}", usize::from(leader))
        }
        Indication::Refused { reason, .. } => format!("refused: {reason:?}"),
        _ => "ok".to_string(),
    }
}
