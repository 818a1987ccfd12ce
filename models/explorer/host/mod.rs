//! Runs an algorithm below an application that turns typed lines into requests, and indications into sentences.

mod actor;

pub use actor::{Host, StateOf};

use actor::{Of, Sentence};
use std::collections::VecDeque;
use std::fmt::Display;
use std::time::Duration;
use synod::event::{Data, Emit, Module};
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Faults, Limit, Network, System};
use synod_models::run::Playground;

pub type IndicationOf<A> = <<A as Application>::Actor as Module>::Indication;

/// Why a line is rejected.
pub enum Hint {
    /// It has the form of none of the examples.
    Usage,
    Because(&'static str),
}

pub trait Application: Sized + Send + Sync + 'static {
    type Actor: Module;
    /// The application's own state, which survives a crash.
    type Memory: Data + Default;
    /// The application's own messages.
    type Packet: Data;

    const PLAYGROUND: Playground;

    fn actor(&self) -> &Self::Actor;

    /// Handles a line. [`Context::reply`] takes its `number`.
    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint>;

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>);

    /// A spare process starts when it gets its first input.
    fn is_spare(&self, _id: Id) -> bool {
        false
    }

    fn first_storage(&self) -> Option<<Self::Actor as Actor>::Storage> {
        None
    }

    /// Runs at each start, when the time is not known yet.
    fn on_start(&self, _context: &mut Context<'_, Self>) {}

    fn on_wake(&self, _context: &mut Context<'_, Self>) {}

    fn on_packet(&self, _context: &mut Context<'_, Self>, _from: Id, _packet: Self::Packet) {}

    /// May change a message of the algorithm to another process.
    fn on_send(&self, _context: &mut Context<'_, Self>, _to: Id, _message: &mut <Self::Actor as Module>::Wire) {}
}

/// What an application can read and do in a step.
pub struct Context<'a, A: Application> {
    pub id: Id,
    state: &'a mut StateOf<A>,
    requests: VecDeque<<A::Actor as Module>::Request>,
    out: &'a mut Out<Host<A>>,
}

impl<A: Application> Context<'_, A> {
    pub fn actor(&self) -> &<A::Actor as Actor>::State {
        &self.state.actor
    }

    pub fn memory(&mut self) -> &mut A::Memory {
        &mut self.state.durable.memory
    }

    /// Returns the simulated time in whole milliseconds, if the playground has clocks.
    pub fn now(&self) -> Duration {
        Duration::from_millis(self.state.now.as_millis() as u64)
    }

    /// Returns the words of a line that has no reply yet.
    pub fn words(&self, number: u64) -> Vec<String> {
        self.state.durable.unanswered.get(&number).map_or(Vec::new(), |it| it.split(' ').map(String::from).collect())
    }

    pub fn request(&mut self, request: <A::Actor as Module>::Request) {
        self.requests.push_back(request);
    }

    pub fn send(&mut self, to: Id, packet: A::Packet) {
        self.out.wire(to, Of::Application(packet));
    }

    pub fn wake_after(&mut self, delay: Duration) {
        self.out.set_timer(Of::Application(actor::Tick), delay..delay);
    }

    pub fn reply(&mut self, number: u64, result: impl Display) {
        if let Some(line) = self.state.durable.unanswered.remove(&number) {
            self.notify(format!("{line} → {result}"));
        }
    }

    pub fn notify(&mut self, text: String) {
        self.out.indicate(self.id, Sentence(text));
    }
}

/// Returns a system in which any message may be lost, and any process may crash and restart.
pub fn system<A: Application>(count: usize, application: impl Fn(usize) -> A) -> System<Host<A>> {
    let system =
        System::new((0..count).map(application).map(Host)).network(Network::unordered().loss(Limit::Unlimited));
    // In a soak system, each delivery and each loss is a step.
    system.crash_recovery(Faults::unlimited()).crash_stop(Faults::unlimited()).soak()
}
