//! One process of the service. Its arguments never change, even if it loses its directory or runs another release.

use crate::queue::Queue;
use crate::{api, dispatcher, release};
use std::error::Error;
use std::path::Path;
use std::process::ExitCode;
use synod::runtime::replica::{Options, Replicated};
use tokio::net::TcpListener;

const USAGE: &str = "usage: jobs DIRECTORY OUTBOX HTTP_ADDRESS ADDRESS FOUNDER... | init DIRECTORY";

/// After a failure, the orchestrator must restart the process.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn main() -> ExitCode {
    match serve(&Vec::from_iter(std::env::args().skip(1))).await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

async fn serve(arguments: &[String]) -> Result<(), Box<dyn Error>> {
    if let [command, directory] = arguments
        && command == "init"
    {
        return Ok(synod::runtime::init(directory)?);
    }
    let [directory, outbox, http_address, address, founders @ ..] = arguments else { return Err(USAGE.into()) };
    std::fs::create_dir_all(outbox)?;
    let mut options = Options::deployed(directory, address, founders);
    if let Some(file) = std::env::var_os("SECRET_FILE") {
        options = options.secret_file(file);
    }
    let queue = Replicated::open(Queue::default(), release::declare_version(options)).await?;
    let listener = TcpListener::bind(http_address).await?;
    tokio::select! {
        served = axum::serve(listener, api::router(queue.clone())) => served?,
        reason = dispatcher::campaign(&queue, http_address, Path::new(outbox)) => return Err(reason.into()),
        signal = termination() => signal?,
    }
    // A leader hands over first, so that the others need no election timeout.
    Ok(queue.shutdown().await?)
}

/// Waits until the orchestrator asks the process to stop.
async fn termination() -> std::io::Result<()> {
    #[cfg(unix)]
    tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate())?.recv().await;
    #[cfg(not(unix))]
    tokio::signal::ctrl_c().await?;
    Ok(())
}
