//! Elections with logless reconfiguration, as in MongoDB, whose first design had a flaw that needs a long run.
//!
//! A primary changes the voters by one server at a time, once a majority has its current configuration. If versions
//! alone order configurations, a stale primary's change can outrank a newer primary's configuration. The fix is that a
//! new primary stamps its configuration with its term.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::event::{Emit, Event, others};
use synod::system::{Limit, Network, Script, System};

pub const ONE_PRIMARY: &str = "one primary in each term";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Configuration {
    /// A term and a version.
    rank: (u8, u8),
    voters: BTreeSet<Id>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Elect { rank: (u8, u8) },
    Vote,
    Install(Configuration),
    Installed { rank: (u8, u8) },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Role {
    Secondary,
    Candidate,
    Primary,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Server {
    term: u8,
    role: Role,
    configuration: Configuration,
    /// The servers that have voted for a candidate, or installed a primary's configuration.
    supporters: BTreeSet<Id>,
}

impl Server {
    fn has_majority(&self) -> bool {
        2 * self.supporters.intersection(&self.configuration.voters).count() > self.configuration.voters.len()
    }

    fn follow(&mut self, term: u8) {
        self.term = term;
        self.role = Role::Secondary;
        self.supporters.clear();
    }
}

#[derive(Clone)]
pub struct Logless {
    servers: usize,
    stamps_term: bool,
}

impl Logless {
    fn publish(&self, me: Id, server: &mut Server, out: &mut Out<Self>) {
        server.supporters = [me].into();
        out.wire_all(others(self.servers, me), &(server.term, Message::Install(server.configuration.clone())));
    }

    fn receive(&self, me: Id, server: &mut Server, from: Id, (term, message): (u8, Message), out: &mut Out<Self>) {
        let is_new_term = term > server.term;
        if is_new_term {
            server.follow(term);
        }
        let own = server.configuration.rank;
        match (message, server.role) {
            _ if term < server.term => {}
            (Message::Elect { rank }, _) if is_new_term && rank >= own => out.wire(from, (term, Message::Vote)),
            (Message::Vote, Role::Candidate) => {
                server.supporters.insert(from);
                if server.has_majority() {
                    server.role = Role::Primary;
                    if self.stamps_term {
                        server.configuration.rank.0 = term;
                    }
                    self.publish(me, server, out);
                }
            }
            (Message::Install(newer), Role::Secondary | Role::Candidate) if newer.rank >= own => {
                out.wire(from, (term, Message::Installed { rank: newer.rank }));
                server.follow(term);
                server.configuration = newer;
            }
            (Message::Installed { rank }, Role::Primary) if rank == own => _ = server.supporters.insert(from),
            _ => {}
        }
    }
}

impl Actor for Logless {
    /// A request names the voter to remove.
    type Msg = Event<Id, (), (u8, Message)>;
    type State = Server;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> Server {
        out.set_timer((), Duration::ZERO..Duration::ZERO);
        let configuration = Configuration { rank: (0, 0), voters: (0..self.servers).map(Id::from).collect() };
        Server { term: 0, role: Role::Secondary, configuration, supporters: BTreeSet::new() }
    }

    fn on_msg(&self, me: Id, server: &mut Cow<'_, Server>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let server = server.to_mut();
        match event {
            Event::Request(voter) => {
                server.configuration.voters.remove(&voter);
                server.configuration.rank.1 += 1;
                self.publish(me, server, out);
            }
            Event::Wire(message) => self.receive(me, server, from, message, out),
            Event::Indication(()) => {}
        }
    }

    fn on_timeout(&self, me: Id, server: &mut Cow<'_, Server>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), Duration::ZERO..Duration::ZERO);
        if server.role != Role::Primary && server.configuration.voters.contains(&me) {
            let server = server.to_mut();
            server.term += 1;
            server.role = Role::Candidate;
            server.supporters = [me].into();
            let voters = server.configuration.voters.iter().copied().filter(|voter| *voter != me);
            out.wire_all(voters, &(server.term, Message::Elect { rank: server.configuration.rank }));
        }
    }
}

/// Returns four servers, with three terms and one change of the configuration.
pub fn system(stamps_term: bool) -> System<Logless> {
    let servers = 4;
    let system = System::new(vec![Logless { servers, stamps_term }; servers]);
    (0..servers)
        .fold(system, |system, id| system.script(id, Script::choosing([others(servers, id.into())])))
        .network(Network::unordered().loss(Limit::Unlimited).copies(1))
        .filter_requests("only a primary with a majority reconfigures, and only once", |_, server, _| {
            server.role == Role::Primary && server.has_majority() && server.configuration.rank.1 == 0
        })
        .explore_while("three terms")
        .each_process(|_, process| process.state().is_none_or(|server| server.term <= 3))
        .always(ONE_PRIMARY)
        .processes(|all| {
            let mut terms = BTreeSet::new();
            all.states().all(|(_, server)| server.role != Role::Primary || terms.insert(server.term))
        })
}
