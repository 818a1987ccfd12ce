//! `synod explore`: serves the Explorer, a site with every algorithm and the states of its systems.
//! With `--stateright`, serves stateright's Explorer on one system instead.

pub mod embedded;
pub mod export;
mod extension;
mod frames;
#[cfg(not(target_family = "wasm"))]
mod http;
mod index;
mod labels;
mod layout;
mod model;
mod page;
mod routes;
mod searches;
mod site;
mod standing;
mod stateright;
mod status;
mod subject;
mod thumbnail;

#[cfg(target_family = "wasm")]
mod http {
    use super::{Arc, Refusal, TcpListener, routes::Routes};

    pub fn serve(_: Arc<dyn Routes>, _: TcpListener) -> Result<(), Refusal> {
        Err(Refusal("WebAssembly cannot serve HTTP".to_string()))
    }
}

pub use model::{explore_actor_model, explore_model};

use crate::args;
use crate::exit::{Exit, Refusal};
use crate::interrupt::Interrupt;
use crate::output::{Output, program};
use crate::select::Chosen;
use site::Site;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::Duration;
use subject::Subject;
use synod::system::Trace;
use synod_platform::budget::Budget;
use synod_testkit::run::Run;
use synod_testkit::{Algorithm, Case, showcase};

/// The address that the Explorer listens on, unless `--addr` sets another.
pub const ADDRESS: &str = "127.0.0.1:3000";

/// Serves the Explorer until Ctrl-C. A system that is named is the first page.
pub fn run(args: &args::Explore, algorithms: Vec<Algorithm>, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let name = args.name.as_deref();
    if let Some(directory) = &args.export {
        return export::site(directory, name, &algorithms, out);
    }
    let start = name.map(|name| Subject::find(&algorithms, name, "")).transpose()?.map(|subject| subject.name);
    let (listener, address) = listen(parse(&args.addr, "--addr")?, " with --addr")?;
    Interrupt::ends_the_program()?;
    if let Some(name) = name.filter(|_| args.stateright) {
        // stateright binds the address itself. The listener has shown that it is free, and has chosen the port.
        drop(listener);
        return serve_stateright(subject::opening(&algorithms, name, showcase::of)?, address, out);
    }
    announce(start.as_deref().unwrap_or("the Explorer"), address, out);
    http::serve(Arc::new(Site::new(algorithms, start)), listener)?;
    Ok(Exit::Fine)
}

/// Returns a line that says how to open a run in the Explorer, or `None` if the system has no such run.
pub fn directions(chosen: &Chosen<'_>, trace: &Trace) -> Option<String> {
    let (name, system) = (chosen.name(), &chosen.case.system);
    let path = subject::address(&name, system, &Run::of(system, trace)?.moves());
    let set = system.resized_to().map(|values| format!(" --set {values}")).unwrap_or_default();
    Some(format!("To explore this run, start `{} explore {name}{set}` and open http://{ADDRESS}{path}", program()))
}

/// Serves stateright's Explorer. It runs on the type-erased system, so it is compiled only once.
fn serve_stateright(chosen: Chosen<'_>, address: SocketAddr, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let system = chosen.case.system.clone();
    let liveness = system.properties().into_iter().filter(|(_, kind)| kind.is_liveness());
    let unchecked = Vec::from_iter(liveness.map(|(name, _)| format!("\"{name}\""))).join(", ");
    if !unchecked.is_empty() {
        let command = format!("{} check {}", program(), chosen.name());
        out.remark(format_args!("stateright's Explorer cannot check liveness; for {unchecked}, run `{command}`"));
    }
    let (case, title) = (Case { system, ..*chosen.case }, chosen.name());
    let server = thread::spawn(move || showcase::serve(&case, &title, address));
    while !server.is_finished() {
        if TcpStream::connect(reachable(address)).is_ok() {
            // The UI's first page has no diagram, so the address leads to the initial state.
            let url = format!("http://{}/#/steps/0", reachable(address));
            out.line(format_args!("{} in stateright's Explorer is at {url} (press Ctrl-C to stop)", chosen.name()));
            break;
        }
        thread::sleep(Duration::from_millis(10));
    }
    // stateright's search has no limit and cannot be interrupted, so only ending the process frees its memory.
    let budget = Budget::default();
    while !server.is_finished() {
        if !budget.allows(0) {
            out.remark("stateright's Explorer reached the memory limit; choose a smaller system");
            return Ok(Exit::Incomplete);
        }
        thread::sleep(Duration::from_millis(10));
    }
    server.join().map_err(|_| Refusal(format!("the server on {address} failed: stateright's Explorer panicked")))?;
    Ok(Exit::Fine)
}

fn announce(title: &str, address: SocketAddr, out: &mut Output<'_>) {
    out.line(format_args!("{title} is at http://{}/ (press Ctrl-C to stop)", reachable(address)));
}

/// Parses an address to listen on: numbers, or "localhost". Other names would have to be looked up, and may have
/// several addresses.
fn parse(text: &str, name: &str) -> Result<SocketAddr, Refusal> {
    let local = text.strip_prefix("localhost:").map(|port| format!("{}:{port}", Ipv4Addr::LOCALHOST));
    let rule = "expected IP:PORT or localhost:PORT, such as 127.0.0.1:3000";
    let refusal = || Refusal(format!("invalid {name} \"{}\": {rule}", text.escape_debug()));
    local.as_deref().unwrap_or(text).parse().map_err(|_| refusal())
}

/// Listens on the address, and returns it with its port: 0 stands for any free one. `how` says how to choose another.
fn listen(address: SocketAddr, how: &str) -> Result<(TcpListener, SocketAddr), Refusal> {
    let bind = || {
        let listener = TcpListener::bind(address)?;
        listener.set_nonblocking(true)?;
        listener.local_addr().map(|bound| (listener, bound))
    };
    bind().map_err(|error| Refusal(format!("cannot listen on {address}: {error}; choose another{how}")))
}

/// Returns the address at which a browser on this machine reaches a listener on `address`.
fn reachable(address: SocketAddr) -> SocketAddr {
    let ip: IpAddr = match address.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(ip) if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, address.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read() {
        let parse = |text| parse(text, "--addr");
        assert_eq!(parse("127.0.0.1:3000"), Ok(([127, 0, 0, 1], 3000).into()));
        assert_eq!(parse("localhost:80"), Ok(([127, 0, 0, 1], 80).into()));
        assert!(parse("[::1]:80").is_ok());
        for text in ["", "3000", "127.0.0.1", "127.0.0.1:99999", "localhost:", "example.org:80", "a\nb:1"] {
            assert!(parse(text).is_err_and(|refusal| !refusal.0.contains('\n')), "{text}");
        }
    }

    #[test]
    fn a_port_in_use_is_refused_and_port_zero_picks_a_free_one() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("some port is free");
        let address = taken.local_addr().expect("it is bound");
        assert!(
            listen(address, "").is_err_and(|refusal| refusal.0.starts_with(&format!("cannot listen on {address}: ")))
        );
        assert!(listen(([127, 0, 0, 1], 0).into(), "").is_ok());
    }

    #[test]
    fn the_wildcard_address_is_reached_through_loopback() {
        assert_eq!(reachable(([0, 0, 0, 0], 80).into()), ([127, 0, 0, 1], 80).into());
        assert_eq!(reachable(([10, 0, 0, 1], 80).into()), ([10, 0, 0, 1], 80).into());
    }
}
