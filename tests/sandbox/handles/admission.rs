//! An empty directory never founds a cluster, and serves only once a member has admitted it.

use super::items::{Item, item};
use super::{Change, Handle, KINDS, Kind, SETTLE, open, open_configured, start};
use synod::replication::dynamo::{self, Context};
use synod::runtime::node::{CallError, Error};
use synod::runtime::replica::{Engine, Sandbox};
use synod::runtime::{Config, init};
use tokio::time::sleep;

/// A node of MapReduce has promised nothing, and needs no admission.
fn kinds() -> impl Iterator<Item = Kind> {
    KINDS.into_iter().filter(|kind| !matches!(kind, Kind::MapReduce))
}

async fn open_all(sandbox: &Sandbox, kind: Kind) -> Vec<Handle> {
    let mut handles = Vec::new();
    for machine in 0..3 {
        handles.push(open(sandbox, kind, machine, |_| {}).await.unwrap());
    }
    handles
}

async fn is_founded(handles: &[Handle]) -> bool {
    for handle in handles {
        if handle.is_admitted().await {
            return true;
        }
    }
    false
}

async fn run_init(sandbox: &Sandbox, machine: usize) -> Result<(), Error> {
    let directory = sandbox.directory(machine);
    sandbox.run(machine, async move { init(directory) }).await
}

#[tokio::test(start_paused = true)]
async fn nodes_that_have_all_lost_their_disks_wait_until_one_is_initialized() {
    for kind in kinds() {
        let (sandbox, handles) = start(kind, 0..3).await;
        for (machine, handle) in handles.iter().enumerate() {
            handle.shutdown().await;
            sandbox.wipe(machine);
        }
        // A restart on the directories that the waiting nodes have created changes nothing.
        for handle in open_all(&sandbox, kind).await {
            sleep(SETTLE).await;
            handle.shutdown().await;
        }
        let handles = open_all(&sandbox, kind).await;
        assert!(!is_founded(&handles).await, "{kind:?}");
        for handle in &handles {
            let obstacle = handle.obstacle().await;
            assert!(obstacle.as_ref().is_none_or(|it| it.contains("runtime::init")), "{kind:?}: {obstacle:?}");
        }

        run_init(&sandbox, 1).await.unwrap();
        sleep(SETTLE).await;
        assert!(is_founded(&handles).await, "{kind:?}");
        for (value, handle) in (0..).zip(&handles) {
            assert!(handle.serves(value).await, "{kind:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn init_refuses_the_directory_of_a_member() {
    for kind in KINDS {
        let (sandbox, handles) = start(kind, 0..3).await;
        handles[0].shutdown().await;
        for machine in 0..3 {
            let error = run_init(&sandbox, machine).await.unwrap_err();
            assert!(matches!(&error, Error::Init(reason) if reason.contains("belongs to a cluster")), "{error}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_second_process_with_the_options_of_the_only_founder_does_not_serve() {
    let sandbox = Sandbox::new(0);
    for kind in [Kind::Replica(Engine::Raft), Kind::Set, Kind::Commit] {
        sandbox.wipe(1);
        let config = Config::new(0, [sandbox.address(1)]);
        let second = open_configured(&sandbox, kind, 1, Change::None, config).await.unwrap();
        assert!(second.obstacle().await.is_some_and(|it| it.contains("runtime::init")), "{kind:?}");
        second.shutdown().await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_set_refuses_edits_until_any_member_has_admitted_it() {
    let (sandbox, handles) = start(Kind::Set, 0..2).await;
    handles[0].shutdown().await;
    sandbox.partition([2]);
    let Handle::Set(new) = open(&sandbox, Kind::Set, 2, |_| {}).await.unwrap() else { unreachable!() };
    assert!(matches!(new.add(item(7)).await, Err(CallError::Node(Error::NotAdmitted(_)))));
    sandbox.heal();
    new.add(item(8)).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(handles[1].elements().await, [0, 1, 8].map(item));

    // From then on it needs no peer.
    new.shutdown().await.unwrap();
    sandbox.partition([2]);
    assert!(open(&sandbox, Kind::Set, 2, |_| {}).await.unwrap().serves(9).await);
}

#[tokio::test(start_paused = true)]
async fn an_initialized_set_that_reaches_a_member_joins_its_cluster() {
    let (sandbox, handles) = start(Kind::Set, 0..2).await;
    sandbox.init(2);
    assert!(open(&sandbox, Kind::Set, 2, |_| {}).await.unwrap().serves(2).await);
    sleep(SETTLE).await;
    assert!(handles[0].serves(3).await);
    assert!(run_init(&sandbox, 2).await.is_err());
}

/// One cluster uses the IDs 0 and 1, and the other 2 and 3.
#[tokio::test(start_paused = true)]
async fn sets_that_have_no_id_in_common_are_not_merged() {
    let sandbox = Sandbox::new(0);
    let open = async |id: usize, machines: [usize; 4]| {
        let config = Config::new(id, machines.map(|machine| sandbox.address(machine)));
        open_configured(&sandbox, Kind::Set, machines[id], Change::None, config).await.unwrap()
    };
    sandbox.init(6);
    let mut handles = Vec::new();
    for id in 0..4 {
        handles.push(open(id, if id < 2 { [0, 1, 2, 3] } else { [4, 5, 6, 7] }).await);
        assert!(handles[id].serves(id as u64).await);
    }
    sleep(SETTLE).await;
    handles[2].shutdown().await;
    handles[2] = open(2, [0, 5, 6, 7]).await;
    sleep(SETTLE).await;
    for (handle, elements) in handles.iter().zip([[0, 1], [0, 1], [2, 3], [2, 3]]) {
        assert_eq!(handle.elements().await, elements.map(item));
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_node_of_dynamo_serves_once_a_member_has_its_address() {
    let (sandbox, handles) = start(Kind::Dynamo, 0..3).await;
    let config = Config::new(3, (0..4).map(|id| sandbox.address(id)));
    let later = open_configured(&sandbox, Kind::Dynamo, 3, Change::None, config).await.unwrap();
    let Handle::Dynamo(client) = &later else { unreachable!() };
    let refusal = client.put(item(0), item(3), Context::default()).await;
    assert!(matches!(refusal, Err(CallError::Node(Error::NotAdmitted(_)))), "{refusal:?}");
    for handle in &handles {
        let Handle::Dynamo(founder) = handle else { unreachable!() };
        founder.peers().add(3, sandbox.address(3)).unwrap();
    }
    sleep(SETTLE).await;
    assert!(later.serves(3).await);
}

#[tokio::test(start_paused = true)]
async fn a_context_of_dynamo_works_on_every_node_of_its_cluster_and_on_no_other() {
    let (_sandbox, handles) = start(Kind::Dynamo, 0..6).await;
    let node = |machine: usize| match &handles[machine] {
        Handle::Dynamo(client) => client,
        _ => unreachable!(),
    };
    let values = async |machine| -> Vec<Item> { node(machine).get(item(0)).await.unwrap().0 };
    let token = node(0).get(item(0)).await.unwrap().1.to_string();
    let context = || token.parse::<Context>().unwrap();

    for refused in [node(3).put(item(0), item(9), context()).await, node(4).delete(item(0), context()).await] {
        assert!(matches!(refused, Err(CallError::Failed(dynamo::Error::ForeignContext))), "{refused:?}");
    }
    assert_eq!(values(3).await.len(), 3);
    node(1).put(item(0), item(9), context()).await.unwrap();
    assert_eq!(values(2).await, [item(9)]);
}
