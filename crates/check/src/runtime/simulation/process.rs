//! A simulated process: its core, its pending events and its disk.

use super::mirror::Footprint;
use crate::event::Module;
use crate::runtime::{Batch, Core};
use crate::system::CrashKind;
use stateright::actor::Actor;
use std::collections::{BTreeMap, VecDeque};

/// An event for a process to handle.
pub(super) enum Arrival<A: Module> {
    Message {
        from: u32,
        message: A::Wire,
        kept: bool,
    },
    /// A lost message. On a FIFO network the loss is ordered with the deliveries.
    Lost {
        from: u32,
        message: A::Wire,
    },
    Timer(A::Timer),
    Request,
}

/// How a crash ends a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// Nothing in the batch is durable.
    Lost(CrashKind),
    /// The batch is durable, but none of its outputs were released.
    Unsent(CrashKind),
    /// The batch is durable, and this many outputs were released; a random number if `None`.
    Cut(CrashKind, Option<usize>),
}

pub(super) struct Process<A: Module> {
    /// The core; `None` while the process is down.
    pub core: Option<Core<A>>,
    /// The incarnation number, from 0. Events of earlier incarnations are ignored.
    pub life: u32,
    /// Whether the process has crashed permanently.
    pub stopped: bool,
    /// Whether its start is committed. Until then, other processes consider it down.
    pub born: bool,
    pub durable: Option<A::Storage>,
    pub batch: Batch<A>,
    /// The first step of the batch that saves something: the number of steps in the trail up to it, and of requests.
    pub saving: Option<(usize, u64)>,
    /// The number of indications in the last step of the batch.
    pub last_indications: usize,
    /// Whether the batch is being written to disk.
    pub committing: bool,
    pub ending: Option<Ending>,
    pub inbox: VecDeque<Arrival<A>>,
    /// The steps of the batch, if the run is mirrored.
    pub trail: Vec<Footprint<A>>,
    /// Armed timers, with their slots in the queue.
    pub timers: BTreeMap<<A as Actor>::Timer, u32>,
    pub fired: BTreeMap<<A as Actor>::Timer, u8>,
    /// The number of requests that were made, and of those that are committed.
    pub asked: u64,
    pub committed: u64,
    /// The request whose response the application awaits: its index among the script's alternatives, and the number of
    /// messages and indications before it in its batch.
    pub waiting: Option<(usize, usize)>,
    /// Whether the next request is in the queue or in the inbox.
    pub asking: bool,
    /// The factor by which the timers of the process take longer, in parts of 2¹⁶.
    pub clock: u64,
    /// The time until which the disk is full.
    pub full_until: u64,
}

impl<A: Module> Process<A> {
    pub fn new(clock: u64) -> Self {
        Process {
            core: None,
            life: 0,
            stopped: false,
            born: false,
            durable: None,
            batch: Batch::new(),
            saving: None,
            last_indications: 0,
            committing: false,
            ending: None,
            inbox: VecDeque::new(),
            trail: Vec::new(),
            timers: BTreeMap::new(),
            fired: BTreeMap::new(),
            asked: 0,
            committed: 0,
            waiting: None,
            asking: false,
            clock,
            full_until: 0,
        }
    }
}
