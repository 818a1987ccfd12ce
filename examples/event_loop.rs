//! Runs Raft in an application's own event loop, with `runtime::Core`: timers, incremental saves and a restart.
//!
//! A queue stands in for the network, a vector for each disk, and a counter for the clock.

use std::collections::{BTreeMap, VecDeque};
use std::error::Error;
use std::time::Duration;
use synod::consensus::raft::{Configuration, DurableOf, Indication, Raft, Request, StateMachine, Timer};
use synod::patch::Patch;
use synod::quorum::ProcessSet;
use synod::random::Random;
use synod::runtime::Core;
use synod::step::{Change, Effects, Input, InputOf};

const SERVERS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Sum(u64);

impl StateMachine for Sum {
    type Command = u64;
    type Output = u64;
    type Part = u64;

    fn apply(&mut self, amount: &u64) -> u64 {
        self.0 += amount;
        self.0
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.sum();
    }
}

#[derive(serde::Serialize, serde::Deserialize)]
enum Record {
    Whole(DurableOf<Sum>),
    Change(<DurableOf<Sum> as Patch>::Change),
}

/// A real journal must sync each record, and start again with a whole value when it has grown.
#[derive(Default)]
struct Journal {
    records: Vec<Vec<u8>>,
    last: Option<DurableOf<Sum>>,
}

impl Journal {
    fn save(&mut self, value: DurableOf<Sum>) -> serde_json::Result<()> {
        let change = self.last.as_ref().and_then(|last| value.change_since(last));
        self.records.push(serde_json::to_vec(&change.map_or_else(|| Record::Whole(value.clone()), Record::Change))?);
        self.last = Some(value);
        Ok(())
    }

    fn recover(&mut self) -> serde_json::Result<Option<DurableOf<Sum>>> {
        self.last = None;
        for record in &self.records {
            match serde_json::from_slice(record)? {
                Record::Whole(value) => self.last = Some(value),
                Record::Change(change) => self.last.as_mut().expect("the first record is whole").apply(change),
            }
        }
        Ok(self.last.clone())
    }
}

struct EventLoop {
    now: Duration,
    inputs: VecDeque<(usize, InputOf<Raft<Sum>>)>,
    deadlines: BTreeMap<(usize, Timer), Duration>,
    journals: [Journal; SERVERS],
    cores: BTreeMap<usize, Core<Raft<Sum>>>,
    random: Random,
}

impl EventLoop {
    /// Starts a server, or restarts it with nothing but its journal.
    fn start(&mut self, id: usize) -> Result<(), Box<dyn Error>> {
        let raft = Raft::new(Configuration::new(ProcessSet::all(SERVERS))?, Sum(0));
        let (core, effects) = Core::start(raft, id.into(), SERVERS, self.journals[id].recover()?)?;
        self.deadlines.retain(|(owner, _), _| *owner != id);
        self.cores.insert(id, core);
        self.perform(id, effects)
    }

    fn run_for(&mut self, duration: Duration) -> Result<(), Box<dyn Error>> {
        let end = self.now + duration;
        while self.now < end {
            while let Some((id, input)) = self.inputs.pop_front() {
                let effects = self.cores.get_mut(&id).ok_or("the server has not started")?.react(input)?;
                self.perform(id, effects)?;
            }
            let (&(id, timer), &deadline) =
                self.deadlines.iter().min_by_key(|(_, at)| **at).ok_or("no timer is set")?;
            self.now = deadline.min(end);
            if deadline < end {
                self.deadlines.remove(&(id, timer));
                self.inputs.push_back((id, Input::Timeout(timer)));
            }
        }
        Ok(())
    }

    fn perform(&mut self, id: usize, effects: Effects<Raft<Sum>>) -> Result<(), Box<dyn Error>> {
        // The save must be durable before any message or response leaves.
        if let Some(value) = effects.saved {
            self.journals[id].save(value)?;
        }
        for (to, message) in effects.sent {
            self.inputs.push_back((to.into(), Input::Wire { from: id.into(), message }));
        }
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, range) => {
                    let jitter = (range.end - range.start) * self.random.below(1_000) as u32 / 1_000;
                    self.deadlines.insert((id, timer), self.now + range.start + jitter);
                }
                Change::CancelTimer(timer) => _ = self.deadlines.remove(&(id, timer)),
                Change::Choose(..) => unreachable!("Raft makes no random choices; see `Core::choose`"),
            }
        }
        for indication in effects.indications {
            match indication {
                Indication::Applied { output, .. } => println!("server {id}: the sum is {output}"),
                other => println!("server {id}: {other:?}"),
            }
        }
        Ok(())
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let (now, inputs, deadlines, journals, cores) = Default::default();
    let mut cluster = EventLoop { now, inputs, deadlines, journals, cores, random: Random::new(1) };
    for (server, amount) in [(0, 5), (1, 7)] {
        println!("starting all servers from their journals");
        (0..SERVERS).try_for_each(|id| cluster.start(id))?;
        cluster.run_for(Duration::from_secs(10))?;
        cluster.inputs.push_back((server, Input::Request(Request::Propose { number: 1, command: amount })));
        cluster.run_for(Duration::from_secs(1))?;
    }
    Ok(())
}
