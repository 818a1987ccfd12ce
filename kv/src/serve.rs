//! `synod serve`: runs one node.

use super::args::Serve;
use super::config::Settings;
use super::keeper::{Engine, Keeper, PaxosLog, RaftLog, Registers};
use super::member::{Member, Store, is_known, unopened};
use super::members::Members;
use super::{block_on, end, log, machine, refusal};
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use synod::runtime::store::disk::Fault;
use synod::runtime::transport::tcp::{StoreNumber, Tcp};
use tokio::net::TcpListener;

/// Runs the node that is configured until it is told to end.
pub fn run(args: &Serve, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let settings = Settings::load(&args.config)?;
    match settings.engine {
        Engine::Raft => serve::<RaftLog>(args, settings, out),
        Engine::Paxos => serve::<PaxosLog>(args, settings, out),
        Engine::Abd => serve::<Registers>(args, settings, out),
    }
}

fn serve<K: Keeper>(args: &Serve, settings: Settings, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    log::tell("warn")?;
    let store = match Store::<K>::open(&settings.data, &settings.owner()) {
        Ok(store) => store,
        Err(error) if matches!(error.fault, Fault::Vanished) => return Err(block_on(vanished(args, &settings))?),
        Err(error) => return Err(unopened::<K>(error)),
    };
    let members = Members::open(&settings.data, &settings.node.addresses);
    let members = members.map_err(|refused| Refusal(format!("{}: {}", args.config.display(), refused.0)))?;
    block_on(run_until_told::<K>(settings, (store, members), out))
}

/// What to do where there is no store: only a node that never had one gets a new one.
async fn vanished(args: &Serve, settings: &Settings) -> Result<Refusal, Refusal> {
    let (id, folder, config) = (settings.node.id, settings.data.display(), args.config.display());
    Ok(Refusal(match is_known(settings, StoreNumber::MIN).await? {
        true => format!(
            "there is no store in {folder}, but the other nodes have met node {id} with one: say in {config} where it is (data); if it is \
             lost, let a new node take its place: synod members --help"
        ),
        false => format!("there is no store in {folder}; a node that has never run: synod init --config {config}"),
    }))
}

async fn run_until_told<K: Keeper>(
    mut settings: Settings,
    store: (Store<K>, Members),
    out: &mut Output<'_>,
) -> Result<Exit, Refusal> {
    let end = end::listen()?;
    if let Some(files) = machine::files_max() {
        let wanted = settings.limits.connections;
        settings.limits = settings.limits.within(files);
        if settings.limits.connections < wanted {
            tracing::warn!(
                "clients have {} connections and not {wanted}, because this program may have no more than {files} files open: ulimit -n \
                 changes that, or LimitNOFILE of systemd",
                settings.limits.connections
            );
        }
    }
    let metrics = log::record()?;
    let peers = Tcp::bind(settings.own_address()).await.map_err(refusal)?;
    let taken = |error| Refusal(format!("cannot serve on {}: {error}", settings.http));
    let web = TcpListener::bind(&settings.http).await.map_err(taken)?;
    let member = Member::<K>::start(&settings, store, peers, web, metrics).await?;
    out.line(format_args!("http://{}", member.address));
    tokio::select! {
        () = end => {
            member.retire().await;
            member.end().await.map(|()| Exit::Fine)
        }
        error = member.stopped() => {
            out.remark(format_args!("error: {error}"));
            Ok(Exit::NotSo)
        }
    }
}
