//! Client connections, with a connection limit and timeouts.
//!
//! A client that sends its request too slowly, sends none, or does not read its response is disconnected, so that it
//! cannot lock out others by holding connections open. While [all slots](super::places) are in use, new requests are
//! rejected immediately, except requests for the node's status.

use super::acceptor::Acceptor;
use super::places::{GRACE, Places, ROOM, Seat};
use super::stream::Stream;
use super::turn::Turn;
use super::{not_kept, refuse};
use crate::events::Answers;
use axum::Router;
use axum::http::StatusCode;
use axum::http::header::{CONNECTION, HeaderValue};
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
use std::time::{Duration, Instant};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

/// What is answered in any case: those who look after a node ask for it when something is wrong.
const ALWAYS: [&str; 3] = ["/healthz", "/metrics", "/status"];

/// What whoever asks for anything else is told when there is no place.
const NO_PLACE: &str = "too many client connections; nothing was done";

/// What clients may take.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// How many connections there may be.
    pub connections: NonZeroUsize,
    /// How long a client may take to send the headers of a request, again for its body, and to take any of the answer.
    pub patience: Duration,
    /// How long a client waits for an answer.
    pub timeout: Duration,
}

/// How many files a node needs itself: its store, and connections with up to 63 others, of which each may be made
/// twice.
const OWN_FILES: usize = 192;

impl Limits {
    /// With no more connections than there is room for in a program that may have so many files open.
    pub fn within(self, files: usize) -> Self {
        let left = files.saturating_sub(ROOM + OWN_FILES.min(files / 2));
        let connections = self.connections.min(NonZeroUsize::new(left).unwrap_or(NonZeroUsize::MIN));
        Limits { connections, ..self }
    }
}

/// Serves until `end`; then accepts nobody any more, answers what is on its way, and returns when all clients have
/// left. When this is dropped, every connection is cut.
pub async fn serve(
    web: TcpListener,
    (router, answers): (Router, Arc<Answers>),
    limits: Limits,
    end: impl Future<Output = ()>,
) {
    let (ending, ends) = watch::channel(false);
    let mut connections = JoinSet::new();
    let (acceptor, places) = (Acceptor::new(web), Places::new(limits.connections));
    let mut accept = async || {
        let room = places.room().await;
        let client = Client::new(acceptor.next().await, places.enter(room), limits.patience, ends.clone());
        connections.spawn(client.converse(router.clone(), answers.clone()));
        // Forgets those that have ended.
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
        () = answers.tell_of_timeouts() => {}
    }
    // Those that the system has let in already would be cut.
    while accept().now_or_never().is_some() {}
    drop(acceptor);
    ending.send_replace(true);
    while connections.join_next().await.is_some() {}
}

/// Says when a client is to leave, to those whose answer has no end: they end it then.
#[derive(Clone)]
pub struct Leave {
    told: watch::Receiver<bool>,
    seat: Arc<Seat>,
}

impl Leave {
    /// From now on the client is told what happens, and whoever asks for anything else may have its place.
    pub fn yields(&self) {
        self.seat.watch();
    }

    /// Waits until it is to leave.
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

/// A client.
struct Client {
    stream: Stream,
    seat: Arc<Seat>,
    turn: Turn,
    patience: Duration,
    ends: watch::Receiver<bool>,
}

impl Client {
    fn new(stream: TcpStream, seat: Seat, patience: Duration, ends: watch::Receiver<bool>) -> Self {
        let seat = Arc::new(seat);
        let turn = Turn::new(seat.clone());
        Client { stream: Stream::new(stream, turn.clone(), patience), seat, turn, patience, ends }
    }

    /// Serves the client from beginning to end.
    async fn converse(self, router: Router, answers: Arc<Answers>) {
        let _connected = Connected::new(&answers);
        let Client { stream, seat, turn, patience, ends } = self;
        let router = TowerToHyperService::new(router);
        let (leave, leaves) = watch::channel(false);
        let service = service_fn(|request| {
            let is_client = !ALWAYS.contains(&request.uri().path());
            let is_heard = !is_client || seat.take_place();
            let (answering, mut request) = turn.begin(request);
            request.extensions_mut().insert(Leave { told: leaves.clone(), seat: seat.clone() });
            let answer = is_heard.then(|| router.call(request));
            let (seat, answers, ends, begun) = (seat.clone(), answers.clone(), ends.clone(), Instant::now());
            async move {
                let mut answer = match answer {
                    Some(answer) => answer.await?,
                    None => not_kept(refuse(StatusCode::SERVICE_UNAVAILABLE, NO_PLACE).into_response()).await,
                };
                if is_client {
                    answers.count(answer.status().as_u16(), begun.elapsed());
                }
                if !seat.has_place() || *ends.borrow() {
                    answer.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
                }
                Ok::<_, Infallible>(answering.with(answer))
            }
        });
        let mut connection = pin!(
            http1::Builder::new()
                .timer(TokioTimer::new())
                .header_read_timeout(patience)
                // A client that has said all it has to say may close its side, and is answered.
                .half_close(true)
                .serve_connection(TokioIo::new(stream), service)
        );
        let node_ends = async {
            let _ = ends.clone().wait_for(|ends| *ends).await;
            // An answer without an end is over; a request that is on its way is answered, for the last time.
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
                    // What it still says or hears takes too long.
                    () = seat.is_over() => return,
                }
            }
        };
        if let Err(error) = ended {
            tracing::debug!("client connection failed: {error}");
        }
    }
}
