//! `check_machine` accepts a correct state machine, and names each usual mistake.

use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::panic::{UnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use synod::consensus::replicated_log::StateMachine;
use synod::runtime::replica::{self, MemoryStateMachine};
use synod::testing::{Coverage, check_machine};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Sum {
    total: u64,
    mistake: &'static str,
}

impl StateMachine for Sum {
    type Command = u64;
    type Output = u64;
    type Part = u64;

    fn apply(&mut self, amount: &u64) -> u64 {
        static CLOCK: AtomicU64 = AtomicU64::new(0);
        self.total += amount;
        assert!(self.mistake != "panic" || self.total != 3);
        if self.mistake == "clock" { CLOCK.fetch_add(1, Ordering::Relaxed) } else { self.total }
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![if self.mistake == "snapshot" { self.total % 4 } else { self.total }]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.total = parts.sum();
    }
}

fn failure(check: impl FnOnce() -> Coverage + UnwindSafe) -> String {
    *catch_unwind(check).unwrap_err().downcast().unwrap()
}

#[test]
fn a_correct_machine_passes_both_stages() {
    let coverage = check_machine(Sum { total: 0, mistake: "" }, [1, 2, 1], |_| true);
    assert_eq!((coverage.log_length, coverage.states), (12, 25));
    assert!(coverage.runs > 3, "{coverage}");
}

#[test]
fn each_mistake_is_named_with_a_shortest_log() {
    for (mistake, cause, log) in [
        ("snapshot", "a snapshot does not restore the machine", "[2, 2]"),
        ("clock", "`apply` is not deterministic", "[1]"),
        ("panic", "the machine or the invariant panicked", "[1, 2]"),
        ("", "the invariant is violated", "[2, 2, 2]"),
    ] {
        let text = failure(|| check_machine(Sum { total: 0, mistake }, [1, 2], |sum| sum.total != 6));
        assert!(text.starts_with(cause) && text.ends_with(&format!("log: {log}")), "{text}");
    }
    assert!(failure(|| check_machine(Sum { total: 0, mistake: "" }, [0], |_| true)).contains("prove nothing"));
}

#[test]
fn raft_reaches_longer_logs() {
    let text = failure(|| check_machine(Sum { total: 0, mistake: "" }, 100..122, |sum| sum.total < 300));
    assert!(text.starts_with("on Raft, \"the invariant\" is violated in "), "{text}");
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Prices {
    prices: HashMap<char, f64>,
    #[serde(skip)]
    selected: Option<char>,
}

#[derive(Debug, Serialize, Deserialize)]
enum Command {
    Set(char, f64),
    Select(char),
    AnyKey,
}

impl MemoryStateMachine for Prices {
    type Command = Command;
    type Output = Option<char>;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, command: Command) -> Option<char> {
        match command {
            Command::Set(key, price) => self.prices.insert(key, price).map(|_| key),
            Command::Select(key) => self.selected.replace(key),
            Command::AnyKey => self.prices.keys().next().copied(),
        }
    }

    fn query(&self, (): ()) {}
}

#[test]
fn an_ordinary_machine_may_have_hash_maps_but_not_depend_on_their_order() {
    let check = |third| {
        replica::check_machine(Prices::default(), [Command::Set('a', 0.5), Command::Set('b', 2.0), third], |_| true)
    };
    assert_eq!(check(Command::Set('a', 1.0)).log_length, 8);
    assert!(failure(|| check(Command::AnyKey)).starts_with("`apply` is not deterministic"));
    assert!(failure(|| check(Command::Select('a'))).starts_with("a snapshot does not restore the machine"));
}
