//! Replicas that join with imperfect lists of addresses, or get their IDs from the cluster.

use crate::cluster::{Cluster, Command, Handle, bounded, push, until_some};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use std::time::Duration;
use synod::runtime::Config;
use synod::runtime::replica::{Engine, Error, Options};
use synod::runtime::transport::tcp::{TlsFiles, tls::certificate_name};

fn alone(cluster: &Cluster, machine: usize) -> Config {
    let mut config = cluster.config(0);
    config.addresses = vec![format!("new-{machine}:1")];
    config
}

fn joining(cluster: &Cluster, machine: usize, contact: usize) -> Options {
    Options::from_config(cluster.path(machine), alone(cluster, machine)).join_through([&cluster.addresses[contact]])
}

async fn until_voters(replica: &Handle, ids: &[usize]) {
    let voters = || replica.members().into_iter().filter(|member| member.is_voter).map(|member| member.id);
    until_some(|| voters().eq(ids.iter().copied()).then_some(())).await;
}

#[tokio::test(start_paused = true)]
async fn removed_and_planned_addresses_do_not_delay_a_new_member() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        for id in 0..2 {
            cluster[2].remove(id).await.unwrap();
            cluster.stop(id).await;
        }
        let mut config = cluster.config(0);
        config.id = 3;
        config.addresses.extend((3..7).map(|id| format!("new-{id}:1")));
        let new = cluster.open(Options::from_config(cluster.path(3), config).join(3)).await.unwrap();
        cluster[2].add_voter(3, "new-3:1").await.unwrap();
        assert_eq!(new.propose(push(1)).await.unwrap(), [1]);
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn concurrent_replicas_get_distinct_ids_and_keep_them() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        let (a, b) =
            tokio::try_join!(cluster.open(joining(&cluster, 3, 0)), cluster.open(joining(&cluster, 4, 1))).unwrap();
        until_voters(&a, &[0, 1, 2, 3, 4]).await;
        assert_eq!(a.id() + b.id(), 7);
        b.propose(push(1)).await.unwrap();
        a.shutdown().await.unwrap();
        cluster.stop(0).await;
        b.add_voter(a.id(), "new-9:1").await.unwrap();
        let moved = Options::from_config(cluster.path(3), alone(&cluster, 9)).join_through([&cluster.addresses[0]]);
        let again = cluster.open(moved).await.unwrap();
        assert_eq!((again.id(), again.read(Command::List).await.unwrap()), (a.id(), vec![1]));
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn a_wiped_replica_is_replaced_only_on_request_and_with_a_majority() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        let options = joining(&cluster, 3, 0);
        let first = cluster.open(options.clone()).await.unwrap();
        until_voters(&first, &[0, 1, 2, 3]).await;
        first.propose(push(1)).await.unwrap();
        first.shutdown().await.unwrap();
        cluster.sandbox.as_ref().unwrap().wipe(3);
        assert!(matches!(cluster.open(options.clone()).await, Err(Error::LostState(_))));
        cluster.stop(1).await;
        let error = cluster.open(options.clone().replace_if_wiped()).await.unwrap_err();
        assert!(matches!(&error, Error::Unavailable(reason) if reason.contains("majority")), "{error}");
        cluster.start(1).await;
        let second = cluster.open(options.replace_if_wiped()).await.unwrap();
        until_voters(&second, &[0, 1, 2, 4]).await;
        assert_eq!(second.read(Command::List).await.unwrap(), [1]);
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn an_impossible_join_names_its_cause() {
    let fixed = Cluster::simulated(Engine::MultiPaxos).started().await;
    let error = fixed.open(joining(&fixed, 3, 0)).await.unwrap_err();
    assert!(error.to_string().contains("multi_paxos replica"), "{error}");
    let cluster = Cluster::simulated(Engine::Raft).started().await;
    let mut twin = cluster.config(1);
    twin.listen = Some("elsewhere:1".into());
    for (options, cause) in [
        (joining(&cluster, 3, 0).join_through(["nowhere"]), "port"),
        (joining(&cluster, 3, 0).join_through(["new-3:1"]), "another member"),
        (joining(&cluster, 3, 0).join_through(["down:1"]), "down:1: connection refused"),
        (Options::new(cluster.path(3), 0, ["new:1"]).join_through(&cluster.addresses), "cluster name"),
        (Options::from_config(cluster.path(3), twin).replace_if_wiped(), "replica 1 is running"),
    ] {
        let error = cluster.open(options.timeout(Duration::from_secs(2))).await.unwrap_err().to_string();
        assert!(error.contains(cause) && !error.contains('\n'), "{error}");
    }
    assert_eq!(cluster[0].members().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn with_tls_a_join_needs_a_certificate_for_every_id() {
    let (cluster, files) = (Cluster::simulated(Engine::Raft), tempfile::tempdir().unwrap());
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
    let options = |machine: usize, ids: usize| {
        let (mut config, key) = (Config::new(0, [format!("new-{machine}:1")]), KeyPair::generate().unwrap());
        let names = Vec::from_iter((0..ids).map(|id| certificate_name(&config.cluster, id.into())));
        let certificate = CertificateParams::new(names).unwrap().signed_by(&key, &authority).unwrap();
        let texts = [("ca", authority.pem()), ("crt", certificate.pem()), ("key", key.serialize_pem())];
        let [ca, certificate, key] = texts.map(|(extension, text)| {
            let file = files.path().join(format!("{machine}.{extension}"));
            std::fs::write(&file, text).map(|()| file).unwrap()
        });
        config.transport.tls = (ids > 0).then_some(TlsFiles { ca, certificate, key });
        Options::from_config(cluster.path(machine), config)
    };
    let founder = cluster.open(options(0, 64)).await.unwrap();
    for ids in [0, 2] {
        cluster.open(options(1, ids).join_through(["new-0:1"])).await.unwrap_err();
        assert_eq!(founder.members().len(), 1);
    }
    let new = cluster.open(options(1, 64).join_through(["new-0:1"])).await.unwrap();
    assert_eq!((new.id(), new.propose(push(1)).await.unwrap()), (1, vec![1]));
}

#[tokio::test(start_paused = true)]
async fn a_mistyped_address_that_a_joiner_has_copied_is_corrected() {
    bounded(async {
        let mut cluster = Cluster::simulated(Engine::Raft).started().await;
        let mut mistyped = cluster.config(2);
        mistyped.addresses[0] = "mistyped:1".into();
        cluster.stop(2).await;
        let contact = cluster.open(Options::from_config(cluster.path(2), mistyped)).await.unwrap();
        let first = cluster.open(joining(&cluster, 3, 2)).await.unwrap();
        until_voters(&first, &[0, 1, 2, 3]).await;
        assert_eq!(first.members()[0].address, "mistyped:1");
        first.shutdown().await.unwrap();
        contact.shutdown().await.unwrap();

        let corrected = cluster.open(joining(&cluster, 3, 0)).await.unwrap();
        until_some(|| (corrected.members()[0].address == cluster.addresses[0]).then_some(())).await;
        corrected.shutdown().await.unwrap();
        let again = cluster.open(joining(&cluster, 3, 1)).await.unwrap();
        again.ready().await.unwrap();
        assert_eq!(again.members()[0].address, cluster.addresses[0]);
    })
    .await
}
