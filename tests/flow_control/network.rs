//! Three servers in virtual time, on links with limited bandwidth.

use super::Protocol;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::random::Random;
use synod::runtime::{Core, transport::size_on_wire};
use synod::stateright::actor::Id;
use synod::step::{Change, Effects, Input, InputOf};

/// The bytes per second of a link that is not [`FAST`].
pub const SLOW: u64 = 10_000_000;
const FAST: u64 = 10_000_000_000;

/// Half the capacity of a TCP transport's queue.
const QUEUE: u64 = 8 << 20;

/// The state and the counters of the link from one server to another.
#[derive(Clone, Copy, Default)]
pub struct Link {
    /// Whether messages are lost. They are counted all the same.
    pub is_down: bool,
    /// The bytes addressed to the link.
    pub bytes: u64,
    free_at: Duration,
}

pub struct Network<A: Protocol> {
    pub now: Duration,
    pub links: [[Link; 3]; 3],
    /// The server whose links are [`SLOW`].
    pub slow: usize,
    pub latency: Duration,
    /// The largest random delay on top of the latency. It reorders messages.
    pub jitter: Duration,
    /// One in this many messages is lost; none if it is 0.
    pub loss: usize,
    /// The size of the largest message so far.
    pub largest: u64,
    /// The number of election timeouts so far, by server.
    pub timeouts: [u32; 3],
    servers: Vec<Core<A>>,
    stored: [Option<A::Storage>; 3],
    timers: BTreeMap<(usize, A::Timer), Duration>,
    messages: BTreeMap<(Duration, u64), (usize, usize, A::Wire)>,
    sent: u64,
    random: Random,
}

impl<A: Protocol> Network<A> {
    /// Starts the servers, and waits until the first leads.
    pub fn new(actor: A) -> Self {
        let mut network = Network {
            now: Duration::ZERO,
            links: Default::default(),
            slow: 2,
            latency: Duration::from_millis(1),
            jitter: Duration::ZERO,
            loss: 0,
            largest: 0,
            timeouts: [0; 3],
            servers: Vec::new(),
            stored: [None, None, None],
            timers: BTreeMap::new(),
            messages: BTreeMap::new(),
            sent: 0,
            random: Random::new(7),
        };
        for id in 0..3 {
            let (core, effects) = Core::start(actor.clone(), Id::from(id), 3, None).unwrap();
            network.servers.push(core);
            network.put_out(id, effects);
        }
        network.run_for(Duration::from_secs(1));
        assert_eq!(network.timeouts, [1, 0, 0]);
        network.timeouts = [0; 3];
        network
    }

    pub fn state(&self, id: usize) -> &A::State {
        self.servers[id].state()
    }

    pub fn applied(&self, id: usize) -> usize {
        A::applied(self.state(id))
    }

    /// Cuts or restores all links of a server.
    pub fn set_down(&mut self, id: usize, is_down: bool) {
        for other in 0..3 {
            self.links[id][other].is_down = is_down;
            self.links[other][id].is_down = is_down;
        }
    }

    /// Stops a server: it receives nothing, and its timers do not fire.
    pub fn stop(&mut self, id: usize) {
        self.set_down(id, true);
        self.timers.retain(|(owner, _), _| *owner != id);
    }

    pub fn restart(&mut self, id: usize) {
        self.stop(id);
        self.set_down(id, false);
        let actor = self.servers[id].actor().clone();
        let (core, effects) = Core::start(actor, Id::from(id), 3, self.stored[id].clone()).unwrap();
        self.servers[id] = core;
        self.put_out(id, effects);
    }

    pub fn step(&mut self, id: usize, input: InputOf<A>) {
        let effects = self.servers[id].react(input).unwrap();
        self.put_out(id, effects);
    }

    pub fn run_for(&mut self, time: Duration) {
        let end = self.now + time;
        self.run_until(|network| network.now >= end);
    }

    /// Runs until the condition holds; returns the time that took.
    pub fn run_until(&mut self, mut is_done: impl FnMut(&Self) -> bool) -> Duration {
        let start = self.now;
        while !is_done(self) {
            assert!(self.now - start < Duration::from_secs(120), "no progress");
            let (&(id, ref timer), &due) = self.timers.iter().min_by_key(|(_, due)| **due).expect("a timer is armed");
            if let Some(next) = self.messages.first_entry().filter(|next| next.key().0 <= due) {
                let ((at, _), (from, to, message)) = next.remove_entry();
                self.now = at;
                if !self.links[from][to].is_down {
                    self.step(to, Input::Wire { from: Id::from(from), message });
                }
            } else {
                let timer = timer.clone();
                self.timers.remove(&(id, timer.clone()));
                self.now = due;
                self.timeouts[id] += u32::from(timer == A::ELECTION);
                self.step(id, Input::Timeout(timer));
            }
        }
        self.now - start
    }

    fn put_out(&mut self, id: usize, effects: Effects<A>) {
        self.stored[id] = effects.saved.or(self.stored[id].take());
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, range) => {
                    let time = range.start + (range.end - range.start) * id as u32 / 3;
                    self.timers.insert((id, timer), self.now + time);
                }
                Change::CancelTimer(timer) => _ = self.timers.remove(&(id, timer)),
                Change::Choose(..) => unreachable!("consensus makes no random choices"),
            }
        }
        for (to, message) in effects.sent {
            self.send(id, to.into(), message);
        }
    }

    fn send(&mut self, from: usize, to: usize, message: A::Wire) {
        let (bytes, link) = (size_on_wire(&message), &mut self.links[from][to]);
        link.bytes += bytes;
        self.largest = self.largest.max(bytes);
        if link.is_down {
            return;
        }
        let rate = if from == self.slow || to == self.slow { SLOW } else { FAST };
        let free_at = link.free_at.max(self.now) + time_for(bytes, rate);
        if free_at - self.now > time_for(QUEUE, rate) {
            // Reordering looks like loss, so a window may be retransmitted while it is still queued.
            return assert!(!self.jitter.is_zero(), "the queue from {from} to {to} overflows");
        }
        link.free_at = free_at;
        if self.loss == 0 || self.random.below(self.loss) > 0 {
            let at = link.free_at + self.latency + self.jitter * self.random.below(100) as u32 / 100;
            self.sent += 1;
            self.messages.insert((at, self.sent), (from, to, message));
        }
    }
}

/// Returns the time in which a link of this rate carries these bytes.
pub fn time_for(bytes: u64, rate: u64) -> Duration {
    Duration::from_secs_f64(bytes as f64 / rate as f64)
}
