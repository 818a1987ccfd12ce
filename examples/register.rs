//! ABD in plain stateright: the same actors are checked for linearizability, explored in a browser, and run over UDP.

use std::error::Error;
use std::net::{Ipv4Addr, SocketAddrV4, TcpListener, UdpSocket};
use std::process::ExitCode;
use synod::adapter::Adapter;
use synod::event::Event;
use synod::quorum::Majority;
use synod::register::{Indication, Request, abd::Abd};
use synod::stateright::actor::{Actor, ActorModel, Envelope, Id, Network, spawn};
use synod::stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use synod::stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use synod::stateright::{Checker, Expectation, Model};

type Process = Adapter<Abd<String, Majority>>;
type Message<'a> = Envelope<&'a <Process as Actor>::Msg>;
type History = LinearizabilityTester<Id, Register<Option<String>>>;

fn servers(ids: &[Id]) -> Vec<Process> {
    let abd = Abd::many_writers(Majority::new(ids.len()));
    vec![Adapter::new(abd, ids.to_vec(), Request::is_answered_by); ids.len()]
}

/// Three servers. One client writes, while another reads from two different servers in turn.
fn model() -> ActorModel<Process, (), History> {
    ActorModel::new((), LinearizabilityTester::new(Register(None)))
        .actors(servers(&[0, 1, 2].map(Id::from)))
        .actor(Adapter::client([(0, Request::Write { number: 1, value: "tea".to_string() })]))
        .actor(Adapter::client([(1, Request::Read { number: 2 }), (2, Request::Read { number: 3 })]))
        .init_network(Network::new_ordered([]))
        .record_msg_out(record_invocation)
        .record_msg_in(record_return)
        .property(Expectation::Always, "linearizable", |_, state| state.history.serialized_history().is_some())
        .property(Expectation::Sometimes, "the write is read", |_, state| {
            matches!(state.actor_states[4].responses(), [_, Indication::Value { value: Some(_), .. }])
        })
}

fn record_invocation((): &(), history: &History, message: Message) -> Option<History> {
    let operation = match message.msg {
        Event::Request(Request::Write { value, .. }) => RegisterOp::Write(Some(value.clone())),
        Event::Request(Request::Read { .. }) => RegisterOp::Read,
        _ => return None,
    };
    let mut history = history.clone();
    history.on_invoke(message.src, operation).expect("a client has one request at a time");
    Some(history)
}

fn record_return((): &(), history: &History, message: Message) -> Option<History> {
    let result = match message.msg {
        Event::Indication(Indication::Written { .. }) => RegisterRet::WriteOk,
        Event::Indication(Indication::Value { value, .. }) => RegisterRet::ReadOk(value.clone()),
        _ => return None,
    };
    let mut history = history.clone();
    history.on_return(message.dst, result).expect("a response has a request");
    Some(history)
}

fn check() -> Result<(), Box<dyn Error>> {
    let checker = model().checker().spawn_bfs().join();
    checker.assert_properties();
    println!("linearizable in all {} states", checker.unique_state_count());
    Ok(())
}

// stateright panics if a port is in use, so both commands try their ports first. Port 0 selects a free one.
fn explore(port: &str) -> Result<(), Box<dyn Error>> {
    let address = TcpListener::bind(localhost(port)?)?.local_addr()?;
    println!("open http://{address}");
    model().checker().serve(address);
    Ok(())
}

fn serve(ports: &[&str]) -> Result<(), Box<dyn Error>> {
    let (mut sockets, mut ids) = (Vec::new(), Vec::new());
    for port in ports {
        let socket = UdpSocket::bind(localhost(port)?)?;
        ids.push(Id::from(SocketAddrV4::new(Ipv4Addr::LOCALHOST, socket.local_addr()?.port())));
        sockets.push(socket);
    }
    drop(sockets);
    println!("The servers save their state in the current directory. Try:");
    let requests = [r#"{"Write":{"number":1,"value":"tea"}}"#, r#"{"Read":{"number":2}}"#];
    for (request, id) in requests.iter().zip(ids.iter().cycle()) {
        println!(r#"echo '{{"Request":{request}}}' | nc -u -w1 127.0.0.1 {}"#, SocketAddrV4::from(*id).port());
    }
    use serde_json::{from_slice, to_vec};
    let actors = ids.iter().copied().zip(servers(&ids)).collect();
    spawn(to_vec, |bytes| from_slice(bytes), to_vec, |bytes| from_slice(bytes), actors)
        .or(Err("a server failed".into()))
}

fn localhost(port: &str) -> Result<SocketAddrV4, String> {
    Ok(SocketAddrV4::new(Ipv4Addr::LOCALHOST, port.parse().map_err(|_| format!("invalid port {port:?}"))?))
}

fn main() -> ExitCode {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    let result = match Vec::from_iter(arguments.iter().map(String::as_str))[..] {
        ["check"] => check(),
        ["explore"] => explore("3000"),
        ["explore", port] => explore(port),
        ["spawn"] => serve(&["7400", "7401", "7402"]),
        ["spawn", ref ports @ ..] => serve(ports),
        _ => Err("usage: register check | explore [PORT] | spawn [PORT...]".into()),
    };
    result.inspect_err(|error| eprintln!("{error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}
