//! The systems of [`synod::link::tcp`].

pub mod history;
mod protocol;
pub mod spec;
mod steps;

use self::history::{Connections, Outcome};
use stateright::actor::Id;
use std::time::Duration;
use synod::link::handshake::Unanswered;
use synod::link::tcp::{Message, Request, Role, Socket, State, Tcp, Timer};
use synod::system::{Faults, Limit, Network, Script, System, Timing};
use synod_models_common::pictures::table;
use synod_testkit::Algorithm;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for TCP.
pub fn algorithm() -> Algorithm {
    Algorithm::new("tcp")
        .family("link")
        .summary("TCP connections: a handshake, reliable ordered data in both directions, and a FIN from each end")
        .cases(Systems::all())
        .conformance("Tcp.tla", spec::suite)
        .known_as("TCP connections with data and FIN", &["transmission-control-protocol"])
        .view(|p| {
            table(Picture::new("endpoint").rows(p, &["opening=asked"]), p.get("ends"), &["socket", "unacknowledged"])
        })
}

systems! {
    /// the client sends two messages and the server one, both close, and the network reorders; no timer fires
    reordering: verified(2_409, closing(session(system(2, reordering()).firings(0), &[1, 2], &[3])));
    /// the client sends one message and both close, over fair-loss links: everything is eventually settled
    message_loss: verified(68_193, eventually(closing(session(system(2, reordering().fair_loss()), &[1], &[]))));
    /// as `reordering` with one message, a window of one segment and one duplicate
    message_duplication: verified(
        1_100, closing(session(system(1, reordering().duplication(1)).firings(0), &[1], &[])),
    );
    /// the client opens two connections and sends a message on each, and the network reorders; no timer fires
    two_connections: verified(675, two_connections(system(2, reordering()).firings(0)));
    /// the server restarts during a session, over fair-loss FIFO links
    server_restarts: verified(31_146, quiet(resetting(session(restarting(1, Network::fifo()), &[1], &[]))));
    /// the client restarts, connects again and sends on the new connection; no timer fires
    client_restarts: verified(5_474, resetting(reconnecting(restarting(0, Network::unordered()).firings(0))));
    /// liveness in a synchronous system: either process may restart between two connections, which each carry a message
    reconnects: verified(24_104, eventually(resetting(reconnects())));
    /// liveness in a synchronous system: three messages in a window of two, over fair-loss links
    full_window: verified(12_342, full_window());
    /// one of three processes is a client and a server, with equal connection numbers; no timer fires
    three_processes: verified(6_699, three_processes());
    /// the server restarts, and the two ends have different connection numbers; no timer fires
    restart_with_unequal_numbers: verified(738, unequal_numbers());
    /// the server restarts while the connection is idle: expects that the client's end stays open forever
    half_open: violated(63, "no connection is half-open", 6, never_half_open(restarting(1, Network::fifo())));
    /// two processes connect, send and close at random on several sockets, with restarts, loss and duplication
    soak: soak(soaked());
    /// one connection carries 200 messages in each direction, in a window of eight, with loss and duplication
    soak_long_streams: soak(long_streams());
}

type Processes = System<Tcp<u8>, Connections>;

fn reordering() -> Network {
    Network::unordered().copies(1)
}

/// The retransmission timeout.
const TIMEOUT: Duration = Duration::from_secs(1);

/// Returns two processes with the guarantees of TCP.
fn system(window: usize, network: Network) -> Processes {
    among(2, window, network)
}

fn among(processes: usize, window: usize, network: Network) -> Processes {
    backing_off(processes, window, TIMEOUT, network)
}

fn backing_off(processes: usize, window: usize, max_timeout: Duration, network: Network) -> Processes {
    System::new(vec![Tcp::new().max_inflight_segments(window).timeout(TIMEOUT, max_timeout); processes])
        .network(network)
        .observing(Connections::default(), Connections::observe)
        .durable(|state, saved| state.handshake().numbers == saved.copied().unwrap_or(0))
        .always("only open sockets and pending handshakes have timers")
        .processes(|p| p.states().all(|(id, state)| p.get(id).timers.keys().all(|timer| is_needed(timer, state))))
        .always("the segments in flight fit into the window")
        .everything(move |view| {
            view.messages.iter().all(|sent| {
                let Message::Segment { connection, from, sequence, .. } = sent.message else { return true };
                let socket = Socket::new(sent.to, from, connection.asking).opposite(sent.from);
                let received = view.history.ends.get(&(sent.to, socket)).map_or(0, |end| end.received.len());
                view.history.crashed.contains(sent.to) || (sequence as usize) < received + window
            })
        })
        .always("indications are ordered, and refusals are correct")
        .history(|seen| !seen.is_disordered && !seen.owes_refusal)
        .always("an endpoint receives a prefix of its peer's stream")
        .history(|seen| seen.all(|end, peer, _| peer.sent.starts_with(&end.received)))
        .always("the FIN follows all messages")
        .history(|seen| seen.all(|end, peer, _| !end.has_fin || peer.has_closed && peer.sent == end.received))
        .always("a graceful close loses no data")
        .history(|seen| {
            // A crash can keep a process's last indications from its application.
            seen.all(|end, peer, id| {
                let may_have_fin = peer.has_fin || seen.crashed.contains(id) && !end.has_sent_in_vain;
                end.outcome != Some(Outcome::Closed) || end.has_fin && may_have_fin
            })
        })
        .always("only a restart resets a connection")
        .history(|seen| seen.all(|end, _, id| end.outcome != Some(Outcome::Reset) || seen.crashed.contains(id)))
}

fn is_needed(timer: &Timer, state: &State<u8>) -> bool {
    let handshake = state.handshake();
    let asked = handshake.asked.iter().filter(|(_, asked)| asked.open.is_none()).map(|(to, _)| Unanswered::Asked(*to));
    let agreed = handshake.agreed.iter().map(|(from, connection)| Unanswered::Agreed(*from, *connection));
    asked.chain(agreed).map(Timer::Handshake).chain(state.sockets().map(Timer::Segment)).any(|needed| needed == *timer)
}

fn socket(process: usize, number: u64) -> Socket {
    Socket::new(Id::from(1 - process), [Role::Client, Role::Server][process], number)
}

fn connect() -> Request<u8> {
    Request::Connect(Id::from(1))
}

/// The client connects. Each end sends its messages and closes, at any time; a request that comes too early is refused.
fn session(system: Processes, client: &[u8], server: &[u8]) -> Processes {
    let requests = |process, messages: &[u8]| {
        let sends = messages.iter().map(|message| Request::Send(socket(process, 0), *message));
        Vec::from_iter(sends.chain([Request::Close(socket(process, 0))]))
    };
    system
        .script(0, Script::at_any_time([connect()].into_iter().chain(requests(0, client))))
        .script(1, Script::at_any_time(requests(1, server)))
}

fn settling(system: Processes) -> Processes {
    system.finally("connections open, deliver and close").history(Connections::is_settled)
}

fn closing(system: Processes) -> Processes {
    settling(system)
        .sometimes("a message arrives, and both ends are released")
        .history(|seen| seen.count(Outcome::Closed) == 2 && !seen.all(|end, _, _| end.received.is_empty()))
        .always("a released socket leaves no state")
        .everything(|view| {
            let sockets = view.processes.states().flat_map(|(_, state)| state.sockets());
            sockets.count() + view.history.count(Outcome::Closed) == view.history.ends.len()
        })
}

fn eventually(system: Processes) -> Processes {
    super::silence_eventually(
        system.eventually_always("connections open, deliver and close (liveness)").history(Connections::is_settled),
    )
}

/// The client also tries to send after it has closed.
fn two_connections(system: Processes) -> Processes {
    let [first, second] = [0, 1].map(|number| socket(0, number));
    let requests = [Request::Send(first, 1), Request::Send(second, 2), Request::Close(first), Request::Send(first, 3)];
    settling(system)
        .script(0, Script::at_any_time([connect(), connect()].into_iter().chain(requests)))
        .sometimes("both connections carry a message")
        .history(|seen| seen.ends.values().filter(|end| !end.received.is_empty()).count() == 2)
}

fn restarting(process: usize, network: Network) -> Processes {
    system(2, network.fair_loss().copies(1)).crash_recovery(Faults::at_most(1).among([process])).fair_recovery()
}

fn reconnecting(system: Processes) -> Processes {
    let send = |number| Request::Send(socket(0, number), number as u8);
    system
        .script(0, Script::at_any_time([connect(), send(0), connect(), send(1)]))
        .script(1, Script::at_any_time([Request::Send(socket(1, 0), 2)]))
}

fn in_step(system: Processes) -> Processes {
    system.timing(Timing::Synchronous { unit: TIMEOUT })
}

/// A synchronous system looks quiescent while a message that may be lost is in flight, so only liveness applies.
fn full_window() -> Processes {
    let system = session(in_step(system(2, reordering().fair_loss())), &[1, 2, 3], &[]);
    eventually(closing(system)).without_property("connections open, deliver and close")
}

fn reconnects() -> Processes {
    let send = |number| Request::Send(socket(0, number), number as u8);
    in_step(system(2, reordering().fair_loss()).crash_recovery(1).fair_recovery())
        .script(0, Script::at_any_time([connect(), send(0), connect(), send(1)]))
        .sometimes("a message arrives on a new connection after a crash")
        .history(|seen| {
            // A crash ends every connection of its process, so one whose ends are both open is a later one.
            let follows = !seen.all(|end, peer, _| end.received != [1] || end.outcome.or(peer.outcome).is_some());
            seen.count(Outcome::Crashed) > 0 && follows
        })
}

/// Processes 0 and 2 connect to process 1, which connects to process 0. Each client sends one message.
fn three_processes() -> Processes {
    let client = |to: usize, message| {
        let send = Request::Send(Socket::new(Id::from(to), Role::Client, 0), message);
        Script::at_any_time([Request::Connect(Id::from(to)), send])
    };
    settling(among(3, 1, Network::fifo()).firings(0))
        .script(0, client(1, 1))
        .script(1, client(0, 2))
        .script(2, client(1, 3))
        .sometimes("all three connections carry a message")
        .history(|seen| seen.ends.values().filter(|end| !end.received.is_empty()).count() == 3)
}

/// Process 0 uses up its first number on process 2. Then it connects to process 1, and sends a message.
fn unequal_numbers() -> Processes {
    let send = Request::Send(socket(0, 1), 1);
    resetting(among(3, 1, Network::fifo().loss(Limit::Unlimited)).firings(0))
        .script(0, Script::at_any_time([Request::Connect(Id::from(2)), connect(), send]))
        .crash_recovery(Faults::at_most(1).among([1]))
        .always("a restarted peer acknowledges nothing")
        .everything(|view| {
            let mut waiting = view.history.ends.iter().filter(|(_, end)| end.has_sent_in_vain && end.outcome.is_none());
            waiting.all(|((id, socket), _)| view.processes.get(*id).timers.get(&Timer::Segment(*socket)).is_some())
        })
}

fn resetting(system: Processes) -> Processes {
    system.sometimes("a connection is reset").history(|seen| seen.count(Outcome::Reset) > 0)
}

fn quiet(system: Processes) -> Processes {
    system
        .finally("no process retransmits forever")
        .processes(|processes| processes.iter().all(|(_, process)| process.timers.is_empty()))
}

fn never_half_open(system: Processes) -> Processes {
    system
        .script(0, Script::at_any_time([connect()]))
        .finally("no connection is half-open")
        .history(|seen| seen.all(|end, peer, _| end.outcome.is_some() || peer.outcome != Some(Outcome::Crashed)))
}

fn soaked() -> Processes {
    let requests = |id: usize, message: u8| {
        let (peer, mut requests) = (Id::from(1 - id), Vec::new());
        if message.is_multiple_of(20) {
            return vec![Request::Connect(peer)];
        }
        // Each end of a connection uses up a number, so the numbers grow during the script.
        for number in u64::from(message / 40)..=u64::from(message / 20 + 1) {
            for socket in [Role::Client, Role::Server].map(|role| Socket::new(peer, role, number)) {
                requests.push(Request::Send(socket, message));
                requests.extend((message % 20 > 15).then_some(Request::Close(socket)));
            }
        }
        requests
    };
    let system = soak::restarting(stepwise(2));
    quiet(resetting(settling(soak::scripted(system, |id| Script::choosing((0..60).map(|it| requests(id, it)))))))
        .sometimes("both ends are released")
        .history(|seen| seen.count(Outcome::Closed) >= 2)
}

fn stepwise(window: usize) -> Processes {
    backing_off(2, window, steps::MAX_TIMEOUT, soak::lossy()).assert_steps(move |step| steps::check(step, window))
}

fn long_streams() -> Processes {
    let messages = Vec::from_iter(0..200);
    quiet(settling(session(stepwise(8), &messages, &messages)))
        .sometimes("a hundred messages arrive at one end")
        .history(|seen| seen.ends.values().any(|end| end.received.len() >= 100))
}
