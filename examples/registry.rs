//! A service registry with leases and watches: `registry DIRECTORY HTTP_ADDRESS ADDRESS FOUNDER...`
//!
//! On several machines, set `SECRET_FILE`, and run `registry init DIRECTORY` once, for one founder.

use axum::extract::{Path, State};
use axum::routing::{get, put};
use axum::{Json, Router, http::StatusCode};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;
use synod::runtime::replica::{Context, Error, MemoryStateMachine, Options, Replicated};

const LEASE: Duration = Duration::from_secs(10);

/// The address of each instance, by its name.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Registry(BTreeMap<String, String>);

/// Both a command and an event.
#[derive(Debug, Serialize, Deserialize)]
enum Change {
    Up { name: String, address: String },
    Down { name: String },
}

impl MemoryStateMachine for Registry {
    type Command = Change;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context, change: Change) {
        let is_news = match &change {
            Change::Up { name, address } => {
                let expiry = Change::Down { name: name.clone() };
                context.schedule::<Self>(name, LEASE, expiry).expect("a name can be encoded");
                self.0.insert(name.clone(), address.clone()).as_ref() != Some(address)
            }
            Change::Down { name } => {
                context.cancel(name);
                self.0.remove(name).is_some()
            }
        };
        if is_news {
            context.emit(change);
        }
    }

    fn query(&self, (): ()) {}
}

type App = Replicated<Registry>;
type Response<T> = Result<Json<T>, (StatusCode, String)>;

fn respond<T>(result: Result<T, Error>) -> Response<T> {
    result.map(Json).map_err(|error| match error {
        Error::EventsGone => (StatusCode::GONE, error.to_string()),
        Error::TooLarge { .. } => (StatusCode::PAYLOAD_TOO_LARGE, error.to_string()),
        _ => (StatusCode::SERVICE_UNAVAILABLE, error.to_string()),
    })
}

async fn register(State(app): State<App>, Path(name): Path<String>, address: String) -> Response<()> {
    respond(app.propose(Change::Up { name, address }).await)
}

async fn deregister(State(app): State<App>, Path(name): Path<String>) -> Response<()> {
    respond(app.propose(Change::Down { name }).await)
}

async fn list(State(app): State<App>) -> Response<(u64, Registry)> {
    respond(app.read_with(Registry::clone).await)
}

async fn changes(State(app): State<App>, Path(after): Path<u64>) -> Response<(u64, Vec<Change>)> {
    respond(async { app.watch(after).await?.next().await }.await)
}

/// The job of one elected process. A real one would configure a load balancer, which checks the token.
async fn announce(app: &App, token: u64) -> Result<(), Error> {
    let (index, registry) = app.read_with(Registry::clone).await?;
    println!("with token {token}: {registry:?}");
    let mut watch = app.watch::<Change>(index).await?;
    loop {
        let (_, changes) = watch.next().await?;
        println!("with token {token}: {changes:?}");
    }
}

/// Returns only with an error, after which the orchestrator must restart the process.
async fn serve(directory: &str, http: &str, address: &str, founders: &[String]) -> Result<(), axum::BoxError> {
    let mut options = Options::deployed(directory, address, founders);
    if let Some(file) = std::env::var_os("SECRET_FILE") {
        options = options.secret_file(file);
    }
    let app = Replicated::open(Registry::default(), options.replace_unreachable(3, Duration::from_secs(60))).await?;
    let routes = Router::new()
        .route("/instances", get(list))
        .route("/instances/{name}", put(register).delete(deregister))
        .route("/changes/{after}", get(changes))
        .route("/ready", get(async |State(app): State<App>| respond(app.ready().await)));
    tokio::spawn(axum::serve(tokio::net::TcpListener::bind(http).await?, routes.with_state(app.clone())).into_future());
    loop {
        // `lead` itself fails only once the replica has stopped.
        if let Err(error) = app.locks().lead("announcer", http, |token| announce(&app, token)).await? {
            eprintln!("starting the job again: {error}");
        }
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), String> {
    match &Vec::from_iter(std::env::args())[..] {
        [_, command, directory] if command == "init" => synod::runtime::init(directory).map_err(|it| it.to_string()),
        [_, directory, http, address, founders @ ..] => {
            serve(directory, http, address, founders).await.map_err(|it| it.to_string())
        }
        _ => Err("usage: registry DIRECTORY HTTP_ADDRESS ADDRESS FOUNDER... | init DIRECTORY".into()),
    }
}
