//! Faults that a soak run aims at rare kinds of messages. Uniform faults would mostly hit heartbeats.
//!
//! Each kind is targeted about equally often. Delays and outages outlast the periods of a run, so that messages arrive
//! after restarts, snapshots and expiries.

use super::Candidate;
use super::cache::{Cache, Map, Part, fold};
use super::event::{Class, Event};
use crate::random::Random;
use crate::runtime::simulation::swarm::among;
use crate::system::Cells;
use std::fmt::{self, Debug, Write};

/// The most messages that are delayed at a time, and that wait on the links of an outage.
const HELD_MAX: usize = 10;
/// With more messages in flight, all delays end. They pile up on links that are FIFO or lose nothing.
const BACKLOG_MAX: usize = 80;

#[derive(Clone, Copy)]
enum Action {
    Delay,
    /// Delivers the message, and delays a copy of it.
    Replay,
    /// Delays the message, and fires a timer of its sender or receiver.
    Timeout,
    /// Makes a request to its sender or receiver.
    Request,
    Loss,
    Crash,
    Outage,
}

#[derive(Clone, Copy)]
enum Links {
    From(usize),
    To(usize),
    Of(usize),
}

impl Links {
    fn contains(self, (from, to): (usize, usize)) -> bool {
        match self {
            Links::From(process) => from == process,
            Links::To(process) => to == process,
            Links::Of(process) => from == process || to == process,
        }
    }
}

struct Delayed {
    digest: u64,
    kind: u64,
    receiver: usize,
    end: u64,
    /// Whether an equal message is in flight too, which is not delayed.
    has_copy: bool,
}

/// The next step, if it is enabled.
#[derive(Clone, Copy)]
enum Due {
    Message(Class, u64),
    Process(Class, usize),
    /// The loss of any message that an outage holds.
    Overflow(Links),
}

#[derive(Default)]
pub(super) struct Targeting {
    /// The actions of this run.
    actions: Vec<Action>,
    /// The mean number of steps between two actions on one kind of message. With 0, no new action begins.
    pub interval: usize,
    /// How often a message of each kind was sent or delivered.
    counts: Map<u64, u64>,
    delayed: Vec<Delayed>,
    /// The links that are down, and the step at which they are up again.
    outage: Option<(Links, u64)>,
    due: Option<Due>,
}

impl Targeting {
    pub fn new(random: &mut Random) -> Self {
        use Action::{Crash, Delay, Loss, Outage, Replay, Request, Timeout};
        let mut actions = vec![Delay, Replay, Replay, Timeout, Request, Loss, Crash, Outage];
        actions.retain(|_| random.below(2) == 0);
        Targeting { actions, interval: among(random, &[64, 128, 512]), ..Targeting::default() }
    }

    pub fn is_due(&self, event: &Event) -> bool {
        self.due.is_some_and(|due| match due {
            Due::Message(class, digest) => (event.class, event.key) == (class, digest),
            Due::Process(class, process) => (event.class, event.process) == (class, Some(process)),
            Due::Overflow(links) => event.class == Class::Loss && is_on(links, event),
        })
    }

    pub fn holds(&self, event: &Event) -> bool {
        self.outage.is_some_and(|(links, _)| is_on(links, event))
            || self.delayed.iter().any(|delayed| delayed.digest == event.key && !delayed.has_copy)
    }

    /// Ends the outage, or else the oldest delay. Returns whether there was one.
    pub fn release(&mut self) -> bool {
        self.outage.take().is_some() || self.delayed.pop().is_some()
    }

    /// Reacts to `step`, which had the number `now` and has left `network` in flight.
    pub fn update(
        &mut self,
        random: &mut Random,
        now: u64,
        step: &Candidate<'_>,
        network: &[Part],
        cache: &mut Cache<'_>,
    ) {
        self.due = None;
        if let Some((outcomes, which)) =
            step.reaction.as_ref().filter(|_| !self.actions.is_empty() && self.interval > 0)
        {
            if let Some(received) =
                step.step.envelope().filter(|message| self.selects(random, now, kind(message.value())))
            {
                let (_, receiver) = cache.ends(received);
                self.interject(random, &|old| old.receiver == receiver);
            }
            for message in &outcomes[*which].sent {
                let (kind, (sender, receiver)) = (kind(message.value()), cache.ends(message));
                // The receiver probably awaits this kind, so it may mistake an old message for the new one.
                self.interject(random, &|old| (old.kind, old.receiver) == (kind, receiver));
                if self.selects(random, now, kind) {
                    self.interject(random, &|old| old.receiver == sender);
                    self.act(random, now, (message.digest(), kind), (sender, receiver));
                }
            }
        }
        let lasts = |end| now < end && network.len() <= BACKLOG_MAX;
        self.outage.take_if(|(_, end)| !lasts(*end));
        self.delayed.retain_mut(|delayed| {
            let copies = network.iter().filter(|message| message.digest() == delayed.digest).count();
            delayed.has_copy = copies > 1;
            copies > 0 && lasts(delayed.end)
        });
        if let Some((links, _)) = self.outage
            && network.iter().filter(|message| links.contains(cache.ends(message))).count() > HELD_MAX
        {
            self.due.get_or_insert(Due::Overflow(links));
        }
    }

    /// Counts a message, and selects it with a probability that is proportional to the rarity of its kind.
    fn selects(&mut self, random: &mut Random, now: u64, kind: u64) -> bool {
        let count = self.counts.entry(kind).or_default();
        *count += 1;
        random.below(self.interval) < (self.interval / 2).min((now / *count) as usize)
    }

    /// May deliver one of the `suitable` delayed messages next.
    fn interject(&mut self, random: &mut Random, suitable: &dyn Fn(&Delayed) -> bool) {
        if let Some(delayed) = self.delayed.iter().find(|it| suitable(it) && random.below(2) == 0) {
            let class = among(random, &[Class::Delivery, Class::Duplication, Class::Duplication]);
            self.due = Some(Due::Message(class, delayed.digest));
        }
    }

    fn act(&mut self, random: &mut Random, now: u64, (digest, kind): (u64, u64), (sender, receiver): (usize, usize)) {
        let (action, process) = (among(random, &self.actions), among(random, &[sender, receiver]));
        let end = now + among(random, &[25, 50, 100, 200, 400, 800]);
        if matches!(action, Action::Delay | Action::Replay | Action::Timeout) {
            self.delayed.insert(0, Delayed { digest, kind, receiver, end, has_copy: false });
            self.delayed.truncate(HELD_MAX);
        }
        let due = match action {
            Action::Delay => return,
            Action::Replay => Due::Message(Class::Duplication, digest),
            Action::Timeout => Due::Process(Class::Timeout, process),
            Action::Request => Due::Process(Class::Request, process),
            Action::Loss => Due::Message(Class::Loss, digest),
            Action::Crash => Due::Process(Class::Crash, process),
            Action::Outage => {
                let links = among(random, &[Links::From(process), Links::To(process), Links::Of(process)]);
                self.outage.get_or_insert((links, end));
                return;
            }
        };
        self.due.get_or_insert(due);
    }
}

fn is_on(links: Links, event: &Event) -> bool {
    event.sender.zip(event.process).is_some_and(|ends| links.contains(ends))
}

/// Identifies the set of the first type and variant names in the `Debug` output of a message.
fn kind(message: &dyn Debug) -> u64 {
    /// The names so far, as a Bloom filter, and the number of further strings to examine.
    struct Names(u64, u32);

    impl Write for Names {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            if text.len() > 1 && text.starts_with(char::is_uppercase) {
                let hash = text.bytes().fold(0, |hash, byte| fold(hash, byte.into()));
                self.0 |= 1 << (hash % 64) | 1 << (hash / 64 % 64);
            }
            self.1 = self.1.checked_sub(1).ok_or(fmt::Error)?;
            Ok(())
        }
    }

    let mut names = Names(0, 64);
    // The error only ends the formatting.
    let _ = write!(names, "{message:?}");
    names.0
}

#[cfg(test)]
mod tests {
    use super::kind;

    #[test]
    fn the_kind_depends_on_variants_but_not_on_numbers_or_lengths() {
        let [one, many, other] = [vec![Ok(1)], vec![Ok(2); 1_000], vec![Err(1)]].map(|message| kind(&message));
        assert!(one == many && one != other);
    }
}
