//! `synod serve`: runs one node.

use super::args::Serve;
use super::backend::{Backend, Engine, PaxosLog, RaftLog, Registers};
use super::config::Settings;
use super::members::{self, Members};
use super::node::{Member, Store, unopened};
use super::{block_on, exposure, log, refusal, signals, staging};
use crate::exit::{Exit, Refusal};
use crate::output::{Output, program};
use synod::runtime::node::knowing_peer;
use synod::runtime::store::disk::Fault;
use synod::runtime::transport::tcp::Tcp;
use tokio::net::TcpListener;

/// Runs the configured node until a shutdown signal arrives.
pub fn run(args: &Serve, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let settings = Settings::load(&args.config)?;
    match settings.engine {
        Engine::Raft => serve::<RaftLog>(args, settings, out),
        Engine::Paxos => serve::<PaxosLog>(args, settings, out),
        Engine::Abd => serve::<Registers>(args, settings, out),
    }
}

fn serve<K: Backend>(args: &Serve, settings: Settings, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    log::tell("warn")?;
    signals::ignore_hangup()?;
    let wrong = |reason: String| Refusal(format!("{}: {reason}", args.config.display()));
    let check = |members: &[String]| block_on(async { exposure::check_start(&settings, members).await.map_err(wrong) });
    // This comes first, so that a refused upgrade leaves the store as the previous release wrote it.
    check(&settings.node.addresses)?;
    let store = match Store::<K>::open(&settings.data, &settings.owner()) {
        Ok(store) => store,
        Err(error) if matches!(error.fault, Fault::Vanished) => return Err(block_on(vanished(args, &settings))?),
        Err(error) => return Err(unopened::<K>(error)),
    };
    staging::tidy(&settings.data);
    let members = members::open(&settings).map_err(|refused| wrong(refused.0))?;
    // Members may have been added or moved since the configuration was written.
    check(&members.list().1)?;
    block_on(run_until_told::<K>(settings, (store, members), out))
}

/// Returns the error for missing storage. It suggests `init` only if no peer knows the node.
async fn vanished(args: &Serve, settings: &Settings) -> Result<Refusal, Refusal> {
    let (id, directory, config) = (settings.node.id, settings.data.display(), args.config.display());
    Ok(Refusal(match knowing_peer(&settings.node).await.is_some() {
        true => format!(
            "no store found in {directory}, but the cluster already knows node {id}: set data in {config} to its data \
             directory or, if that is lost, replace the node (see '{} members --help')",
            program()
        ),
        false => {
            format!("no store found in {directory}; initialize a new node with: {} init --config {config}", program())
        }
    }))
}

async fn run_until_told<K: Backend>(
    mut settings: Settings,
    store: (Store<K>, Members),
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let end = signals::listen()?;
    if let Some(files) = synod_platform::files::open_limit() {
        let wanted = settings.limits.connections;
        settings.limits = settings.limits.within(files);
        if settings.limits.connections < wanted {
            tracing::warn!(
                "application.connections reduced from {wanted} to {} because the open file limit is {files}; raise it \
                 with ulimit -n or systemd's LimitNOFILE",
                settings.limits.connections
            );
        }
    }
    let metrics = log::record()?;
    let peers = Tcp::bind(settings.own_address()).await.map_err(refusal)?;
    let taken = |error| Refusal(format!("application.http: cannot listen on {}: {error}", settings.http));
    let web = TcpListener::bind(&settings.http).await.map_err(taken)?;
    let member = Member::<K>::start(&settings, store, peers, web, metrics).await?;
    out.line(format_args!("{}://{}", settings.scheme(), member.address));
    tokio::select! {
        () = end => {
            member.retire().await;
            member.end().await.map(|()| Exit::Fine)
        }
        error = member.stopped() => {
            // With a blocked standard error, this would keep the process of a stopped node alive.
            if log::drain() {
                out.remark(format_args!("error: {error}"));
            }
            Ok(Exit::NotSo)
        }
    }
}
