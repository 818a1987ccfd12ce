//! The Explorer of the family that `--cfg family="NAME"` selects. `worker.js` calls `main` once for each request.

#![cfg_attr(not(target_family = "wasm"), allow(dead_code))]

#[allow(unsafe_code)]
mod worker;

use std::cell::{Cell, RefCell};
use std::sync::LazyLock;
use std::time::Duration;
use synod_explorer::PAGES;
use synod_explorer::families::*;
use synod_models::{self as models, Algorithm};
use synod_tool::embedded::Explorer;
use worker::Output;

const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

static EXPLORER: LazyLock<Explorer> =
    LazyLock::new(|| Explorer::with_pages(algorithms(), models::lessons(), || &PAGES));

thread_local! {
    /// The address of the running search's status.
    static STATUS: RefCell<Option<String>> = const { RefCell::new(None) };
    static LAST_PROGRESS: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

fn main() {
    #[cfg(target_family = "wasm")]
    respond();
}

fn respond() {
    synod_platform::time::hosted::CLOCK.get_or_init(|| clock);
    std::panic::set_hook(Box::new(|panic| worker::write(Output::Panic, &panic.to_string())));
    let request = worker::read();
    let (method, address) = request.split_once(' ').expect("a request must be a method and an address");
    STATUS.set(address.rsplit_once("/search").map(|(system, query)| format!("{system}/.check{query}")));
    worker::write(Output::Response, &EXPLORER.respond(method, address));
}

/// A search occupies the only thread. It reads the clock regularly, which is the occasion to report its progress.
fn clock() -> Duration {
    let now = worker::now();
    if now >= LAST_PROGRESS.get() + PROGRESS_INTERVAL
        && let Some(address) = STATUS.with_borrow(Clone::clone)
    {
        LAST_PROGRESS.set(now);
        worker::write(Output::Progress, &EXPLORER.respond("GET", &address));
    }
    now
}

/// The linker keeps only the code of the selected family.
fn algorithms() -> Vec<Algorithm> {
    macro_rules! select {
        ($($name:literal $family:ident $extend:ident,)*) => {$(
            if cfg!(family = $name) {
                return models::$family::algorithms().into_iter().map(models::mark_showcase).map($extend).collect();
            }
        )*};
    }
    select! {
        "batch" batch labeled,
        "broadcast" broadcast broadcast,
        "commit" commit commit,
        "consensus" consensus consensus,
        "crdt" crdt crdt,
        "detector" detector labeled,
        "election" election labeled,
        "generals" generals generals,
        "link" link link,
        "mutex" mutex mutex,
        "register" register register,
        "replication" replication replication,
        "service" service labeled,
        "shared_memory" shared_memory labeled,
        "snapshot" snapshot labeled,
        "time" time labeled,
        "transaction" transaction transaction,
    }
    panic!("web/main.rs must list every family")
}
