//! Primary-backup replication of the key-value state machine on two nodes. A three-node Raft cluster arbitrates
//! failover.
//!
//! Each view is a key written with put-if-absent, so no view number is assigned twice. One flag for all views, as in
//! the textbook test-and-set, would allow only a single failover.

use std::error::Error;
use synod::consensus::raft;
use synod::link::perfect::PerfectLinks;
use synod::replication::primary_backup::PrimaryBackup;
use synod::replication::view::{Indication, Request, View};
use synod::runtime::store::{Disk, Memory, Owner};
use synod::runtime::{Node, transport::memory::Hub};
use synod::service::key_value::{Command, Condition, KeyValue, Output, server};
use synod::stack::Stack;

type Fallible<T> = Result<T, Box<dyn Error>>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Fallible<()> {
    let (hub, mut arbiters, mut requests) = (Hub::default(), Vec::new(), 0);
    for id in 0..3 {
        arbiters.push(
            Node::builder(server(3))
                .id(id)
                .processes(3)
                .transport(hub.transport())
                .store(Memory::new())
                .start()
                .await?,
        );
    }
    let mut claim = async |view: &View| -> Fallible<bool> {
        requests += 1;
        let (key, value) = (format!("views/{}", view.number).as_str().into(), format!("{:?}", view.members).into());
        let put = raft::Request::Propose {
            number: requests,
            command: Command::Put { key, value, condition: Condition::Absent },
        };
        let answer = arbiters[0].call_again(put, raft::Request::is_answered_by, raft::Indication::is_too_early).await?;
        Ok(matches!(answer, raft::Indication::Applied { output: Output::Done { .. }, .. }))
    };

    // The node storage holds no data here. It only lets a node detect that it has restarted and lost its state.
    let (folder, hub) = (tempfile::tempdir()?, Hub::default());
    let start = async |id: usize, is_new| -> Fallible<_> {
        let (folder, owner) = (
            folder.path().join(id.to_string()),
            Owner { cluster: "pair".into(), node: id.into(), algorithm: "views".into() },
        );
        let store = if is_new { Disk::<_>::create(folder, &owner) } else { Disk::open(folder, &owner) };
        let actor = Stack::new(
            PrimaryBackup::new(2, View::new(0, [0, 1]), KeyValue::default())?,
            PerfectLinks::new().in_order(),
        );
        Ok(Node::builder(actor).id(id).processes(2).transport(hub.transport()).store(store?).start().await?)
    };
    let mut nodes = [start(0, true).await?, start(1, true).await?];
    let command = Command::Put { key: "drink".into(), value: "tea".into(), condition: Condition::Always };
    nodes[0].call(Request::Apply { number: 0, command }, Request::is_answered_by).await?;

    for (number, primary, backup) in [(1, 0, 1), (3, 1, 0)] {
        nodes[primary].shutdown().await?;
        let (alone, both) = (View::new(number, [backup]), View::new(number + 1, [backup, primary]));
        assert!(claim(&alone).await? && !claim(&View::new(number, [primary])).await?, "a number is given once");
        nodes[backup].call(Request::View(alone), Request::is_answered_by).await?;
        let read = Request::Read { number, query: Command::Get { key: "drink".into() } };
        if let Indication::Answered(_, Output::Holds(Some(held))) =
            nodes[backup].call(read, Request::is_answered_by).await?
        {
            println!("node {backup} alone has {:?}", held.value);
        }
        nodes[primary] = start(primary, false).await?;
        assert!(claim(&both).await?);
        nodes[primary].call(Request::View(both), Request::is_answered_by).await?;
    }
    Ok(())
}
