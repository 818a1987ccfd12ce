//! Client connections, with a connection limit and timeouts.
//!
//! A client that sends its request too slowly, sends none, or does not read its response is disconnected, so that it
//! cannot lock out others by holding connections open. While [all slots](super::places) are in use, new requests are
//! rejected immediately, except requests for the node's status.

use super::acceptor::Acceptor;
use super::access::Access;
use super::buffers::Buffers;
use super::places::{GRACE, Places, Seat};
use super::stream::Stream;
use super::turn::Turn;
use super::watch::{accepts_events, retry_if_transient};
use super::{NOT_KEPT, refuse};
use crate::config::Limits;
use crate::endpoint::Connection;
use crate::events::Answers;
use axum::Router;
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONNECTION, HeaderValue, WWW_AUTHENTICATE};
use axum::response::IntoResponse;
use futures_util::FutureExt;
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use std::convert::Infallible;
use std::num::NonZeroUsize;
use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;
use synod::runtime::transport::tcp::tls::Reloading;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

/// The routes that are served even without a slot, because operators need them when something is wrong.
const ALWAYS: [&str; 3] = ["/healthz", "/metrics", "/status"];

/// The error for all other routes when no slot is free.
const NO_PLACE: &str = "too many client connections; nothing was done";

/// The file descriptors that a node needs itself: its storage, and two connections to each of up to 63 peers.
const OWN_FILES: usize = 192;

impl Limits {
    /// Lowers the connection limit to fit a process that may open `files` files.
    pub fn within(self, files: usize) -> Self {
        self.for_clients(files - OWN_FILES.min(files / 2))
    }

    /// Lowers the connection limit so that clients take at most `files` file descriptors.
    pub fn for_clients(self, files: usize) -> Self {
        let overflow = self.overflow.min(files / 2);
        let connections = self.connections.min(NonZeroUsize::new(files - overflow).unwrap_or(NonZeroUsize::MIN));
        Limits { connections, overflow, ..self }
    }
}

/// The state that all connections share.
pub struct Server {
    pub router: Router,
    pub access: Access,
    pub tls: Option<Reloading<TlsAcceptor>>,
    pub answers: Answers,
    pub limits: Limits,
    pub buffers: Arc<Buffers>,
}

/// Serves until `end` completes. Then stops accepting, finishes the requests in flight, and returns once all
/// connections are closed. Dropping the future closes every connection.
pub async fn serve(web: TcpListener, server: Server, end: impl Future<Output = ()>) {
    let server = Arc::new(server);
    let (ending, ends) = watch::channel(false);
    let mut connections = JoinSet::new();
    let (acceptor, places) = (Acceptor::new(web), Places::new(server.limits.connections, server.limits.overflow));
    let mut accept = async || {
        let room = places.room().await;
        let stream = acceptor.next().await;
        let client = Client { server: server.clone(), seat: Arc::new(places.enter(room)), ends: ends.clone() };
        connections.spawn(client.converse(stream));
        // Reap the finished tasks.
        while connections.try_join_next().is_some() {}
    };
    let accepting = async {
        loop {
            accept().await;
        }
    };
    tokio::select! {
        biased;
        () = end => {}
        () = accepting => {}
        () = acceptor.tell_of_failures() => {}
        () = server.answers.tell_of_timeouts() => {}
    }
    for stream in acceptor.close() {
        let Some(room) = places.room().now_or_never() else { break };
        let client = Client { server: server.clone(), seat: Arc::new(places.enter(room)), ends: ends.clone() };
        connections.spawn(client.converse(stream));
    }
    ending.send_replace(true);
    while connections.join_next().await.is_some() {}
}

/// Signals a streaming response that it must end.
#[derive(Clone)]
pub struct Leave {
    told: watch::Receiver<bool>,
    seat: Arc<Seat>,
}

impl Leave {
    /// Marks the connection as a watch stream, whose slot any other request may take.
    pub fn yields(&self) {
        self.seat.watch();
    }

    /// Waits until the stream must end.
    pub async fn told(&mut self) {
        let _ = self.told.wait_for(|leaves| *leaves).await;
    }
}

/// Counts a connection for as long as it lasts.
struct Connected<'a>(&'a Answers);

impl<'a> Connected<'a> {
    fn new(answers: &'a Answers) -> Self {
        answers.connections.increment(1);
        Connected(answers)
    }
}

impl Drop for Connected<'_> {
    fn drop(&mut self) {
        self.0.connections.decrement(1);
    }
}

/// A client connection.
struct Client {
    server: Arc<Server>,
    seat: Arc<Seat>,
    ends: watch::Receiver<bool>,
}

impl Client {
    /// Performs the TLS handshake, if TLS is configured. It has the same time limit as the headers of a request.
    async fn secure(&self, stream: TcpStream) -> Option<Box<dyn Connection>> {
        let Some(tls) = &self.server.tls else { return Some(Box::new(stream)) };
        let mut ends = self.ends.clone();
        let node_ends = async {
            let _ = ends.wait_for(|ends| *ends).await;
            sleep(GRACE).await;
        };
        tokio::select! {
            // Boxed, so that plaintext connections do not reserve its memory.
            done = timeout(self.server.limits.client_timeout, Box::pin(tls.current().accept(stream))) => {
                let stream = done.ok()?.inspect_err(|error| tracing::debug!("client TLS handshake failed: {error}"));
                Some(Box::new(stream.ok()?))
            }
            () = self.seat.is_over() => None,
            () = node_ends => None,
        }
    }

    /// Serves the connection until it closes.
    async fn converse(self, stream: TcpStream) {
        let Client { server, seat, ends } = &self;
        let _connected = Connected::new(&server.answers);
        let Some(stream) = self.secure(stream).await else { return };
        let (turn, client_timeout) = (Turn::new(seat.clone()), server.limits.client_timeout);
        let stream = Stream::new(stream, turn.clone(), &server.buffers, client_timeout);
        let router = TowerToHyperService::new(server.router.clone());
        let (leave, leaves) = watch::channel(false);
        let service = service_fn(|request| {
            let (begun, path) = (Instant::now(), request.uri().path());
            let (is_client, is_watch) = (!ALWAYS.contains(&path), path == "/watch");
            let is_event_source = is_watch && accepts_events(request.headers());
            let admitted = server.access.check(&request).and_then(|()| match !is_client || seat.take_place() {
                true => Ok(()),
                false => Err(refuse(StatusCode::SERVICE_UNAVAILABLE, NO_PLACE)),
            });
            let (answering, mut request) = turn.begin(request);
            if is_watch {
                request.extensions_mut().insert(Leave { told: leaves.clone(), seat: seat.clone() });
            }
            // Only closing the connection frees the buffer of large headers.
            let has_large_head = turn.has_large_head();
            let answer = admitted.map(|()| router.call(request));
            async move {
                let is_admitted = answer.is_ok();
                let mut answer = match answer {
                    Ok(answer) => answer.await?,
                    Err(refused) => refused.into_response(),
                };
                if is_client {
                    server.answers.count(answer.status().as_u16(), begun.elapsed());
                }
                if is_event_source {
                    answer = retry_if_transient(answer).await;
                }
                if answer.status() == StatusCode::UNAUTHORIZED {
                    answer.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
                }
                answer.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(NOT_KEPT));
                if !is_admitted || has_large_head || !seat.has_place() || *ends.borrow() {
                    answer.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
                }
                Ok::<_, Infallible>(answering.with(answer))
            }
        });
        let mut connection = pin!(
            http1::Builder::new()
                .timer(TokioTimer::new())
                .header_read_timeout(client_timeout)
                // A client that shuts down its write side after the request still gets the response.
                .half_close(true)
                .serve_connection(TokioIo::new(stream), service)
        );
        let node_ends = async {
            let _ = ends.clone().wait_for(|ends| *ends).await;
            // Streams end now. A request in flight still gets its response, which is the last one.
            leave.send_replace(true);
            sleep(GRACE).await;
        };
        let ended = tokio::select! {
            ended = connection.as_mut() => ended,
            () = async { tokio::select! { () = seat.is_over() => {}, () = node_ends => {} } } => {
                leave.send_replace(true);
                connection.as_mut().graceful_shutdown();
                tokio::select! {
                    ended = connection => ended,
                    // The grace period has expired.
                    () = seat.is_over() => return,
                }
            }
        };
        if let Err(error) = ended {
            tracing::debug!("client connection failed: {error}");
        }
    }
}
