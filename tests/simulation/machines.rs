//! `check_machine` accepts a correct state machine, and names each usual mistake.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap, HashSet};
use std::hash::{Hash, Hasher};
use std::panic::{UnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, UNIX_EPOCH};
use synod::consensus::replicated_log::StateMachine;
use synod::replication::primary_backup::arbitration::{self, Arbitration};
use synod::replication::view::View;
use synod::runtime::replica::{self, Context, MemoryStateMachine, OutputCodec};
use synod::service::key_value::keyspace::Keyspace;
use synod::service::key_value::{self, Condition, KeyValue};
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Mistake {
    RestoreKeepsMembers,
    RestoreIgnoresEmptySnapshot,
    RestoreTrustsSizeHint,
    ReadAnswersOtherwise,
    ReadChangesState,
    PartsReadLiveState,
    SnapshotHasArbitraryOrder,
    SizePanics,
    WeightPanics,
}

/// A set of numbers behind a lock, so that `read` and `parts` can make mistakes too.
#[derive(Debug)]
struct Members {
    set: Arc<Mutex<BTreeSet<u8>>>,
    mistake: Option<Mistake>,
    /// Like the seed of a hash set, it determines the order of iteration, and is ignored by comparisons.
    is_reversed: bool,
}

impl Members {
    fn new(mistake: Option<Mistake>) -> Self {
        Members { set: Arc::default(), mistake, is_reversed: false }
    }

    fn members(&self) -> BTreeSet<u8> {
        self.set.lock().unwrap().clone()
    }

    fn makes(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }
}

impl Clone for Members {
    fn clone(&self) -> Self {
        Members { set: Arc::new(Mutex::new(self.members())), ..*self }
    }
}

impl PartialEq for Members {
    fn eq(&self, other: &Self) -> bool {
        self.members() == other.members()
    }
}

impl Eq for Members {}

impl Ord for Members {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.members().cmp(&other.members())
    }
}

impl PartialOrd for Members {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Members {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.members().hash(hasher);
    }
}

impl StateMachine for Members {
    /// Adds a number, or removes it if it is a member. The output says whether it was one.
    type Command = (u8, Option<Mistake>);
    type Output = bool;
    type Part = u8;

    fn apply(&mut self, (number, _): &Self::Command) -> bool {
        let mut set = self.set.lock().unwrap();
        !set.insert(*number) && set.remove(number)
    }

    fn read(&self, (number, _): &Self::Command) -> bool {
        let is_member = self.members().contains(number);
        if self.makes(Mistake::ReadChangesState) {
            self.set.lock().unwrap().remove(number);
        }
        is_member && !self.makes(Mistake::ReadAnswersOtherwise)
    }

    fn weight((_, mistake): &Self::Command) -> u64 {
        assert_ne!(*mistake, Some(Mistake::WeightPanics));
        1
    }

    fn size(&self) -> u64 {
        assert!(!self.makes(Mistake::SizePanics) || self.members().len() < 2);
        0
    }

    fn snapshot(&self) -> Vec<u8> {
        let members = self.members().into_iter();
        if self.is_reversed { members.rev().collect() } else { members.collect() }
    }

    fn parts(&self) -> Box<dyn Iterator<Item = u8> + Send> {
        let set = if self.makes(Mistake::PartsReadLiveState) { self.set.clone() } else { self.clone().set };
        let source = Members { set, ..*self };
        Box::new(std::iter::once_with(move || source.snapshot()).flatten())
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
        let count = if self.makes(Mistake::RestoreTrustsSizeHint) { parts.size_hint().0 } else { usize::MAX };
        let mut members = BTreeSet::from_iter(parts.take(count).copied());
        if self.makes(Mistake::RestoreKeepsMembers)
            || (self.makes(Mistake::RestoreIgnoresEmptySnapshot) && members.is_empty())
        {
            members.extend(self.members());
        }
        self.is_reversed = self.makes(Mistake::SnapshotHasArbitraryOrder);
        self.set = Arc::new(Mutex::new(members));
    }
}

#[test]
fn every_method_is_called_as_the_engines_call_it() {
    let check = |mistake| check_machine(Members::new(mistake), [(1, mistake), (2, mistake)], |_| true);
    assert_eq!(check(None).states, 4);
    for (mistake, cause, commands) in [
        (Mistake::RestoreKeepsMembers, "`restore` does not replace the state", 2),
        (Mistake::RestoreIgnoresEmptySnapshot, "`restore` does not replace the state", 2),
        (Mistake::RestoreTrustsSizeHint, "a snapshot does not restore the machine", 1),
        (Mistake::ReadAnswersOtherwise, "`read` and `apply` have different outputs", 2),
        (Mistake::ReadChangesState, "`read` changes the machine", 2),
        (Mistake::PartsReadLiveState, "`parts` is affected by a later command", 1),
        (Mistake::SnapshotHasArbitraryOrder, "equal machines have different snapshots", 2),
        (Mistake::SizePanics, "the machine or the invariant panicked", 2),
        (Mistake::WeightPanics, "the machine or the invariant panicked", 1),
    ] {
        let text = failure(|| check(Some(mistake)));
        let (_, log) = text.rsplit_once("log: ").unwrap();
        assert!(text.starts_with(cause) && log.matches("Some").count() == commands, "{mistake:?}: {text}");
    }
}

/// No engine restores an older state, so a machine that only grows may merge a snapshot into its state.
#[test]
fn a_snapshot_is_restored_only_into_earlier_states() {
    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Seen(BTreeSet<u8>);

    impl StateMachine for Seen {
        type Command = u8;
        type Output = bool;
        type Part = u8;

        fn apply(&mut self, number: &u8) -> bool {
            self.0.insert(*number)
        }

        fn snapshot(&self) -> Vec<u8> {
            self.0.iter().copied().collect()
        }

        fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
            self.0.extend(parts);
        }
    }

    assert_eq!(check_machine(Seen(BTreeSet::new()), [1, 2, 3], |_| true).states, 8);
}

#[test]
fn the_machines_of_the_library_pass() {
    let put = |key: &str| key_value::Command::Put { key: key.into(), value: "v".into(), condition: Condition::Absent };
    let delete = key_value::Command::Delete { key: "a".into(), condition: Condition::Present };
    let commands = [put("a"), put("b"), delete, key_value::Command::Get { key: "a".into() }];
    check_machine(KeyValue::default(), commands.clone(), |_| true);
    check_machine(Keyspace::default(), commands.map(Into::into), |_| true);

    let propose = |number, members: [usize; 2]| arbitration::Command::TestAndSet(View::new(number, members));
    let commands = [propose(1, [1, 2]), propose(2, [2, 0]), arbitration::Command::Joined(2.into(), 1)];
    check_machine(Arbitration::new(3, View::new(0, [0, 1])).unwrap(), commands, |_| true);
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

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Versioned(u64);

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Storing {
    Faithfully,
    Wrongly,
}

/// An output whose encoding omits a field.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Lossy {
    #[serde(skip)]
    is_set: bool,
}

impl MemoryStateMachine for Versioned {
    type Command = Storing;
    type Output = Lossy;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<Lossy> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: Storing) -> Lossy {
        self.0 += 1;
        assert_eq!((context.index(), context.version()), (self.0, 0));
        Lossy { is_set: command == Storing::Wrongly }
    }

    fn query(&self, (): ()) {}
}

#[test]
fn an_ordinary_machine_gets_its_commands_through_apply_with() {
    assert_eq!(replica::check_machine(Versioned(0), [Storing::Faithfully], |_| true).log_length, 12);
    let text = failure(|| replica::check_machine(Versioned(0), [Storing::Faithfully], |machine| machine.0 < 2));
    assert!(text.starts_with("the invariant is violated") && text.ends_with("log: [Faithfully, Faithfully]"), "{text}");
}

#[test]
fn a_stored_output_must_equal_the_original() {
    let text = failure(|| replica::check_machine(Versioned(0), [Storing::Faithfully, Storing::Wrongly], |_| true));
    assert!(text.contains("panicked") && text.ends_with("log: [Wrongly]"), "{text}");
}

/// A door that only the holder of a lock opens, and that a timer closes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Door {
    is_open: bool,
    /// The tokens that have opened it.
    tokens: Vec<u64>,
    closings: u64,
}

#[derive(Debug, Serialize, Deserialize)]
enum DoorCommand {
    Open(u64),
    Close,
    Announce,
}

impl MemoryStateMachine for Door {
    type Command = DoorCommand;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, command: DoorCommand) {
        match command {
            DoorCommand::Open(token) if context.holds_lock("door", token) => {
                self.is_open = true;
                self.tokens.push(token);
                context.schedule::<Self>("close", Duration::from_secs(60), DoorCommand::Close).unwrap();
            }
            DoorCommand::Open(_) => {}
            DoorCommand::Close => {
                self.is_open = false;
                self.closings += 1;
            }
            DoorCommand::Announce => HashSet::<u8>::from_iter(0..8).into_iter().for_each(|event| context.emit(event)),
        }
    }

    fn query(&self, (): ()) {}
}

#[test]
fn locks_are_granted_in_the_order_of_their_tokens_and_timers_fire() {
    let check = |invariant: fn(&Door) -> bool| {
        replica::check_machine(Door::default(), [DoorCommand::Open(1), DoorCommand::Open(2)], invariant)
    };
    check(|door| door.tokens.is_sorted() && door.closings <= door.tokens.len() as u64);
    let text = failure(|| check(|door| door.tokens != [1, 2]));
    assert!(text.ends_with("log: [Open(1) with its lock, Open(2) with its lock]"), "{text}");
    let text = failure(|| check(|door| door.closings == 0));
    assert!(text.ends_with("log: [Open(1) with its lock, the next timer fires]"), "{text}");
}

#[test]
fn the_order_of_events_must_be_deterministic() {
    let text =
        failure(|| replica::check_machine(Door::default(), [DoorCommand::Close, DoorCommand::Announce], |_| true));
    assert!(text.starts_with("`apply` is not deterministic"), "{text}");
}

#[test]
fn a_context_of_a_test_holds_locks_and_fires_timers() {
    let mut door = Door::default();
    let mut context = Context::new(1, 0, UNIX_EPOCH).with_lock("door", 7);
    door.apply_with(&context, DoorCommand::Open(6));
    door.apply_with(&context, DoorCommand::Open(7));
    assert_eq!((&door.tokens[..], context.lock_held_by(7)), (&[7][..], Some("door")));
    assert_eq!(context.advance(&mut door, Duration::from_secs(59)).len(), 0);
    assert_eq!(context.advance(&mut door, Duration::from_secs(600)).len(), 1);
    assert!(!door.is_open);
    assert_eq!((context.index(), context.elapsed()), (2, Duration::from_secs(659)));
    assert_eq!(context.time(), UNIX_EPOCH + context.elapsed());
}
